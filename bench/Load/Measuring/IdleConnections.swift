import Basics

/// Many connections that asked once and do nothing, while others look up.
package struct IdleConnections {
    /// What was seen.
    package struct Reading {
        /// Connections in all.
        package var count: Int
        /// Resident bytes that the second half of the connections added, each; nil when the pid is unknown.
        package var bytesPerConnection: Double?
        /// Of lookups while all connections were open, in nanoseconds.
        package var lookups: Histogram
        /// Wrong answers and requests without one.
        package var wrong: Int
        /// Why they were wrong or missing.
        var reasons: [String]
        /// The probes that the two brokers answered.
        var probes = ProbeAnswers.notListening
    }

    /// Connections; the descriptor limit bounds them, in this process and in the server.
    package var count: Int
    /// Lookups per second meanwhile.
    package var lookupsPerSecond = 1_000.0
    /// How long they are looked at.
    package var length = Duration.seconds(2)
    /// Of all requests.
    package var form: Fleet

    /// So many connections.
    package init(count: Int, form: Fleet = Fleet()) {
        self.count = count
        self.form = form
    }

    /// Descriptors that everything else needs.
    private static let otherDescriptors = 100
    /// The brokers whose topics are looked up.
    private static let asked = Fleet(brokers: 2, topics: 2, spread: 2, label: "asked")

    /// The most that one process may open here.
    package static var limit: Int { DescriptorLimit.raised - otherDescriptors }

    /// Opens half of the connections, then the other half: what the server keeps anyway is there by then.
    package func run(_ server: ServerUnderTest) throws(LoadError) -> Reading {
        guard count <= Self.limit else {
            throw LoadError(.usage, "\(count) idle connections: at most \(Self.limit) descriptors are allowed here")
        }
        let ports = BrokerPorts(brokers: Self.asked.brokers, for: [server], connections: count, pinning: nil)
        let first = try Crew(plan(count / 2, ports), to: server, size: 1, pinning: nil)
        let added = plan(count - count / 2, ports)
        let second = try Crew(added, to: server, size: 1, pinning: nil)
        // Both register the same brokers.
        defer { withExtendedLifetime(second) { first.finish() } }
        let before = try first.run(.open(perSecond: lookupsPerSecond), warmUp: .zero, length: .milliseconds(200))
        let after = try second.run(.open(perSecond: lookupsPerSecond), warmUp: .zero, length: length)
        let wrong = [before, after].map {
            $0.intervals[0][0].wrong + $0.intervals[0][0].unanswered + $0.closedConnections
        }
        var bytes: Double?
        if let early = before.usages[1], let late = after.usages[1] {
            bytes =
                Double(late.residentBytes - early.residentBytes)
                / Double(added.preparation.count + added.traffics[0].lanes.count)
        }
        return Reading(
            count: count, bytesPerConnection: bytes, lookups: after.intervals[0][0].latencies,
            wrong: wrong.reduce(0, +), reasons: before.reasons + after.reasons, probes: after.probes)
    }

    private func plan(_ idle: Int, _ ports: BrokerPorts) -> Plan {
        var fleet = Self.asked
        fleet.listenAddresses = ports.responder?.addresses
        var builder = PlanBuilder(WorkloadSettings(fleet: fleet), form: form)
        builder.registerFleet()
        let miss = builder.missingLookup()
        let lookups = builder.rotated(builder.lookups(4), over: 4)
        var plan = Plan(
            "idle connections", book: builder.book,
            preparation: builder.preparation + .init(repeating: [miss], count: idle),
            traffics: [Traffic("lookups", lanes: lookups, pacing: .open(perSecond: lookupsPerSecond))])
        plan.cleanup = builder.unregistrations() + builder.deletions()
        plan.ports = ports
        return plan
    }
}

extension Array where Element == IdleConnections.Reading {
    /// What several readings of one number of connections showed.
    package var figures: [LimitFigure] {
        let count = map(\.count).max() ?? 0
        let wrong = reduce(0) { $0 + $1.wrong }
        var lookups = LimitFigure(
            "p99 of lookups beside \(count.grouped) idle connections", Percentile(99, of: map(\.lookups)),
            detail: wrong == 0 ? "" : LimitFigure.wrongText(wrong, reasons: flatMap(\.reasons)))
        for reading in self { lookups.probes = reading.probes.adding(lookups.probes) }
        let bytes = Spread(compactMap(\.bytesPerConnection))
        guard !bytes.values.isEmpty else { return [lookups] }
        var memory = LimitFigure("memory of an idle connection, \(count.grouped) of them", bytes, "B").atMost(512)
        memory.probes = lookups.probes
        return [memory, lookups]
    }
}

extension IdleConnections.Reading {
    /// Of this one alone.
    package var figures: [LimitFigure] { [self].figures }
}
