import Basics
import FailureDetector

/// The brokers that a node knows, their topics, and whether they are alive.
///
/// First-hand and learned registrations are stored apart, so that only first-hand data can be gossiped. Only the files of this
/// directory know that. Everything else reads both through MergedView.swift.
struct BrokerRegistry: ~Copyable {
    var properties: NamesrvProperties
    var limits: NameServerLimits
    /// The RocketMQ clusters that may register; nil for all. The shell refuses the requests of others, and the registry takes
    /// neither their registrations nor their leases from peers.
    private(set) var listedClusters: Set<String>?
    /// What brokers have registered at this node.
    var tables = RouteTables()
    /// What is known only from peers. It is usually empty.
    var learnedTable = LearnedTable()
    /// Nil without gossip.
    var firstHand: FirstHandTracking?
    /// Decides which brokers are in the routes, and when they leave the tables.
    var detector: FailureDetector
    /// For how long a master must repeat a registration to prove its table: half a heartbeat period. See `TableProof`.
    var proofDuration = Duration.seconds(15)
    var contested = ContestedPlaces()
    /// The groups in which an address has changed its broker id, as it does at an election.
    var groupsWithChangedIDs: Set<String> = []
    var lapsed = LapsedBrokers()
    var formerConnections = FormerConnections()
    var removals = TopicRemovals()
    var events = EventLog()
    /// How long each lost broker had been silent at its removal, so that the duration of its problem continues.
    var finalSilences: [ReplicaIdentity: Duration] = [:]
    /// Counts only what brokers do. `NameServer.counters` adds the rest.
    var counters = Counters()

    /// Whether this node and its connected peers are more than half of the cluster. If not, routes list excluded brokers.
    private(set) var hasMajority = true
    /// See `NameServer.hearsMajority`.
    var hearsMajority = false

    func admits(cluster: String) -> Bool { listedClusters?.contains(cluster) ?? true }

    mutating func list(clusters: Set<String>?) { (listedClusters, events.lost.clusters) = (clusters, clusters) }

    mutating func setMajority(_ new: Bool) {
        guard new != hasMajority else { return }
        hasMajority = new
        for broker in excludedBrokers { routingChanged(ofGroup: broker.name) }
    }

    // MARK: Change stamps

    /// The tick of the last change. A cache stores it with each result.
    var now: UInt64 { tables.now }

    /// Whether the first-hand topic has not changed after the tick. Its groups may have.
    func isUnchanged(_ topic: TopicID, since tick: UInt64) -> Bool { tables.topics[topic].changedAt <= tick }

    /// Changes with the group, its queues, and the topics that its replicas register.
    struct GroupStamp: Equatable {
        fileprivate var firstHand = SIMD3<UInt64>.zero
        fileprivate var learned: UInt64 = 0
    }

    func stamp(of group: ShownGroup) -> GroupStamp {
        var stamp = GroupStamp()
        if let id = group.firstHand {
            stamp.firstHand = SIMD3(
                tables.groups[id].changedAt, tables.groups[id].revisedAt, tables.groups[id].recordRevision)
        }
        if let id = group.learned { stamp.learned = learnedTable.groups[id.index].changedAt }
        return stamp
    }

    /// Whether `served(group)` has not changed after the tick.
    func isUnchanged(_ group: ShownGroup, since tick: UInt64) -> Bool {
        guard let id = group.firstHand else { return learnedTable.changedAt <= tick }
        return tables.groups[id].changedAt <= tick
    }

    /// Whether no group and no cluster has changed after the tick.
    func areGroupsUnchanged(since tick: UInt64) -> Bool { max(tables.groups.changedAt, learnedTable.changedAt) <= tick }

    /// Call it when something outside the tables changes how routes show the group, such as an exclusion or a drain.
    mutating func routingChanged(ofGroup name: String) {
        name.withBytes { learnedTable.routingChanged(ofGroup: $0, &tables) }
    }

    /// The same for a topic, which need not have a route.
    mutating func routingChanged(ofTopic name: String) { name.withBytes { tables.routingChanged(ofTopic: $0) } }
}
