import Basics
import NodeReport
import ProblemCatalogue

/// The state of each node that was asked, and what that hides.
struct NodeStates: Sendable {
    /// A peer that has exchanged within so many milliseconds runs. Nodes gossip once a second by default.
    private static let exchangeLimit: Int64 = 1_500

    let byName: [String: PartState]
    /// Whether a node may run and receive heartbeats without anything being known about that.
    let hasBlindSpot: Bool

    init(_ readings: [NodeReading]) {
        let peers = readings.flatMap { $0.gossip?.peers ?? [] }
        let states = readings.map { Self.state(of: $0, peers) }
        byName = Dictionary(zip(readings.map(\.name), states)) { first, _ in first }
        hasBlindSpot = states.contains { $0 != .up && $0 != .down } || Self.missesNodes(readings)
    }

    private static func state(of node: NodeReading, _ peers: [GossipReport.Peer]) -> PartState {
        if node.isUp { return .up }
        if node.isRefusing { return .refusing }
        let gossips = peers.contains {
            $0.name == node.name && $0.connected && $0.lastExchangeMillis ?? .max <= exchangeLimit
        }
        return gossips ? .unseenFromHere : node.isHung ? .hung : node.isPortClosed ? .down : .unreachable
    }

    /// Whether the cluster has more nodes than those that were asked and their connected peers.
    ///
    /// It counts, because a node that does not answer may be known only by its address.
    private static func missesNodes(_ readings: [NodeReading]) -> Bool {
        let (reports, asked) = (readings.compactMap(\.gossip), readings.names)
        let connected = Set(reports.flatMap(\.peers).filter(\.connected).map(\.label)).subtracting(asked)
        return reports.contains { max($0.nodeList.count, 1 + $0.peers.count) > readings.count + connected.count }
    }

    /// Nil if the node answers.
    func brokenPart(_ node: NodeReading) -> BrokenPart? {
        guard let error = node.error, let state = byName[node.name] else { return nil }
        let problem = state == .hung ? .nodeHung : state == .unseenFromHere ? .nodeUnseen : node.failure
        let values: [Statement.Parameter: String?] =
            state == .hung ? [.host: node.address.host] : [.detail: error, .address: "\(node.address)"]
        let name = "\(state == .unseenFromHere ? "operator" : "node") \(node.name)"
        return BrokenPart(state, [name], Statement(problem, node.name, values))
    }
}
