/// One arm of an experiment, run.
package struct ArmResult: Hashable, Sendable {
    /// Which.
    package var arm: Arm
    /// Everything that happened, in the order of time. After `moveHistory`, each access reads a file.
    package var history: [HistoryEvent] {
        get { storage.events }
        set { storage = .memory(newValue) }
    }
    private var storage: Storage
    /// What it comes to; a figure without value was not reached (not noticed, not converged) or does not apply.
    package var figures: [Figure: Double]
    /// For each time that was still running at the end, how long it had lasted by then.
    package var lowerBounds: [Figure: Double] = [:]

    /// `figures` with `lowerBounds`.
    package var values: [Figure: FigureValue] { FigureValue.all(figures, lowerBounds: lowerBounds) }

    /// An arm's result.
    package init(arm: Arm, history: [HistoryEvent], figures: [Figure: Double]) {
        (self.arm, storage, self.figures) = (arm, .memory(history), figures)
    }

    /// Moves the history to a file in this directory. It stays in memory if that fails, so that the figures are still printed.
    mutating func moveHistory(to directory: String) {
        if let file = HistoryFile(history, in: directory) { storage = .file(file) }
    }

    /// Drops the history except its notes, which report stalls of the host.
    package mutating func keepOnlyNotes() {
        history = history.filter { if case .note = $0.kind { true } else { false } }
    }

    private enum Storage: Hashable {
        case memory([HistoryEvent])
        case file(HistoryFile)

        var events: [HistoryEvent] {
            switch self {
            case .memory(let events): events
            case .file(let file): file.events
            }
        }

        static func == (one: Storage, other: Storage) -> Bool { one.events == other.events }
        func hash(into hasher: inout Hasher) { hasher.combine(events) }
    }
}

/// A whole experiment, run: what the report shows and results.json holds.
package struct ExperimentResult: Hashable, Sendable {
    /// What was run.
    package var scenario: Scenario
    /// How.
    package var driver: DriverKind
    /// The seed used.
    package var seed: UInt64
    /// When, as UTC text; empty for a simulated run, whose results depend on nothing but file and seed.
    package var startedAt: String
    /// Program and machine, a line each: `hearsay 0.3`, `Linux 6.1, 2 cores`.
    package var environment: [String]
    /// In the order of `scenario.arms`.
    package var arms: [ArmResult]
    /// One for each check and each of its arms, in their order.
    package var verdicts: [Verdict]
    /// All runs, when there were several: `arms` has what the first one showed. Empty when it was run once, as written.
    package var runs: [ExperimentRun] = []
    /// What runs it again, in the folder of its files; nil where that was not written down.
    package var command: String?

    /// Whether every check of the arms that ran has passed, and the run was not left unchecked.
    package var held: Bool { verdicts.allSatisfy(\.held) && !isUnchecked }

    /// Whether the scenario has checks, but none for the arms that ran.
    package var isUnchecked: Bool { verdicts.isEmpty && !scenario.checks.isEmpty }

    /// A result.
    package init(
        scenario: Scenario, driver: DriverKind, seed: UInt64, startedAt: String, environment: [String],
        arms: [ArmResult], verdicts: [Verdict]
    ) {
        (self.scenario, self.driver, self.seed, self.startedAt) = (scenario, driver, seed, startedAt)
        (self.environment, self.arms, self.verdicts) = (environment, arms, verdicts)
    }
}

/// Where an experiment runs.
package enum DriverKind: String, Hashable, Sendable, CaseIterable, Codable {
    /// Real processes, with the runner's proxies between them.
    case live
    /// Real processes in network namespaces of their own; root only.
    case netns
    /// The production code in virtual time.
    case simulated
}

/// A check's outcome in one arm.
package struct Verdict: Hashable, Sendable {
    /// Index into `Scenario.checks`.
    package var check: Int
    /// In which arm.
    package var arm: Arm
    /// What was measured; nil when the figure has no value.
    package var value: Double?
    /// Whether it passed.
    package var held: Bool
    /// See `FigureValue.isLowerBound`.
    package var isLowerBound = false
    /// Why it has neither passed nor failed; nil if it has.
    package var unknown: String?

    /// `value` with `isLowerBound`.
    package var measured: FigureValue? { value.map { FigureValue(number: $0, isLowerBound: isLowerBound) } }
    /// Whether the figure is known to violate the bound.
    package var hasFailed: Bool { !held && unknown == nil }

    /// A verdict.
    package init(check: Int, arm: Arm, value: Double?, held: Bool) {
        (self.check, self.arm, self.value, self.held) = (check, arm, value, held)
    }
}
