import Basics

/// What the gossip core asks of its node's tables. Only first-hand registrations are visible through it (rule R1).
package protocol FirstHandTables: ~Copyable {
    /// Nil when the replica has no live entry.
    func hearing(of replica: ReplicaToken) -> Hearing?
    /// What this node itself received from a learned broker; nil when the broker is not learned. Only `lastSign` (`.never` if there
    /// was none), `portAnswer` and `probeTarget` are meaningful.
    func hearing(ofLearned replica: ReplicaIdentity) -> Hearing?
    /// Nil when the replica has no live entry.
    func summary(of replica: ReplicaToken) -> RegistrationSummary?
    /// Those that have been silent for `Silence.unusual` or longer, in any order; cheap when they are few, however many others there are.
    func lateReplicas(at now: Instant) -> [ReplicaToken]
    /// Appends the registration images of the replicas, in this order, as one run of bytes that only the tables of
    /// another node read (format: NameServerCore, `ImageCoding`).
    func encodeImages(of replicas: [ReplicaToken], into output: inout ByteWriter)
    /// Changes with the replica's stale queues, and is 0 without any. It costs nothing while they do not change.
    func marksDigest(of replica: ReplicaToken) -> UInt64
    /// Whether the entries that have the candidate's broker id or address would yield to it.
    func hasPlace(for candidate: LearnedReplica) -> Bool
    /// A digest of all key-values, under this hash.
    func keyValueDigest(hash: KeyedHash) -> UInt64
    /// A digest of what administrators changed in topics and permissions, under this hash.
    func administrationDigest(hash: KeyedHash) -> UInt64
}

extension FirstHandTables where Self: ~Copyable {
    /// Nil, for tables that do not probe learned brokers.
    package func hearing(ofLearned replica: ReplicaIdentity) -> Hearing? { nil }
}

extension Hearing {
    /// The silence after which the replica is late.
    var lateAfter: Duration {
        .nanoseconds(Silence.unusual(interval: interval.wholeNanoseconds, timeout: timeout.wholeNanoseconds))
    }

    /// Whether a peer may learn the broker. It would serve a suspect or excluded one until it has asked about it.
    var mayBeCopied: Bool { !isSuspect && aside == nil }
}
