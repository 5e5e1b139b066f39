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
        scenario.replace(.off, with: .stock)
    }
}
