import ClusterConfiguration

/// What the runs of one fault measured.
struct SurveyRow: Encodable {
    /// How an arm compares with the first arm. `same` needs equal means; `unknown` is too few runs to tell.
    enum Verdict: String, Encodable {
        case better, worse, both, same, unknown
    }

    /// One figure in one arm. The first arm has only a mean.
    struct Value: Encodable {
        let mean: Double
        var difference: Double?, interval: ClosedRange<Double>?, verdict: Verdict?
        /// What a reader is shown: `verdict` if the difference is large, and `same` if it is small.
        var mark: Verdict?

        /// What follows the mean. A figure that is halved or doubled has a word even if that may be chance.
        var remark: String {
            guard let mark, mark != .same, let difference else { return "" }
            let word = difference < 0 ? " better" : " worse"
            return mark != .unknown ? word : 2 * abs(difference) >= max(mean, mean - difference) ? word + "?" : ""
        }
    }

    /// A large difference is at least this share of the higher mean, and this many messages or seconds.
    private static let large = (share: 0.2, size: 3.0)
    /// Means count as equal if they differ by at most this share.
    private static let tolerance = 0.05

    let name: String, title: String, also: [String], file: String, length: String?, runs: Int
    /// The mean number of sends in a run.
    let sends: Int
    /// By arm, then figure.
    private(set) var figures: [String: [String: Value]] = [:]
    /// By arm, without the first.
    private(set) var verdicts: [String: Verdict] = [:]
    /// As `verdicts`, but only large differences count.
    private(set) var marks: [String: Verdict] = [:]
    /// `harm(in:)` of the arm that has the most.
    private(set) var harm = 0.0

    init(_ one: Survey.Case, in sweep: Sweep) {
        (name, title, also) = (one.scenario.name, one.fault.title, one.fault.also)
        let records = sweep.records(at: one.point)
        (file, length, runs) = (one.file, one.length?.text, records.count)
        sends = records.compactMap(\.sends).reduce(0, +) / max(1, runs)
        for arm in sweep.arms {
            for figure in one.scenario.clientFigures {
                figures[arm.rawValue, default: [:]][figure.rawValue] = Self.value(
                    of: figure, in: arm, at: one.point, sweep)
            }
            harm = max(harm, harm(in: arm))
            guard arm != sweep.arms[0] else { continue }
            verdicts[arm.rawValue] = verdict(of: arm, against: sweep.arms[0])
            marks[arm.rawValue] = mark(of: arm)
        }
    }

    subscript(arm: Arm, figure: Figure) -> Value? { figures[arm.rawValue]?[figure.rawValue] }

    /// A cell of a table, such as `77 (1.8%) better`.
    func text(of figure: Figure, in arm: String) -> String {
        guard let value = figures[arm]?[figure.rawValue] else { return "–" }
        let share = figure == .sendsFailed && value.mean > 0 ? " (\(shareText(value.mean, of: sends)))" : ""
        return meanText(value.mean) + share + (figure == .longestWait ? " s" : "") + value.remark
    }

    /// The mean sum of failed sends, duplicates and late messages.
    func harm(in arm: Arm) -> Double {
        Figure.ofClients.filter { $0.unit == .count }.reduce(0) { $0 + (self[arm, $1]?.mean ?? 0) }
    }

    private static func value(of figure: Figure, in arm: Arm, at point: [Scenario.Setting], _ sweep: Sweep) -> Value? {
        guard let mean = sweep.distribution(of: figure, in: arm, at: point).mean else { return nil }
        guard arm != sweep.arms[0], let difference = sweep.difference(of: figure, in: arm, at: point) else {
            return Value(mean: mean)
        }
        let verdict = difference.isMoreThanChance.map { differs -> Verdict in
            if differs { return difference.size < 0 ? .better : .worse }
            return areEqual(mean, mean - difference.size) ? .same : .unknown
        }
        let isLarge = abs(difference.size) >= max(large.size, large.share * max(mean, mean - difference.size))
        return Value(
            mean: mean, difference: difference.size, interval: difference.interval, verdict: verdict,
            mark: verdict.map { isLarge ? $0 : .same })
    }

    private func mark(of arm: Arm) -> Verdict {
        let all = Set(Figure.ofClients.compactMap { self[arm, $0]?.mark })
        if all.contains(.better) { return all.contains(.worse) ? .both : .better }
        return all.contains(.worse) ? .worse : all == [.same] ? .same : .unknown
    }

    private func verdict(of arm: Arm, against first: Arm) -> Verdict {
        let marks = Set(Figure.ofClients.compactMap { self[arm, $0]?.verdict }).intersection([.better, .worse])
        if let mark = marks.first { return marks.count > 1 ? .both : mark }
        return runs >= Difference.minimumRuns && Self.areEqual(harm(in: arm), harm(in: first)) ? .same : .unknown
    }

    private static func areEqual(_ one: Double, _ other: Double) -> Bool {
        abs(one - other) <= tolerance * max(1, one, other)
    }
}

/// Failed sends as a share of all, such as `1.8%`.
func shareText(_ failed: Double, of sends: Int) -> String {
    let percent = min(100, 100 * failed / Double(max(1, sends)))
    return percent > 0 && percent < 0.05 ? "<0.1%" : meanText(percent) + "%"
}

/// A mean as a survey prints it: with one decimal place below 10.
package func meanText(_ mean: Double) -> String {
    ReportText.number(mean < 10 ? (mean * 10).rounded() / 10 : mean.rounded())
}
