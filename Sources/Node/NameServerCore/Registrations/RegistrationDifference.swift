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

extension RegistrationDifference {
    /// What a registration changes apart from topics. Create it before the replica's live entry is updated.
    init(
        _ registration: borrowing IncomingRegistration, _ change: GroupChange, _ live: LiveID?,
        _ tables: borrowing RouteTables
    ) {
        let (request, newConnection) = (registration.request, registration.arrival.connection)
        if change.hasActingMasterChanged {
            isNewRole = true
            details.append("acting master \(request.actingMaster == true ? "on" : "off")")
        }
        if change.hasZoneChanged {
            newZone = request.zone ?? "-"
            details.append("zone \(request.zone ?? "none")")
        }
        if change.hasLeftSlot || live.map({ tables.live[$0].registered.brokerID != request.brokerID }) == true {
            isNewRole = true
            details.append("its id changed to \(request.brokerID)")
        }
        guard let live else { return }
        let connection = tables.live[live].connections.current
        if connection != newConnection, connection != 0 || tables.live[live].applied.isVersionVoid {
            isNewConnection = true
            details.append("new connection")
        }
    }
}
