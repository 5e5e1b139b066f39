import Basics
import GossipCore
import NameServerCore
import Platform
import Simulator
import Testing

@testable import NameServerNode

/// A node's history outlives the node, and a disk that takes nothing is the history's trouble alone.
@Suite struct HistoryDiskTests {
    private final class Stage {
        let world = World(seed: 1)
        let platform: SimulatedPlatform
        var node: NameServerNode?

        init() { platform = SimulatedPlatform(on: world.makeHost("ns-1", ip: "10.0.0.1"), seed: 1) }

        deinit { world.tearDown() }

        func start(path: String? = "history") throws -> NameServerNode {
            var options = NodeOptions(properties: NamesrvProperties())
            options.properties.kvConfigPath = ""
            options.listen = Address(host: "10.0.0.1", port: 9_876)
            options.history = HistoryOptions(path: path)
            let node = try NameServerNode(platform: platform, options: options, logger: .silent)
            try node.start()
            self.node = node
            return node
        }

        func stop() {
            var isStopped = false
            node?.shutdown { isStopped = true }
            run(10)
            #expect(isStopped)
            node = nil
        }

        func run(_ seconds: Int) { world.run(for: .seconds(seconds)) }

        var file: String { String(decoding: (try? platform.files.read("history", limit: .max)) ?? [], as: UTF8.self) }
    }

    private func kinds(_ text: some StringProtocol) -> [String] {
        text.split(separator: "\n").filter { !$0.hasPrefix("\t") }.map { String($0.split(separator: "\t")[1]) }.filter {
            $0 != "traffic"
        }
    }

    @Test func theNextLifeKnowsTheLast() throws {
        let stage = Stage()
        _ = try stage.start()
        stage.run(95)
        #expect(stage.file.split(separator: "\n").count { $0.contains("\ttraffic\t0\t0\t30000") } == 3)
        stage.stop()
        let node = try stage.start()
        #expect(
            kinds(String(decoding: node.history?.log.bytes ?? [], as: UTF8.self)) == ["started", "stopped", "started"])
        stage.stop()
        #expect(kinds(stage.file) == ["started", "stopped", "started", "stopped"])
    }

    @Test func aTornLineIsMended() throws {
        let stage = Stage()
        stage.platform.files.replace("history", with: Array("1\tk\t\t\tx\n1766458364123\tregis".utf8), backup: false) {
            _ in
        }
        stage.run(1)
        _ = try stage.start()
        stage.run(5)
        #expect(kinds(stage.file) == ["k", "crashed", "started"])
        stage.stop()
    }

    @Test func aFullDiskIsToldAndForgotten() throws {
        let stage = Stage()
        stage.platform.failsFileWrites = true
        let node = try stage.start()
        stage.run(100)
        #expect(stage.file.isEmpty && node.history?.isDiskFailing == true)
        #expect(ReadinessReport(node).isReady && ReadinessReport(node).warnings.map(\.reason) == ["storage"])
        stage.platform.failsFileWrites = false
        stage.run(60)
        #expect(kinds(stage.file) == ["started", "problemBegan", "problemEnded"] && stage.file.contains("\ttraffic\t"))
        #expect(ReadinessReport(node).warnings.isEmpty)
        // One that is full at the end does not keep the node.
        stage.platform.failsFileWrites = true
        stage.stop()
    }

    @Test func aFloodIsCountedAndASingleFailureIsNot() throws {
        let stage = Stage()
        let node = try stage.start()
        for kind in [GossipEvent.Kind.refused, .diverged] {
            for _ in 0..<120 { node.history?.add(GossipEvent(kind: kind, level: .info, text: "x")) }
        }
        stage.run(5)
        #expect(
            kinds(stage.file).count { $0 == "diverged" } == 120 && kinds(stage.file).count { $0 == "refused" } == 51)
        #expect(stage.file.contains("\t70 more events of kind refused were not recorded\n"))
        stage.stop()
    }

    @Test func withoutAFolderItIsInMemory() throws {
        let stage = Stage()
        let node = try stage.start(path: nil)
        stage.run(40)
        #expect(stage.file.isEmpty && node.history?.log.bytes.isEmpty == false)
        stage.stop()
    }
}
