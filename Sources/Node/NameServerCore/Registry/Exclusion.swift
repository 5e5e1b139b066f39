// What answers leave out because the failure detector has excluded it. The entries themselves stay as they are, so a broker
// that answers again is back at once.

import FailureDetector

extension BrokerRegistry {
    /// Whether no broker is excluded, as is usual.
    @inline(__always) var excludesNobody: Bool { detector.excludedCount == 0 }

    /// Whether answers leave out the first-hand replica in the slot.
    @inline(__always)
    func isExcluded(_ slot: ReplicaSlot, in group: ShownGroup) -> Bool {
        guard !excludesNobody, !group.showsExcluded, let id = group.firstHand,
            let live = tables.live(cluster: slot.cluster, address: slot.address, group: id)
        else { return false }
        return detector.isExcluded(.firstHand(live))
    }

    /// Whether answers leave out the learned replica.
    func isExcluded(_ replica: LearnedID, in group: ShownGroup) -> Bool {
        !group.showsExcluded && detector.isExcluded(.learned(replica))
    }

    /// Whether exclusion has left the group no replica that answers may name.
    func isExcluded(_ group: ShownGroup) -> Bool {
        if excludesNobody { return false }
        let firstHand = group.firstHand.map { tables.groups[$0.index].slots } ?? []
        let learned =
            group.learned.map { learnedTable.groups[$0.index].slots.filter { !learnedTable[$0.replica].isGivingWay } }
            ?? []
        return firstHand.count + learned.count > 0 && firstHand.allSatisfy { isExcluded($0, in: group) }
            && learned.allSatisfy { isExcluded($0.replica, in: group) }
    }

    /// Whether the group has a master, and it is excluded.
    func isMasterExcluded(_ group: ShownGroup) -> Bool {
        var whole = group
        whole.showsExcluded = true
        return hasMaster(whole) && !hasMaster(group)
    }
}
