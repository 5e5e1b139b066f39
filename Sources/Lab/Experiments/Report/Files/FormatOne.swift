extension ExperimentResult {
    /// Labels a result of format 1 by what it ran: its arm `off` removed brokers by Apache's rule, which is the arm `stock`.
    mutating func renameOffToStock() {
        func renamed(_ arm: Arm) -> Arm { arm == .off ? .stock : arm }
        guard arms.contains(where: { $0.arm == .off }), !arms.contains(where: { $0.arm == .stock }) else { return }
        for index in arms.indices { arms[index].arm = renamed(arms[index].arm) }
        for index in verdicts.indices { verdicts[index].arm = renamed(verdicts[index].arm) }
        for index in runs.indices {
            let figures = runs[index].figures.removeValue(forKey: .off)
            runs[index].figures[.stock] = figures
        }
        scenario.arms = scenario.arms.map(renamed)
        for index in scenario.checks.indices {
            scenario.checks[index].arms = scenario.checks[index].arms.map(renamed)
            guard case .atMostOf(.off, let factor) = scenario.checks[index].bound else { continue }
            scenario.checks[index].bound = .atMostOf(.stock, factor: factor)
            if scenario.checks[index].text.hasSuffix(" of off") {
                scenario.checks[index].text = scenario.checks[index].text.dropLast("off".count) + "stock"
            }
        }
    }
}
