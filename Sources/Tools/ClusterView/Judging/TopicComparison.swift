import Basics
import Remoting

/// What a node answered when asked for a topic's route.
enum TopicAnswer: Hashable, Sendable {
    /// Nothing that can be compared.
    case unknown
    /// The node has no route.
    case none
    /// Queues by broker group.
    case queues([String: QueueShape])
}

/// What clients are told of a topic's queues on one broker group.
package struct QueueShape: Hashable, Sendable {
    var read: Int32
    var write: Int32
    var perm: Int32
    var sysFlag: Int32

    /// Without the broker's name.
    package init(_ data: QueueData) {
        (read, write, perm, sysFlag) = (data.readQueueNums, data.writeQueueNums, data.perm, data.topicSysFlag)
    }

    /// `rw-`.
    package var permText: String {
        let letters = [(PermissionBits.read, "r"), (PermissionBits.write, "w"), (PermissionBits.inherit, "x")]
        return letters.map { perm & $0.0 != 0 ? $0.1 : "-" }.joined()
    }

    /// `4 read and 4 write queues`, and the topic's flag when it has one.
    package var sizeText: String {
        "\(read) read and \(write) write queues" + (sysFlag == 0 ? "" : ", flag \(sysFlag)")
    }

    /// Whether producers may send.
    package var isWritable: Bool { perm & PermissionBits.write != 0 }

    /// Whether only the permissions may differ.
    package func isSameSize(as other: QueueShape) -> Bool {
        (read, write, sysFlag) == (other.read, other.write, other.sysFlag)
    }

    /// Only whether it may be written, when that is all that sets it apart from `other`; nil when more does.
    func writability(besides other: QueueShape) -> QueueShape? {
        guard isSameSize(as: other), (perm ^ other.perm) & ~PermissionBits.write == 0 else { return nil }
        return QueueShape(QueueData(perm: perm & PermissionBits.write))
    }
}

/// Compares the routes of many topics, given one topic at a time, so that memory holds only what differs.
///
/// A broker group that a node does not list at all is one difference of its own (`missing`), not one per topic: such a
/// node has no say about that group's topics.
package struct TopicComparison: Sendable {
    /// What the nodes say of a topic on one broker group; nil where a node has no say.
    private enum Voice: Hashable, Sendable {
        case noSay
        case absent
        case queues(QueueShape)

        var shape: QueueShape? {
            if case .queues(let shape) = self { return shape }
            return nil
        }
    }

    private struct Pattern: Hashable, Sendable {
        var broker: String
        var voices: [Voice]

        /// The nodes that have the queues.
        var holders: [Int] { voices.indices.filter { voices[$0].shape != nil } }

        func isStale(reportedBy nodes: [Int]) -> Bool {
            StaleQueues.explain(
                voices.indices.compactMap { node in
                    voices[node].shape.map { StaleQueues.Holder(shape: $0, isUnregistered: nodes.contains(node)) }
                })
        }
    }

    /// Topics compared so far.
    package private(set) var count = 0
    /// Topics that differ, if only in stale queues, in the order they were found.
    private(set) var differing: [String] = []
    /// Topics of which every node that answered has no route.
    private(set) var unknown: [String] = []
    private let groups: [Set<String>?]
    private var found: [Pattern: [String]] = [:]
    /// By broker group.
    private var stale: [String: StaleQueues] = [:]

    /// A comparison of the routes of these nodes, whose groups are known from the same readings.
    init(_ readings: [NodeReading]) {
        groups = readings.map { reading in
            guard reading.isUp, let groups = reading.groups else { return nil }
            return Set(groups.filter { !$0.value.brokerAddrs.isEmpty }.keys)
        }
    }

    /// - Parameter groups: those that each node serves.
    init(groups: [Set<String>?]) { self.groups = groups }

    /// Takes the answers of all nodes about one topic, in the order of the readings.
    ///
    /// - Parameter unregistered: by node, the groups whose master it reports as not registering the topic. See `witnesses`.
    mutating func add(_ topic: String, _ answers: [TopicAnswer], unregistered: [Int: Set<String>] = [:]) {
        precondition(answers.count == groups.count, "\(answers.count) answers of \(groups.count) nodes")
        count += 1
        if answers.contains(.none), answers.allSatisfy({ $0 == .none || $0 == .unknown }) { unknown.append(topic) }
        let patterns = patterns(of: answers)
        if !patterns.isEmpty { differing.append(topic) }
        for pattern in patterns {
            let (broker, voices) = (pattern.broker, pattern.voices)
            let reporting = pattern.holders.filter { unregistered[$0]?.contains(broker) == true }
            if pattern.isStale(reportedBy: reporting) {
                stale[broker, default: StaleQueues(broker: broker)].topics.append(topic)
                stale[broker]?.nodes.formUnion(reporting)
            } else {
                found[Pattern(broker: broker, voices: wiped(voices) ?? voices), default: []].append(topic)
            }
        }
    }

    /// The nodes whose reports can show that these answers differ in stale queues. `add` needs no report from the others.
    func witnesses(_ answers: [TopicAnswer]) -> Set<Int> {
        Set(patterns(of: answers).filter { $0.isStale(reportedBy: $0.holders) }.flatMap(\.holders))
    }

    /// One for each broker group in which the answers differ, in no particular order.
    private func patterns(of answers: [TopicAnswer]) -> [Pattern] {
        var brokers: Set<String> = []
        for case .queues(let queues) in answers { brokers.formUnion(queues.keys) }
        return brokers.compactMap { broker in
            let voices = zip(answers, groups).map { answer, groups -> Voice in
                guard let groups, groups.contains(broker) else { return .noSay }
                switch answer {
                case .unknown: return .noSay
                case .none: return .absent
                case .queues(let queues): return queues[broker].map(Voice.queues) ?? .absent
                }
            }
            return Set(voices).subtracting([.noSay]).count > 1 ? Pattern(broker: broker, voices: voices) : nil
        }
    }

    /// The voices without what differs from topic to topic, when the nodes disagree about nothing but writing: wiping
    /// concerns all topics of a broker at once.
    private func wiped(_ voices: [Voice]) -> [Voice]? {
        guard let first = voices.lazy.compactMap(\.shape).first else { return nil }
        var plain: [Voice] = []
        for voice in voices {
            switch voice {
            case .noSay: plain.append(voice)
            case .absent: return nil
            case .queues(let shape):
                guard let writability = shape.writability(besides: first) else { return nil }
                plain.append(.queues(writability))
            }
        }
        return plain
    }

    /// One notice per broker group in whose stale queues the nodes differ. `differences` leaves those queues out.
    func notices(_ readings: [NodeReading]) -> [ClusterFinding] {
        stale.values.sorted { $0.broker < $1.broker }.map { $0.notice(readings) }
    }

    /// One difference per broker group and way of differing, however many topics differ that way.
    func differences(_ readings: [NodeReading]) -> [ClusterDifference] {
        var differences: [ClusterDifference] = []
        for (pattern, topics) in found {
            let topics = topics.sorted()
            let voices = zip(readings, pattern.voices).filter { $0.1 != .noSay }
            let sides = ClusterComparison.sides(voices) { Optional($0.1) }.map { side in
                TopicWords.Side(shape: side.value.shape, nodes: side.members.map(\.0))
            }
            differences.append(TopicWords(broker: pattern.broker, topics: topics, sides: sides).difference)
        }
        // Two ways of differing may have the same first topic: the words decide, so that the order is always the same.
        return differences.sorted { ($0.key, $0.text) < ($1.key, $1.text) }
    }
}
