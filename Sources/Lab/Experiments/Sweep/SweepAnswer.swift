import ClusterConfiguration
import TerminalText

/// The answer of a sweep: at which levels a figure is lowest and highest in each arm, and whether that is more than chance.
package struct SweepAnswer {
    /// At most two: those of the scenario's `answer`, or else the first main figure that changes.
    package let figures: [Figure]
    private let sweep: Sweep

    /// So many levels of a tie are named. The table has all.
    private static let tieLimit = 3

    package init(_ sweep: Sweep, of scenario: Scenario) {
        self.sweep = sweep
        guard scenario.answer.isEmpty else {
            figures = scenario.answer
            return
        }
        let (main, changing) = (sweep.mainFigures(of: scenario), sweep.changingFigures)
        figures = Array((main.filter(changing.contains) + main).prefix(1))
    }

    /// A sentence for each arm. Arms with the same findings share one.
    package func paragraphs(of figure: Figure) -> [String] { sentences(of: figure).map(\.text) }

    /// The clearest of all sentences, and the ranking that it describes; nil if nothing has a value.
    var lead: (text: String, ranking: LevelRanking)? {
        figures.flatMap(sentences).max { $0.ranking.clarity < $1.ranking.clarity }
    }

    /// For each arm and level: the arm, the level, its median, and its place.
    func rankingRows(of figure: Figure) -> [[String]] {
        sweep.arms.compactMap { LevelRanking(figure, in: $0, of: sweep) }.flatMap { ranking in
            let best = ranking.lowest.count > 1 ? "tied for lowest" : "lowest"
            return ranking.levels.map { level in
                let place = level.excess.map {
                    "\($0.by.map { figure.withoutUnit($0.text) + " " } ?? "")above \(sweep.name(of: $0.over))"
                }
                return [ranking.arm.rawValue, sweep.name(of: level.point), figure.words(level.median), place ?? best]
            }
        }
    }

    private func sentences(of figure: Figure) -> [(text: String, ranking: LevelRanking)] {
        let all = sweep.arms.compactMap { LevelRanking(figure, in: $0, of: sweep) }.map {
            (text: findings($0), ranking: $0)
        }
        var seen: Set<String> = []
        return all.filter { seen.insert($0.text).inserted }.map { text, ranking in
            let arms = all.filter { $0.text == text }.map(\.ranking.arm.rawValue)
            return ("\(figure.subject) in \(enumeration(arms)) \(text)", ranking)
        }
    }

    /// A sentence if the runs are too few for an interval, and otherwise none.
    package var doubts: [String] {
        guard sweep.runs < Difference.minimumRuns else { return [] }
        return [
            "With \(counted(sweep.runs, "run")) at each point, a difference may be chance; --runs 10 shows whether it is."
        ]
    }

    /// What follows the figure and the arm.
    private func findings(_ ranking: LevelRanking) -> String {
        func medians(_ levels: [LevelRanking.Level]) -> String {
            let (least, most) = (
                ranking.figure.words(levels[0].median), ranking.figure.words(levels[levels.count - 1].median)
            )
            return least == most ? "median \(least)" : "medians from \(least) to \(most)"
        }
        let (levels, lowest) = (ranking.levels, ranking.lowest)
        guard let highest = ranking.highest, !lowest.isEmpty else {
            let scope = levels.count == sweep.points.count ? "all levels" : "all levels that have a value"
            return "was a tie between \(scope) (\(medians(levels)))."
        }
        guard !levels[0].median.isLowerBound else {
            return "cannot be ranked, because runs ended too soon; raise duration."
        }
        let names = lowest.prefix(Self.tieLimit).map { sweep.name(of: $0.point) }
        let rest = lowest.count > names.count ? ["\(lowest.count - names.count) more"] : []
        // The name of a point on several axes has commas.
        let tie = sweep.axes.count > 1 ? (names + rest).joined(separator: " / ") : enumeration(names + rest)
        return
            "was lowest \(lowest.count > 1 ? "in a tie between" : "with") \(tie) (\(medians(lowest))), and highest with "
            + "\(sweep.name(of: highest.point)) (\(ranking.figure.words(highest.median)))."
    }
}
