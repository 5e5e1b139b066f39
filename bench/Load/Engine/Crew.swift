import Basics
import Glibc

/// Generators that share the connections of a plan, each on a thread of its own: for servers that are faster than one.
///
/// The first one also prepares, and sends what goes on beside the measured traffic.
struct Crew {
    /// Used by one thread at a time.
    private final class Member {
        var generator: Generator
        /// Of the measured traffic's connections, and so of its rate.
        let share: Double
        let core: Int?
        var phases = Phases.once(limit: .seconds(1))
        var result = Result<RunOutcome, LoadError>.success(RunOutcome(intervals: [], lengths: [], usages: []))

        init(_ plan: Plan, to server: ServerUnderTest, share: Double, core: Int?) throws(LoadError) {
            generator = try server.generator(plan)
            (self.share, self.core) = (share, core)
        }

        func run(usage: () -> ServerUsage?) {
            do {
                if let core { try Pinning.pinThisThread(to: core) }
                result = .success(try generator.run(phases, usage: usage))
            } catch {
                result = .failure(error)
            }
        }

        func start() -> pthread_t? {
            var thread = pthread_t()
            let status = pthread_create(
                &thread, nil,
                { member in
                    if let member { Unmanaged<Member>.fromOpaque(member).takeUnretainedValue().run { nil } }
                    return nil
                }, Unmanaged.passUnretained(self).toOpaque())
            return status == 0 ? thread : nil
        }
    }

    private let plan: Plan
    private let server: ServerUnderTest
    private let pinning: Pinning?
    private var members: [Member] = []
    /// How often `overload` has replaced the connections.
    private(set) var reconnections = 0
    /// Of all runs of `overload`.
    private(set) var wrongAnswers = WrongAnswers()

    /// So many generators, but no more than connections; pinned, they take the load's core and those after it.
    init(_ plan: Plan, to server: ServerUnderTest, size: Int, pinning: Pinning?) throws(LoadError) {
        (self.plan, self.server, self.pinning) = (plan, server, pinning)
        plan.ports.responder?.resetCounts()
        let lanes = plan.traffics[0].lanes
        for number in 0..<min(size, lanes.count) {
            var part = number == 0 ? plan : Plan(plan.name, book: plan.book, traffics: [plan.traffics[0]])
            part.checksAnswers = plan.checksAnswers
            part.spins = plan.spins
            part.traffics[0].lanes = stride(from: number, to: lanes.count, by: size).map { lanes[$0] }
            let share = Double(part.traffics[0].lanes.count) / Double(lanes.count)
            members.append(try Member(part, to: server, share: share, core: pinning.map { $0.load + number }))
        }
    }

    /// A run that may overload the server. If it loses requests on a closed connection, all connections are replaced, because every
    /// later run would lose requests too.
    mutating func overload(_ pacing: Pacing, warmUp: Duration, length: Duration) throws(LoadError) -> RunOutcome {
        let outcome = try run(pacing, warmUp: warmUp, length: length)
        wrongAnswers.add(outcome)
        if outcome.closedConnections > 0, outcome.intervals.joined().contains(where: { $0.wrong > 0 }) {
            members = try Crew(plan, to: server, size: members.count, pinning: pinning).members
            reconnections += 1
        }
        return outcome
    }

    /// Right answers per second in a closed loop of depth 1. Every connection sends at least one request.
    mutating func throughput(for length: Duration) throws(LoadError) -> Double {
        try overload(.closed(depth: 1), warmUp: .zero, length: length).rightAnswersPerSecond
    }

    /// Unregisters the plan's brokers while their connections are still open.
    func finish() {
        // Nothing was sent if a node could not be reached at the start.
        guard reconnections > 0 || members.contains(where: { $0.generator.start != 0 }) else { return }
        for member in members { member.generator.settle() }
        withExtendedLifetime(members) { server.unregisterBrokers(of: plan) }
    }

    /// A run of one repetition.
    func run(_ pacing: Pacing, warmUp: Duration, length: Duration) throws(LoadError) -> RunOutcome {
        try run(pacing, Phases(warmUp: warmUp, repetitions: 1, length: length))
    }

    /// A run, which begins when nothing of the one before is left. Its repetitions follow each other on one schedule, so the
    /// requests that become due during a pause of the server are sent and counted.
    ///
    /// - Parameter begin: receives the number of each repetition, from 1, when it begins.
    func run(_ pacing: Pacing, _ phases: Phases, begin: (Int) -> Void = { _ in }) throws(LoadError) -> RunOutcome {
        for member in members {
            try member.generator.getReady()
            member.phases = phases
            member.generator.courses[0].pacing =
                if case .open(let rate) = pacing { .open(perSecond: rate * member.share) } else { pacing }
        }
        let throttled = CPUQuota.own?.throttledPeriods
        let threads = members.dropFirst().compactMap { $0.start() }
        var readings: [[ServerUsage]] = []
        var probeCounts: [Int] = []
        members[0].run {
            probeCounts.append(plan.ports.answers.answers)
            if probeCounts.count <= phases.repetitions { begin(probeCounts.count) }
            if !server.others.isEmpty { readings.append(server.processes.compactMap(ServerUsage.read)) }
            return server.usage()
        }
        for thread in threads { pthread_join(thread, nil) }
        guard threads.count == members.count - 1 else {
            throw LoadError(.machine, "cannot start a thread for another generator")
        }
        var outcome = try members[0].result.get()
        if let quota = CPUQuota.own, quota.throttledPeriods != throttled { outcome.throttlingQuota = quota.cores }
        outcome.probes = plan.ports.answers
        outcome.probes.answers = (probeCounts.last ?? 0) - (probeCounts.first ?? 0)
        outcome.nodeTimes = zip(readings, readings.dropFirst()).map {
            zip($0, $1).map { $1.cpuNanoseconds - $0.cpuNanoseconds }
        }
        for (index, nodes) in readings.enumerated() {
            if let largest = nodes.map(\.residentBytes).max() { outcome.usages[index]?.residentBytes = largest }
        }
        for member in members.dropFirst() { outcome.add(try member.result.get()) }
        return outcome
    }
}
