import NodeReport
import ProblemCatalogue

/// Decides through which nodes the sends to a broker group fail.
///
/// A node reports an outage only for the topics that its own clients use, so a node without a report may give the same dead route.
/// Therefore a failure that one node reports holds for all that answer, except those that are known to work.
struct FailingSends {
    /// One node's report about one group.
    private struct Failure {
        var reading: NodeReading
        var group: String
        /// Whether the master runs without the topics, and has not failed.
        var lacksTopics = false
        /// The topics that have no other master at this node; empty if all have one.
        var lastOf: [String] = []
    }

    private let diagnosis: Diagnosis
    private let failures: [Failure]

    init(_ readings: [NodeReading], _ diagnosis: Diagnosis) {
        self.diagnosis = diagnosis
        failures = readings.flatMap { Self.failures(at: $0, diagnosis) }
    }

    /// The groups to which sends through this node fail, sorted.
    func groups(at node: NodeReading) -> [String] {
        if failures.isEmpty || !node.isUp { return [] }
        let masters = node.masters
        var groups: Set<String> = []
        for failure in failures where !groups.contains(failure.group) {
            if failure.reading.name == node.name || !works(node, masters, despite: failure) {
                groups.insert(failure.group)
            }
        }
        return groups.sorted()
    }

    private static func failures(at node: NodeReading, _ diagnosis: Diagnosis) -> [Failure] {
        let whole = (node.status?.topics?.outages ?? []).filter {
            $0.problem.problem == .unreachableTopics || $0.problem.problem == .unregisteredTopics && $0.unrouted == nil
        }
        let partial = (node.status?.topics?.partialOutages ?? []).filter {
            $0.problem.problem != .droppedTopics || $0.isClosed != true
        }
        let outages = whole.map { ($0, $0.topics) } + partial.map { ($0, []) }
        let ports = node.obstacles.filter { $0.obstacle == .masterFailed && !diagnosis.refutes($0, at: node.name) }
        return outages.filter { !diagnosis.refutes($0.0.finding, at: node.name) }.map { outage, lastOf in
            Failure(
                reading: node, group: outage.broker,
                lacksTopics: [.droppedTopics, .unregisteredTopics].contains(outage.problem.problem), lastOf: lastOf)
        } + ports.map { Failure(reading: node, group: $0.broker) }
    }

    /// - Parameter masters: those of `node`.
    private func works(_ node: NodeReading, _ masters: [String: String], despite failure: Failure) -> Bool {
        let (group, report) = (failure.group, node.status?.topics)
        let obstacle = node.obstacle(of: group)
        if obstacle == nil, let address = masters[group] {
            if failure.lacksTopics {
                // With other queues than the reporting node, it may not list the lost topics there.
                let isClosed = report?.partialOutages?.contains { $0.broker == group && $0.isClosed == true } == true
                let digests = Set([node, failure.reading].compactMap { $0.digest(of: group) })
                return failure.lastOf.isEmpty && (isClosed || digests.count > 1)
            }
            let failed = failure.reading.status?.brokers.filter { $0.name == group && $0.id == 0 }.map(\.address) ?? []
            let isAnotherMaster = !failed.isEmpty && !failed.contains(address)
            return isAnotherMaster || diagnosis.state(ofMasterOf: group) == .running
        }
        // Its routes avoid the group. That helps a topic only if the node has another master for it.
        if failure.lastOf.isEmpty { return true }
        let unwritable = (report?.idleOutages ?? []) + (report?.outages ?? []).flatMap(\.topics)
        if failure.lastOf.contains(where: unwritable.contains) { return false }
        let theirs = failure.reading.masters
        return masters.keys.contains { other in
            node.obstacle(of: other) == nil && (theirs[other] == nil || failure.reading.obstacle(of: other) != nil)
        }
    }
}

extension NodeReading {
    /// By group, the address of each master in its tables.
    var masters: [String: String] {
        Dictionary(replicas.filter { $0.key.id == 0 }.map { ($0.key.name, $0.value.address) }) { first, _ in first }
    }

    /// The hash of a group's queues; nil if the node does not report it.
    func digest(of group: String) -> Int64? { status?.topics?.digests.first { $0.broker == group }?.digest }
}
