import FoundationEssentials

/// A whole result without its histories, as `results.json` has it.
struct ResultRecord: Codable {
    /// Raised whenever an old reader would misunderstand. In format 1 the arm `off` is what `stock` is now.
    static let format = 2

    /// All that can be said of a file before its format is known.
    struct Head: Decodable {
        var format: Int
    }

    struct VerdictRecord: Codable {
        /// From 1.
        var check: Int
        var text: String?
        var arm: String
        /// `null` when the figure has no value.
        var value: Double??
        var held: Bool
        /// Only if true.
        var isLowerBound: Bool?
        /// Only if it has neither passed nor failed: the reason.
        var unknown: String?
    }

    struct ArmRecord: Codable {
        var arm: String
        /// How many the arm's history has.
        var events: Int
        var figures: FigureRecord
        var lowerBounds: FigureRecord?
    }

    struct RunRecord: Codable {
        struct ArmRecord: Codable {
            var arm: String
            var figures: FigureRecord
            var lowerBounds: FigureRecord?
        }

        var run: Int
        var seed: UInt64
        var delay: Duration
        var arms: [ArmRecord]
    }

    var format = ResultRecord.format
    var experiment: String?
    var held: Bool?
    var driver: String
    var seed: UInt64
    var startedAt: String
    var environment: [String]
    var command: String?
    var verdicts: [VerdictRecord]
    var arms: [ArmRecord]
    /// Only of several.
    var runs: [RunRecord]?
    var scenario: ScenarioRecord
}

/// An arm's figures, `null` where it has none.
struct FigureRecord: Codable {
    var values: [Figure: Double]

    private var writesNull = true

    init(_ values: [Figure: Double]) { self.values = values }

    /// Only the figures that have a value; nil if none has.
    init?(some values: [Figure: Double]) {
        if values.isEmpty { return nil }
        (self.values, writesNull) = (values, false)
    }

    init(from decoder: any Decoder) throws {
        values = [:]
        for (name, value) in try [String: Double?](from: decoder).sorted(by: { $0.key < $1.key }) {
            guard let figure = Figure(rawValue: name) else { throw ExperimentError("unknown figure \"\(name)\"") }
            values[figure] = value
        }
    }

    func encode(to encoder: any Encoder) throws {
        let named = Figure.allCases.filter { writesNull || values[$0] != nil }.map { ($0.rawValue, values[$0]) }
        try Dictionary(uniqueKeysWithValues: named).encode(to: encoder)
    }
}

extension ResultRecord {
    init(_ result: ExperimentResult) {
        self.init(
            experiment: result.scenario.name, held: result.held, driver: result.driver.rawValue,
            seed: result.seed, startedAt: result.startedAt, environment: result.environment, command: result.command,
            verdicts: result.verdicts.map {
                VerdictRecord(
                    check: $0.check + 1, text: result.scenario.checks[$0.check].text,
                    arm: $0.arm.rawValue, value: .some($0.value), held: $0.held,
                    isLowerBound: $0.isLowerBound ? true : nil, unknown: $0.unknown)
            },
            arms: result.arms.map {
                ArmRecord(
                    arm: $0.arm.rawValue, events: $0.history.count, figures: FigureRecord($0.figures),
                    lowerBounds: FigureRecord(some: $0.lowerBounds))
            }, runs: result.runs.isEmpty ? nil : result.runs.map(RunRecord.init),
            scenario: ScenarioRecord(result.scenario))
    }

    /// The file's bytes.
    var text: [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        do {
            return Array(try encoder.encode(self)) + [UInt8(ascii: "\n")]
        } catch {
            preconditionFailure("a result has no JSON form: \(error)")
        }
    }

    /// The record that a file's bytes hold.
    init(_ bytes: [UInt8]) throws(ExperimentError) {
        let head = try bytes.decoded(Head.self)
        if !(1...Self.format).contains(head.format) {
            throw ExperimentError("format \(head.format); this program reads formats 1 to \(Self.format)")
        }
        self = try bytes.decoded(ResultRecord.self)
    }

    /// The result with empty histories.
    func result() throws(ExperimentError) -> ExperimentResult {
        let scenario = try scenario.scenario()
        var seen: Set<Arm> = []
        var result = ExperimentResult(
            scenario: scenario, driver: try driver.word("driver"), seed: seed, startedAt: startedAt,
            environment: environment,
            arms: try arms.converted { (record: ArmRecord) throws(ExperimentError) in
                let arm: Arm = try record.arm.word("arm")
                if !seen.insert(arm).inserted { throw ExperimentError("the arm \(arm.rawValue) appears twice") }
                var result = ArmResult(arm: arm, history: [], figures: record.figures.values)
                result.lowerBounds = record.lowerBounds?.values ?? [:]
                return result
            },
            verdicts: try verdicts.converted { (record: VerdictRecord) throws(ExperimentError) in
                guard scenario.checks.indices.contains(record.check - 1) else {
                    throw ExperimentError("check: expected an integer from 1 to \(scenario.checks.count)")
                }
                var verdict = Verdict(
                    check: record.check - 1, arm: try record.arm.word("arm"), value: record.value.flatMap { $0 },
                    held: record.held)
                (verdict.isLowerBound, verdict.unknown) = (record.isLowerBound ?? false, record.unknown)
                return verdict
            })
        result.command = command
        result.runs = try (runs ?? []).converted { (record: RunRecord) throws(ExperimentError) in try record.told() }
        return result
    }
}

extension ResultRecord.RunRecord {
    init(_ run: ExperimentRun) {
        self.init(
            run: run.number, seed: run.seed, delay: run.delay,
            arms: Arm.allCases.compactMap { arm in
                run.figures[arm].map {
                    ArmRecord(
                        arm: arm.rawValue, figures: FigureRecord($0),
                        lowerBounds: FigureRecord(some: run.lowerBounds[arm] ?? [:]))
                }
            })
    }

    func told() throws(ExperimentError) -> ExperimentRun {
        var told = ExperimentRun(number: run, seed: seed, delay: delay, figures: [:])
        for record in arms {
            let arm: Arm = try record.arm.word("arm")
            (told.figures[arm], told.lowerBounds[arm]) = (record.figures.values, record.lowerBounds?.values)
        }
        return told
    }
}
