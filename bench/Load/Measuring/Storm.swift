import Basics
import Glibc

/// A cold server, and all brokers register at once while clients look up.
package struct Storm {
    /// What one storm showed.
    package struct Reading {
        /// Until the last registration was answered.
        package var registeredSeconds: Double
        /// Until a topic of every set had a route over all of its brokers.
        package var routableSeconds: Double
        /// The server's CPU time until then; nil when its pid is unknown.
        package var cpuSeconds: Double?
        /// Bytes of all registrations' bodies.
        package var bodyBytes: Int
        /// Of lookups meanwhile: from the intended send time, in nanoseconds.
        package var lookups: Histogram
        /// How late the generator itself sent a lookup at worst, in nanoseconds.
        package var lateness: Int64
        /// Resident bytes that the storm added; nil when the pid is unknown.
        package var addedBytes: Int?
        /// Wrong answers and requests without one.
        package var wrong: Int
        /// Why they were wrong or missing.
        var reasons: [String]
        /// Whether the load generator may have limited the rate of the registrations.
        var isGeneratorLimited = false
    }

    /// The brokers that register; nothing else is known but what the lookups ask for.
    package var fleet: Fleet
    /// Lookups per second meanwhile.
    package var lookupsPerSecond = 1_000.0
    /// The longest that it may take.
    package var limit = Duration.seconds(120)

    /// Whose routes the lookups ask for. They are there before, and a node takes them and the largest fleet only without as many.
    private static let askedBrokers = 2

    /// A storm of these brokers with the defaults above.
    package init(_ fleet: Fleet) {
        self.fleet = fleet
        self.fleet.brokers = min(fleet.brokers, Fleet.brokerLimit - Self.askedBrokers)
    }

    /// Nanoseconds after the last registration. A server whose routes are not whole by then has lost a broker.
    private static let sweepLimit: Int64 = 10_000_000_000

    /// Lets the brokers register, one connection each, and looks until all are routable.
    package func run(_ server: ServerUnderTest) throws(LoadError) -> Reading {
        let few = Fleet(brokers: Self.askedBrokers, topics: 2, spread: Self.askedBrokers, label: "asked")
        var asked = PlanBuilder(WorkloadSettings(fleet: few), form: fleet)
        asked.registerFleet()
        let lookups = Traffic(
            "lookups", lanes: asked.rotated(asked.lookups(4), over: 4), pacing: .open(perSecond: lookupsPerSecond))
        var storm = PlanBuilder(WorkloadSettings(fleet: fleet), book: asked.book)
        let registrations = (0..<fleet.brokers).map { storm.firstRegistrations(of: $0) }
        var plan = Plan(
            "storm", book: asked.book, preparation: asked.preparation,
            traffics: [lookups, Traffic("storm", lanes: registrations, pacing: .closed(depth: 1), repeats: false)])
        for set in 0..<fleet.sets { plan.book.askedTopics.insert(fleet.topic(fleet.topics - 1, of: set)) }
        plan.cleanup = asked.unregistrations() + storm.unregistrations() + storm.deletions()
        let bodyBytes = registrations.joined().reduce(0) { $0 + asked.book.bodySize(of: $1) }

        // The brokers live as long as this generator.
        var generator = try Generator(plan, to: server.address)
        // A node that was started for the storm ends with it.
        defer {
            if !server.isStartedHere {
                generator.settle()
                withExtendedLifetime(generator) { server.unregisterBrokers(of: plan) }
            }
        }
        let outcome = try generator.run(.once(limit: limit), usage: server.usage)
        guard outcome.isComplete else {
            throw LoadError(.noAnswer, "\(server.label): the registration storm did not finish within \(limit)")
        }
        let wrong = try sweep(server)
        let routable = Double(monotonicTime() - generator.start) / 1e9
        let after = server.usage()
        let before = outcome.usages[0]
        return Reading(
            registeredSeconds: Double(outcome.lengths[0]) / 1e9, routableSeconds: routable,
            cpuSeconds: zip(before, after) { Double($1.cpuNanoseconds - $0.cpuNanoseconds) / 1e9 },
            bodyBytes: bodyBytes, lookups: outcome.intervals[0][0].latencies,
            lateness: outcome.intervals[0][0].lateness,
            addedBytes: zip(before, after) { $1.residentBytes - $0.residentBytes },
            wrong: wrong + outcome.intervals.reduce(0) { $0 + $1[0].wrong + $1[0].unanswered },
            reasons: outcome.reasons + (wrong > 0 ? ["\(wrong) routes were still incomplete after the storm"] : []),
            isGeneratorLimited: outcome.generatorLoad.isLimit)
    }

    /// Looks up the last topic of every set until all routes are whole; says how many never were.
    private func sweep(_ server: ServerUnderTest) throws(LoadError) -> Int {
        let begin = monotonicTime()
        while true {
            var builder = PlanBuilder(WorkloadSettings(fleet: fleet))
            let lane = (0..<fleet.sets).map { builder.lookup(fleet.topics - 1, of: $0) }
            var generator = try Generator(
                Plan(
                    "sweep", book: builder.book,
                    traffics: [Traffic("sweep", lanes: [lane], pacing: .closed(depth: 8), repeats: false)]),
                to: server.address)
            let outcome = try generator.run(.once(limit: limit), usage: { nil })
            let (wrong, waited) = (outcome.intervals[0][0].wrong, monotonicTime() - begin)
            if wrong == 0 || waited > Self.sweepLimit { return wrong }
            // A pause of a twentieth adds little to the result, and keeps these lookups out of the server's CPU time.
            usleep(UInt32(waited / 20 / 1_000))
        }
    }

    private func zip<Left, Right, Result>(_ left: Left?, _ right: Right?, _ join: (Left, Right) -> Result) -> Result? {
        guard let left, let right else { return nil }
        return join(left, right)
    }
}

