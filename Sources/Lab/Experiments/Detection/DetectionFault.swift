import Basics

/// Something that kills a broker, or only looks as if it did: what `hearsay experiment detection` plays.
package enum DetectionFault: String, Hashable, Sendable, CaseIterable, Codable {
    /// A broker's machine loses power.
    case powerLoss = "power-loss"
    /// A broker's process is killed.
    case killed
    /// A broker's process stands still for good; its kernel goes on.
    case hung
    /// Packets between a broker and one node are lost for 20 s.
    case cutFromOne20 = "cut-one-20s"
    /// The same for 40 s.
    case cutFromOne40 = "cut-one-40s"
    /// Packets between a broker and all nodes are lost for 20 s.
    case cutFromAll20 = "cut-all-20s"
    /// The same for 40 s.
    case cutFromAll40 = "cut-all-40s"
    /// A broker's virtual machine stands still for 25 s: neither process nor kernel answers.
    case machinePause = "vm-pause-25s"
    /// A broker's link to all nodes goes and comes for four minutes, never away for more than 20 s.
    case flappingLink = "flapping-link"
    /// A node's process stands still for 45 s.
    case nodePause = "node-pause-45s"
    /// A machine with a node and a broker on it loses power.
    case nodeAndBroker = "node-and-broker"
    /// Four of six brokers lose their link to all nodes for a minute: a switch.
    case massOutage = "mass-outage-60s"
    /// All nodes are restarted one after the other.
    case nodeRestarts = "node-restarts"
    /// All brokers are restarted one after the other.
    case brokerRestarts = "broker-restarts"
    /// Packets between a broker and one node are lost for 1 to 150 s.
    case cutFromOne = "cut-one"
    /// Packets between a broker and all nodes are lost for 1 to 150 s.
    case cutFromAll = "cut-all"
    /// A broker's virtual machine is paused for 1 to 150 s.
    case variedPause = "vm-pause"

    /// What happens, in a few words.
    package var title: String {
        switch self {
        case .powerLoss: "a broker's host loses power"
        case .killed: "a broker is killed"
        case .hung: "a broker's process hangs"
        case .cutFromOne20: "a broker is cut off from one node for 20 s"
        case .cutFromOne40: "a broker is cut off from one node for 40 s"
        case .cutFromAll20: "a broker is cut off from all nodes for 20 s"
        case .cutFromAll40: "a broker is cut off from all nodes for 40 s"
        case .machinePause: "a broker's VM pauses for 25 s"
        case .flappingLink: "a broker's link flaps for 4 minutes"
        case .nodePause: "a node pauses for 45 s"
        case .nodeAndBroker: "a node and a broker lose power together"
        case .massOutage: "4 of 6 brokers are cut off from all nodes for 60 s"
        case .nodeRestarts: "nodes restart one by one"
        case .brokerRestarts: "brokers restart one by one"
        case .cutFromOne: "a broker is cut off from one node for 1 to 150 s"
        case .cutFromAll: "a broker is cut off from all nodes for 1 to 150 s"
        case .variedPause: "a broker's VM pauses for 1 to 150 s"
        }
    }

    /// The length of the outage in seconds, for the faults whose length varies by run.
    ///
    /// Steps of the golden ratio cover the range evenly for any number of runs. All modes get the same lengths.
    func outageSeconds(_ setting: DetectionSetting, run: Int) -> Int? {
        guard [.cutFromOne, .cutFromAll, .variedPause].contains(self) else { return nil }
        let step = Double(setting.seed % 1_000) / 7 + Double(run) * 0.618_033_988_749_895
        return 1 + Int((step - step.rounded(.down)) * 150)
    }

    /// Whether a broker dies of it.
    package var isDeadly: Bool {
        switch self {
        case .powerLoss, .killed, .hung, .nodeAndBroker: true
        default: false
        }
    }
}

