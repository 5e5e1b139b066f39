import NodeReport
import ProblemCatalogue
import Remoting

/// The last thing that one node knows about a broker at one address. Times are in milliseconds.
struct Sighting: Sendable {
    enum Kind {
        /// The node has it in its tables, and its connection is open.
        case connected
        /// The node has it in its tables, but its connection is closed, or it is on time and only its port has failed.
        case doubtful
        /// The node has it in its tables, and its probes fail. `excluded` has also left the routes.
        case unanswering, excluded
        /// Apache's NameServer lists it, and reports no age.
        case listed
        /// The node has removed it: when its connection closed, after a silence, or at its request.
        case dropped, expired, unregistered
    }

    var node: String
    var kind: Kind
    var cluster: String?
    /// Nil if its event does not give it.
    var address: String?
    /// Since its last heartbeat. For `dropped` and `unregistered`, since the removal.
    var age: Int64 = 0
    var timeout: Int64 = 120_000
    /// Nil unless the node was asked, and has a first-hand entry.
    var entry: NodeStatus.Broker?
    /// Since it registered for the first time, or returned; nil if the node's events do not reach back so far.
    var returned: Int64?
    /// Whether the node has lost it, and an election has given its id to another broker.
    var isReplaced = false

    var isRemoved: Bool { [.dropped, .expired, .unregistered].contains(kind) }
    var lateAfter: Int64 { entry?.lateAfter ?? Lateness.assumed(timeout: timeout) }
    var isLate: Bool { age > lateAfter }
    var isOnTime: Bool { kind == .connected && !isLate }

    /// The same heartbeat reaches all nodes within this time, and a busy broker sends it so much later.
    var slack: Int64 { lateAfter / 5 }

    /// Whether it shows that the broker has stopped. One with the longest interval is late until the node has seen two of them.
    var isOverdue: Bool {
        guard kind == .connected || kind == .doubtful else { return kind != .listed }
        // A slave's heartbeats are delayed while it waits for a master that does not answer.
        let knowsInterval = entry?.id == 0 && entry?.lateAfterMillis != nil && (returned ?? .max) - age > timeout
        return isLate && (knowsInterval && age - slack > lateAfter || age > Lateness.certain(timeout: timeout))
    }

    /// Whether its connection is open, and its next heartbeat is not due. Then a closed port looks like a crash to a node that
    /// has no connection, such as one that has just restarted.
    var mayOnlyLackItsPort: Bool {
        guard let entry, entry.connected != false, kind == .doubtful || kind == .excluded else { return false }
        return age <= lateAfter - slack
    }

    func isAt(_ other: String?) -> Bool { address == nil || other == nil || address == other }
}

extension Sighting {
    /// What all nodes know. A peer that has not answered is known from what it has told the others.
    static func all(in readings: [NodeReading]) -> [ReplicaKey: [Sighting]] {
        let answering = readings.filter(\.isUp)
        let names = answering.names
        var all: [ReplicaKey: [Sighting]] = [:]
        for reading in answering {
            all.merge(reading.ownSightings, uniquingKeysWith: +)
            all.merge(reading.sightings(ofPeersBesides: names), uniquingKeysWith: +)
        }
        return all
    }
}

extension NodeReading {
    fileprivate var ownSightings: [ReplicaKey: [Sighting]] {
        guard let status else {
            return replicas.mapValues {
                [Sighting(node: name, kind: .listed, cluster: $0.cluster, address: $0.address)]
            }
        }
        let events = Dictionary(grouping: status.events) { ReplicaKey(name: $0.broker ?? "", id: $0.id ?? -1) }
        var all = entries(of: status, events)
        func addRemoval(_ key: ReplicaKey, _ removal: Sighting) {
            if all[key]?.contains(where: { $0.isAt(removal.address) }) != true { all[key, default: []].append(removal) }
        }
        // A node reports a broker as lost only until it returns, so that is later than any unregistration.
        for lost in status.lost ?? [] {
            let key = ReplicaKey(name: lost.name, id: lost.id)
            // A learned broker had no connection that could close.
            let hasClosed = lost.silenceMillis == nil && events[key]?.last?.kind != .learnedDropped
            let kind: Kind = lost.isDrained == true ? .unregistered : hasClosed ? .dropped : .expired
            var removal = Sighting(node: name, kind: kind, cluster: lost.cluster)
            (removal.address, removal.age, removal.isReplaced) = (lost.address, lost.duration, lost.isReplaced == true)
            addRemoval(key, removal)
        }
        for event in status.events.reversed() where event.kind == .unregistered {
            let age = max(0, status.wallMillis - event.wallMillis)
            addRemoval(
                ReplicaKey(name: event.broker ?? "", id: event.id ?? 0),
                Sighting(node: name, kind: .unregistered, cluster: event.cluster, address: event.address, age: age))
        }
        return all
    }

    private typealias Kind = Sighting.Kind

    private func entries(of status: NodeStatus, _ events: [ReplicaKey: [NodeEvent]]) -> [ReplicaKey: [Sighting]] {
        let failed = obstacles.filter { [.excluded, .masterFailed, .autoDrained].contains($0.obstacle) }
        let unanswering = Dictionary(failed.map { ($0.broker, $0.obstacle) }) { first, _ in first }
        var all: [ReplicaKey: [Sighting]] = [:]
        for entry in status.brokers {
            let key = ReplicaKey(name: entry.name, id: entry.id)
            var sighting = Sighting(
                node: name, kind: entry.connected == false ? .doubtful : .connected, cluster: entry.cluster,
                address: entry.address, age: entry.ageMillis, timeout: entry.timeoutMillis, entry: entry)
            // `portSilentMillis` means that it has registered since its port fell silent.
            if key.id == 0, let obstacle = unanswering[key.name], entry.portSilentMillis == nil {
                sighting.kind = obstacle == .masterFailed && !sighting.isLate ? .doubtful : .unanswering
            }
            if entry.aside != nil { sighting.kind = .excluded }
            let arrival = events[key]?.last {
                [.registered, .broughtBack].contains($0.kind) && sighting.isAt($0.address)
            }
            sighting.returned = arrival.map { max(0, status.wallMillis - $0.wallMillis) }
            all[key, default: []].append(sighting)
        }
        return all
    }

    fileprivate func sightings(ofPeersBesides answering: Set<String>) -> [ReplicaKey: [Sighting]] {
        var all: [ReplicaKey: [Sighting]] = [:]
        for broker in gossip?.brokers ?? [] {
            for evidence in broker.evidence where !answering.contains(evidence.peer) {
                // The peers have taken part in an exclusion.
                let kind: Kind =
                    broker.absence?.asideMillis != nil
                    ? .excluded : evidence.connected == false ? .doubtful : .connected
                all[ReplicaKey(name: broker.name, id: broker.id), default: []].append(
                    Sighting(
                        node: evidence.peer, kind: kind, cluster: broker.cluster, address: broker.address,
                        age: evidence.ageMillis ?? 0, timeout: broker.timeoutMillis ?? 120_000))
            }
        }
        // A node has no evidence about a broker that it has removed, but it still compares its table with its peers'.
        for divergence in gossip?.divergences ?? []
        where divergence.isReported && [.missingHere, .lateHere].contains(divergence.kind)
            && !answering.contains(divergence.peer)
        {
            let key = ReplicaKey(name: divergence.broker ?? "", id: divergence.id ?? 0)
            if all[key]?.contains(where: { $0.node == divergence.peer }) == true { continue }
            all[key, default: []].append(
                Sighting(
                    node: divergence.peer, kind: .connected, cluster: divergence.cluster, address: divergence.address))
        }
        return all
    }
}
