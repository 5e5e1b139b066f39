import Basics
import Remoting

/// The tables of protocol.md 4.1 written down plainly after 2.5 and 2.9: dictionaries, no fast path, no cache, no
/// interning. Replicas leave as RocketMQ's do. Where the core does better than the reference on purpose (2.24), the model says so.
struct ReferenceModel {
    /// RocketMQ's has no name, so that of two brokers at one address nobody knows which one is heard; here each lives for
    /// itself.
    struct LiveKey: Hashable {
        var cluster: String
        var name: String
        var address: String
    }

    struct Live {
        var lastHeard: Instant
        var timeout: Duration
        var version: DataVersion
        var connection: UInt64 = 0
        /// Open ones that carried earlier registrations.
        var others: Set<UInt64> = []
        var haAddress: String?
        /// What it put into the tables under this version; nil: its last registration put nothing there.
        var named: Set<String>?
        var request: Registration
        /// Whether another broker has taken its id since it registered.
        var isDisplaced = false
        /// Whether its next registration counts as a new version.
        var isVersionVoid = false
        /// The master whose id it took, and when.
        var took: (master: LiveKey, at: Instant)?

        mutating func bind(to new: UInt64) {
            guard connection != new else { return }
            if connection != 0 { others.insert(connection) }
            others.remove(new)
            connection = new
        }
    }

    struct Slot: Equatable {
        var address: String
        var cluster: String
    }

    struct Group {
        var cluster: String
        var slots: [Int64: Slot] = [:]
        var actsAsMaster = false
        var zone: String?
        /// By 205 or 327, since a new version named every topic.
        var hasSetPermissions = false
        var smallest: Int64? { slots.keys.min() }
    }

    var topics: [String: [String: QueueData]] = [:]
    var groups: [String: Group] = [:]
    var clusters: [String: Set<String>] = [:]
    var live: [LiveKey: Live] = [:]
    /// Who has ever registered over each open connection.
    var registered: [UInt64: Set<LiveKey>] = [:]
    /// Whom answers leave out.
    var aside: Set<LiveKey> = []
    /// When all brokers last answered a probe.
    var answeredAt = Instant.never
    /// Brokers that missed a timeout below the default. Their requests have the queues that their groups had then.
    var lapsed: [LiveKey: (entry: Live, hasSetPermissions: Bool)] = [:]
    var defaultTimeout = Duration.seconds(120)
    var supportsActingMaster = false
    var deletesUnnamedTopics = false

    struct Answer: Equatable {
        var code: Int32 = 0
        var masterAddress: String?
        var haServerAddress: String?
    }

    // MARK: 2.5

    /// 2.24: whether a later registration has overtaken it.
    func isOvertaken(_ request: Registration, from connection: UInt64) -> Bool {
        guard let known = live[request.key], connection < known.connection else { return false }
        return request.version == known.version
            ? request.id != known.request.id : request.version.counter! < known.version.counter!
    }

