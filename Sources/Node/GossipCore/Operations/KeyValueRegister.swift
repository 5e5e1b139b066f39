import Basics

/// The last write of one key: the one with the highest stamp.
///
/// `join` takes the maximum of a total order, so it is commutative, associative and idempotent: operations may come in any order,
/// over any way and any number of times.
struct KeyValueRegister: Hashable, Sendable {
    /// 0 for a value that was written without replication.
    private(set) var stamp: UInt64
    /// Nil for a deletion.
    private(set) var value: String?
    /// The node that took the write.
    private(set) var node: String

    init(_ operation: KVOperation) { (stamp, value, node) = (operation.hlc, operation.value, operation.node) }

    var isDeletion: Bool { value == nil }

    /// Bytes it holds, about.
    var size: Int { (value?.utf8.count ?? 0) + node.utf8.count }

    /// Keeps the later write, and returns whether that is the other one.
    @discardableResult
    mutating func join(_ other: KeyValueRegister) -> Bool {
        let isLater = precedes(other)
        guard isLater else { return false }
        self = other
        return true
    }

    /// Orders by stamp, then by node, then by the bytes of the value. A deletion is the greatest value.
    private func precedes(_ other: KeyValueRegister) -> Bool {
        if stamp != other.stamp { return stamp < other.stamp }
        if !node.utf8.elementsEqual(other.node.utf8) { return node.utf8.lexicographicallyPrecedes(other.node.utf8) }
        guard let value else { return false }
        return other.value.map { value.utf8.lexicographicallyPrecedes($0.utf8) } ?? true
    }

    /// The write as peers and the tables get it.
    func operation(_ key: OperationLog.Key) -> KVOperation {
        KVOperation(namespace: key.namespace, key: key.key, value: value, hlc: stamp, node: node)
    }
}
