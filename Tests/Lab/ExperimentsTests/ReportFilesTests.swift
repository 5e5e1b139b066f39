import Basics
import Experiments
import Remoting
import TestSupport
import TestTraits
import Testing

@testable import Experiments

@Suite struct ReportFilesTests {
    private let directory = TemporaryDirectory()

    // MARK: Everything comes back

    @Test(.slow) func aResultReadsBackAsItWasWritten() throws {
        let result = ReportSample.standard
        try ResultFiles.write(result, into: directory.file("deep/er"))
        #expect(try ResultFiles.read(directory.file("deep/er")) == result)
        #expect(try ResultFiles.read(directory.file("deep/er/results.json")) == result)
    }

    @Test(.slow) func allRunsReadBackAndStandInATable() throws {
        let sample = ReportSample.standard
        let runs = (1...3).map { ExperimentRun($0, of: sample.scenario) }
        let result = ExperimentResult(runs, runs.map { _ in sample }, seed: 4)
        try ResultFiles.write(result, into: directory.file("runs"))
        #expect(try ResultFiles.read(directory.file("runs")) == result)
        let lines = try #require(text(of: directory.file("runs/runs.csv"))).split(separator: "\n")
        #expect(lines[0] == "run,seed,delay,arm,figure,value,isLowerBound")
        #expect(lines.count == 1 + runs.count * sample.arms.count * Figure.allCases.count)
        #expect(lines.contains { $0.hasPrefix("2,\(runs[1].seed),") && $0.hasSuffix(",off,timeToNotice,,") })
        // Where there was one run, nothing is left of them.
        try ResultFiles.write(sample, into: directory.file("runs"))
        #expect(text(of: directory.file("runs/runs.csv")) == nil)
    }

    @Test func everyFaultClientAndBoundReadsBack() throws {
        var scenario = Scenario.sample
        let links = [Link(from: .client(0), to: .node(2)), Link(from: .node(2), to: .broker(1))]
        let parties: [Party] = [.node(0), .broker(2), .client(1)]
        let faults: [Fault] = [
            .cut(links), .delay(links, by: .milliseconds(1500), jitter: .nanoseconds(1)), .loss(links, perMille: 300),
            .duplicate(links, perMille: 1), .bandwidth(links, bytesPerSecond: 9000), .reset(links), .halfOpen([]),
            .reject(links),
            .kill(parties, keepsState: false), .kill([.node(1)], keepsState: true), .stop(parties), .powerLoss(parties),
            .pause(parties), .clockJump(parties, by: .seconds(-600)), .clockDrift(parties, perMillion: -200),
            .move(broker: 1), .unregister(broker: 2, at: [0, 2]), .strayUnregister(broker: 0, at: []),
            .createTopic(broker: 0, name: "Très \"tard\"\n"),
            .putKeyValue(namespace: "n", key: "k", value: "", at: [1]),
            .deleteKeyValue(namespace: "n", key: "k", at: [1, 2]), .wipeWritePermission(group: "broker-b", at: [0]),
            .diskFull([0, 1]),
        ]
        scenario.faults = faults.enumerated().map { index, fault in
            PlannedFault(
                number: index / 2 + 1, start: .milliseconds(index), end: index % 3 == 0 ? nil : .seconds(index + 1),
                fault: fault, text: "fault \(index)")
        }
        scenario.clients = [
            .init(name: "producer-1", role: .producer(rate: 0.1, avoidsFaults: false), topic: "Orders"),
            .init(name: "consumer-1", role: .consumer(readsFromSlaves: false), topic: "Orders"),
        ]
        scenario.checks = [
            Check(figure: .zombies, arms: [.off, .apache], bound: .atMost(1.25), text: "a"),
            Check(figure: .alarms, arms: [.observe], bound: .atLeast(1), text: "b"),
            Check(figure: .routeGap, arms: [.protect], bound: .atMostOf(.off, factor: 0.5), text: "c"),
        ]
        scenario.gossipSettings = [.init(key: "period", value: "1s"), .init(key: "deep", value: "{a: 1}")]
        scenario.nodeProperties = [.init(key: "scanNotActiveBrokerInterval", value: "5000")]
        let result = ExperimentResult(
            scenario: scenario, driver: .simulated, seed: .max, startedAt: "", environment: [],
            arms: [ArmResult(arm: .apache, history: [], figures: [:])],
            verdicts: [Verdict(check: 2, arm: .protect, value: nil, held: false)])
        try ResultFiles.write(result, into: directory.path)
        #expect(try ResultFiles.read(directory.path) == result)
    }

