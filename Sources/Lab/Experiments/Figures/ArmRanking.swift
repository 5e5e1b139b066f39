extension ExperimentResult {
    /// Whether there are several arms, and reports would show the same median and spread of the figure for all of them.
    package func isEqualInAllArms(_ figure: Figure) -> Bool {
        let shown = arms.map { arm in
            let runs = distribution(of: figure, in: arm.arm)
            return [0.05, 0.5, 0.95, 1].map { figure.text(runs.quantile($0)) }
        }
        return arms.count > 1 && Set(shown).count == 1
    }

    /// The arm with the lowest median, and those that the rank test cannot tell from it.
    ///
    /// Empty if that is all arms, and so with fewer than five runs, where the noise is unknown.
    func bestArms(_ figure: Figure) -> Set<Arm> {
        // The cost and the warnings of gossip are not judged: the arm that does nothing would always win.
        if figure == .gossipBytes || figure.needsGossip { return [] }
        let all = arms.map { (arm: $0.arm, runs: distribution(of: figure, in: $0.arm)) }
        guard let lowest = all.map(\.runs).min(by: { ($0.median ?? .infinity) < ($1.median ?? .infinity) }) else {
            return []
        }
        let best = all.filter {
            figure.text($0.runs.median) == figure.text(lowest.median) || $0.runs.differs(from: lowest) != true
        }
        return best.count == all.count ? [] : Set(best.map(\.arm))
    }
}
