/// A change of what a node knows first-hand, as its tables tell its gossip; they show it already.
package enum FirstHandChange: Sendable, Hashable {
    /// An accepted registration made the replica known or changed its summary. Its identity may be
    /// another than before, when it registers under another id. Also when topics left its image, which is no sign of life.
    case registered(ReplicaToken)
    /// The entry is gone; the token may be another replica's from now on.
    case removed(ReplicaToken, ReplicaIdentity, FirstHandRemoval)
    /// UNREGISTER_BROKER named a replica that has no entry here, neither first-hand nor learned.
    case saidGoodbye(ReplicaIdentity)
    /// Key-values, or what administrators changed in the topics: the digests must be computed again.
    case administered
    /// A request wrote something that other nodes may want too; `administered` follows if anything has changed by it. What
    /// was replicated from them is not told so.
    case wrote(AdministratorWrite)
}

/// Why a replica's first-hand entry ended.
package enum FirstHandRemoval: UInt8, Hashable, Sendable, CaseIterable {
    /// UNREGISTER_BROKER: it said goodbye.
    case unregistered
    /// It was silent for longer than its timeout.
    case expired
    /// A connection to it closed or its port refused, and it answered no node.
    case connectionClosed
    /// Others know better: another address holds its id with a newer state.
    case conflict
    /// It was late, and a later registration that peers received has replaced it.
    case replaced
}

/// What an administrator wrote at a node.
package enum AdministratorWrite: Sendable, Hashable {
    /// 100, or 102 (`value` nil). A 100 without a value hides the key, and is told as its deletion. The stamp is the one that was made
    /// for it; 0 for none.
    case keyValue(namespace: String, key: String, value: String?, stamp: UInt64 = 0)
}
