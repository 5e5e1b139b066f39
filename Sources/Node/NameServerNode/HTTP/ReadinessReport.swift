import Basics
import GossipCore
import NameServerCore
import Platform
import Remoting
import Serving

/// The content of `/readyz`: the decision of `ServingState`, and the node's problems that do not affect it.
struct ReadinessReport {
    private let obstacles: [ServingState.Obstacle]
    /// The reasons are `shutOut` and `storage`.
    private(set) var warnings: [NodeWarning] = []

    var isReady: Bool { obstacles.isEmpty }

    /// The problems for the node's status.
    var problems: [NodeWarning] {
        warnings
            + obstacles.filter(\.isProblem).map {
                NodeWarning(reason: $0.reason == .noBrokers ? "noBrokers" : "notReady", text: $0.text)
            }
    }

    init(_ node: NameServerNode) {
        let now = node.platform.now
        obstacles = node.inspectTables { $0.obstacles(now: now) }
        if node.inspectGossip({ $0.isShutOut(at: now) }) == true {
            warnings.append(
                NodeWarning(
                    reason: "shutOut",
                    text: "other nodes are up, but none gossips with this node; hearsay status shows the reason"))
        }
        if let trouble = node.keyValues?.trouble {
            let count = node.keyValues?.unsavedCount ?? 0
            let unsaved = count == 0 ? "" : ", and \(count) changes of other nodes wait in memory"
            let text = "key-values cannot be written to disk, so changes are refused\(unsaved): \(trouble)"
            warnings.append(NodeWarning(reason: "storage", text: text))
        } else if let trouble = node.history?.trouble, node.history?.isDiskFailing == true {
            warnings.append(
                NodeWarning(reason: "storage", text: "the event history cannot be written to disk: \(trouble)"))
        }
    }

    /// Adds the members `ready` and `reasons`, and `warnings` if there are any.
    func encode(to json: inout JSONWriter) {
        json.member("ready", isReady)
        json.member("reasons", obstacles) { Self.encode($1.reason.rawValue, $1.text, &$0) }
        if !warnings.isEmpty { json.member("warnings", warnings) { Self.encode($1.reason, $1.text, &$0) } }
    }

    private static func encode(_ reason: String, _ text: String, _ json: inout JSONWriter) {
        json.object { json in
            json.member("reason", reason)
            json.member("text", text)
        }
    }
}
