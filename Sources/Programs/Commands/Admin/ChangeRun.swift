// The steps of every change at the NameServers:
//
//     look, plan   `Change.plan` reads the nodes, and returns the writes or its refusals
//     apply        the writes go to all nodes at once. A dry run sends their checks instead, and so does a run with nothing to do
//     verify       the change must reach every node of the cluster, directly or by gossip. Then `Change.verify` runs

import Basics
import ClusterView
import NodeReport
import Remoting
import TerminalText

/// Carries out one `Change`, prints the result, and ends with its exit status.
struct ChangeRun {
    /// What has happened at one node.
    private struct Outcome: Encodable {
        enum Result: String, Encodable { case done, planned, byGossip, failed }

        var node: String
        var result: Result
        var code: Int32?
        var remark: String?
        var values: [String: String]?
    }

    private struct Report: Encodable {
        var plan: [PlannedChange] = []
        /// Whether a node has confirmed a write.
        var changed = false
        var nodes: [Outcome] = []
        /// What has failed, apart from single nodes.
        var problems: [String] = []
        /// The nodes of the cluster that the command has not used; nil for none.
        var leftOut: [String]?
    }

    private let options: ChangeOptions
    private let target: ClusterTarget
    private var change: any Change
    private var report = Report()

    /// - Parameter willWiden: see `ClusterTarget.init`.
    static func perform(_ change: any Change, _ options: ChangeOptions, willWiden: Bool = false) throws {
        let target = try ClusterTarget(
            options.admin.nodes, timeout: options.admin.timeout, willWiden: willWiden, isForChange: true)
        var run = ChangeRun(options: options, target: target, change: change)
        try run.takeSteps()
        try run.finish()
    }

    private func print(_ line: String) { if !options.admin.json { printLine(printable(line)) } }

    private mutating func takeSteps() throws {
        report.leftOut = target.leftOut.isEmpty ? nil : target.leftOut.map(\.name)
        let plan = try change.plan(at: target)
        report.problems = plan.refusals
        guard plan.refusals.isEmpty else { return }
        let able = target.nodes.indices.filter { plan.obstacles[$0] == nil }
        // A node that was not seen may have a later value, which only a new write replaces.
        let isAllSeen = plan.obstacles.isEmpty && target.leftOut.allSatisfy { $0.connectedMode != nil }
        let writes = plan.writes.filter { !$0.isDone || !isAllSeen }
        report.plan = (able.isEmpty ? [] : writes).map {
            PlannedChange($0.action, $0.subject, at: able.map { target.nodes[$0].name })
        }
        plan.lines.forEach(print)
        if options.dryRun { PlannedChange.lines(report.plan).forEach(print) }

        let answers = try options.dryRun || writes.isEmpty ? check(plan, at: able) : apply(writes, at: able)
        report.nodes = target.nodes.indices.map { index in
            if let obstacle = plan.obstacles[index] {
                return Outcome(node: target.nodes[index].name, result: .failed, remark: obstacle.reason)
            }
            return outcome(of: answers[index] ?? [], to: writes, of: plan.writes.count, at: target.nodes[index].name)
        }
        try verify(plan)
    }

    // MARK: Apply

    private mutating func apply(_ writes: [ChangePlan.Write], at nodes: [Int]) throws -> [Int: [ClusterTarget.Answer]] {
        let answers = try target.answers(writes.map(\.request), at: nodes)
        report.changed = answers.joined().contains { $0.code == ResponseCode.success }
        return Dictionary(uniqueKeysWithValues: zip(nodes, answers))
    }

