import Basics
import BrokerAgent
import ClusterView
import Doctor
import GossipCore
import NameServerNode
import NodeReport
import Platform
import ProblemCatalogue
import Remoting
import RemotingTransport
import Simulator
import TestTraits
import Testing

/// The stories of a working day on the simulated cluster, with the level that `status` shows at each step.
/// `doctor` pages for the producers at the end of the critical steps.
@Suite struct WorkingDayTests {
    struct Step: Sendable {
        var what: String
        var act: @Sendable (Day) -> Void
        var seconds = 60
        /// No moment of the step is worse than this.
        var worst: Problem.Level?
        /// The level at its end, and the beginning of the first line then.
        var end: Problem.Level?
        var headline: String?

        init(
            _ what: String, for seconds: Int = 60, worst: Problem.Level? = .warning, end: Problem.Level? = nil,
            _ headline: String? = nil, _ act: @escaping @Sendable (Day) -> Void
        ) {
            (self.what, self.seconds, self.act) = (what, seconds, act)
            (self.worst, self.end, self.headline) = (worst, end, headline)
        }
    }

    struct Story: Sendable, CustomTestStringConvertible {
        var testDescription: String
        var mode = GossipMode.protect
        /// What the clients poll, besides `topic-0`.
        var topics: [String] = []
        /// The third node and broker-1 are started by a step.
        var startsSmall = false
        /// The steps in which only one of the two pagers is critical: sends fail by order, or only consumers are harmed.
        var doctorDiffers: Set<String> = []
        var steps: [Step]
    }

    private static func outage(
        _ name: String, mode: GossipMode = .protect, polling topic: String, _ headline: String, sendsFail: Bool = true,
        begin: @escaping @Sendable (Day) -> Void, end: @escaping @Sendable (Day) -> Void
    ) -> Story {
        Story(
            testDescription: name, mode: mode, topics: [topic], doctorDiffers: sendsFail ? [] : ["outage"],
            steps: [
                Step("outage", worst: .critical, end: .critical, headline, begin),
                Step("repair", worst: .critical, nil, end),
            ])
    }

    private static func restarts(_ mode: GossipMode) -> Story {
        let steps = (0..<3).map { node in Step("restart \(node)") { $0.now(.restart(node: node, after: 2_000_000_000)) }
        }
        return Story(
            testDescription: "rolling restart in \(mode.name)", mode: mode, topics: ["only-broker-1"], steps: steps)
    }

    private static func maintenance(_ mode: GossipMode) -> Story {
        let steps = [0, 1].flatMap { broker in
            [
                Step("drain", for: 10, worst: .notice, end: .notice) { $0.drain("broker-\(broker + 1)") },
                Step("stop", worst: .notice, end: .notice) { $0.cluster.brokers[broker].stop() },
                Step("start", for: 40, end: .notice) { $0.cluster.brokers[broker].start() },
                Step("undrain", for: 10, worst: .notice) { $0.undrain("broker-\(broker + 1)") },
            ]
        }
        return Story(testDescription: "drained brokers restart in \(mode.name)", mode: mode, steps: steps)
    }

