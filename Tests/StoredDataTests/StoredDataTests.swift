// Each format of stored data in its oldest form. The directories in Fixtures are named after the commits that wrote their files.
// Histories of experiments keep one event of each kind, and the recording keeps one connection. Never write a fixture again.

import AccessControl
import Basics
import ClusterConfiguration
import ClusterSettings
import Foundation
import GossipCore
import Migration
import TestSupport
import Testing

@testable import Experiments

private func fixture(_ name: String) -> String { Repository.path("Tests/StoredDataTests/Fixtures/" + name) }

@Suite(.serialized) struct StoredNodeTests {
    /// A node on a copy of a store. Events and outages expire, so their times are moved to the last minute.
    private func node(on commit: String) throws -> NameServerProcess {
        let (directory, store) = (TemporaryDirectory(), fixture(commit + "/store/"))
        let history = text(of: store + "kvConfig.json.history") ?? ""
        let shift = Int(Date().timeIntervalSince1970 * 1_000) - 60_000 - (Int(history.prefix(13)) ?? 0)
        for name in try FileManager.default.contentsOfDirectory(atPath: store) {
            if name.hasSuffix(".history") || name.hasSuffix(".topics") {
                let old = try #require(text(of: store + name))
                try directory.write(old.replacing(/[0-9]{13}/) { "\(Int($0.output)! + shift)" }, to: name)
            } else {
                try FileManager.default.copyItem(atPath: store + name, toPath: directory.file(name))
            }
        }
        return try NameServerProcess(["productEnvName": "center"], directory: directory)
    }

    private func values(_ node: NameServerProcess, _ namespace: String) throws -> [String: String] {
        try node.connect().call(219, ["namespace": namespace]).json()["table"]?.members.compactMapValues(\.text) ?? [:]
    }

    private func events(_ node: NameServerProcess) throws -> [JSONMeaning] {
        try node.connect().call(29003).json()["events"]?.elements ?? []
    }

    private func hearsay(_ arguments: String...) throws -> NodeProcess {
        let process = try NodeProcess(ProductsDirectory.executable("hearsay"), arguments: arguments)
        _ = try process.waitForExit()
        return process
    }

    @Test func keyValues() throws {
        let node = try node(on: "e762a6d")
        #expect(try values(node, "ORDER_TOPIC_CONFIG") == ["orders": "broker-a:8;broker-b:8"])
        let values = try values(node, "N")
        #expect(values.count == 30 && values["from ns-2"] == #"wert-ä-値-"quoted"\"#)
    }

    /// The keys from k22 on stand only in the journal.
    @Test func journalAndHistory() throws {
        let node = try node(on: "542e848")
        var expected = ["k0": "first 0", "k2": "first 2"]
        for number in 3..<40 { expected["k\(number)"] = "später 订单 \(number)" }
        #expect(try values(node, "Journal") == expected)
        let texts = try events(node).compactMap { $0["text"]?.text }
        #expect(texts.contains("remembered-broker:0 at 127.0.0.1:25911 registered, 2 topics"))
    }

    @Test func brokersDrainMarksAndBackup() throws {
        let node = try node(on: "4d5607c")
        #expect(try node.connect().route("orders").code == 1, "it waits for the listed brokers")
        #expect(try values(node, "HEARSAY_DRAIN") == ["north": "1798416028950"])
        #expect(try values(node, "Backup") == ["订单": "north:4;south:4"])
        let empty = try NameServerProcess()
        _ = try hearsay("admin", "kv", "import", fixture("4d5607c/backup.json"), "-n", "127.0.0.1:\(empty.port)")
        #expect(try values(empty, "Backup") == ["订单": "north:4;south:4"])
    }

    @Test func waitsAndEventsWithParameters() throws {
        let node = try node(on: "f92767c")
        #expect(try node.connect().route("orders").code == 17, "it does not wait for a group without a master")
        #expect(try values(node, "Shop") == ["region": "north"])
        #expect(try events(node).contains { $0["parameters"]?["address"]?.text == "127.0.1.1:24290" })
    }

