import Basics
import EventLoop
import Platform
import Simulator
import TestSupport
import TestTraits
import Testing

@testable import Experiments

/// A firewall that answers with resets has the same effects in the kernel and in the simulator.
@Suite struct KernelRejectionTests {
    private static let link = Link(from: .broker(0), to: .node(0))

    private static var scenario: Scenario {
        var scenario = Scenario.sample
        scenario.faults = [PlannedFault(number: 1, start: .zero, end: nil, fault: .reject([link]), text: "reject")]
        return scenario
    }

    /// Connections are named after what happens to them while the broker's packets, or those of both hosts, are rejected.
    private static func expected(bothWays: Bool) -> [Set<String>] {
        // In one direction the node's packets arrive, and the broker's acknowledgements are rejected.
        let (first, second) = bothWays ? ("node", "broker") : ("broker", "node")
        let during: Set = [
            "broker dials: broker ECONNREFUSED", "node dials: node \(bothWays ? "ECONNREFUSED" : "timeout")",
            "broker writes: broker ECONNRESET", "node writes: \(first) ECONNRESET", "keepalive: \(first) ECONNRESET",
        ]
        let afterwards: Set = [
            "idle: node bytes", "idle: broker bytes", "broker writes: node ECONNRESET",
            "broker closes: node ECONNRESET",
            "node writes: \(second) ECONNRESET", "keepalive: \(second) ECONNRESET",
        ]
        return [during.union(bothWays ? [] : ["node writes: broker bytes"]), afterwards]
    }

    @Test(arguments: [true, false])
    func simulated(bothWays: Bool) throws {
        let world = World(seed: 1)
        defer { world.tearDown() }
        let (node, broker) = (world.makeHost("node", ip: "10.0.0.1"), world.makeHost("broker", ip: "10.0.0.2"))
        let rejection = Rejection(
            broker: (SimulatedPlatform(on: broker, seed: 1), Address(host: "broker", port: 10_911)),
            node: (SimulatedPlatform(on: node, seed: 2), Address(host: "node", port: 9_876)))
        try rejection.begin(expecting: Self.expected(bothWays: bothWays)) { isOn in
            world.reject(from: broker, to: node, isOn)
            if bothWays { world.reject(from: node, to: broker, isOn) }
        }
        while rejection.advance() { world.run(for: .seconds(10)) }
    }

    @Test(.slow, .needsNamespaces, arguments: [true, false])
    func inNamespaces(bothWays: Bool) throws {
        let directory = TemporaryDirectory()
        let loop = try EventLoop()
        let setting = LiveSetting(
            executable: "", workDirectory: directory.path, seed: 1, apacheCommand: nil, usesNamespaces: true)
        let ground = NamespaceGround(loop, Self.scenario, setting)
        defer { ground.close() }
        let places = try ground.open()
        let rejection = Rejection(
            broker: (ground.platform(of: .broker(0)), places.brokers[0]),
            node: (ground.platform(of: .node(0)), places.nodes[0]))
        try rejection.begin(expecting: Self.expected(bothWays: bothWays)) { isOn in
            try ground.apply(isOn ? [.reject([Self.link] + (bothWays ? [Self.link.reversed] : []))] : [])
        }
        var timer: (any PlatformTimer)?
        timer = loop.makeTimer { rejection.advance() ? timer?.start(at: loop.now + .milliseconds(20)) : loop.stop() }
        timer?.start(at: loop.now)
        loop.run()
        timer = nil
    }

    @Test func proxiesCannotReject() {
        let setting = LiveSetting(
            executable: "/bin/sh", workDirectory: "", seed: 1, apacheCommand: nil, usesNamespaces: false)
        #expect(
            setting.obstacles(to: Self.scenario) == [
                "fault 1 (reject): the proxies of the live driver cannot reject packets; "
                    + "use --driver simulated or --driver netns"
            ])
        #expect(Self.scenario.usualDriver(setsTimeScale: true) == .simulated)
    }
}

/// Connections of a broker to a node, and what each end notices during a rejection and after it.
private final class Rejection: ListenerHandler {
    typealias Side = (platform: any Platform, address: Address)

    private static let names = ["idle", "broker writes", "node writes", "keepalive", "broker closes"]
    private let broker: Side
    private let node: Side
    private var listeners: [any Listener] = []
    private var steps: [(isDue: () -> Bool, act: () throws -> Void)] = []
    private var lastStep: Instant
    private var ends: [String: any ByteStream] = [:]
    private var events: Set<String> = []
    private var opening = ""

    init(broker: Side, node: Side) { (self.broker, self.node, lastStep) = (broker, node, node.platform.now) }

    func begin(expecting expected: [Set<String>], reject: @escaping (Bool) throws -> Void) throws {
        listeners = try [broker, node].map { try $0.platform.listen(at: $0.address, options: .init(), handler: self) }
        for (index, name) in Self.names.enumerated() {
            when(self.ends.count == 2 * index) { [self] in
                opening = name
                dial("\(name): broker", from: broker, to: node)
            }
        }
        when(self.ends.count == 2 * Self.names.count) { [self] in
            try reject(true)
            dial("broker dials: broker", from: broker, to: node)
            dial("node dials: node", from: node, to: broker, timeout: .seconds(2))
            ends["broker writes: broker"]?.write([1])
            ends["node writes: node"]?.write([1])
            ends["keepalive: node"]?.watchMachine()
            ends["broker closes: broker"]?.close()
        }
        when(self.events.count >= expected[0].count) { [self] in
            #expect(events == expected[0])
            events = []
            try reject(false)
            for end in ends.keys.sorted() { ends[end]?.write([1]) }
        }
        when(self.events.count >= expected[1].count) { [self] in #expect(events == expected[1]) }
    }

    private func when(_ isDue: @autoclosure @escaping () -> Bool, _ act: @escaping () throws -> Void) {
        steps.append((isDue, act))
    }

    /// Takes the next step if it is due, or after a minute, so that a missing event is reported. Returns whether more follow.
    func advance() -> Bool {
        guard steps[0].isDue() || node.platform.now > lastStep + .seconds(60) else { return true }
        lastStep = node.platform.now
        #expect(throws: Never.self, performing: steps.removeFirst().act)
        return !steps.isEmpty
    }

    private func dial(_ end: String, from: Side, to: Side, timeout: Duration = .seconds(60)) {
        _ = from.platform.connect(to: to.address, timeout: timeout, options: .init(), handler: handler(end))
    }

    func accept(_ stream: any ByteStream) -> (any StreamHandler)? { handler("\(opening): node") }

    private func handler(_ end: String) -> TestHandler {
        let handler = TestHandler()
        handler.onOpen = { [weak self] in self?.ends[end] = $0 }
        handler.onBytes = { [weak self] _, bytes, _ in
            self?.events.insert("\(end) bytes")
            return Consumption(consumed: bytes.count)
        }
        handler.onClose = { [weak self] _, reason in
            switch reason {
            case .local: break
            case .system(let error): self?.events.insert("\(end) \(error.name)")
            // libuv reports a reset that arrives together with data as the end of the stream.
            case .endOfStream where end == "node writes: broker": self?.events.insert("\(end) ECONNRESET")
            case .connectTimeout: self?.events.insert("\(end) timeout")
            default: self?.events.insert("\(end) \(reason)")
            }
        }
        return handler
    }
}
