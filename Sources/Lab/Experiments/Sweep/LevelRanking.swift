/// Which levels of a sweep have the lowest value of a figure in one arm. The page's sentence and its table both come from here.
///
/// As among arms, a level is lowest if it exceeds no other by more than chance. With too few runs for that, the medians decide.
struct LevelRanking {
    struct Level {
        let point: [Scenario.Setting]
        let median: FigureValue
        /// The lower level that it exceeds most; nil if it is one of the lowest.
        var excess: (over: [Scenario.Setting], by: Difference?)?
    }

    /// Each level is compared with so many of the lowest, and with those of `Sweep.levelTables`. All pairs would be too many.
    private static let rivalLimit = 12

    let figure: Figure
    let arm: Arm
    /// By their medians, the lowest first. There is at least one.
    private(set) var levels: [Level]

    var lowest: [Level] { levels.filter { $0.excess == nil } }
    var highest: Level? { levels.last { $0.excess != nil } }

    /// How clear the result is, from 0 to 1: the share of the highest median that the lowest level saves, divided among the ties.
    var clarity: Double {
        guard let most = highest?.median.number, most > 0, let least = lowest.first?.median, !least.isLowerBound else {
            return 0
        }
        return (1 - least.number / most) / Double(lowest.count)
    }

    /// Nil if the arm has no value of the figure.
    init?(_ figure: Figure, in arm: Arm, of sweep: Sweep) {
        let ranked = sweep.points.compactMap { point in
            sweep.distribution(of: figure, in: arm, at: point).value(at: 0.5).map { Level(point: point, median: $0) }
        }.sorted { $0.median.number < $1.median.number }
        guard let first = ranked.first else { return nil }
        (self.figure, self.arm, levels) = (figure, arm, ranked)
        var rivals = Dictionary(
            uniqueKeysWithValues: ranked.map { ($0.point, ranked.prefix(Self.rivalLimit).map(\.point)) })
        for (point, baseline) in sweep.axes.indices.flatMap(sweep.pairs(alongAxis:)) {
            rivals[point]?.append(baseline)
            rivals[baseline]?.append(point)
        }
        for (index, level) in ranked.enumerated() {
            func difference(from other: [Scenario.Setting]) -> Difference? {
                sweep.difference(of: figure, in: arm, at: level.point, from: other)
            }
            let clear = rivals[level.point, default: []].compactMap { other in
                difference(from: other).flatMap {
                    $0.size > 0 && $0.isMoreThanChance == true ? (over: other, by: $0) : nil
                }
            }
            if let largest = clear.max(by: { $0.by.size < $1.by.size }) {
                levels[index].excess = (largest.over, largest.by)
            } else if difference(from: first.point)?.interval == nil,
                figure.words(level.median) != figure.words(first.median)
            {
                levels[index].excess = (first.point, difference(from: first.point))
            }
        }
    }
}
