/// Decides which runs a survey makes, and keeps their results. The choice depends only on earlier results, never on a clock.
package struct SurveyStudy {
    /// Runs that do not depend on each other.
    package struct Batch {
        package let title: String
        package let runs: [(case: Survey.Case, number: Int)]
        /// The most simulated time that later batches can have, summed over their runs and arms.
        package var later = Duration.zero
    }

    /// Makes the runs, and hands each record over when it is finished.
    package typealias Simulate = (Batch, (Sweep.Record) -> Void) throws -> Void

    private static let usualRuns = 10
    /// One run can miss the harm of a fault, for example if no member of a group asks the node that it hits.
    private static let runsOfHarmless = 3
    /// The repetitions for one length, times the brokers and clients, with which the cost of a run grows. It is a few CPU minutes.
    private static let effort = 2_000

    let survey: Survey
    package private(set) var sweep: Sweep
    private(set) var advice: SurveyAdvice
    private(set) var isComplete = false
    private let isExhaustive: Bool

    /// - Parameter runs: of every fault. Nil is five in a brief survey; otherwise it repeats the harmful ones, with a limited effort.
    package init(_ survey: Survey, routes: RouteFindings, runs: Int?) throws(ExperimentError) {
        let runs = runs ?? (survey.scope == .brief ? Difference.minimumRuns : nil)
        (self.survey, sweep, isExhaustive) = (survey, try survey.sweep(runs: runs ?? Self.usualRuns), runs != nil)
        advice = SurveyAdvice(survey, routes: routes, runs: min(sweep.runs, Difference.minimumRuns))
    }

    /// In the order of the survey's cases, without those that have not run.
    var rows: [SurveyRow] { survey.cases.map { SurveyRow($0, in: sweep) }.filter { $0.runs > 0 } }

    /// If `simulate` throws, the study keeps what has run.
    package mutating func run(_ simulate: Simulate) throws {
        let size = survey.cluster.scenario.replicas.count + survey.cluster.scenario.clients.count
        var left = min(
            isExhaustive ? .max : Self.effort * survey.lengths.count / size, survey.cases.count * (sweep.runs - 1))
        let length = survey.cases.reduce(Duration.zero) { $0 + $1.scenario.duration } / survey.cases.count
        let (arms, trials) = (sweep.arms.count, advice.mostRuns)
        func batch(_ title: String, _ runs: [(case: Survey.Case, number: Int)]) -> Batch {
            Batch(title: title, runs: runs, later: length * (left * arms + trials))
        }
        try simulate(batch("every fault once", survey.cases.map { ($0, 1) })) { sweep.add($0) }
        let stages = [
            (true, Difference.minimumRuns), (false, isExhaustive ? sweep.runs : Self.runsOfHarmless),
            (true, sweep.runs),
        ]
        for (isHarmful, goal) in stages {
            var runs: [(case: Survey.Case, number: Int)] = []
            for one in cases(harmful: isHarmful) {
                let missing = sweep.missingRuns(at: one.point).filter { $0 <= goal }
                guard missing.count <= left else { break }
                left -= missing.count
                runs += missing.map { (one, $0) }
            }
            try simulate(batch("\(isHarmful ? "harmful" : "other") faults again", runs)) { sweep.add($0) }
        }
        try advice.measure(rows, simulate)
        isComplete = true
    }

    /// The worst fault of each kind comes before the second worst of any, so that a limited effort covers all kinds.
    private func cases(harmful: Bool) -> [Survey.Case] {
        let all = zip(survey.cases, rows).filter { ($1.harm > 0) == harmful }.map { (one: $0, harm: $1.harm) }
        let ranks = all.indices.map { own in
            all.indices.count {
                all[$0].one.fault.kind == all[own].one.fault.kind && (all[$0].harm, own) > (all[own].harm, $0)
            }
        }
        return all.indices.sorted { ranks[$0] < ranks[$1] }.map { all[$0].one }
    }
}
