/// One figure beside its goal.
package struct LimitFigure: Codable, Sendable {
    /// What was measured.
    package var name: String
    /// Of the value: `µs`, `ratio`, `B`.
    package var unit: String
    /// Of each repetition.
    package var value: Spread
    /// For a percentile, that of all requests together. Older files do not have it.
    package var overall: Double?
    /// The lowest and the highest possible value, if the measurement gave no single one. Older files do not have it.
    private var range: [Double]?
    /// Nil: only shown.
    package var goal: Goal?
    /// What else one wants to know of it.
    package var detail: String
    /// Whether the brokers answered probes; nil for a figure without a server, and in older files.
    package var probes: ProbeAnswers? = .notListening

    /// A bound.
    package struct Goal: Hashable, Codable, Sendable {
        /// The bound itself is allowed.
        package var limit: Double
        /// Whether the value must not be below (or not above) it.
        package var isAtLeast: Bool
    }

    /// A figure that is only shown.
    package init(_ name: String, _ value: Spread, _ unit: String, detail: String = "") {
        self.name = name
        self.value = value
        self.unit = unit
        self.detail = detail
    }

    /// A percentile of latencies, in milliseconds.
    package init(_ name: String, _ percentile: Percentile, detail: String = "") {
        self.init(name, percentile.repetitions, "ms", detail: detail)
        overall = percentile.overall
    }

    /// What is shown and held against the goal: a percentile of all requests, or else the median of the repetitions.
    package var result: Double { overall ?? value.median }

    /// Nil if the measurement gave a single value.
    var bounds: Bounds? {
        get { range.flatMap { $0.count == 2 ? Bounds(low: $0[0], high: $0[1]) : nil } }
        set { range = newValue.flatMap { $0.low == $0.high ? nil : [$0.low, $0.high] } }
    }

    /// Whether it is a percentile from an older file, which has only the value of each repetition. Only its name shows that.
    var lacksOverall: Bool {
        overall == nil && value.values.count > 1
            && (name.hasPrefix("p99 of ")
                || [", median", ", p99", "slowest lookup meanwhile"].contains(where: name.hasSuffix))
    }

    /// The same with a lower bound.
    package func atLeast(_ limit: Double) -> LimitFigure { bounded(Goal(limit: limit, isAtLeast: true)) }
    /// The same with an upper bound.
    package func atMost(_ limit: Double) -> LimitFigure { bounded(Goal(limit: limit, isAtLeast: false)) }

    /// The same for a measurement to which the project's own goals do not apply.
    package var withoutGoal: LimitFigure { bounded(nil) }

    private func bounded(_ goal: Goal?) -> LimitFigure {
        var figure = self
        figure.goal = goal
        return figure
    }

    /// Nil without a goal.
    package var isReached: Bool? {
        goal.map { $0.isAtLeast ? result >= $0.limit : result <= $0.limit }
    }
}

extension LimitFigure {
    /// The number of wrong responses with their reasons, for `detail`.
    static func wrongText(_ count: Int, reasons: [String]) -> String {
        "\(count) WRONG: " + reasons.distinct.joined(separator: "; ")
    }

    /// Whether `detail` has that text. Files of all releases record wrong responses in this way.
    var hasWrongAnswers: Bool { detail.contains(" WRONG") }

    /// For people: verdict, value with its spread, goal, and what else one wants to know on a line of its own.
    package var line: String {
        let verdict = isReached.map { $0 ? "reached " : "MISSED  " } ?? "        "
        let bound = goal.map { ", \($0.isAtLeast ? "at least" : "at most") \($0.limit.short)" } ?? ""
        let spread = value.values.count > 1 ? " (\(value.lowest.short) to \(value.highest.short))" : ""
        let text = "\(verdict)\(name): \(result.short) \(unit)\(spread)\(bound)"
        return detail.isEmpty ? text : text + "\n          " + detail
    }
}
