// The stand-in broker does on its connections what real ones did (`BrokerTimeline.all`): the same faults come at the same
// moments of its heartbeat, and the same events must follow in the same order.
//
// Order holds within each connection; between two of them times decide, since what waits in a connection that was given up
// arrives whenever TCP tries again. These differences are chance, in real brokers too, and left out on both sides:
// - how many of several missed questions (106) follow each other at once;
// - a question sent over a connection in the moment in which an unanswered registration (103) ends it;
// - after a standstill of the broker, whether it finds an answer that waited or its time over, and so a new connection;
// - after a silence, a question that waited for the new connection and may have given up just before it was there.

import Basics
import BrokerAgent
import EventLoop
import Glibc
import Platform
import Remoting
import Simulator
import TestSupport
import TestTraits
import Testing

@testable import Experiments

/// How far from the measured time an event may be, in seconds.
private enum Bound {
    /// What is due by the broker's clock. The measured ones are up to 0.1 s late, on a busy machine.
    static let beat = 1.0
    /// A new connection, and what waited for it: real brokers dial every 3 s, at a moment of their own, and a SYN is repeated.
    static let dial = 3.1
    /// Events that are closer than this count as simultaneous. Requests that waited follow each other within 0.05 s. Other gaps
    /// are 0.9 s or more. The limit lies halfway, so that a short stall cannot move a gap across it.
    static let burst = 0.5
    /// The latest time after a question at which a fault comes. The next question must follow it on a busy machine, too.
    static let latestFault = 4.5
    /// The longest delay of the test process that must not change a result.
    static let stall = 0.25
}

/// What follows a fault on one connection.
private struct Strand {
    var steps: [BrokerTimeline.Event] = []

    /// Without what is chance.
    func essence(afterSilence: Bool, burst: Double) -> [BrokerTimeline.Event] {
        var kept: [BrokerTimeline.Event] = []
        for (index, step) in steps.enumerated() {
            let isQuestion = step.what.hasPrefix("106")
            let last = index > 0 ? steps[index - 1] : nil
            let follows = last.map { step.time - $0.time < burst } ?? false
            if isQuestion, follows, last?.what == step.what { continue }
            if isQuestion, last?.what.hasPrefix("103") == true, index + 1 < steps.count,
                steps[index + 1].what == "gone",
                steps[index + 1].time - step.time < burst
            {
                continue
            }
            if isQuestion, afterSilence, follows, last?.what == "connected" { continue }
            kept.append(step)
        }
        return kept
    }
}

extension BrokerTimeline {
    fileprivate var isSilence: Bool { fault.hasPrefix("link silent") }
    fileprivate var release: BrokerRelease { version.hasPrefix("4") ? .v4 : .v5 }

    /// After which request the fault comes, counted from the second registration on, and how much later.
    fileprivate var cue: (code: Int32, count: Int, delay: Double) {
        let before = events.filter { $0.time <= 0 }
        let registration = -before.last { $0.what == "103" }!.time
        guard let question = before.last(where: { $0.what == "106" }).map({ -$0.time }) else {
            return (RequestCode.registerBroker, 1, registration)
        }
        let delay = min(question, Bound.latestFault)
        return (RequestCode.getBrokerClusterInfo, Int(((registration - question) / 5).rounded()) + 1, delay)
    }

    /// A fault that is replayed earlier than it was measured also ends earlier, and the next beat follows that much later.
    private var burst: Double {
        let question = events.last { $0.time <= 0 && $0.what == "106" }.map { -$0.time } ?? 0
        return Bound.burst + max(0, question - Bound.latestFault)
    }

    /// The connections after the fault, in their order, up to a time.
    private func strands(until end: Double) -> [Strand] {
        var strands: [(connection: Int, strand: Strand)] = []
        let isOne = fault.hasPrefix("broker stands still")
        for event in events where event.time > 0 && event.time <= end {
            // 4.9.7 makes a topic for its transactions one minute after its start; the stand-in has it from the start.
            if event.what.hasSuffix("*") { continue }
            if isOne, ["connected", "gone"].contains(event.what) { continue }
            let connection = isOne ? 0 : event.connection
            let index = strands.firstIndex { $0.connection == connection } ?? strands.count
            if index == strands.count { strands.append((connection, Strand())) }
            strands[index].strand.steps.append(event)
        }
        return strands.sorted { $0.connection < $1.connection }.map(\.strand)
    }

