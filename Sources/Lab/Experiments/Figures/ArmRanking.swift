extension ExperimentResult {
    /// Whether there are several arms, and every run has the same value in all of them.
    package func isEqualInAllArms(_ figure: Figure) -> Bool {
        arms.count > 1 && Set(arms.map { sample(of: figure, in: $0.arm).map { figure.words($0.value) } }).count == 1
    }

    /// The arm that reports compare the others with: the first one to which the figure applies.
    package func baseline(of figure: Figure) -> Arm? {
        arms.map(\.arm).first { figure.awaitsEvent || distribution(of: figure, in: $0).quantile(0) != nil }
    }

    /// By how much an arm exceeds another one, by default the baseline. Nil if they are the same arm, or a run has no value.
    package func difference(of figure: Figure, in arm: Arm, from other: Arm? = nil) -> Difference? {
        guard let other = other ?? baseline(of: figure), other != arm else { return nil }
        return Difference(figure, sample(of: figure, in: arm), from: sample(of: figure, in: other))
    }

    /// The arms that exceed no other arm by more than chance. Empty if no arm does.
    func bestArms(_ figure: Figure) -> Set<Arm> {
        // The cost and the warnings of gossip are not judged: the arm that does nothing would always win.
        if figure == .gossipBytes || figure.needsGossip { return [] }
        let judged = arms.map(\.arm).filter { distribution(of: figure, in: $0).isExact }
        let best = judged.filter { arm in
            !judged.compactMap { difference(of: figure, in: arm, from: $0) }
                .contains { $0.size > 0 && $0.isMoreThanChance == true }
        }
        return best.count == judged.count ? [] : Set(best)
    }
}
