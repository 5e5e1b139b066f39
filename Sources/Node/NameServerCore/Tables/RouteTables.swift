import Basics
import Remoting

/// All routing state of one node (protocol.md 4.1), in memory only: brokers fill it again within a heartbeat of a restart.
///
///     topics       name -> who serves it: a small array of KeptEntry, one per broker group
///     groups       broker name -> the replicas' addresses by id, cluster, zone; which topics it serves
///     clusters     name -> the broker names listed under it
///     live         (cluster, address, broker name) -> when it was heard, what it registered, over which connection
///     mappings     topic -> what static topics map to
///
/// Names are small numbers in here (`NameTable`); every number that a table stores holds one reference to its name.
/// This file holds the storage and its clock; each table has a file of its own.
///
/// Nothing is ever invalidated by hand. Every change takes the next tick of `ticks` and stamps what it touched; a cached
/// route or a remembered registration holds the tick it was made at, and is good while nothing it stands on is younger.
struct RouteTables: ~Copyable {
    var topicNames = NameTable<TopicKind>()
    var groupNames = NameTable<GroupKind>()
    var clusterNames = NameTable<ClusterKind>()
    var addressNames = NameTable<AddressKind>()

    /// What the entries of the topics share.
    var queueSettings = SettingsTable()
    /// By `TopicID`; an element without entries is no topic.
    var topics: ContiguousArray<Topic> = []
    /// By `GroupID`; an element with `exists` false is no group.
    var groups: ContiguousArray<BrokerGroup> = []
    /// By `ClusterID`; an element without groups is no cluster.
    var clusters: ContiguousArray<Cluster> = []

    var live: ContiguousArray<LiveEntry> = []
    /// By `AddressID`: the first live entry of each address, nearly always the only one. The others follow through the entries.
    var liveByAddress: ContiguousArray<LiveID?> = []
    var unusedLive: ContiguousArray<LiveID> = []
    /// The first live entry bound to each connection; the others follow through the entries.
    var bindings: [UInt64: LiveID] = [:]
    /// Among whose `others` each connection is; usually nobody's.
    var others: [UInt64: Set<LiveID>] = [:]
    /// When the window of each live entry's oldest topics ends at the earliest; see `ReplicaTopics`.
    var topicWindows = ExpiryQueue()
    /// Who was heard when; nil without gossip.
    var silence: SilenceOrder?

    /// By broker name; usually empty. Only PermissionOrder.swift reads and writes it.
    var orders: [String: PermissionOrder] = [:]

    var mappings: [TopicID: ContiguousArray<TopicMapping>] = [:]
    /// The topics that any broker has registered as ordered or FIFO. A topic stays here until it loses its last broker.
    var orderedTopics: Set<TopicID> = []

    /// Topic names in byte order as of the last listing, and new ones at its end.
    var topicDirectory = TopicDirectory<TopicKind>()

    var changes = TopicChanges()

    var topicCount = 0
    var groupCount = 0
    var clusterCount = 0
    /// The tick of the last change of any group or cluster, apart from their topics.
    var groupsChangedAt: UInt64 = 0
    private var ticks: UInt64 = 0
    private let inPlace = InPlace()

    init() {}

    var liveCount: Int { live.count - unusedLive.count }

    /// The tick of the last change.
    var now: UInt64 { ticks }

    /// Begins a change.
    mutating func tick() -> UInt64 {
        ticks += 1
        return ticks
    }
}
