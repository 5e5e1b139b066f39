// What the gossip layer reads from a node and hands to it.

import Basics
import FailureDetector
import Remoting

extension NameServer {
    /// Every first-hand entry, by number.
    package var firstHandTokens: [ReplicaToken] { registry.firstHandTokens }

    /// The first-hand entry of a replica, whether or not another has taken its place in the group; nil for none.
    package func token(of replica: ReplicaIdentity) -> ReplicaToken? { registry.token(of: replica) }

    /// The replica's last heartbeat, probe answers and state; nil if it has no first-hand entry.
    package func hearing(of replica: ReplicaToken) -> Hearing? { registry.hearing(of: replica) }

    /// The probe target of a learned replica, and its last answers to this node; nil if it is not learned.
    package func hearing(ofLearned replica: ReplicaIdentity) -> Hearing? { registry.hearing(ofLearned: replica) }

    /// What the replica registered, without its topics; nil when it has no first-hand entry, and without tracking.
    ///
    /// Iterates over the topics only if something else has changed the group since the replica registered.
    package func summary(of replica: ReplicaToken) -> RegistrationSummary? { registry.summary(of: replica) }

    /// Appends the registration images of the replicas, in this order, as one run (ImageCoding.swift). One without a
    /// first-hand entry has an empty image.
    package func encodeImages(of replicas: [ReplicaToken], withMarks: Bool = false, into output: inout ByteWriter) {
        registry.encodeImages(of: replicas, withMarks: withMarks, into: &output)
    }

    /// A digest of the topics that the replica's group has beyond its registration; 0 without any.
    package func marksDigest(of replica: ReplicaToken) -> UInt64 { registry.marksDigest(of: replica) }

    /// Starts to keep registration images and to append `.firstHand` directives. Call it once, before the first request.
    ///
    /// - Parameters:
    ///   - hash: the cluster's keyed hash, for the registration hashes.
    ///   - heartbeat: the brokers' usual time between two registrations.
    package mutating func trackFirstHand(hash: KeyedHash, heartbeat: Duration = .seconds(30)) {
        registry.proofDuration = heartbeat / 2
        registry.trackFirstHand(hash: hash)
        keyValues.keepDigest(hash)
    }

    /// Computes all registration hashes and the digest of the key-values again, with another key. Walks over all topics.
    package mutating func rehash(with hash: KeyedHash) {
        registry.rehash(with: hash)
        keyValues.keepDigest(hash)
    }

    /// After this instant `expireImageTopics` has work; nil for never.
    package var nextImageDeadline: Instant? {
        registry.imageHash == nil ? nil : registry.tables.live.topicWindows.first?.due
    }

    /// Removes from the images the topics that their broker has not confirmed in time.
    package mutating func expireImageTopics(now: Instant, _ directives: inout [Directive]) {
        registry.expireTopics(now: now, &directives)
    }

    /// A digest of what administrators changed in the topics of the groups: which (group, topic) differs from the image of
    /// the replica that registers the group's topics, and how. 0 without such changes, and without tracking.
    ///
    /// It ignores the write bit that a group loses with its master, and topics that the broker no longer registers. Iterates over
    /// the topics of the changed groups, usually none.
    package func administrationDigest(hash: KeyedHash) -> UInt64 { registry.administrationDigest(hash: hash) }

    /// The first-hand entries that have been silent for `Silence.unusual` or longer, in no particular order. The cost grows only
    /// with their number. Empty without tracking.
    package func lateReplicas(at now: Instant) -> [ReplicaToken] { registry.lateReplicas(at: now) }

    /// A digest of all key-values, the same on two nodes exactly when they have the same ones (but for 1 in 2^64). A
    /// namespace without keys does not count. Walks over all of them, unless the hash is that of `trackFirstHand`.
    package func keyValueDigest(hash: KeyedHash) -> UInt64 {
        if let kept = keyValues.digest, kept.hash == hash { return kept.value }
        return keyValues.computedDigest(hash)
    }