    /// Why what the stand-in did is not what this one did; nil = it is.
    fileprivate func difference(from own: BrokerTimeline, until limit: Double = .infinity) -> String? {
        // At an event, so that the next is far from it.
        let end = events.last { $0.time <= limit }!.time
        let expected = strands(until: end).map { $0.essence(afterSilence: isSilence, burst: burst) }
        let found = own.strands(until: end + Bound.beat).map { $0.essence(afterSilence: isSilence, burst: burst) }
        guard expected.map({ $0.map(\.what) }) == found.map({ $0.map(\.what) }) else { return "other events" }
        for (index, (mine, theirs)) in zip(found, expected).enumerated() {
            // Given up during the silence.
            let isLate = isSilence && index == 0 && expected.count > 1
            for (one, other) in zip(mine, theirs) where !isNear(one, other, theirs, isLate: isLate) {
                return "\(one.what) after \(one.time) s instead of \(other.time) s"
            }
        }
        return nil
    }

    private func isNear(_ one: Event, _ other: Event, _ strand: [Event], isLate: Bool) -> Bool {
        if isLate, let healed {
            // The gaps between two attempts of TCP double, so the next comes at most as long after the end as it lasted.
            return one.time >= healed - Bound.burst && one.time <= 2 * healed + Bound.beat
        }
        let isNew = strand[0].what == "connected" && other.time - strand[0].time < Bound.dial
        return abs(one.time - other.time) <= (isNew ? Bound.dial : Bound.beat)
    }

    /// The same events, as noted by a process that is kept waiting for `Bound.stall` from a time on.
    fileprivate func stalled(at time: Double) -> BrokerTimeline {
        var result = self
        for index in events.indices where events[index].time >= time {
            result.events[index].time = max(events[index].time, time + Bound.stall)
        }
        return result
    }

    fileprivate var text: String {
        events.map { "\(Double(Int($0.time * 1_000)) / 1_000):\($0.connection):\($0.what)" }.joined(separator: " ")
    }
}

/// Makes a timeline's fault happen to a stand-in broker, in whatever world.
private final class Replay {
    let timeline: BrokerTimeline
    let server: NotingNameServer
    private let platform: any Platform
    private var began: Instant?
    private var registrations = 0
    private var questions = 0
    private var timers: [any PlatformTimer] = []

    /// - Parameters:
    ///   - begin: the fault happens.
    ///   - end: it is over.
    init(
        _ timeline: BrokerTimeline, _ server: NotingNameServer, _ platform: any Platform,
        begin: @escaping () -> Void, end: @escaping () -> Void
    ) {
        (self.timeline, self.server, self.platform) = (timeline, server, platform)
        let cue = timeline.cue
        server.onRequest = { [unowned self] code in
            if code == RequestCode.registerBroker { registrations += 1 }
            if registrations >= 2, code == cue.code { questions += 1 }
            guard began == nil, questions == cue.count, code == cue.code else { return }
            began = platform.now + .seconds(cue.delay)
            let start = {
                if timeline.fault.hasPrefix("NameServer stands still") { server.isMuted = true }
                begin()
            }
            // Nearer than this to a request, it came before the answer.
            if cue.delay < 0.001 { start() } else { later(cue.delay, start) }
            guard let healed = timeline.healed else { return }
            later(cue.delay + healed) {
                server.isMuted = false
                end()
            }
        }
    }

    private func later(_ seconds: Double, _ action: @escaping () -> Void) {
        let timer = platform.makeTimer(action)
        timer.start(at: platform.now + .seconds(seconds))
        timers.append(timer)
    }

    /// Seconds since the fault began; negative before.
    var time: Double { began.map { seconds(platform.now, since: $0) } ?? -1 }

