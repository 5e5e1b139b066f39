/// The brokers that a node has refused since its start, although a peer accepts them.
///
/// They keep the node unready, so that a rolling restart into a wrong rule stops at the first node. A refusal that begins later, or
/// after a reload, does not count: a reload may reach all nodes at once.
struct RefusalsAtStart {
    /// The labels of the brokers that the node refuses now.
    private(set) var seen: Set<String> = []
    /// Those that have not tried to register yet, and whose addresses the rules do not allow.
    private(set) var foreseen: Set<String> = []

    /// All that count. One of them counts again if a peer has failed to answer in between.
    private var counted: Set<String> = []
    private var hasFirstRules = true

    var isEmpty: Bool { seen.isEmpty && foreseen.isEmpty }

    /// - Parameter isEarly: whether a broker's first registration since the start can still be due.
    mutating func update(seen newSeen: Set<String>, foreseen newForeseen: Set<String>, isEarly: Bool) {
        if isEarly, hasFirstRules { counted.formUnion(newSeen.union(newForeseen)) }
        seen = counted.intersection(newSeen)
        foreseen = isEarly ? counted.intersection(newForeseen).subtracting(seen) : []
    }

    mutating func rulesChanged() { (counted, hasFirstRules) = (seen.union(foreseen), false) }
}
