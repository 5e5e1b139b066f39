import Basics

/// A measurement in the making: runs of one plan, and all their latencies.
package struct Measured {
    /// Microseconds by which the generator may be late before a reader must know.
    private static let lateLimit = 2_000.0
    private static let latePrefix = "the generator itself sent"

    /// For tables and files.
    package private(set) var measurement: Measurement
    /// Of the plan's first traffic, all runs together.
    package private(set) var latencies = Histogram()
    /// The repetitions of the runs in which the generator was at its limit.
    private var limitedRepetitions = 0

    /// Nothing measured yet.
    init(_ plan: Plan) {
        let traffic = plan.traffics[0]
        let (loop, pace) =
            switch traffic.pacing {
            case .open(let perSecond): ("open", perSecond)
            case .closed(let depth): ("closed", Double(depth))
            }
        measurement = Measurement(
            name: plan.name, loop: loop, pace: pace, connections: traffic.lanes.count,
            bodyBytes: plan.book.bodySize(of: traffic.lanes[0][0]), notes: plan.notes)
    }

    /// Adds all repetitions of a run.
    mutating func add(_ outcome: RunOutcome) {
        let fallsShort = Measurement.fallsShort(
            due: outcome.intervals[0].reduce(0) { $0 + $1.due },
            answered: outcome.intervals[0].reduce(0) { $0 + $1.answered }, inFlight: measurement.connections)
        let isSaturated = measurement.loop == "open" && fallsShort && !outcome.hasKeptUp
        for (index, interval) in outcome.intervals[0].enumerated() {
            let answered = interval.answered
            measurement.repetitions.append(
                Measurement.Repetition(
                    seconds: Double(outcome.lengths[index]) / 1e9, due: interval.due, answered: interval.answered,
                    wrong: outcome.intervals.reduce(0) { $0 + $1[index].wrong },
                    unanswered: outcome.intervals.reduce(0) { $0 + $1[index].unanswered },
                    cpuMicroseconds: answered > 0 ? outcome.cpu(index).map { $0 / 1_000 / Double(answered) } : nil,
                    residentBytes: outcome.usages[index + 1]?.residentBytes,
                    lateness: Double(interval.lateness) / 1_000,
                    latencies: Self.percentiles(of: interval.latencies),
                    generatorMicroseconds: answered > 0
                        ? Double(outcome.generatorTimes[index]) / 1_000 / Double(answered) : nil,
                    nodeMicroseconds: answered > 0 && outcome.nodeTimes.dropFirst(index).first?.isEmpty == false
                        ? outcome.nodeTimes[index].map { Double($0) / 1_000 / Double(answered) } : nil,
                    saturated: isSaturated))
            latencies.add(interval.latencies)
        }
        measurement.probes = outcome.probes.adding(measurement.probes)
        if outcome.generatorLoad.isLimit { limitedRepetitions += outcome.lengths.count }
        measurement.latencies = Self.percentiles(of: latencies)
        measurement.distribution = PercentileDistribution(latencies).steps.map {
            Measurement.Point(percentile: $0.percentile, value: Double($0.value) / 1_000)
        }
        for reason in outcome.reasons { note(reason) }
        let late = measurement.repetitions.map(\.lateness).max() ?? 0
        measurement.notes.removeAll { $0.hasPrefix(Self.latePrefix) }
        if measurement.loop == "open", late > Self.lateLimit {
            note("\(Self.latePrefix) up to \((late / 1_000).short) ms late")
        }
        if let quota = outcome.throttlingQuota { note("\(CPUQuota.warning) \(CPUQuota.text(quota))") }
        if outcome.isOverloaded { note("overloaded: more requests were pending than the generator can track") }
    }

    private static func percentiles(of latencies: Histogram) -> [Double] {
        Measurement.percentiles.map { Double(latencies.quantile($0 / 100)) / 1_000 }
    }

    /// Adds what was found out beside the runs.
    mutating func finish(capacity: Throughput? = nil, ceiling: Double? = nil) {
        measurement.capacityPerSecond = capacity?.perSecond
        measurement.ceilingPerSecond = ceiling
        if measurement.isSaturated {
            note(
                "saturated: \(measurement.perSecond.median.short) of \(measurement.pace.short) requests per "
                    + "second were answered; latency then only reflects the length of the run")
        }
        // An open loop that keeps its rate is limited by nothing.
        let isAtFullSpeed = measurement.loop == "closed" || measurement.isSaturated
        let isLimited = isAtFullSpeed && 2 * limitedRepetitions >= measurement.repetitions.count
        measurement.generatorLimited = isLimited || measurement.isNearCeiling || capacity?.isGeneratorLimited == true
        guard measurement.isGeneratorLimited else { return }
        let own = ceiling.map { " (its own ceiling is \($0.short)/s)" } ?? ""
        let isThrottled = measurement.notes.contains { $0.hasPrefix(CPUQuota.warning) }
        let advice = isThrottled ? "raise the CPU quota" : "try more --generators, idle cores or another host"
        note("\(GeneratorLoad.warning)\(own): \(advice)")
    }

    /// Counts the wrong responses of a phase without figures of its own for the first repetition.
    mutating func add(_ wrong: WrongAnswers, of phase: String) {
        guard wrong.count > 0 else { return }
        measurement.repetitions[0].wrong += wrong.count
        note("in \(phase), \(wrong.text)")
    }

    /// Adds a remark for the reader.
    mutating func note(_ text: String) {
        if !measurement.notes.contains(text) { measurement.notes.append(text) }
    }

    /// The distribution as HdrHistogram's own tools read it (.hgrm), in microseconds.
    package func hgrm() -> String { PercentileDistribution(latencies).hgrm(unit: 1_000) }
}