    /// The outage of one topic goes on, and the other topic was deleted.
    @Test func topics() throws {
        let node = try node(on: "77383f9")
        var verdict = ""
        let isCritical = try poll {
            for topic in ["orders", "retired"] { _ = try node.connect().route(topic) }
            let status = try hearsay("status", "--fail-on", "critical", "-n", "127.0.0.1:\(node.port)")
            verdict = status.outputLines.last ?? ""
            return try status.waitForExit() == .exit(1) && verdict.contains("orders")
        }
        #expect(isCritical && !verdict.contains("retired"), "\(verdict)")
    }

    @Test func properties() throws {
        let path = fixture("e762a6d/namesrv.properties")
        let given = try #require(text(of: path)).split(separator: "\n").dropFirst().map(String.init)
        #expect(Set(given).subtracting(try hearsay("serve", "-c", path, "-p").outputLines) == [])
    }
}

@Suite struct StoredFileTests {
    @Test func stamps() throws {
        let stamps = try KeyValueStamps(decoding: #require(contents(of: fixture("e762a6d/store/kvConfig.json.stamps"))))
        #expect(stamps.stamp(namespace: "N", key: "key-00") == 0x01A2_8744_E0E5_0000)
        #expect(stamps.stamp(namespace: "N", key: "key-07") == 0x01A2_8744_EA9E_0000, "a deletion")
    }

    @Test func configuration() throws {
        let cluster = try ClusterConfiguration.load(path: fixture("e762a6d/cluster.yaml"))
        #expect(cluster.name == "every-key" && cluster.nodes.map(\.listen.port) == [9876, 9886, 9896])
        #expect(cluster.timings.expiry == .seconds(90) && cluster.limits.brokers == 500)
        #expect(cluster.gossip.label == "every-key-label" && cluster.brokers.count == 2)
        #expect(try AccountsFile.load(path: fixture("e762a6d/accounts.yml")).count == 2)
    }

    @Test func recording() throws {
        var rest = contents(of: fixture("e762a6d/traffic.recording"))
        var reader = try RecordingReader { rest.take() }
        var kinds: [RecordedEvent.Kind] = []
        while let event = try reader.next() { kinds.append(event.kind) }
        try #require(kinds.count == 8 && reader.hasEnded)
        #expect(kinds[0] == .began(WallTime(milliseconds: 0x01A2_8744_F7AA), server: "127.0.0.1:53315"))
        #expect(kinds[1] == .opened(client: "127.0.0.1:37980") && kinds[6] == .closedByClient)
        guard case .toServer(let request) = kinds[4], case .toClient(let answer) = kinds[5] else {
            Issue.record("\(kinds)")
            return
        }
        #expect(RawFrame(request).code == 101 && RawFrame(answer).fields == ["value": "1"])
    }

    @Test func resultsOfFormatOne() throws {
        let result = try ResultFiles.read(fixture("e762a6d/results"))
        #expect(result.arms.map(\.arm) == [.stock, .protect])
        #expect(result.arms.map { $0.figures[.falseEvictions] } == [85, 0])
        #expect(result.scenario.faults.map(\.end) == [.seconds(210)] && result.scenario.timings.expiry == .seconds(120))
        #expect(result.arms[0].history.last == HistoryEvent(time: 300, .ended))
        #expect(try Scenario.load(path: fixture("e762a6d/scenario.yaml")).faults == result.scenario.faults)
    }

    @Test func resultsOfSeveralRuns() throws {
        let runs = try ResultFiles.read(fixture("542e848/results")).runs
        #expect(runs.map(\.delay) == [7_998, 15_515, 2_801].map { .milliseconds($0) })
        #expect(runs.map { $0.figures[.stock]?[.falseEvictions] } == [81.5, 83, 83])
    }

    @Test func resultsOfFormatTwoWithAConsumerGroup() throws {
        let result = try ResultFiles.read(fixture("9f20255/results"))
        #expect(result.arms.map(\.arm) == [.stock, .protect] && result.arms[1].figures[.queuesUnowned] == 0)
        #expect(result.scenario.clients.map(\.group) == [nil, "billing", "billing"])
        #expect(try Scenario.load(path: fixture("9f20255/scenario.yaml")).clients == result.scenario.clients)
    }
}