    @Test func everyEventReadsBackFromALine() throws {
        var scenario = Scenario.sample
        scenario.faults += scenario.faults
        let names = PartyNames(scenario)
        let kinds: [HistoryEvent.Kind] = [
            .faultBegan(0), .faultBegan(1), .faultEnded(1), .ended, .process(.node(2), .paused),
            .process(.client(1), .down), .process(.broker(1), .up), .sight(node: 1, broker: 2, .learned),
            .topics(node: 0, count: 0), .divergences(node: 2, count: 3),
            .divergence(node: 1, kind: "lateHere", text: "a \"b\" \\ \u{1}\u{7F}\n\t é 😀"), .alarm(node: 0, text: ""),
            .gossipBytes(node: 1, total: 1 << 48), .route(client: 1, .brokers([0, 2])), .route(client: 1, .brokers([])),
            .route(client: 0, .noRoute), .route(client: 0, .notReady), .route(client: 0, .unanswered),
            .send(client: 0, .init(broker: 1, attempts: 2, latencyMillis: 0.1)),
            .send(client: 0, .init(broker: nil, attempts: 0, latencyMillis: 1e-9, failure: "no route")),
            .received(client: 1, total: 12), .note("x"),
        ]
        for (index, kind) in kinds.enumerated() {
            let event = HistoryEvent(time: Double(index) / 3 - 1, kind)
            let text = HistoryLine(event, names).written
            #expect(!text.contains("\n"))
            let read = try text.utf8.decoded(HistoryLine.self)
            #expect(try read.told(names) == event)
        }
    }

    // MARK: What people find in the files

    @Test func aLineOfHistoryNamesEverybody() {
        var scenario = Scenario.sample
        scenario.faults += scenario.faults
        let names = PartyNames(scenario)
        func text(_ time: Double, _ kind: HistoryEvent.Kind) -> String {
            HistoryLine(HistoryEvent(time: time, kind), names).written
        }
        #expect(text(60, .faultBegan(1)) == #"{"time": 60, "event": "faultBegan", "fault": "1/2"}"#)
        #expect(
            text(61.25, .sight(node: 1, broker: 1, .absent))
                == #"{"time": 61.25, "event": "sight", "node": "ns-2", "broker": "broker-a:1", "sight": "absent"}"#)
        #expect(
            text(2, .send(client: 0, .init(broker: nil, attempts: 3, latencyMillis: 9000.5, failure: "timeout")))
                == #"{"time": 2, "event": "send", "client": "producer-1", "broker": null, "attempts": 3, "#
                + #""latencyMillis": 9000.5, "failure": "timeout"}"#)
    }

    @Test(.slow) func resultsCanBeReadByAnyJSONReader() throws {
        let result = ReportSample.standard
        try ResultFiles.write(result, into: directory.path)
        let read = try JSONMeaning(try #require(text(of: directory.file("results.json"))))
        #expect(read["format"]?.integer == 2)
        #expect(read["held"] == .boolean(false))
        let arms = read["arms"]?.elements ?? []
        #expect(arms.map { $0["arm"]?.text } == ["off", "observe", "protect", "replicate"])
        #expect(arms[0]["figures"]?["falseEvictions"]?.text == "182.25")
        #expect(arms[0]["figures"]?["timeToNotice"] == .null)
        #expect(read["verdicts"]?.elements.first?["text"]?.text == "falseEvictions: 0 in protect, replicate")
        for arm in result.arms {
            let lines = try #require(text(of: directory.file("history-\(arm.arm.rawValue).jsonl"))).split(
                separator: "\n")
            #expect(lines.count == arm.history.count)
            for line in lines { _ = try JSONMeaning(String(line)) }
        }
    }

    @Test(.slow) func theScenariosFileIsKept() throws {
        var result = ReportSample.standard
        result.scenario.yaml = "name: one-way-cut  # \"cut\"\n\ttitle: é\n"
        try ResultFiles.write(result, into: directory.path)
        let written = try #require(text(of: directory.file("results.json")))
        #expect(try JSONMeaning(written)["scenario"]?["yaml"]?.text == result.scenario.yaml)
        #expect(try ResultFiles.read(directory.path) == result)
    }

    @Test(.slow) func anEarlierResultLeavesNothingBehind() throws {
        try ResultFiles.write(ReportSample.standard, into: directory.path)
        var second = ReportSample.standard
        second.arms.removeLast()
        try ResultFiles.write(second, into: directory.path)
        #expect(text(of: directory.file("history-replicate.jsonl")) == nil)
        #expect(try ResultFiles.read(directory.path) == second)
    }

    // MARK: Wrong input

    /// What reading says after `old` became `new` in the first place where a file has it, and the line of that place.
    private func complaint(_ file: String, _ old: String, _ new: String) throws -> (text: String, line: Int) {
        var result = ReportSample.standard
        result.arms = result.arms.prefix(2).map { arm in
            var arm = arm
            arm.history.removeAll { if case .send(_, let outcome) = $0.kind { outcome.attempts == 1 } else { false } }
            return arm
        }
        try ResultFiles.write(result, into: directory.path)
        let whole = try #require(text(of: directory.file(file)))
        let parts = whole.split(separator: old, maxSplits: 1, omittingEmptySubsequences: false)
        try #require(parts.count == 2, "\(file) has no \(old)")
        try directory.write(parts[0] + new + parts[1], to: file)
        let line = parts[0].split(separator: "\n", omittingEmptySubsequences: false).count
        do {
            _ = try ResultFiles.read(directory.path)
            return ("read", line)
        } catch {
            return (error.description, line)
        }
    }