/// One run of a fault.
package struct DetectionJob: Hashable, Sendable {
    /// What happens.
    package var fault: DetectionFault
    /// How the nodes run.
    package var mode: Arm
    /// From 1; decides the moment of the fault together with the seed.
    package var run: Int
    /// What else it depends on.
    package var setting: DetectionSetting

    /// A run.
    package init(_ fault: DetectionFault, in mode: Arm, run: Int, setting: DetectionSetting) {
        (self.fault, self.mode, self.run, self.setting) = (fault, mode, run, setting)
    }

    /// The run that a record is of.
    package init(_ record: DetectionRecord) {
        var setting = DetectionSetting()
        setting.timeout = .seconds(record.timeout)
        setting.heartbeat = .seconds(record.heartbeat)
        setting.unreachableAfter = record.unreachableAfter
        setting.seed = record.seed
        self.init(record.fault, in: record.mode, run: record.run, setting: setting)
    }

    /// A word for files and progress lines.
    package var name: String {
        let rule = setting.timeout == DetectionSetting().timeout ? "" : "-\(setting.timeout.components.seconds)s"
        return "\(fault.rawValue)-\(mode.rawValue)\(rule)-\(run)"
    }
}

/// What else a run of a fault depends on.
package struct DetectionSetting: Hashable, Sendable {
    /// After how long a silence RocketMQ's rule removes a broker, in whole seconds. Default 120 s, as RocketMQ's.
    package var timeout = Duration.seconds(120)
    /// How often brokers register, in whole seconds. Default 30 s, as RocketMQ's.
    package var heartbeat = Duration.seconds(30)
    /// `gossip.unreachableAfter` in seconds; nil for its default.
    package var unreachableAfter: Int?
    /// Decides what chance decides, together with the number of the run.
    package var seed: UInt64 = 1

    /// RocketMQ's timings.
    package init() {}
}

// MARK: - The scenario of one run

extension DetectionFault {
    /// Quiet before the fault, so that nothing of the start is left.
    private static let calm = Duration.seconds(10)
    /// How long one looks on after a fault that leaves everybody alive: a late close (24 s) and a heartbeat.
    private static let aftermath = Duration.seconds(60)
    /// In scenario time, whatever the heartbeat.
    private static let scan = Duration.seconds(10)

    /// A master with a slave.
    private static let victim = 0
    /// Of three.
    private static let nodes = 0..<3
    /// Two masters with a slave each, two without.
    private static let replicas = [
        Scenario.Replica(group: "broker-a", id: 0), Scenario.Replica(group: "broker-a", id: 1),
        Scenario.Replica(group: "broker-b", id: 0), Scenario.Replica(group: "broker-b", id: 1),
        Scenario.Replica(group: "broker-c", id: 0), Scenario.Replica(group: "broker-d", id: 0),
    ]

    /// The fault at a drawn moment between two heartbeats; run 1, 2, … of a seed are always the same.
    ///
    /// Everything is in real time (`timeScale` 1): TCP's own times cannot be scaled.
    func scenario(_ setting: DetectionSetting, run: Int) -> Scenario {
        var random = SeededGenerator(seed: setting.seed(ofRun: run))
        var schedule = DetectionSchedule()
        let start = Self.calm + setting.heartbeat * Double.random(in: 0..<1, using: &random)
        plan(into: &schedule, from: start, outage: outageSeconds(setting, run: run), &random)
        let rest = isDeadly ? setting.timeout + Self.scan + .seconds(5) : Self.aftermath
        let groups = Set(Self.replicas.map(\.group)).sorted()
        return Scenario(
            name: rawValue, title: title, question: "", timeScale: 1,
            duration: .seconds((schedule.end + rest).components.seconds + 1), seed: setting.seed(ofRun: run),
            nodes: Self.nodes.map { Scenario.Node(name: "ns-\($0 + 1)") }, replicas: Self.replicas,
            topics: [Scenario.Topic(name: "Orders", groups: groups, queues: 4)], clients: clients,
            timings: Scenario.Timings(
                heartbeat: setting.heartbeat, scan: Self.scan, expiry: setting.timeout, routePoll: .seconds(30),
                gossipPeriod: .seconds(1)),
            gossipSettings: setting.unreachableAfter.map { [.init(key: "unreachableAfter", value: "\($0)s")] } ?? [],
            nodeProperties: [], arms: [], faults: schedule.faults, checks: [])
    }

