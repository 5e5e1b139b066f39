import Basics

/// Measures how many brokers a NameServer carries: the highest heartbeat rate at which lookups stay fast, times the heartbeat period.
public struct Capacity {
    /// Seconds between two heartbeats of one broker: RocketMQ's default.
    static let period = 30
    /// Lookups per second beside the heartbeats. A trial of one second then has ten samples above its p99.
    static let lookupsPerSecond = 1_000

    /// The brokers that really register. They stand in for more brokers by sending their heartbeats more often.
    public var settings: WorkloadSettings
    /// The limit for the p99 of lookups.
    public var bound = Duration.milliseconds(10)
    /// The number of independent searches.
    public var runs = 5
    /// The length of one trial.
    public var length = Duration.milliseconds(1_500)
    /// The shortest warm-up. It lasts up to six times as long while a server is getting faster.
    public var warmUp = Duration.seconds(10)
    /// The number of threads that send.
    public var generators = 1
    /// Nil leaves the choice of cores to the kernel.
    public var pinning: Pinning?

    /// A measurement with the defaults above.
    public init(_ settings: WorkloadSettings) { self.settings = settings }

    /// The default fleet: at most 1,000 brokers and a million queue entries, which register within seconds and fit a small JVM heap.
    public static func fleet(topics: Int) -> Fleet {
        Fleet(brokers: min(1_000, 1_000_000 / max(1, topics)), topics: topics, spread: 10)
    }

    /// Measures the servers in alternation, so that other activity on the host affects all of them alike.
    ///
    /// - Parameter progress: receives one line after the warm-up and after each run.
    /// - Returns: one result for each server.
    public func measure(_ servers: [ServerUnderTest], progress: (String) -> Void) throws(LoadError) -> [CapacityResult]
    {
        let plan = plan
        var crews: [Crew] = []
        for server in servers { crews.append(try Crew(plan, to: server, size: generators, pinning: pinning)) }
        var results = servers.map { CapacityResult(server: $0.label, fleet: settings.fleet, bound: bound) }
        if warmUp > .zero {
            let warmUps = try warm(&crews)
            for index in results.indices { results[index].wasStillWarming = !warmUps[index].isSteady }
            let seconds = warmUp / .seconds(1) * Double(warmUps[0].rates.count) / Double(WarmUp.minimumSlices)
            progress("warm-up: \(seconds.short) s")
        }
        for run in 0..<runs {
            for index in run % 2 == 0 ? Array(crews.indices) : crews.indices.reversed() {
                results[index].runs.append(try search(&crews[index]))
                results[index].residentBytes = servers[index].usage()?.residentBytes
            }
            let counts = results.map { $0.runs[run].brokers.grouped }.joined(separator: " and ")
            progress("run \(run + 1) of \(runs): \(counts) brokers")
        }
        for (index, server) in servers.enumerated() {
            results[index].reconnections = crews[index].reconnections
            withExtendedLifetime(crews) { server.unregisterBrokers(of: plan) }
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
    private func warm(_ crews: inout [Crew]) throws(LoadError) -> [WarmUp] {
        var warmUps = crews.map { _ in WarmUp() }
        for _ in 0..<WarmUp.maximumSlices where !warmUps.allSatisfy(\.isSteady) {
            for index in crews.indices {
                warmUps[index].rates.append(try throughput(&crews[index], for: warmUp / WarmUp.minimumSlices))
            }
        }
        return warmUps
    }

    /// Heartbeats per second in a closed loop. Every broker sends at least one.
    private func throughput(_ crew: inout Crew, for length: Duration) throws(LoadError) -> Double {
        let outcome = try crew.run(.closed(depth: 1), warmUp: .zero, length: length)
        try crew.reconnect(after: outcome)
        return Double(outcome.intervals[0][0].answered) / (Double(outcome.lengths[0]) / 1e9)
    }

    private func search(_ crew: inout Crew) throws(LoadError) -> CapacityResult.Run {
        let estimate = try throughput(&crew, for: length / 3) * Double(Self.period)
        var search = BrokerSearch(estimate: estimate, minimum: settings.fleet.brokers)
        var run = CapacityResult.Run()
        while let brokers = search.next {
            let rate = Double(brokers) / Double(Self.period)
            let outcome = try crew.run(.open(perSecond: rate), warmUp: length / 10, length: length)
            try crew.reconnect(after: outcome)
            let trial = CapacityTrial(outcome, bound: bound, generators: min(generators, settings.fleet.brokers))
            if trial.failure == nil { run.passed = trial } else { run.failed = trial }
            search.record(hasPassed: trial.failure == nil)
        }
        run.brokers = search.passed
        return run
    }
}
