/// Holds figures against checks. A check passes, fails, or is unknown; an unknown one does not pass.
package enum Verdicts {
    package typealias Run = [Arm: [Figure: FigureValue]]

    private enum Outcome: Equatable {
        case passed, failed
        case unknown(String)
    }

    /// One verdict for each check and each of its arms that was run, in their order.
    ///
    /// - Parameter runs: at least one. A check must hold in each, or for the quantile that it names.
    package static func judge(_ runs: [Run], by scenario: Scenario) -> [Verdict] {
        scenario.checks.enumerated().flatMap { index, check in
            scenario.arms.filter { check.arms.contains($0) && runs[0][$0] != nil }.map { arm in
                let value = Distribution(of: runs.map { $0[arm]?[check.figure] }).value(
                    at: check.quantile ?? check.bound.worst)
                let outcome =
                    scenario.reasonNotMeasured(check.figure).map { Outcome.unknown("\(check.figure.rawValue) \($0)") }
                    ?? outcome(of: check, in: arm, runs)
                var verdict = Verdict(check: index, arm: arm, value: value?.number, held: outcome == .passed)
                verdict.isLowerBound = value?.isLowerBound ?? false
                if case .unknown(let reason) = outcome { verdict.unknown = reason }
                return verdict
            }
        }
    }

    private static func outcome(of check: Check, in arm: Arm, _ runs: [Run]) -> Outcome {
        let outcomes = (check.quantile == nil ? runs.map { [$0] } : [runs]).map { judge(check, in: arm, $0) }
        return outcomes.contains(.failed) ? .failed : outcomes.first { $0 != .passed } ?? .passed
    }

    /// Judges one run, or the check's quantile of several.
    private static func judge(_ check: Check, in arm: Arm, _ runs: [Run]) -> Outcome {
        func range(in arm: Arm) -> ClosedRange<Double>? {
            if check.figure == .timeToNotice, !arm.gossips { return Double.infinity ... .infinity }
            let values = runs.map { $0[arm]?[check.figure] }
            guard !values.contains(nil), let value = Distribution(of: values).value(at: check.quantile ?? 1) else {
                return nil
            }
            return value.isLowerBound ? value.number.nextUp ... .infinity : value.number...value.number
        }
        guard let own = range(in: arm) else { return .unknown("the run has no value of it") }
        let (passes, fails): (Bool, Bool)
        switch check.bound {
        case .atMost(let limit): (passes, fails) = (own.upperBound <= limit, own.lowerBound > limit)
        case .atLeast(let limit): (passes, fails) = (own.lowerBound >= limit, own.upperBound < limit)
        case .atMostOf(let other, let factor):
            guard runs[0][other] != nil else {
                return .unknown("the arm \(other.rawValue) did not run; add it to --arms")
            }
            guard let limit = range(in: other) else { return .unknown("the arm \(other.rawValue) has no value of it") }
            passes = own.upperBound.isFinite && own.upperBound <= limit.lowerBound * factor
            fails = own.lowerBound.isInfinite || own.lowerBound > limit.upperBound * factor
        }
        return passes ? .passed : fails ? .failed : .unknown("the run ends too soon; raise duration")
    }
}

extension Check.Bound {
    /// Which of many values is nearest to violating it.
    fileprivate var worst: Double { if case .atLeast = self { 0 } else { 1 } }
}