    mutating func register(_ request: Registration, from connection: UInt64, now: Instant, isLapsed: Bool = false)
        -> Answer
    {
        let (cluster, name, address) = (request.cluster!, request.name!, request.address!)
        let id = Int64(request.id!)!
        let key = LiveKey(cluster: cluster, name: name, address: address)
        if isOvertaken(request, from: connection) {
            registered[connection, default: []].insert(key)
            return Answer()
        }
        // 7, first here: a refused registration changes nothing (2.24).
        let remaining = (groups[name]?.slots ?? [:]).filter { $0.value.address != address || $0.key == id }
        if remaining[id] == nil, request.topics.count == 1, !isLapsed { return Answer(code: 1) }
        let returning = id == 0 ? nil : masterToRestore(by: request, now: now)
        // 1 to 3
        clusters[cluster, default: []].insert(name)
        var group = groups[name] ?? Group(cluster: cluster)
        group.actsAsMaster = request.actingMaster == "true"
        group.zone = request.zone
        // 5
        group.slots = remaining
        groups[name] = group
        // 6
        let holder = remaining[id]?.address
        if let holder, holder != address,
            let rival = live[LiveKey(cluster: cluster, name: name, address: holder)],
            rival.version.stateVersion > request.version.stateVersion
        {
            turnDown(request, from: connection)
            return Answer()
        }
        if let returning {
            groups[name]!.slots[0] = Slot(address: returning.address, cluster: returning.cluster)
            clusters[returning.cluster, default: []].insert(name)
            live[returning]!.isDisplaced = false
            lapsed = lapsed.filter { $0.name != name || $0.address != returning.address && $1.entry.request.id != "0" }
        }
        let changesHands = remaining[id] != Slot(address: address, cluster: cluster)
        var took = changesHands ? nil : live[key]?.took
        if changesHands, let former = remaining[id] {
            let loser = LiveKey(cluster: former.cluster, name: name, address: former.address)
            live[loser]?.isDisplaced = true
            live[loser]?.isVersionVoid = true
            if id == 0, live[loser] != nil { took = (loser, now) }
        }
        // 8 to 10
        let isFirst = holder == nil
        lapsed = lapsed.filter { $0.name != name || $0.address != address && $1.entry.request.id != request.id }
        groups[name]!.slots[id] = Slot(address: address, cluster: cluster)
        let isPrimeSlave = request.actingMaster != nil && id != 0 && groups[name]!.smallest == id
        let old = live[key]
        var named: Set<String>?
        if id == 0 || isPrimeSlave {
            let isNew = isFirst || changesHands || old?.isVersionVoid == true || old?.version != request.version
            registerTopics(request, name, isPrimeSlave, isNew, old?.named)
            named = Set(request.topics.map(\.topicName)).union(isNew ? [] : old?.named ?? [])
        }
        // 11
        var entry = Live(
            lastHeard: now, timeout: .milliseconds(request.timeoutMillis ?? 120_000), version: request.version,
            haAddress: request.haAddress, named: named, request: request, took: took)
        if let old {
            (entry.connection, entry.others) = (old.connection, old.others)
        }
        entry.bind(to: connection)
        if connection != 0 { registered[connection, default: []].insert(key) }
        live[key] = entry
        aside.remove(key)
        // 13
        guard id != 0, let master = groups[name]!.slots[0],
            let entry = live[LiveKey(cluster: cluster, name: name, address: master.address)]
        else { return Answer() }
        return Answer(masterAddress: master.address, haServerAddress: entry.haAddress)
    }

    /// failure-detection.md, "Displaced brokers": the master that gets its id back, now that the taker registers as a slave.
    private func masterToRestore(by request: Registration, now: Instant) -> LiveKey? {
        let key = request.key
        guard let (master, since) = live[key]?.took, now - since <= .seconds(30), let slots = groups[key.name]?.slots,
            slots[0] == Slot(address: key.address, cluster: key.cluster), let entry = live[master], entry.isDisplaced,
            entry.request.id == "0", max(entry.lastHeard, answeredAt) >= since, !aside.contains(master)
        else { return nil }
        let members = slots.values.compactMap {
            live[LiveKey(cluster: $0.cluster, name: key.name, address: $0.address)]
        }
        let latest = (members.map(\.version) + [request.version]).map(\.stateVersion).max()!
        return latest <= entry.version.stateVersion ? master : nil
    }

    /// 10b, but a version's word counts once for each topic, not for all of them: a table may come in pieces, and a change may
    /// have been missed.
    /// Another broker has the id, with a higher stateVersion.
    mutating func turnDown(_ request: Registration, from connection: UInt64) {
        registered[connection, default: []].insert(request.key)
        removeReplica(request.key)
    }

    private mutating func registerTopics(
        _ request: Registration, _ name: String, _ isPrimeSlave: Bool, _ isNew: Bool, _ named: Set<String>?
    ) {
        if deletesUnnamedTopics {
            let named = Set(request.topics.map(\.topicName))
            for topic in topics.keys where !named.contains(topic) { removeQueue(of: name, from: topic) }
        }
        for topic in request.topics {
            let losesWriteBit = isPrimeSlave && request.actingMaster == "true"
            var queue = QueueData(
                brokerName: name, readQueueNums: topic.readQueueNums, writeQueueNums: topic.writeQueueNums,
                perm: losesWriteBit ? topic.perm & ~2 : topic.perm, topicSysFlag: topic.topicSysFlag)
            if !isNew, let current = topics[topic.topicName]?[name] {
                guard let named, !named.contains(topic.topicName) else { continue }
                if groups[name]!.hasSetPermissions { queue.perm = current.perm }
            }
            topics[topic.topicName, default: [:]][name] = queue
        }
        if isNew, request.topics.count >= topics.values.count(where: { $0[name] != nil }) {
            groups[name]!.hasSetPermissions = false
        }
    }

