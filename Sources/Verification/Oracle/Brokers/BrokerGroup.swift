// What a NameServer holds of one broker name. RocketMQ's six tables (protocol.md 4.1) hang together by that name alone, so the model
// keeps them name by name, and whatever happens to one broker leaves all others as they are.

import Basics
import Remoting

/// What a NameServer keeps one live entry for: an address, in the cluster that its broker named.
struct BrokerPlace: Hashable, Comparable {
    var cluster: String
    var address: String

    static func < (left: BrokerPlace, right: BrokerPlace) -> Bool {
        (left.cluster, left.address) < (right.cluster, right.address)
    }
}

/// An entry of `brokerLiveTable`, with its filter servers.
struct LiveBroker: Hashable {
    /// The last REGISTER_BROKER, BROKER_HEARTBEAT or QUERY_DATA_VERSION.
    var heardAt: Instant
    /// Its first registration.
    var since: Instant
    var timeout: Duration
    var version: DataVersion
    /// The topics that it has brought under that version; nil while it brings none.
    var named: Set<String>?
    /// The connection of the last registration.
    var connection: UInt64
    /// The broker id of the last registration.
    var id: Int64 = 0
    /// Those that it has taken the place of and that are still open.
    var formerConnections: [UInt64] = []
    var haServer: String?
    var filterServers: [String] = []
    var zone: String?
    var actingMaster: Bool?
    /// Its last registration, by `Hearsay.time`.
    var registeredAt = Instant.zero
    /// For how long after its last heartbeat a light heartbeat undoes its expiry; nil if none does.
    var revivalWindow: Duration?
    /// From when on it may be excluded until its next heartbeat: another name has its address, or a peer has seen a kill.
    var excludableAt: Instant?
    /// Its connection has ended, which may or may not have been its own end: then it may go at any time, and has to by this one.
    var leavesBy: Instant?
    /// Whether its next registration counts as a new DataVersion: its connection has closed, or it has lost its id meanwhile.
    var isVersionVoid = false
    /// Whether it was a copy, and has registered only single topics since.
    var awaitsTable = false
    /// The master whose id it has taken, and when.
    var displaced: Displacement?
    /// What it registered, if to register it again would change no topic.
    var standing = Standing()

    /// What request 322 returns. Nil makes the broker register its table, which one that has lost its id must not do.
    func knownVersion(hasID: Bool) -> DataVersion? { awaitsTable || isVersionVoid && hasID ? nil : version }

    /// Who has lost its connection goes on over the one that it is heard on.
    mutating func hear(at now: Instant, on other: UInt64) {
        (heardAt, excludableAt) = (now, nil)
        if leavesBy != nil { (leavesBy, connection) = (nil, other) }
    }

    struct Displacement: Hashable {
        var master: BrokerPlace
        var at: Instant
    }

    /// Equal whatever it holds: it saves work and says nothing that the topics do not.
    struct Standing: Hashable {
        var table: RegisteredTable?
        static func == (left: Standing, right: Standing) -> Bool { true }
        func hash(into hasher: inout Hasher) {}
    }
}

/// A broker that missed its own short timeout, with the queues and mappings that its group had then.
struct ExpiredBroker: Hashable {
    var id: Int64
    var entry: LiveBroker
    /// The last instant at which a light heartbeat registers it again.
    var until: Instant
    var topics: [String: QueueData]
    var mappings: [String: TopicQueueMappingInfo]
    var repeatedMappings: [String: Set<TopicQueueMappingInfo>]
    /// `BrokerGroup.hasSetPermissions`, which returns with the broker.
    var hasSetPermissions: Bool
}

/// All that one node holds of one broker name, in one of the ways that are possible.
struct BrokerGroup: Hashable {
    /// Its entry in `brokerAddrTable`; nil = none.
    var data: BrokerData?
    /// The clusters whose sets in `clusterAddrTable` hold the name.
    var clusters: Set<String> = []
    /// `brokerLiveTable`.
    var live: [BrokerPlace: LiveBroker] = [:]
    /// `topicQueueTable`, by topic.
    var topics: [String: QueueData] = [:]
    /// The topics that the present master is proven to have dropped, and from when on routes must show that.
    var dropped: [String: Instant] = [:]
    /// Whether an operator has set the permissions of its topics, and the broker has not registered another table since.
    var hasSetPermissions = false
    /// `topicQueueMappingInfoTable`, by topic.
    var mappings: [String: TopicQueueMappingInfo] = [:]
    /// Those that came under a DataVersion that was known: they count if they are a piece of its table (2.24), else not (2.5 step 10c).
    var repeatedMappings: [String: Set<TopicQueueMappingInfo>] = [:]
    /// The brokers that a light heartbeat registers again. No answer shows them.
    var expired: [BrokerPlace: ExpiredBroker] = [:]

