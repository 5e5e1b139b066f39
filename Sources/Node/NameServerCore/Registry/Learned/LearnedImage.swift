import Basics
import Remoting

/// A peer's image of one replica, and what it does to the queues of the replica's group.
///
/// The image of a group's smallest id sets the queues. Stale ones arrive read-only, and abandoned ones not at all (StaleQueues.swift).
struct LearnedImage {
    let replica: LearnedReplica
    private let images: RegistrationImages
    private let index: Int
    /// The topics that this node takes.
    private var topics: [(name: String, value: ImageTopic)] = []

    /// Nil if the image's hash or number of topics differs from the summary.
    init?(
        _ index: Int, in images: RegistrationImages, of replica: LearnedReplica, under key: KeyedHash,
        _ tables: borrowing RouteTables
    ) {
        (self.replica, self.images, self.index) = (replica, images, index)
        let (summary, group) = (replica.summary, replica.summary.identity.name.withBytes { tables.group(named: $0) })
        var count = 0
        images.forEachTopic(of: index) { name, value in
            count += value.marks.isExtra ? 0 : 1
            if value.marks.isAbandoned {
                // A node that is cut off from the master keeps the queues that it has, as its peers do.
                guard !replica.isFromHandover, let group, let topic = tables.topic(named: name),
                    tables.topics.entry(of: group, in: topic) != nil
                else { return }
            }
            topics.append((String(decoding: name, as: UTF8.self), value))
        }
        let hash = images.registrationHash(of: index, RegistrationFields(summary), under: key)
        guard count == summary.topicCount, hash == summary.registrationHash else { return nil }
    }

    /// The registration that the image stands for; with `extras`, all its topics.
    func body(extras: Bool = false) -> RegistrationBody {
        var body = RegistrationBody()
        (body.dataVersion, body.filterServers) = (version, nil)
        for (name, value) in topics where extras || !value.marks.isExtra {
            var config = TopicConfig(
                topicName: name, readQueueNums: value.readQueues, writeQueueNums: value.writeQueues,
                perm: value.permission)
            (config.topicSysFlag, config.order) = (value.systemFlag, value.isOrdered)
            body.append(config, named: name)
        }
        body.mappingInfos = mappings
        return body
    }

    func has(_ topic: String) -> Bool { topics.contains { $0.name == topic } }

    var version: DataVersion {
        let version = replica.summary.version
        return DataVersion(counter: version.counter, timestamp: version.timestamp, stateVersion: version.stateVersion)
    }

    private var mappings: [TopicQueueMapping] {
        var mappings: [TopicQueueMapping] = []
        images.forEachMapping(of: index) { name, mapping in
            guard let info = mapping.info else { return }
            mappings.append(TopicQueueMapping(topic: String(decoding: name, as: UTF8.self), info: info))
        }
        return mappings
    }

    /// Whether a grant is in force at the source of a handover, which reports only wipes. A grant clears the inherit bit, and a
    /// RocketMQ broker has that bit in the topic of its own name.
    private var isGranted: Bool {
        replica.isFromHandover && !replica.isAsRegistered && !replica.isWiped
            && topics.allSatisfy { $0.value.permission & PermissionBits.inherit == 0 }
    }

    // MARK: The group's queues

    /// The topics that have the same values in the entry's record.
    func unchangedTopics(since live: LiveID, _ tables: borrowing RouteTables) -> Set<TopicID> {
        let record = Dictionary(zip(tables.live[live].topics.ids, tables.live[live].topics.image?.values ?? [])) { $1 }
        return Set(
            topics.compactMap { name, value in
                var value = value
                value.marks = TopicMarks()
                return name.withBytes { tables.topic(named: $0) }.flatMap { record[$0] == value ? $0 : nil }
            })
    }

    /// Gives the group of a copy the image's queues, apart from the `deleted` topics.
    ///
    /// - Parameter unchanged: nil for a new DataVersion. Otherwise these topics keep what an operator has changed, and all keep a
    ///   wipe or a grant, as they do when a broker repeats its registration.
    func install(at live: LiveID, keeping unchanged: Set<TopicID>?, deleted: [String], _ tables: inout RouteTables) {
        let group = tables.live[live].key.group
        guard tables.groups[group].smallestID == replica.summary.identity.id else { return }
        adopt(at: live, keeping: unchanged ?? [], keepsOrder: unchanged != nil, registered: [], &tables)
        for name in deleted {
            if let topic = name.withBytes({ tables.topic(named: $0) }) { tables.removeQueues(of: group, from: topic) }
        }
    }

