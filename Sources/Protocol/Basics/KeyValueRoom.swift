/// How much of their limit a node's key-values take, and whether a write fits.
///
/// A node asks it before it accepts a request, and before it takes a peer's write. The answer depends only on the keys and their
/// values, so a node accepts what fits at a peer with the same key-values. For that reason a namespace counts once for each key, and
/// an empty one does not count.
///
/// Drain marks have a room of their own with the same limit, so that other keys never keep a drain out.
package struct KeyValueRoom: Hashable, Sendable {
    /// The most keys: many times the largest configuration known, and as many as a peer of 0.11.0 takes.
    package static let keys = 65_536
    /// The most bytes of namespaces, keys and values. kvConfig.json is written whole, and one namespace goes back to each broker
    /// with each registration.
    package static let bytes = 8 << 20

    /// The part of the limit that a write would exceed.
    package enum Limit: Hashable, Sendable {
        case keys
        case bytes

        /// The reason of a refusal, with the name and the size of the limit.
        package var refusal: String {
            switch self {
            case .keys: "the limit of \(KeyValueRoom.keys) key-values is reached"
            case .bytes: "the limit of \(KeyValueRoom.bytes) bytes of configuration is reached"
            }
        }
    }

    /// What one write adds; negative for what it frees.
    package struct Change: Hashable, Sendable {
        fileprivate let isDrain: Bool
        fileprivate var keys: Int
        fileprivate var bytes: Int

        /// The change of a key from one value to another; nil stands for no value.
        package init(namespace: String, key: String, from old: String?, to new: String?) {
            let name = namespace.utf8.count + key.utf8.count
            isDrain = namespace == DrainMark.namespace
            keys = (new == nil ? 0 : 1) - (old == nil ? 0 : 1)
            bytes = (new.map { name + $0.utf8.count } ?? 0) - (old.map { name + $0.utf8.count } ?? 0)
        }

        /// The change without what it frees: what to reserve for a write that may still fail.
        package var growth: Change {
            var growth = self
            (growth.keys, growth.bytes) = (max(0, keys), max(0, bytes))
            return growth
        }
    }

    private struct Size: Hashable {
        var keys = 0
        var bytes = 0
    }

    private var drains = Size()
    private var others = Size()

    /// Without key-values.
    package init() {}

    /// The limit that forbids the change; nil if it fits. A change that adds nothing fits, also in a store beyond the limit.
    package func limit(exceededBy change: Change) -> Limit? {
        let size = change.isDrain ? drains : others
        if change.keys > 0, size.keys + change.keys > Self.keys { return .keys }
        if change.bytes > 0, size.bytes + change.bytes > Self.bytes { return .bytes }
        return nil
    }

    /// Counts a change, whether it fits or not.
    package mutating func add(_ change: Change) { add(change, times: 1) }

    /// Takes back a change that was added.
    package mutating func subtract(_ change: Change) { add(change, times: -1) }

    private mutating func add(_ change: Change, times: Int) {
        var size = change.isDrain ? drains : others
        size.keys += times * change.keys
        size.bytes += times * change.bytes
        if change.isDrain { drains = size } else { others = size }
    }
}
