/// What several runs measured of one thing. A run that ended too soon counts with its lower bound, and one without a value as endless.
package struct Distribution: Hashable, Sendable {
    /// In ascending order, with the lower bounds; what is endless is missing.
    let values: [Double]
    /// The same without the lower bounds.
    private let exactValues: [Double]
    /// Runs, the endless ones included.
    package let count: Int

    /// One value a run.
    package init(_ values: some Sequence<Double?>) { self.init(of: values.map { $0.map { FigureValue(number: $0) } }) }

    init(of runs: [FigureValue?]) {
        count = runs.count
        values = runs.compactMap { $0?.number }.sorted()
        exactValues = runs.compactMap { $0?.exact }.sorted()
    }

    /// The smallest value that this share of all does not exceed (nearest rank), except that 0.5 gives the median. Nil when that is
    /// endless, or nothing was measured.
    package func quantile(_ share: Double) -> Double? { quantile(share, of: values) }

    /// The quantile. It is a lower bound if it would be higher had the runs that ended too soon gone on for ever.
    package func value(at share: Double) -> FigureValue? {
        quantile(share).map { FigureValue(number: $0, isLowerBound: quantile(share, of: exactValues) != $0) }
    }

    private func quantile(_ share: Double, of values: [Double]) -> Double? {
        let rank = max(1, Int((share * Double(count)).rounded(.up)))
        let upper = share == 0.5 ? count / 2 + 1 : rank
        return upper <= values.count ? (values[rank - 1] + values[upper - 1]) / 2 : nil
    }

    /// The middle value, or the mean of the two middle ones.
    package var median: Double? { quantile(0.5) }

    /// Nil unless every run has an exact value.
    package var mean: Double? { isExact ? values.reduce(0, +) / Double(count) : nil }

    /// Whether every run has an exact value.
    var isExact: Bool { count > 0 && exactValues.count == count }

    /// The largest.
    package var worst: Double? { quantile(1) }

    /// With fewer runs, the 5th and 95th percentile say no more than the best and the worst run.
    package static let runsForPercentiles = 21

    /// The shares between which reports show the spread of so many runs, and their name.
    static func band(runs: Int) -> (low: Double, high: Double, name: String) {
        runs < runsForPercentiles ? (0, 1, "the best to the worst run") : (0.05, 0.95, "the 5th to the 95th percentile")
    }
}
