import Basics

/// Measures the highest rate of unchanged registrations at which lookups stay fast: short trials search for it, and a long run confirms it.
package struct Capacity {
    /// Seconds between two heartbeats of one broker: RocketMQ's default.
    static let period = 30
    /// Lookups per second beside the heartbeats. A trial of one second then has ten samples above its p99.
    static let lookupsPerSecond = 1_000

    /// The brokers that really register. They stand in for more brokers by sending their heartbeats more often.
    package var settings: WorkloadSettings
    /// The limit for the p99 of lookups.
    package var bound = Duration.milliseconds(10)
    /// The number of independent searches.
    package var runs = 5
    /// The length of one trial.
    package var length = Duration.milliseconds(1_500)
    /// The length of the first run that confirms the result.
    package var confirmationLength = Duration.seconds(20)
    /// The shortest warm-up. It lasts longer while a server is getting faster, and for a JVM; see `WarmUp`.
    package var warmUp = Duration.seconds(10)
    /// The number of threads that send.
    package var generators = 1
    /// Nil leaves the choice of cores to the kernel.
    package var pinning: Pinning?

    /// A measurement with the defaults above.
    package init(_ settings: WorkloadSettings) { self.settings = settings }

    /// The default fleet: at most 1,000 brokers and a million queue entries, which register within seconds and fit a small JVM heap.
    package static func fleet(topics: Int) -> Fleet {
        Fleet(brokers: min(1_000, 1_000_000 / max(1, topics)), topics: topics, spread: 10)
    }

    /// The registrations per second that so many real brokers send.
    static func rate(of brokers: Int) -> Double { Double(brokers) / Double(period) }

    /// Measures the servers in alternation, so that other activity on the host affects all of them alike.
    ///
    /// - Parameter progress: receives one line after the warm-up, after each search, and before each long run.
    /// - Returns: one result for each server.
    package func measure(_ servers: [ServerUnderTest], progress: (String) -> Void) throws(LoadError) -> [CapacityResult]
    {
        Activity.begin("capacity")
        let plan = plan
        var crews: [Crew] = []
        for server in servers { crews.append(try Crew(plan, to: server, size: generators, pinning: pinning)) }
        defer { for crew in crews { crew.finish() } }
        var results = servers.map { server in
            let (label, nodes) = server.readNames()
            return CapacityResult(
                server: label, fleet: settings.fleet, bound: bound, nodes: nodes,
                sharedHost: SharedHost(of: server, generators: generators, pinning: pinning))
        }
        if warmUp > .zero {
            Activity.enter("warm-up")
            let warmUps = try warm(&crews, servers)
            for index in results.indices { results[index].wasStillWarming = !warmUps[index].isSteady }
            let seconds = warmUp / .seconds(1) * Double(warmUps[0].rates.count) / Double(WarmUp.minimumSlices)
            progress("warm-up: \(seconds.short) s")
        }
        for run in 0..<runs {
            Activity.enter("search \(run + 1) of \(runs)")
            for index in run % 2 == 0 ? Array(crews.indices) : crews.indices.reversed() {
                results[index].runs.append(try search(&crews[index]))
            }
            let rates = results.map { Self.rate(of: $0.runs[run].brokers).short }.joined(separator: " and ")
            progress("search \(run + 1) of \(runs): \(rates) registrations a second, not confirmed")
        }
        let confirmations = try confirm(results, &crews, progress: progress)
        for index in servers.indices {
            results[index].confirmation = confirmations[index]
            results[index].reconnections = crews[index].reconnections
            results[index].wrongAnswers = crews[index].wrongAnswers
        }
        return results
    }

    private var plan: Plan {
        var settings = settings
        settings.beside = [.init(workload: .hit, perSecond: Double(Self.lookupsPerSecond))]
        var plan = Workload.heartbeat.plan(settings)
        // The heartbeats keep the brokers registered. A refresh would send all registrations at once, in the middle of a trial.
        plan.refreshesPreparation = false
        return plan
    }

    /// All servers stay under load until all are warm, because the brokers of an idle server would expire.
    private func warm(_ crews: inout [Crew], _ servers: [ServerUnderTest]) throws(LoadError) -> [WarmUp] {
        let slice = warmUp / WarmUp.minimumSlices
        var warmUps = servers.map { WarmUp(slice: slice, isJava: $0.isJava) }
        while !warmUps.allSatisfy(\.isOver) {
            for index in crews.indices { warmUps[index].rates.append(try crews[index].throughput(for: slice)) }
        }
        return warmUps
    }

    private func search(_ crew: inout Crew) throws(LoadError) -> CapacityResult.Run {
        let estimate = try crew.throughput(for: length / 3) * Double(Self.period)
        var search = BrokerSearch(estimate: estimate, minimum: settings.fleet.brokers)
        var run = CapacityResult.Run()
        while let brokers = search.next {
            let trial = try trial(&crew, brokers: brokers, for: length)
            if trial.failure != nil { run.failed = trial }
            search.record(hasPassed: trial.failure == nil)
        }
        run.brokers = search.passed
        return run
    }

    private func confirm(
        _ results: [CapacityResult], _ crews: inout [Crew], progress: (String) -> Void
    ) throws(LoadError) -> [Confirmation] {
        Activity.enter("confirming the rate")
        var confirmations = results.map {
            Confirmation(found: $0.medianRun.brokers, minimum: settings.fleet.brokers, length: confirmationLength)
        }
        while confirmations.contains(where: { $0.next != nil }) {
            for index in crews.indices {
                // This also keeps the brokers of a finished server from expiring.
                _ = try crews[index].throughput(for: length / 3)
                guard let step = confirmations[index].next else { continue }
                progress(
                    "confirming \(Self.rate(of: step.brokers).short) registrations a second for "
                        + "\((step.length / .seconds(1)).short) s: \(results[index].server)")
                confirmations[index].record(try trial(&crews[index], brokers: step.brokers, for: step.length))
            }
        }
        return confirmations
    }

    private func trial(_ crew: inout Crew, brokers: Int, for duration: Duration) throws(LoadError) -> CapacityTrial {
        let outcome = try crew.overload(.open(perSecond: Self.rate(of: brokers)), warmUp: length / 10, length: duration)
        return CapacityTrial(outcome, bound: bound)
    }
}
