import Basics

/// What a node needs of one pre-shared key to compare with peers.
package struct GossipKey: Hashable, Sendable {
    /// See `GossipSettings.hash`.
    package var hash: KeyedHash
    /// See `GossipSettings.salt`.
    package var salt: UInt64

    package init(hash: KeyedHash, salt: UInt64) { (self.hash, self.salt) = (hash, salt) }
}

/// Tables whose registration hashes can be computed again.
package protocol RehashableTables: FirstHandTables, HandoverTables, ~Copyable {
    /// From now on all hashes are made with this key.
    mutating func rehash(with hash: KeyedHash)
}
