import Basics
import BrokerAgent
import NameServerNode

/// 39: compares what clients can do with the routes of each node and of its shadow, which follows Apache's rule.
///
/// A client is worse off if the node's route lacks a working queue that the shadow's has, or has a failing queue that the shadow's
/// lacks. A queue works only if the node's clients reach it. That is allowed only by an `IntendedDifference` and within its bound.
///
/// Limits:
/// - It cannot see a difference that lasts less than a second, except after a kill.
/// - It leaves out the brokers that change identity, and lets a killed copy stay listed once it is excluded.
/// - It does not compare the routes that running clients keep after "no such topic".
/// - It does not check that `drain` and `gateUnknownTopics` end. Invariants 24 and 11 do.
/// - A simulated slave does not register the topics that a real one copies from its master.
/// - No elected master steps down without a successor, no broker is behind a proxy, and no fault blocks only the probes
///   of a broker that has answered them.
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
            let facts = Situation(cluster: cluster, history: history, node: node, broker: broker)
            guard node.runs, let proof = facts.proofOfKill,
                let excess = excess(.closeGrace, since: proof, broker.timeout)
            else { continue }
            return "\(node.host.name) has served the killed \(broker.replica.label); \(excess)"
        }
        return nil
    }

    private func compare(_ node: SimulatedNode) -> String? {
        guard node.runs, let server = node.node, let shadow = node.shadow else { return nil }
        if comparisons[node.index]?.life != node.starts {
            let routes = RouteComparison(server, shadow, on: node.host, cluster, after: comparisons[node.index]?.routes)
            comparisons[node.index] = (node.starts, routes)
        }
        var entries = HarmLedger.Entries()
        defer { ledger.add(entries, nanoseconds: cluster.world.time - comparedAt) }
        let differences = comparisons[node.index]?.routes.differences(at: node, topics: history.topics) ?? []
        for difference in differences {
            let (topic, broker) = (difference.topic, difference.broker)
            guard isMeant(broker, for: difference.place, at: node) else { continue }
            if difference.use == .send, differences.contains(where: { failAlike(difference, $0) }) { continue }
            let facts = Situation(cluster: cluster, history: history, node: node, broker: broker)
            let cause = Diagnosis(facts: facts, server: server, difference: difference)
            let working = facts.isSiteCut ? 0 : history.workingQueues(topic, at: broker, difference.use)
            if difference.helps(working: working) { entries.addGain(difference, unless: cause.isByOrder) }
            guard difference.harms(working: working) else { continue }
            let (row, reason) = judge(cause.claim, difference)
            guard let row else {
                traceRoutes(of: difference)
                return "\(difference.text(at: node, working: working)); \(reason)"
            }
            entries.addHarm(difference, row: row)
        }
        return nil
    }

    /// Whether the two routes send as much to different brokers of one group, and neither broker takes a send.
    private func failAlike(_ first: RouteDifference, _ second: RouteDifference) -> Bool {
        (first.own, first.apache) == (second.apache, second.own) && first.use == second.use
            && first.broker.replica.name == second.broker.replica.name && first.topic == second.topic
            && first.place == second.place && first.isOverwritten == second.isOverwritten
            && [first, second].allSatisfy { history.workingQueues($0.topic, at: $0.broker, $0.use) == 0 }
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

    /// The first claimed row that allows the difference now, or why none does.
    private func judge(_ claim: Diagnosis.Claim, _ difference: RouteDifference) -> (IntendedDifference?, String) {
        let timeout = max(claim.facts.broker.timeout, difference.broker.timeout)
        var reason = "no intended difference applies"
        for row in claim.rows {
            guard let since = row.allowance(cluster.options, timeout: timeout).since(claim.facts, difference) else {
                continue
            }
            guard let excess = excess(row, since: since, timeout) else { return (row, "") }
            reason = excess
        }
        return (nil, reason)
    }

    /// Nil while the row is within its limit. The slack covers a round trip, and clocks that run 500 ppm slow.
    private func excess(_ row: IntendedDifference, since: Int64, _ timeout: Duration) -> String? {
        let (age, bound) = (cluster.world.time - since, row.bound(cluster.options, timeout: timeout).wholeNanoseconds)
        guard age <= bound + bound / 1_000 + 10_000_000 else {
            return "\(row) allows this for \(seconds(bound)), and it has lasted \(seconds(age))"
        }
        differences.insert(row)
        return nil
    }
}
