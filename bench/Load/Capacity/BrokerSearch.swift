/// Searches for the largest number of brokers that passes a trial. It does not run the trials.
///
/// The search steps up or down from an estimate until one number has passed and a larger one has failed. Then it bisects between them.
struct BrokerSearch {
    /// The largest number that passed; 0 if none has.
    private(set) var passed = 0
    /// The number to try next; nil when the search is over.
    private(set) var next: Int?
    private var failed: Int?
    private var step = 1.25
    private let minimum: Int

    /// The search ends when the failed number is at most this multiple of the passed one. Runs differ by more than that.
    private static let precision = 1.07
    /// The largest step up is small, because an overloaded server must queue every heartbeat that it cannot handle.
    private static let largestStep = (up: 1.5, down: 4.0)

    /// Starts at `estimate`, and never tries fewer than `minimum` brokers.
    init(estimate: Double, minimum: Int) {
        self.minimum = minimum
        next = max(minimum, Self.rounded(estimate))
    }

    /// Records the result of the trial with `next` brokers.
    mutating func record(hasPassed: Bool) {
        guard let tried = next else { return }
        if hasPassed { passed = tried } else { failed = tried }
        next = candidate
        step = min(step * step, Self.largestStep.down)
    }

    private var candidate: Int? {
        let low = Double(passed)
        guard let failed else { return max(passed + 1, Self.rounded(low * min(step, Self.largestStep.up))) }
        let high = Double(failed)
        guard passed > 0 else { return failed > minimum ? max(minimum, Self.rounded(high / step)) : nil }
        guard high > low * Self.precision, failed > passed + 1 else { return nil }
        return max(passed + 1, Self.rounded((low * high).squareRoot()))
    }

    /// Rounds down to three significant digits, so that a result does not look more precise than it is.
    static func rounded(_ value: Double) -> Int {
        var unit = 1
        while Int(value) / unit >= 1_000 { unit *= 10 }
        return Int(value) / unit * unit
    }
}