    /// The masters whose entries a learned registration has replaced: their connection, and that registration's counter.
    var replaced: [BrokerPlace: Replacement] = [:]

    struct Replacement: Hashable {
        var connection: UInt64
        var counter: Int64?
    }

    /// The id that an address holds; nil if another address has taken it.
    func id(at place: BrokerPlace) -> Int64? { data?.brokerAddrs.first { $0.value == place.address }?.key }

    /// Removes a broker at its timeout, and remembers it if that timeout is short and it holds its id.
    mutating func expire(_ place: BrokerPlace, at now: Instant) {
        if var entry = live[place], let window = entry.revivalWindow, now <= entry.heardAt + window,
            let id = id(at: place)
        {
            // States that differ only in these fields become one.
            (entry.connection, entry.formerConnections, entry.leavesBy) = (0, [], nil)
            (entry.since, entry.named, entry.excludableAt) = (.zero, nil, nil)
            (entry.isVersionVoid, entry.displaced, entry.awaitsTable) = (false, nil, false)
            expired[place] = ExpiredBroker(
                id: id, entry: entry, until: entry.heardAt + window, topics: topics, mappings: mappings,
                repeatedMappings: repeatedMappings, hasSetPermissions: hasSetPermissions)
        }
        remove(place)
    }

    /// Forgets the expired brokers that had this address or this id.
    mutating func forgetExpired(at address: String, orAs id: Int64? = nil) {
        if !expired.isEmpty { expired = expired.filter { $0.key.address != address && $0.value.id != id } }
    }

    /// protocol.md 2.9: what an unregistration does, an expiry (4.2) and the end of a connection (4.6).
    ///
    /// Whatever id was given, all entries of the address go. Only the named cluster forgets the name: with a wrong one it stays
    /// listed where it was.
    mutating func remove(_ place: BrokerPlace) {
        let wasThere =
            live.removeValue(forKey: place) != nil || data?.brokerAddrs.values.contains(place.address) == true
        defer {
            let addresses = data?.brokerAddrs.values.map { $0 } ?? []
            let isLeft = live.keys.contains { $0.cluster == place.cluster && addresses.contains($0.address) }
            if wasThere, !isLeft { clusters.remove(place.cluster) }
        }
        guard var group = data else { return }
        guard group.brokerAddrs.values.contains(place.address) else { return }
        if group.brokerAddrs[0] == place.address { dropped = [:] }
        group.brokerAddrs = group.brokerAddrs.filter { $0.value != place.address }
        guard !group.brokerAddrs.isEmpty else {
            data = nil
            topics = [:]
            hasSetPermissions = false
            // 2.24: a broker's mappings go with it.
            (mappings, repeatedMappings) = ([:], [:])
            return
        }
        data = group
        if group.enableActingMaster == true, group.brokerAddrs[0] == nil { wipeWritePermission() }
    }

    /// protocol.md 4.6: a connection has ended. With a grace, its brokers may stay so long, but not beyond their timeouts.
    mutating func closed(_ connection: UInt64, at now: Instant, grace: Duration?) {
        if !replaced.isEmpty { replaced = replaced.filter { $0.value.connection != connection } }
        for (place, entry) in live.sorted(by: { $0.key < $1.key }) {
            live[place]?.formerConnections.removeAll { $0 == connection }
            guard entry.connection == connection else { continue }
            if let grace {
                live[place]?.leavesBy = min(now + grace, entry.heardAt + entry.timeout)
                live[place]?.connection = 0
                live[place]?.isVersionVoid = true
            } else {
                remove(place)
            }
        }
    }

    private mutating func wipeWritePermission() {
        touchTopics()
        topics.setPermissions(isWipe: true)
    }

    /// Requests 205 and 327, which also reach expired brokers.
    mutating func setPermissions(isWipe: Bool) {
        touchTopics()
        topics.setPermissions(isWipe: isWipe)
        for place in expired.keys {
            expired[place]?.topics.setPermissions(isWipe: isWipe)
            expired[place]?.hasSetPermissions = true
        }
        hasSetPermissions = data != nil
    }

    /// Topics no longer stand as their broker registered them.
    mutating func touchTopics() {
        for place in live.keys { live[place]?.standing.table = nil }
    }
}

extension [String: QueueData] {
    /// 2.13: a wipe clears the write bit. A grant sets read and write, so that the inherit bit is lost.
    fileprivate mutating func setPermissions(isWipe: Bool) {
        for (topic, held) in self {
            self[topic]?.perm = isWipe ? held.perm & ~PermissionBits.write : PermissionBits.read | PermissionBits.write
        }
    }
}
