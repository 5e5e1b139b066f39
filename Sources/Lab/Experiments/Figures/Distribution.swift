/// What several runs measured of one thing. A run without a value (never noticed, never converged) counts as endless.
public struct Distribution: Hashable, Sendable {
    /// In ascending order; what is endless is missing.
    let values: [Double]
    /// Runs, the endless ones included.
    public let count: Int

    /// One value a run.
    public init(_ values: some Sequence<Double?>) {
        let all = Array(values)
        count = all.count
        self.values = all.compactMap(\.self).sorted()
    }

    /// The smallest value that this share of all does not exceed (nearest rank); nil when that is endless, or nothing was measured.
    public func quantile(_ share: Double) -> Double? {
        let rank = max(1, Int((share * Double(count)).rounded(.up)))
        return rank <= values.count ? values[rank - 1] : nil
    }

    /// Half of all are not above it.
    public var median: Double? { quantile(0.5) }

    /// The largest.
    public var worst: Double? { quantile(1) }

    /// Whether they can hardly be two draws of one and the same: Mann and Whitney's rank test, at 1 %. Nil where one has less than
    /// five runs.
    public func differs(from other: Distribution) -> Bool? {
        guard min(count, other.count) >= 5 else { return nil }
        let own = values + Array(repeating: .infinity, count: count - values.count)
        let others = other.values + Array(repeating: .infinity, count: other.count - other.values.count)
        let all = (own.map { ($0, true) } + others.map { ($0, false) }).sorted { $0.0 < $1.0 }
        // Equal values share the mean of their ranks.
        var (rankSum, ties, start) = (0.0, 0.0, 0)
        while start < all.count {
            let end = all[start...].firstIndex { $0.0 != all[start].0 } ?? all.count
            rankSum += Double(all[start..<end].count(where: \.1)) * Double(start + end + 1) / 2
            let size = Double(end - start)
            ties += size * size * size - size
            start = end
        }
        let (first, second, sum) = (Double(count), Double(other.count), Double(all.count))
        let distance = rankSum - first * (sum + 1) / 2
        let variance = first * second / 12 * (sum + 1 - ties / (sum * (sum - 1)))
        return distance * distance > 2.576 * 2.576 * variance
    }
}
