import Basics
import GossipCore
import NameServerCore
import Platform
import Remoting

/// Whether a node should be asked, by what it knows, and if not, why.
struct ReadinessReport {
    /// One thing that stands in the way.
    struct Obstacle: Hashable {
        /// For programs: `warming`, `isolated`, `draining`, `waitForService` or `noBrokers`; of warnings `shutOut` or `storage`.
        var word: String
        /// For people.
        var text: String
    }

    var obstacles: [Obstacle] = []
    /// What needs somebody's hands though routes are as good as ever.
    var warnings: [Obstacle] = []
    var isReady: Bool { obstacles.isEmpty }
    /// The warnings, and the obstacles that do not end without an operator.
    var problems: [Obstacle] { warnings + obstacles.filter { $0.word == "noBrokers" } }

    /// What a node in such a state lacks; nil when it is ready.
    private static func obstacle(in state: NodeState) -> Obstacle? {
        switch state {
        case .ready: nil
        case .warming:
            Obstacle(word: state.name, text: "this node has just started, and brokers may still be registering")
        case .isolated:
            Obstacle(
                word: state.name, text: "this node is cut off: no peer answers, and most brokers send no heartbeats")
        case .draining: Obstacle(word: state.name, text: "this node is shutting down")
        }
    }

    init(_ node: NameServerNode) {
        let now = node.platform.now
        if node.shutdownPhase != .running, let obstacle = Self.obstacle(in: .draining) { obstacles = [obstacle] }
        if let rest = node.inspectTables({ $0.waitForService(now: now) }) {
            obstacles.append(
                Obstacle(
                    word: "waitForService",
                    text: "needWaitForService delays route lookups for another "
                        + "\(rest.wholeMilliseconds) ms"))
        }
        if let known = node.knownBrokers, !known.awaited.isEmpty {
            let seconds = max(0, (known.deadline - now).wholeMilliseconds + 999) / 1_000
            obstacles.append(
                Obstacle(
                    word: NodeState.warming.name,
                    text:
                        "this node has restarted and waits up to \(seconds) s for \(known.awaitedText) to register again"
                ))
        }
        if let state = node.inspectGossip({ $0.state }), var obstacle = Self.obstacle(in: state),
            !obstacles.contains(where: { $0.word == obstacle.word })
        {
            if let (sources, brokers) = node.inspectGossip({ $0.takeover }) ?? nil {
                obstacle.text =
                    "this node has just started and copies the routes of \(sources.joined(separator: " and ")): "
                    + "\(brokers) brokers so far"
            }
            obstacles.append(obstacle)
        }
        if let peers = node.inspectGossip({ $0.peersWithAllBrokers(at: now) }), !peers.isEmpty {
            obstacles.append(
                Obstacle(
                    word: "noBrokers",
                    text: "brokers register with \(peers.joined(separator: ", ")) but none with this node: it is "
                        + "missing from their namesrvAddr, or they cannot reach it"))
        }
        if node.inspectGossip({ $0.isShutOut(at: now) }) == true {
            warnings.append(
                Obstacle(
                    word: "shutOut",
                    text: "other nodes are up, but none gossips with this node; hearsay status shows the reason"))
        }
        if let trouble = node.keyValues?.trouble {
            let count = node.keyValues?.unsavedCount ?? 0
            let unsaved = count == 0 ? "" : ", and \(count) changes of other nodes wait in memory"
            let text = "key-values cannot be written to disk, so changes are refused\(unsaved): \(trouble)"
            warnings.append(Obstacle(word: "storage", text: text))
        } else if let trouble = node.history?.trouble, node.history?.isDiskFailing == true {
            warnings.append(Obstacle(word: "storage", text: "the event history cannot be written to disk: \(trouble)"))
        }
    }

    /// Adds the members `ready` and `reasons`, and `warnings` if there are any.
    func encode(to json: inout JSONWriter) {
        json.member("ready", isReady)
        json.member("reasons", obstacles) { Self.encode($1, &$0) }
        if !warnings.isEmpty { json.member("warnings", warnings) { Self.encode($1, &$0) } }
    }

    private static func encode(_ obstacle: Obstacle, _ json: inout JSONWriter) {
        json.object { json in
            json.member("reason", obstacle.word)
            json.member("text", obstacle.text)
        }
    }
}
