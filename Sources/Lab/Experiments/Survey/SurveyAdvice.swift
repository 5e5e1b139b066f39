import ClusterConfiguration
import ClusterView
import TerminalText

/// "What to change": the steps that help this cluster, each with its effect and its price.
struct SurveyAdvice {
    struct Step: Encodable {
        enum Kind: String, Encodable {
            case spread, gossip, fastFailover
        }

        let kind: Kind, title: String
        /// What to read before the command.
        var condition: String?
        var command: String?
        var effect: String
        let price: String
    }

    /// The failed sends of one fault, without and with a step.
    private struct Trial {
        let fault: String, before: [Double], after: [Double], sends: Int

        var helps: Bool { zip(before, after).allSatisfy { $1 < $0 } }

        var text: String {
            let (old, new) = (Distribution(before).mean ?? 0, Distribution(after).mean ?? 0)
            return "\(fault), \(meanText(new)) sends (\(shareText(new, of: sends))) fail instead of "
                + "\(meanText(old)) (\(shareText(old, of: sends)))"
                + (before.count < Difference.minimumRuns ? ", in \(counted(before.count, "run"))." : ".")
        }
    }

    private static let (drainAfter, routePoll) = (Duration.seconds(5), Duration.seconds(3))

    let routes: RouteFindings
    private(set) var steps: [Step] = []
    /// What could not be decided, a sentence each.
    private(set) var open: [String] = []
    /// The titles of the faults in which a step was seen to help.
    private var eased: Set<String> = []
    private let survey: Survey
    private let runs: Int
    /// The cluster after the steps so far.
    private var arm: Arm, changes: [Scenario.Setting] = []

    /// Begins with the step that needs no simulation.
    init(_ survey: Survey, routes: RouteFindings, runs: Int) {
        (self.survey, self.routes, self.runs, arm) = (survey, routes, runs, survey.cluster.present)
        guard let command = routes.command else { return }
        let spread = Set(routes.topicsToSpread)
        let points = routes.singlePoints.filter { $0.hasSurvivor && !spread.isDisjoint(with: $0.topics) }
        let names = listed(points.map { "\($0.kind.rawValue) \($0.name)" })
        // The routes' findings have the whole list, which would push the price off the screen.
        let places = names.count <= SurveyScreen.width ? names : "the masters, machines and sites that now stop them"
        steps.append(
            Step(
                kind: .spread, title: "Spread \(counted(spread.count, "topic")) over all masters.",
                condition: routes.condition, command: command,
                effect: "Sends go on after the death of \(points.count > 1 ? "any one of " : "")\(places).",
                price: "\(SpreadAdvice.price), which breaks their order. Stopped broadcasting consumers skip messages. "
                    + "Every master's fault then touches these topics."))
    }

    private var scenario: Scenario { survey.cluster.scenario }

    /// The most runs that `measure` makes. Each has one arm.
    var mostRuns: Int { (routes.command == nil ? 2 : 4) * runs }

    /// - Parameter rows: one for each case of the survey.
    mutating func measure(_ rows: [SurveyRow], _ simulate: SurveyStudy.Simulate) throws {
        try measureSpreading(rows, simulate)
        considerGossip(rows)
        try considerFastFailover(rows, simulate)
        // Readers take the first step for the cure of the first fault.
        let present = survey.comparedArm
        if survey.scope == .brief, !steps.isEmpty,
            let worst = rows.max(by: { $0.harm(in: present) < $1.harm(in: present) }),
            worst.harm(in: present) > 0, !eased.contains(worst.title)
        {
            open.append("These runs do not show whether a step helps with the fault that hurts most.")
        }
    }

    private mutating func measureSpreading(_ rows: [SurveyRow], _ simulate: SurveyStudy.Simulate) throws {
        let sent = Set(scenario.clients.filter(\.isProducer).map(\.topic)).intersection(routes.topicsToSpread)
        guard let point = routes.singlePoints.first(where: { $0.hasSurvivor && !sent.isDisjoint(with: $0.topics) })
        else { return }
        let spreading = scenario.topics.indices.filter { sent.contains(scenario.topics[$0].name) }.map {
            Scenario.Setting(key: "topics.\($0 + 1).groups", value: "[]")
        }
        let kind: SurveyFault.Kind =
            switch point.kind {
            case .master: .masterPowerLoss
            case .machine: .machinePowerLoss
            case .site: survey.scope == .all ? .sitePowerLoss : .siteIsolated
            }
        // A spread cures only the faults that hit all masters of a topic.
        let fault = worst(kind, rows) { parties in
            let hit = scenario.replicas.indices.filter { parties.contains(.broker($0)) }.map {
                scenario.replicas[$0].group
            }
            return scenario.topics.contains { sent.contains($0.name) && Set($0.groups).isSubset(of: hit) }
        }
        if let trial = try trial("spread", of: fault, spreading, in: arm, laterRuns: 2 * runs, simulate), trial.helps {
            steps[0].effect += " When \(trial.text)"
            eased.insert(trial.fault)
        }
        changes = spreading
    }