    @Test(
        .slow,
        arguments: [
            (#""format" : 2"#, #""format" : 3"#, "format 3; this program reads formats 1 to 2"),
            (#""held" : false"#, #""held" : false false"#, "not valid JSON"),
            (#""driver" : "live""#, #""driver" : "dead""#, "\"dead\" is not a valid driver"),
            (#""seed" : 7"#, #""seed" : -7"#, "not valid JSON"),
            (#""falseEvictions" : 182.25"#, #""falseEviction" : 182.25"#, "unknown figure \"falseEviction\""),
            (#""falseEvictions" : 182.25"#, #""falseEvictions" : 1e999"#, "not valid JSON"),
            (#""falseEvictions" : 182.25"#, #""falseEvictions" : "much""#, "arms[0].figures.falseEvictions"),
            (#""from" : "broker-a:0""#, #""from" : "broker-x:0""#, "unknown name \"broker-x:0\""),
            (#""kind" : "cut""#, #""kind" : "cot""#, "unknown fault \"cot\""),
            (#""arm" : "observe""#, #""arm" : "off""#, "the arm off appears twice"),
            (#""timeScale" : 10"#, #""timeScale" : 0"#, "timeScale: expected an integer from 1 to \(Int.max)"),
            (#""heartbeat" : 30"#, #""heartbeat" : 1e10"#, "heartbeat: more than a hundred years"),
            (#""startedAt""#, #""startedAtt""#, "'startedAt' not found"),
        ])
    func resultsThatAreWrongNameFileAndCause(old: String, new: String, reason: String) throws {
        let text = try complaint("results.json", old, new).text
        #expect(text.hasPrefix("\(directory.path)/results.json: ") && text.contains(reason), "\(text)")
    }

    @Test(arguments: [
        (#""sight": "absent""#, #""sight": "gone""#, "\"gone\" is not a valid broker state"),
        (#""fault": "1""#, #""fault": "9""#, "unknown fault \"9\""),
        (#""node": "ns-2""#, #""node": "producer-1""#, "\"producer-1\" is not a node"),
        (#""client": "producer-2""#, #""client": "ns-1""#, "\"ns-1\" is not a client"),
        (#""event": "route""#, #""event": "root""#, "unknown event \"root\""),
        (#""answer": "unanswered""#, #""answer": "none""#, "\"none\" is not a valid route answer"),
        (#""attempts": 2"#, #""attempts": -2"#, "expected an integer from 0 to 9223372036854775807"),
        (#""attempts": 2"#, #""attempts": 2.5"#, "not valid JSON."),
        (#"{"time": 60, "#, "\n{\"time\": 60, ", "not valid JSON."),
        (#"{"time": 60, "#, #""time": 60, "#, "not valid JSON."),
    ])
    func historiesThatAreWrongNameFileAndLine(old: String, new: String, reason: String) throws {
        let (text, line) = try complaint("history-off.jsonl", old, new)
        #expect(text.hasPrefix("\(directory.path)/history-off.jsonl:\(line): ") && text.hasSuffix(reason), "\(text)")
    }

    @Test(.slow) func aHistoryThatWasCutShortIsNotTakenForAWholeOne() throws {
        try ResultFiles.write(ReportSample.standard, into: directory.path)
        let whole = try #require(text(of: directory.file("history-off.jsonl")))
        let lines = whole.split(separator: "\n")
        try directory.write(lines.dropLast().joined(separator: "\n"), to: "history-off.jsonl")
        let error = #expect(throws: ExperimentError.self) { try ResultFiles.read(directory.path) }
        #expect(
            error?.description == "\(directory.path)/history-off.jsonl:\(lines.count): \(lines.count - 1) events, "
                + "but results.json says \(lines.count)")
    }

    @Test func whatCannotBeReadOrWrittenIsTold() throws {
        let missing = #expect(throws: ExperimentError.self) { try ResultFiles.read(directory.file("none")) }
        #expect(missing?.description == "cannot open \(directory.path)/none/results.json: No such file or directory")
        let file = try directory.write("", to: "file")
        let refused = #expect(throws: ExperimentError.self) { try ResultFiles.write(ReportSample.standard, into: file) }
        #expect(refused?.description == "cannot write to \(file): Not a directory")
        try directory.write(String(repeating: " ", count: ResultFiles.maximumResultBytes + 1), to: "results.json")
        let large = #expect(throws: ExperimentError.self) { try ResultFiles.read(directory.path) }
        #expect(large?.description == "\(directory.path)/results.json is larger than 16777216 bytes")
    }
}

extension HistoryLine {
    var written: String {
        var output = ByteWriter()
        append(to: &output)
        return String(decoding: output.bytes, as: UTF8.self)
    }
}
