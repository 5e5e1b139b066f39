import Basics

/// Measures workloads on one server.
package struct Session {
    /// At which pace a workload is measured.
    package enum Pace: Hashable, Sendable {
        /// Open loop at this rate.
        case rate(Double)
        /// Open loop at this share of the capacity.
        case share(Double)
        /// Closed loop.
        case closed(depth: Int)
        /// Open loop at the highest rate at which the 99th percentile stays within this bound.
        case knee(bound: Duration)
    }

    /// Whom.
    package var server: ServerUnderTest
    /// How long.
    package var phases: Phases
    /// Nil leaves the choice to the kernel.
    package var pinning: Pinning?
    /// The C server for the generator's own ceiling; nil leaves that out.
    package var limitServer: Program?
    /// Threads that send.
    package var generators = 1

    /// By how much, and how often, the rate is lowered that a short try took for the knee and the whole measurement did not.
    private static let retreat = (factor: 0.8, times: 8)

    /// Describes a session.
    package init(server: ServerUnderTest, phases: Phases) {
        self.server = server
        self.phases = phases
    }

    /// Measures one plan.
    package func measure(_ plan: Plan, _ pace: Pace) throws(LoadError) -> Measured {
        var result = Measured(plan)
        try measure(plan, at: [pace]) { result = $0 }
        return result
    }

    /// Measures one plan at one pace after the other; shares are of one and the same capacity.
    package func measure(_ plan: Plan, at paces: [Pace], take: (Measured) throws(LoadError) -> Void) throws(LoadError) {
        var crew = try Crew(plan, to: server, size: generators, pinning: pinning)
        defer { crew.finish() }
        var known: Throughput?
        var ceiling: Double?
        // It comes before whatever is first: the capacity of a JVM that is still compiling is not its capacity.
        var warmUp = phases.warmUp
        func capacity() throws(LoadError) -> Double {
            if let known { return known.perSecond }
            Activity.enter("searching for the capacity")
            let found = try self.capacity(plan, &crew, warmUp: warmUp)
            (known, warmUp) = (found, runUp)
            return found.perSecond
        }
        for (index, pace) in paces.enumerated() {
            var result =
                switch pace {
                case .rate(let rate): try measured(plan, .open(perSecond: rate), crew, warmUp: warmUp)
                case .closed(let depth): try measured(plan, .closed(depth: depth), crew, warmUp: warmUp)
                case .share(let share):
                    try measured(plan, .open(perSecond: max(1, capacity() * share)), crew, warmUp: runUp)
                case .knee(let bound): try knee(plan, below: capacity(), bound, &crew)
                }
            warmUp = runUp
            if ceiling == nil { ceiling = try self.ceiling(plan) }
            if index == 0 { result.add(crew.wrongAnswers, of: "the search for the rate") }
            result.finish(capacity: known, ceiling: ceiling)
            try take(result)
        }
    }

    /// Sent and not counted before a run on a server that is warm.
    private var runUp: Duration { min(phases.warmUp, phases.length / 10) }

    private func measured(_ plan: Plan, _ pacing: Pacing, _ crew: Crew, warmUp: Duration) throws(LoadError) -> Measured
    {
        var result = Measured(plan.paced(pacing))
        var phases = phases
        phases.warmUp = warmUp
        Activity.enter("warm-up")
        result.add(
            try crew.run(pacing, phases) { [count = phases.repetitions] in
                Activity.enter("repetition \($0) of \(count)")
            })
        return result
    }

    /// The most right answers in a second.
    private func capacity(_ plan: Plan, _ crew: inout Crew, warmUp: Duration) throws(LoadError) -> Throughput {
        let lanes = plan.traffics[0].lanes
        var search = CapacitySearch(connections: lanes.count, requestBytes: lanes[0].map(plan.book.size).max() ?? 1)
        var best = Throughput()
        while let depth = search.next {
            let outcome = try crew.overload(
                .closed(depth: depth), warmUp: depth == 1 ? warmUp : runUp, length: phases.length / 3)
            search.tried(rate: outcome.rightAnswersPerSecond)
            if search.best > best.perSecond {
                best = Throughput(perSecond: search.best, isGeneratorLimited: outcome.generatorLoad.isLimit)
            }
        }
        return best
    }

    /// The same requests to a C server that answers the same bytes without looking at them.
    private func ceiling(_ plan: Plan) throws(LoadError) -> Double? {
        // The C server is one server without TLS.
        guard let limitServer, server.isPlain else { return nil }
        Activity.enter("measuring the load generator's ceiling")
        // A registration has no body for an answer, and one over another connection would end its broker with that.
        let first = plan.traffics[0].lanes[0][0]
        let body =
            plan.book.bodySize(of: first) > 0 ? [] : try Exchange.answerBody(to: first, of: plan, at: server.address)
        let limit = try ServerUnderTest.limit(limitServer, canned: body, pinning: pinning)
        defer { limit.stop() }
        var idle = Plan(plan.name, book: plan.book, traffics: [plan.traffics[0]])
        idle.checksAnswers = false
        var crew = try Crew(idle, to: limit, size: generators, pinning: pinning)
        return try capacity(idle, &crew, warmUp: runUp).perSecond
    }

    /// What is shown is itself within the bound, not only the tries that led to it.
    private func knee(_ plan: Plan, below capacity: Double, _ bound: Duration, _ crew: inout Crew) throws(LoadError)
        -> Measured
    {
        func isGood(_ result: Measured) -> Bool {
            let found = result.measurement
            return result.latencies.count > 0 && found.wrong == 0 && !found.isSaturated
                && found.latency(99).overall <= bound / .microseconds(1)
        }
        var search = KneeSearch(ceiling: capacity)
        Activity.enter("searching for the knee")
        while let rate = search.next {
            var trial = Measured(plan.paced(.open(perSecond: rate)))
            trial.add(try crew.overload(.open(perSecond: rate), warmUp: runUp, length: phases.length))
            search.tried(isGood: isGood(trial))
        }
        var rate = search.good
        for _ in 0...Self.retreat.times where rate > 0 {
            var result = try measured(plan, .open(perSecond: rate), crew, warmUp: runUp)
            result.note(
                "knee: \(rate.short)/s is the highest rate found with p99 within \((bound / .milliseconds(1)).short) ms"
            )
            if isGood(result) || result.measurement.hasWrongAnswers { return result }
            rate *= Self.retreat.factor
        }
        guard crew.wrongAnswers.count == 0 else {
            throw LoadError(.wrongAnswer, "\(server.label): '\(plan.name)': \(crew.wrongAnswers.text)")
        }
        throw LoadError(.noAnswer, "\(server.label): no rate keeps p99 of '\(plan.name)' within \(bound)")
    }
}
