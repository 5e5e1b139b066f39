import Basics
import Foundation
import TestSupport
import TestTraits
import Testing

@testable import Experiments

/// Each arm runs what its name says, and stored results are labelled by what they ran.
@Suite struct ArmTests {
    @Test(.slow, arguments: [(Arm.stock, true), (.off, false), (.observe, false)])
    func onlyStockRemovesABrokerWhoseConnectionIsReset(arm: Arm, removes: Bool) throws {
        let run = try Simulated(.quick((6, nil, .reset([Link(from: .broker(0), to: .node(1))]))), arm)
        #expect(run.words(1, 0) == (removes ? [.absent, .registered] : []))
    }

    @Test(arguments: Arm.allCases) func onlyStockPassesTheFlag(arm: Arm) {
        let places = (0..<3).map { Address(host: "127.0.0.1", port: 1_000 + $0) }
        let cluster = LiveCluster(
            scenario: .sample, arm: arm, directory: "x",
            places: LivePlaces(nodes: places, gossip: places, brokers: places),
            advertised: places, seed: 1)
        #expect(cluster.nodeArguments(0).contains("--stock-removal") == (arm == .stock))
    }

    @Test(.slow) func offInFormatOneIsStock() throws {
        let directory = TemporaryDirectory()
        let sample = ReportSample.standard
        let runs = (1...2).map { ExperimentRun($0, of: sample.scenario) }
        let written = ExperimentResult(runs, [sample, sample], seed: 1)
        try ResultFiles.write(written, into: directory.path)
        let json = try #require(text(of: directory.file("results.json")))
        try directory.write(json.replacing(#""format" : 2"#, with: #""format" : 1"#), to: "results.json")
        let read = try ResultFiles.read(directory.path)
        #expect(read.arms.map(\.arm) == [.stock, .observe, .protect, .replicate])
        #expect(read.scenario.arms == read.arms.map(\.arm) && read.arms[0].history == written.arms[0].history)
        #expect(read.distribution(of: .sendsFailed, in: .stock) == written.distribution(of: .sendsFailed, in: .off))
        #expect(!read.verdicts.contains { $0.arm == .off })
        #expect(read.scenario.checks.contains { $0.bound == .atMostOf(.stock, factor: 1) })
    }

    @Test func offInAnEarlierDetectionRecordIsStock() throws {
        let line = """
            {"driver":"simulated","fault":"killed","heartbeat":30,"missing":[],"mode":"off","notes":[],"run":1,"seed":1,\
            "served":[0.1],"timeout":120,"unexcused":0}
            """
        var record = try JSONDecoder().decode(DetectionRecord.self, from: Data(line.utf8))
        #expect(record.current.mode == .stock)
        record.format = 2
        #expect(record.current.mode == .off)
    }
}
