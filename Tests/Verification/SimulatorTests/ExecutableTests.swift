import Simulator
import TestSupport
import TestTraits
import Testing

/// `hearsay simulate` as a process of its own.
@Suite struct ExecutableTests {
    private func simulate(_ arguments: String...) throws -> (ending: NodeProcess.Ending, lines: [String]) {
        let process = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: ["simulate"] + arguments)
        let ending = try process.waitForExit(within: .seconds(300))
        return (ending, process.outputLines)
    }

    /// Invariant 26: two processes and this one agree on the whole trace (Swift seeds its hashing in each anew).
    @Test(.slow) func oneSeedIsOneRunInEveryProcess() throws {
        let runs = try (0..<2).map { _ in try simulate("--seed", "5", "--duration", "5m", "--json") }
        #expect(runs[0].ending == .exit(0))
        #expect(runs[0].lines == runs[1].lines && runs[0].lines.count == 1)
        var cluster = ClusterOptions(seed: 5)
        cluster.drawWorld()
        var options = SimulationOptions(cluster: cluster)
        options.duration = .seconds(300)
        options.traceLines = 40
        let hash = String(Simulation(options).run().traceHash, radix: 16)
        #expect(runs[0].lines.first?.contains("\"traceHash\":\"\(hash)\"") == true, "\(runs[0].lines), here \(hash)")
    }

    @Test(.slow) func workersChangeNoTrace() throws {
        let sweeps = try ["1", "3"].map {
            try simulate("--seeds", "3", "--duration", "20s", "--json", "--jobs", $0).lines
        }
        #expect(sweeps[0] == sweeps[1] && sweeps[0].count == 3)
    }

    /// Seeds, and how many of them are odd.
    @Test(.slow, arguments: [("1", 0), ("20", 4)])
    func oddWorldsAreChosen(seeds: String, odd: Int) throws {
        let sweep = try simulate("--seed", "2", "--seeds", seeds, "--odd", "--duration", "10s")
        #expect(sweep.lines.last?.hasPrefix("\(odd) odd of \(seeds) seeds from 2, 0 failed") == true, "\(sweep.lines)")
    }

    /// The seed comes first and the verdict last, and only a trace lists the faults of a good run. A sweep ends with its summary.
    @Test(.slow) func printsTheSeedFirstAndTheVerdictLast() throws {
        let one = try simulate("--seed", "2", "--duration", "2m")
        #expect(one.ending == .exit(0))
        #expect(one.lines.first?.hasPrefix("seed 2, ") == true && one.lines.last == "all checks passed", "\(one.lines)")
        #expect(!one.lines.contains { $0.hasPrefix("  #") })
        #expect(
            try simulate("--seed", "2", "--duration", "2m", "--trace").lines.dropFirst().first?.hasPrefix("  #") == true
        )
        let sweep = try simulate("--seeds", "5", "--duration", "1m")
        #expect(sweep.ending == .exit(0))
        #expect(sweep.lines.contains { $0.wholeMatch(of: /worse +closeGrace +[0-9]+ s/) != nil })
        #expect(sweep.lines.last?.hasPrefix("5 seeds from 1, 0 failed") == true, "\(sweep.lines)")
    }

    /// Seed 16 draws `gateUnknownTopics`, which `hearsay init` does not set.
    @Test(.slow) func initSettingsReplaceTheDrawnOnes() throws {
        let run = ["--mode=protect", "--init-settings"]
        let lines = try run.map { try simulate("--seed", "16", "--duration", "10s", "--json", $0).lines.joined() }
        #expect(lines.map { $0.contains("gateUnknownTopics") } == [true, false])
        #expect(lines[1].contains("--mode protect --init-settings"))
    }

    @Test(.slow) func anIntendedDifferenceIsNamed() throws {
        let run = try simulate("--seed", "3209", "--mode", "observe", "--json")
        #expect(run.ending == .exit(0))
        #expect(run.lines.first?.contains("slaveAfterTimeout") == true)
    }

    @Test(arguments: [
        ["--nodes", "0"], ["--seeds", "2", "--trace"], ["--only", "a"], ["--mode", "loud"],
        ["--scenario", "quiet", "--init-settings"],
    ])
    func refusesWrongUsage(arguments: [String]) throws {
        let process = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: ["simulate"] + arguments)
        #expect(try process.waitForExit(within: .seconds(60)) == .exit(2))
    }
}
