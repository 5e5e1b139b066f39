import ClusterView
import Foundation
import Glibc
import ProblemCatalogue
import TestSupport
import TestTraits
import Testing

/// Nodes with one configuration file each, and brokers that are plain connections.
private final class Stage {
    let nodes: [ClusterMember]
    let viewPort: PortReservation
    /// A broker that answers probes, if the story has one.
    var probedBroker: NodeProcess?
    /// The listen port of broker a, if the story needs one. Any server answers a probe, so it leads to a node.
    var brokerPort: TestLink?
    /// Any server will do for the controller that the node's properties name.
    private(set) var controller: ClusterMember?
    /// Another host's controller, which goes on running.
    private var otherController: ClusterMember?
    private let directory = TemporaryDirectory()
    private let ports: [(listen: PortReservation, gossip: PortReservation)]
    /// By `name:id`, with one connection per node.
    private var brokers: [String: (port: PortReservation, connections: [RawConnection])] = [:]

    init(nodes count: Int) throws {
        ports = try (0..<3).map { _ in (try PortReservation(), try PortReservation()) }
        viewPort = try PortReservation()
        nodes = ports.prefix(count).enumerated().map { [directory] index, ports in
            ClusterMember(
                name: "ns-\(index + 1)", reservation: ports.listen,
                arguments: ["serve", "--config", directory.file("\(index).yaml"), "--node", "ns-\(index + 1)"],
                greeting: "boot success")
        }
        for index in nodes.indices {
            try configure(index)
            try nodes[index].start()
        }
    }

    /// One node with `enableControllerInNamesrv`, and its controller.
    ///
    /// - Parameter lines: the controller's properties, in which OWN stands for its address, and OTHER for another's.
    init(controller lines: String) throws {
        ports = [(try PortReservation(), try PortReservation())]
        viewPort = try PortReservation()
        func member(_ name: String, at port: PortReservation, _ more: String, in directory: TemporaryDirectory) throws
            -> ClusterMember
        {
            let store = directory.file("\(name).json")
            try directory.write(
                "bindAddress=127.0.0.1\nlistenPort=\(port.port)\nkvConfigPath=\(store)\n\(more)", to: name)
            let member = ClusterMember(
                name: name, reservation: port, arguments: ["serve", "-c", directory.file(name)],
                greeting: "boot success")
            try member.start()
            return member
        }
        let own = lines.replacing("OWN", with: viewPort.address).replacing("OTHER", with: ports[0].gossip.address)
        otherController = try member("other", at: ports[0].gossip, "", in: directory)
        controller = try member("controller", at: viewPort, "", in: directory)
        nodes = [try member("ns-1", at: ports[0].listen, "enableControllerInNamesrv=true\n\(own)", in: directory)]
    }

    /// Writes the file of one node. Two nodes gossip.
    func configure(_ index: Int, listing count: Int? = nil, period: Int = 100, more: String = "") throws {
        let entries = ports.prefix(count ?? nodes.count).enumerated().map { index, ports in
            "  - {name: ns-\(index + 1), listen: '\(ports.listen.address)', gossip: '\(ports.gossip.address)'}\n"
        }
        let text = """
            nodes:
            \(entries.joined())timings: {heartbeat: 1s}
            gossip: {mode: \(nodes.count > 1 ? "observe" : "'off'"), period: \(period)ms}
            nameserver: {orderMessageEnable: true}
            \(more)
            """
        try directory.write(text, to: "\(index).yaml")
    }

    func reload(_ index: Int, listing count: Int? = nil, more: String = "") throws {
        try configure(index, listing: count, more: more)
        try nodes[index].reload()
    }

    func register(_ name: String, _ id: Int = 0, at node: Int = 0, _ change: (inout Registration) -> Void = { _ in })
        throws
    {
        let port = try brokers["\(name):\(id)"]?.port ?? PortReservation()
        let connection = try nodes[node].connect()
        let registration = Registration {
            ($0.broker, $0.id, $0.address, $0.heartbeatTimeoutMillis) = (name, "\(id)", port.address, "600000")
            change(&$0)
        }
        try connection.register(registration).expectOK()
        brokers["\(name):\(id)", default: (port, [])].connections.append(connection)
    }

