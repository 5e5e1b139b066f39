import Basics

/// What monitoring wants to know of a node's gossip; read without walking over replicas or divergences.
package struct GossipFigures: Hashable, Sendable {
    package struct Peer: Hashable, Sendable {
        package var name: String
        package var isConnected: Bool
        /// What it says of itself; nil before its first digest on this link.
        package var state: NodeState?
        package var exchanges: Int
        /// Since the last one; nil before the first.
        package var sinceExchange: Duration?
        /// Of the last one.
        package var roundTrip: Duration
        /// Time that its clock has lost, as far as seen.
        package var stalled: Duration
        /// Divergences from it, those that are too young to be reported among them; only kinds of which there is one.
        package var divergences: [DivergenceKind: Int]
    }

    package var state: NodeState
    /// 0 is well, 8 is worst.
    package var localHealth: Int
    /// First-hand replicas that have been silent for unusually long.
    package var late: Int
    /// Replicas served by hearsay.
    package var learned: Int
    package var tombstones: Int
    package var floors: Int
    /// Divergences that found no room.
    package var uncountedDivergences: Int
    /// Time that this node's own clock has lost, as far as seen.
    package var stalled: Duration
    /// In the order of the configuration.
    package var peers: [Peer]
}

extension Gossip {
    /// The brokers whose heartbeats reach a peer but not this node, in no particular order and possibly repeated.
    package var cutOffBrokers: [ReplicaIdentity] {
        divergences.table.entries.compactMap { key, entry in
            key.kind == .lateHere || key.kind == .missingHere ? entry.divergence.replica : nil
        }
    }

    package func figures(now: Instant) -> GossipFigures {
        return GossipFigures(
            state: state, localHealth: context.localHealth.score, late: own.late.count, learned: learned.count,
            tombstones: witnesses.departures.tombstones.count, floors: witnesses.departures.floors.count,
            uncountedDivergences: divergences.table.uncounted, stalled: clocks.ledger.total,
            peers: peers.filter { context.isMember($0) }.map { figures(of: $0, now: now) })
    }

    private func figures(of peer: Peer, now: Instant) -> GossipFigures.Peer {
        var found: [DivergenceKind: Int] = [:]
        if !divergences.table.isEmpty {
            for kind in DivergenceKind.allCases {
                let count = divergences.table.count(peer: peer.number, kind: kind)
                if count > 0 { found[kind] = count }
            }
        }
        return GossipFigures.Peer(
            name: peer.name, isConnected: peer.link != nil, state: peer.digest?.state,
            exchanges: peer.exchanges, sinceExchange: peer.lastExchange.map { now - $0 },
            roundTrip: peer.roundTrip, stalled: clocks[peer].totalLoss, divergences: found)
    }
}
