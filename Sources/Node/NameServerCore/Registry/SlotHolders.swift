// Decides which replica has a broker id or an address in its group. One rule holds for first-hand and learned replicas, as holders
// and as newcomers (protocol.md 2.5 step 6):
//
//     two addresses claim one id   the higher stateVersion wins, because a controller has elected that broker later
//     otherwise                    the later registration wins. One that arrives here is the latest; for a learned one,
//                                  gossip's evidence must show that

import Basics
import FailureDetector
import Remoting

/// A replica that has the id or the address which a newcomer claims.
struct SlotHolder {
    let broker: BrokerID
    let identity: ReplicaIdentity
    let stateVersion: Int64

    /// Whether it wins against the newcomer by its stateVersion; nil if the stateVersions do not decide.
    func outranks(_ newcomer: ReplicaIdentity, stateVersion other: Int64) -> Bool? {
        guard identity.id == newcomer.id, identity.cluster == newcomer.cluster, identity.address != newcomer.address,
            stateVersion != other
        else { return nil }
        return stateVersion > other
    }
}

extension BrokerRegistry {
    /// The replica's own entry, and the entries with its id or its address in the group. The first-hand ones come first.
    func holders(of replica: ReplicaIdentity) -> [SlotHolder] {
        var firstHand = tables.live(of: replica).map { [$0] } ?? []
        if let group = replica.name.withBytes({ tables.group(named: $0) }) {
            let address = replica.address.withBytes { tables.names.addresses.lookup($0) }
            for slot in tables.groups[group].slots where slot.brokerID == replica.id || slot.address == address {
                if let live = tables.live(of: slot, in: group), !firstHand.contains(live) { firstHand.append(live) }
            }
        }
        let learned = learnedTable.entries(excludedBy: replica).filter { !learnedTable[$0].isGivingWay }
        return firstHand.map {
            SlotHolder(
                broker: .firstHand($0), identity: tables.identity(of: $0),
                stateVersion: tables.live[$0].applied.dataVersion.stateVersion)
        }
            + learned.map {
                SlotHolder(
                    broker: .learned($0), identity: learnedTable[$0].identity,
                    stateVersion: learnedTable[$0].replica.summary.version.stateVersion)
            }
    }

    /// The replica that keeps its id against a registration at this node, if there is one. A learned one that is known to be dead
    /// does not, because a first-hand one would have left with its connection.
    func holder(outranking newcomer: ReplicaIdentity, stateVersion: Int64) -> SlotHolder? {
        // As at Apache's NameServer, a first-hand holder is the entry that its address has in the newcomer's cluster.
        var candidates = holders(of: newcomer).filter { $0.broker.isLearned && !detector.isGone($0.broker) }
        if let slot = newcomer.name.withBytes({ tables.group(named: $0) }).flatMap({
            tables.groups[$0].slot(newcomer.id)
        }) {
            let identity = ReplicaIdentity(
                cluster: newcomer.cluster, name: newcomer.name, id: newcomer.id,
                address: tables.names.addresses.text(of: slot.address))
            if let live = tables.live(of: identity) {
                let version = tables.live[live].applied.dataVersion.stateVersion
                candidates.append(SlotHolder(broker: .firstHand(live), identity: identity, stateVersion: version))
            }
        }
        return candidates.first { $0.outranks(newcomer, stateVersion: stateVersion) == true }
    }

    /// Why a peer's registration cannot have its place; nil if all holders yield.
    func obstacle(inPlaceOf candidate: LearnedReplica) -> LearnOutcome? {
        let identity = candidate.summary.identity
        let allYield = holders(of: identity).allSatisfy { holder in
            if let wins = holder.outranks(identity, stateVersion: candidate.summary.version.stateVersion) {
                return !wins
            }
            if candidate.laterThan.contains(holder.identity) { return true }
            // Gossip does not know the entries that have lost their id.
            return !holder.broker.isLearned && tables.live[holder.broker.entry].displacement.isDisplaced
                && !candidate.isFromHandover
        }
        if allYield { return nil }
        return tables.live(of: identity) == nil ? .slotTaken : .isFirstHand
    }
}