    private mutating func removeQueue(of name: String, from topic: String) {
        topics[topic]?[name] = nil
        if topics[topic]?.isEmpty == true { topics[topic] = nil }
    }

    // MARK: 2.9, 4.2, 4.6

    mutating func unregister(_ cluster: String, _ name: String, _ address: String, from connection: UInt64) {
        let key = LiveKey(cluster: cluster, name: name, address: address)
        // A farewell that belongs to an older registration has no effect.
        if let entry = live[key], let youngest = entry.others.union([entry.connection]).max(), connection < youngest,
            registered[connection]?.contains(key) == true
        {
            return
        }
        lapsed = lapsed.filter { $0.key.name != name || $0.key.address != address }
        let wasThere = live[key] != nil || groups[name]?.slots.values.contains { $0.address == address } == true
        leave(name, listedIn: cluster) { $0.address == address }
        if wasThere { unlist(name, cluster) }
        live[key] = nil
        aside.remove(key)
    }

    private mutating func leave(_ name: String, listedIn cluster: String, where isGone: (Slot) -> Bool) {
        guard var group = groups[name], group.slots.values.contains(where: isGone) else { return }
        group.slots = group.slots.filter { !isGone($0.value) }
        groups[name] = group
        if group.slots.isEmpty {
            groups[name] = nil
            for topic in topics.keys { removeQueue(of: name, from: topic) }
            unlist(name, cluster)
        } else if group.actsAsMaster, group.slots[0] == nil {
            changePermissions(name) { $0 & ~2 }
        }
    }

    /// A group that goes leaves every list, if the named cluster is one that lists it. One that stays leaves the list of a
    /// cluster that has no replica in it.
    private mutating func unlist(_ name: String, _ cluster: String) {
        guard clusters[cluster]?.contains(name) == true else { return }
        if groups[name]?.slots.values.contains(where: { $0.cluster == cluster }) == true { return }
        for other in groups[name] == nil ? Array(clusters.keys) : [cluster] {
            clusters[other]?.remove(name)
            if clusters[other]?.isEmpty == true { clusters[other] = nil }
        }
    }

    mutating func removeReplica(_ key: LiveKey) {
        guard live.removeValue(forKey: key) != nil else { return }
        aside.remove(key)
        leave(key.name, listedIn: key.cluster) { $0 == Slot(address: key.address, cluster: key.cluster) }
        unlist(key.name, key.cluster)
    }

    /// Gives the connections to close.
    ///
    /// - Parameter order: in which brokers that are due together expire. No rule prescribes it.
    mutating func scan(now: Instant, order: [LiveKey] = [], only: LiveKey? = nil) -> Set<UInt64> {
        var connections: Set<UInt64> = []
        for key in order + live.keys where only ?? key == key {
            guard var entry = live[key], entry.lastHeard + entry.timeout < now else { continue }
            connections.insert(entry.connection)
            if let group = groups[key.name],
                group.slots.values.contains(Slot(address: key.address, cluster: key.cluster))
            {
                entry.request.topics = topics.compactMap { topic, queues in
                    queues[key.name].map {
                        Registration.topic(
                            topic, $0.readQueueNums, $0.writeQueueNums, perm: $0.perm, flag: $0.topicSysFlag)
                    }
                }
                lapsed[key] = (entry, group.hasSetPermissions)
            }
            removeReplica(key)
        }
        return connections.filter { connection in !live.values.contains { $0.connection == connection } }
    }

    mutating func close(_ connection: UInt64) {
        registered[connection] = nil
        for (key, entry) in live {
            live[key]!.others.remove(connection)
            if entry.connection == connection { removeReplica(key) }
        }
    }

    mutating func heartbeat(_ key: LiveKey, now: Instant) {
        if let (entry, hasSetPermissions) = lapsed.removeValue(forKey: key), now <= entry.lastHeard + defaultTimeout {
            _ = register(entry.request, from: 1, now: now, isLapsed: true)
            if hasSetPermissions, live[key]?.named != nil { groups[key.name]?.hasSetPermissions = true }
            live[key]?.named = entry.named
        }
        live[key]?.lastHeard = now
        aside.remove(key)
    }

    // MARK: 2.13, 2.15, 2.16

    /// 205 and 327.
    mutating func setPermissions(_ name: String, _ change: (Int32) -> Int32) {
        changePermissions(name, change)
        groups[name]?.hasSetPermissions = true
        for (key, var broker) in lapsed where key.name == name {
            for (index, topic) in broker.entry.request.topics.enumerated() {
                broker.entry.request.topics[index].perm = change(topic.perm)
            }
            lapsed[key] = (broker.entry, true)
        }
    }

