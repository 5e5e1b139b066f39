import Basics
import NodeReport

/// Turns one round of readings after the other into a `ClusterModel`, with rates and events.
///
/// Pure, so that it can run on whichever thread has time for it: a round of thousands of brokers takes milliseconds.
struct ClusterAccount: Sendable {
    /// What is known now.
    private(set) var model: ClusterModel

    /// How long two nodes must disagree before it counts: a broker's new topic reaches one node before the other, and they compare
    /// once a second.
    static let disagreementPatience = Duration.seconds(5)

    /// Whether it is an event that a node begins to answer. That may be false in the first round only.
    private var reportsReturns: Bool
    private var previous: [Sample?]
    private var differences = DifferenceTracker()
    /// Since when two nodes say that they disagree.
    private var disagreeing: [NodePair: Instant] = [:]
    private var fresh: [ClusterModel.Event] = []
    private var wallTime = WallTime(milliseconds: 0)
    /// For each node, its counters over the last `rateWindow`, oldest first.
    private var counts: [[(at: Instant, counters: NodeStatus.Counters)]]
    /// Brokers and clients send a request every 30 s, so a rate over a shorter time is often zero.
    private static let rateWindow = Duration.seconds(30)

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
        reportsReturns = tellsFirstSight
        model = ClusterModel(cluster: cluster, nodes: nodes)
        previous = nodes.map { _ in nil }
        counts = nodes.map { _ in [] }
    }

    /// Takes the readings of a round, and returns what has happened since the last one, beginning with `notes`.
    mutating func take(_ readings: [NodeReading], notes: [ClusterModel.Event], now: Instant, wallTime: WallTime)
        -> [ClusterModel.Event]
    {
        (self.wallTime, fresh) = (wallTime, notes)
        for (index, reading) in readings.enumerated() { update(index, reading, at: reading.answeredAt ?? now) }
        reportsReturns = true
        let diagnosis = Diagnosis(readings)
        fresh += differences.update(
            ClusterComparison.brokerDifferences(readings, diagnosis), up: readings.filter(\.isUp).map(\.name), now: now,
            wallTime: wallTime, isReceived: Self.receipt(readings))
        model.differences = differences.standing
        let disagreements = ClusterModel.disagreements(readings)
        disagreeing = disagreeing.filter { disagreements.contains($0.key) }
        for pair in disagreements where disagreeing[pair] == nil { disagreeing[pair] = now }
        model.disagreements = Set(disagreeing.filter { now - $0.value >= Self.disagreementPatience }.keys)
        model.judge(diagnosis)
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

    private mutating func update(_ index: Int, _ reading: NodeReading, at now: Instant) {
        let (name, wasUp) = (reading.name, model.nodes[index].reading.isUp)
        if let error = reading.error, wasUp {
            note(.nodeDown, "\(reading.isRefusing ? reading.failureWord : "down"): \(error)", at: name)
        }
        if reading.isUp, !wasUp, reportsReturns { note(.nodeUp, "up", at: name) }
        model.nodes[index] = ClusterModel.Node(reading: reading)
        guard let status = reading.status else { return }
        let sample = Sample(at: now, status: status)
        // A new process counts its events and requests from the start again.
        let before = exchange(&previous[index], with: sample).flatMap { $0.isSameLife(as: sample) ? $0.status : nil }
        if before == nil { counts[index] = [] }
        updateRates(index, status, at: now)
        for event in status.events where event.sequence ?? 0 > before?.lastEventSequence ?? 0 {
            let record = ClusterHistory.Event(
                wallMillis: event.wallMillis, nodes: [name], kind: event.kind, broker: event.broker, id: event.id,
                text: event.text, parameters: event.parameters ?? [:])
            fresh.append(
                .init(seenAt: WallTime(milliseconds: event.wallMillis), "\(name) \(event.text)", records: [record]))
        }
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
}
