import Basics

/// What nomads and operators do in a drawn world, whatever else goes wrong there.
struct DailyLife {
    private let options: ClusterOptions
    private var random: SeededGenerator

    /// Few, so that they are shared and used again.
    static let names = ["roamer-a", "roamer-b", "roamer-c"]
    static let clusters = ["DefaultCluster", "elsewhere"]
    /// Has the same keys as the order of topics.
    static let otherNamespace = "elsewhere"
    private static let addresses = 5
    /// Nanoseconds between two acts, on average.
    private static let interval: Int64 = 12_000_000_000

    /// In no order; nothing in a world without nomads.
    static func drawn(_ options: ClusterOptions, until end: Int64) -> [(time: Int64, fault: Fault)] {
        guard options.nomads > 0 else { return [] }
        var life = DailyLife(options: options, random: SeededGenerator(seed: options.seed ^ 0x4C49_4645))
        let arrivals = (0..<options.nomads).map {
            (life.time(before: min(end, interval)), Fault.nomad($0, .become(life.guise(of: $0))))
        }
        return arrivals + (0..<end / interval).map { _ in (life.time(before: end), life.next()) }
    }

    private mutating func time(before end: Int64) -> Int64 { Int64(random.below(Int(end))) }

    private func has(_ trait: Trait) -> Bool { options.traits.contains(trait) }

    private mutating func someNodes() -> UInt64 { random.below(2) == 0 ? 0xFF : random.next() & 0xFF }

    private mutating func next() -> Fault {
        let nomad = random.below(options.nomads)
        switch random.below(14) {
        case 0..<4: return .command(command(), nodes: someNodes())
        case 4, 5, 6: return .nomad(nomad, .become(guise(of: nomad)))
        case 7: return .nomad(nomad, .leave(saysGoodbye: random.below(2) == 0))
        case 8 where has(.partialReach): return .nomad(nomad, .reach(nodes: someNodes()))
        case 9 where has(.silences): return .nomad(nomad, .reach(nodes: random.pick([0, 0xFF])))
        case 10: return .nomad(nomad, .drop(topics: topics()))
        default: return .nomad(nomad, .set(topics: topics(), variant: Int32(random.below(100))))
        }
    }

    private mutating func guise(of nomad: Int) -> Guise {
        // Unless they change, two each are a master and its slave.
        var (name, id, address) = (nomad / 2 % Self.names.count, nomad % 2, nomad)
        if has(.newIdentities) {
            if random.below(3) == 0 { name = random.below(Self.names.count) }
            if random.below(2) == 0 { id = random.below(3) }
            if random.below(3) == 0 { address = random.below(Self.addresses) }
        }
        let isOld = has(.oldBrokers) && random.below(3) == 0
        return Guise(
            name: Self.names[name], id: id, address: "10.5.0.\(address + 1):10911", cluster: Self.clusters[name % 2],
            zone: has(.zones) ? random.pick(["zone-0", "ZONE-1", nil]) : nil,
            actingMaster: isOld ? nil : has(.actingMasters) && random.below(4) > 0,
            stateVersion: isOld ? 0 : random.pick([0, 0, 1, 2]),
            timeoutSeconds: has(.ownTimeouts) && !isOld ? random.pick([nil, 80, 200]) : nil)
    }

    private mutating func topics() -> Range<Int> {
        let most = random.pick([4, 4, 30, has(.manyTopics) ? 300 : 30])
        let first = random.below(most)
        return first..<first + 1 + random.below(2) * random.below(most)
    }

    private mutating func command() -> OperatorCommand {
        let broker = random.pick(Self.names + ["roamer-a", "broker-1", "broker-2"])
        let topic = Nomad.topic(random.below(4))
        let key = random.below(4) == 0 ? "\(Self.otherNamespace)/\(topic)" : topic
        return switch random.below(10) {
        case 0, 1: .wipeWritePermission(broker: broker)
        case 2: .addWritePermission(broker: broker)
        case 3: .deleteTopic(topic)
        case 4: .deleteTopicOfCluster(topic, cluster: random.pick(Self.clusters))
        case 5: .registerTopic(topic, broker: broker, queues: Int32(1 + random.below(8)))
        case 6: .set(random.pick([Trait.supportActingMaster, .orderMessageEnable]).rawValue, to: random.below(2) == 0)
        case 7: .deleteKeyValue(key)
        default: .putKeyValue(key, "\(broker):\(random.pick(["1", "2", "4", "8", "", "\"\\\n", "é顺"]))")
        }
    }
}
