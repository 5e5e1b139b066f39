import Basics
import ClusterView
import Remoting
import RouteClient

/// Asks all masters at once, each about all its consumer groups. Results are in the order of the targets.
///
/// All its requests only read. Request 352 looks as if it did, but RocketMQ 5.5.1 then creates the group, so it is never sent.
struct MasterSurvey {
    /// One target at one master.
    private struct Part {
        var index: Int
        var target: GroupTarget
        var broker: String

        var offsetRequest: RemotingCommand {
            RemotingCommand(
                request: RequestCode.getConsumeStats, fields: ["consumerGroup": target.name, "topic": target.topic])
        }
    }

    let dialer: Dialer
    let targets: [GroupTarget]

    /// Queues of one master that are asked for one by one. It bounds the load that a huge route can cause.
    private static let requestLimit = 2_000
    /// The queues, and the last messages of each, whose tags are compared with the filter.
    private static let tagSample = (queues: 8, messages: Int64(32))

    /// The samples of each target, by broker group.
    func sample(_ done: @escaping ([[String: MasterSample]]) -> Void) { atEachMaster(sample(at:_:_:), then: done) }

    /// The answers to request 208, by broker group.
    func readOffsets(_ done: @escaping ([[String: CallResult]]) -> Void) {
        atEachMaster({ dialer.askInTurn($0, $1.map(\.offsetRequest), $2) }, then: done)
    }

    /// Adds the tags of recent messages to the samples in which members filter by tag.
    func addTags(to samples: [GroupSample], _ done: @escaping ([GroupSample]) -> Void) {
        let requests = zip(targets, samples).map { Self.tagRequests($0, $1) }
        atEachMaster { (address, parts, done: @escaping ([[CallResult]]) -> Void) in
            dialer.askInTurn(address, lists: parts.map { requests[$0.index][$0.broker] ?? [] }, done)
        } then: { results in
            var samples = samples
            for index in samples.indices {
                let entries = results[index].values.joined().flatMap { LooseJSON($0.body)["queueData"].elements ?? [] }
                samples[index].tagCodes = entries.compactMap { Int32($0["tagsCode"].text ?? "") }
            }
            done(samples)
        }
    }

    private func atEachMaster<Value>(
        _ task: @escaping (Address, [Part], @escaping ([Value]) -> Void) -> Void,
        then done: @escaping ([[String: Value]]) -> Void
    ) {
        var parts: [Address: [Part]] = [:]
        for (index, target) in targets.enumerated() {
            for (broker, address) in target.masters.sorted(by: { $0.key < $1.key }) {
                parts[address, default: []].append(Part(index: index, target: target, broker: broker))
            }
        }
        let masters = parts.sorted { $0.key.description < $1.key.description }
        inBatches(masters) {
            task($0.key, $0.value, $1)
        } then: { values in
            var found = targets.map { _ in [String: Value]() }
            for (part, value) in zip(masters.flatMap(\.value), values.joined()) {
                found[part.index][part.broker] = value
            }
            done(found)
        }
    }

    private func sample(at address: Address, _ parts: [Part], _ done: @escaping ([MasterSample]) -> Void) {
        // RocketMQ 5.5.1 logs an error if this request has fields, such as a signature, but no `groupSeq`.
        let listing = RemotingCommand(
            request: RequestCode.getAllSubscriptionGroupConfig, fields: ["groupSeq": "0", "hearsayInspects": "true"])
        let requests = parts.map { part in
            let (group, topic) = (part.target.name, part.target.topic)
            return [
                RemotingCommand(request: RequestCode.getConsumerConnectionList, fields: ["consumerGroup": group]),
                part.offsetRequest,
                RemotingCommand(request: RequestCode.queryConsumeTimeSpan, fields: ["group": group, "topic": topic]),
            ]
        }
        dialer.askInTurn(address, lists: [[listing]] + requests) { results in
            func finish(_ table: GroupTable) {
                let samples = zip(parts, results.dropFirst()).map { MasterSample($1, table, group: $0.target.name) }
                askAsSubscriber(at: address, parts, samples, done)
            }
            let table = GroupTable(results[0][0])
            guard dialer.sign == nil, parts.contains(where: { table.mayOmit($0.target.name) }) else {
                return finish(table)
            }
            // A request without any field gets all groups.
            dialer.ask(address, [RemotingCommand(request: listing.code)]) { finish(GroupTable($0[0])) }
        }
    }

    /// The account of a consumer may send only what a consumer sends.
    private func askAsSubscriber(
        at address: Address, _ parts: [Part], _ samples: [MasterSample], _ done: @escaping ([MasterSample]) -> Void
    ) {
        let denied = parts.indices.filter { samples[$0].isDenied }
        let queues = parts.map { Array($0.target.queuesByBroker[$0.broker, default: []].prefix(Self.requestLimit)) }
        let requests = denied.map { index in
            let group = parts[index].target.name
            let offsets = queues[index].flatMap {
                [BrokerRequests.endOffset(.last, of: $0), BrokerRequests.queryOffset($0, group: group)]
            }
            return [BrokerRequests.consumerList(group: group)] + offsets
        }
        dialer.askInTurn(address, lists: requests) { results in
            var samples = samples
            for (index, answers) in zip(denied, results) {
                samples[index].add(subscriberAnswers: answers, queues[index])
            }
            done(samples)
        }
    }

    /// By broker group.
    private static func tagRequests(_ target: GroupTarget, _ sample: GroupSample) -> [String: [RemotingCommand]] {
        guard sample.answered.values.contains(where: { !$0.tags.isEmpty }) else { return [:] }
        let queues = target.queues.filter { sample[$0]?.stored ?? 0 > 0 }.prefix(tagSample.queues)
        return queues.reduce(into: [:]) { requests, queue in
            let start = max(0, (sample[queue]?.stored ?? 0) - tagSample.messages)
            let fields: KeyValuePairs = [
                "topic": queue.topic, "queueId": "\(queue.queueID)", "index": "\(start)",
                "count": "\(tagSample.messages)",
            ]
            requests[queue.brokerName, default: []].append(
                RemotingCommand(request: RequestCode.queryConsumeQueue, fields: fields))
        }
    }
}
