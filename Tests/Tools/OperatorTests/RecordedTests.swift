import Basics
import ClusterView
import EventLoop
import Foundation
import GossipCore
import Platform
import Remoting
import RemotingTransport
import Simulator
import TestSupport
import TestTraits
import Testing

@testable import ClusterPage

/// What operators read in each recorded situation. `HEARSAY_REWRITE=1` rewrites the files Records/NAME.txt.
@Suite struct RecordedTests {
    private static let commands = [
        "status", "diff --settle 10ms --topics \(RecordedAnswers.topics.joined(separator: ","))", "route topic-0",
        "route only-broker-2", "explain broker-1", "explain --topic topic-0", "topics --search only",
    ].flatMap { [$0, $0 + " --json"] }

    @Test(.slow, arguments: Situation.all) func whatOperatorsRead(in situation: Situation) throws {
        let recorded = try RecordedAnswers(of: situation)
        let outputs = try runCommands(situation, recorded)
        let live = try watch(situation, recorded)
        try expectOneVerdict(status: outputs[1], live)
        let text =
            zip(Self.commands, outputs).map { "$ hearsay \($0)\n\($1)\n" }.joined()
            + "$ hearsay status --watch\n\(live.screen.joined(separator: "\n"))\n\nGET /page/stream\n\(live.stream)\n"
        let path = Repository.path("Tests/Tools/OperatorTests/Records/\(situation.name).txt")
        if ProcessInfo.processInfo.environment["HEARSAY_REWRITE"] != nil {
            try text.write(toFile: path, atomically: true, encoding: .utf8)
        }
        let expected = try String(contentsOfFile: path, encoding: .utf8).components(separatedBy: "\n")
        #expect(Array(text.components(separatedBy: "\n").difference(from: expected)) == [])
    }

    /// No number in a node's answer crashes a command, the live view or the console.
    @Test(.slow, arguments: Situation.all.indices) func extremeNumbers(inSituation index: Int) throws {
        var situation = Situation.all[index]
        situation.servers = [:]
        let commands = Self.commands + ["clients", "drain broker-1 --dry-run"]
        let original = try RecordedAnswers(of: situation)
        for seed in UInt64(10 * index)..<UInt64(10 * index + 10) {
            var (numbers, recorded) = (ExtremeNumbers(seed: seed, oneIn: 12), original)
            recorded.text = original.text.components(separatedBy: "\n").map { line in
                guard let body = line.firstIndex(of: "{") else { return line }
                return line[..<body] + numbers.applied(to: String(line[body...]))
            }.joined(separator: "\n")
            _ = try watch(situation, recorded, isIntact: false)
            guard seed % 10 == 0 else { continue }
            for (command, output) in zip(commands, try runCommands(situation, recorded, commands)) {
                #expect(output.contains(/exit\([0-3]\)\n$/), "\(command), seed \(seed), \(numbers.changed): \(output)")
            }
        }
    }

    /// Apache's 4.x never answers a request that it does not know, where 5.x refuses it.
    @Test func apaches4IsTreatedAsIts5() throws {
        let commands = [
            "topics", "clients", "clients --json", "events", "drain broker-1 --dry-run", "undrain broker-1",
            "admin kv export", "explain --topic topic-0", "route topic-0 --view outer", "route missing", "status",
        ]
        var situation = try #require(Situation.all.first { $0.name == "migration" })
        let recorded = try RecordedAnswers(of: situation)
        let outputs = try [ReplayedNode.Kind.apache4, .apache5].map { kind in
            situation.servers = [1: kind, 2: kind]
            return try runCommands(situation, recorded, commands).map { $0.replacing("4.9.8", with: "5.3.3") }
        }
        for (index, command) in commands.enumerated() {
            #expect(outputs[0][index] == outputs[1][index], "\(command)")
            #expect(!outputs[0][index].contains("Usage:"), "\(command)")
        }
    }

    /// `status --json`, `status --watch` and the console give the same level and the same first cause.
    private func expectOneVerdict(status output: String, _ live: (screen: [String], stream: String)) throws {
        struct Status: Decodable { var level: String, verdict: String }
        struct Round: Decodable {
            struct Verdict: Decodable { var level: String, cause: String? }
            var verdict: Verdict
        }
        var json = String(output.prefix { $0 != "\n" })
        for (index, address) in RecordedAnswers.addresses.enumerated() {
            json = json.replacingOccurrences(of: "127.0.0.1:1000\(index + 1)", with: "\(address)")
        }
        let status = try JSONDecoder().decode(Status.self, from: Data(json.utf8))
        let console = try JSONDecoder().decode(Round.self, from: Data(live.stream.utf8)).verdict
        let lines = live.screen[2].contains(" in use take") ? 1...2 : 1...1
        #expect(live.screen[lines].joined(separator: "; ") == status.verdict)
        #expect(console.level == status.level)
        // If no node answers, only the console lists them.
        let cause = console.cause?.replacing(/^no node answers .*/, with: "no node answers")
        #expect(status.verdict.hasPrefix(cause.map { "NOT OK: \($0)" } ?? "OK: "))
    }

