/// One figure of a run on real processes, held against many simulated runs of the same scenario.
///
/// A live run is one more draw of the moment, so it must lie within what the simulated ones span, give or take `allowance`.
package struct Agreement: Hashable, Sendable {
    /// Which.
    package var figure: Figure
    /// Where.
    package var arm: Arm
    /// Nil if the run has no value. A lower bound counts as the value.
    package var live: Double?
    /// Of all runs.
    package var simulated: Distribution

    /// What the bounds are, for people.
    package static let bounds = "within the range of the simulated runs, with a tolerance of 10 % plus 3 units"

    /// Latencies are those of this machine, and virtual time has no processor that could be busy.
    private static let unjudged: Set<Figure> = [.sendLatencyMedian, .sendLatencyP99]

    private static func allowance(_ value: Double) -> Double { value / 10 + 3 }

    /// For each arm of the live run, the figures that either has.
    package static func all(live: ExperimentResult, simulated: ExperimentResult) -> [Agreement] {
        live.arms.flatMap { arm in
            Figure.allCases.filter { !unjudged.contains($0) }.map {
                Agreement(
                    figure: $0, arm: arm.arm, live: arm.values[$0]?.number,
                    simulated: simulated.distribution(of: $0, in: arm.arm))
            }
        }.filter { $0.live != nil || $0.simulated.quantile(0) != nil }
    }

    /// Whether it is within the bounds.
    package var holds: Bool {
        guard let live else { return simulated.worst == nil }
        guard let least = simulated.quantile(0) else { return false }
        let most = simulated.value(at: 1)?.exact ?? .infinity
        return live >= least - Self.allowance(least) && live <= most + Self.allowance(most)
    }
}
