import Basics
import FoundationEssentials
import NodeReport

/// Makes of the answers of one round after the other what is known of a cluster.
///
/// Pure, so that it can run on whichever thread has time for it: a round of thousands of brokers takes milliseconds.
struct ClusterAccount: Sendable {
    /// What is known now.
    private(set) var model: ClusterModel

    /// Events kept of each node, as many as it keeps itself.
    static let eventsRemembered = 64

    /// How long two nodes must disagree before it counts: a broker's new topic reaches one node before the other, and they compare
    /// once a second.
    static let disagreementPatience = Duration.seconds(5)

    /// Whether a node's first answer is told as its being up.
    private let tellsFirstSight: Bool
    private var previous: [Sample?]
    private var differences = DifferenceTracker()
    /// Since when two nodes say that they disagree.
    private var disagreeing: [NodePair: Instant] = [:]
    private var fresh: [ClusterModel.Event] = []
    private var wallTime = WallTime(milliseconds: 0)
    /// Nodes worth asking for their gossip: not those that said they have none.
    private(set) var hasGossip: [Bool]

    /// The field `topicsOf` of the next requests.
    private(set) var differingGroups: String?
    /// For each node, its counters over the last `rateWindow`, oldest first.
    private var counts: [[(at: Instant, counters: NodeStatus.Counters)]]
    /// Brokers and clients send a request every 30 s, so a rate over a shorter time is often zero.
    private static let rateWindow = Duration.seconds(30)

    /// Nodes that have answered, or failed to.
    private var isAsked: [Bool]

    private struct Sample: Sendable {
        var at: Instant
        var status: NodeStatus

        /// Whether both are from one life of the process: its age has grown as much as time has passed.
        func isSameLife(as later: Sample) -> Bool {
            let passed = (later.at - at).wholeMilliseconds
            return abs(later.status.uptimeMillis - status.uptimeMillis - passed) < 1_000
        }
    }

    init(cluster: String, nodes: [(name: String, address: Address)], tellsFirstSight: Bool) {
        self.tellsFirstSight = tellsFirstSight
        model = ClusterModel(cluster: cluster, nodes: nodes)
        previous = nodes.map { _ in nil }
        counts = nodes.map { _ in [] }
        hasGossip = nodes.map { _ in true }
        isAsked = nodes.map { _ in false }
    }

    /// The number of the last event known of a node, 0 for none.
    func lastEvent(_ index: Int) -> UInt64 { previous[index]?.status.lastEventSequence ?? 0 }

    /// Takes the answers of a round and gives what happened since the last one.
    mutating func take(_ round: PollRound, now: Instant, wallTime: WallTime) -> [ClusterModel.Event] {
        self.wallTime = wallTime
        fresh = round.notes
        for (index, answers) in round.nodes.enumerated() {
            take(status: answers.status, of: index, at: answers.at)
            model.nodes[index].reading.isHung = answers.isHung
            if model.nodes[index].status != nil { take(gossip: answers.gossip, of: index) }
        }
        let readings = model.nodes.map(\.reading)
        fresh += differences.update(
            ClusterComparison.brokerDifferences(readings), up: readings.filter(\.isUp).map(\.name), now: now,
            wallTime: wallTime, isReceived: Self.receipt(readings))
        (model.differences, differingGroups) = (differences.standing, RouteComparison(readings).question)
        let disagreements = ClusterModel.disagreements(readings)
        disagreeing = disagreeing.filter { disagreements.contains($0.key) }
        for pair in disagreements where disagreeing[pair] == nil { disagreeing[pair] = now }
        model.disagreements = Set(disagreeing.filter { now - $0.value >= Self.disagreementPatience }.keys)
        model.findings = ClusterJudgement(model).findings
        model.add(fresh)
        defer { fresh = [] }
        return fresh
    }

    /// Says whether a node receives the heartbeats of a broker (`broker-a:0`) in time.
    private static func receipt(_ readings: [NodeReading]) -> (_ node: String, _ broker: String) -> Bool {
        var received: [String: Set<String>] = [:]
        return { node, broker in
            if received[node] == nil {
                let replicas = readings.first { $0.name == node }?.replicas ?? [:]
                received[node] = Set(replicas.filter(\.value.isInTime).keys.map(\.description))
            }
            return received[node]?.contains(broker) == true
        }
    }

