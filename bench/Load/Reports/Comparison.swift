/// Two measurements of one workload: B to A.
package struct Comparison {
    private let first: Measurement
    private let second: Measurement
    private let isPaired: Bool

    /// A and B.
    ///
    /// - Parameter isPaired: whether their repetitions alternated, so that each of A belongs to one of B.
    package init(_ first: Measurement, _ second: Measurement, isPaired: Bool = false) {
        self.isPaired = isPaired
        self.first = first
        self.second = second
    }

    /// For people.
    package var lines: [String] {
        var lines = ["\(first.name), \(first.pacing)"]
        if second.name != first.name { lines.append("  with a DIFFERENT workload in B: \(second.name)") }
        if let left = first.throughput, let right = second.throughput {
            lines.append(line(first.loop == "open" ? "capacity, answers/s" : "answers/s", left, right))
        } else {
            lines.append(line("answers/s at the offered rate", first.perSecond, second.perSecond))
        }
        lines.append(line("server CPU µs", first.cpuMicroseconds, second.cpuMicroseconds))
        for percentile in [50.0, 99, 99.9] {
            let name = percentile == 99.9 ? "p99.9 µs" : "p\(Int(percentile)) µs"
            lines.append(Self.line(name, first.latency(percentile), second.latency(percentile), isPaired: isPaired))
        }
        // At one rate for both, this is what a server costs its host.
        if isPaired, first.loop == "open", !first.cpuMicroseconds.values.isEmpty, !second.cpuMicroseconds.values.isEmpty
        {
            lines.append(line("server CPU ms/s", first.cpuMillisecondsPerSecond, second.cpuMillisecondsPerSecond))
        }
        if let before = first.residentBytes, let after = second.residentBytes {
            lines.append(
                line("resident MiB", Spread([Double(before) / 1_048_576]), Spread([Double(after) / 1_048_576])))
        }
        lines += Self.lines(probes: first.probes, second.probes)
        for (label, side) in [("A", first), ("B", second)] {
            if side.isGeneratorLimited {
                lines.append("  \(label): \(GeneratorLoad.warning), so the true ratio may differ")
            }
            let doubts = [WarmUp.warning, WarmUp.roundsWarning, CPUQuota.warning]
            lines += side.notes.filter { doubts.contains(where: $0.hasPrefix) }.map { "  \(label): \($0)" }
            if side.isSaturated {
                lines.append("  \(label): saturated, so its latency only reflects the length of the run")
            }
        }
        if first.wrong + second.wrong > 0 { lines.append("  WRONG answers: A \(first.wrong), B \(second.wrong)") }
        lines += first.reasons.map { "    A: \($0)" } + second.reasons.map { "    B: \($0)" }
        return lines
    }

    private func line(_ name: String, _ left: Spread, _ right: Spread) -> String {
        Comparison.line(name, left, right, shown: (left.median, right.median), isPaired: isPaired)
    }

    /// Shows the percentiles of all requests. The range is still that of the repetitions.
    private static func line(_ name: String, _ left: Percentile, _ right: Percentile, isPaired: Bool) -> String {
        line(name, left.repetitions, right.repetitions, shown: (left.overall, right.overall), isPaired: isPaired)
    }

    /// `name: A 1.0, B 2.0, B/A 2.00 (1.95 to 2.05)`, and whether the spreads overlap.
    ///
    /// The range is that of the pairs' ratios. Without pairs, it covers any repetition of B against any of A.
    private static func line(
        _ name: String, _ left: Spread, _ right: Spread, shown: (a: Double, b: Double), isPaired: Bool
    ) -> String {
        guard !left.values.isEmpty, !right.values.isEmpty else { return "  \(name): not in both" }
        let text = "  \(name): A \(shown.a.short), B \(shown.b.short), B/A \((shown.b / shown.a).decimals(2))"
        guard left.values.count > 1 || right.values.count > 1 else { return text }
        let range =
            isPaired
            ? Spread.ratios(right, to: left) : Spread([right.lowest / left.highest, right.highest / left.lowest])
        let isSure = left.highest < right.lowest || right.highest < left.lowest
        return
            "\(text) (\(range.lowest.decimals(2)) to \(range.highest.decimals(2)))\(isSure ? "" : ", spreads overlap")"
    }

    /// Whether the brokers of A and B answered probes.
    static func lines(probes first: ProbeAnswers?, _ second: ProbeAnswers?) -> [String] {
        let (a, b) = ((first ?? .notListening).text, (second ?? .notListening).text)
        return a == b ? ["  A and B: \(a)"] : ["  A: \(a)", "  B: \(b)"]
    }

    /// The values of one figure in A and B, and their details.
    static func lines(_ first: LimitFigure, _ second: LimitFigure) -> [String] {
        let details = [("A", first), ("B", second)].flatMap { label, figure in
            notes(of: figure).map { "    \(label): \($0)" }
        }
        if first.lacksOverall || second.lacksOverall {
            let values = [first, second].map {
                $0.lacksOverall ? "\($0.value.lowest.short) to \($0.value.highest.short)" : $0.result.short
            }
            return ["  \(first.unit): A \(values[0]), B \(values[1])"] + details
        }
        if first.bounds != nil || second.bounds != nil {
            let bounds = [first, second].map { $0.bounds ?? Bounds(low: $0.result, high: $0.result) }
            let ratio = bounds[1].divided(by: bounds[0])
            return ["  \(first.unit): A \(bounds[0].text), B \(bounds[1].text), B/A \(ratio.text)"] + details
        }
        let shown = (first.result, second.result)
        return [line(first.unit, first.value, second.value, shown: shown, isPaired: false)] + details
    }

    private static func notes(of figure: LimitFigure) -> [String] {
        guard figure.lacksOverall else { return figure.detail.isEmpty ? [] : [figure.detail] }
        let range = "this older file has only the value of each repetition; that of all requests is in this range"
        // The detail of a storm begins with a p99.
        let detail = (figure.detail.hasPrefix("p99 ") ? "median of the repetitions' " : "") + figure.detail
        return [range, detail].filter { !$0.isEmpty }
    }
}