    func useCertificate(days: Int) throws {
        try TestAuthority("ca").issue("days\(days)", days: days, into: directory)
        try reload(0, more: "tls: {certificate: days\(days).pem, privateKey: days\(days).key}")
    }

    func unregister(_ master: String) throws {
        let (port, connections) = try #require(brokers["\(master):0"])
        let fields: KeyValuePairs<String, String?> = [
            "clusterName": "C", "brokerName": master, "brokerId": "0", "brokerAddr": port.address,
        ]
        for connection in connections { try connection.call(104, fields).expectOK() }
    }

    func crash(_ broker: String) { for connection in brokers[broker]?.connections ?? [] { connection.close() } }

    @discardableResult func run(_ words: String...) throws -> Command {
        try Command(words + ["-n", nodes.map(\.address).joined(separator: ";")])
    }

    /// Sets the largest file that the first node may write.
    func limitFiles(to size: String) throws {
        let pid = try nodes[0].running().pid
        let prlimit = try NodeProcess("/usr/bin/prlimit", arguments: ["--pid", "\(pid)", "--fsize=\(size):"])
        #expect(try prlimit.waitForExit() == .exit(0), "\(prlimit.errorText)")
    }

    func shows(_ kind: Problem) throws -> Bool {
        let findings = try JSONMeaning(try run("status", "--json").output)["findings"]?.elements ?? []
        return findings.contains { $0["kind"]?.text == kind.rawValue }
    }

    /// The times of the events with this kind and cause.
    func times(of event: String) throws -> [Int64] {
        // Each node records `configured` at its own start, and only the first one is reconfigured.
        let command =
            event == "configured"
            ? try Command(["events", "--json", "-n", nodes[0].address]) : try run("events", "--json")
        let events = try JSONMeaning(command.output)["events"]?.elements ?? []
        return events.filter {
            [$0["kind"]?.text, $0["cause"]?.text].compactMap { $0 }.joined(separator: " ") == event
        }
        .compactMap { $0["wallMillis"]?.integer }
    }
}

/// Every problem that `hearsay status` can show has an event when it begins and one when it ends.
@Suite(.ownThread) struct ProblemHistoryTests {
    private struct Story {
        var nodes = 1
        /// The events for the beginning and the end; by default `problemBegan` and `problemEnded` with the kind as their cause.
        var events: (begin: String, end: String)?
        var begin: (Stage) throws -> Void
        var end: (Stage) throws -> Void
    }

    private static func losingMaster(isActing: Bool) -> Story {
        func acting(_ registration: inout Registration) { if isActing { registration.enableActingMaster = "true" } }
        return Story { stage in
            for id in 0...1 { try stage.register("broker-a", id, acting) }
            stage.crash("broker-a:0")
        } end: {
            try $0.register("broker-a", 0, acting)
        }
    }

    private static func views(_ stage: Stage, _ rules: String) -> String {
        "views: [{name: outside, port: \(stage.viewPort.port), \(rules)}]"
    }

    private static func view(_ rules: String) -> Story {
        Story { stage in
            for id in 0...1 { try stage.register("a", id) }
            try stage.reload(0, more: views(stage, rules))
        } end: {
            try $0.reload(0, more: views($0, "default: '{name}-{id}.example.com:{port}'"))
        }
    }

    private static func blockedPort(hasAnswered: Bool) -> Story {
        func register(_ stage: Stage, until probe: String) throws {
            let address = try #require(stage.brokerPort).address
            let isReached = try poll(within: .seconds(90), every: .seconds(1)) {
                for node in 0...1 { try stage.register("a", at: node) { $0.address = address } }
                return try stage.nodes.allSatisfy { try $0.view().brokers["a:0"]?.probe == probe }
            }
            try #require(isReached, "\(probe)")
        }
        return Story(nodes: 2) { stage in
            stage.brokerPort = try TestLink(to: stage.nodes[0].port)
            if hasAnswered { try register(stage, until: "probed") }
            stage.brokerPort?.cut()
            try register(stage, until: "noAnswer")
        } end: {
            $0.brokerPort?.heal()
            try register($0, until: "probed")
        }
    }

