// What the gossip layer reads from a node and hands to it.

import Basics
import FailureDetector
import Remoting

extension NameServer {
    /// Every first-hand entry, by number.
    public var firstHandTokens: [ReplicaToken] { registry.firstHandTokens }

    /// The first-hand entry of a replica, whether or not another has taken its place in the group; nil for none.
    public func token(of replica: ReplicaIdentity) -> ReplicaToken? { registry.token(of: replica) }

    /// When and how the replica was last heard; nil when it has no first-hand entry.
    public func hearing(of replica: ReplicaToken) -> Hearing? { registry.hearing(of: replica) }

    /// The probe target of a learned replica, and its last answers to this node; nil if it is not learned.
    public func hearing(ofLearned replica: ReplicaIdentity) -> Hearing? { registry.hearing(ofLearned: replica) }

    /// What the replica registered, without its topics; nil when it has no first-hand entry, and without tracking.
    ///
    /// Takes a walk over the topics only if the group was changed by others since the replica registered.
    public func summary(of replica: ReplicaToken) -> RegistrationSummary? { registry.summary(of: replica) }

    /// At least the bytes that `encodeImages` writes for this replica alone; runs of several are not longer than the sum.
    /// 0 when it has no first-hand entry.
    public func imageSize(of replica: ReplicaToken) -> Int { registry.imageSize(of: replica) }

    /// Appends the registration images of the replicas, in this order, as one run (`ImageCoding`). One without a
    /// first-hand entry has an empty image.
    public func encodeImages(of replicas: [ReplicaToken], into output: inout ByteWriter) {
        registry.encodeImages(of: replicas, into: &output)
    }

    /// Starts to keep registration images and to append `.firstHand` directives. Call it once, before the first request.
    ///
    /// - Parameter hash: the cluster's; makes the registration hashes.
    public mutating func trackFirstHand(hash: KeyedHash) {
        registry.trackFirstHand(hash: hash)
        keyValues.keepDigest(hash)
    }

    /// Computes all registration hashes and the digest of the key-values again, with another key. Walks over all topics.
    public mutating func rehash(with hash: KeyedHash) {
        registry.rehash(with: hash)
        keyValues.keepDigest(hash)
    }

    /// After this `expireImageTopics` has something to do; nil for never.
    public var nextImageDeadline: Instant? { registry.nextImageDeadline }

    /// Drops from images what nothing has confirmed for long enough.
    public mutating func expireImageTopics(now: Instant, _ directives: inout [Directive]) {
        registry.expireImageTopics(now: now, &directives)
    }

    /// A digest of what administrators changed in the topics of the groups: which (group, topic) differs from the image of
    /// the replica that registers the group's topics, and how. 0 without such changes, and without tracking.
    ///
    /// The write bit that a group without its master loses by itself does not count, nor does residue. Walks over the
    /// topics of the groups that were changed so, usually none.
    public func administrationDigest(hash: KeyedHash) -> UInt64 { registry.administrationDigest(hash: hash) }

    /// The first-hand entries that have been silent for `Silence.unusual` or longer, in no particular order. Costs what is late; empty
    /// without tracking.
    public func lateReplicas(at now: Instant) -> [ReplicaToken] { registry.lateReplicas(at: now) }

    /// A digest of all key-values, the same on two nodes exactly when they have the same ones (but for 1 in 2^64). A
    /// namespace without keys does not count. Walks over all of them, unless the hash is that of `trackFirstHand`.
    public func keyValueDigest(hash: KeyedHash) -> UInt64 {
        if let kept = keyValues.digest, kept.hash == hash { return kept.value }
        return keyValues.computedDigest(hash)
    }

    /// The first replica that is served whose number is at least `number`; nil when there is none. Needs tracking.
    ///
    /// Excluded replicas are skipped: the other node would serve them until it has asked about them.
    public func served(from number: UInt64) -> ServedRegistration? {
        guard var served = registry.served(from: number) else { return nil }
        served.isUnderWay = registrations.entering.map { UInt64($0.number) } == served.number
        return served
    }

    /// Appends the images of those with these numbers, in this order, as one run (`ImageCoding`). One that is not served any more
    /// has an empty image.
    public func encodeServedImages(of numbers: [UInt64], into output: inout ByteWriter) {
        registry.encodeServedImages(of: numbers, into: &output)
    }

    /// Serves replicas that a peer hears and this node does not, each until its evidence runs out (gossip.md 2.8).
    ///
    /// A first-hand entry keeps its place, unless the gossip layer has found it outdated.
    /// Among learned ones the higher
    /// stateVersion wins, then the one that may be served longer, then the one that was there. The same identity again
    /// replaces what was learned of it. `trackFirstHand` must have been called: it gives the key of the images' hashes.
    ///
    /// - Parameters:
    ///   - images: one `ImageCoding` run for all of them, in order; a damaged one spoils it for all.
    ///   - directives: gains the events, and `learnedDropped` for each learned replica that lost its place.
    /// - Returns: what became of each.
    public mutating func learn(
        _ replicas: [LearnedReplica], images bytes: [UInt8], now: Instant, wallTime: WallTime,
        directives: inout [Directive]
    ) -> [LearnOutcome] {
        registry.learn(replicas, images: bytes, now: now, wallTime: wallTime, directives: &directives)
    }

    /// New evidence, or new doubt, about a replica that was learned: sets until when it may be served, earlier or later
    /// than before. Nothing happens to one that is not learned.
    public mutating func extendLearned(_ replica: ReplicaIdentity, usableUntil: Instant, isProvisional: Bool) {
        registry.extendLearned(replica, usableUntil: usableUntil, isProvisional: isProvisional)
    }

    /// Serves the learned replica no longer. Nothing happens to one that is not learned.
    ///
    /// - Parameter cause: for people, as in "no longer served as learned from ns-2: <cause>".
    public mutating func forgetLearned(
        _ replica: ReplicaIdentity, cause: String, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) { registry.forgetLearned(replica, cause: cause, now: now, wallTime: wallTime, directives: &directives) }

    /// Serves no learned replica any more; one event tells of all of them.
    ///
    /// - Parameter cause: for people, as in "3 learned brokers no longer served: <cause>".
    public mutating func forgetAllLearned(
        cause: String, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) { registry.forgetAllLearned(cause: cause, now: now, wallTime: wallTime, directives: &directives) }

    /// All learned replicas, in an order that only the history of this node decides.
    public var learned: [LearnedReplica] { registry.learned }

    /// What was learned of the replica; nil when it is not learned.
    public func learned(_ replica: ReplicaIdentity) -> LearnedReplica? { registry.learned(replica) }

    /// How many replicas are served though this node does not hear them.
    public var learnedCount: Int { registry.learnedCount }

    /// What a change of the group's write permission belongs to: a hash of the registration that its topics come from,
    /// DataVersion included. Equal on two nodes that heard the same registration. Nil without such a registration, and
    /// without tracking.
    public func permissionBasis(ofGroup name: String) -> UInt64? { registry.permissionBasis(ofGroup: name) }

    /// Writes what was written elsewhere; what is so already costs nothing. A value that exceeds the limit of the
    /// configuration is left out, with an event.
    public mutating func applyKeyValues(
        _ writes: [KVOperation], now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) {
        keyValues.applyKeyValues(writes, now: now, wallTime: wallTime, &registry, directives: &directives)
    }
}
