import Basics

extension LearnedReplica {
    /// `ns-2`, or `ns-2, which learned it from ns-1`.
    var way: String { originSource.map { "\(origin), which learned it from \($0)" } ?? origin }
}

/// What `NameServer.learn` did with a registration. Nothing has changed unless it is `learned`.
package enum LearnOutcome: Hashable, Sendable, CaseIterable {
    /// It is served from now on; whatever was learned of the same replica before is replaced.
    case learned
    /// The replica has a first-hand entry, and the learned registration may not replace it.
    case isFirstHand
    /// Its id or address in the group belongs to a first-hand replica that it may not replace, or to a learned replica with a
    /// newer state.
    case slotTaken
    /// The image's hash or number of topics differs from the summary.
    case imageMismatch
    /// The images cannot be decoded (ImageCoding.swift).
    case malformed
    /// `NameServerLimits`: brokers, topics and clusters, each counted over first-hand and learned ones; lengths of names.
    case limit
    /// `usableUntil` has passed.
    case outdated
}

/// Why the registry has dropped a learned replica without a request from the gossip layer.
package enum LearnedDrop: String, Hashable, Sendable, CaseIterable {
    /// Its broker registered here, or another replica took its place in the group first-hand.
    case heardFirstHand = "it is now registered with this node"
    /// `usableUntil` has passed.
    case evidenceRanOut = "no peer has reported a heartbeat in time"
    /// The failure detector has found it dead.
    case dead = "a peer lost its connection, and it answered no node"
    /// UNREGISTER_BROKER named it.
    case unregistered = "unregistered"
    /// Another learned replica with a newer state has taken its place in the group.
    case outranked = "a newer learned registration replaced it"
}
