// What gossip may add to the answers of a node, and take from them (docs/internals/gossip.md 2.8, 2.10, failure-detection.md). Which node knows what of whom at
// which moment is for the other checks to say; here only bounds are held: nothing is shown that no broker ever said or that is older than
// its timeout, and nobody is left out who was heard a moment ago.

import Basics
import Remoting

/// What the brokers of one cluster told any of its nodes.
package final class Hearsay {
    /// True time, as far as anybody can tell; to be set before a node is listened to.
    package var time = Instant.zero
    /// From a moment until a node last went on after standing still: so much older may be what they tell (gossip.md 2.7, 2.8).
    package var standstill: (Instant) -> Duration = { _ in .zero }
    /// Whether the node that is being judged has the broker at this address only from a handover, and may still keep it (invariant 3).
    package var isProvisional: (_ address: String, _ timeout: Duration) -> Bool = { _, _ in false }
    /// Whether the node that is being judged may keep the broker until the last timeout of its silent cluster (invariant 3).
    package var waitsForCluster: (_ name: String, _ address: String) -> Bool = { _, _ in false }

    private struct Claim {
        var name: String
        var id: Int64
        var address: String
        var cluster: String
        var timeout: Duration
        var heardAt: Instant
        var registeredAt: Instant
    }

    private var claims: [String: [Claim]] = [:]
    /// Groups whose permissions an operator has set at some node.
    var administered: Set<String> = []
    /// Groups that an operator has drained at some node. Gossip copies the marks.
    var drained: Set<String> = []
    /// What the replicas of each group ever said of it.
    private var zones: [String: Set<String?>] = [:]
    private var acting: [String: Set<Bool>] = [:]
    /// What was ever registered, by broker and topic.
    private var queues: [String: [String: Set<QueueData>]] = [:]
    fileprivate var mappings: [String: [String: Set<TopicQueueMappingInfo>]] = [:]
    /// When each of those was first registered or added.
    private var firstNamed: [String: [String: Instant]] = [:]
    /// By broker: the topics that a registration has named, those that request 217 has added, and those that a whole table has lacked.
    private var registered: [String: Set<String>] = [:]
    private var added: [String: Set<String>] = [:]
    private var dropped: [String: Set<String>] = [:]
    private var lastTables: [String: RegisteredTable] = [:]

    /// How much longer than its timeout the last word of a broker may count: a scan, and a second for clocks that differ.
    private let slack: Duration

    /// Of a cluster whose nodes look for silent brokers so often.
    package init(scan: Duration) { slack = scan + .seconds(1) }

    func note(_ registration: Registration) {
        let (name, place) = (registration.name, registration.place)
        // A node that has missed this registration still goes by an earlier, longer timeout.
        claims[name] = claims[name]?.filter {
            $0.address != place.address || $0.id != registration.id || $0.timeout > registration.timeout && isAlive($0)
        }
        claims[name, default: []].append(
            Claim(
                name: name, id: registration.id, address: place.address, cluster: place.cluster,
                timeout: registration.timeout,
                heardAt: time, registeredAt: time))
        zones[name, default: []].insert(registration.zone)
        acting[name, default: []].insert(registration.actingMaster == true)
        let sender = "\(name) \(place.address)"
        if lastTables[sender] === registration.table { return }
        lastTables[sender] = registration.table
        registered[name, default: []].formUnion(registration.table.topics.map(\.name))
        for topic in registration.table.topics { note(topic.queues, of: topic.name, at: name) }
        for mapping in registration.table.mappings {
            mappings[name, default: [:]][mapping.topic, default: []].insert(mapping.info)
        }
    }

    /// From a broker or an operator: a node that starts is handed both.
    private func note(_ said: QueueData, of topic: String, at name: String) {
        queues[name, default: [:]][topic, default: []].insert(said)
        if firstNamed[name]?[topic] == nil { firstNamed[name, default: [:]][topic] = time }
    }

    /// Request 217.
    func noteAdded(_ said: QueueData, of topic: String) {
        note(said, of: topic, at: said.brokerName)
        added[said.brokerName, default: []].insert(topic)
    }

    /// Some node has the proof that this is the whole table of the group's master.
    func noteWhole(_ table: RegisteredTable, of name: String) {
        dropped[name, default: []].formUnion((registered[name] ?? []).union(added[name] ?? []).subtracting(table.keys))
    }

    func wasAdded(_ topic: String, to name: String) -> Bool { added[name]?.contains(topic) == true }

    /// Whether any node ever had the proof that the group's master lacks the topic.
    func wasDropped(_ topic: String, by name: String) -> Bool { dropped[name]?.contains(topic) == true }

    /// The topics that any node had for the group until a true time.
    fileprivate func topics(of name: String, until time: Instant) -> [String] {
        firstNamed[name]?.filter { $0.value <= time }.map(\.key) ?? []
    }

    func noteLife(of name: String?, at address: String) {
        guard let name else { return }
        for (place, claim) in (claims[name] ?? []).enumerated() where claim.address == address {
            claims[name]?[place].heardAt = time
        }
    }

    static func withoutPermission(_ queues: QueueData) -> QueueData {
        var queues = queues
        (queues.brokerName, queues.perm) = ("", 0)
        return queues
    }

    /// Invariant 3: its timeout, and the time for which a node was paused.
    private func isAlive(_ claim: Claim) -> Bool {
        let silence = time - claim.heardAt
        return silence <= claim.timeout || silence <= claim.timeout + slack + standstill(claim.heardAt)
            || silence <= claim.timeout * 21 / 16 + slack && isProvisional(claim.address, claim.timeout)
            || waitsForCluster(claim.name, claim.address)
    }

    // MARK: What may be shown

    /// Whether some node heard a broker so recently that others may keep it.
    package func isAlive(_ broker: SilentBroker) -> Bool {
        (claims[broker.name] ?? []).contains { claim in
            // A node goes by the timeout that it was told itself.
            var claim = claim
            claim.timeout = max(claim.timeout, broker.timeout)
            return claim.address == broker.address && isAlive(claim)
        }
    }

    /// Whether somebody lives who registered this place of a group.
    func isClaimed(_ address: String, as id: Int64?, in name: String) -> Bool {
        claims[name]?.contains { $0.address == address && (id == nil || $0.id == id) && isAlive($0) } ?? false
    }

    /// Whether any node received a registration of the replica after a true time. After a pause the nodes may see another order.
    func hasRegistered(_ replica: ReplicaIdentity, after time: Instant) -> Bool {
        claims[replica.name]?.contains {
            $0.address == replica.address && $0.id == replica.id
                && ($0.registeredAt > time || standstill($0.registeredAt + .seconds(-1)) > .zero)
        } ?? false
    }

    /// Whether a replica lives, or has topics, that a node has not heard of itself.
    func hasOthers(than group: BrokerGroup, named name: String, at now: Instant) -> Bool {
        claims[name]?.contains { claim in
            let entry = group.live[BrokerPlace(cluster: claim.cluster, address: claim.address)]
            // What was learned of a replica shows until all pieces of its table can have come.
            return isAlive(claim)
                && (group.data?.brokerAddrs[claim.id] != claim.address
                    || entry.map { now - $0.since <= Registration.usualTimeout } ?? true)
        } ?? false
    }

    func isCluster(_ cluster: String, of name: String) -> Bool {
        claims[name]?.contains { $0.cluster == cluster } ?? false
    }

    /// Whether a broker ever registered these queues.
    func hasRegistered(_ queues: QueueData, of topic: String, by name: String) -> Bool {
        // What is handed over has the numbers that an operator set, and the flags of the broker.
        let all = self.queues[name]?[topic] ?? []
        return all.contains { ($0.readQueueNums, $0.writeQueueNums) == (queues.readQueueNums, queues.writeQueueNums) }
            && all.contains { $0.topicSysFlag == queues.topicSysFlag }
    }

    /// Whether a topic may have this permission: as registered, without writing where slaves act, or as an operator has set it.
    func allows(permission: Int32, of topic: String, by name: String) -> Bool {
        let isSet = administered.contains(name)
        var all = (queues[name]?[topic] ?? []).map(\.perm)
        if isSet { all.append(PermissionBits.read | PermissionBits.write) }
        if isSet || acting[name]?.contains(true) == true { all += all.map { $0 & ~PermissionBits.write } }
        return all.contains(permission)
    }

    /// Whether some replica of the group has registered without `enableActingMaster`.
    func hasDeclinedActing(_ name: String) -> Bool { acting[name]?.contains(false) == true }

    /// Whether some replica has said this of its group.
    func hasSaid(_ data: BrokerData) -> Bool {
        zones[data.brokerName]?.contains(data.zoneName) == true
            && acting[data.brokerName]?.contains(data.enableActingMaster == true) == true
    }

    /// Topics of brokers that are alive.
    func topics() -> Set<String> {
        var topics: Set<String> = []
        for (name, claims) in claims where claims.contains(where: isAlive) {
            topics.formUnion(queues[name]?.keys.map { $0 } ?? [])
        }
        return topics
    }

    /// Brokers that are alive, with the clusters that they named.
    func names() -> Set<String> {
        var names: Set<String> = []
        for (name, claims) in claims {
            for claim in claims where isAlive(claim) { names.formUnion([name, claim.cluster]) }
        }
        return names
    }
}

