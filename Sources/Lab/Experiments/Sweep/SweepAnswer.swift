import ClusterConfiguration
import TerminalText

/// The answer of a sweep: at which levels a figure is lowest and highest in each arm, and whether that is more than chance.
package struct SweepAnswer {
    /// At most two: those of the scenario's `answer`, or else the first main figure that changes.
    package let figures: [Figure]
    private let sweep: Sweep

    /// So many levels are named as equal to the lowest. The tables have all.
    private static let rivalLimit = 3

    package init(_ sweep: Sweep, of scenario: Scenario) {
        self.sweep = sweep
        guard scenario.answer.isEmpty else {
            figures = scenario.answer
            return
        }
        let (main, changing) = (sweep.mainFigures(of: scenario), sweep.changingFigures)
        figures = Array((main.filter(changing.contains) + main).prefix(1))
    }

    /// A paragraph for each arm. Arms with the same findings share one.
    package func paragraphs(of figure: Figure) -> [String] {
        let texts = sweep.arms.map { findings(of: figure, in: $0) }
        var seen: Set<String> = []
        return texts.compactMap(\.self).filter { seen.insert($0).inserted }.map { text in
            let arms = zip(sweep.arms, texts).filter { $1 == text }.map(\.0.rawValue)
            return "\(figure.subject) in \(enumeration(arms)) \(text)"
        }
    }

    /// A sentence if the runs are too few for an interval, and otherwise none.
    package var doubts: [String] {
        guard sweep.runs < Difference.minimumRuns else { return [] }
        return [
            "With \(counted(sweep.runs, "run")) at each point, a difference may be chance; --runs 10 shows whether it is."
        ]
    }

    /// What follows the figure and the arm; nil if the arm has no value of the figure.
    private func findings(of figure: Figure, in arm: Arm) -> String? {
        let points = sweep.points
        let ranked = points.compactMap { point in
            sweep.distribution(of: figure, in: arm, at: point).value(at: 0.5).map { (point: point, median: $0) }
        }.sorted { $0.median.number < $1.median.number }
        guard let lowest = ranked.first, let highest = ranked.max(by: { $0.median.number < $1.median.number }) else {
            return nil
        }
        let (least, most) = (figure.words(lowest.median), figure.words(highest.median))
        let scope = ranked.count == points.count ? "at every level" : "at every level that has a value"
        guard least != most else { return "had a median of \(least) \(scope)." }
        guard !lowest.median.isLowerBound else {
            return "cannot be ranked, because runs ended too soon; raise duration."
        }
        func difference(_ point: [Scenario.Setting]) -> Difference? {
            sweep.difference(of: figure, in: arm, at: point, from: lowest.point)
        }
        if ranked.dropFirst().allSatisfy({ difference($0.point)?.isMoreThanChance == false }) {
            return "had medians from \(least) to \(most), and no level differs from the lowest by more than chance."
        }
        var text =
            "was lowest with \(sweep.name(of: lowest.point)) (median \(least)), and highest with "
            + "\(sweep.name(of: highest.point)) (\(most))."
        if let whole = difference(highest.point), whole.interval != nil { text += " " + whole.sentence }
        let rivals = ranked.dropFirst().filter { other in
            other.point != highest.point
                && (difference(other.point).flatMap { $0.size < 0 ? false : $0.isMoreThanChance }.map { !$0 }
                    ?? (figure.words(other.median) == least))
        }
        guard !rivals.isEmpty else { return text }
        let names = rivals.prefix(Self.rivalLimit).map { "\(sweep.name(of: $0.point)) (\(figure.words($0.median)))" }
        let rest = rivals.count > names.count ? ["\(rivals.count - names.count) more"] : []
        return text + " It may be just as low with \(enumeration(names + rest))."
    }
}