extension Storm {
    /// The goals, for 300 brokers of 10,000 topics.
    private static let slowestLookup = 10.0
    private static let bytesPerEntry = 42.0

    /// What several storms of one fleet showed.
    package static func figures(_ fleet: Fleet, _ readings: [Reading], title: String = "") -> [LimitFigure] {
        var names = 0
        for set in 0..<fleet.sets {
            for topic in 0..<fleet.topics { names += fleet.topic(topic, of: set).utf8.count }
        }
        func spread(_ value: (Reading) -> Double?) -> Spread { Spread(readings.compactMap(value)) }
        let what = "\(fleet.brokers) × \(fleet.topics.grouped) topics\(title)"
        let wrong = readings.reduce(0) { $0 + $1.wrong }
        let speed = spread { reading in reading.cpuSeconds.map { Double(reading.bodyBytes) / 1e6 / $0 } }
        let lookups = readings.map(\.lookups)
        var figures = [
            LimitFigure(
                "storm, \(what): all routable", spread(\.routableSeconds), "s",
                detail:
                    "registered after \(spread(\.registeredSeconds).median.short) s; \(speed.median.short) MB of bodies per CPU second"
                    + (readings.contains(where: \.isGeneratorLimited) ? "; \(GeneratorLoad.warning)" : "")
                    + (wrong == 0 ? "" : "; " + LimitFigure.wrongText(wrong, reasons: readings.flatMap(\.reasons)))),
            LimitFigure(
                "storm, \(what): slowest lookup meanwhile", Percentile(100, of: lookups),
                detail: "p99 \(Percentile(99, of: lookups).overall.short) ms; "
                    + "the generator itself was late by \(spread { Double($0.lateness) / 1e6 }.highest.short) ms at most"
            ).atMost(slowestLookup),
        ]
        let memory = spread { reading in
            reading.addedBytes.map { Double($0 - names) / Double(fleet.queueEntries) }
        }
        if !memory.values.isEmpty {
            figures.append(
                LimitFigure(
                    "memory per queue entry over the names, \(what)", memory, "B",
                    detail: "\(fleet.queueEntries.grouped) entries, names \((names / 1_000_000).grouped) MB"
                ).atMost(bytesPerEntry))
        }
        return figures
    }
}
