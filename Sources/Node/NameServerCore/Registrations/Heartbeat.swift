import Basics
import FailureDetector
import Remoting

// Signs of life: the repeated registration, BROKER_HEARTBEAT (904) and QUERY_DATA_VERSION (322).

extension NameServer {
    /// A repeated registration: the replica is alive, and perhaps its connection is another.
    mutating func heard(_ id: LiveID, _ arrival: Arrival, _ directives: inout [Directive]) {
        counters.registrations += 1
        counters.heartbeats += 1
        if tables.live[id.index].connection != arrival.connection { moved(id, arrival, &directives) }
        heartbeatReceived(id, arrival, &directives)
        tables.live[id.index].registeredAt = arrival.now
        if !tables.live[id.index].pieces.isEmpty { tables.completeTopics(of: id) }
        if !pending.isEmpty || hasStepsLeft {
            supersede(
                cluster: tables.clusterNames.text(of: tables.live[id.index].cluster),
                name: tables.groupNames.text(of: tables.live[id.index].group),
                address: tables.addressNames.text(of: tables.live[id.index].address))
        }
    }

    /// The replica, which registers what it did before, does so over another connection.
    private mutating func moved(_ id: LiveID, _ arrival: Arrival, _ directives: inout [Directive]) {
        tables.bind(id, to: arrival.connection)
        reportConnection(of: id, &directives)
        let broker = tables.identity(of: id)
        events.note(
            .reregistered, broker,
            "\(broker.name):\(broker.id) at \(broker.address) sends heartbeats over a new connection",
            arrival, &directives)
    }

    /// A heartbeat of any kind.
    @inline(__always)
    private mutating func heartbeatReceived(_ id: LiveID, _ arrival: Arrival, _ directives: inout [Directive]) {
        tables.heard(id, at: arrival.now)
        detect(.heartbeat(.firstHand(id), overdueAfter: tables.live[id.index].tolerance), arrival, &directives)
    }

    /// 904 or 322. They leave the entry with the connection of its last registration; but if that has closed, the broker goes on over
    /// this one, though it may register much later.
    private mutating func heardLightly(_ id: LiveID, _ arrival: Arrival, _ directives: inout [Directive]) {
        if tables.live[id.index].connection == 0, arrival.connection != 0 { moved(id, arrival, &directives) }
        heartbeatReceived(id, arrival, &directives)
    }

    /// 904: moves the time stamp of a known replica; an unknown one is no error (protocol.md 2.12). Of two brokers at one
    /// address only the one that speaks is heard.
    mutating func brokerHeartbeat(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter,
        _ directives: inout [Directive]
    ) {
        guard let cluster = header.field("clusterName"), let address = header.field("brokerAddr") else {
            return fail("clusterName or brokerAddr is missing", arrival, &output)
        }
        counters.lightHeartbeats += 1
        if let id = tables.live(clusterName: cluster, addressText: address, groupName: header.field("brokerName")) {
            heardLightly(id, arrival, &directives)
        }
        output.answer(arrival)
    }

    /// 322: says whether the broker's DataVersion is the registered one, and moves the time stamp in any case (2.11).
    mutating func queryDataVersion(
        _ header: borrowing CommandHeader, _ body: UnsafeRawBufferPointer, _ arrival: Arrival,
        _ output: inout ByteWriter, _ directives: inout [Directive]
    ) {
        guard let cluster = header.field("clusterName"), let address = header.field("brokerAddr") else {
            return fail("clusterName or brokerAddr is missing", arrival, &output)
        }
        let version: DataVersion?
        do throws(RemotingError) {
            version = body.isEmpty ? nil : try DataVersion.decode(body, receivedAt: arrival.wallTime)
        } catch {
            return fail("\(error)", arrival, &output)
        }
        counters.lightHeartbeats += 1
        guard let id = tables.live(clusterName: cluster, addressText: address, groupName: header.field("brokerName"))
        else {
            let isHearsay = planted(.learnedAnswersQuery) && hearsay.names(address: address, of: cluster)
            return output.answer(arrival, fields: .one("changed", isHearsay ? "false" : "true"))
        }
        heardLightly(id, arrival, &directives)
        let known = tables.live[id.index].dataVersion
        if known == version { firstHand?.confirmImage(of: id, arrival, &tables, &directives) }
        let mark = output.beginAnswer(arrival, fields: .one("changed", known == version ? "false" : "true"))
        known.encode(into: &output)
        ResponseFrame.end(&output, mark)
    }
}
