import Basics
import FailureDetector
import Remoting

// Signs of life: the repeated registration, BROKER_HEARTBEAT (904) and QUERY_DATA_VERSION (322).

extension NameServer {
    /// The live entry whose last accepted registration has the same fields as this one.
    ///
    /// A RocketMQ heartbeat is a whole registration with every topic in it. Everything it says is compared: the fields here, one by
    /// one; the body by `isRegistered`.
    func registeredAlike(_ header: borrowing CommandHeader) -> LiveID? {
        guard let address = header.field("brokerAddr"), let cluster = header.field("clusterName"),
            let name = header.field("brokerName"),
            let id = tables.live(clusterName: cluster, addressText: address, groupName: name)
        else { return nil }
        let group = tables.live[id.index].group
        guard header.integer("brokerId") == tables.live[id.index].brokerID,
            isSame(header.field("haServerAddr"), tables.live[id.index].haAddress),
            isSame(header.field("__ZONE_NAME"), tables.groups[group.index].zone),
            header.integer("heartbeatTimeoutMillis") == tables.live[id.index].givenTimeout,
            header.boolean("enableActingMaster") == tables.live[id.index].actingMaster,
            header.version == tables.live[id.index].layout.version,
            (header.boolean("compressed") == true) == tables.live[id.index].layout.isCompressed
        else { return nil }
        return id
    }

    /// Whether nobody else has touched the group or its queues since the replica's last registration (another replica, 104, 205, 216,
    /// 217, 327, an expiry), so that doing it again can neither restore nor change anything.
    func isUntouched(since id: LiveID) -> Bool {
        tables.live[id.index].revisedAt == tables.groups[tables.live[id.index].group.index].revisedAt
    }

    /// Whether the body is that of the last registration, or of another piece of its table: by length and checksums, without the time
    /// that 5.x brokers write into each.
    func isRegistered(_ body: UnsafeRawBufferPointer, crc32: UInt32, by id: LiveID) -> Bool {
        if tables.live[id.index].body?.isRepeated(by: body, crc32: crc32) == true { return true }
        return tables.live[id.index].pieces.contains { $0.isRepeated(by: body, crc32: crc32) }
    }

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
        let broker = identity(of: id)
        note(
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
        if known == version { confirmImage(of: id, arrival, &directives) }
        let mark = output.beginAnswer(arrival, fields: .one("changed", known == version ? "false" : "true"))
        known.encode(into: &output)
        ResponseFrame.end(&output, mark)
    }

    func identity(of id: LiveID) -> ReplicaIdentity {
        let entry = tables.live[id.index]
        return ReplicaIdentity(
            cluster: tables.clusterNames.text(of: entry.cluster), name: tables.groupNames.text(of: entry.group),
            id: entry.brokerID, address: tables.addressNames.text(of: entry.address))
    }
}
