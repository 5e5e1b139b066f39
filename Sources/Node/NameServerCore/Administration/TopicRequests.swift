import Basics
import NodeReport
import Remoting

// The requests that change topics and permissions: 205, 216, 217 and 327 (protocol.md 2.13, 2.15, 2.16).

extension NameServer {
    mutating func deleteTopic(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter,
        _ directives: inout [Directive]
    ) {
        registrations.completeSteps(of: nil, &registry, &directives)
        defer { output.answer(arrival) }
        guard let name = header.field("topic") else { return }
        let cluster = header.field("clusterName").flatMap { $0.isEmpty ? nil : $0 }
        registry.deleteTopic(name, in: cluster, arrival, &directives)
        guard name.count <= limits.topicNameBytes, !SystemTopicNames.contains(name) else { return }
        topicScan.noteDeletion(
            of: String(decoding: name, as: UTF8.self), in: cluster.map { String(decoding: $0, as: UTF8.self) },
            at: arrival.wallTime)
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
        try registry.registerTopic(name, queues, arrival, &directives)
        output.answer(arrival)
    }

    mutating func changeWritePermission(
        _ header: borrowing CommandHeader, grants: Bool, _ arrival: Arrival, _ output: inout ByteWriter,
        _ directives: inout [Directive]
    ) {
        var count = 0
        if let name = header.string("brokerName") {
            registrations.completeSteps(of: name, &registry, &directives)
            count = registry.setWritePermission(of: name, grants: grants, arrival, &directives)
            if count > 0 || grants && remembers(group: name) { topicScan.noteOrder(for: name, isWipe: !grants) }
        }
        output.answer(arrival, fields: .one(grants ? "addTopicCount" : "wipeTopicCount", "\(count)"))
    }
}
