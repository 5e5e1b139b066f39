import TestSupport
import TestTraits
import Testing

@testable import Experiments

/// What a report says without being asked: what clients got, what was a model, and which figures that distorts.
@Suite struct ReportContentTests {
    private static let programs = Scenario.RealPrograms(rocketMQ: "5.5.1", java: "17.0.15")

    private static func yaml(_ faults: String, producers: String = "client: java") -> String {
        """
        name: s
        title: Short
        answer: [unread, unanswered]
        duration: 20s
        nodes: 1
        arms: [stock, off]
        brokers: [{group: a}]
        topics: [{name: Orders}]
        clients: {producers: {\(producers)}, consumers: {client: java, group: g}}
        faults: [\(faults)]
        checks: [{unanswered: 0}, {zombies: 0}]
        """
    }

    private func read(_ yaml: String) throws -> Scenario {
        try Scenario.parse(bytes: Array(yaml.utf8), fileName: "s.yaml")
    }

    private func result(_ scenario: Scenario, _ driver: DriverKind, arms: [Arm]) -> ExperimentResult {
        let figures = Dictionary(uniqueKeysWithValues: arms.map { ($0, ArmFigures.compute([], of: scenario, arm: $0)) })
        return ExperimentResult(
            scenario: scenario, driver: driver, seed: 1, startedAt: "", environment: [],
            arms: arms.map { ArmResult(arm: $0, history: [], figures: figures[$0] ?? [:]) },
            verdicts: Verdicts.judge([figures.mapValues { FigureValue.all($0, lowerBounds: [:]) }], by: scenario))
    }

    @Test func aMessageIsLateAfterTenSeconds() throws {
        var scenario = try read(Self.yaml(""))
        scenario.duration = .seconds(60)
        // The fourth message still waits at the end, and the fifth has not waited long by then.
        let messages: [(sent: Double, consumed: Double?)] = [(1, 1.5), (2, 12), (3, 13.5), (40, nil), (55, nil)]
        let history = messages.enumerated().flatMap { number, times -> [HistoryEvent] in
            var outcome = HistoryEvent.SendOutcome(broker: 0, attempts: 1, latencyMillis: 1)
            outcome.message = number
            let consumed = times.consumed.map {
                HistoryEvent(time: $0, .consumed(client: 1, producer: 0, message: number))
            }
            return [HistoryEvent(time: times.sent, .send(client: 0, outcome))] + (consumed.map { [$0] } ?? [])
        }
        let figures = ArmFigures.compute(history.sorted { $0.time < $1.time }, of: scenario, arm: .off)
        #expect(figures[.lateMessages] == 2 && figures[.longestWait] == 20)
    }

    @Test(
        arguments: [
            ("{at: 5s, for: 2s, kill: a}", "client: java", .unread, "may be too high"),
            ("{at: 5s, for: 2s, powerLoss: a}", "client: java", .consumedTwice, "may be too low"),
            ("{at: 5s, move: a}", "client: java", .lateMessages, "may be too low"),
            ("{at: 5s, for: 2s, kill: a}", "client: java", .sendsFailed, nil),
            ("{at: 5s, kill: a}", "client: java", .unread, nil),
            ("{at: 5s, for: 2s, pause: a}", "client: java", .unread, nil),
            ("{at: 5s, for: 2s, stop: ns-1}", "client: java", .unread, nil),
            ("{at: 5s, loss: a <-> others, percent: 30}", "client: java", .sendsFailed, "may be too low"),
            ("{at: 5s, loss: a <-> others, percent: 30}", "client: java", .brokerMissing, "may be too low"),
            ("{at: 5s, loss: a <-> others, percent: 30}", "client: java", .consumedTwice, "may be too low"),
            ("{at: 5s, loss: a <-> others, percent: 0}", "client: java", .brokerMissing, nil),
            ("{at: 5s, for: 2s, cut: consumers <-> a}", "client: java", .longestWait, nil),
            ("", "count: 1", .sendsFailed, "may be too low"),
            ("", "client: java, proxy: true", .sendsFailed, "may be too low"),
            ("", "client: java", .sendLatencyP99, "too low"),
        ] as [(String, String, Figure, String?)])
    func modelsDistortFigures(faults: String, producers: String, figure: Figure, start: String?) throws {
        var result = try result(read(Self.yaml(faults, producers: producers)), .simulated, arms: [.off])
        #expect(result.distortion(of: figure).map { String($0.prefix { $0 != ":" }) } == start)
        result.scenario.realPrograms = Self.programs
        #expect(result.distortion(of: figure) == nil && result.scenario.shortcomings == [])
    }