    /// What the broker did.
    var result: BrokerTimeline {
        var result = timeline
        result.events = server.notes.map {
            .init(time: seconds($0.time, since: began ?? .zero), connection: $0.connection, what: $0.what)
        }
        return result
    }

    private func seconds(_ time: Instant, since start: Instant) -> Double {
        Double((time - start).wholeNanoseconds) / 1e9
    }
}

@Suite("The stand-in broker beside real ones") struct BrokerTimelineTests {
    @Test("In the simulated network", arguments: BrokerTimeline.all)
    func simulated(timeline: BrokerTimeline) throws {
        let world = World(seed: 1)
        defer { world.tearDown() }
        let (node, machine) = (world.makeHost("ns", ip: "10.0.0.1"), world.makeHost("b", ip: "10.0.0.2"))
        let platform = SimulatedPlatform(on: node, seed: 2)
        let address = Address(host: node.ip, port: 9_876)
        let server = try NotingNameServer(platform, at: address)
        let replay = Replay(timeline, server, platform) {
            switch timeline.fault.prefix(6) {
            case "link s": cut(world, node, machine, true)
            case "broker" where timeline.healed == nil: machine.killProcesses()
            case "broker": machine.pause(.process)
            default: break
            }
        } end: {
            if timeline.isSilence { cut(world, node, machine, false) }
            machine.resume(timersFirst: timeline.version == "5.5.0", wallCatchesUp: false)
        }
        var identity = BrokerIdentity(name: "b", brokerID: 0, address: Address(host: machine.ip, port: 10_911))
        identity.release = timeline.release
        var options = StandInBroker.Options(identity: identity, nameServers: [address], seed: 3)
        options.timings = RegistrationTimings(release: timeline.release)
        let broker = try StandInBroker(platform: SimulatedPlatform(on: machine, seed: 4), options: options)
        broker.start()
        // The longest takes less than three minutes.
        for _ in 0..<180 where replay.time < timeline.events.last!.time + 2 { world.run(for: .seconds(1)) }
        let difference = timeline.difference(from: replay.result)
        #expect(difference == nil, "\(timeline.text)\n   own: \(replay.result.text)")
        for own in [timeline, replay.result] {
            for event in own.events where event.time > 0 {
                #expect(timeline.difference(from: own.stalled(at: event.time)) == nil, "stalled at \(event.time) s")
            }
        }
        withExtendedLifetime(broker) {}
    }

    @Test("A missing beat is a difference, also just after a new connection")
    func missingBeat() throws {
        let timeline = try #require(
            BrokerTimeline.all.first { $0.testDescription == "5.3.3, link silent for 20 s, trial 1" })
        for time in [28.995, 38.997] {
            var own = timeline
            own.events.removeAll { $0.time == time }
            #expect(timeline.difference(from: own) == "other events", "at \(time) s")
        }
    }

    private func cut(_ world: World, _ one: Host, _ other: Host, _ isCut: Bool) {
        world.cut(from: one, to: other, isCut)
        world.cut(from: other, to: one, isCut)
    }

    /// All of them side by side, each with a broker, a NameServer and a link of its own; it takes as long as the longest.
    @Test("With real packets between network namespaces", .slow, .needsNamespaces)
    func namespaces() throws {
        var result = try playInNamespaces()
        if !result.isConclusive { result = try playInNamespaces() }
        guard result.isConclusive else {
            try Test.cancel("the host was too busy in two runs: this process waited for \(result.stall)")
        }
        #expect(result.differences.isEmpty, "\(result.differences.joined(separator: "\n"))")
    }

    private func playInNamespaces() throws -> NamespaceStage.Result {
        let timelines = BrokerTimeline.all
        var scenario = Experiments.Scenario.sample
        scenario.nodes = timelines.indices.map { .init(name: "ns-\($0)") }
        scenario.replicas = timelines.indices.map { .init(group: "b-\($0)", id: 0) }
        (scenario.clients, scenario.faults) = ([], [])
        let directory = TemporaryDirectory()
        let setting = LiveSetting(
            executable: ProductsDirectory.executable("hearsay"), workDirectory: directory.path, seed: 1,
            apacheCommand: nil, usesNamespaces: true)
        var result: NamespaceStage.Result?
        try withLoop(limit: .seconds(240)) { loop in
            let stage = try NamespaceStage(loop, scenario, setting, timelines)
            stage.onEnd = {
                result = $0
                loop.stop()
            }
            return stage
        }
        return try #require(result)
    }
}

