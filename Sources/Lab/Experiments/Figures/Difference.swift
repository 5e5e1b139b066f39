/// By how much the runs of one side exceed those of another.
///
/// The size is the Hodges-Lehmann estimate: the median of the differences between all pairs of runs. The interval belongs to the
/// rank test of `Distribution.differs`.
public struct Difference: Hashable, Sendable {
    /// In the figure's unit; negative if the side has less than the baseline.
    public var size: Double
    /// The 99 % confidence interval; nil if a side has fewer than five runs.
    public var interval: ClosedRange<Double>?

    /// Nil if a run has no value.
    public init?(_ side: Distribution, from baseline: Distribution) {
        guard [side, baseline].allSatisfy({ $0.count > 0 && $0.values.count == $0.count }) else { return nil }
        let pairs = side.count * baseline.count
        func ranked(_ rank: Int) -> Double { Self.difference(ranked: rank, side.values, baseline.values) }
        size = (ranked((pairs + 1) / 2) + ranked(pairs / 2 + 1)) / 2
        guard min(side.count, baseline.count) >= 5 else { return }
        let deviation = (Double(pairs) * Double(side.count + baseline.count + 1) / 12).squareRoot()
        let rank = max(1, Int(Double(pairs) / 2 - 2.576 * deviation))
        interval = ranked(rank)...ranked(pairs + 1 - rank)
    }

    /// `-78 s (-85 s to -70 s)`.
    public func text(_ figure: Figure) -> String {
        func signed(_ value: Double) -> String {
            let text = figure.text(abs(value))
            guard text.contains(where: { ("1"..."9").contains($0) }) else { return figure.text(0) }
            return (value < 0 ? "-" : "+") + text
        }
        return signed(size) + (interval.map { " (\(signed($0.lowerBound)) to \(signed($0.upperBound)))" } ?? "")
    }

    /// The pairwise difference of this rank, from 1. It bisects, because 10,000 runs on each side make too many pairs to sort.
    private static func difference(ranked rank: Int, _ side: [Double], _ baseline: [Double]) -> Double {
        var (low, high) = (side[0] - baseline[baseline.count - 1], side[side.count - 1] - baseline[0])
        while low < high {
            // The midpoint of two neighbouring numbers may round up to the higher one.
            let middle = min(low / 2 + high / 2, high.nextDown)
            var (count, first, below, above) = (0, 0, low, high)
            for value in side {
                while first < baseline.count, value - baseline[first] > middle { first += 1 }
                count += baseline.count - first
                if first < baseline.count { below = max(below, value - baseline[first]) }
                if first > 0 { above = min(above, value - baseline[first - 1]) }
            }
            if count >= rank { high = below } else { low = above }
        }
        return low
    }
}
