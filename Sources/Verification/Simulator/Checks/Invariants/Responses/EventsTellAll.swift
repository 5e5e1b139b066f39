import Basics
import FoundationEssentials
import NameServerCore
import NameServerNode
import Remoting

/// 38, of events: whoever reads them all knows which brokers a node has heard, and which of them it has put aside.
final class EventsTellAll: Invariant {
    let number = 38
    let name = "reports match the tables"
    /// By node: how far its events were read, and which brokers were aside then, by their addresses.
    private var read: [(life: Int, sequence: UInt64, isAside: [String: Bool])]

    private struct Page: Decodable {
        struct Event: Decodable {
            var sequence: UInt64
            var kind: String
            var address: String?
        }

        var events: [Event]
    }

    init(_ cluster: Cluster) { read = cluster.nodes.map { _ in (0, 0, [:]) } }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        cluster.nodes.compactMap { node in node.node?.inspectTables { self.follow($0, of: node, cluster) } }.first
    }

    private func follow(_ tables: borrowing NameServer, of node: SimulatedNode, _ cluster: Cluster) -> String? {
        var (life, sequence, told) = read[node.index]
        if life != node.starts { (sequence, told) = (0, [:]) }
        guard let events = events(since: sequence, tables, node.host.now) else {
            return "the events of \(node.host.name) cannot be read"
        }
        for event in events {
            guard let address = event.address else { continue }
            switch TableEvent.Kind(rawValue: event.kind) {
            case .registered: told[address] = false
            // Learned brokers are excluded too, and are not followed here.
            case .broughtBack: told[address]? = false
            case .putAside: told[address]? = true
            case .unregistered, .expired, .connectionClosed, .replaced: told[address] = nil
            default: break
            }
        }
        var real: [String: Bool] = [:]
        for replica in cluster.brokers.map(\.replica) {
            real[replica.address] = tables.token(of: replica).map { tables.hearing(of: $0)?.aside != nil }
        }
        read[node.index] = (node.starts, events.last?.sequence ?? sequence, real)
        // Only the last ones are kept.
        guard events.first?.sequence ?? sequence + 1 == sequence + 1 else { return nil }
        return cluster.brokers.first { told[$0.replica.address] != real[$0.replica.address] }.map {
            "the events of \(node.host.name) do not show what happened to \($0.replica.label)"
        }
    }

    private func events(since sequence: UInt64, _ tables: borrowing NameServer, _ now: Instant) -> [Page.Event]? {
        if tables.figures(now: now).lastEvent == sequence { return [] }
        let page = JSONWriter.object(.standard) { tables.encodeEvents(since: sequence, to: &$0) }
        return try? JSONDecoder().decode(Page.self, from: Data(page)).events
    }
}