    /// Somebody sends while a broker's machine dies; elsewhere sends would only cost time.
    private var clients: [Scenario.Client] {
        guard self == .powerLoss else { return [] }
        return (1...2).map {
            Scenario.Client(
                name: "producer-\($0)", role: .producer(rate: 5, avoidsFaults: false), topic: "Orders", isJava: true)
        }
    }

    private func plan(
        into schedule: inout DetectionSchedule, from start: Duration, outage: Int?, _ random: inout SeededGenerator
    ) {
        let length = Duration.seconds(outage ?? 25)
        let victim = Party.broker(Self.victim)
        let all = Self.nodes.map(Party.node)
        let one = Party.node(Int.random(in: Self.nodes, using: &random))
        switch self {
        case .powerLoss: schedule.add(.powerLoss([victim]), at: start)
        case .killed: schedule.add(.kill([victim], keepsState: true), at: start)
        case .hung: schedule.add(.pause([victim]), at: start)
        case .nodeAndBroker: schedule.add(.powerLoss([one, victim]), at: start)
        case .cutFromOne20: schedule.cut([victim], from: [one], at: start, for: .seconds(20))
        case .cutFromOne40: schedule.cut([victim], from: [one], at: start, for: .seconds(40))
        case .cutFromAll20: schedule.cut([victim], from: all, at: start, for: .seconds(20))
        case .cutFromAll40: schedule.cut([victim], from: all, at: start, for: .seconds(40))
        case .cutFromOne: schedule.cut([victim], from: [one], at: start, for: length)
        case .cutFromAll: schedule.cut([victim], from: all, at: start, for: length)
        case .machinePause, .variedPause:
            schedule.cut([victim], from: all + [.broker(Self.victim + 1)], at: start, for: length)
            schedule.add(.pause([victim]), at: start, for: length)
        case .flappingLink:
            var time = start
            while time < start + .seconds(240) {
                let away = Duration.seconds(1) * Double.random(in: 2...20, using: &random)
                schedule.cut([victim], from: all, at: time, for: away)
                time += away + .seconds(1) * Double.random(in: 5...30, using: &random)
            }
        case .nodePause: schedule.add(.pause([one]), at: start, for: .seconds(45))
        case .massOutage: schedule.cut((0..<4).map(Party.broker), from: all, at: start, for: .seconds(60))
        case .nodeRestarts:
            for (place, node) in all.enumerated() {
                schedule.add(.stop([node]), at: start + .seconds(40) * place, for: .seconds(5))
            }
        case .brokerRestarts:
            for place in Self.replicas.indices {
                schedule.add(.stop([.broker(place)]), at: start + .seconds(15) * place, for: .seconds(5))
            }
        }
    }
}

extension DetectionSetting {
    /// Far apart for neighbouring runs; the same for all faults and modes.
    func seed(ofRun run: Int) -> UInt64 { seed &* 0x9E37_79B9_7F4A_7C15 &+ UInt64(run) &* 0xD1B5_4A32_D192_ED03 }
}

/// Faults in the order of their beginning.
private struct DetectionSchedule {
    private(set) var faults: [PlannedFault] = []

    /// When the last fault ends, or begins when it stays.
    var end: Duration { faults.map { $0.end ?? $0.start }.max() ?? .zero }

    mutating func add(_ fault: Fault, at start: Duration, for length: Duration? = nil) {
        let number = faults.count + 1
        faults.append(
            PlannedFault(
                number: number, start: start, end: length.map { start + $0 }, fault: fault, text: "fault \(number)"))
    }

    /// Both ways.
    mutating func cut(_ brokers: [Party], from others: [Party], at start: Duration, for length: Duration) {
        let links = brokers.flatMap { broker in others.map { Link(from: broker, to: $0) } }
        add(.cut(links + links.map(\.reversed)), at: start, for: length)
    }
}
