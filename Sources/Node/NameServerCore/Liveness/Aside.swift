// Brokers put aside: their entries stand, and answers leave them out.
//
// What speaks against them is gossip's to judge (`putAside`). Nothing else about them changes: their timeouts run, their
// connections, holds and registration images stay, peers are told of them as ever. So whoever comes back is in the answers
// at once, exactly as before; and whoever does not goes by its own timeout. `MergedView` does the leaving out.

import Basics

extension NameServer {
    /// Leaves the replica out of answers until it is heard again, its connection says so, or its own timeout removes it.
    ///
    /// - Parameter evidence: in words: `its machine has not answered for 34 s: 3 of 3 nodes`.
    public mutating func putAside(
        _ replica: ReplicaToken, _ reason: AsideReason, evidence: String, now: Instant, wallTime: WallTime,
        directives: inout [Directive]
    ) {
        guard let live = live(replica), tables.live[live.index].aside != reason else { return }
        tables.setAside(live, reason)
        let broker = identity(of: live)
        note(
            .putAside, broker, "\(broker.label) put aside, clients are not sent to it: \(evidence)",
            Arrival(now: now, wallTime: wallTime), &directives)
    }

    /// Answers name the replica again.
    ///
    /// - Parameter cause: in words: `ns-2 hears its machine`.
    public mutating func bringBack(
        _ replica: ReplicaToken, cause: String, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) {
        guard let live = live(replica), tables.live[live.index].aside != nil else { return }
        bringBack(live, cause, Arrival(now: now, wallTime: wallTime), &directives)
    }

    mutating func bringBack(_ live: LiveID, _ cause: String, _ arrival: Arrival, _ directives: inout [Directive]) {
        tables.setAside(live, nil)
        if planted(.returnUntold) { return }
        let broker = identity(of: live)
        note(.broughtBack, broker, "\(broker.label) is back in the answers: \(cause)", arrival, &directives)
    }

    // MARK: Leaving out

    /// Whether the group has no replica that answers may name.
    func isAside(_ group: ShownGroup) -> Bool {
        guard tables.asideCount > 0, let id = group.firstHand, tables.exists(id),
            tables.groups[id.index].slots.allSatisfy({ tables.isAside($0, in: id) })
        else { return false }
        return group.learned.map { hearsay.groups[$0.index].slots.allSatisfy { hearsay[$0.replica].isGivingWay } }
            ?? true
    }

    /// Whether the group's master is aside and no other takes its place.
    func hasMasterAside(_ group: ShownGroup) -> Bool {
        guard let id = group.firstHand, let master = tables.groups[id.index].slot(0) else { return false }
        return tables.isAside(master, in: id)
    }
}

extension RouteTables {
    /// Puts the entry aside, or back for nil. Encoded routes of its group are not good any more; what it registered is.
    mutating func setAside(_ id: LiveID, _ reason: AsideReason?) {
        live[id.index].aside = reason
        let hasChanged = reason == nil ? aside.remove(id) != nil : aside.insert(id).inserted
        guard hasChanged, !planted(.asideStaysInRoute) else { return }
        groups[live[id.index].group.index].changedAt = tick()
    }

    /// Whether answers leave out the replica in the slot.
    @inline(__always)
    func isAside(_ slot: ReplicaSlot, in group: GroupID) -> Bool {
        guard !aside.isEmpty, let id = live(cluster: slot.cluster, address: slot.address, group: group)
        else { return false }
        return live[id.index].aside != nil
    }
}
