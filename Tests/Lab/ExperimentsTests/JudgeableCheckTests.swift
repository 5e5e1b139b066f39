import TestSupport
import Testing

@testable import Experiments

/// Whether a run can judge its checks is known before it begins.
@Suite struct JudgeableCheckTests {
    private func real(_ name: String, arms: [Arm]? = nil) throws -> Scenario {
        try Scenario.load(path: "\(CommandTests.shipped)/\(name).yaml")
            .running(on: .init(rocketMQ: "5.5.1", java: "17"), arms: arms)
    }

    /// The scenarios of the README's table, with the least and the most that runs on RocketMQ 5.5.1 have measured.
    private static let measured: [String: [Arm: [Figure: ClosedRange<Double>]]] = [
        "consumer-group-cut": [
            .apache: [.consumedTwice: 191...234, .queuesUnowned: 366...497],
            .protect: [.consumedTwice: 0...0, .queuesUnowned: 0...0],
        ],
        "failed-sends": [.apache: [.sendsFailed: 110...137], .protect: [.sendsFailed: 46...66]],
        "fast-failover": [
            .apache: [.sendsFailed: 111...123, .deadServed: 104...119],
            .protect: [.sendsFailed: 5...7, .sendTimeLost: 31...46],
        ],
    ]

    @Test(arguments: measured.keys.sorted()) func theREADMEsExperimentsPassOnRealRocketMQ(name: String) throws {
        let scenario = try real(name)
        #expect(scenario.unjudgeableChecks == [])
        let runs = [\ClosedRange<Double>.lowerBound, \.upperBound].map { end in
            Self.measured[name]!.mapValues { FigureValue.all($0.mapValues { $0[keyPath: end] }, lowerBounds: [:]) }
        }
        let verdicts = Verdicts.judge(runs, by: scenario)
        #expect(verdicts.count == scenario.checks.count && verdicts.filter { !$0.held } == [])
    }

    @Test func onlyTheChecksOfArmsThatRunAreNamed() throws {
        #expect(try real("automatic-drain").unjudgeableChecks.count == 3)
        #expect(try real("automatic-drain", arms: [.stock]).unjudgeableChecks.count == 1)
    }

    @Test(arguments: [
        ("{zombies: at most 100% of off}", "cannot pass: the arm off does not run; add it to --arms"),
        ("{zombies: 0, in: [off]}", "no check applies to the arms that run"),
    ])
    func theCommandNamesThemBeforeTheFirstArm(check: String, words: String) throws {
        let directory = TemporaryDirectory()
        let file = try directory.write(shortScenario("short", "kill: broker-a") + "checks: [\(check)]", to: "s.yaml")
        let (ending, process) = try experiment(["run", file, "--arms", "stock", "--output", directory.path])
        #expect(ending == .exit(1))
        #expect(process.errorText.prefix { $0 != "\n" }.contains(words), "\(process.errorText)")
    }
}
