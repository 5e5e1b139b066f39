import Basics
import GossipCore
import HTTPServer
import NameServerCore
import NameServerNode
import Platform
import Remoting
import RemotingTransport
import Simulator
import TestTraits
import Testing

/// Three nodes that replicate key-values, on disks that are full for a while, or damaged while a node is down.
@Suite("Key-values and the disk") struct KeyValueDiskTests {
    private final class Nodes {
        let cluster: Cluster
        private let monitor: SimulatedPlatform
        private var others: [SimulatedPlatform] = []

        init() {
            var options = ClusterOptions(seed: 5)
            (options.mode, options.hasShadows, options.brokers, options.clients) = (.replicate, false, 1, 0)
            options.adjustNode = { options, _ in
                options.http = HTTPOptions(listen: Address(host: options.listen.host, port: 9_878))
            }
            cluster = Cluster(options: options)
            monitor = SimulatedPlatform(on: cluster.world.makeHost("monitor", ip: "10.9.0.1"), seed: 1)
            cluster.start()
            run(180)
        }

        deinit { cluster.world.tearDown() }

        func run(_ seconds: Int) { cluster.world.run(for: .seconds(seconds)) }

        func call(_ code: Int32, _ key: String, _ value: String? = nil, at node: Int) -> RemotingCommand? {
            var fields: KeyValuePairs = ["namespace": "N", "key": key]
            if let value { fields = ["namespace": "N", "key": key, "value": value] }
            var answer: RemotingCommand?
            cluster.administrator.send(RemotingCommand(request: code, fields: fields), to: node) {
                answer = try? $0.get()
            }
            let end = cluster.world.time + Duration.seconds(3).wholeNanoseconds
            while answer == nil, cluster.world.step(until: end) {}
            return answer
        }

        func put(_ key: String, _ value: String, at node: Int) -> Int32? {
            call(RequestCode.putKVConfig, key, value, at: node)?.code
        }

        func value(_ key: String, at node: Int) -> String? { call(RequestCode.getKVConfig, key, at: node)?["value"] }

        func page(_ path: String, of node: Int) -> String {
            let host = cluster.nodes[node].address.host
            let asker = Asker("GET \(path) HTTP/1.1\r\nHost: \(host)\r\nConnection: close\r\n\r\n")
            _ = monitor.connect(
                to: Address(host: host, port: 9_878), timeout: .seconds(3), options: StreamOptions(), handler: asker)
            let end = cluster.world.time + Duration.seconds(10).wholeNanoseconds
            while !asker.isDone, cluster.world.step(until: end) {}
            return asker.answer
        }

        /// Changes a file of a node that is down.
        func change(_ path: String, of node: Int, _ change: (inout [UInt8]) -> Void) throws {
            let files = disk(of: node)
            var content = try #require(try files.read(path, limit: .max), "no \(path)")
            change(&content)
            files.replace(path, with: content, backup: false) { _ in }
            run(1)
        }

        /// Takes a file from a node that is down.
        func remove(_ path: String, of node: Int) throws { try disk(of: node).rename(path, to: "removed") }

        func content(_ path: String, of node: Int) -> String {
            String(decoding: (try? disk(of: node).read(path, limit: .max)) ?? [], as: UTF8.self)
        }

        /// As another process on its machine sees it.
        private func disk(of node: Int) -> any FileStore {
            others.append(SimulatedPlatform(on: cluster.nodes[node].host, seed: 9))
            return others[others.count - 1].files
        }
    }

