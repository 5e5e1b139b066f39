import Arguments

/// The hidden option `--time-scale`, with which `hearsay experiment` shortens the timeouts that no setting reaches.
struct TimeScale: ExpressibleByArgument {
    /// How many times faster than real time the experiment runs, 1 to 100.
    let factor: Int

    static let expectation = "use a whole number from 1 to 100"

    init?(argument: String) {
        guard let factor = Int(argument), (1...100).contains(factor) else { return nil }
        self.factor = factor
    }
}
