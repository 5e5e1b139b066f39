import Basics
import NodeReport
import Remoting
import Serving

// The requests that change topics and permissions: 205, 216, 217 and 327 (protocol.md 2.13, 2.15, 2.16).

extension NameServer {
    mutating func deleteTopic(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter,
        _ directives: inout [Directive]
    ) throws(RequestError) {
        registrations.completeSteps(of: nil, &registry, &directives)
        if let name = header.field(QueueDeletion.topicField) {
            let isFound = try deleteQueues(of: name, header, arrival, &directives)
            return output.answer(arrival, fields: .one(QueueDeletion.foundField, "\(isFound)"))
        }
        defer { output.answer(arrival) }
        guard let name = header.field("topic") else { return }
        let cluster = header.field("clusterName").flatMap { $0.isEmpty ? nil : $0 }
        TopicEdits.deleteTopic(name, in: cluster, arrival, &registry, &directives)
        guard name.count <= limits.topicNameBytes, !SystemTopicNames.contains(name) else { return }
        let covered = cluster.map { String(decoding: $0, as: UTF8.self) }
        topicScan.noteDeletion(of: String(decoding: name, as: UTF8.self), at: arrival.wallTime) {
            covered == nil || $0.cluster == covered
        }
    }

    /// The form of 216 that `QueueDeletion` describes. Returns whether the node had the queues.
    private mutating func deleteQueues(
        of name: UnsafeRawBufferPointer, _ header: borrowing CommandHeader, _ arrival: Arrival,
        _ directives: inout [Directive]
    ) throws(RequestError) -> Bool {
        guard let group = header.string("brokerName"), !group.isEmpty else {
            throw RequestError("brokerName is missing")
        }
        if serving.missingGroups.contains(group) {
            throw RequestError("the node has just started, and waits for the master of \(group)")
        }
        let cluster = header.string("clusterName").flatMap { $0.isEmpty ? nil : $0 }
        let isFound = try TopicEdits.checkDeletion(ofQueues: name, at: group, in: cluster, registry)
        if header.field(ChangeCheck.field) != nil { return isFound }
        if isFound { TopicEdits.deleteQueues(of: name, at: group, arrival, &registry, &directives) }

        // A node that has restarted may lack the queues, and still remember the group for this topic.
        let topic = String(decoding: name, as: UTF8.self)
        guard isFound || topicMemory.topics[topic]?.allGroups.contains(where: { $0.name == group }) == true else {
            return false
        }
        let isRouted = hasRoute(topic)
        if !SystemTopicNames.contains(name) {
            topicScan.noteDeletion(of: topic, keepsRoute: isRouted, at: arrival.wallTime) { $0.name == group }
        }
        if !isRouted {
            let other = topicMemory.topics[topic]?.allGroups.first?.name
            registry.removals.record(
                topic, .init(cause: other == nil ? .deleted : .brokerLeft, broker: other, at: arrival.wallTime))
        }
        return isFound
    }

    mutating func registerTopic(
        _ header: borrowing CommandHeader, _ body: UnsafeRawBufferPointer, _ arrival: Arrival,
        _ output: inout ByteWriter, _ directives: inout [Directive]
    ) throws(RequestError) {
        registrations.completeSteps(of: nil, &registry, &directives)
        let queues: [QueueData]
        do throws(RemotingError) {
            queues = body.isEmpty ? [] : try TopicRouteData.decode(body)?.queueDatas ?? []
        } catch {
            throw RequestError("\(error)")
        }
        guard let name = header.field("topic"), !queues.isEmpty else { return output.answer(arrival) }
        try TopicEdits.registerTopic(name, queues, arrival, &registry, &directives)
        output.answer(arrival)
    }

    mutating func changeWritePermission(
        _ header: borrowing CommandHeader, grants: Bool, _ arrival: Arrival, _ output: inout ByteWriter,
        _ directives: inout [Directive]
    ) {
        var count = 0
        if let name = header.string("brokerName") {
            registrations.completeSteps(of: name, &registry, &directives)
            count = PermissionOrder.give(grants: grants, to: name, &registry.lapsed, &registry.tables)
            TopicEdits.noteOrder(for: name, grants: grants, topics: count, arrival, &registry, &directives)
            if count > 0 || grants && remembers(group: name) { topicScan.noteOrder(for: name, isWipe: !grants) }
        }
        output.answer(arrival, fields: .one(grants ? "addTopicCount" : "wipeTopicCount", "\(count)"))
    }
}