    /// The first replica that is served whose number is at least `number`; nil when there is none. Needs tracking.
    ///
    /// Excluded replicas are included, unless they are known to be dead.
    package func served(from number: UInt64, withMarks: Bool = false) -> ServedRegistration? {
        guard var served = registry.served(from: number, withMarks: withMarks) else { return nil }
        served.isUnderWay = registrations.entering.map { UInt64($0.number) } == served.number
        // Only the image of the replica that supplies the topics shows a wipe.
        let broker = served.summary.identity
        served.isWiped =
            registry.isWiped(broker.name)
            && registry.includedReplicas(of: broker.name).allSatisfy { $0.id >= broker.id }
        return served
    }

    /// Appends the images of the replicas with these numbers, in this order, as one run (ImageCoding.swift). A replica that is no
    /// longer served has an empty image.
    package func encodeServedImages(of numbers: [UInt64], withMarks: Bool = false, into output: inout ByteWriter) {
        registry.encodeServedImages(of: numbers, withMarks: withMarks, into: &output)
    }

    /// Whether the candidate's cluster may register, and the entries that have its broker id or address would yield to it
    /// (SlotHolders.swift).
    package func hasPlace(for candidate: LearnedReplica) -> Bool {
        registry.admits(cluster: candidate.summary.identity.cluster) && registry.obstacle(inPlaceOf: candidate) == nil
    }

    /// The evidence that counts for a first-hand replica. A peer's heartbeats do not keep one whose cluster may no longer register.
    package func usable(_ evidence: PeerEvidence, for replica: ReplicaToken) -> PeerEvidence {
        guard registry.listedClusters != nil, case .heartbeat = evidence, hearing(of: replica) != nil else {
            return evidence
        }
        return registry.admits(cluster: identity(of: .firstHand(replica)).cluster) ? evidence : .heartbeat(nil)
    }

    /// Admits or refuses the replicas that gossip offers (gossip.md 2.8). Call `trackFirstHand` first: it sets the key of the
    /// images' hashes.
    ///
    /// - Parameters:
    ///   - images: one run (ImageCoding.swift) for all replicas, in order. If it is damaged, none is learned.
    ///   - directives: gains the events, and `learnedDropped` for each learned replica that lost its place.
    /// - Returns: the outcome for each replica.
    package mutating func learn(
        _ replicas: [LearnedReplica], images bytes: [UInt8], now: Instant, wallTime: WallTime,
        directives: inout [Directive]
    ) -> [LearnOutcome] {
        registry.learn(replicas, images: bytes, now: now, wallTime: wallTime, directives: &directives)
    }

    /// Takes the state that gossip's evidence gives a learned replica. Its lease may end earlier than before. Does nothing if it
    /// is not learned.
    package mutating func setState(
        _ state: LearnedState, ofLearned replica: ReplicaIdentity, now: Instant, wallTime: WallTime,
        directives: inout [Directive]
    ) { registry.setState(state, ofLearned: replica, Arrival(now: now, wallTime: wallTime), &directives) }

    /// All learned replicas, in an order that depends only on the history of this node.
    package var learned: [LearnedReplica] { registry.learned }

    /// What was learned of the replica; nil when it is not learned.
    package func learned(_ replica: ReplicaIdentity) -> LearnedReplica? { registry.learned(replica) }

    /// Whether this node and its connected peers are more than half of the cluster. Default true.
    package var hasMajority: Bool {
        get { registry.hasMajority }
        set { registry.setMajority(newValue) }
    }

    /// Whether such a majority has sent something in the last few seconds, so that messages may speak for the cluster. It changes no
    /// route. Default false, as without gossip.
    package var hearsMajority: Bool {
        get { registry.hearsMajority }
        set { registry.hearsMajority = newValue }
    }

    /// Whether the node gossips, but cannot speak for the cluster.
    package var isInMinority: Bool { registry.firstHand != nil && !hearsMajority }

    /// The number of learned replicas.
    package var learnedCount: Int { registry.learnedCount }

    /// Applies the writes of other nodes. A write that changes no value logs no event. A value that would exceed
    /// `limits.keyValueBytes` is skipped, with an event.
    package mutating func applyKeyValues(
        _ writes: [KVOperation], now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) {
        keyValues.applyKeyValues(writes, now: now, wallTime: wallTime, &registry, directives: &directives)
    }
}
