import Foundation
import Glibc
import TestSupport
import TestTraits
import Testing

@testable import Experiments

/// The whole of `experiment run --rocketmq`, with the substitute JDK. It mostly waits, so it is a suite of its own.
@Suite(.slow, .needsNamespaces, .needsRoomForRocketMQ, .needs(.python)) struct RocketMQRunTests {
    @Test func aScenarioWithARestartRunsInBothArms() throws {
        let rocketMQ = try SubstituteRocketMQ()
        let process = try rocketMQ.start()
        // Real clients cannot measure the third check.
        try #require(try process.waitForExit(within: .seconds(580)) == .exit(1), "\(process.errorText)")
        #expect(process.errorText.contains("This takes about 7 minutes (apache, protect)"))
        #expect(process.errorText.contains("restart: protect: waiting until "))

        let result = try ResultFiles.read(rocketMQ.results)
        #expect(result.arms.map(\.arm) == [.apache, .protect] && result.driver == .netns)
        #expect(result.scenario.timeScale == 1)
        #expect(result.scenario.realPrograms == .init(rocketMQ: "5.5.1", java: "17.0.99"))
        #expect(result.verdicts.filter(\.held).map(\.arm) == [.apache, .protect])
        #expect(result.verdicts.filter { $0.unknown != nil }.map(\.check) == [2, 2] && result.verdicts.count == 4)
        #expect(result.command?.hasSuffix("--rocketmq '\(rocketMQ.home)'") == true)
        let report = try #require(text(of: "\(rocketMQ.results)/report.html"))
        #expect(report.contains("Nothing was a model."))
        for text in [process.outputLines.joined(separator: "\n"), report] {
            #expect(
                text.contains("RocketMQ 5.5.1") && text.contains("Java 17.0.99") && !text.contains("lower timeScale"))
        }
        for arm in result.arms {
            #expect(arm.figures[.unanswered] == nil && arm.figures[.consumedTwice] == 0)
            #expect(arm.figures[.sendsFailed] == 0, "the failure of the cold producer is before time 0")
            try expectWarmUp(in: arm.history)
            expectSlowRestart(in: arm)
        }
    }

    private func expectWarmUp(in history: [HistoryEvent]) throws {
        let unsteady = history.last {
            switch $0.kind {
            case .send(_, let outcome): outcome.broker == nil
            case .owns: true
            default: false
            }
        }
        #expect(try #require(unsteady).time <= -9.99)
        #expect(history.contains { if case .consumed = $0.kind { $0.time > 0 } else { false } })
        #expect(history.contains { if case .received = $0.kind { $0.time > 0 } else { false } })
    }

    /// The substitute sleeps for 4 s before it restarts, and registers before it prints that it is ready.
    private func expectSlowRestart(in arm: ArmResult) {
        let after = arm.history.drop { $0.kind != .faultEnded(0) }
        guard let began = after.first, let up = after.firstIndex(where: { $0.kind == .process(.broker(0), .up) }) else {
            #expect(arm.wasOverloaded, "the broker has not returned")
            return
        }
        #expect(after[up].time - began.time >= 4)
        #expect(!after[..<up].contains { if case .sight(_, 0, .registered) = $0.kind { true } else { false } })
    }
}

/// How `experiment run --rocketmq` ends early.
@Suite(.serialized, .needsNamespaces, .needsRoomForRocketMQ, .needs(.python)) struct RocketMQEndTests {
    /// The second run also removes the namespaces of the first.
    @Test(arguments: [SIGKILL, SIGINT]) func noProcessIsLeft(after signal: Int32) throws {
        let rocketMQ = try SubstituteRocketMQ()
        let process = try rocketMQ.start()
        let work = "\(rocketMQ.results)/work/apache"
        let nodes = ["ns-1", "ns-2"]
        let hasStarted = poll(within: .seconds(120), every: .milliseconds(100)) {
            process.ending != nil
                || nodes.allSatisfy { text(of: "\(work)/\($0).log")?.contains("boot success") == true }
        }
        try #require(hasStarted && process.ending == nil, "\(process.errorText)")
        let files = nodes.compactMap { text(of: "\(work)/home/\($0)/pid") }.map { "/proc/\($0.dropLast())/stat" }
        // Nobody may reap an orphan in a container.
        func running() -> Int { files.count { text(of: $0)?.contains(") Z ") == false } }
        #expect(running() == 2)
        process.signal(signal)
        #expect(try process.waitForExit(within: .seconds(60)) == (signal == SIGINT ? .exit(2) : .signal(SIGKILL)))
        #expect(poll(within: .seconds(60)) { running() == 0 })
    }

    /// The substitute's compiler takes ten minutes.
    @Test func aSignalDoesNotWaitForTheCompiler() throws {
        let rocketMQ = try SubstituteRocketMQ()
        let process = try rocketMQ.start(["--quiet"], environment: ["SUBSTITUTE_HANG": "javac"])
        let log = "\(rocketMQ.results)/work/apache/javac.log"
        try #require(poll(within: .seconds(120)) { text(of: log) != nil }, "\(process.errorText)")
        // This comes before anything runs.
        #expect(process.errorText.contains("cannot pass: unanswered"))
        process.signal(SIGTERM)
        #expect(try process.waitForExit(within: .seconds(60)) == .exit(2))
        #expect(process.errorText.hasSuffix("interrupted\n"))
    }

    @Test func aJVMThatExitsShowsItsLastLines() throws {
        let rocketMQ = try SubstituteRocketMQ()
        let process = try rocketMQ.start(["--quiet"], environment: ["SUBSTITUTE_CRASH": "ns-2"])
        #expect(try process.waitForExit(within: .seconds(120)) == .exit(2))
        // The first line names the check that real clients cannot measure.
        #expect(
            process.errorText.drop { $0 != "\n" }.dropFirst() == """
                hearsay: restart could not be run: ns-2 exited unexpectedly: exit status 1. \
                The last lines of \(rocketMQ.results)/work/apache/ns-2.log:
                    java.lang.OutOfMemoryError: Java heap space
                        at Substitute.main(Substitute.java:1)

                """)
    }
}

/// Apache's own programs. Each arm takes about four minutes.
@Suite(.slow, .serialized, .needsNamespaces) struct RealRocketMQTests {
    private static let home = ProcessInfo.processInfo.environment["ROCKETMQ_HOME"] ?? ""

    @Test(.enabled(if: !home.isEmpty, "ROCKETMQ_HOME is not set"), arguments: [Arm.apache, .protect])
    func aBrokerRestartsUnderRealClients(arm: Arm) throws {
        let directory = TemporaryDirectory()
        let process = try NodeProcess(
            ProductsDirectory.executable("hearsay"),
            arguments: [
                "experiment", "run", SubstituteRocketMQ.scenario, "--rocketmq", Self.home, "--arms", arm.rawValue,
                "--set", "duration=90s", "--set", "checks=[{zombies: 0}]", "--output", directory.path,
            ])
        try #require(try process.waitForExit(within: .seconds(1_800)) == .exit(0), "\(process.errorText)")
        let history = try ResultFiles.read(directory.file("restart")).arms[0].history
        let restarted = history.drop { $0.kind != .faultEnded(0) }.drop { $0.kind != .process(.broker(0), .up) }
        #expect(restarted.contains { if case .send(_, let outcome) = $0.kind { outcome.broker == 0 } else { false } })
        #expect(restarted.contains { if case .consumed = $0.kind { true } else { false } })
        #expect(restarted.contains { if case .received = $0.kind { true } else { false } })
    }
}
