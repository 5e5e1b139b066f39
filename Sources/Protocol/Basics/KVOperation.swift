/// A write or deletion of one key-value pair; the highest (`hlc`, `node`) wins.
package struct KVOperation: Hashable, Sendable {
    /// The pair's namespace.
    package var namespace: String
    /// The pair's key.
    package var key: String
    /// Nil when the pair was deleted.
    package var value: String?
    /// Hybrid logical clock of the write: milliseconds since 1970 in the upper 48 bits, a counter in the lower 16. 0 for
    /// a value from before writes were stamped.
    package var hlc: UInt64
    /// The node that took the write.
    package var node: String

    /// Puts the parts together.
    package init(namespace: String, key: String, value: String?, hlc: UInt64, node: String) {
        self.namespace = namespace
        self.key = key
        self.value = value
        self.hlc = hlc
        self.node = node
    }
}
