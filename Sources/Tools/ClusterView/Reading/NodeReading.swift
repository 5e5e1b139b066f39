import Basics
import NodeReport
import ProblemCatalogue
import Remoting

/// One node's answers at one moment.
package struct NodeReading: Sendable {
    /// A broker replica in a node's tables.
    package struct Replica: Hashable, Sendable {
        /// The cluster it is listed under.
        package var cluster: String
        /// Where clients reach it.
        package var address: String
        /// Topics of its last registration; nil when the node does not say.
        package var topics: Int?
        /// What the node knows of it.
        package var sight: ReplicaSight
        /// The age in milliseconds above which the node counts it as late; nil unless it is first-hand.
        var lateAfter: Int64?

        var isLate: Bool { (sight.firstHand?.age ?? 0) > (lateAfter ?? .max) }
        /// Whether the node receives the broker's heartbeats itself, and on time.
        var isInTime: Bool { !sight.isNotFirstHand && !isLate }
    }

    /// What the node is called.
    package var name: String
    /// Where it was asked.
    package var address: Address
    /// When its answers arrived; nil before the first reading.
    package var answeredAt: Instant?
    /// Why it said nothing; nil when it answered.
    package var error: String?
    /// Whether it took the connection and then did not answer in time.
    package var isHung = false
    /// Whether its host has refused the connection, so that nothing listens at its port.
    var isPortClosed = false
    /// How `error` is reported if the node is not hung: `nodeDown`, or one of its cases.
    var failure = Problem.nodeDown
    /// Program and version, as far as known.
    package var software: String?
    /// Its status; nil when it does not answer, and from NameServers that are not Hearsay's.
    package var status: NodeStatus?
    /// What it tells of its peers; nil when it does not.
    package var gossip: GossipReport?
    /// Its broker groups by name (GET_BROKER_CLUSTER_INFO); nil when it was not asked.
    package var groups: [String: BrokerData]? {
        didSet { clusters = groups?.compactMapValues { $0.brokerAddrs.isEmpty ? nil : $0.cluster } ?? [:] }
    }
    /// The cluster of each group, as of the last reading that had `groups`.
    var clusters: [String: String] = [:]
    /// Whether it has refused the request for its status as unknown.
    var isApache = false
    /// Its topics; nil when it was not asked or refuses.
    package var topics: Set<String>?
    /// Its ORDER_TOPIC_CONFIG; nil when it was not asked or refuses.
    package var orderTopics: [String: String]?
    /// All its key-values by namespace; nil if they were not requested, or if the node cannot list them.
    package var keyValues: [String: [String: String]]?
    /// The route of the topic that was asked for; nil when it has none.
    package var route: TopicRouteData?
    /// By topic, the groups whose master it reports as not registering the topic. It is asked only about topics that differ.
    var unregistered: [String: Set<String>] = [:]
    /// What it refuses to say, one clause each.
    package var notes: [String] = []

    /// A node of which nothing is known yet.
    package init(name: String, address: Address, error: String? = nil) {
        self.name = name
        self.address = address
        self.error = error
    }

    /// Whether it answered.
    package var isUp: Bool { error == nil }

    /// Whether it runs, and has rejected the requests or closed the connection.
    package var isRefusing: Bool { !isHung && failure != .nodeDown }

    /// The word in a table of nodes for one that has not answered.
    var failureWord: String {
        isHung ? "hung" : failure == .nodeUnverified ? "unverified" : isRefusing ? "refusing" : "down"
    }

    /// Whether brokers may not have registered yet.
    var hasJustStarted: Bool { (status?.uptimeMillis ?? .max) < Waits.settlingMillis }

    /// `ns-2 (10.0.0.7:9876)`, or the address alone when it is the name.
    var place: String { name == address.description ? name : "\(name) (\(address))" }

    /// The number of topics that it has routes for; nil if it does not report it.
    package var topicCount: Int? { status.map { $0.servedTopics ?? $0.totals.topics } }

    /// All replicas in its tables.
    package var replicas: [ReplicaKey: Replica] {
        guard isUp else { return [:] }
        var replicas: [ReplicaKey: Replica] = [:]
        for (name, group) in groups ?? [:] {
            for (id, address) in group.brokerAddrs {
                replicas[ReplicaKey(name: name, id: id)] = Replica(
                    cluster: group.cluster, address: address, topics: nil, sight: .listed)
            }
        }
        let listed = replicas
        for broker in status?.brokers ?? [] {
            let key = ReplicaKey(name: broker.name, id: broker.id)
            // Two addresses of one id are both alive for a while after a move: the one that clients are sent to counts.
            let listedAddress = listed[key]?.address
            if let before = replicas[key], case .heard(let age, _) = before.sight {
                let isBetter =
                    broker.address == listedAddress || (before.address != listedAddress && broker.ageMillis < age)
                if !isBetter { continue }
            }
            replicas[key] = Replica(
                cluster: broker.cluster, address: broker.address, topics: broker.topics,
                sight: broker.aside == nil
                    ? .heard(milliseconds: broker.ageMillis, timeout: broker.timeoutMillis)
                    : .aside(milliseconds: broker.ageMillis, timeout: broker.timeoutMillis), lateAfter: broker.lateAfter
            )
        }
        for broker in gossip?.brokers ?? [] { apply(broker, to: &replicas) }
        return replicas
    }

    private func apply(_ broker: GossipReport.Broker, to replicas: inout [ReplicaKey: Replica]) {
        let key = ReplicaKey(name: broker.name, id: broker.id)
        let before = replicas[key]
        switch broker.source {
        case .learned:
            // One that has been heard since is learned no more.
            if case .heard = before?.sight { return }
            let told = broker.evidence.first { $0.peer == broker.origin }?.ageMillis
            let age = told ?? broker.evidence.compactMap(\.ageMillis).min() ?? broker.oldestMillis
            replicas[key] = Replica(
                cluster: broker.cluster, address: broker.address, topics: before?.topics,
                sight: broker.id == 0 && obstacle(of: broker.name) == .excluded
                    ? .aside(milliseconds: age ?? 0, timeout: broker.timeoutMillis ?? 120_000)
                    : .learned(milliseconds: age, origin: broker.origin, isProvisional: broker.provisional))
        case .protected:
            // One put aside is kept in the tables, and not served.
            guard case .heard? = before?.sight, let heard = before?.sight.firstHand else { return }
            replicas[key]?.sight = .protected(
                milliseconds: broker.ageMillis ?? heard.age, timeout: heard.timeout, held: broker.heldMillis)
        default: break
        }
    }

    /// How long ago the node's latest event of a kind was whose parameters fit; nil when the node remembers none.
    func lastChange(_ kind: EventKind, _ fits: ([String: String]) -> Bool) -> Int64? {
        guard let status, let event = status.events.last(where: { $0.kind == kind && fits($0.parameters ?? [:]) })
        else {
            return nil
        }
        return max(0, status.wallMillis - event.wallMillis)
    }

    /// The groups that take no sends.
    package var obstacles: [GroupObstacle] { status?.obstacles ?? [] }

    func obstacle(of group: String) -> SendObstacle? { obstacles.first { $0.broker == group }?.obstacle }

    func lost(_ key: ReplicaKey) -> NodeStatus.Lost? { status?.lost?.last { $0.name == key.name && $0.id == key.id } }

    /// Who claims the replica's name and id, if the node hears several that do.
    func contest(over key: ReplicaKey) -> NodeStatus.Contest? {
        status?.contested?.first { $0.name == key.name && $0.id == key.id }
    }

    /// The latest of the node's events about a replica, and how long ago it was; nil when the node remembers none.
    func lastEvent(of key: ReplicaKey, at address: String? = nil, _ kinds: Set<EventKind>)
        -> (event: NodeEvent, ago: Int64)?
    {
        guard let status else { return nil }
        let event = status.events.last {
            $0.broker == key.name && $0.id == key.id && kinds.contains($0.kind)
                && (address == nil || $0.address ?? address == address)
        }
        return event.map { ($0, max(0, status.wallMillis - $0.wallMillis)) }
    }

    /// The gossip state, or `unready` if the node is not ready for a reason that this state does not show.
    package var state: NodePhase? {
        let isUnready = status?.warnings?.contains { $0.problem == .noBrokers || $0.problem == .notReady } == true
        return isUnready && gossip?.state ?? .ready == .ready ? .unready : gossip?.state
    }
}

extension [NodeReading] {
    /// All names by which peers may know these nodes.
    var names: Set<String> { Set(flatMap { [$0.name, $0.status?.node ?? $0.name, $0.gossip?.node ?? $0.name] }) }
}

/// The software of a NameServer that only says its protocol version (protocol.md 1.7): `RocketMQ 5.3.3`.
package func softwareName(version: Int32, language: UInt8) -> String {
    let languageName = LanguageCode(rawValue: language) ?? .other
    let suffix = languageName == .java ? "" : " (\(languageName.name))"
    return "RocketMQ" + (releaseName(version: version).map { " \($0)" } ?? "") + suffix
}

/// `5.5.1` for 515; nil for versions before RocketMQ 4.
func releaseName(version: Int32) -> String? {
    guard version >= 213 else { return nil }
    let release: (major: Int, rest: Int32) = version >= 413 ? (5, version - 413) : (4, version - 213)
    return "\(release.major).\(release.rest / 20).\(release.rest % 20 / 2)"
}
