// A broker with a short timeout of its own, such as the 10 s of an acting master, sends light heartbeats every second and a full
// registration every 30 s. After a pause it leaves the tables on time, as any other broker does. Its registration is kept here, so
// that the next light heartbeat can apply it again.

import Basics
import Remoting

/// What is needed to register an expired broker again. `topics` holds references to topic names.
struct LapsedBroker {
    let request: RegistrationRequest
    /// The queues that its group had, with the changes of operators.
    fileprivate(set) var body = RegistrationBody()
    /// Whether an operator has changed the queues, so that they differ from the image.
    fileprivate(set) var isAdministered: Bool
    /// The topics of `body` that its master had proved to lack.
    private(set) var dropped: [String] = []
    let registeredAt: Instant
    /// When the default timeout ends.
    let keptUntil: Instant
    let topics: ReplicaTopics
    /// Nil without gossip.
    let registrationHash: UInt64?

    /// Takes the topics from an entry that is about to be removed.
    init(_ live: LiveID, keptUntil: Instant, _ tables: inout RouteTables, _ tracking: inout FirstHandTracking?) {
        let entry = tables.live[live]
        var request = RegistrationRequest(of: live, in: tables)
        request.zone = entry.registered.zone
        (self.request, self.keptUntil, registeredAt) = (request, keptUntil, entry.times.registeredAt)
        isAdministered = tracking?.isAdministered(entry.key.group) == true
        registrationHash = tracking?.registrationHash(of: live, tables)
        topics = tables.takeRecord(of: live)

        (body.dataVersion, body.filterServers) = (entry.applied.dataVersion, entry.registered.filterServers)
        for id in tables.topics(of: entry.key.group) {
            guard let queues = tables.topics.entry(of: entry.key.group, in: id) else { continue }
            let name = tables.names.topics.text(of: id)
            var config = TopicConfig(
                topicName: name, readQueueNums: queues.readQueues, writeQueueNums: queues.writeQueues,
                perm: queues.permission)
            (config.topicSysFlag, config.order) = (queues.systemFlag, tables.topics.ordered.contains(id))
            body.append(config, named: name)
            if queues.settings.isDropped { dropped.append(name) }
            for mapping in tables.topics.mappings[id] ?? [] where mapping.owner == entry.key.group {
                body.mappingInfos.append(TopicQueueMapping(topic: name, info: mapping.info))
            }
        }
    }

    func has(topic: UnsafeRawBufferPointer) -> Bool {
        body.topics.contains { body.withName(of: $0, topic.isSame(as:)) }
    }
}

/// The brokers that have missed a short timeout of their own, until the default timeout ends. Usually there are none.
struct LapsedBrokers {
    /// By broker name.
    private var groups: [String: [LapsedBroker]] = [:]
    private(set) var count = 0

    subscript(group: String) -> [LapsedBroker] { groups[group] ?? [] }

    mutating func add(_ broker: LapsedBroker) {
        groups[broker.request.name, default: []].append(broker)
        count += 1
    }

    /// Removes and returns the sender of a light heartbeat.
    mutating func take(_ beat: LightHeartbeat, now: Instant) -> LapsedBroker? {
        for name in beat.name.map({ [String(decoding: $0, as: UTF8.self)] }) ?? groups.keys.sorted() {
            let found = remove(from: name) { beat.isFrom($0.request.identity) && now <= $0.keptUntil }
            if let broker = found.first { return broker }
        }
        return nil
    }

    /// Forgets some replicas of a group.
    mutating func forget(from name: String, _ tables: inout RouteTables, where isGone: (LapsedBroker) -> Bool) {
        for broker in remove(from: name, where: isGone) { tables.release(broker.topics) }
    }

    mutating func forgetOutdated(now: Instant, _ tables: inout RouteTables) {
        for name in groups.keys.sorted() { forget(from: name, &tables) { $0.keptUntil < now } }
    }

    private mutating func remove(from name: String, where isChosen: (LapsedBroker) -> Bool) -> [LapsedBroker] {
        guard count > 0, let all = groups[name] else { return [] }
        let kept = all.filter { !isChosen($0) }
        groups[name] = kept.isEmpty ? nil : kept
        count -= all.count - kept.count
        return all.filter(isChosen)
    }

    /// Applies 216, so that the topic does not return with a broker.
    mutating func deleteTopic(_ topic: UnsafeRawBufferPointer, from isCovered: (RegistrationRequest) -> Bool) {
        for name in groups.keys {
            edit(name) { broker in
                guard isCovered(broker.request) else { return }
                let body = broker.body
                broker.body.topics.removeAll { body.withName(of: $0, topic.isSame(as:)) }
                if broker.body.topics.count < body.topics.count { broker.isAdministered = true }
            }
        }
    }

    /// Applies 205 or 327.
    mutating func changePermissions(of name: String, _ change: (Int32) -> Int32) {
        edit(name) { broker in
            for index in broker.body.topics.indices {
                broker.body.topics[index].perm = change(broker.body.topics[index].perm)
            }
            broker.isAdministered = true
        }
    }

    private mutating func edit(_ name: String, _ change: (inout LapsedBroker) -> Void) {
        guard var brokers = groups[name] else { return }
        for index in brokers.indices { change(&brokers[index]) }
        groups[name] = brokers
    }
}
