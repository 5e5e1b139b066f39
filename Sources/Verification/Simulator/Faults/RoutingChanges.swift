import Basics
import BrokerAgent

/// Draws the changes of routing in a cluster: drains, read-only brokers, elections, reloads, rolling restarts, pauses and cut sites.
///
/// A third of the changes at a broker come with a fault that makes one node miss the change, because that is where features meet.
struct RoutingChanges {
    private let options: ClusterOptions
    private var random: SeededGenerator
    private var faults: [(time: Int64, fault: Fault)] = []
    private var time: Int64 = 0

    /// Nanoseconds between two changes of one kind, on average.
    private static let interval: Int64 = 200_000_000_000

    /// In no order; nothing in a cluster without the traits for them.
    static func drawn(_ options: ClusterOptions, until end: Int64) -> [(time: Int64, fault: Fault)] {
        var changes = RoutingChanges(options)
        for trait in Trait.routing where options.traits.contains(trait) {
            for _ in 0..<max(1, end / interval) {
                changes.time = Int64(changes.random.below(Int(end)))
                changes.draw(trait)
            }
        }
        return changes.faults.filter { $0.time < end }
    }

    private init(_ options: ClusterOptions) {
        self.options = options
        random = SeededGenerator(seed: options.seed ^ 0x524F_5554_4553)
    }

    private mutating func draw(_ trait: Trait) {
        switch trait {
        case .drains:
            let broker = random.below(options.electedBrokers.upperBound)
            let name = random.below(6) == 0 ? DailyLife.names[0] : options.identity(ofBroker: broker).name
            let key = "\(DrainMark.namespace)/\(name)"
            let mark = DrainMark(since: WallTime(milliseconds: time / 1_000_000), isForced: random.below(4) == 0)
            mayHide(broker)
            add(.command(.putKeyValue(key, mark.value), nodes: someNodes()))
            time += random.nanoseconds(5, 400)
            add(.command(.deleteKeyValue(key), nodes: someNodes()))
        case .readOnlyBrokers:
            let broker = random.pick((0..<options.brokers).filter { options.identity(ofBroker: $0).isMaster })
            mayHide(broker)
            add(.readOnly(broker: broker, for: random.nanoseconds(5, 400)))
        case .roleSwitches:
            let broker = random.pick(Array(options.electedBrokers))
            mayHide(broker)
            let back = random.nanoseconds(5, 200)
            switch random.below(4) {
            case 0: add(.kill(.broker(broker), restartAfter: back))
            case 1 where !isCalm: add(.powerLoss(.broker(broker), restartAfter: back))
            default: break
            }
            time += random.nanoseconds(0, 10)
            add(.election)
        case .reloads: add(.reload(node: random.below(options.nodes)))
        case .rollingRestarts where !isCalm: restartInTurn()
        case .nearMisses where !isCalm: pauseBeyondTimeout()
        case .siteCuts where !isCalm: cutSite()
        default: break
        }
    }

    /// The cut usually outlasts the broker's timeout, so that Apache's rule drops the broker.
    private mutating func cutSite() {
        let broker = random.below(options.brokers)
        add(.siteCut(node: random.below(options.nodes), broker: broker, for: random.nanoseconds(100, 400)))
        time += random.nanoseconds(0, 200)
        if random.below(3) == 0 { add(.stop(broker: broker, restartAfter: random.nanoseconds(1, 20))) }
    }

    /// Pauses one of the brokers with the shortest timeout. A longer pause would always end with a registration.
    private mutating func pauseBeyondTimeout() {
        let timeouts = (0..<options.brokers).map { options.pace(of: $0).timeout ?? options.timeout }
        let broker = random.pick(timeouts.indices.filter { timeouts[$0] == timeouts.min() })
        let length = timeouts[broker].wholeNanoseconds + random.nanoseconds(0, 3)
        add(.pause(.broker(broker), .process, for: length, timersFirst: false, wallCatchesUp: true))
    }

    /// Afterwards every node has the brokers only from a handover, until they register again.
    private mutating func restartInTurn() {
        for node in 0..<options.nodes {
            add(.restart(node: node, after: random.nanoseconds(0, 1)))
            time += random.nanoseconds(3, 6)
        }
        let (broker, back) = (Machine.broker(random.below(options.brokers)), random.nanoseconds(5, 200))
        add(random.pick([.kill(broker, restartAfter: back), .powerLoss(broker, restartAfter: back)]))
    }

    /// Whether the network must stay as it is.
    private var isCalm: Bool { !options.traits.isDisjoint(with: [.calm, .drills]) }

    /// Sometimes cuts the broker from one node before the change, or restarts a node after it.
    private mutating func mayHide(_ broker: Int) {
        let node = random.below(options.nodes)
        switch random.below(6) {
        case 0 where !isCalm:
            add(.partition(.broker(broker), .node(node), for: random.nanoseconds(20, 400)))
            time += random.nanoseconds(0, 60)
        case 1 where !isCalm:
            faults.append((time + random.nanoseconds(0, 60), .restart(node: node, after: random.nanoseconds(0, 5))))
        default: break
        }
    }

    private mutating func someNodes() -> UInt64 { random.below(3) > 0 ? 0xFF : random.next() & 0xFF }

    private mutating func add(_ fault: Fault) { faults.append((time, fault)) }
}