    /// Gives the group of a broker that has registered before its handover the image's queues, apart from those that are newer here.
    ///
    /// - Parameter removesUnnamed: `deleteTopicWithBrokerRegistration`, with which a registration is the whole table.
    func merge(into live: LiveID, removesUnnamed: Bool, _ tables: inout RouteTables) {
        let (group, own) = (tables.live[live].key.group, Set(tables.live[live].topics.ids))
        guard tables.groups[group].smallestID == replica.summary.identity.id else { return }
        let hasEdits = tables.live[live].applied.dataVersion == version && !replica.isAsRegistered
        adopt(at: live, keeping: hasEdits ? [] : own, keepsOrder: true, registered: own, &tables)
        if removesUnnamed, tables.live[live].applied.contributes, mappings.isEmpty {
            for topic in tables.topics(of: group, outside: own).sorted() { tables.removeQueues(of: group, from: topic) }
        }
        tables.noteUnnamedTopics(of: live)
    }

    /// - Parameters:
    ///   - kept: the topics whose values stay.
    ///   - keepsOrder: the permissions stay where a wipe or a grant is in force.
    ///   - registered: the topics that the broker has registered here, whose marks and mappings stay.
    private func adopt(
        at live: LiveID, keeping kept: Set<TopicID>, keepsOrder: Bool, registered: Set<TopicID>,
        _ tables: inout RouteTables
    ) {
        let (group, isMaster) = (tables.live[live].key.group, replica.summary.identity.id == 0)
        var (adopted, named) = ([TopicID](), Array(registered))
        let (isGranted, ordered) = (isGranted, keepsOrder ? tables.orders[replica.summary.identity.name]?.topics : nil)
        for (name, value) in topics {
            var topic = name.withBytes { tables.topic(named: $0) }
            // The record of a slave names topics that its group may lack.
            let present = topic.flatMap { tables.topics.entry(of: group, in: $0) }
            if present == nil || topic.map(kept.contains) == false {
                var entry = tables.entry(for: value, of: live)
                // An operator may have granted writes to a group without a master.
                if isGranted { entry.permission = value.permission }
                if let present, let topic, ordered?.contains(topic) == true { entry.permission = present.permission }
                topic = name.withBytes { tables.put(entry, underName: $0).id }
                if let topic { adopted.append(topic) }
            }
            guard let topic else { continue }
            named.append(topic)
            if value.marks.ordering == .ordered { tables.markOrdered(topic) }
            if !registered.contains(topic) { tables.markDropped(topic, in: group, value.marks.presence != .assumed) }
        }
        let new = mappings.filter { $0.topic.withBytes { tables.topic(named: $0).map(registered.contains) != true } }
        if !new.isEmpty { tables.put(new, of: group) }
        if replica.isWiped || isGranted, !adopted.isEmpty, !tables.hasOrder(group) {
            PermissionOrder.inherit(grants: !replica.isWiped, for: Set(adopted), of: group, &tables)
        }
        // The image of a slave has the group's topics only if its source has no master, and it does not show whether that is so.
        // So it removes only what other slaves have brought, and never what a master has left here.
        guard isMaster || replica.isFromHandover && !topics.isEmpty && !tables.groups[group].hasHadMaster else {
            return
        }
        for topic in tables.topics(of: group, outside: named).sorted() { tables.removeQueues(of: group, from: topic) }
    }

    /// Ends the wipe that another peer has handed over, and gives its topics the image's permissions. Returns whether there was one.
    func liftWipe(of group: GroupID, _ tables: inout RouteTables) -> Bool {
        let wiped = PermissionOrder.endInheritedWipe(of: group, &tables)
        for (name, value) in topics {
            guard let topic = name.withBytes({ tables.topic(named: $0) }), wiped.contains(topic),
                var entry = tables.topics.entry(of: group, in: topic)
            else { continue }
            entry.permission = value.permission
            tables.put(entry, in: topic)
        }
        return !wiped.isEmpty
    }
}

extension RegistrationRequest {
    /// The header that a peer's summary stands for.
    init(_ summary: RegistrationSummary) {
        let identity = summary.identity
        (cluster, name, address, brokerID) = (identity.cluster, identity.name, identity.address, identity.id)
        (haAddress, zone, actingMaster) = (summary.haAddress, summary.zone, summary.actingMaster)
        (timeoutMillis, layout) = (summary.timeoutMillis, BodyLayout(version: 0, isCompressed: false))
    }
}
