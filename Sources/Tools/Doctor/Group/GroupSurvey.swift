import Basics
import ClusterView
import Platform
import Remoting
import RouteClient

/// Asks the masters about a consumer group, and through them its members.
///
/// All its requests only read. Request 352 looks as if it did, but RocketMQ 5.5.1 then creates the group, so it is never sent.
struct GroupSurvey {
    let dialer: Dialer
    let target: GroupTarget

    /// Between the samples. When a member joins or leaves, queues have no owner or two for about a second.
    static let pause = Duration.seconds(5)
    /// The least time that members get. Two samples and the pause then take less than 30 s.
    private static let memberTimeout = Duration.seconds(8)
    /// Members that are asked at a time. Each one occupies an admin thread of the broker until it answers.
    private static let memberBatch = 100
    /// Members, and queues of one master, that are asked for one by one. It bounds the load that a huge answer can cause.
    private static let requestLimit = 2_000
    /// The queues, and the last messages of each, whose tags are compared with the filter.
    private static let tagSample = (queues: 8, messages: Int64(32))

    /// A fault must show in both samples, so the second one is not needed if the first shows none.
    func examine(_ done: @escaping (GroupCheck) -> Void) {
        sample { first in
            let check = GroupCheck(target: target, first: first, last: first)
            guard check.needsSecondSample else { return done(check) }
            var timer: (any PlatformTimer)?
            timer = dialer.platform.makeTimer {
                timer.take()?.cancel()
                sample { done(GroupCheck(target: target, first: first, last: $0)) }
            }
            timer?.start(at: dialer.platform.now + Self.pause)
        }
    }

    private func sample(_ done: @escaping (GroupSample) -> Void) {
        let masters = target.masters.sorted { $0.key < $1.key }
        inBatches(masters) {
            ask(master: $0.key, at: $0.value, $1)
        } then: { samples in
            let links = zip(masters, samples).flatMap { master, sample in
                (sample.members.value ?? []).map { ($0, master.value) }
            }
            ask(members: Dictionary(links) { first, _ in first }) {
                let byName = Dictionary(uniqueKeysWithValues: zip(masters.map(\.key), samples))
                addTags(to: GroupSample(masters: byName, members: $0), done)
            }
        }
    }

    private func ask(master name: String, at address: Address, _ done: @escaping (MasterSample) -> Void) {
        let (group, topic) = (target.name, target.topic)
        let requests = [
            RemotingCommand(request: RequestCode.getConsumerConnectionList, fields: ["consumerGroup": group]),
            RemotingCommand(request: RequestCode.getConsumeStats, fields: ["consumerGroup": group, "topic": topic]),
            RemotingCommand(request: RequestCode.queryConsumeTimeSpan, fields: ["group": group, "topic": topic]),
            RemotingCommand(request: RequestCode.getAllSubscriptionGroupConfig, fields: ["hearsayInspects": "true"]),
        ]
        dialer.ask(address, requests) { results in
            var sample = MasterSample(results, group: group)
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

    /// - Parameter members: for each client id, a master to which it is connected.
    private func ask(members: [String: Address], _ done: @escaping ([String: Answer<MemberSample>]) -> Void) {
        var dialer = dialer
        dialer.timeout = max(dialer.timeout, Self.memberTimeout)
        let deadline = dialer.platform.now + dialer.timeout
        let asked = Array(members.sorted { $0.key < $1.key }.prefix(Self.requestLimit))
        inBatches(asked, size: Self.memberBatch) { (member, done: @escaping (Answer<MemberSample>) -> Void) in
            guard dialer.platform.now < deadline else { return done(.unknown("other members took too long")) }
            let request = RemotingCommand(
                request: RequestCode.getConsumerRunningInfo,
                fields: ["consumerGroup": target.name, "clientId": member.key, "jstackEnable": "false"])
            dialer.ask(member.value, [request]) { done(Answer($0[0]) { MemberSample($0, topic: target.topic) }) }
        } then: { answers in
            let skipped = Answer<MemberSample>.unknown("only \(Self.requestLimit) members are asked")
            done(members.mapValues { _ in skipped }.merging(zip(asked.map(\.key), answers)) { $1 })
        }
    }

    private func addTags(to sample: GroupSample, _ done: @escaping (GroupSample) -> Void) {
        guard sample.answered.values.contains(where: { !$0.tags.isEmpty }) else { return done(sample) }
        let count = Self.tagSample.messages
        let requests = target.queues.compactMap { queue -> (Address, RemotingCommand)? in
            guard let address = target.masters[queue.brokerName],
                let end = sample.masters[queue.brokerName]?.offsets[queue]?.stored, end > 0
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
