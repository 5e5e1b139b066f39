import Glibc

/// Compares two arms run by run. All arms of a run have the same seed, so they meet the same fault at the same moment.
struct PairedRuns {
    /// The runs in which the second arm had less than the first, and more.
    private(set) var less = 0, more = 0

    /// Values that a report would print alike count as equal. A run without a value counts as endless.
    init(_ figure: Figure, _ pairs: [(first: Double?, second: Double?)]) {
        for (first, second) in pairs where figure.text(first) != figure.text(second) {
            if second ?? .infinity < first ?? .infinity { less += 1 } else { more += 1 }
        }
    }

    /// The two-sided sign test at 5 %, which takes at least six runs that differ.
    var isMoreThanChance: Bool {
        let count = less + more
        // Logarithms, because 2 to the power of 10,000 runs is no Double.
        var (term, tail) = (-Double(count) * log(2), 0.0)
        for index in 0...min(less, more) {
            tail += exp(term)
            term += log(Double(count - index) / Double(index + 1))
        }
        return 2 * tail <= 0.05
    }
}
