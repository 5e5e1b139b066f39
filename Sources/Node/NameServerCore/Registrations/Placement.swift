// What a registration writes into its group and its live entry. The steps are those of protocol.md 2.5.

import Basics
import Remoting

/// What a registration changed in the tables, for the log.
struct RegistrationDifference {
    var added = 0
    var altered = 0
    var removed = 0
    var details: [String] = []
    var isNewConnection = false
    /// Whether the broker id or the ability to act as master has changed.
    var isNewRole = false
    /// The zone, if it has changed; `-` for none.
    var newZone: String?

    var facts: EventFacts {
        .reregistered(
            added: added, changed: altered, removed: removed, isNewConnection: isNewConnection, isNewRole: isNewRole,
            zone: newZone)
    }

    mutating func count(_ change: EntryChange) {
        switch change {
        case .same: break
        case .added: added += 1
        case .altered: altered += 1
        }
    }

    var touchesTopics: Bool { added + altered + removed > 0 }

    /// Nil when nothing changed. Written as bytes: a string that grows piece by piece allocates again and again.
    func text(about request: RegistrationRequest) -> String? {
        guard touchesTopics || !details.isEmpty else { return nil }
        var text = ByteWriter()
        text.append(utf8: request.name)
        text.append(UInt8(ascii: ":"))
        text.append(decimal: request.brokerID)
        text.append(" at ")
        text.append(utf8: request.address)
        text.append(" registered again: ")
        for detail in details { text.append(utf8: detail + ", ") }
        Self.say(added, " added, ", &text)
        Self.say(altered, " changed, ", &text)
        Self.say(removed, " removed, ", &text)
        return String(decoding: text.bytes.dropLast(2), as: UTF8.self)
    }

    private static func say(_ count: Int, _ what: StaticString, _ text: inout ByteWriter) {
        guard count > 0 else { return }
        text.append(decimal: count)
        text.append(count == 1 ? " topic" as StaticString : " topics")
        text.append(what)
    }
}

extension IncomingRegistration {
    /// Steps 1, 2, 3 and 5 for a registration that lost against the holder of its id, exactly as Apache's NameServer does (step
    /// 6). The caller then removes the loser's live entry.
    func yield(_ standing: RegistrationStanding, _ tables: inout RouteTables) {
        var difference = RegistrationDifference()
        takePlace(standing, at: tables.tick(), &difference, &tables)
    }

    /// Steps 1, 2, 3 and 5: the cluster's list, the group, its flags, one id per address.
    func takePlace(
        _ standing: RegistrationStanding, at tick: UInt64,
        _ difference: inout RegistrationDifference, _ tables: inout RouteTables
    ) {
        tables.list(names.group, in: names.cluster)
        if !standing.groupExists { tables.createGroup(names.group, cluster: names.cluster, at: tick) }
        let actsAsMaster = request.actingMaster == true
        if tables.groups[names.group.index].actsAsMaster != actsAsMaster {
            tables.groups[names.group.index].actsAsMaster = actsAsMaster
            tables.groupChanged(names.group, at: tick)
            if standing.groupExists {
                difference.isNewRole = true
                difference.details.append("acting master \(actsAsMaster ? "on" : "off")")
            }
        }
        if tables.groups[names.group.index].zone != request.zone {
            tables.groups[names.group.index].zone = request.zone
            tables.groupChanged(names.group, at: tick)
            if standing.groupExists {
                difference.newZone = request.zone ?? "-"
                difference.details.append("zone \(request.zone ?? "none")")
            }
        }
        let given = tables.removeSlots(in: names.group) {
            $0.address == names.address && $0.brokerID != request.brokerID
        }
        if given > 0 { tables.groupChanged(names.group, at: tick) }
        if given > 0 || standing.live.map({ tables.live[$0.index].brokerID != request.brokerID }) == true {
            difference.isNewRole = true
            difference.details.append("its id changed to \(request.brokerID)")
        }
    }

    /// Steps 11 and 12: updates the live entry. `RegistrationUnderWay.settle` sets the DataVersion and the fingerprint later.
    func update(
        _ id: LiveID, _ body: RegistrationBody, timeout: Int64, at tick: UInt64,
        _ difference: inout RegistrationDifference, _ tables: inout RouteTables
    ) {
        let group = names.group
        let hadConnection = tables.live[id.index].connection
        tables.bind(id, to: arrival.connection)
        if hadConnection != arrival.connection, hadConnection != 0 || tables.live[id.index].isVersionVoid {
            difference.isNewConnection = true
            difference.details.append("new connection")
        }
        updateFilterServers(of: id, group, body, at: tick, &tables)
        // A registration that a worker has decoded arrived a while ago; a light heartbeat may have come since.
        if timeout != tables.live[id.index].timeout {
            tables.live[id.index].timeout = timeout
            tables.live[id.index].interval = timeout / 4
            tables.live[id.index].lastHeard = max(tables.live[id.index].lastHeard, arrival.now)
        } else if arrival.now > tables.live[id.index].lastHeard {
            tables.live[id.index].heard(at: arrival.now)
        }
        tables.noteHeard(id)
        if tables.live[id.index].createdAt == .never { tables.live[id.index].createdAt = arrival.now }
        tables.live[id.index].registeredAt = arrival.now
        tables.live[id.index].brokerID = request.brokerID
        tables.live[id.index].layout = request.layout
        tables.live[id.index].actingMaster = request.actingMaster
        tables.live[id.index].givenTimeout = request.timeoutMillis
        tables.live[id.index].haAddress = request.haAddress
        tables.live[id.index].zone = request.zone
        tables.live[id.index].body = nil
        tables.live[id.index].pieces = []
        tables.live[id.index].underWay = number
    }

    private func updateFilterServers(
        of id: LiveID, _ group: GroupID, _ body: RegistrationBody, at tick: UInt64, _ tables: inout RouteTables
    ) {
        guard let servers = body.filterServers, servers != tables.live[id.index].filterServers else { return }
        tables.live[id.index].filterServers = servers
        tables.groupChanged(group, at: tick)
    }

    /// Step 10c: the mappings of static topics.
    func applyMappings(_ body: RegistrationBody, at tick: UInt64, _ tables: inout RouteTables) {
        for entry in body.mappingInfos {
            guard let brokerName = entry.info.bname else { continue }
            let mapping = TopicMapping(owner: names.group, brokerName: brokerName, info: entry.info)
            entry.topic.withBytes { tables.putMapping(mapping, underName: $0, at: tick) }
        }
    }

    /// The fingerprints of the pieces that the replica has registered under its current DataVersion.
    func registeredPieces(of id: LiveID, _ tables: borrowing RouteTables) -> ContiguousArray<RememberedBody> {
        let entry = tables.live[id.index]
        guard entry.layout == request.layout, let last = entry.body else { return [] }
        return entry.pieces.suffix(Self.pieceLimit - 1) + [last]
    }

    /// How many pieces of a split registration are remembered besides the last: enough for 50,000 topics (protocol.md 6.3).
    private static var pieceLimit: Int { 64 }
}
