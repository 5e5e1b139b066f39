import Basics
import GossipCore
import Remoting

/// Single steps that requests are made of, without sockets: thread CPU time, so that other programs do not count as waiting.
package enum MicroBenchmark: String, CaseIterable, Sendable {
    /// A registration body to packed topics.
    case decode
    /// The same body's fingerprint: CRC-32 and Adler-32.
    case crc
    /// A route of so many brokers to bytes.
    case route
    /// A registration that tells nothing new through the core, as a 5.3 broker sends it.
    case heartbeat
    /// The same of a 4.9 broker.
    case heartbeat4
    /// A registration with one changed topic through the core: header, CRC, decoding and the difference.
    case difference
    /// One with another DataVersion, and the same topics.
    case newVersion
    /// One in which 1 % of the topics are others: set, added or deleted.
    case onePercent
    /// The same with what gossip needs kept.
    case onePercentProtected
    /// One that replaces 1 % of the topics by new ones, round after round, so that the node's record has many outdated topics.
    case onePercentReplaced
    /// One with the same topics in another order.
    case anotherOrder
    /// One in which all topics have changed.
    case allChanged
    /// A compressed body inflated, and nothing else.
    case inflate
    /// A compressed registration that tells nothing new.
    case heartbeatCompressed
    /// One with another DataVersion, and the same topics.
    case newVersionCompressed
    /// One in which 1 % of the topics are others.
    case onePercentCompressed
    /// One in which all topics have changed.
    case allChangedCompressed
    /// The first of a broker.
    case first
    /// A scan that finds every broker silent.
    case expiry
    /// One broker comes or goes: its symbols of the gossip sketch.
    case symbol
    /// With so many topics on each of 100 brokers: the longest step of the check of all topics after a change.
    case topicCheck
    /// The status of such a node while all topics are in use, with one step of that check and the queues of one broker.
    case status
    /// What /metrics reads from its tables in the worst case: all brokers have expired, and all topics are in use.
    case metrics
    /// What a drain of one of these brokers would do.
    case drainPreview
    /// The question that `drain --wait` repeats.
    case drainWait

    /// Times it.
    ///
    /// - Parameters:
    ///   - size: topics of the body, brokers of the route, the table and the sketch.
    ///   - rounds: the median of them counts.
    package func run(size: Int, rounds: Int) -> LimitFigure {
        switch self {
        case .decode: decode(size, rounds)
        case .crc: crc(size, rounds)
        case .route: route(size, rounds)
        case .heartbeat: heartbeat(size, rounds, .v5)
        case .heartbeat4: heartbeat(size, rounds, .v4)
        case .difference: difference(size, rounds)
        case .newVersion: changes(size, rounds, changed: 0, "only the version changed")
        case .onePercent: changes(size, rounds, changed: max(1, size / 100), "1 % changed")
        case .onePercentProtected:
            changes(size, rounds, changed: max(1, size / 100), hasImages: true, "1 % changed, with images")
        case .onePercentReplaced:
            evolving(size, rounds, "1 % replaced") { numbers, round, random in
                for step in 0..<max(1, size / 100) {
                    numbers.remove(at: Int.random(in: numbers.indices, using: &random))
                    numbers.insert((round + 1) * size + step, at: Int.random(in: 0...numbers.count, using: &random))
                }
            }
        case .anotherOrder: evolving(size, rounds, "another order") { $0.shuffle(using: &$2) }
        case .allChanged: allChanged(size, rounds)
        case .inflate: inflate(size, rounds)
        case .heartbeatCompressed: heartbeat(size, rounds, .v5, isCompressed: true)
        case .newVersionCompressed: changes(size, rounds, changed: 0, isCompressed: true, "only the version changed")
        case .onePercentCompressed:
            changes(size, rounds, changed: max(1, size / 100), isCompressed: true, "1 % changed")
        case .allChangedCompressed: allChanged(size, rounds, isCompressed: true)
        case .first: first(size, rounds)
        case .expiry: expiry(size, rounds)
        case .symbol: symbol(size, rounds)
        case .topicCheck, .status, .metrics, .drainPreview, .drainWait: report(size, rounds)
        }
    }

    private func decode(_ size: Int, _ rounds: Int) -> LimitFigure {
        let body = Fleet(brokers: 1, topics: size).body(ofSet: 0)
        let times = timed(rounds) {
            let decoded = body.withUnsafeBytes {
                try? RegistrationBody.decode(
                    $0, version: RemotingVersion.v5_3_3, compressed: false, receivedAt: WallTime(milliseconds: 1))
            }
            precondition(decoded?.topics.count == size, "a body of \(size) topics did not decode")
        }
        return figure("decode a body of \(size.grouped) topics", times, bytes: body.count)
    }

    private func crc(_ size: Int, _ rounds: Int) -> LimitFigure {
        let body = Fleet(brokers: 1, topics: size).body(ofSet: 0)
        var sum: UInt32 = 0
        let times = timed(rounds) { body.withUnsafeBytes { sum &+= BodyFingerprint($0).crc32 } }
        precondition(rounds % 2 == 0 || sum != 0, "a checksum of 0")
        return figure("fingerprint a body of \(size.grouped) topics", times, bytes: body.count)
    }

    private func route(_ size: Int, _ rounds: Int) -> LimitFigure {
        let fleet = Fleet(brokers: size, topics: 2, spread: size)
        let node = CoreUnderTest()
        for broker in 0..<size { node.register(fleet, broker: broker) }
        var count = 0
        // Each registration drops the cached bytes of the routes it is part of.
        let times = timed(rounds, before: { node.register(fleet, broker: 0, state: 2 + $0, changed: $0 % 2) }) {
            count = node.lookup(fleet.topic(0, of: 0), of: fleet)
        }
        precondition(count > size * 50, "a route of \(size) brokers has \(count) bytes")
        return figure("encode a route of \(size.grouped) brokers", times, bytes: count)
    }

    private func inflate(_ size: Int, _ rounds: Int) -> LimitFigure {
        let body = Self.fleet(size, isCompressed: true).body(ofSet: 0)
        var count = 0
        let times = timed(rounds) { count = body.withUnsafeBytes { (try? Zlib.inflate($0, ratio: 40))?.count ?? 0 } }
        precondition(count > body.count, "\(body.count) bytes became \(count)")
        return figure("inflate a body of \(size.grouped) topics", times, bytes: count)
    }

    private static func fleet(_ topics: Int, isCompressed: Bool) -> Fleet {
        var fleet = Fleet(brokers: 1, topics: topics)
        fleet.isCompressed = isCompressed
        return fleet
    }

    private func heartbeat(
        _ size: Int, _ rounds: Int, _ style: BrokerStyle, isCompressed: Bool = false
    ) -> LimitFigure {
        var fleet = Self.fleet(size, isCompressed: isCompressed)
        fleet.style = style
        let node = CoreUnderTest()
        node.register(fleet, broker: 0)
        let frames = (1...16).map { moment in
            fleet.registrationFrame(of: 0, body: fleet.body(ofSet: 0, moment: 1_700_000_000_000 + moment))
        }
        let times = timed(rounds) { round in node.send(frames[round % frames.count]) }
        precondition(node.heartbeats == rounds, "\(node.heartbeats) of \(rounds) heartbeats were taken for one")
        let form = isCompressed ? "compressed" : style.rawValue
        return figure("heartbeat of \(size.grouped) topics, \(form)", times, bytes: frames[0].count)
    }

    private func difference(_ size: Int, _ rounds: Int) -> LimitFigure {
        let fleet = Fleet(brokers: 1, topics: size)
        let node = CoreUnderTest()
        node.register(fleet, broker: 0)
        let frames = [2, 3].map { node.registration(fleet, broker: 0, state: $0, changed: 1) }
        let times = timed(rounds) { round in node.send(frames[round % 2]) }
        return figure("register \(size.grouped) topics, one changed", times, bytes: frames[0].count)
    }

    private func changes(
        _ size: Int, _ rounds: Int, changed: Int, hasImages: Bool = false, isCompressed: Bool = false, _ what: String
    ) -> LimitFigure {
        let fleet = Self.fleet(size, isCompressed: isCompressed)
        let node = CoreUnderTest(hasImages: hasImages)
        node.register(fleet, broker: 0)
        let frames = TableState.allCases.map {
            fleet.registrationFrame(of: 0, body: fleet.body(ofSet: 0, $0, changed: changed))
        }
        let times = timed(rounds) { round in node.send(frames[round % frames.count]) }
        let form = isCompressed ? ", compressed" : ""
        return figure("register \(size.grouped) topics\(form), \(what)", times, bytes: frames[0].count)
    }

    /// Times registrations of a table that `change` edits before each round, and compares them with an unchanged one.
    private func evolving(
        _ size: Int, _ rounds: Int, _ what: String, change: (inout [Int], Int, inout SeededGenerator) -> Void
    ) -> LimitFigure {
        let (fleet, node) = (Fleet(brokers: 1, topics: size), CoreUnderTest(hasImages: true))
        var (numbers, random, frame) = (Array(0..<size), SeededGenerator(seed: 1), [UInt8]())
        node.register(fleet, broker: 0)
        func prepare(_ round: Int) {
            change(&numbers, round, &random)
            let body = RegistrationBody.encode(
                topics: numbers.map { TopicConfig(topicName: fleet.topic($0, of: 0)) },
                dataVersion: fleet.dataVersion(2 + round), compressed: false, version: fleet.style.version)
            frame = fleet.registrationFrame(of: 0, body: body)
        }
        let times = timed(rounds, before: prepare) { node.send(frame) }
        let unchanged = timed(rounds) { node.send(frame) }
        return LimitFigure(
            "register \(size.grouped) topics, \(what)", times, "µs",
            detail: "\((times.median / unchanged.median).short) times an unchanged registration")
    }

    private func allChanged(_ size: Int, _ rounds: Int, isCompressed: Bool = false) -> LimitFigure {
        let fleet = Self.fleet(size, isCompressed: isCompressed)
        let node = CoreUnderTest()
        node.register(fleet, broker: 0)
        let frames = [2, 3].map { node.registration(fleet, broker: 0, state: $0, changed: size) }
        let times = timed(rounds) { round in node.send(frames[round % 2]) }
        let form = isCompressed ? ", compressed" : ""
        return figure("register \(size.grouped) topics\(form), all changed", times, bytes: frames[0].count)
    }

    private func first(_ size: Int, _ rounds: Int) -> LimitFigure {
        let fleet = Fleet(brokers: 1, topics: size)
        let frame = CoreUnderTest().registration(fleet, broker: 0)
        var node = CoreUnderTest()
        let times = timed(rounds, before: { _ in node = CoreUnderTest() }) { node.send(frame) }
        return figure("register \(size.grouped) topics for the first time", times, bytes: frame.count)
    }

    private func expiry(_ size: Int, _ rounds: Int) -> LimitFigure {
        let fleet = Fleet(brokers: min(size, Fleet.brokerLimit), topics: 2, spread: 10)
        let node = CoreUnderTest()
        let times = timed(
            rounds,
            before: { _ in
                for broker in 0..<fleet.brokers { node.register(fleet, broker: broker) }
            }
        ) {
            let expired = node.expireAll()
            precondition(expired == fleet.brokers, "\(expired) of \(fleet.brokers) brokers expired")
        }
        return figure("expire \(fleet.brokers.grouped) brokers", times, each: fleet.brokers)
    }

    private func symbol(_ size: Int, _ rounds: Int) -> LimitFigure {
        var random = SeededGenerator(seed: 1)
        let items = (0..<size).map { _ in random.next() }
        var sketch = Sketch(hash: KeyedHash(low: 1, high: 2))
        let times = timed(rounds) { round in
            for item in items { round % 2 == 0 ? sketch.insert(item) : sketch.remove(item) }
        }
        precondition(sketch.itemCount == (rounds % 2 == 0 ? 0 : size), "\(sketch.itemCount) items in the sketch")
        return figure("update the sketch of \(size.grouped) brokers", times, each: size)
    }

    private func report(_ size: Int, _ rounds: Int) -> LimitFigure {
        let fleet = Fleet(brokers: 100, topics: size, spread: 100)
        let (node, broker) = (CoreUnderTest(), fleet.name(of: 0))
        for broker in 0..<fleet.brokers { node.register(fleet, broker: broker) }
        node.poll((0..<size).map { fleet.topic($0, of: 0) }, of: fleet)
        func change(_ round: Int) { node.register(fleet, broker: 0, state: 2 + round, changed: 1) }
        func time(_ code: Int32, _ fields: KeyValuePairs<String, String>) -> Spread {
            let frame = RemotingCommand(request: code, fields: fields).encoded()
            return timed(rounds, before: change) { node.send(frame) }
        }
        let times: Spread
        switch self {
        case .status: times = time(RequestCode.getNodeStatus, ["topicsOf": broker])
        case .metrics:
            while node.scanTopics() {}
            _ = node.expireAll()
            node.poll((0..<size).map { fleet.topic($0, of: 0) }, of: fleet)
            while node.scanTopics() {}
            times = timed(rounds) { node.readMetrics() }
        case .drainPreview: times = time(RequestCode.getDrain, ["brokerName": broker, "mark": "1"])
        case .drainWait:
            times = time(RequestCode.getDrain, ["brokerName": broker, "sinceUptime": "1000000", "callersOnly": "true"])
        default:
            times = Spread(
                (0..<rounds).map { round in
                    change(round)
                    var (longest, hasMore) = (0.0, true)
                    while hasMore { longest = max(longest, timed(1) { hasMore = node.scanTopics() }.median) }
                    return longest
                })
        }
        return LimitFigure(
            "\(rawValue), \(size.grouped) topics on 100 brokers", times, "µs", detail: "of one turn of the event loop")
    }

    // MARK: Timing

    private func timed(_ rounds: Int, before: (Int) -> Void = { _ in }, _ work: () -> Void) -> Spread {
        timed(rounds, before: before) { _ in work() }
    }

    /// Microseconds of each round.
    private func timed(_ rounds: Int, before: (Int) -> Void = { _ in }, _ work: (Int) -> Void) -> Spread {
        Spread(
            (0..<rounds).map { round in
                before(round)
                let begin = threadTime()
                work(round)
                return Double(threadTime() - begin) / 1_000
            })
    }

    private func figure(_ name: String, _ times: Spread, bytes: Int) -> LimitFigure {
        LimitFigure(name, times, "µs", detail: "\(bytes.grouped) B, \((Double(bytes) / times.median).short) MB/s")
    }

    private func figure(_ name: String, _ times: Spread, each: Int) -> LimitFigure {
        LimitFigure(name, times, "µs", detail: "\((times.median / Double(each)).short) µs each")
    }
}