    @Test(
        arguments: [
            ("cut: consumers <-> a", .longestWait), ("pause: a", .deadServed),
        ] as [(String, Figure)])
    func aScenarioCanHidePartOfAFigure(fault: String, figure: Figure) throws {
        let result = try result(read(Self.yaml("{at: 5s, \(fault)}")), .netns, arms: [.off])
        #expect(result.distortion(of: figure)?.hasPrefix("may be too low") == true)
    }

    @Test(.slow) func aLiveRunExplainsItsMarksOnceAndListsOnlyFailedChecks() throws {
        let directory = TemporaryDirectory()
        let file = try directory.write(Self.yaml(""), to: "s.yaml")
        let run = try experiment([
            "run", file, "--driver", "live", "--quiet", "--arms", "off", "--all-figures", "--output", directory.path,
            "--set",
            "checks=[{zombies: 0}, {gossipBytes: 0}, {zombies: at least 1s}]",
        ])
        let lines = run.process.outputLines
        #expect(run.ending == .exit(1), "\(run.process.errorText)")
        #expect(lines.filter { $0.contains("may be distorted") } == ["* may be distorted by timeScale 10"])
        #expect(lines.contains { $0.hasPrefix("Consumed twice") && $0.hasSuffix(" *") })
        #expect(lines.contains("passed   2 of 3 checks") && lines.count { $0.hasPrefix("failed   Zombies") } == 1)
    }

    @Test func theTimeScaleDistortsTheFiguresThatTheDriverNames() throws {
        var result = try result(read(Self.yaml("")), .live, arms: [.off])
        result.environment = LiveDriver(
            executable: "", workDirectory: "", seed: 1, apacheCommand: nil, usesNamespaces: false
        ).shortcomings(of: result.scenario)
        #expect(result.distortion(of: .lateMessages) == "may be distorted by timeScale 10")
        #expect(result.distortion(of: .sendsFailed) == nil)
    }

    @Test(arguments: ["cut: a <-> ns-1", "powerLoss: a"]) func theProxiesAreBlamedBeforeTheTimeScale(fault: String)
        throws
    {
        var result = try result(read(Self.yaml("{at: 5s, for: 5s, \(fault)}")), .live, arms: [.off])
        result.environment = ["timeScale 10 distorts timeToConverge"]
        #expect(result.distortion(of: .timeToConverge)?.hasPrefix("may be distorted by the proxies") == true)
        #expect(result.distortion(of: .gossipBytes) == nil)
        (result.driver, result.environment) = (.netns, [])
        #expect(result.distortion(of: .timeToConverge) == nil)
    }

    @Test(
        arguments: [
            ("0.8.0", "0.9.0", "", true), ("0.9.0", "0.10.0", "", false), ("0.7.0", "0.8.0", "", false),
            ("0.9.0", "0.10.0", "{at: 5s, wipeWritePermission: a}", true),
        ])
    func aComparisonNamesAChangedDefinition(old: String, new: String, fault: String, isChanged: Bool) throws {
        let results = try [old, new].map { version in
            var result = try result(read(Self.yaml(fault)), .simulated, arms: [.off])
            result.environment = ["hearsay \(version), commit 0"]
            return result
        }
        let marked = ResultComparison(results[0], results[1]).rows.filter {
            $0.distortion?.contains("definition") == true
        }
        #expect(marked.map(\.figure) == (isChanged ? [.timeToConverge] : []))
    }