    /// Runs the real program against the answers. Returns each command's output and exit status, with the ports 10001 to 10003.
    private func runCommands(_ situation: Situation, _ recorded: RecordedAnswers, _ commands: [String] = commands)
        throws -> [String]
    {
        let loop = try EventLoop()
        // Commands sort nodes by their addresses, so the ports must ascend.
        let listening = try (0..<3).map { _ in
            let node = ReplayedNode(nil)
            return (
                node, try RemotingServer(platform: loop, address: Address(host: "127.0.0.1", port: 0), handler: node)
            )
        }.sorted { $0.1.address.port < $1.1.address.port }
        let (nodes, servers) = (listening.map(\.0), listening.map(\.1))
        for (index, kind) in situation.servers { nodes[index].kind = kind }
        defer { for server in servers { server.close() } }
        // The port of a node that is down stays taken, but nothing listens on it at the second loopback address.
        let addresses = servers.indices.map {
            "127.0.0.\(recorded.answers(of: $0).isEmpty ? 2 : 1):\(servers[$0].address.port)"
        }
        var local = recorded
        // Commands follow the nodes' lists, so these must name only the test's servers.
        for (index, address) in addresses.enumerated() {
            for simulated in ["\(RecordedAnswers.addresses[index])", "ns-\(index + 1):9876"] {
                local.text = local.text.replacingOccurrences(of: simulated, with: address)
            }
        }
        for (index, node) in nodes.enumerated() { node.answers = local.answers(of: index) }
        let timeout = situation.servers.values.contains(.hung) ? "3s" : "60s"
        let processes = try commands.map {
            try NodeProcess(
                ProductsDirectory.executable("hearsay"),
                arguments: $0.components(separatedBy: " ") + [
                    "-n", addresses.joined(separator: ";"), "--timeout", timeout,
                ],
                environment: ["TZ": "UTC"])
        }
        var timer: (any PlatformTimer)?
        timer = loop.makeTimer {
            if processes.allSatisfy({ $0.ending != nil }) { return loop.stop() }
            timer?.start(at: loop.now + .milliseconds(20))
        }
        timer?.start(at: loop.now)
        loop.run()
        timer = nil
        return try processes.map { process in
            let ending = try process.waitForExit()
            let text = process.outputLines.map { $0 + "\n" }.joined() + process.errorText + "\(ending)\n"
            return addresses.enumerated().reduce(text) {
                $0.replacingOccurrences(of: $1.element, with: "127.0.0.1:1000\($1.offset + 1)")
            }
        }
    }

    /// Polls the answers for eight seconds of virtual time, as `status --watch` and the console do.
    private func watch(_ situation: Situation, _ recorded: RecordedAnswers, isIntact: Bool = true) throws -> (
        screen: [String], stream: String
    ) {
        let world = World(seed: 1)
        defer { world.tearDown() }
        (world.defaultConditions.latency, world.defaultConditions.jitter) = (1_000, 0)
        let nodes = (0..<3).map { ReplayedNode(situation.servers[$0]) }
        let servers: [RemotingServer] = try RecordedAnswers.addresses.enumerated().compactMap { index, address in
            let platform = SimulatedPlatform(on: world.makeHost("ns-\(index + 1)", ip: address.host), seed: 1)
            nodes[index].answers = recorded.answers(of: index)
            nodes[index].elapsedMillis = { Int(world.time / 1_000_000_000) * 1_000 }
            return nodes[index].answers.isEmpty
                ? nil : try RemotingServer(platform: platform, address: address, handler: nodes[index])
        }
        defer { for server in servers { server.close() } }
        let platform = SimulatedPlatform(on: world.makeHost("operator", ip: "10.9.0.1"), seed: 1)
        let places = RecordedAnswers.addresses.map { (name: "\($0)", address: $0) }
        let poller = ClusterPoller(ClusterClient(platform: platform, nodes: places, timeout: .seconds(1)), cluster: "")
        var encoder = RoundEncoder(origin: platform.now)
        poller.start()
        world.run(for: .seconds(8.5))
        poller.stop()
        for (index, node) in nodes.enumerated() where isIntact {
            // Hearsay's nodes are not asked for the cluster list in each round, and Apache's log an error at each unknown request.
            let code = situation.servers[index] == nil ? RequestCode.getBrokerClusterInfo : RequestCode.getNodeStatus
            #expect(node.codes.count { $0 == code } <= 1 || situation.servers[index] == .denying)
            if situation.mode == .off, situation.servers[index] == nil {
                #expect(node.codes.count { $0 == RequestCode.getGossipStatus } == 1)
            }
        }
        let round = encoder.encode(poller.model, [], now: platform.now, wallTime: platform.wallTime, wantsWhole: false)
        let screen = LiveScreen(width: 200, height: 0, colour: false).summary(poller.model)
        return (screen, String(decoding: round.change, as: UTF8.self))
    }
}
