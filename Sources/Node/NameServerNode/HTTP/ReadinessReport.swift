import Basics
import GossipCore
import NameServerCore
import Platform
import ProblemCatalogue
import Remoting
import Serving

/// The content of `/readyz`: the decision of `ServingState`, and the node's problems that do not affect it.
struct ReadinessReport {
    private let name: String
    /// The line of configuration that allows the brokers for whose sake the node is not ready.
    private let allowingLine: String?
    private let obstacles: [ServingState.Obstacle]
    /// The reasons are `shutOut` and `storage`.
    private(set) var warnings: [NodeWarning] = []

    var isReady: Bool { obstacles.isEmpty }

    /// The problems for the node's status.
    var problems: [NodeWarning] { warnings + obstacles.filter(\.isProblem).map(warning) }

    init(_ node: NameServerNode) {
        let now = node.platform.now
        name = node.name
        obstacles =
            (node.keyValues?.damage == nil ? [] : [.damagedStore]) + node.inspectTables { $0.obstacles(now: now) }
        allowingLine = obstacles.contains { !$0.refused.isEmpty } ? node.refusedBrokers.allowingLine : nil
        if node.inspectGossip({ $0.isShutOut(at: now) }) == true {
            warnings.append(NodeWarning(.shutOut, Statement(.shutOut, name)))
        }
        if let path = node.options.forbiddenStore {
            warnings.append(NodeWarning(.storage, Statement(.forbiddenStore, name, [.detail: path])))
        } else if let trouble = node.keyValues?.trouble {
            let count = node.keyValues?.unsavedCount ?? 0
            let statement = Statement(
                .unsavedKeyValues, name, [.number: count == 0 ? nil : "\(count)", .detail: "\(trouble)"])
            warnings.append(NodeWarning(.storage, statement))
        } else if let trouble = node.history?.trouble, node.history?.isDiskFailing == true {
            warnings.append(NodeWarning(.storage, Statement(.unsavedHistory, name, [.detail: "\(trouble)"])))
        }
    }

    private func warning(for obstacle: ServingState.Obstacle) -> NodeWarning {
        let problem: Problem =
            switch obstacle.reason {
            case .noBrokers: .noBrokers
            case .isolated: .isolated
            case .waitForService: .delaysService
            case .refusesBrokers: .refusesBrokers
            case .damagedStore: .damagedStore
            case .warming, .draining: obstacle.awaited.isEmpty ? .notReady : .awaitsMasters
            }
        var statement = Statement(problem, name, [.refuses: obstacle.refuses ? "true" : nil])
        if problem == .awaitsMasters { statement.values[.brokers] = obstacle.awaited.listed }
        if problem == .refusesBrokers {
            (statement.values[.brokers], statement.values[.setting]) = (obstacle.refused.listed, allowingLine)
        }
        if problem == .notReady, !obstacle.refuses { statement.values[.detail] = obstacle.text }
        if problem == .awaitsMasters || problem == .delaysService {
            statement.values[.seconds] = obstacle.rest.inSeconds
        }
        var warning = NodeWarning(problem == .noBrokers ? .noBrokers : .notReady, statement)
        warning.text = obstacle.text
        return warning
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
