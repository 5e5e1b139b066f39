import BrokerAgent
import Simulator

/// Which parts of a story's cluster are broken, and when each was broken last. Parts have the names of `status --json`.
final class StoryDamage {
    /// For so many nanoseconds after its repair, a part may still be blamed: 2.5 heartbeats and 5 s.
    private static let allowance: Int64 = 80_000_000_000

    private unowned let cluster: StoryCluster
    /// The parts that only the story knows about: links, names and views.
    var planted: Set<String> = []
    private var lastBroken: [String: Int64] = [:]

    init(_ cluster: StoryCluster) { self.cluster = cluster }

    static func link(_ broker: StoryBroker, _ node: SimulatedNode) -> String {
        "link \(broker.label) \(node.host.name)"
    }

    /// Records what is broken now.
    func note() {
        var parts = planted.union(cluster.nodes.filter { !$0.isUp }.map { "node \($0.host.name)" })
        for broker in cluster.groups.joined() {
            if !broker.isUp || broker.host.pause != nil { parts.insert("broker \(broker.label)") }
            if broker.isPortClosed { parts.insert("port \(broker.label)") }
            if broker.isReadOnly || !broker.topics.isSuperset(of: StoryCluster.topics(of: broker)) {
                parts.insert("store \(broker.label)")
            }
        }
        for part in parts { lastBroken[part] = cluster.world.time }
        // A broker that no running node can receive looks the same as one that is down.
        for broker in cluster.groups.joined()
        where cluster.nodes.allSatisfy({ has(Self.link(broker, $0)) || has("node \($0.host.name)") }) {
            lastBroken["broker \(broker.label)"] = cluster.world.time
        }
    }

    /// Whether the part is broken, or has just been repaired.
    func has(_ part: String) -> Bool { lastBroken[part].map { cluster.world.time - $0 <= Self.allowance } ?? false }
}

extension StoryBroker {
    var label: String { "\(identity.name):\(identity.brokerID)" }
}
