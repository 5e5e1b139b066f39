import Basics
import NodeReport
import ProblemCatalogue
import TerminalText

/// What is known of a whole cluster at one moment, put together from each node's own answer.
package struct ClusterModel: Sendable {
    /// One node as seen from here.
    package struct Node: Sendable {
        /// Its latest answers.
        package var reading: NodeReading
        /// Registrations (heartbeats included) per second over the last heartbeat period.
        package var registrationsPerSecond = 0.0
        /// Route lookups per second over the last heartbeat period.
        package var lookupsPerSecond = 0.0
        /// The groups that take no sends through it, without those that the diagnosis refutes.
        package var obstacles: [GroupObstacle] = []
        /// The groups to which its routes lead sends that fail, sorted.
        package var groupsWithFailingSends: [String] = []

        /// Its name in cluster.yaml.
        package var name: String { reading.name }
        /// Where it was asked.
        package var address: Address { reading.address }
        /// Its latest status; nil while it does not answer.
        package var status: NodeStatus? {
            get { reading.status }
            set { reading.status = newValue }
        }
        /// What it tells of its peers; nil when it does not.
        package var gossip: GossipReport? {
            get { reading.gossip }
            set { reading.gossip = newValue }
        }
        /// Why there is no answer.
        package var error: String? {
            get { reading.error }
            set { reading.error = newValue }
        }
    }

    /// One broker across all nodes.
    package struct BrokerRow: Hashable, Sendable {
        /// Cluster of the broker.
        package var cluster: String
        /// Its group's name.
        package var name: String
        /// 0 = master.
        package var id: Int64
        /// Where clients reach it.
        package var address: String
        /// Topics of its last registration, the largest count any node tells; nil when none does.
        package var topics: Int?
        /// What each node knows of it, in the order of `nodes`.
        package var sights: [ReplicaSight]
        /// By index in `sights`, the age in milliseconds above which that node counts it as late.
        package var lateAfter: [Int: Int64] = [:]

        func isLate(at node: Int) -> Bool { (sights[node].firstHand?.age ?? 0) > (lateAfter[node] ?? .max) }
    }

    /// Something that happened, from a node or seen from here.
    package struct Event: Hashable, Sendable {
        /// When, by the wall clock of who tells it.
        package var time: WallTime
        /// What happened, for people.
        package var text: String
        /// `14:03:22 text`, in UTC.
        package var line: String
        /// The same in the form that `ClusterModel.eventGroups` merges.
        var records: [ClusterHistory.Event]

        /// Something that happened, told without its time.
        init(time: WallTime, line: String) {
            (self.time, text, self.line) = (time, line, line)
            records = [.init(wallMillis: time.milliseconds, nodes: [], kind: .note, text: line)]
        }

        /// Something that happened.
        init(seenAt time: WallTime, _ text: String, records: [ClusterHistory.Event]? = nil) {
            self.init(time: time, line: printable(text))
            line = "\(timeOfDay(time.milliseconds)) \(line)"
            if let records { self.records = records }
        }
    }

    /// The cluster's label.
    package var cluster: String
    /// All nodes, in configured order.
    package var nodes: [Node]
    /// What the nodes differ in, the gravest first.
    package var differences: [ClusterDifference] = []
    /// Nodes of which one says that the other heard something else.
    package internal(set) var disagreements: Set<NodePair> = []
    /// What is wrong, the gravest first.
    package internal(set) var findings: [ClusterFinding] = []
    /// The latest events, oldest first, at most `eventLimit`.
    package private(set) var events: [Event] = []

    /// Events kept for the screen.
    static let eventLimit = 200
    /// Events kept for `eventGroups`, where hundreds can make one line.
    static let recordLimit = 2_000

    private var records: [ClusterHistory.Event] = []

    /// The nodes of the cluster that were not asked, and those of them that were wanted and of which no asked node knows anything.
    private(set) var leftOut: [String] = [], unknownNodes: [String] = []

    /// Makes the verdict cover the nodes that were not asked.
    package mutating func leaveOut(_ others: [Membership.LeftOut], wereWanted: Bool) {
        leftOut = others.map(\.name)
        unknownNodes = others.filter { wereWanted && $0.connectedMode == nil }.map(\.name)
    }

    /// The peers of the asked nodes that were not asked themselves.
    var unaskedPeers: Set<String> {
        Set(nodes.flatMap { $0.gossip?.peers ?? [] }.map(\.label)).subtracting(nodes.map(\.reading).names).union(
            leftOut)
    }

    /// How many of `unaskedPeers` were surely not asked. Apache's NameServer reports no name, so it may be one of them.
    var unaskedCount: Int {
        let sizes = nodes.compactMap(\.gossip).filter { !$0.peers.isEmpty }.map {
            max($0.nodeList.count, 1 + $0.peers.count)
        }
        guard let size = sizes.max(), nodes.contains(where: { $0.status == nil }) else { return unaskedPeers.count }
        return min(unaskedPeers.count, max(0, size - nodes.count))
    }

    /// Whether every node answers and none differs.
    var isHealthy: Bool { nodes.allSatisfy { [opponents] in $0.reading.isUp && opponents[$0.name] ?? [] == [] } }

    /// Whether nodes differ in what may be on its way from a broker to one of them.
    package var mayBeUnderWay: Bool {
        !disagreements.isEmpty || differences.contains { !$0.isReportedByNodes && $0.problem.level != .notice }
    }

    /// With whom each node differs: found here in what they list, or by themselves.
    var opponents: [String: [String]] {
        var opponents: [String: Set<String>] = [:]
        func oppose(_ left: String, _ right: String) {
            opponents[left, default: []].insert(right)
            opponents[right, default: []].insert(left)
        }
        for difference in differences where difference.problem.level != .notice {
            for left in difference.here {
                for right in difference.there { oppose(left, right) }
            }
        }
        for pair in disagreements { oppose(pair.first, pair.second) }
        let order = nodes.map(\.name)
        return opponents.mapValues { names in order.filter(names.contains) }
    }

    /// The nodes that receive all heartbeats, if the nodes differ only in that others do not; otherwise none.
    package var soundNodes: Set<String> {
        let serious = differences.filter { $0.problem.level != .notice }
        guard !serious.isEmpty, serious.allSatisfy({ $0.cause == .noHeartbeats }) else { return [] }
        return Set(nodes.map(\.name)).subtracting(serious.flatMap(\.there))
    }

    /// What has happened since polling began, one line per cause, the oldest first. Each call merges up to 2,000 events.
    package var eventGroups: [EventGroup] {
        var grouper = EventGrouper(nodes: nodes.map(\.name))
        return grouper.lines(for: records)
    }

    /// A cluster of which nothing is known yet.
    package init(cluster: String, nodes: [(name: String, address: Address)]) {
        self.cluster = cluster
        self.nodes = nodes.map {
            Node(reading: NodeReading(name: $0.name, address: $0.address, error: "not asked yet"))
        }
    }

    /// A cluster as it was read once, or twice: then only what differed both times does.
    package init(cluster: String, readings: [NodeReading], after earlier: ClusterModel? = nil) {
        self.cluster = cluster
        nodes = readings.map { Node(reading: $0) }
        let diagnosis = Diagnosis(readings)
        differences = ClusterComparison.brokerDifferences(readings, diagnosis)
        disagreements = Self.disagreements(readings)
        if let earlier {
            let lasting = ClusterComparison.lasting(earlier.differences, differences)
            // The nodes themselves have waited before they reported one.
            let reported = differences.filter { one in one.isReportedByNodes && !lasting.contains { $0.key == one.key }
            }
            differences = (lasting + reported).sorted { $0.key < $1.key }
            disagreements.formIntersection(earlier.disagreements)
        }
        judge(diagnosis)
    }

    /// Call it when the readings and the differences are up to date.
    mutating func judge(_ diagnosis: Diagnosis) {
        let failing = FailingSends(nodes.map(\.reading), diagnosis)
        for (index, node) in nodes.enumerated() {
            nodes[index].obstacles = node.reading.obstacles.filter { !diagnosis.refutes($0, at: node.name) }
            nodes[index].groupsWithFailingSends = failing.groups(at: node.reading)
        }
        findings = ClusterJudgement(self, diagnosis).findings
    }

    /// The nodes that have just started and serve brokers that have not registered with them yet. Their digests differ from their
    /// peers', and the comparison of the brokers shows whether clients notice that.
    static func servingCopies(_ readings: [NodeReading]) -> Set<String> {
        readings.filter { $0.hasJustStarted && $0.gossip?.totals.learned ?? 0 > 0 }.names
    }

    /// Who says that whom disagrees with it, now.
    static func disagreements(_ readings: [NodeReading]) -> Set<NodePair> {
        var pairs: Set<NodePair> = []
        let starting = servingCopies(readings)
        for reading in readings where reading.isUp && reading.gossip?.isOn == true && !starting.contains(reading.name) {
            for peer in reading.gossip?.peers ?? []
            where peer.connected && peer.agrees == false && !starting.contains(peer.name) {
                pairs.insert(NodePair(reading.name, peer.name))
            }
        }
        return pairs
    }

    /// Appends events in the order of their times.
    package mutating func add(_ new: [Event]) {
        events = (events + new).enumerated()
            .sorted { ($0.element.time, $0.offset) < ($1.element.time, $1.offset) }.map(\.element)
            .suffix(Self.eventLimit)
        if new.isEmpty { return }
        records = (records + new.flatMap(\.records)).enumerated()
            .sorted { ($0.element.wallMillis, $0.offset) < ($1.element.wallMillis, $1.offset) }.map(\.element)
            .suffix(Self.recordLimit)
    }

    /// One row for each report of a node that a broker has disappeared without unregistering.
    package var lostRows: [BrokerRow] {
        let sights: [ReplicaSight] = nodes.map { $0.reading.isUp ? .missing : .unknown }
        return nodes.flatMap { $0.status?.lost ?? [] }.map {
            BrokerRow(cluster: $0.cluster, name: $0.name, id: $0.id, address: $0.address, sights: sights)
        }
    }

    /// All brokers that any node lists, sorted by cluster, name, id and address. If nodes have different addresses for one id, each
    /// address has its row.
    package var brokers: [BrokerRow] {
        let absent: [ReplicaSight] = nodes.map { $0.reading.isUp ? .missing : .unknown }
        var rows: [BrokerRow: BrokerRow] = [:]
        for (index, node) in nodes.enumerated() {
            for (replica, seen) in node.reading.replicas {
                // The row before any node has filled it.
                let key = BrokerRow(
                    cluster: seen.cluster, name: replica.name, id: replica.id, address: seen.address, sights: absent)
                var row = rows[key] ?? key
                if let topics = seen.topics { row.topics = max(row.topics ?? 0, topics) }
                row.sights[index] = seen.sight
                row.lateAfter[index] = seen.lateAfter
                rows[key] = row
            }
        }
        return rows.values.sorted {
            ($0.cluster, $0.name, $0.id, $0.address) < ($1.cluster, $1.name, $1.id, $1.address)
        }
    }
}

/// `14:03:22`, in UTC.
func timeOfDay(_ milliseconds: Int64) -> String { WallTime(milliseconds: milliseconds).utcText("%T") }

/// Two nodes, whichever is named first.
package struct NodePair: Hashable, Sendable {
    /// The one whose name comes first.
    package var first: String
    /// The other one.
    package var second: String

    /// Puts the two in order.
    package init(_ one: String, _ other: String) { (first, second) = one < other ? (one, other) : (other, one) }
}