    @Test func oneLineSaysWhatWasAModel() throws {
        let scenario = try read(Self.yaml(""))
        #expect(
            result(scenario, .live, arms: [.off, .apache]).realism
                == "Real: Hearsay's nodes, Apache's NameServer. Models: brokers, clients, network faults (proxies on loopback)."
        )
        #expect(
            result(scenario, .netns, arms: [.stock]).realism
                == "Real: Hearsay's nodes, the kernel's network. "
                + "Models: brokers, clients, Apache's NameServer (stock is Hearsay with its removal rule).")
    }

    @Test func realProgramsAreNamedAndCannotMeasureUnansweredLookups() throws {
        let scenario = try read(Self.yaml("")).running(on: Self.programs, arms: [.apache, .off])
        let once = result(scenario, .netns, arms: [.apache, .off])
        let runs = (1...5).map { ExperimentRun($0, of: scenario) }
        let directory = TemporaryDirectory()
        try ResultFiles.write(ExperimentResult(runs, runs.map { _ in once }, seed: 1), into: directory.path)
        let result = try ResultFiles.read(directory.path)
        #expect(result.realism.hasSuffix("RocketMQ 5.5.1 on Java 17.0.15, the kernel's network. Nothing was a model."))
        #expect(result.arms.allSatisfy { $0.figures[.unanswered] == nil && $0.figures[.wrongAnswers] == 0 })
        #expect(text(of: directory.file("runs.csv"))?.contains(",apache,unanswered,,\n") == true)
        #expect(!result.held && result.verdicts.map(\.held) == [false, false, true, true])
        #expect(result.verdicts[0].unknown?.hasPrefix("unanswered needs modelled clients") == true)
        let page = try #require(text(of: directory.file("report.html")))
        for part in [
            "Nothing was a model.", ">? unknown</td>", "Unknown: 1 of 2 checks.",
            "mean difference from apache with",
        ] { #expect(page.contains(part), "\(part)") }
        #expect(!page.contains("f-unanswered") && !ExperimentAnswer(result).figures.contains(.unanswered))
    }

    @Test func aScenarioWithoutAGroupSaysWhatItLacks() {
        #expect(
            FigureSelection(ReportSample.standard).gaps == [
                "Not measured: consumed twice, waited over 10 s, longest wait. "
                    + "That needs consumers with client: java and a group, but this file has none."
            ])
    }

    @Test(.slow) func theTerminalGivesTheAnswerThenWhatClientsGot() throws {
        let directory = TemporaryDirectory()
        let file = try directory.write(Self.yaml("{at: 5s, for: 2s, kill: a}"), to: "s.yaml")
        func output(_ more: String...) throws -> [String] {
            try experiment(["run", file, "--driver", "simulated", "--quiet", "--output", directory.path] + more)
                .process.outputLines.filter { !$0.isEmpty }
        }
        let lines = try output()
        let starts = [
            "Short", "The number of unread", "The number of unanswered", "This is one run", "WHAT CLIENTS GOT",
            "Sends failed", "Consumed twice", "Waited over 10 s", "Longest wait", "22 other figures", "Real: ",
            "passed   2 of 2 checks", "report: ",
        ]
        #expect(zip(lines, starts).map { String($0.prefix($1.count)) } == starts)
        #expect(lines.dropFirst().first?.contains("(may be too high: a stand-in broker") == true)
        #expect(try output("--all-figures").contains { $0.hasPrefix("Unread ") && $0.contains("may be too high") })
        let json = try output("--json").joined()
        #expect(json.contains("\"realism\":\"Real: the code") && json.contains("\"unread\":\"may be too high"))
    }
}
