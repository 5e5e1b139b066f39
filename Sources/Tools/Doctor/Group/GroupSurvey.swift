import Basics
import ClusterView
import Platform
import Remoting
import RouteClient
import TerminalText

/// Asks the masters about a consumer group, and through them its members.
///
/// All its requests only read. Request 352 looks as if it did, but RocketMQ 5.5.1 then creates the group, so it is never sent.
struct GroupSurvey {
    let dialer: Dialer
    let target: GroupTarget
    let onWait: (String) -> Void

    /// Between the samples. When a member joins or leaves, queues have no owner or two for about a second.
    static let pause = Duration.seconds(5)
    /// Queues of one master that are asked for one by one. It bounds the load that a huge route can cause.
    private static let requestLimit = 2_000
    /// The queues, and the last messages of each, whose tags are compared with the filter.
    private static let tagSample = (queues: 8, messages: Int64(32))

    private var masters: [(key: String, value: Address)] { target.masters.sorted { $0.key < $1.key } }
    private var offsetRequest: RemotingCommand {
        RemotingCommand(
            request: RequestCode.getConsumeStats, fields: ["consumerGroup": target.name, "topic": target.topic])
    }

    /// One sample is enough if it shows neither a sign of a fault nor an old message.
    func examine(_ done: @escaping (GroupCheck) -> Void) {
        sample(after: nil) { first in
            let check = GroupCheck(target: target, first: first, last: first)
            if check.progress.verdict == nil {
                onWait(
                    "Group \(target.name) has old messages in \(counted(check.progress.waiting.count, "queue")) of \(target.topic). "
                        + "Waiting up to \(ProgressCheck.watch.components.seconds) s for the offsets to move.")
            }
            guard check.needsSecondSample else { return watch(check, done) }
            dialer.wait(until: dialer.platform.now + Self.pause) {
                sample(after: first) { watch(GroupCheck(target: target, first: first, last: $0), done) }
            }
        }
    }

    /// Reads only the offsets again, until there is a verdict on the progress.
    private func watch(_ check: GroupCheck, _ done: @escaping (GroupCheck) -> Void) {
        guard check.progress.verdict == nil else { return done(check) }
        dialer.wait(until: check.last.time + Self.pause) {
            var last = check.last
            last.time = dialer.platform.now
            inBatches(masters) {
                dialer.ask($0.value, [offsetRequest], $1)
            } then: { results in
                for (master, result) in zip(masters, results) {
                    last.masters[master.key]?.replaceOffsets(with: result[0])
                }
                watch(GroupCheck(target: target, first: check.first, last: last), done)
            }
        }
    }

    private func sample(after first: GroupSample?, _ done: @escaping (GroupSample) -> Void) {
        inBatches(masters) {
            ask(master: $0.key, at: $0.value, $1)
        } then: { samples in
            let links = zip(masters, samples).flatMap { master, sample in
                (sample.members.value ?? []).map { ($0, master.value) }
            }
            let (time, members) = (dialer.platform.now, Dictionary(links) { first, _ in first })
            // A member that was silent in the first sample can confirm nothing, and would occupy the broker again.
            let silent = first?.members.filter { $1.value == nil && members[$0] != nil } ?? [:]
            MemberSurvey(dialer: dialer, target: target).ask(members.filter { silent[$0.key] == nil }) { answers in
                let byName = Dictionary(uniqueKeysWithValues: zip(masters.map(\.key), samples))
                addTags(to: GroupSample(time: time, masters: byName, members: answers.merging(silent) { $1 }), done)
            }
        }
    }

    private func ask(master name: String, at address: Address, _ done: @escaping (MasterSample) -> Void) {
        let (group, topic) = (target.name, target.topic)
        let requests = [
            RemotingCommand(request: RequestCode.getConsumerConnectionList, fields: ["consumerGroup": group]),
            offsetRequest,
            RemotingCommand(request: RequestCode.queryConsumeTimeSpan, fields: ["group": group, "topic": topic]),
            // RocketMQ 5.5.1 logs an error if this request has fields, such as a signature, but no `groupSeq`.
            RemotingCommand(
                request: RequestCode.getAllSubscriptionGroupConfig,
                fields: ["groupSeq": "0", "hearsayInspects": "true"]),
        ]
        dialer.ask(address, requests) { results in
            var sample = MasterSample(results, group: group)
            if sample.setting.reason == GroupSetting.partialAnswer, dialer.sign == nil {
                // A request without any field gets all groups.
                return dialer.ask(address, [RemotingCommand(request: RequestCode.getAllSubscriptionGroupConfig)]) {
                    sample.setting = GroupSetting.read($0[0], group: group)
                    done(sample)
                }
            }
            guard results.prefix(2).contains(where: { Denial(try? $0.get()) != nil }) else { return done(sample) }
            // The account of a consumer may send only what a consumer sends.
            let queues = Array(target.queues.filter { $0.brokerName == name }.prefix(Self.requestLimit))
            let offsets = queues.flatMap {
                [BrokerRequests.endOffset(.last, of: $0), BrokerRequests.queryOffset($0, group: group)]
            }
            dialer.ask(address, [BrokerRequests.consumerList(group: group)] + offsets) {
                sample.add(subscriberAnswers: $0, queues)
                done(sample)
            }
        }
    }

    private func addTags(to sample: GroupSample, _ done: @escaping (GroupSample) -> Void) {
        guard sample.answered.values.contains(where: { !$0.tags.isEmpty }) else { return done(sample) }
        let count = Self.tagSample.messages
        let requests = target.queues.compactMap { queue -> (Address, RemotingCommand)? in
            guard let address = target.masters[queue.brokerName],
                let end = sample[queue]?.stored, end > 0
            else { return nil }
            let fields: KeyValuePairs = [
                "topic": queue.topic, "queueId": "\(queue.queueID)", "index": "\(max(0, end - count))",
                "count": "\(count)",
            ]
            return (address, RemotingCommand(request: RequestCode.queryConsumeQueue, fields: fields))
        }
        inBatches(Array(requests.prefix(Self.tagSample.queues))) {
            dialer.ask($0.0, [$0.1], $1)
        } then: { results in
            var sample = sample
            sample.tagCodes = results.flatMap { LooseJSON($0[0].body)["queueData"].elements ?? [] }
                .compactMap { Int32($0["tagsCode"].text ?? "") }
            done(sample)
        }
    }
}
