import Basics
import BrokerAgent
import NameServerNode

/// 39: compares what clients can do with the routes of each node and of its shadow, which follows Apache's rule.
///
/// A client is worse off if the node's route lacks a working queue that the shadow's has, or has a failing queue that the shadow's
/// lacks. A queue works only if the node's clients reach it. That is allowed only by an `IntendedDifference` and within its bound.
final class NoWorseThanApache: Invariant {
    let number = 39
    let name = "no worse than Apache's rule"
    /// The intended differences that the run has shown.
    private(set) var differences: Set<IntendedDifference> = []
    private(set) var ledger = HarmLedger()

    private unowned let cluster: Cluster
    private let history: BrokerHistory
    /// By node.
    private var comparisons: [(life: Int, routes: RouteComparison)?]
    private var seenChanges = 0
    private var comparedAt: Int64 = 0

    init(_ cluster: Cluster) {
        self.cluster = cluster
        history = BrokerHistory(cluster)
        comparisons = cluster.nodes.map { _ in nil }
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard cluster.options.hasShadows else { return nil }
        if node != nil { return checkRemovals() }
        history.update()
        defer { comparedAt = cluster.world.time }
        for node in cluster.nodes { if let text = compare(node) { return text } }
        return nil
    }

    /// A killed broker's bound is as short as the time between two comparisons, so it is also checked when the broker leaves.
    private func checkRemovals() -> String? {
        let changes = cluster.truth.changes[seenChanges...]
        seenChanges = changes.endIndex
        for change in changes where !change.isServed {
            let (node, broker) = (cluster.nodes[change.node], cluster.allBrokers[change.broker])
            guard node.runs, let cause = diagnosis(node, broker)?.causeOfServingFailed(), cause.row == .closeGrace,
                let text = judge(cause, broker, "\(node.host.name) has served the killed \(broker.replica.label)")
            else { continue }
            return text
        }
        return nil
    }

    private func compare(_ node: SimulatedNode) -> String? {
        guard node.runs, let server = node.node, let shadow = node.shadow else { return nil }
        if comparisons[node.index]?.life != node.starts {
            let routes = RouteComparison(server, shadow, on: node.host, cluster, after: comparisons[node.index]?.routes)
            comparisons[node.index] = (node.starts, routes)
        }
        var entries: Set<HarmLedger.Entry> = []
        defer { ledger.add(entries, nanoseconds: cluster.world.time - comparedAt) }
        for difference in comparisons[node.index]?.routes.differences(at: node, topics: history.topics) ?? [] {
            let (topic, broker) = (difference.topic, difference.broker)
            guard isMeant(broker, for: difference.place, at: node) else { continue }
            let elsewhere = history.workingQueues(topic, at: broker, difference.use)
            let working = cluster.truth.siteCuts[[node.index, broker.index], default: 0] > 0 ? 0 : elsewhere
            if difference.helps(working: working) { entries.insert(.init(broker: broker.index, use: difference.use)) }
            guard difference.harms(working: working), let diagnosis = diagnosis(node, broker) else { continue }
            let cause =
                difference.harms(working: elsewhere)
                ? diagnosis.cause(of: difference) : diagnosis.causeAtCutSite(difference)
            if let text = judge(cause, broker, difference.text(at: node, working: working)) {
                traceRoutes(of: difference)
                return text
            }
            entries.insert(.init(broker: broker.index, use: difference.use, row: cause.row))
        }
        return nil
    }

    /// Adds to the trace what each node and each shadow answers for the topic of a violation.
    private func traceRoutes(of difference: RouteDifference) {
        let world = cluster.world
        for node in cluster.nodes
        where world.trace.wantsLines && comparisons[node.index]?.life == node.starts && node.runs {
            for (suffix, answer) in zip(["", "'"], comparisons[node.index]?.routes.answers(for: difference) ?? []) {
                let body = String(decoding: answer.body, as: UTF8.self)
                world.trace.add("\(world.timeText) \(node.host.name)\(suffix) ROUTE \(answer.code) \(body)")
            }
        }
    }

    /// Whether such clients are to use the broker. They get other groups only while those have no master.
    private func isMeant(_ broker: SimulatedBroker, for place: ClientPlace, at node: SimulatedNode) -> Bool {
        switch place {
        case .inside: true
        case .zone(let zone): broker.identity.zone == zone
        case .outside:
            cluster.allBrokers.allSatisfy { other in
                other.replica.name != broker.replica.name || other.roles.allSatisfy { $0.id != 0 }
                    || cluster.options.isInView(broker: other.index, afterReloads: node.reloads)
            }
        }
    }

    private func diagnosis(_ node: SimulatedNode, _ broker: SimulatedBroker) -> Diagnosis? {
        node.node.map { Diagnosis(cluster: cluster, history: history, node: node, server: $0, broker: broker) }
    }

    /// The violation, if the cause is not within a bound.
    private func judge(_ cause: Cause, _ broker: SimulatedBroker, _ situation: @autoclosure () -> String) -> String? {
        var reason = "no intended difference applies"
        if let row = cause.row {
            let age = cluster.world.time - cause.since
            let bound = row.bound(cluster.options, timeout: max(broker.timeout, cause.masterTimeout)).wholeNanoseconds
            // The slack covers a round trip, and clocks that run 500 ppm slow.
            if age <= bound + bound / 1_000 + 10_000_000 {
                differences.insert(row)
                return nil
            }
            reason = "\(row) allows this for \(seconds(bound)), and it has lasted \(seconds(age))"
        }
        return "\(situation()); \(reason)"
    }
}
