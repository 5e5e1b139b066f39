// Works in rounds. Each round reads the NameServers and the masters, makes a plan for each topic, and takes its next steps:
//
//   missing, topic unused    consumer groups ─▶ create ─▶ routes
//   missing, --spread        consumer groups ─▶ one stage of `Spread`
//   nothing to write         consumer groups ─▶ routes ─▶ slaves ─▶ complete
//
// No state is stored, so a later run continues the work.

import ClusterView
import Doctor
import Remoting
import TerminalText

/// Creates topics on all masters of a cluster.
package final class TopicCreation {
    package struct Outcome: Encodable {
        /// The topics that are ready for use. Empty after a dry run.
        package var complete: [String]
        /// Why the others are not complete, one line for each reason.
        package var problems: [String]
        /// The writes that no check has refused.
        package var plan: [PlannedChange]
        /// Whether a master has confirmed a write.
        package var changed: Bool
    }

    /// The next registration, at most 30 s later, brings a route that a NameServer has missed.
    private static let routeTimeout = Duration.seconds(35)
    /// Routes get this much time even after the end of `--wait`.
    private static let shortestRouteTimeout = Duration.seconds(3)

    private let request: TopicRequest
    private let access: any ClusterAccess
    private let progress: Progress
    private let tables: GroupTables
    private let spread: Spread
    /// By topic: the plan that this run is carrying out. A spread keeps its first plan.
    private var begun: [String: TopicPlan] = [:]
    private var changes: [PlannedChange] = []

    /// - Parameter output: gets the plans, the progress and the warnings, line by line.
    package init(_ request: TopicRequest, access: any ClusterAccess, output: @escaping (String) -> Void) {
        (self.request, self.access) = (request, access)
        (progress, tables) = (Progress(access, output: output), GroupTables(access, withForbidden: request.spreads))
        spread = Spread(request, access, progress, tables)
    }

    /// - Throws: a `TopicRequest.Mistake`, or an error of the access.
    package func run() throws -> Outcome {
        try request.validate()
        var topics = request.names
        while !topics.isEmpty {
            try round(topics)
            let retried = progress.faults.filter { timeLeft > .zero && $0.value.allSatisfy(\.isTemporary) }
            for line in Fault.lines(retried) { progress.print("waiting: \(line)") }
            if !retried.isEmpty {
                access.sleep(min(.seconds(1), timeLeft))
                tables.forget()
            }
            topics = topics.filter { progress.isOpen($0) || retried[$0] != nil }
        }
        let failed = progress.faults
        let unfinished = failed.keys.sorted().compactMap { begun[$0] }
        if !unfinished.isEmpty {
            progress.print(
                "\(listed(unfinished.map(\.name))): stopped. What was created stays; fix the cause, and repeat the command"
            )
        }
        return Outcome(
            complete: request.names.filter { !request.isDryRun && failed[$0] == nil },
            problems: Fault.lines(failed) + Fault.lines(try spread.abandon(unfinished.filter(\.spreads))),
            plan: changes, changed: progress.hasWritten || !tables.created.isEmpty)
    }

    private var timeLeft: Duration { max(.zero, (request.wait ?? .zero) - access.elapsed) }

    private func round(_ topics: [String]) throws {
        let reading = try ClusterReading(topics, request, access)
        let servers = reading.servers
        topics.forEach(progress.begin)
        reading.warnings.forEach(progress.print)
        if let shortage = reading.shortage {
            for topic in topics { progress.fail(topic, [shortage] + servers.faults) }
            return
        }
        let drafts = reading.facts.map { TopicPlan($0, request, after: begun[$0.name]) }
        let facts = try SpreadFacts(
            drafts.filter(\.spreads), reading, named: request.groups, tables, access)
        let plans = drafts.map { $0.checked(against: facts, isForced: request.isForced) }
        var open: [TopicPlan] { progress.open(plans) }
        announce(plans)
        try createGroups(for: plans, on: reading.masters)
        note(open.filter { begun[$0.name]?.spreads != true }.compactMap(\.change))
        var routed: [String: Int] = [:]
        if !request.isDryRun {
            for plan in open where !plan.targets.isEmpty && begun[plan.name]?.spreads != true {
                begun[plan.name] = plan
            }
            // Each write follows its reading at once, so all writes come before any wait.
            try progress.write(open.filter { !$0.spreads }.flatMap(\.creations), result: "created")
            try spread.advance(open.filter(\.spreads), facts) { _ = try awaitRoutes(of: $0, perm: $1, servers) }
            routed = try awaitRoutes(of: open.filter { !$0.spreads }, perm: 0, servers)
        }
        report(plans) { _ in servers.faults }
        if request.isDryRun { return open.map(\.name).forEach(progress.complete) }
        try awaitSlaves(of: open.filter(\.targets.isEmpty), servers)
        for plan in open where plan.targets.isEmpty {
            progress.complete(plan.name)
            let (masters, servers) = (
                counted(plan.finished.count, "master"), counted(routed[plan.name] ?? 0, "NameServer")
            )
            progress.print("\(plan.name): ready on \(masters) and \(servers)")
        }
    }

    private func note(_ new: [PlannedChange]) { changes += new.filter { !changes.contains($0) } }

    private func announce(_ plans: [TopicPlan]) {
        for plan in plans {
            progress.fail(plan.name, plan.faults)
            let isNews = begun[plan.name] == nil || !plan.missing.isEmpty
            for line in (isNews ? plan.lines(request) : []) + plan.remarks(on: request) {
                progress.print("\(plan.name): \(line)")
            }
        }
        progress.warn(Dictionary(uniqueKeysWithValues: plans.map { ($0.name, $0.warnings) }))
        if progress.open(plans).contains(where: \.spreads) { TopicPlan.priceOfSpread.forEach(progress.print) }
    }

    /// The faults of NameServers and slaves are only warnings for a topic that is in service.
    private func report(_ plans: [TopicPlan], _ faults: (TopicPlan) -> [Fault]) {
        for plan in plans where !plan.isInService { progress.fail(plan.name, faults(plan)) }
        progress.warn(Dictionary(uniqueKeysWithValues: plans.filter(\.isInService).map { ($0.name, faults($0)) }))
    }

    private func createGroups(for plans: [TopicPlan], on masters: [Master]) throws {
        let open = progress.open(plans)
        if request.groups.isEmpty || open.isEmpty { return }
        let plan = GroupPlan(request, on: masters, plans, try tables.read(at: masters, for: request.groups))
        var faults = plan.faults
        if faults.isEmpty {
            plan.lines.forEach(progress.print)
            note(plan.changes)
        }
        if faults.isEmpty, !request.isDryRun {
            faults = try tables.create(plan.missing)
            for group in request.groups {
                let names = tables.created.filter { $1.contains(group) }.keys
                if !names.isEmpty { progress.print("group \(group): created on \(listed(names))") }
            }
        }
        for topic in open { progress.fail(topic.name, faults) }
    }

    /// Returns how many NameServers have each topic's whole route.
    private func awaitRoutes(of plans: [TopicPlan], perm: Int32, _ servers: NameServerSurvey) throws -> [String: Int] {
        // A spread outlasts most values of --wait.
        let isLimited = request.wait != nil && !plans.contains(where: \.spreads)
        let limit = isLimited ? max(Self.shortestRouteTimeout, min(Self.routeTimeout, timeLeft)) : Self.routeTimeout
        var counts: [String: Int] = [:]
        let faults = try progress.wait(for: plans, upTo: limit) { waiting in
            let routes = try RouteProgress(waiting, perm: perm, servers)
            counts.merge(routes.counts) { $1 }
            progress.warn(routes.warnings.filter { routes.faults[$0.key] == nil })
            return routes.faults
        }
        for (topic, faults) in faults { progress.fail(topic, faults) }
        return counts
    }

    private func awaitSlaves(of plans: [TopicPlan], _ servers: NameServerSurvey) throws {
        let slaves = try SlaveProgress(plans, servers, access)
        progress.warn(slaves.unread.mapValues { $0.filter(\.isDenied) })
        let faults = try progress.wait(for: plans, upTo: SlaveProgress.timeout) {
            try slaves.check($0, groups: tables.created)
        }
        report(plans) { faults[$0.name, default: []] + slaves.unread[$0.name, default: []].filter { !$0.isDenied } }
    }
}
