import Basics
import Remoting

// WIPE_WRITE_PERM_OF_BROKER (205) and ADD_WRITE_PERM_OF_BROKER (327), protocol.md 2.13.

extension NameServer {
    mutating func wipeWritePermission(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter,
        _ directives: inout [Directive]
    ) {
        let count = changePermissions(header, grants: false, arrival, &directives)
        output.answer(arrival, fields: .one("wipeTopicCount", "\(count)"))
    }

    mutating func addWritePermission(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter,
        _ directives: inout [Directive]
    ) {
        let count = changePermissions(header, grants: true, arrival, &directives)
        output.answer(arrival, fields: .one("addTopicCount", "\(count)"))
    }

    private mutating func changePermissions(
        _ header: borrowing CommandHeader, grants: Bool, _ arrival: Arrival, _ directives: inout [Directive]
    ) -> Int {
        guard let name = header.string("brokerName") else { return 0 }
        if let group = name.withBytes({ tables.group(named: $0) }) { completeSteps(of: group, &directives) }
        if let basis = permissionBasis(ofGroup: name) {
            directives.append(.firstHand(.wrote(.writePermission(broker: name, grants: grants, basis: basis))))
        }
        return setWritePermission(of: name, grants: grants, "by request", arrival, &directives)
    }

    /// Wipes the write permission of every topic of the group, or gives every topic read and write permission, whatever it
    /// had: the inherit bit is lost, as in RocketMQ. Says how many topics there are, first-hand or learned.
    ///
    /// - Parameter cause: the end of the event's line.
    mutating func setWritePermission(
        of name: String, grants: Bool, _ cause: String, _ arrival: Arrival, _ directives: inout [Directive]
    ) -> Int {
        let firstHandGroup = name.withBytes { tables.group(named: $0) }
        // Completing a registration may end what was learned of its broker.
        if let firstHandGroup { completeSteps(of: firstHandGroup, &directives) }
        let learnedGroup = hearsay.isEmpty ? nil : name.withBytes { hearsay.group(named: $0) }
        guard firstHandGroup != nil || learnedGroup != nil else { return 0 }
        var count = learnedGroup.map { setLearnedPermission(of: $0, grants: grants) } ?? 0
        if let group = firstHandGroup {
            let changed = tables.changePermissions(of: group, at: tables.tick()) {
                grants ? PermissionBits.read | PermissionBits.write : $0 & ~PermissionBits.write
            }
            count = max(count, changed)
            tables.groups[group.index].hasSetPermissions = true
            firstHand?.markAdministered(group)
            if firstHand != nil { directives.append(.firstHand(.administered)) }
        }
        events.note(
            grants ? .writePermissionAdded : .writePermissionWiped, nil,
            "write permission \(grants ? "added" : "wiped") on \(count) topics of \(name) \(cause)", arrival,
            &directives)
        return count
    }
}