    private mutating func note(_ facts: EventFacts, _ text: String, at node: String) {
        let record = ClusterHistory.Event(
            wallMillis: wallTime.milliseconds, nodes: [node], kind: EventKind(rawValue: "\(facts)"), text: text,
            parameters: facts.parameters
        )
        fresh.append(.init(seenAt: wallTime, "\(node) \(text)", records: [record]))
    }

    private mutating func take(status: PollRound.Answer, of index: Int, at time: Instant) {
        switch status {
        case .none: break
        case .refused(let code): down(index, "status refused, code \(code)")
        case .failed(let reason): down(index, reason)
        case .body(let bytes):
            do {
                update(index, try JSONDecoder().decode(NodeStatus.self, from: Data(bytes)), at: time)
            } catch {
                down(index, "its status cannot be read")
            }
        }
    }

    private mutating func take(gossip: PollRound.Answer, of index: Int) {
        switch gossip {
        case .none: break
        case .body(let bytes):
            model.nodes[index].gossip = try? JSONDecoder().decode(GossipReport.self, from: Data(bytes))
        case .refused:
            model.nodes[index].gossip = nil
            hasGossip[index] = false
        case .failed: model.nodes[index].gossip = nil
        }
    }

    private mutating func update(_ index: Int, _ status: NodeStatus, at now: Instant) {
        let name = model.nodes[index].name
        if model.nodes[index].status == nil, tellsFirstSight || isAsked[index] { note(.nodeUp, "up", at: name) }
        isAsked[index] = true
        var sample = Sample(at: now, status: status)
        var isSameLife = true
        if let before = previous[index] {
            isSameLife = before.isSameLife(as: sample)
            if !isSameLife {
                counts[index] = []
                // The new life counts its events from 1 again: the next round asks for all of them. And it may gossip.
                hasGossip[index] = true
                sample.status.events = []
                sample.status.lastEventSequence = 0
            }
        }
        updateRates(index, status, at: now)
        for event in sample.status.events {
            let record = ClusterHistory.Event(
                wallMillis: event.wallMillis, nodes: [name], kind: event.kind, broker: event.broker, id: event.id,
                text: event.text)
            fresh.append(
                .init(seenAt: WallTime(milliseconds: event.wallMillis), "\(name) \(event.text)", records: [record]))
        }
        // The node tells each event once; why a broker is missing is asked for later.
        let remembered = isSameLife ? model.nodes[index].status?.events ?? [] : []
        previous[index] = sample
        model.nodes[index].answeredAt = now
        model.nodes[index].status = status
        model.nodes[index].status?.events = (remembered + sample.status.events).suffix(Self.eventsRemembered)
        model.nodes[index].error = nil
    }

    /// Until a node has been polled for a whole window, its rates are those since its start.
    private mutating func updateRates(_ index: Int, _ status: NodeStatus, at now: Instant) {
        counts[index].append((now, status.counters))
        while counts[index].count > 1, now - counts[index][1].at >= Self.rateWindow { counts[index].removeFirst() }
        let oldest = now - counts[index][0].at >= Self.rateWindow ? counts[index][0] : nil
        let seconds = max(1, Double(oldest.map { (now - $0.at).wholeMilliseconds } ?? status.uptimeMillis) / 1000)
        func rate(_ count: (NodeStatus.Counters) -> UInt64) -> Double {
            max(0, Double(count(status.counters)) - Double(oldest.map { count($0.counters) } ?? 0)) / seconds
        }
        (model.nodes[index].registrationsPerSecond, model.nodes[index].lookupsPerSecond) = (
            rate(\.registrations), rate(\.lookups)
        )
    }

    private mutating func down(_ index: Int, _ reason: String) {
        isAsked[index] = true
        if model.nodes[index].status != nil { note(.nodeDown, "down: \(reason)", at: model.nodes[index].name) }
        model.nodes[index].status = nil
        model.nodes[index].gossip = nil
        model.nodes[index].error = reason
        (model.nodes[index].registrationsPerSecond, model.nodes[index].lookupsPerSecond) = (0, 0)
        hasGossip[index] = true
    }
}
