import Basics
import NodeReport
import Remoting

/// One broker group in the route of one topic. `RouteResponder.route` sets the flags, and the rest follows from them.
struct RouteEntry {
    let group: ClientGroup
    /// The queues as the registry has them.
    let queues: QueueSettings
    /// Whether this route may show a slave as the group's master.
    let allowsActingMaster: Bool
    var isInOtherZone = false
    /// Whether excluded replicas are shown.
    var showsExcluded = false
    /// An operator's drain.
    var mark: DrainMark?
    /// Whether the group is omitted until its expected master registers.
    var isAwaited = false
    /// Whether the automatic drain applies, or the master is listed although it is excluded.
    var isSilent = false
    /// Whether it keeps the write bit although it is drained, or its master has dropped the topic.
    var ignoresDrain = false

    var hasMaster: Bool { group.hasMaster && (showsExcluded || !group.isMasterExcluded) }

    /// Why clients do not get the entry. A zone omits only groups with a master or an acting master (protocol.md 2.7).
    var omission: SendObstacle? {
        if group.isExcluded, !showsExcluded { return .excluded }
        if isAwaited { return .awaited }
        if isInOtherZone, hasMaster || hasActingMaster(undrainedPermission) { return .otherZone }
        return group.addresses(showsExcluded: showsExcluded).isEmpty ? .noOuterAddress : nil
    }

    /// The permission that clients get.
    var permission: Int32 {
        let isDrained = (mark != nil || isSilent || queues.isDropped) && !ignoresDrain
        return isDrained ? undrainedPermission & ~PermissionBits.write : undrainedPermission
    }

    /// Whether a producer can send here: there is a master, the write bit and a write queue.
    var takesSends: Bool {
        hasMaster && permission & PermissionBits.write != 0 && queues.writeQueues > 0 && omission == nil
    }

    /// Whether such a send arrives. The guard keeps an excluded master in the route only so that clients can try.
    var reachesMaster: Bool { takesSends && !group.isMasterExcluded }

    /// Whether it is one of these groups, and has only slaves.
    func lacksMaster(of groups: Set<String>) -> Bool { !group.hasMaster && groups.contains(group.served.name) }

    /// The entry with its master, and without a drain.
    var restored: RouteEntry {
        var entry = self
        (entry.showsExcluded, entry.ignoresDrain) = (showsExcluded || group.isMasterExcluded, true)
        return entry
    }

    /// The guard restores the lowest rank: a living master before a silent one before an excluded one. Among these, one that has
    /// the topic comes first, and then one that no operator has drained.
    var fallbackRank: Int {
        (group.isMasterExcluded ? 8 : isSilent ? 4 : 0) + (queues.isDropped ? 2 : 0) + (mark == nil ? 0 : 1)
    }

    /// Whether the smallest slave is shown under id 0.
    var promotesSlave: Bool { hasActingMaster(permission) }

    /// Where a slave acts for an excluded master, the group is read-only, as it is after a master has left (protocol.md 4.8).
    var undrainedPermission: Int32 {
        let isActing = group.isMasterExcluded && !showsExcluded && group.served.actsAsMaster
        return isActing ? queues.permission & ~PermissionBits.write : queues.permission
    }

    /// Whether a slave is shown as master if the queues are read-only.
    var mayPromoteSlave: Bool { hasActingMaster(0) }

    /// A slave is shown as master only where nobody would send to it (protocol.md 2.6 step 5).
    private func hasActingMaster(_ permission: Int32) -> Bool {
        allowsActingMaster && !hasMaster && group.served.actsAsMaster && permission & PermissionBits.write == 0
    }
}

extension QueueSettings {
    /// Stands for the queues of any topic where only the group matters. It has all permission bits.
    static let anyWritable = QueueSettings(readQueues: 1, writeQueues: 1, permission: ~0, systemFlag: 0)
}
