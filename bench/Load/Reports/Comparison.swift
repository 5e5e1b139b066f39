/// Two measurements of one workload: B to A.
public struct Comparison {
    private let first: Measurement
    private let second: Measurement

    /// A and B.
    public init(_ first: Measurement, _ second: Measurement) {
        self.first = first
        self.second = second
    }

    /// For people.
    public var lines: [String] {
        var lines = ["\(first.name), \(first.pacing)"]
        lines.append(line("answers/s", first.perSecond, second.perSecond))
        lines.append(line("server CPU µs", first.cpuMicroseconds, second.cpuMicroseconds))
        for percentile in [50.0, 99, 99.9] {
            let name = percentile == 99.9 ? "p99.9 µs" : "p\(Int(percentile)) µs"
            lines.append(Self.line(name, first.latency(percentile), second.latency(percentile)))
        }
        if let before = first.residentBytes, let after = second.residentBytes {
            lines.append(
                line("resident MiB", Spread([Double(before) / 1_048_576]), Spread([Double(after) / 1_048_576])))
        }
        if first.wrong + second.wrong > 0 { lines.append("  WRONG answers: A \(first.wrong), B \(second.wrong)") }
        lines += first.reasons.map { "    A: \($0)" } + second.reasons.map { "    B: \($0)" }
        return lines
    }

    private func line(_ name: String, _ left: Spread, _ right: Spread) -> String {
        Comparison.line(name, left, right)
    }

    /// `name: A 1.0, B 2.0, B/A 2.00 (1.95 to 2.05)`; whether the spreads overlap.
    private static func line(_ name: String, _ left: Spread, _ right: Spread) -> String {
        line(name, left, right, shown: (left.median, right.median, Spread.ratios(right, to: left).median))
    }

    /// The same with the percentiles of all requests, and their ratio. The range is still that of the repetitions' ratios.
    private static func line(_ name: String, _ left: Percentile, _ right: Percentile) -> String {
        line(
            name, left.repetitions, right.repetitions,
            shown: (left.overall, right.overall, right.overall / left.overall))
    }

    private static func line(
        _ name: String, _ left: Spread, _ right: Spread, shown: (a: Double, b: Double, ratio: Double)
    ) -> String {
        guard !left.values.isEmpty, !right.values.isEmpty else { return "  \(name): not in both" }
        let ratio = Spread.ratios(right, to: left)
        let isSure = left.highest < right.lowest || right.highest < left.lowest
        let spread = ratio.values.count > 1 ? " (\(ratio.lowest.decimals(2)) to \(ratio.highest.decimals(2)))" : ""
        let doubt = isSure || ratio.values.count < 2 ? "" : ", spreads overlap"
        return "  \(name): A \(shown.a.short), B \(shown.b.short), B/A \(shown.ratio.decimals(2))\(spread)\(doubt)"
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
        guard first.overall != nil || second.overall != nil else {
            return [line(first.unit, first.value, second.value)] + details
        }
        let percentiles = [first, second].map { Percentile(overall: $0.result, repetitions: $0.value) }
        return [line(first.unit, percentiles[0], percentiles[1])] + details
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
    /// Line by line: what both files have, then what only one has.
    public func compared(with other: Report) -> [String] {
        var lines: [String] = []
        var others = other.measurements
        for measurement in measurements {
            if let index = others.firstIndex(where: { $0.name == measurement.name && $0.loop == measurement.loop }) {
                let second = others.remove(at: index)
                lines += Comparison(measurement, second).lines
                if measurement.loop == "open", measurement.pace != second.pace {
                    lines.append("  at DIFFERENT rates: B at \(second.pace.short)/s")
                }
            } else {
                lines.append("\(measurement.name): only in A")
            }
        }
        lines += others.map { "\($0.name): only in B" }
        for figure in figures {
            guard let second = other.figures.first(where: { $0.name == figure.name }) else {
                lines.append("\(figure.name): only in A")
                continue
            }
            lines.append("\(figure.name)")
            lines += Comparison.lines(figure, second)
        }
        lines += other.figures.filter { new in !figures.contains { $0.name == new.name } }.map {
            "\($0.name): only in B"
        }
        return lines
    }
}
