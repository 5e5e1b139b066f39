import Basics

/// Faults that come together. Drawn one by one they would meet too seldom, and the rules for telling the dead from the living are made
/// for just these.
struct Incidents {
    private let options: ClusterOptions
    private var random: SeededGenerator
    private var faults: [(time: Int64, fault: Fault)] = []
    private var time: Int64 = 0

    /// Nanoseconds between two, on average.
    private static let interval: Int64 = 400_000_000_000

    /// What gossip must do is owed only after a calm, of 135 s at the most.
    private static let calm: Int64 = 140_000_000_000

    /// In no order; for drills, and for every second drawn world that is not calm.
    static func drawn(_ options: ClusterOptions, until end: Int64) -> [(time: Int64, fault: Fault)] {
        var incidents = Incidents(options, SeededGenerator(seed: options.seed ^ 0x494E_4349))
        if options.traits.contains(.drills) { return incidents.drills(until: end) }
        guard options.nomads > 0, !options.traits.contains(.calm) else { return [] }
        if incidents.random.below(2) == 0 { return [] }
        for _ in 0..<max(1, end / interval) {
            incidents.time = Int64(incidents.random.below(Int(end)))
            incidents.draw()
        }
        if incidents.random.below(8) == 0 { incidents.drawLargeTable(before: end) }
        return incidents.faults.filter { $0.time < end }
    }

    private init(_ options: ClusterOptions, _ random: SeededGenerator) {
        (self.options, self.random) = (options, random)
    }

    private mutating func draw() {
        let (node, broker) = (random.below(options.nodes), random.below(options.brokers))
        let others = (0..<options.nodes).filter { $0 != node }
        switch random.below(7) {
        case 0:  // A rack goes dark; later one of its brokers dies alone.
            for each in 0..<options.brokers where random.below(8) > 0 {
                add(.powerLoss(.broker(each), restartAfter: span(40, 90)), after: 0)
            }
            add(death(of: broker), after: span(120, 220))
        case 1:  // One node alone hears a broker, until that dies.
            for other in others { cut(broker, from: other, for: span(100, 400)) }
            add(death(of: broker), after: span(20, 250))
        case 2:  // All lose it, and one has it back first.
            for other in others { cut(broker, from: other, for: span(100, 200)) }
            cut(broker, from: node, for: span(30, 80))
        case 3:  // A node loses its peers and a broker.
            for other in others { add(.partition(.node(node), .node(other), for: span(60, 200)), after: span(0, 2)) }
            cut(broker, from: node, for: span(40, 200))
        case 4:  // Nodes restart in turn while a broker is dead.
            add(death(of: broker), after: 0)
            let pause = random.pick([2, 10, 60])
            for each in [node] + others + [node] {
                let back = span(0, 2)
                add(
                    back.isMultiple(of: 2) ? .kill(.node(each), restartAfter: back) : .restart(node: each, after: back),
                    after: span(0, pause))
            }
        case 5:  // A broker dies while a node stands still that others may rely on.
            if random.below(2) == 0 { for other in others { cut(broker, from: other, for: span(200, 400)) } }
            let kind = random.pick([HostPause.process, .machine(clockRuns: true), .machine(clockRuns: false)])
            add(
                .pause(
                    .node(node), kind, for: span(5, 200), timersFirst: random.below(2) == 0,
                    wallCatchesUp: random.below(2) == 0), after: span(0, 100))
            add(death(of: broker), after: span(0, 40))
        default:  // A broker hangs, and one node loses its connection.
            add(
                .pause(.broker(broker), .process, for: span(20, 200), timersFirst: false, wallCatchesUp: true), after: 0
            )
            add(.reset(.broker(broker), .node(node)), after: span(0, 30))
        }
    }

    private mutating func drills(until end: Int64) -> [(time: Int64, fault: Fault)] {
        while time < end {
            time += Self.calm + span(0, 60)
            if random.below(3) == 0 { draw() } else { drawFine() }
            time += span(30, 120)
        }
        return faults.filter { $0.time < end }
    }

