import Basics

/// One percentile of the latencies of several repetitions.
///
/// The median of the repetitions' own percentiles is never the result, because it hides a pause in one of them.
package struct Percentile {
    /// That of all requests together. It lies within the range of `repetitions`.
    package var overall: Double
    /// That of each repetition by itself.
    package var repetitions: Spread

    /// The same in a unit that is so many times larger.
    func divided(by divisor: Double) -> Percentile {
        Percentile(overall: overall / divisor, repetitions: Spread(repetitions.values.map { $0 / divisor }))
    }
}

extension Percentile {
    /// In milliseconds.
    ///
    /// - Parameters:
    ///   - percentile: 0 to 100.
    ///   - histograms: the nanoseconds of each repetition.
    init(_ percentile: Double, of histograms: [Histogram]) {
        func milliseconds(_ histogram: Histogram) -> Double { Double(histogram.quantile(percentile / 100)) / 1e6 }
        overall = milliseconds(histograms.reduce(into: Histogram()) { $0.add($1) })
        repetitions = Spread(histograms.map(milliseconds))
    }
}