    /// The table has already compared the arms.
    private mutating func considerGossip(_ rows: [SurveyRow]) {
        guard !arm.protects, scenario.nodes.count > 1 else { return }
        guard let gossip = scenario.arms.first(where: \.protects) else {
            return open.append("Gossip was not tried; add protect to --arms.")
        }
        func judged(_ verdicts: SurveyRow.Verdict...) -> [SurveyRow] {
            rows.filter { $0.harm > 0 && verdicts.contains($0.marks[gossip.rawValue] ?? .unknown) }
        }
        func gain(_ row: SurveyRow) -> Double { row.harm(in: arm) - row.harm(in: gossip) }
        let (wins, losses) = (judged(.better), judged(.worse, .both))
        guard let best = wins.max(by: { gain($0) < gain($1) }), (wins + losses).reduce(0, { $0 + gain($1) }) > 0 else {
            if let worst = losses.min(by: { gain($0) < gain($1) }) {
                open.append(
                    "Gossip is not advised: it is worse in \(counted(losses.count, "fault")). "
                        + change(in: worst, to: gossip, .worse))
            } else if !judged(.unknown).isEmpty {
                open.append("There are too few runs to tell whether gossip helps; raise --runs.")
            }
            return
        }
        let loss = losses.min { gain($0) < gain($1) }.map {
            " Gossip is worse in \(counted(losses.count, "fault")). \(change(in: $0, to: gossip, .worse))"
        }
        steps.append(
            Step(
                kind: .gossip,
                title: "Turn on gossip: Hearsay's nodes with gossip.mode: \(gossip.rawValue) (docs/gossip-modes.md).",
                effect:
                    "Gossip is better in \(counted(wins.count, "fault")). \(change(in: best, to: gossip, .better))",
                price:
                    "A silent master leaves the routes sooner, so messages can wait when it returns. The cautious set-up "
                    + "avoids that." + (loss ?? ""))
        )
        eased.formUnion(wins.map(\.title))
        arm = gossip
    }

    private func change(in row: SurveyRow, to other: Arm, _ verdict: SurveyRow.Verdict) -> String {
        let clauses = Figure.ofClients.compactMap { figure -> String? in
            guard let old = row[arm, figure], let new = row[other, figure], new.mark == verdict else { return nil }
            return "\(figure.surveyName) \(meanText(old.mean)) → \(meanText(new.mean))"
        }
        return "When \(row.title): \(clauses.joined(separator: ", "))."
    }

    private mutating func considerFastFailover(_ rows: [SurveyRow], _ simulate: SurveyStudy.Simulate) throws {
        let sent = scenario.topics.filter { topic in
            scenario.clients.contains { $0.isProducer && $0.topic == topic.name }
        }
        let hasOtherMaster =
            !changes.isEmpty || sent.contains { $0.groups.count > 1 }
            || scenario.replicas.contains { $0.elections != nil }
        let (drain, poll) = (
            min(scenario.drainAfter ?? Self.drainAfter, Self.drainAfter),
            min(scenario.timings.routePoll, Self.routePoll)
        )
        guard hasOtherMaster, drain != scenario.drainAfter || poll != scenario.timings.routePoll else { return }
        let settings: [Scenario.Setting] = [
            .init(key: "probes.drainAfter", value: drain.text), .init(key: "timings.routePoll", value: poll.text),
        ]
        // Apache's rule has no automatic drain.
        let trial = try trial(
            "fast-failover", of: worst(.masterPowerLoss, rows), settings, in: arm == .stock ? .off : arm, simulate)
        guard let trial, trial.helps else { return }
        eased.insert(trial.fault)
        let factor = scenario.timings.routePoll / poll
        steps.append(
            Step(
                kind: .fastFailover,
                title:
                    "Turn on fast failover: probes.drainAfter: \(drain.text) at Hearsay's nodes, and a route poll of "
                    + "\(poll.text) at the clients (docs/gossip-modes.md).",
                effect: (steps.isEmpty ? "When " : "After the above, when ") + trial.text,
                price: "Keys change their queue whenever a master stalls for a few seconds."
                    + (factor > 1 ? " Clients make \(meanText(factor)) times as many lookups." : "")))
    }

    /// The fault of a kind with the most failed sends; nil if it fails none.
    private func worst(
        _ kind: SurveyFault.Kind, _ rows: [SurveyRow], hitting isWanted: ([Party]) -> Bool = { _ in true }
    ) -> Survey.Case? {
        let failed = rows.map { $0[scenario.arms[0], .sendsFailed]?.mean ?? 0 }
        return zip(survey.cases, failed).filter { $0.fault.subjects[kind].map(isWanted) == true && $1 > 0 }.max {
            $0.1 < $1.1
        }?.0
    }

    private func trial(
        _ name: String, of fault: Survey.Case?, _ step: [Scenario.Setting], in newArm: Arm, laterRuns: Int = 0,
        _ simulate: SurveyStudy.Simulate
    ) throws -> Trial? {
        guard let fault else { return nil }
        var sweep = try survey.sweep(runs: runs)
        var sides = try [("before", arm, changes), ("after", newArm, changes + step)].map { side, arm, changes in
            try survey.variant(
                of: fault, named: "\(side)-\(name)", changes + [.init(key: "arms", value: "[\(arm.rawValue)]")])
        }
        // A brief survey has saved these runs of the unchanged cluster already.
        if survey.scope == .brief, changes.isEmpty, scenario.arms.contains(arm) { sides[0] = fault }
        let batch = SurveyStudy.Batch(
            title: "trying \(name)", runs: sides.flatMap { side in (1...runs).map { (side, $0) } },
            later: fault.scenario.duration * laterRuns)
        try simulate(batch) { sweep.add($0) }
        let failed = zip(sides, [arm, newArm]).map { side, arm in
            sweep.records(at: side.point).map { $0.figures[arm.rawValue]?[Figure.sendsFailed.rawValue] ?? 0 }
        }
        return Trial(
            fault: fault.fault.title, before: failed[0], after: failed[1], sends: SurveyRow(sides[0], in: sweep).sends)
    }
}

extension Figure {
    /// What a survey calls a figure of clients.
    var surveyName: String {
        switch self {
        case .sendsFailed: "failed sends"
        case .consumedTwice: "duplicates"
        case .lateMessages: "late messages"
        default: "longest wait (s)"
        }
    }
}