/// What one node may do with it at the moment.
package struct HearsayRules {
    /// What was heard elsewhere.
    package var hearsay: Hearsay
    /// Whether the node may show brokers that only others heard.
    package var mayLearn = false
    /// Whether it may still be filling up, and refuse routes.
    package var mayBeWarming = false
    /// `gateUnknownTopics`, at a node that says that it is not ready: it refuses what it would deny.
    package var mayGate = false
    /// The brokers whose permissions an operator had set somewhere while this node could learn them. It may have inherited those.
    package var inherited: Set<String> = []
    /// `NameServerModel.pauses`: a heartbeat that waited in a socket is as old as the pause.
    package var pauses: [ClosedRange<Instant>] = []

    /// The node's `timings.heartbeat`.
    package var heartbeat = Duration.seconds(30)
    /// The last true time at which the node may have taken a copy from a peer; nil if it has taken none.
    package var copiedAt: Instant?
    /// By topic: the true time of its last deletion in all clusters.
    private var deletedAt: [String: Instant] = [:]
    /// By group: the topics that only a copy can have brought when request 205 or 327 came. The model does not know whether the
    /// group had them, and so not whether the request has set their permission.
    var leftoversAtOrder: [String: Set<String>] = [:]

    /// By default a node may only leave out who is silent.
    package init(_ hearsay: Hearsay) { self.hearsay = hearsay }

    /// Call it after every change of `mayLearn`.
    package mutating func noteWhatMayBeInherited() {
        if mayLearn { inherited.formUnion(hearsay.administered) }
    }

    mutating func noteDeletion(of topic: String) { deletedAt[topic] = hearsay.time }

    /// The topics that a copy may have left in a first-hand group, although no request at this node has brought them.
    func copiedTopics(of name: String) -> Set<String> {
        guard let copiedAt else { return [] }
        return Set(hearsay.topics(of: name, until: copiedAt).filter { deletedAt[$0] ?? copiedAt <= copiedAt })
    }

    /// Whether a copy may have left these queues in the group. The master's own queues are never replaced.
    func allows(leftover queues: QueueData, of topic: String, in group: BrokerGroup) -> Bool {
        let name = queues.brokerName
        let mayBeOrdered =
            leftoversAtOrder[name]?.contains(topic) == true
            && group.topics[topic].map(Hearsay.withoutPermission) == Hearsay.withoutPermission(queues)
        return group.data != nil && (group.topics[topic] == nil || !group.isNamedByMaster(topic) || mayBeOrdered)
            && hearsay.hasRegistered(queues, of: topic, by: name) && copiedTopics(of: name).contains(topic)
            && hearsay.allows(permission: queues.perm, of: topic, by: name)
    }

    /// Whether request 217 may have set these queues at some node.
    func allows(edited queues: QueueData, of topic: String) -> Bool {
        let name = queues.brokerName
        return hearsay.wasAdded(topic, to: name) && hearsay.hasRegistered(queues, of: topic, by: name)
            && hearsay.allows(permission: queues.perm, of: topic, by: name)
    }

    /// Whether a copy may have left this mapping in the group. Neither a registration without one nor a deletion of the topic
    /// removes it (protocol.md 2.5 and request 216).
    func allows(leftover mapping: TopicQueueMappingInfo, of topic: String, by name: String) -> Bool {
        guard let copiedAt, hearsay.mappings[name]?[topic]?.contains(mapping) == true else { return false }
        return hearsay.topics(of: name, until: copiedAt).contains(topic)
    }

    /// Whether the broker may be excluded or dead: 34 s after its last heartbeat at the earliest, after a close, after a
    /// peer's refusal, or after another name has taken its address.
    func isQuiet(_ entry: LiveBroker, at now: Instant) -> Bool {
        now - entry.sentAt(pauses) >= min(.seconds(34), entry.timeout) || entry.leavesBy != nil
            || entry.mayBeExcludedEarly(by: now)
    }

    /// Whether gossip may have a say about a group at all: not where the node hears all its living replicas well.
    func mayChange(_ group: BrokerGroup, named name: String, at now: Instant) -> Bool {
        group.live.values.contains { isQuiet($0, at: now) }
            || mayLearn && hearsay.hasOthers(than: group, named: name, at: now)
            || inherited.contains(name)
    }

    /// Whether the group's master may be excluded, without a connection, or learned.
    func mayWithholdWrites(of group: BrokerGroup, at now: Instant) -> Bool {
        let master = group.live.first { group.id(at: $0.key) == 0 }
        return master.map { isQuiet($0.value, at: now) } ?? mayLearn
    }

    /// Whether a group's replicas may be these, though others are held.
    func allows(_ said: [Int64: String], of name: String, instead group: BrokerGroup, at now: Instant) -> Bool {
        let held = group.data?.brokerAddrs ?? [:]
        func mayBeMissing(_ address: String) -> Bool {
            let entries = group.live.filter { $0.key.address == address }
            return entries.isEmpty || entries.values.contains { isQuiet($0, at: now) }
        }
        for (id, address) in said where held[id] != address {
            // An acting master stands under another id than its own.
            let isActing = id == 0 && held.values.contains(address)
            guard isActing || mayLearn && hearsay.isClaimed(address, as: id == 0 ? nil : id, in: name),
                held[id].map(mayBeMissing) ?? true
            else { return false }
        }
        return held.allSatisfy { id, address in
            said[id] == address || said.values.contains(address) || mayBeMissing(address)
        }
    }

    func allows(_ said: BrokerData?, of name: String, instead group: BrokerGroup, at now: Instant) -> Bool {
        guard allows(said?.brokerAddrs ?? [:], of: name, instead: group, at: now) else { return false }
        guard let said else { return true }
        return hearsay.hasSaid(said)
            && (said.cluster == group.data?.cluster || hearsay.isCluster(said.cluster, of: name))
    }

    /// What a topic's route says of a broker.
    func allows(_ said: RoutePart, of name: String, _ topic: String, instead group: BrokerGroup, at now: Instant)
        -> Bool
    {
        guard let queues = said.queues else {
            return group.topics[topic] == nil || allows(nil as BrokerData?, of: name, instead: group, at: now)
        }
        // Beside a learned master, a topic that only the first-hand table has is read-only.
        let isMasterLearned = mayLearn && group.data?.brokerAddrs[0] == nil
        let isSlavesOwn = isMasterLearned && group.topics[topic].map { $0.perm & ~PermissionBits.write } == queues.perm
        guard said.data != nil, allows(said.data, of: name, instead: group, at: now),
            isSlavesOwn || hearsay.allows(permission: queues.perm, of: topic, by: name)
        else { return false }
        return group.topics[topic].map(Hearsay.withoutPermission) == Hearsay.withoutPermission(queues)
            || mayLearn
                && hearsay.hasRegistered(queues, of: topic, by: name)
            || allows(leftover: queues, of: topic, in: group)
    }

    /// Whether a broker has to be named at all.
    func mustShow(_ group: BrokerGroup, at now: Instant) -> Bool {
        group.live.contains { place, entry in
            !isQuiet(entry, at: now) && group.data?.brokerAddrs.values.contains(place.address) == true
        }
    }

    /// Of which master a slave is told.
    func allows(_ said: RegistrationAnswer?, from slave: Registration) -> Bool {
        guard let said, slave.id != 0, said.code == ResponseCode.success else { return false }
        return said.fields["masterAddr"].map { hearsay.isClaimed($0, as: nil, in: slave.name) } ?? said.fields.isEmpty
    }
}