/// Brokers as processes in namespaces of their own.
private final class NamespaceStage {
    /// How long after a fault's end events are compared, in seconds: until the next registration.
    private static let aftermath = 31.0
    /// Half of what separates a fault from the next event that it must come before.
    private static let longestStall = Duration.seconds(Bound.stall)

    struct Result {
        /// One text for each timeline that the stand-in did not follow.
        var differences: [String] = []
        var stall: Duration

        /// After a long stall the faults came late, and brokers had no time to answer. A difference then shows nothing.
        var isConclusive: Bool { differences.isEmpty || stall <= NamespaceStage.longestStall }
    }

    var onEnd: ((Result) -> Void)?
    private let loop: EventLoop
    private let ground: NamespaceGround
    private var replays: [Replay] = []
    private var brokers: [NodeProcess] = []
    private var cuts: Set<Int> = []
    /// When `look` is due.
    private var due = Instant.distantFuture
    /// How long this process was kept waiting at most.
    private var stall = Duration.zero
    private lazy var timer = loop.makeTimer { [unowned self] in look() }

    init(
        _ loop: EventLoop, _ scenario: Experiments.Scenario, _ setting: LiveSetting, _ timelines: [BrokerTimeline]
    ) throws {
        self.loop = loop
        ground = NamespaceGround(loop, scenario, setting)
        let places = try ground.open()
        for (index, timeline) in timelines.enumerated() {
            let platform = ground.platform(of: .node(index))
            let server = try NotingNameServer(platform, at: places.nodes[index])
            replays.append(
                Replay(timeline, server, platform) { [unowned self] in
                    change(index, timeline, begins: true)
                } end: { [unowned self] in
                    change(index, timeline, begins: false)
                })
            let (program, arguments) = ground.command(
                .broker(index), setting.executable,
                [
                    "broker", "--name", "b", "--listen", "\(places.brokers[index])", "--namesrv",
                    "\(places.nodes[index])", "--release", "\(timeline.release.rawValue)",
                ])
            brokers.append(try NodeProcess(program, arguments: arguments))
        }
        due = loop.now
        look()
    }

    deinit {
        // Their ends come first: a namespace lives as long as its processes.
        brokers = []
        ground.close()
    }

    private func change(_ index: Int, _ timeline: BrokerTimeline, begins: Bool) {
        if timeline.isSilence {
            if begins { cuts.insert(index) } else { cuts.remove(index) }
            let links = cuts.sorted().map { Link(from: .broker($0), to: .node($0)) }
            do {
                try ground.apply([.cut(links + links.map(\.reversed))])
            } catch {
                Issue.record(error)
            }
        } else if timeline.fault.hasPrefix("broker") {
            brokers[index].signal(!begins ? SIGCONT : timeline.healed == nil ? SIGKILL : SIGSTOP)
        }
    }

    private func end(of timeline: BrokerTimeline) -> Double {
        min(timeline.events.last!.time, (timeline.healed ?? 0) + Self.aftermath)
    }

    private func look() {
        stall = max(stall, loop.now - due)
        due = loop.now + .milliseconds(50)
        timer.start(at: due)
        guard replays.allSatisfy({ $0.time > end(of: $0.timeline) + 2 }) else { return }
        var result = Result(stall: stall)
        for replay in replays {
            let timeline = replay.timeline
            if let difference = timeline.difference(from: replay.result, until: end(of: timeline)) {
                result.differences.append(
                    "\(timeline.testDescription): \(difference): \(timeline.text)\n   own: \(replay.result.text)")
            }
            replay.server.close()
        }
        onEnd?(result)
    }
}