    static let stories: [Story] = [
        restarts(.protect), restarts(.off), maintenance(.protect), maintenance(.off),
        Story(
            testDescription: "a restarted node serves its copy",
            steps: [
                Step("brokers have registered", for: 8, worst: nil) { _ in },
                Step("restart", for: 8, end: .notice, "ns-1 has just started and serves") {
                    $0.now(.restart(node: 0, after: 1_000_000_000))
                },
                Step("brokers register", worst: .warning) { _ in },
            ]),
        // The simulator has no TLS. To the nodes, a rotation is three reloads and new connections.
        Story(
            testDescription: "key rotation",
            steps: (0..<3).map { round in
                Step("reload \(round)", for: 20) { day in
                    for node in 0..<3 { day.now(.reload(node: node)) }
                    day.now(.reset(.node(round), .node((round + 1) % 3)))
                }
            }),
        Story(
            testDescription: "scale-up", startsSmall: true,
            steps: [
                Step("add a node") { $0.cluster.nodes[2].start() },
                Step("add a broker") { $0.cluster.brokers[0].start() },
            ]),
        Story(
            testDescription: "a master dies, and its topics in use are elsewhere too",
            steps: [
                Step("kill", end: .warning, "broker group broker-2 has no master") { $0.cluster.brokers[1].kill() },
                Step("start") { $0.cluster.brokers[1].start() },
            ]),
        Story(
            testDescription: "an operator takes the last writable queue", topics: ["only-broker-1", "only-broker-2"],
            doctorDiffers: ["wipe", "force", "stop"],
            steps: [
                Step("wipe", end: .notice) { $0.now(.command(.wipeWritePermission(broker: "broker-2"), nodes: 0b111)) },
                Step("force", worst: .notice, end: .notice) { $0.drain("broker-1", isForced: true) },
                Step("stop", worst: .notice, end: .notice) { $0.cluster.brokers[0].stop() },
            ]),
        outage(
            "the last broker shuts down", polling: "only-broker-1",
            "1 topic cannot be written (only-broker-1): broker-1 has left the routes",
            begin: { $0.cluster.brokers[0].stop() }, end: { $0.cluster.brokers[0].start() }),
        outage(
            "the only master is killed", mode: .off, polling: "only-broker-2",
            "1 topic cannot be written (only-broker-2): broker-2 has no master",
            begin: { $0.cluster.brokers[1].kill() }, end: { $0.cluster.brokers[1].start() }),
        outage(
            "the only master is unreachable", polling: "only-broker-2",
            "1 topic cannot be written (only-broker-2): the master of broker-2 does not answer",
            begin: { $0.now(.isolate(.broker(1), for: 60_000_000_000)) }, end: { _ in }),
        outage(
            "all brokers are silent, so none is excluded", polling: "only-broker-1", "2 topics cannot be written",
            begin: { for broker in 0..<3 { $0.now(.isolate(.broker(broker), for: 60_000_000_000)) } }, end: { _ in }),
        Story(
            testDescription: "a node misses a deletion", topics: ["only-broker-1"],
            doctorDiffers: ["delete", "repeat"],
            steps: [
                Step("retire", for: 10, worst: .critical, end: .critical) { $0.cluster.brokers[0].stop() },
                Step(
                    "delete", for: 10, worst: .critical, end: .warning,
                    "topic only-broker-1 has no route, but is requested repeatedly; ns-3 missed its deletion"
                ) {
                    $0.now(.command(.deleteTopic("only-broker-1"), nodes: 0b011))
                },
                Step("repeat", for: 90, end: .notice) { $0.now(.command(.deleteTopic("only-broker-1"), nodes: 0b100)) },
            ]),
        Story(
            testDescription: "a rule refuses the clients",
            steps: [
                Step("one round of lookups", for: 40, worst: nil) { $0.refuseClients(true) },
                Step("the next", for: 20, end: .warning, "the requests of host 10.3.0.1 are refused repeatedly") {
                    _ in
                },
                Step("repair") { $0.refuseClients(false) },
            ]),
        outage(
            "no node answers", polling: "only-broker-1", "no node answers",
            begin: { $0.cluster.nodes.forEach { $0.kill() } }, end: { $0.cluster.nodes.forEach { $0.start() } }),
        outage(
            "two hosts advertise one address", polling: "topic-1",
            "broker-2:0 at 10.1.0.2:10911 and twin:0 at 10.1.0.2:10911 advertise the same address", sendsFail: false,
            begin: { $0.startTwin(of: 1) }, end: { $0.twin?.stop {} }),
        Story(
            testDescription: "a host leaks connections",
            steps: [
                Step(
                    "leak", for: 10, end: .warning,
                    "ns-1 is at its connection limit and closes connections; 10.9.0.2 has the most"
                ) { $0.leak(connections: 60) },
                Step("end") { $0.leaked.forEach { $0.close() } },
            ]),
        Story(
            testDescription: "a node lacks a broker", mode: .off, doctorDiffers: ["the routes differ"],
            steps: [
                Step("cut", for: 130, end: .warning) { $0.now(.partition(.node(1), .broker(0), for: 200_000_000_000)) },
                Step("the routes differ", worst: .critical, end: .critical, "consumers of topic-0 get different queues")
                { _ in },
                Step("repair", for: 70, worst: .critical) { _ in },
            ]),
        Story(
            testDescription: "the small side of a partition",
            steps: [
                Step("split", end: .warning, "broker-2:0 reaches none of the nodes that answered") { day in
                    for machine in [Machine.node(1), .node(2), .broker(1)] {
                        day.now(.isolate(machine, for: 60_000_000_000))
                    }
                },
                // The isolated nodes can be read again before they hear from the brokers, and report what their clients get.
                Step("repair", worst: .critical) { _ in },
            ]),
    ]

    @Test(.slow, arguments: stories) func story(_ story: Story) {
        let day = Day(story.mode, polling: story.topics, startsSmall: story.startsSmall)
        day.watch()
        for step in story.steps {
            step.act(day)
            var report: DoctorReport?
            for second in 1...step.seconds {
                if second == step.seconds - 1 { day.examine { report = $0 } }
                day.pass(seconds: 1)
                guard let level = day.verdict.level, step.worst.map({ level > $0 }) ?? true else { continue }
                Issue.record("\(step.what), second \(second): \(level) \(day.lines)")
                return
            }
            #expect(day.verdict.level == step.end, "\(step.what): \(day.lines)")
            let pages = (step.end == .critical) != story.doctorDiffers.contains(step.what)
            #expect(report?.clientFails == pages, "\(step.what): \(report?.lines(colour: false) ?? [])")
            if let headline = step.headline { #expect(day.lines.first?.hasPrefix(headline) == true, "\(day.lines)") }
        }
    }

    @Test(.slow) func doctorFindsNoFaultInACutLinkOrInMaintenance() {
        let day = Day(.protect, polling: [])
        func expectNoFault(after seconds: Int, _ remark: String) {
            var text = ""
            day.pass(seconds: seconds)
            day.examine { text = $0.lines(colour: false).joined(separator: "\n") }
            day.pass(seconds: 2)
            #expect(text.contains("no fault found") && text.contains(remark), "\(text)")
        }
        day.now(.partition(.node(1), .broker(0), for: 140_000_000_000))
        expectNoFault(after: 130, "broker-1 is cut off")
        day.drain("broker-2")
        day.cluster.brokers[1].stop()
        expectNoFault(after: 50, "broker-2 has no master")
    }

    @Test func aRestartedNodeLearnsThatAnOperatorHasWipedABroker() {
        let day = Day(.protect, polling: [])
        day.now(.command(.wipeWritePermission(broker: "broker-1"), nodes: 0b111))
        day.now(.partition(.node(0), .broker(0), for: 20_000_000_000))
        day.pass(seconds: 1)
        day.now(.restart(node: 0, after: 0))
        // First the broker is learned, and then it is first-hand.
        for seconds in [10, 60] {
            day.pass(seconds: seconds)
            let state = day.ask([TopicState.request("topic-0")], at: 0)[0].document(TopicState.self)
            #expect(state?.obstacleKinds == [GroupObstacle("broker-1", .wiped)])
        }
    }
}
