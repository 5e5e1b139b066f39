/// One workload on one server: repetitions with their spread.
package struct Measurement: Codable, Sendable {
    /// One repetition.
    package struct Repetition: Hashable, Codable, Sendable {
        /// Its length.
        package var seconds: Double
        /// Requests that were due.
        package var due: Int
        /// Answers that came.
        package var answered: Int
        /// See `Interval.wrong`.
        package var wrong: Int
        /// See `Interval.unanswered`.
        package var unanswered: Int
        /// The CPU time of the server or of the busiest node, in microseconds for each answer.
        package var cpuMicroseconds: Double?
        /// Of the server or of the largest node, at the end.
        package var residentBytes: Int?
        /// How late the generator itself sent at worst, in microseconds.
        package var lateness: Double
        /// Microseconds from the intended send time, one for each of `Measurement.percentiles`.
        package var latencies: [Double]
        /// The generator's CPU time, in microseconds for each answer. Older files do not have it.
        package var generatorMicroseconds: Double?
        /// `cpuMicroseconds` for each node of a cluster; nil for one server.
        package var nodeMicroseconds: [Double]?
        /// Whether the server was too slow for the open loop that it was part of. Older files do not have it.
        var saturated: Bool?

        /// Answers per second.
        package var perSecond: Double { Double(answered) / seconds }
    }

    /// A point of the distribution over all repetitions.
    package struct Point: Hashable, Codable, Sendable {
        /// 0 to 100.
        package var percentile: Double
        /// Microseconds.
        package var value: Double
    }

    /// Which percentiles `latencies` and `Repetition.latencies` hold.
    package static let percentiles = [50, 90, 99, 99.9, 100]
    /// Above this share of its ceiling a result says as much about the generator as about the server.
    package static let ceilingShare = 0.7

    /// What was sent.
    package var name: String
    /// `open` or `closed`.
    package var loop: String
    /// Open loop: requests per second that were due; closed: requests of each connection on their way.
    package var pace: Double
    /// Connections that sent.
    package var connections: Int
    /// Of one request's body; the first one's where they differ.
    package var bodyBytes: Int
    /// In order.
    package var repetitions: [Repetition] = []
    /// Microseconds of all requests together, one for each of `percentiles`. Older files do not have it.
    package var latencies: [Double]?
    /// All repetitions together.
    package var distribution: [Point] = []
    /// The most answers per second, however many requests are on their way; nil when that was not looked at.
    package var capacityPerSecond: Double?
    /// The same from a server that does nothing: the generator's own ceiling.
    package var ceilingPerSecond: Double?
    /// Whether the load generator may have limited the rate or the capacity. Older files do not have it; use `isGeneratorLimited`.
    var generatorLimited: Bool?
    /// Whether the brokers answered probes. Older files do not have it; their brokers answered none.
    package var probes: ProbeAnswers?
    /// What a reader must know: wrong answers in words, overload.
    package var notes: [String] = []

    /// Whether requests came faster than they were answered, in most repetitions.
    package var isSaturated: Bool {
        let saturated = repetitions.count {
            $0.saturated ?? Self.fallsShort(due: $0.due, answered: $0.answered, inFlight: connections)
        }
        return loop == "open" && 2 * saturated > repetitions.count
    }

    /// Whether more than a fiftieth of the answers is missing, and more than those to the requests that are normally in flight.
    static func fallsShort(due: Int, answered: Int, inFlight: Int) -> Bool { due - answered > max(due / 50, inFlight) }

    /// Whether the rate is near the generator's ceiling.
    package var isNearCeiling: Bool {
        ceilingPerSecond.map { max(perSecond.median, capacityPerSecond ?? 0) > $0 * Self.ceilingShare } ?? false
    }
    /// Whether the load generator may have limited the rate or the capacity.
    package var isGeneratorLimited: Bool {
        let load = GeneratorLoad(costRatio: generatorMicroseconds.median / cpuMicroseconds.median)
        return isNearCeiling || generatorLimited ?? (loop == "closed" && load.isLimit)
    }
    /// Whether a response was wrong, or was missing below saturation.
    var hasWrongAnswers: Bool { isSaturated ? repetitions.contains { $0.wrong > 0 } : wrong > 0 }
    /// Answers per second.
    package var perSecond: Spread { Spread(repetitions.map(\.perSecond)) }
    /// Microseconds of the server's CPU time for each answer; empty when unknown.
    package var cpuMicroseconds: Spread { Spread(repetitions.compactMap(\.cpuMicroseconds)) }
    /// Milliseconds of the server's CPU time in each second; empty when unknown.
    var cpuMillisecondsPerSecond: Spread {
        Spread(repetitions.compactMap { one in one.cpuMicroseconds.map { $0 * one.perSecond / 1_000 } })
    }
    /// Microseconds of the generator's CPU time for each answer; empty when unknown.
    package var generatorMicroseconds: Spread { Spread(repetitions.compactMap(\.generatorMicroseconds)) }
    /// `cpuMicroseconds` for each node of a cluster; empty for one server.
    package var nodeMicroseconds: [Spread] {
        let all = repetitions.compactMap(\.nodeMicroseconds)
        return (0..<(all.map(\.count).min() ?? 0)).map { node in Spread(all.map { $0[node] }) }
    }
    /// The kind of loop and its pace, for people.
    package var pacing: String {
        loop == "open" ? "open loop, \(pace.short)/s" : "closed loop, depth \(pace.decimals(0))"
    }
    /// The notes that explain wrong or missing responses; empty if there were none.
    package var reasons: [String] {
        let others = [GeneratorLoad.warning, CPUQuota.warning, WarmUp.warning, WarmUp.roundsWarning]
        return wrong > 0 ? notes.filter { !others.contains(where: $0.hasPrefix) } : []
    }
    /// Whether the server was still getting faster in the repetitions, so that they are no result.
    package var wasCold: Bool { notes.contains(WarmUp.roundsWarning) }
    /// The answers per second that the server can give; nil if it only got a rate that it kept up with.
    var throughput: Spread? { loop == "closed" || isSaturated ? perSecond : capacityPerSecond.map { Spread([$0]) } }
    /// Resident bytes of the server at the end; nil when unknown.
    package var residentBytes: Int? { repetitions.last?.residentBytes }
    /// Wrong answers and requests without one.
    package var wrong: Int { repetitions.reduce(0) { $0 + $1.wrong + $1.unanswered } }

    /// Microseconds; `percentile` is one of `percentiles`.
    ///
    /// For an older file, that of all requests is the next step of its distribution, such as p99.06, but at most that of its
    /// slowest repetition.
    package func latency(_ percentile: Double) -> Percentile {
        guard let index = Self.percentiles.firstIndex(of: percentile) else {
            preconditionFailure("p\(percentile) is not recorded")
        }
        // A closed loop sends nothing while the server pauses, so a repetition can be without a latency.
        let each = Spread(repetitions.filter { $0.due > 0 }.compactMap { $0.latencies.dropFirst(index).first })
        let step = distribution.first { $0.percentile >= percentile }.map { min($0.value, each.highest) }
        return Percentile(overall: latencies?.dropFirst(index).first ?? step ?? .nan, repetitions: each)
    }
}