    @Test("on a full disk requests are refused, other nodes' values wait in memory, and the node says so")
    func fullDisk() throws {
        let nodes = Nodes()
        let disk = try #require(nodes.cluster.nodes[0].platform)
        #expect(nodes.put("k", "1", at: 0) == 0)
        nodes.run(10)
        #expect(nodes.content("kvConfig.json", of: 0) == #"{"configTable":{"N":{"k":"1"}}}"#)
        disk.failsFileWrites = true
        for code in [RequestCode.putKVConfig, RequestCode.deleteKVConfig] {
            let refusal = nodes.call(code, "k", "2", at: 0)
            #expect(refusal?.code == 1)
            #expect(refusal?.remark?.contains("was not applied") == true && refusal?.remark?.contains("ENOSPC") == true)
        }
        #expect(nodes.value("k", at: 0) == "1")
        #expect(nodes.put("l", "3", at: 1) == 0)
        nodes.run(10)
        #expect(nodes.value("l", at: 0) == "3")
        #expect(nodes.value("k", at: 1) == "1", "nobody heard of what was refused")
        let ready = nodes.page("/readyz", of: 0)
        #expect(ready.hasPrefix("HTTP/1.1 200 OK\r\n") && ready.contains(#""reason":"storage""#))
        let metrics = nodes.page("/metrics", of: 0)
        #expect(
            metrics.contains("\nhearsay_storage_failing 1\n") && metrics.contains("\nhearsay_unsaved_key_values 1\n"))
        disk.failsFileWrites = false
        // Nobody has to ask for anything.
        nodes.run(15)
        #expect(nodes.content("kvConfig.json", of: 0) == #"{"configTable":{"N":{"k":"1","l":"3"}}}"#)
        #expect(nodes.page("/metrics", of: 0).contains("\nhearsay_unsaved_key_values 0\n"))
        // The history is written again within 30 s.
        nodes.run(15)
        #expect(nodes.page("/metrics", of: 0).contains("\nhearsay_storage_failing 0\n"))
        #expect(!nodes.page("/readyz", of: 0).contains("storage"))
        #expect(nodes.put("k", "4", at: 0) == 0)
    }

    /// What happened to the files of a node that alone had the newest value, and which value it has afterwards.
    struct Damage: CustomTestStringConvertible, Sendable {
        var testDescription: String
        var file = "kvConfig.json.stamps"
        var after = "new"
        var change: @Sendable (inout [UInt8]) -> Void
    }

    static let damages = [
        Damage(testDescription: "a flipped bit in the stamps") { $0[$0.count / 2] ^= 4 },
        Damage(testDescription: "half a file of stamps") { $0.removeLast($0.count / 2) },
        Damage(testDescription: "an empty file of stamps") { $0 = [] },
        Damage(testDescription: "a file of stamps of zeros") { $0 = $0.map { _ in 0 } },
        // It reads well, so it counts.
        Damage(testDescription: "a flipped bit in the value", file: "kvConfig.json", after: "ne7") { bytes in
            for index in bytes.indices where bytes[index] == UInt8(ascii: "w") { bytes[index] ^= 0x40 }
        },
        Damage(testDescription: "a value changed by hand", file: "kvConfig.json", after: "mine") { bytes in
            bytes = Array(#"{"configTable": {"N": {"k": "mine"}}}"#.utf8)
        },
        // Nothing is left of it; the others know an older one.
        Damage(testDescription: "half a kvConfig.json", file: "kvConfig.json", after: "old") {
            $0.removeLast($0.count / 2)
        },
    ]

    @Test(
        "whatever is damaged, an older value does not beat the newest one for lack of a stamp", .slow,
        arguments: damages)
    func damaged(_ damage: Damage) throws {
        let nodes = Nodes()
        #expect(nodes.put("k", "old", at: 0) == 0)
        nodes.run(10)
        #expect(nodes.value("k", at: 2) == "old")
        for node in nodes.cluster.nodes[1...] { node.kill() }
        #expect(nodes.put("k", "new", at: 0) == 0)
        nodes.run(15)
        nodes.cluster.nodes[0].kill()
        try nodes.change(damage.file, of: 0, damage.change)
        for node in nodes.cluster.nodes { node.start() }
        nodes.run(60)
        #expect(nodes.value("k", at: 0) == damage.after)
        #expect(nodes.value("k", at: 1) == "old")
        // Somebody decides.
        #expect(nodes.put("k", "decided", at: 2) == 0)
        nodes.run(10)
        #expect((0..<3).map { nodes.value("k", at: $0) } == ["decided", "decided", "decided"])
    }

    @Test("a value without a stamp is contested, not overwritten", .slow, arguments: [true, false])
    func unstamped(isFileMissing: Bool) throws {
        let nodes = Nodes()
        let first = nodes.cluster.nodes[0]
        // Without replication a node writes no stamps, and this one never learns of the older write.
        if !isFileMissing { first.kill() }
        #expect(nodes.put("k", "old", at: 1) == 0)
        nodes.run(15)
        for node in nodes.cluster.nodes[1...] { node.kill() }
        if !isFileMissing {
            let adjust = first.adjust
            first.adjust = {
                adjust?(&$0)
                $0.gossip?.settings.mode = .observe
            }
            first.start()
            first.adjust = adjust
            nodes.run(5)
        }
        #expect(nodes.put("k", "new", at: 0) == 0)
        nodes.run(15)
        first.kill()
        if isFileMissing { try nodes.remove("kvConfig.json.stamps", of: 0) }
        for node in nodes.cluster.nodes { node.start() }
        nodes.run(60)
        #expect((0..<2).map { nodes.value("k", at: $0) } == ["new", "old"])
    }

    @Test("a node that was just paused refuses a write, and the one that it acknowledges wins")
    func afterAPause() {
        let nodes = Nodes()
        let host = nodes.cluster.nodes[0].host
        host.pause(.process)
        nodes.run(12)
        #expect(nodes.put("k", "earlier", at: 1) == 0)
        host.resume(timersFirst: false, wallCatchesUp: true)
        #expect(nodes.put("k", "refused", at: 0) == ResponseCode.systemError)
        nodes.run(6)
        #expect(nodes.value("k", at: 0) == "earlier" && nodes.put("k", "later", at: 0) == 0)
        nodes.run(10)
        #expect((0..<3).map { nodes.value("k", at: $0) } == ["later", "later", "later"])
    }
}
