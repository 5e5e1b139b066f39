extension Scenario {
    /// The scenario as real programs run it: in real time, with the arm `apache` in place of `stock`.
    ///
    /// - Parameter chosen: nil for `apache` and `protect`.
    package func running(on programs: RealPrograms, arms chosen: [Arm]?) -> Scenario {
        var scenario = self
        (scenario.realPrograms, scenario.timeScale, scenario.arms) = (programs, 1, chosen ?? [.apache, .protect])
        scenario.replace(.stock, with: .apache)
        return scenario
    }

    /// Why no run with these arms and programs can pass its checks, a sentence each.
    package var unjudgeableChecks: [String] {
        let due = checks.filter { $0.arms.contains(where: arms.contains) }
        if due.isEmpty, !checks.isEmpty {
            return ["no check applies to the arms that run, so the run cannot pass; change --arms"]
        }
        return due.compactMap { check in
            var reason = reasonNotMeasured(check.figure).map { "\(check.figure.rawValue) \($0)" }
            if reason == nil, case .atMostOf(let other, _) = check.bound, !arms.contains(other) {
                reason = "the arm \(other.rawValue) does not run; add it to --arms"
            }
            return reason.map { "the check \"\(check.text)\" cannot pass: \($0)" }
        }
    }

    /// Replaces an arm in the list of arms and in the checks.
    mutating func replace(_ old: Arm, with new: Arm) {
        func replaced(_ arms: [Arm]) -> [Arm] {
            var seen: Set<Arm> = []
            return arms.map { $0 == old ? new : $0 }.filter { seen.insert($0).inserted }
        }
        arms = replaced(arms)
        for index in checks.indices {
            checks[index].arms = replaced(checks[index].arms)
            guard case .atMostOf(old, let factor) = checks[index].bound else { continue }
            checks[index].bound = .atMostOf(new, factor: factor)
            if checks[index].text.hasSuffix(" of \(old.rawValue)") {
                checks[index].text = checks[index].text.dropLast(old.rawValue.count) + new.rawValue
            }
        }
    }
}
