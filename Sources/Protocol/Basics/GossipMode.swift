/// What a node may do with its peers' reports. Each mode adds to the one before it.
public enum GossipMode: UInt8, Hashable, Comparable, Sendable, CaseIterable {
    /// The node does not gossip, and opens no gossip port.
    case off = 0
    /// The node compares its table with its peers', and reports divergences. Its routes are those of `off`.
    case observe = 1
    /// The node also keeps a broker whose heartbeats reach a peer, learns a broker that at least half of the nodes have, and
    /// excludes a broker that no node can reach. After a restart it gets its peers' tables.
    case protect = 2
    /// The node also learns a broker that fewer nodes have, and keeps it writable although only a peer reaches it.
    case replicate = 3

    /// As cluster.yaml spells it.
    public var name: String { ["off", "observe", "protect", "replicate"][Int(rawValue)] }

    /// Reads what cluster.yaml spells.
    public init?(name: String) {
        guard let mode = GossipMode.allCases.first(where: { $0.name == name }) else { return nil }
        self = mode
    }

    /// Less may do less.
    public static func < (left: GossipMode, right: GossipMode) -> Bool { left.rawValue < right.rawValue }
}