    /// Those that show nothing while other faults are about.
    private mutating func drawFine() {
        let (node, broker) = (random.below(options.nodes), random.below(options.brokers))
        let (next, last) = ((node + 1) % options.nodes, (node + 2) % options.nodes)
        func pause(_ machine: Machine, _ kind: HostPause, for time: Int64) -> Fault {
            .pause(machine, kind, for: time, timersFirst: false, wallCatchesUp: true)
        }
        switch random.below(7) {
        case 0:  // A process hangs, and its machine answers.
            add(pause(.broker(broker), .process, for: span(60, 120)), after: 0)
        case 1:  // The last heartbeat of a broker waits for a node that stands still.
            add(pause(.node(node), .process, for: span(200, 300)), after: 0)
            add(.powerLoss(.broker(broker), restartAfter: span(400, 450)), after: span(30, 60))
        case 2:  // One node has listened in vain, another stood still, a third is away.
            cut(broker, from: node, for: span(80, 100))
            add(.partition(.node(node), .node(last), for: span(80, 100)), after: 0)
            add(pause(.node(next), .machine(clockRuns: true), for: span(42, 50)), after: 0)
            cut(broker, from: next, for: span(55, 70))
        case 3:  // Nodes restart in turn, and brokers are slow to come back to them.
            for each in 0..<options.nodes {
                add(.kill(.node(each), restartAfter: span(0, 2)), after: span(2, 6))
                for broker in 0..<options.brokers {
                    add(.partition(.broker(broker), .node(each), for: span(20, 30)), after: 0)
                }
            }
        case 4:  // A node hears nobody for long, while brokers return and one changes: it must learn them.
            for each in 0..<options.brokers { cut(each, from: node, for: span(300, 350)) }
            if random.below(2) == 0 { add(.kill(.node(node), restartAfter: span(0, 2)), after: span(0, 2)) }
            time += span(5, 30)
            for each in 0..<options.brokers where random.below(2) == 0 {
                add(.stop(broker: each, restartAfter: span(1, 20)), after: span(0, 1))
            }
            add(.topics(broker: broker, creates: random.below(2) == 0), after: span(100, 220))
        case 5:  // A goodbye overtakes a registration on its way to a node that the goodbye never reaches.
            add(.slow(.broker(broker), .node(node), latency: 1_500_000_000, for: span(5, 20)), after: 0)
            add(.topics(broker: broker, creates: true), after: span(0, 1))
            add(.stop(broker: broker, restartAfter: span(150, 200)), after: 200_000_000)
            add(.partition(.broker(broker), .node(node), for: span(150, 200)), after: 1_400_000_000)
        default:  // All brokers are dark for a while; later one dies alone.
            for each in 0..<options.brokers { add(.powerLoss(.broker(each), restartAfter: span(50, 70)), after: 0) }
            add(.powerLoss(.broker(broker), restartAfter: span(60, 100)), after: span(150, 220))
        }
    }

    /// A table that fits no frame of gossip is handed to a node that restarts and does not hear its broker; then it changes.
    private mutating func drawLargeTable(before end: Int64) {
        time = Int64(random.below(Int(end)))
        let node = random.below(options.nodes)
        add(.nomad(0, .set(topics: Nomad.longTopics, variant: 0)), after: 0)
        add(.nomad(0, .reach(nodes: 0xFF & ~(1 << node))), after: span(0, 5))
        add(.restart(node: node, after: span(0, 5)), after: span(0, 5))
        add(.nomad(0, .set(topics: 0..<2, variant: 1)), after: span(0, 60))
        add(.nomad(0, .drop(topics: Nomad.longTopics)), after: span(10, 30))
        add(.nomad(0, .reach(nodes: 0xFF)), after: span(0, 30))
    }

    private mutating func death(of broker: Int) -> Fault {
        let back = span(30, 300)
        let silent = Fault.powerLoss(.broker(broker), restartAfter: back)
        return random.pick([
            silent, silent, .kill(.broker(broker), restartAfter: back), .stop(broker: broker, restartAfter: back),
        ])
    }

    private mutating func cut(_ broker: Int, from node: Int, for duration: Int64) {
        add(.partition(.broker(broker), .node(node), for: duration), after: span(0, 2))
    }

    private mutating func add(_ fault: Fault, after pause: Int64) {
        time += pause
        faults.append((time, fault))
    }

    /// Nanoseconds, between so many seconds.
    private mutating func span(_ least: Int, _ most: Int) -> Int64 {
        random.nanoseconds(least, most)
    }
}