extension Report {
    /// Whether `compared` finds a pair of measurements or figures.
    package func hasAnythingInCommon(with other: Report) -> Bool {
        measurements.contains { one in other.measurements.contains { matches(one, $0, of: other) } }
            || !Set(figures.map(\.name)).isDisjoint(with: other.figures.map(\.name))
    }

    /// Files with one workload each are compared even if those differ, such as a plain and a compressed one.
    private func matches(_ first: Measurement, _ second: Measurement, of other: Report) -> Bool {
        first.loop == second.loop
            && (first.name == second.name || measurements.count == 1 && other.measurements.count == 1)
    }

    /// Line by line: what both files have, then what only one has.
    package func compared(with other: Report) -> [String] {
        var lines: [String] = []
        var others = other.measurements
        for measurement in measurements {
            if let index = others.firstIndex(where: { matches(measurement, $0, of: other) }) {
                let second = others.remove(at: index)
                lines += Comparison(measurement, second).lines
                if measurement.loop == "open", measurement.pace != second.pace {
                    lines.append("  at DIFFERENT rates: B at \(second.pace.short)/s")
                } else if measurement.pace != second.pace {
                    lines.append("  at DIFFERENT depths: B in a \(second.pacing)")
                }
            } else {
                lines.append("\(measurement.name): only in A")
            }
        }
        lines += others.map { "\($0.name): only in B" }
        let (figures, otherFigures) = (figures.map(CapacityResult.asRate), other.figures.map(CapacityResult.asRate))
        for figure in figures {
            guard let second = otherFigures.first(where: { $0.name == figure.name }) else {
                lines.append("\(figure.name): only in A")
                continue
            }
            lines.append("\(figure.name)")
            lines += Comparison.lines(figure, second)
            if figure.probes != nil || second.probes != nil {
                lines += Comparison.lines(probes: figure.probes, second.probes)
            }
        }
        lines += otherFigures.filter { new in !figures.contains { $0.name == new.name } }.map {
            "\($0.name): only in B"
        }
        return lines
    }
}
