import Foundation
import Glibc
import TestSupport
import TestTraits
import Testing

@testable import Experiments

/// What `experiment run` and `sweep` check, and what becomes of their results.
@Suite struct SavedResultTests {
    private let directory = TemporaryDirectory()

    private func run(_ more: String, _ words: String..., command: String = "run") throws -> (
        status: NodeProcess.Ending, text: String
    ) {
        let file = try directory.write(shortScenario("short", "cut: broker-a <-> ns-2") + more, to: "s.yaml")
        let (ending, process) = try experiment([command, file, "--output", directory.path] + words)
        return (ending, (process.outputLines + [process.errorText]).joined(separator: "\n"))
    }

    @Test(
        .slow,
        arguments: [
            ("{brokerMissing: 0}", "stock", 1, "failed   Reachable broker missing ≤ 0 broker·s, in stock"),
            ("{brokerMissing: 0, in: [off]}", "stock", 1, "unknown  no check applies to stock"),
            (
                "{zombies: 0}, {brokerMissing: 0, in: [off]}", "stock", 0,
                "1 of 1 check; 1 more for arms that did not run"
            ),
            ("{zombies: at most 100% of off}", "stock", 1, "(the arm off did not run"),
            ("{deadServed: at least 1s}", "off", 1, "(the run has no value of it)"),
        ] as [(String, String, Int32, String)])
    func anUncheckedRunDoesNotPass(checks: String, arms: String, status: Int32, line: String) throws {
        let done = try run("checks: [\(checks)]", "--arms", arms)
        #expect(done.status == .exit(status) && done.text.contains(line), "\(done.text)")
        #expect(!done.text.contains("Not measured"), "the scenario has no clients")
    }

    @Test(arguments: [
        ([Arm.off], false, DriverKind.simulated), ([.off], true, .live), ([.off, .apache], false, .live),
    ])
    func theSimulatorIsTheUsualDriver(arms: [Arm], setsTimeScale: Bool, driver: DriverKind) {
        var scenario = Scenario.sample
        scenario.arms = arms
        #expect(scenario.usualDriver(setsTimeScale: setsTimeScale) == driver)
    }

    @Test(.slow) func aLongerTimeoutIsNotCappedByTheLimitOfIdleConnections() throws {
        let done = try run(
            "checks: [{brokerMissing: 0}]", "--set", "timings={expiry: 10m}", "--set", "duration=200s", "--set",
            "faults.1.for=3m")
        #expect(done.status == .exit(0), "\(done.text)")
    }

    @Test(.slow) func oneRepeatedRunDoesNotReplaceTheOthers() throws {
        let clients = "clients: {producers: {client: java}}"
        let all = try run(clients, "--runs", "3").text
        #expect(all.contains("BEST") && !all.contains("P95"), "\(all)")
        let one = try run(clients, "--run", "2").text
        #expect(!one.contains("MEDIAN") && one.contains("short/run-2/report.html"), "\(one)")
        let results = try ["short", "short/run-2"].map { try ResultFiles.read(directory.file($0)) }
        #expect(results[0].driver == .simulated && results[1].runs == [results[0].runs[1]])
    }

    @Test func aDirectoryThatTakesNoFileIsRefusedBeforeTheRun() throws {
        try directory.write("", to: "short")
        let done = try run("", "--runs", "2")
        #expect(
            done.status == .exit(2) && done.text.contains("Not a directory") && !done.text.contains("of 2 runs"),
            "\(done.text)")
    }

    @Test(.slow) func figuresArePrintedAlthoughTheyCannotBeSaved() throws {
        try WorkDirectory.make(directory.file("short/report.html"))
        let done = try run("")
        #expect(done.status == .exit(2) && done.text.contains("This is one run"), "\(done.text)")
        #expect(done.text.contains("was not saved: cannot write \(directory.path)/short/report.html: Is a directory"))
    }

    @Test(.slow, arguments: [("run", "short", "runs.csv"), ("sweep", "short-sweep", "sweep.csv")])
    func anEarlierResultIsMovedAside(command: String, folder: String, table: String) throws {
        func result(runs: String) throws -> String? {
            let done =
                command == "run"
                ? try run("", "--runs", runs) : try run("", "--runs", runs, "--vary", "nodes=2", command: command)
            #expect(done.status == .exit(0), "\(done.text)")
            return text(of: directory.file("\(folder)/\(table)"))
        }
        let first = try #require(try result(runs: "3"))
        #expect(try result(runs: "2") != first && text(of: directory.file("\(folder)/earlier/1/\(table)")) == first)
        if command == "run" { #expect(try ResultFiles.read(directory.file("short/earlier/1")).runs.count == 3) }
    }

    @Test(.slow, arguments: [1, 40]) func aSweepResumesAfterATornLine(lostBytes: Int) throws {
        func sweep(_ runs: String) throws -> String? {
            let done = try run("", "--vary", "nodes=2", "--runs", runs, command: "sweep")
            #expect(done.status == .exit(0), "\(done.text)")
            return text(of: directory.file("short-sweep/sweep.jsonl"))
        }
        let whole = try #require(try sweep("3"))
        let torn = whole.split(separator: "\n").prefix(2).map { $0 + "\n" }.joined().dropLast(lostBytes)
        try directory.write(String(torn), to: "short-sweep/sweep.jsonl")
        #expect(try sweep("3") == whole)
    }

    @Test func twoRunsNeverShareAWorkDirectory() throws {
        let base = directory.file("work")
        do {
            let claims = [try WorkDirectory.Claim(base), try WorkDirectory.Claim(base)]
            #expect(claims.map(\.path) == [base, base + "-2"])
        }
        // A child process that another test is starting holds the lock until its exec.
        #expect(try poll { try WorkDirectory.Claim(base).path == base })
    }
}