    private mutating func changePermissions(_ name: String, _ change: (Int32) -> Int32) {
        for topic in topics.keys {
            if let perm = topics[topic]?[name]?.perm { topics[topic]?[name]?.perm = change(perm) }
        }
    }

    mutating func deleteTopic(_ topic: String, cluster: String?) {
        for key in lapsed.keys where cluster ?? key.cluster == key.cluster {
            lapsed[key]?.entry.request.topics.removeAll { $0.topicName == topic }
        }
        let names = cluster.map { clusters[$0] ?? [] } ?? Set((topics[topic] ?? [:]).keys)
        for name in names { removeQueue(of: name, from: topic) }
    }

    mutating func registerTopic(_ topic: String, _ queues: [QueueData]) {
        let known = queues.prefix { groups[$0.brokerName] != nil }
        if topics[topic] == nil, known.count < queues.count { return }
        for queue in known { topics[topic, default: [:]][queue.brokerName] = queue }
    }

    // MARK: Answers

    /// The group without those of its replicas that are aside; nil when it has no others.
    private func shown(_ name: String) -> Group? {
        guard var group = groups[name] else { return nil }
        group.slots = group.slots.filter {
            !aside.contains(LiveKey(cluster: $0.value.cluster, name: name, address: $0.value.address))
        }
        return group.slots.isEmpty ? nil : group
    }

    var shownTopics: [String] { topics.keys.filter { !topics[$0]!.isEmpty }.sorted() }

    /// 2.6; nil for code 17.
    func route(_ topic: String) -> TopicRouteData? {
        guard let queues = topics[topic], !queues.isEmpty else { return nil }
        // Exclusion never takes a topic's whole route.
        let isLastRoute = queues.keys.allSatisfy { shown($0) == nil }
        // Nor does it take the last master that producers can send to.
        let writable = queues.filter { $1.perm & 2 != 0 && $1.writeQueueNums > 0 && groups[$0]?.slots[0] != nil }.keys
        let restored = writable.allSatisfy { shown($0)?.slots[0] == nil } ? Set(writable) : []
        var route = TopicRouteData()
        for name in queues.keys.sorted() {
            // An excluded master stays, read-only, unless a slave can take its place.
            let staysListed =
                groups[name]?.slots[0] != nil && shown(name) != nil && shown(name)?.slots[0] == nil
                && !(supportsActingMaster && groups[name]!.actsAsMaster)
            guard let group = isLastRoute || restored.contains(name) || staysListed ? groups[name] : shown(name),
                var queue = queues[name]
            else { continue }
            if staysListed, !restored.contains(name) { queue.perm &= ~2 }
            // As when the master has left.
            if group.actsAsMaster, group.slots[0] == nil, groups[name]!.slots[0] != nil { queue.perm &= ~2 }
            var data = brokerData(name, group)
            if supportsActingMaster, group.actsAsMaster, group.slots[0] == nil, queue.perm & 2 == 0,
                let smallest = group.smallest
            {
                data.brokerAddrs[0] = data.brokerAddrs.removeValue(forKey: smallest)
            }
            route.brokerDatas.append(data)
            route.queueDatas.append(queue)
        }
        return route
    }

    var clusterInfo: ClusterInfo {
        var info = ClusterInfo()
        for name in groups.keys { if let group = shown(name) { info.brokerAddrTable[name] = brokerData(name, group) } }
        for (cluster, names) in clusters {
            let listed = names.filter { groups[$0] == nil || shown($0) != nil }
            if !listed.isEmpty { info.clusterAddrTable[cluster] = listed.sorted() }
        }
        return info
    }

    private func brokerData(_ name: String, _ group: Group) -> BrokerData {
        var data = BrokerData(
            cluster: group.cluster, brokerName: name, brokerAddrs: group.slots.mapValues(\.address))
        data.enableActingMaster = group.actsAsMaster
        data.zoneName = group.zone
        return data
    }
}

extension Registration {
    var key: ReferenceModel.LiveKey { .init(cluster: cluster!, name: name!, address: address!) }
}

extension ReferenceModel.LiveKey {
    /// What 904 and 322 name a replica by.
    var fields: KeyValuePairs<String, String> { ["clusterName": cluster, "brokerAddr": address, "brokerName": name] }
}
