import Basics

/// One of several things that are compared: a plan sent to a server.
package struct Arm {
    /// For people.
    package var label: String
    /// Whom.
    package var server: ServerUnderTest
    /// What, and at which pace.
    package var plan: Plan

    /// Describes an arm.
    package init(_ label: String, _ server: ServerUnderTest, _ plan: Plan) {
        self.label = label
        self.server = server
        self.plan = plan
    }
}

/// Runs arms in turn on the same cores, so that whatever else the machine does meets all alike; every second round goes
/// through them backwards.
package struct Alternation {
    /// Rounds, each with one measured repetition per arm.
    package var rounds: Int
    /// How long one arm's turn is: a warm-up of a quarter of it comes before.
    package var length: Duration

    /// The shortest time for which each server gets its plan at full speed before the first round; see `WarmUp`.
    package var warmUp = Duration.zero

    /// Describes an alternation.
    package init(rounds: Int, length: Duration) {
        self.rounds = rounds
        self.length = length
    }

    /// How often the rounds are repeated while a server is getting faster.
    private static let repeatLimit = 3

    /// One measurement per arm, each with one repetition per round.
    package func run(_ arms: [Arm]) throws(LoadError) -> [Measured] {
        var wrong = arms.map { _ in WrongAnswers() }
        var warmUps: [WarmUp] = []
        if warmUp > .zero {
            Activity.enter("warm-up")
            for index in arms.indices { warmUps.append(try warm(arms[index], &wrong[index])) }
        }
        var outcomes = try runRounds(arms, phase: "round")
        func isCold(_ index: Int) -> Bool {
            // The nodes that are started here are Hearsay's, which compile nothing.
            warmUp > .zero && !arms[index].server.isStartedHere
                && WarmUp.getsFaster(Self.speeds(of: arms[index].plan, outcomes[index]))
        }
        for _ in 0..<Self.repeatLimit where arms.indices.contains(where: isCold) {
            for index in arms.indices { for outcome in outcomes[index] { wrong[index].add(outcome) } }
            outcomes = try runRounds(arms, phase: "a server got faster; repeating round")
        }
        return arms.indices.map { index in
            var result = Measured(arms[index].plan)
            for outcome in outcomes[index] { result.add(outcome) }
            result.add(wrong[index], of: "the warm-up")
            if isCold(index) {
                result.note(WarmUp.roundsWarning)
            } else if warmUps.dropFirst(index).first?.isSteady == false {
                result.note(WarmUp.warning)
            }
            result.finish()
            return result
        }
    }

    /// By arm, then by round.
    private func runRounds(_ arms: [Arm], phase: String) throws(LoadError) -> [[RunOutcome]] {
        var outcomes = arms.map { _ in [RunOutcome]() }
        for round in 0..<rounds {
            Activity.enter("\(phase) \(round + 1) of \(rounds)")
            for index in round % 2 == 0 ? Array(arms.indices) : arms.indices.reversed() {
                let arm = arms[index]
                let crew = try Crew(arm.plan, to: arm.server, size: 1, pinning: nil)
                defer { crew.finish() }
                outcomes[index].append(try crew.run(arm.plan.traffics[0].pacing, warmUp: length / 4, length: length))
            }
        }
        return outcomes
    }

    /// At a fixed rate, a faster server shows in its CPU time, or without a pid in its median latency.
    private static func speeds(of plan: Plan, _ outcomes: [RunOutcome]) -> [Double] {
        guard case .open = plan.traffics[0].pacing else { return outcomes.map(\.rightAnswersPerSecond) }
        return outcomes.map { outcome in
            outcome.cpu(0).map { Double(outcome.answered(0)) / max(1, $0) }
                ?? 1 / Double(max(1, outcome.intervals[0][0].latencies.quantile(0.5)))
        }
    }

    /// A JVM compiles what has run often, so a slow open loop would not warm it up.
    private func warm(_ arm: Arm, _ wrong: inout WrongAnswers) throws(LoadError) -> WarmUp {
        var crew = try Crew(arm.plan, to: arm.server, size: 1, pinning: nil)
        defer { crew.finish() }
        let slice = warmUp / WarmUp.minimumSlices
        var state = WarmUp(slice: slice, isJava: arm.server.isJava)
        while !state.isOver { state.rates.append(try crew.throughput(for: slice)) }
        wrong = crew.wrongAnswers
        return state
    }
}
