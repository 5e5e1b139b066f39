/// Holds figures against checks.
public enum Verdicts {
    /// One verdict for each check and each of its arms that was run, in their order. A figure that cannot be measured gets none.
    ///
    /// A figure without value counts as endless: it is more than any bound. A bound taken from another arm that was not
    /// run, or has no value there, is endless too, and holds for whatever has a value.
    ///
    /// - Parameter runs: at least one. A check must hold in each, or for the quantile that it names.
    public static func judge(_ runs: [[Arm: [Figure: Double]]], by scenario: Scenario) -> [Verdict] {
        scenario.checks.enumerated().flatMap { index, check in
            check.arms.filter { runs[0][$0] != nil && scenario.reasonNotMeasured(check.figure) == nil }.map { arm in
                func values(_ arm: Arm) -> Distribution { Distribution(runs.map { $0[arm]?[check.figure] }) }
                if let share = check.quantile {
                    let value = values(arm).quantile(share)
                    let isHeld = holds(value, check.bound) { values($0).quantile(share) }
                    return Verdict(check: index, arm: arm, value: value, held: isHeld)
                }
                let isHeld = runs.allSatisfy { run in
                    holds(run[arm]?[check.figure], check.bound) { run[$0]?[check.figure] }
                }
                return Verdict(check: index, arm: arm, value: values(arm).quantile(check.bound.worst), held: isHeld)
            }
        }
    }

    private static func holds(_ value: Double?, _ bound: Check.Bound, _ other: (Arm) -> Double?) -> Bool {
        switch bound {
        case .atMost(let limit): value.map { $0 <= limit } ?? false
        case .atLeast(let limit): value.map { $0 >= limit } ?? true
        case .atMostOf(let arm, let factor):
            value.map { value in other(arm).map { value <= $0 * factor } ?? true } ?? false
        }
    }
}

extension Check.Bound {
    /// Which of many values is nearest to violating it.
    fileprivate var worst: Double { if case .atLeast = self { 0 } else { 1 } }
}
