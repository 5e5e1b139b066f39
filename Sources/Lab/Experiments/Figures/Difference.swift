/// By how much one side exceeds another on average. Every comparison of arms or results uses this method.
///
/// Runs with the same seed meet the same fault at the same moment, so the interval is Student's t interval of their differences. If the
/// sides have different seeds, it is Welch's interval. If one side has more runs of the same seeds, its further runs are left out.
package struct Difference: Hashable, Sendable {
    /// One value for each run; nil if the run has none.
    typealias Sample = [(seed: UInt64, value: FigureValue?)]

    /// Fewer runs too often agree by chance, which would give an interval without width.
    package static let minimumRuns = 5

    private let figure: Figure
    package let isPaired: Bool
    /// In the figure's unit; negative if the side has less than the baseline.
    package let size: Double
    /// The 95 % confidence interval; nil if a side has fewer than `minimumRuns`.
    package let interval: ClosedRange<Double>?

    /// Nil if a run has no value, or only a lower bound.
    init?(_ figure: Figure, _ side: Sample, from baseline: Sample) {
        let (own, others) = (side.compactMap { $0.value?.exact }, baseline.compactMap { $0.value?.exact })
        guard own.count == side.count, others.count == baseline.count, !own.isEmpty, !others.isEmpty else { return nil }
        self.figure = figure
        isPaired = zip(side, baseline).allSatisfy { $0.seed == $1.seed }
        let means = (isPaired ? [zip(own, others).map { $0 - $1 }] : [own, others.map { -$0 }]).map(Mean.init)
        size = means.reduce(0) { $0 + $1.value }
        let variance = means.reduce(0) { $0 + $1.variance }
        let freedom = variance * variance / means.reduce(0) { $0 + $1.variance * $1.variance / $1.freedom }
        let reach = variance > 0 ? Self.student(freedom) * variance.squareRoot() : 0
        interval = min(own.count, others.count) < Self.minimumRuns ? nil : size - reach...size + reach
    }

    /// Whether the interval, as it is printed, excludes 0; nil without an interval.
    package var isMoreThanChance: Bool? {
        interval.map { signed($0.lowerBound).hasPrefix("+") || signed($0.upperBound).hasPrefix("-") }
    }

    /// `-78 s (-85 s to -70 s)`.
    package var text: String {
        signed(size) + (interval.map { " (\(signed($0.lowerBound)) to \(signed($0.upperBound)))" } ?? "")
    }

    /// `The mean difference, -78 s (-85 s to -70 s), is more than chance.`
    var sentence: String {
        "The mean difference, \(text), \(isMoreThanChance == true ? "is more than" : "may be") chance."
    }

    private func signed(_ value: Double) -> String {
        let text = figure.text(abs(value))
        return text.contains { ("1"..."9").contains($0) } ? (value < 0 ? "-" : "+") + text : figure.text(0)
    }

    /// The 97.5th percentile of Student's t distribution by Fisher's series, which is within 0.001 from 4 degrees of freedom on.
    private static func student(_ freedom: Double) -> Double {
        [1.589534, 2.555850, 2.822499, 2.372272, 1.959964].reduce(0) { $0 / freedom + $1 }
    }

    /// The mean of a sample, with the variance of that mean and its degrees of freedom.
    private struct Mean {
        let value: Double, variance: Double, freedom: Double

        init(_ sample: [Double]) {
            let count = Double(sample.count)
            let mean = sample.reduce(0, +) / count
            (value, freedom) = (mean, max(1, count - 1))
            variance = sample.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / freedom / count
        }
    }
}
