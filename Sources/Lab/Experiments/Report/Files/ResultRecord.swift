import Remoting

/// A whole result without its histories, as `results.json` has it.
struct ResultRecord: Codable {
    /// Raised whenever an old reader would misunderstand. In format 1 the arm `off` is what `stock` is now.
    static let format = 2

    /// All that can be said of a file before its format is known.
    struct Head: Decodable {
        var format: Placed<Int>
    }

    struct VerdictRecord: Codable {
        /// From 1.
        var check: Placed<Int>
        var text: String?
        var arm: Word
        /// `null` when the figure has no value.
        var value: Double??
        var held: Bool
        /// Only if true.
        var isLowerBound: Bool?
        /// Only if it has neither passed nor failed: the reason.
        var unknown: String?
    }

    struct ArmRecord: Codable {
        var arm: Word
        /// How many the arm's history has.
        var events: Int
        var figures: FigureRecord
        var lowerBounds: FigureRecord?
    }

    struct RunRecord: Codable {
        struct ArmRecord: Codable {
            var arm: Word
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
    var driver: Word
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

/// An arm's figures in their order, `null` where it has none.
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
        let members = try [String: Placed<Double?>](from: decoder).sorted { $0.value.offset < $1.value.offset }
        for (name, value) in members {
            guard let figure = Figure(rawValue: name) else { throw value.fault("unknown figure \"\(name)\"") }
            values[figure] = value.value
        }
    }

    func encode(to encoder: any Encoder) throws {
        var members = encoder.container(keyedBy: Name.self)
        for figure in Figure.allCases where writesNull || values[figure] != nil {
            try members.encode(values[figure], forKey: Name(stringValue: figure.rawValue))
        }
    }

    private struct Name: CodingKey {
        var stringValue: String
        var intValue: Int? { nil }
        init(stringValue: String) { self.stringValue = stringValue }
        init?(intValue: Int) { nil }
    }
}

extension ResultRecord {
    init(_ result: ExperimentResult) {
        self.init(
            experiment: result.scenario.name, held: result.held, driver: Word(result.driver.rawValue),
            seed: result.seed, startedAt: result.startedAt, environment: result.environment, command: result.command,
            verdicts: result.verdicts.map {
                VerdictRecord(
                    check: Placed($0.check + 1), text: result.scenario.checks[$0.check].text,
                    arm: Word($0.arm.rawValue), value: .some($0.value), held: $0.held,
                    isLowerBound: $0.isLowerBound ? true : nil, unknown: $0.unknown)
            },
            arms: result.arms.map {
                ArmRecord(
                    arm: Word($0.arm.rawValue), events: $0.history.count, figures: FigureRecord($0.figures),
                    lowerBounds: FigureRecord(some: $0.lowerBounds))
            }, runs: result.runs.isEmpty ? nil : result.runs.map(RunRecord.init),
            scenario: ScenarioRecord(result.scenario))
    }

    /// The file's bytes.
    var text: [UInt8] {
        ReadableJSON.lines(JSONWriter.text(.legacy, isSpaced: true) { $0.add(encoding: self) })
    }

    /// The record that a file's bytes hold.
    init(_ bytes: [UInt8]) throws(JSONFault) {
        let head = try bytes.decoded(Head.self)
        if !(1...Self.format).contains(head.format.value) {
            throw head.format.fault("format \(head.format.value); this program reads formats 1 to \(Self.format)")
        }
        self = try bytes.decoded(ResultRecord.self)
    }

    /// The result with empty histories.
    func result() throws(JSONFault) -> ExperimentResult {
        let scenario = try scenario.scenario()
        var seen: Set<Arm> = []
        var result = ExperimentResult(
            scenario: scenario, driver: try driver.word("driver"), seed: seed, startedAt: startedAt,
            environment: environment,
            arms: try arms.converted { (record: ArmRecord) throws(JSONFault) in
                let arm: Arm = try record.arm.word("arm")
                if !seen.insert(arm).inserted { throw record.arm.fault("the arm \(arm.rawValue) appears twice") }
                var result = ArmResult(arm: arm, history: [], figures: record.figures.values)
                result.lowerBounds = record.lowerBounds?.values ?? [:]
                return result
            },
            verdicts: try verdicts.converted { (record: VerdictRecord) throws(JSONFault) in
                guard scenario.checks.indices.contains(record.check.value - 1) else {
                    throw record.check.fault("expected an integer from 1 to \(scenario.checks.count)")
                }
                var verdict = Verdict(
                    check: record.check.value - 1, arm: try record.arm.word("arm"), value: record.value.flatMap { $0 },
                    held: record.held)
                (verdict.isLowerBound, verdict.unknown) = (record.isLowerBound ?? false, record.unknown)
                return verdict
            })
        result.command = command
        result.runs = try (runs ?? []).converted { (record: RunRecord) throws(JSONFault) in try record.told() }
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
                        arm: Word(arm.rawValue), figures: FigureRecord($0),
                        lowerBounds: FigureRecord(some: run.lowerBounds[arm] ?? [:]))
                }
            })
    }

    func told() throws(JSONFault) -> ExperimentRun {
        var told = ExperimentRun(number: run, seed: seed, delay: delay, figures: [:])
        for record in arms {
            let arm: Arm = try record.arm.word("arm")
            (told.figures[arm], told.lowerBounds[arm]) = (record.figures.values, record.lowerBounds?.values)
        }
        return told
    }
}

extension [UInt8] {
    /// The value that the bytes are as JSON.
    fileprivate func decoded<Value: Decodable>(_ type: Value.Type) throws(JSONFault) -> Value {
        try withUnsafeBytes { bytes in
            Result { () throws(JSONFault) in try JSONReader.decode(type, from: bytes) }
        }.get()
    }
}