    /// Returns only the answers that refuse. Apache's NameServer has no rights to check, and could take a check for a write.
    private func check(_ plan: ChangePlan, at able: [Int]) throws -> [Int: [ClusterTarget.Answer]] {
        let nodes = able.filter { target.nodes[$0].introduction != nil || plan.denying.contains($0) }
        // Drains need another right than other key-values, and the largest value is the first to exceed a limit.
        let samples = grouped(plan.writes.map(\.request)) { $0["namespace"] == DrainMark.namespace }.compactMap {
            $0.max { $0["value"]?.utf8.count ?? 0 < $1["value"]?.utf8.count ?? 0 }
        }
        let refusals = try target.answers(samples.map(\.asCheck), at: nodes).map { $0.filter { !$0.passesCheck } }
        return Dictionary(uniqueKeysWithValues: zip(nodes, refusals))
    }

    /// - Parameter total: also counts the writes that were done before.
    private func outcome(
        of answers: [ClusterTarget.Answer], to writes: [ChangePlan.Write], of total: Int, at node: String
    ) -> Outcome {
        let done = total - writes.count + answers.count { $0.code == ResponseCode.success }
        let count = total > 1 && !options.dryRun ? "\(done) of \(total) keys" : nil
        if let failure = answers.first(where: { $0.code != ResponseCode.success }) {
            let remark = failure.reason + (count.map { "; done: \($0)" } ?? "")
            return Outcome(node: node, result: .failed, code: failure.code, remark: remark)
        }
        if writes.isEmpty { return Outcome(node: node, result: .done, remark: "nothing had to change") }
        guard let answer = try? answers.last?.get() else { return Outcome(node: node, result: .planned) }
        do {
            return Outcome(
                node: node, result: .done, code: answer.code, remark: count ?? answer.remark,
                values: try change.values(in: answer))
        } catch {
            return Outcome(node: node, result: .failed, remark: "\(error)")
        }
    }

    // MARK: Verify

    private mutating func verify(_ plan: ChangePlan) throws {
        let kind = ClusterChange(plan.writes.map(\.request))
        let sources = zip(target.nodes, report.nodes).filter {
            $1.result != .failed && kind?.isReplicated(by: $0) == true
        }.map(\.0)
        for (index, obstacle) in plan.obstacles where obstacle.isDown && kind?.reachesDownNodes == true {
            if !sources.isEmpty { report.nodes[index].result = .byGossip }
        }
        let unreached = try kind.map { try target.unreached(by: $0, from: sources) } ?? []
        for outcome in report.nodes { print(outcome, extent: target.extent(unreached: unreached)) }
        if report.nodes.contains(where: { $0.result == .failed }) { return }
        if !unreached.isEmpty {
            report.problems = ["the change does not reach \(enumeration(shortened(unreached))); \(target.advice)"]
        } else if !options.dryRun {
            let output = print(_:)
            report.problems = try change.verify(at: target, output: output).map { [$0] } ?? []
        }
    }

    // MARK: Output

    private func print(_ outcome: Outcome, extent: String) {
        let (node, remark) = (outcome.node, outcome.remark.map { "; \($0)" } ?? "")
        switch outcome.result {
        case .failed:
            let (verb, code) = (options.dryRun ? "would fail" : "not done", outcome.code.map { " (code \($0))" } ?? "")
            if !options.admin.json { printError(printable("\(node): \(verb)\(code): \(outcome.remark ?? "")")) }
        case .byGossip: print("\(node): down; it will receive the change from its peers when it is back")
        case .planned: print("\(node): would be done\(extent)")
        case .done:
            guard let values = outcome.values else { return print("\(node): done\(extent)\(remark)") }
            for (key, value) in values.sorted(by: { $0.key < $1.key }) { print("\(node): \(key)=\(value)") }
        }
    }

    private func finish() throws {
        for problem in report.problems { printError(printable("hearsay: \(problem)")) }
        if options.dryRun { print("Dry run: nothing was changed.") }
        let conclusion = Conclusion(
            .task, covered: report.nodes.count { $0.result != .failed }, of: target.nodes.count,
            hasFault: !report.problems.isEmpty)
        if options.admin.json { printJSON(merging: report, conclusion, change.details) }
        try conclusion.exit()
    }
}