    /// The general problems that `status` reports as findings. The others show only in a comparison of nodes.
    private static let findings = Problem.allCases.filter {
        $0.kind == $0 && !differences.contains($0) && !simulated.contains($0) && !causes.contains($0)
    }
    /// They are only the headlines of causes, and no node records them.
    private static let causes: [Problem] = [.partition, .brokerOutOfSight, .stoppedBroker]
    /// They need several hosts, or a minute to end, so WorkingDayTests has them.
    private static let simulated: [Problem] = [.sharedAddress, .connectionLimit, .refusedClient]
    private static let differences: [Problem] = [
        .allNodesDown, .missing, .duplicateID, .topic, .content, .permission, .keyValue, .other, .clock, .versionOnly,
        .settingDiffers, .staleQueues,
    ]

    private static func story(of kind: Problem) -> Story? {
        switch kind {
        case .nodeDown:
            Story(
                events: ("stopped", "started"), begin: { try $0.nodes[0].terminate() }, end: { try $0.nodes[0].start() }
            )
        case .nodeHung:
            Story { stage in
                // A pause is dated by the check that it delays, so no check may be overdue already.
                for _ in 0..<2 { _ = try stage.nodes[0].view() }
                try stage.nodes[0].pause()
                // It takes the timeout of 3 s, which makes the pause long enough to be recorded.
                try stage.run("status")
            } end: {
                try $0.nodes[0].resume()
            }
        case .nodeMisfit:
            Story(
                nodes: 2, events: ("diverged configuration", "healed configuration"),
                begin: { try restart($0, period: 200) }, end: { try restart($0, period: 100) })
        case .storage:
            Story { stage in
                // With any room, the node's next small write would succeed and end the problem.
                try stage.limitFiles(to: "0")
                #expect(try stage.run("admin", "kv", "put", "N", "k", "v").status == .exit(1))
            } end: {
                try $0.limitFiles(to: "unlimited")
            }
        case .noBrokers: Story(nodes: 2, begin: { try $0.register("a") }, end: { try $0.register("a", at: 1) })
        case .notReady:
            Story(events: ("state", "state")) { stage in
                try stage.register("gone")
                try #require(poll { stage.stored("brokers").contains("gone") })
                try stage.nodes[0].terminate()
                try stage.nodes[0].start()
                let status = try stage.run("status", "--strict")
                #expect(
                    status.status == .exit(1) && status.output.contains("gone") && status.output.contains("unready"),
                    "\(status)")
            } end: {
                try $0.register("gone")
            }
        case .oldNodeList:
            Story(
                nodes: 2, events: ("configured", "configured"), begin: { try $0.reload(0, listing: 3) },
                end: { try $0.reload(0) })
        case .masterless, .lostBroker: losingMaster(isActing: false)
        case .absentMaster:
            Story { stage in
                try stage.register("other")
                try stage.register("a") { $0.heartbeatTimeoutMillis = "3000" }
                try stage.unregister("a")
            } end: {
                try $0.register("a")
            }
        case .actingMaster: losingMaster(isActing: true)
        case .silentBroker:
            Story(
                begin: { try $0.register("a") { $0.heartbeatTimeoutMillis = "40000" } }, end: { try $0.register("a") })
        case .addressClash: view("default: '{name}.example.com:10911'")
        case .changedBrokerID:
            Story { stage in
                try stage.reload(0, more: views(stage, "default: '{name}-{id}.example.com:10911'"))
                for id in 0...1 { try stage.register("a", id) }
                #expect(try !stage.shows(.changedBrokerID))
                // The slave is elected, and the old master returns as a slave.
                for id in [1, 0] { try stage.register("a", id) { $0.id = "\(1 - id)" } }
                let status = try stage.run("status", "--strict")
                #expect(status.status == .exit(1) && status.output.contains("view outside maps a by"), "\(status)")
            } end: {
                try $0.reload(0, more: views($0, "default: 'port-{port}.example.com:10911'"))
            }
        case .unmappedBroker: view("addresses: {'a:0': 'x:10'}")
        case .viewOutage:
            Story { stage in
                try stage.register("a")
                try stage.reload(0, more: views(stage, "addresses: {'b:0': 'x:10'}"))
                _ = try RawConnection(port: stage.viewPort.port).route("A")
                try #require(try poll { try stage.run("status", "--fail-on", "critical").status == .exit(1) })
                let status = try stage.run("status")
                #expect(status.status == .exit(1), "\(status)")
                #expect(status.output.contains("1 topic cannot be written through view outside (A)"), "\(status)")
            } end: {
                try $0.reload(0, more: views($0, "addresses: {'a:0': 'x:10'}"))
            }
        case .orderedTopic:
            Story { stage in
                try stage.register("a")
                try stage.run("admin", "kv", "put", "ORDER_TOPIC_CONFIG", "A", "a:8;b:8")
                let status = try stage.run("status", "--strict")
                #expect(status.status == .exit(1) && status.output.contains("topic A lists b,"), "\(status)")
            } end: {
                try $0.register("b")
            }
        case .drained: administering(["drain", "a", "--force"], ["undrain", "a"])
        case .autoDrained:
            Story(events: ("autoDrained", "autoUndrained")) { stage in
                let node = stage.nodes[0]
                try node.terminate()
                try stage.configure(0, more: "probes: {drainAfter: 5s}")
                try node.start()
                // Otherwise every broker of the only host is silent, which is an outage.
                try stage.register("a")
                stage.probedBroker = try NodeProcess.probedBroker("b", at: node.port)
                try #require(try poll(within: .seconds(90)) { try node.view().brokers["b:0"]?.probe == "probed" })
                stage.probedBroker?.signal(SIGSTOP)
            } end: {
                $0.probedBroker?.signal(SIGCONT)
            }
        case .silentPort: blockedPort(hasAnswered: true)
        case .unprobedBroker: blockedPort(hasAnswered: false)
        case .wiped: administering(["admin", "perm", "wipe", "a"], ["admin", "perm", "add", "a"])
        case .missingTopic:
            Story { stage in
                let client = try stage.nodes[0].connect()
                for _ in 0..<3 { _ = try client.route("A") }
            } end: {
                try $0.register("a")
            }
        case .topicOutage:
            Story { stage in
                try stage.register("a")
                _ = try stage.nodes[0].connect().route("A")
                stage.crash("a:0")
                try #require(try poll { try stage.nodes[0].connect().route("A").code == 17 })
                let status = try stage.run("status", "--fail-on", "critical")
                #expect(
                    status.status == .exit(1) && status.output.contains("1 topic cannot be written (A): a has left"),
                    "\(status)")
            } end: {
                try $0.register("a")
            }
        case .droppedTopics:
            Story { stage in
                let marker = RegisteredTopic("SELF_TEST_TOPIC")
                for name in ["a", "b"] { try stage.register(name) { $0.topics = [.a, .b, marker] } }
                _ = try stage.nodes[0].connect().route("A")
                // Only a later round through the table shows that the topic is gone.
                let isShown = try poll(within: .seconds(90), every: .seconds(1)) {
                    try stage.register("a") { ($0.topics, $0.dataVersion) = ([.b, marker], .init(2)) }
                    return try stage.shows(.droppedTopics)
                }
                try #require(isShown)
            } end: {
                try $0.register("a") { ($0.topics, $0.dataVersion) = ([.a, .b, .init("SELF_TEST_TOPIC")], .init(3)) }
            }
        case .refusedBroker:
            Story { stage in
                try stage.reload(0, more: "access: {register: {networks: [10.0.0.0/8]}}")
                for _ in 0..<2 {
                    #expect(try stage.nodes[0].connect().register(Registration { $0.broker = "a" }).code == 16)
                }
                #expect(try stage.run("status", "--fail-on", "critical").status == .exit(0))
            } end: {
                try $0.reload(0)
                try $0.register("a")
            }
        case .missingController:
            Story { stage in
                #expect(try stage.run("diff").status == .exit(0))
                try stage.controller?.terminate()
                try #require(try poll(within: .seconds(90)) { try stage.shows(.missingController) })
                for command in [try stage.run("diff"), try stage.run("status", "--strict")] {
                    #expect(command.status == .exit(1) && command.output.contains("mqcontroller"), "\(command)")
                }
            } end: {
                try $0.controller?.start()
            }
        case .reloadFailed:
            Story { stage in
                try stage.configure(0, more: "probes: {drainAftr: 5s}")
                try stage.nodes[0].running().signal(SIGHUP)
            } end: {
                try $0.reload(0)
            }
        case .awaitsRestart:
            Story(begin: { try $0.reload(0, more: "probes: {drainAfter: 5s}") }, end: { try $0.reload(0) })
        case .certificate: Story(begin: { try $0.useCertificate(days: 13) }, end: { try $0.useCertificate(days: 15) })
        case .sharedTopic:
            Story { stage in
                try stage.register("a")
                try stage.register("x") { $0.cluster = "Staging" }
                let client = try stage.nodes[0].connect()
                try #require(try poll { try client.route("A").code == 0 && stage.shows(.sharedTopic) })
                #expect(try stage.run("status", "--strict").output.contains("C and Staging"))
            } end: {
                $0.crash("x:0")
            }
        case .unreadQueues:
            Story { stage in
                try stage.register("a") { $0.topics = [RegisteredTopic("A", read: 4), .b] }
            } end: {
                try $0.register("a") { $0.dataVersion = RegisteredDataVersion(2) }
            }
        default: nil
        }
    }

    private static func restart(_ stage: Stage, period: Int) throws {
        try stage.nodes[1].terminate()
        try stage.configure(1, period: period)
        try stage.nodes[1].start()
    }

    private static func administering(_ begin: [String], _ end: [String]) -> Story {
        func run(_ words: [String], _ stage: Stage) throws {
            #expect(try Command(words + ["-n", stage.nodes[0].address]).status == .exit(0))
        }
        return Story { stage in
            try stage.register("a")
            try run(begin, stage)
        } end: {
            try run(end, $0)
        }
    }

    private var now: Int64 { Int64(Date().timeIntervalSince1970 * 1_000) }

    private func wait(_ what: String, until condition: () throws -> Bool) throws {
        try #require(try poll(within: .seconds(90), every: .milliseconds(250), until: condition), "\(what)")
    }

    @Test(.slow, arguments: findings.filter { $0 != .autoDrained })
    func aProblemBeginsAndEnds(_ kind: Problem) throws { try play(kind) }

    /// Its broker is a Python script.
    @Test(.slow, .needs(.python)) func anAutomaticDrainBeginsAndEnds() throws { try play(.autoDrained) }

    private func play(_ kind: Problem) throws {
        let story = try #require(Self.story(of: kind), "a new kind of finding needs a story")
        let events = story.events ?? ("problemBegan \(kind.rawValue)", "problemEnded \(kind.rawValue)")
        let peers = "controllerDLegerPeers = n10-OTHER;n1-OWN\ncontrollerDLegerSelfId = n1"
        let stage = try kind == .missingController ? Stage(controller: peers) : Stage(nodes: story.nodes)
        if kind == .oldNodeList { try wait("the first list") { try !stage.times(of: "configured").isEmpty } }
        try #require(try !stage.shows(kind))
        let before = now
        try story.begin(stage)
        try wait("status shows it") { try stage.shows(kind) }
        // A node that does not answer returns its events afterwards.
        if kind != .nodeDown, kind != .nodeHung {
            try wait("the first event") { try stage.times(of: events.begin).contains { $0 >= before } }
        }
        let repair = now
        if story.events == nil, kind != .nodeHung { #expect(try stage.times(of: events.end).isEmpty) }
        try story.end(stage)
        try wait("status no longer shows it") { try !stage.shows(kind) }
        try wait("the second event") { try stage.times(of: events.end).contains { $0 >= repair } }
        #expect(try stage.times(of: events.begin).contains { before...repair ~= $0 })
    }

    @Test(
        .slow,
        arguments: [
            "controllerType=jRaft\njRaftServerId=OWN\ncontrollerDLegerPeers=n0-OTHER\ncontrollerDLegerSelfId=n0",
            "controllerType=jRaft\njRaftServerId=OWN:0:100", "controllerDLegerPeers=n0-OTHER", "",
        ])
    func onlyTheNodesOwnControllerCounts(lines: String) throws {
        let stage = try Stage(controller: lines)
        try stage.controller?.terminate()
        try wait("status shows it") { try stage.shows(.missingController) }
        let output = try stage.run("status").output
        #expect(output.contains(stage.viewPort.address) == lines.contains("OWN"), "\(output)")
    }

    @Test func aPortThatRefusesTheCommandIsNotCalledDown() throws {
        let stage = try Stage(nodes: 1)
        try stage.reload(0, more: Self.views(stage, "default: 'x:{port}', clientsOnly: true"))
        let view = try Command(["status", "-n", stage.viewPort.address]).output
        #expect(
            view.contains("runs, but refuses") && view.contains("clientsOnly") && !view.contains("start it"), "\(view)")
        try stage.reload(0, more: "tls: {mode: enforcing}")
        let plain = try stage.run("status").output
        #expect(plain.contains("--tls") && !plain.contains("start it"), "\(plain)")
    }

    @Test(.slow) func aCrashIsRecordedAtTheNextStart() throws {
        let stage = try Stage(nodes: 1)
        try stage.nodes[0].terminate()
        try stage.nodes[0].start()
        try stage.register("a")
        try stage.run("drain", "a", "--force")
        try wait("the drain is recorded") { try !stage.times(of: "problemBegan drained").isEmpty }
        try wait("the history is on disk") { stage.stored("history").contains("problemBegan") }
        #expect(try stage.times(of: "crashed").isEmpty)
        try stage.nodes[0].kill()
        let killed = now
        try stage.nodes[0].start()
        #expect(try stage.times(of: "crashed").map { $0 <= killed } == [true])
        // The drain began in the last run. It does not begin again, and its end is recorded.
        try stage.register("a")
        try stage.register("b", 0) { $0.heartbeatTimeoutMillis = "4000" }
        try wait("the node has checked") { try !stage.times(of: "problemBegan lostBroker").isEmpty }
        try stage.run("undrain", "a")
        try wait("the drain ends") { try !stage.times(of: "problemEnded drained").isEmpty }
        #expect(try stage.times(of: "problemBegan drained").count == 1)
    }

    @Test(.slow) func aPeerThatWasNeverConnectedIsRecorded() throws {
        let stage = try Stage(nodes: 2)
        for node in stage.nodes { try node.terminate() }
        try stage.nodes[0].start()
        try wait("the first event") { try !stage.times(of: "problemBegan nodeMisfit").isEmpty }
        try stage.nodes[1].start()
        try wait("the second event") { try !stage.times(of: "problemEnded nodeMisfit").isEmpty }
    }

    @Test func diffNamesAKeyInAnyNamespace() throws {
        let stage = try Stage(nodes: 2)
        try stage.nodes[0].connect().call(100, ["namespace": "MYNS", "key": "mykey", "value": "v"]).expectOK()
        try wait("the nodes report it") { try !stage.times(of: "diverged keyValue").isEmpty }
        let diff = try stage.run("diff", "--settle", "10ms")
        #expect(diff.status == .exit(1) && diff.output.contains("MYNS/mykey"), "\(diff)")
        #expect(diff.output.contains("kv put MYNS mykey v") && !diff.output.contains("hearsay diff"), "\(diff)")
    }
}

extension Stage {
    fileprivate func stored(_ suffix: String) -> String {
        (try? String(contentsOfFile: directory.file("data/ns-1/kvConfig.json.\(suffix)"), encoding: .utf8)) ?? ""
    }
}
