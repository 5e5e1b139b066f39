import Basics
import Serving

/// A node's account of its gossip at one moment: what `hearsay status`, `diff` and `explain` show.
package struct GossipStatus: Hashable, Sendable {
    /// A peer as this node sees it.
    package struct Peer: Hashable, Sendable {
        package var name: String
        package var isConnected: Bool
        /// For how long it has not taken part; nil while it does.
        package var down: Duration?
        /// Its present life, once it has said so.
        package var incarnation: UInt64?
        /// Its last digest on this link.
        package var digest: Digest?
        /// Whether the sets of registrations are equal; nil while that is not known.
        package var agrees: Bool?
        /// Since the last exchange.
        package var sinceExchange: Duration?
        /// Of the last exchange.
        package var roundTrip: Duration
        /// How far the difference of the clocks is unknown.
        package var offsetUncertainty: Duration?
        /// Time that its clock has lost, as far as seen.
        package var stalled: Duration
        package var exchanges: Int
        package var problem: String?
    }

    /// A replica about which there is more to say than that it was heard.
    package struct Replica: Hashable, Sendable {
        /// How it comes to be served.
        package enum Source: String, Hashable, Sendable {
            /// First-hand, and silent for unusually long.
            case late
            /// First-hand, and kept because a peer heard it.
            case protected
            /// By hearsay.
            case learned
        }

        package var identity: ReplicaIdentity
        package var source: Source
        /// Since this node heard it; nil for a learned one.
        package var age: Duration?
        /// Of a learned one: how old its last sign of life is at the most.
        package var oldest: Duration?
        package var timeout: Duration
        /// How long it is still served without further evidence.
        package var remaining: Duration?
        /// Known from a snapshot only.
        package var isProvisional: Bool
        /// What each peer said last.
        package var evidence: [Testimony]
        /// By peer's name: the time since its last heartbeat or answer there, if the peers were asked lately.
        package var signs: [String: Duration] = [:]
    }

    /// What one peer said of a replica.
    package struct Testimony: Hashable, Sendable {
        package var peer: String
        /// The age at most, now.
        package var age: Duration
        package var isConnected: Bool
    }

    package var state: NodeState
    /// 0 is well, 8 is worst.
    package var localHealth: Int
    /// Since the start of gossip.
    package var uptime: Duration
    /// The longest time that the warm-up can still take; nil unless the node is warming up.
    package var warmUpLeft: Duration?
    /// In the order of the configuration.
    package var peers: [Peer]
    /// The most urgent first.
    package var divergences: [Divergence]
    /// Late, protected and learned replicas, by name.
    package var replicas: [Replica]
    package var tombstones: Int
    package var floors: Int
    /// Time that this node's own clock has lost, as far as seen.
    package var stalled: Duration
}

extension Gossip {
    /// The account; costs what is late, learned or different, not what is well.
    package func status(tables: borrowing some FirstHandTables & ~Copyable, now: Instant) -> GossipStatus {
        GossipStatus(
            state: state, localHealth: context.localHealth.score, uptime: now - context.startedAt,
            warmUpLeft: state == .warming
                ? max(.zero, settings.servingTimeouts.firstStart - (now - context.startedAt)) : nil,
            peers: peers.filter { context.isMember($0) }.map { status(of: $0, now: now) },
            divergences: divergences.table.sorted, replicas: replicaStatus(tables, now: now),
            tombstones: witnesses.departures.tombstones.count, floors: witnesses.departures.floors.count,
            stalled: clocks.ledger.total)
    }

    private func status(of peer: Peer, now: Instant) -> GossipStatus.Peer {
        GossipStatus.Peer(
            name: peer.name, isConnected: peer.link != nil, down: peer.link == nil ? now - peer.downSince : nil,
            incarnation: peer.incarnation, digest: peer.digest, agrees: peer.digest.map { $0.root == own.sketch.root },
            sinceExchange: peer.lastExchange.map { now - $0 }, roundTrip: peer.roundTrip,
            offsetUncertainty: clocks[peer].uncertainty, stalled: clocks[peer].totalLoss, exchanges: peer.exchanges,
            problem: peer.problem)
    }

    private func replicaStatus(_ tables: borrowing some Tables, now: Instant) -> [GossipStatus.Replica] {
        var replicas: [GossipStatus.Replica] = []
        let unreachable = consultations.askedAt.keys.compactMap { own.replica(hash: $0)?.token }.filter {
            tables.hearing(of: $0)?.isUnreachable == true
        }
        for number in own.late.union(unreachable.map(\.number)).sorted() {
            guard let entry = own[ReplicaToken(number: number)], let hearing = tables.hearing(of: entry.token),
                let identity = tables.summary(of: entry.token)?.identity
            else { continue }
            let isHeld = hearing.heldUntil != nil
            replicas.append(
                GossipStatus.Replica(
                    identity: identity, source: isHeld ? .protected : .late, age: now - hearing.lastHeard,
                    timeout: hearing.timeout, remaining: isHeld ? hearing.heldUntil.map { $0 - now } : nil,
                    isProvisional: false, evidence: testimonies(of: entry.hash, now: now),
                    signs: signs(of: entry.hash, now: now))
            )
        }
        for (hash, known) in learned.all {
            replicas.append(
                GossipStatus.Replica(
                    identity: known.identity, source: .learned, age: nil,
                    oldest: learned.latestLife(of: hash, witnesses.reports(at: now))?.life.ageHi(at: now),
                    timeout: known.timeout,
                    remaining: known.usableUntil - now, isProvisional: known.isProvisional,
                    evidence: testimonies(of: hash, now: now), signs: signs(of: hash, now: now)))
        }
        return replicas.sorted {
            ($0.identity.cluster, $0.identity.name, $0.identity.id, $0.identity.address)
                < ($1.identity.cluster, $1.identity.name, $1.identity.id, $1.identity.address)
        }
    }

    private func testimonies(of replica: UInt64, now: Instant) -> [GossipStatus.Testimony] {
        witnesses.evidence.evidence(of: replica).map {
            GossipStatus.Testimony(
                peer: peers[$0.peer].name, age: $0.evidence.life.ageHi(at: now), isConnected: $0.evidence.isConnected)
        }
    }

    private func signs(of replica: UInt64, now: Instant) -> [String: Duration] {
        consultations.answers[replica]?.mapValues { now - $0 } ?? [:]
    }
}
