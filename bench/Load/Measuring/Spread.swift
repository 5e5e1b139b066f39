/// Values of repetitions: their middle and how far they lie apart.
package struct Spread: Hashable, Codable, Sendable {
    /// As they were measured.
    package var values: [Double]

    /// Keeps values in their order.
    package init(_ values: [Double]) { self.values = values }

    /// The middle one; of an even number the mean of the two in the middle; NaN of none.
    package var median: Double {
        let sorted = values.sorted()
        guard let last = sorted.last else { return .nan }
        let middle = sorted.count / 2
        return sorted.count % 2 == 1
            ? sorted[middle] : (sorted[middle - 1] + (sorted.count > 1 ? sorted[middle] : last)) / 2
    }

    /// The smallest.
    package var lowest: Double { values.min() ?? .nan }
    /// The largest.
    package var highest: Double { values.max() ?? .nan }

    /// Ratios pair by pair: what ran next to each other is compared with each other.
    package static func ratios(_ left: Spread, to right: Spread) -> Spread {
        Spread(zip(left.values, right.values).map { $0 / $1 })
    }
}
