import Basics

// A node that stood still spares whom it did not hear, since it did not listen. Its peers did: whom they have dropped meanwhile
// need not be spared.

/// This node did nothing for a while, though its clock ran.
struct Standstill {
    /// When it went on.
    let end: Instant
    /// Items that no peer had before: peers never heard those replicas, and so cannot have dropped them. Nil when that is not known.
    let onlyHere: Set<UInt64>?
    /// Peers that have said since that they have no entry, by replica.
    var dropped: [UInt64: Set<Int>] = [:]
}

extension Gossip {
    /// To be called before anything is heard again.
    mutating func noteStandstill(now: Instant) {
        // One that stands still again at once has not compared anew.
        if let last = standstill, now - last.end < settings.brokersReturn {
            standstill = Standstill(end: now, onlyHere: last.onlyHere)
            return
        }
        var onlyHere: Set<UInt64>?
        for peer in peers where peer.session.compared?.own == own.sketch.root {
            guard peer.session.onlyHere.count < GossipLimits.namedDifferences else { continue }
            onlyHere = onlyHere?.intersection(peer.session.onlyHere) ?? Set(peer.session.onlyHere)
        }
        standstill = Standstill(end: now, onlyHere: onlyHere)
    }

    /// The peer has no entry of a replica. If this node has not heard it since it stood still, it waits no longer for it once all
    /// say so that listened meanwhile, for long enough to have heard every broker.
    mutating func deniedAfterStandstill(
        _ replica: UInt64, by peer: Int, _ round: Round, _ tables: borrowing some FirstHandTables & ~Copyable,
        now: Instant
    ) {
        // What was asked before may have been answered long ago, and is read before what brokers sent since.
        guard settings.mode >= .protect, let end = standstill?.end, round.sentAt >= end,
            let entry = own.replica(hash: replica), standstill?.onlyHere?.contains(entry.item) == false,
            let hearing = tables.hearing(of: entry.token), hearing.lastHeard < end
        else { return }
        // In mode observe a node whose clock stood still, too, has dropped everybody.
        guard peers[peer].isWitness, peers[peer].session.digest?.mode != .observe,
            peers[peer].startedAt + settings.brokersReturn < end
        else { return }
        standstill?.dropped[replica, default: []].insert(peer)
        let dropped = standstill?.dropped[replica] ?? []
        // Peers whose links broke meanwhile are waited for: one of them may hear it.
        let areBack = now >= end + settings.redialPatience
        let isDropped = peers.indices.allSatisfy {
            dropped.contains($0) || (areBack && !peers[$0].mayAnswer(at: now))
        }
        if isDropped, !held.contains(entry.token.number) { outbox.append(.giveUp(entry.token)) }
    }
}
