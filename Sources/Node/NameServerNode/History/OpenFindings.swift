import Basics
import GossipCore
import NameServerCore
import NodeReport
import Platform
import ProblemCatalogue

/// Collects a node's findings from the tables, from gossip and from the node itself, and gives each its start and its RocketMQ cluster.
struct OpenFindings {
    /// The findings about wipes and views are searched at most so often while the tables keep changing, and up to 15 times less often in large
    /// tables, because the search runs on the event loop.
    private static let routeInterval = Duration.seconds(2)
    /// The number of broker groups whose cluster is remembered.
    private static let clusterLimit = 20_000

    /// When each finding was first found that has no start of its own.
    private var starts: [HistoryEntry.Topic: Instant] = [:]
    private var routes: (found: [NodeFinding], event: UInt64, views: [AddressView], at: Instant)?
    /// By broker group, because an outage outlasts the group's entry in the tables.
    private var clusters: [String: String] = [:]

    mutating func remember(clusterOf broker: ReplicaIdentity) {
        if clusters.count >= Self.clusterLimit, clusters[broker.name] == nil { clusters = [:] }
        clusters[broker.name] = broker.cluster
    }

    /// See `NodeFindings.all`.
    mutating func update(at node: NameServerNode, own: [NodeFinding], mayLag: Bool) -> [NodeFinding] {
        let (now, wallTime) = (node.platform.now, node.platform.wallTime)
        var found = Self.ofGossip(at: node) + ReadinessReport(node).problems.map { NodeFinding($0.statement) } + own
        found += node.inspectTables { $0.findings(now: now, wallTime: wallTime) } + ofRoutes(at: node, mayLag: mayLag)
        // A refused broker is not silent, and not lost.
        let refused = Set(own.filter { $0.problem.kind == .refusedBroker && $0.level != .notice }.map(\.subject))
        found.removeAll {
            [.silentAtNode, .noHeartbeats, .lostBroker].contains($0.problem) && refused.contains($0.subject)
        }
        let known = exchange(&starts, with: [:])
        for (index, finding) in found.enumerated() {
            if finding.cluster == nil, let group = finding.broker {
                found[index].cluster = node.inspectTables { $0.cluster(ofGroup: group) } ?? clusters[group]
            }
            guard finding.sinceMillis == nil else { continue }
            let topic = HistoryEntry.Topic(finding, at: node.name)
            let start = known[topic] ?? now
            (starts[topic], found[index].sinceMillis) = (start, now.milliseconds(since: start))
        }
        return found
    }

    /// The peers that the node has never exchanged with for no known reason, and the brokers whose heartbeats only peers receive.
    private static func ofGossip(at node: NameServerNode) -> [NodeFinding] {
        guard let (peers, cut) = node.inspectGossip({ ($0.figures(now: node.platform.now).peers, $0.cutOffBrokers) })
        else { return [] }
        var seen: Set<ReplicaIdentity> = []
        return peers.filter { !$0.isConnected && $0.exchanges == 0 && $0.divergences.isEmpty }.map {
            NodeFinding(Statement(.noLink, node.name, [.nodes: $0.name]))
        }
            + cut.filter { seen.insert($0).inserted }.sorted { ($0.name, $0.id) < ($1.name, $1.id) }.map {
                NodeFinding(.noHeartbeats, $0, [.nodes: node.name])
            }
    }

    private mutating func ofRoutes(at node: NameServerNode, mayLag: Bool) -> [NodeFinding] {
        let now = node.platform.now
        let (figures, views) = node.inspectTables { ($0.figures(now: now), $0.views) }
        let interval = Self.routeInterval * min(15, 1 + figures.brokers / 1_000)
        if mayLag, let routes, routes.event == figures.lastEvent && routes.views == views || now - routes.at < interval
        {
            return routes.found
        }
        let found = node.inspectTables { $0.routeFindings(now: now) }
        routes = (found, figures.lastEvent, views, now)
        return found
    }
}

extension HistoryEntry.Topic {
    /// What distinguishes a finding from the others of its kind.
    init(_ finding: NodeFinding, at node: String) {
        self.init(cause: finding.problem.kind.rawValue, broker: finding.broker ?? "", id: finding.id)
        let isBroker = finding.id != nil || finding.subject == finding.broker || finding.problem.kind == .unprobedBroker
        if finding.problem == .noLink {
            subject = finding.head.values[.nodes] ?? ""
        } else if !isBroker, finding.subject != node || finding.noun != nil {
            subject = finding.subject
        }
    }
}
