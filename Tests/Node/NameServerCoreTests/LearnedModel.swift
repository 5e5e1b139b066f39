import Basics
import NameServerCore
import Remoting

/// The merged view written down plainly after gossip.md 2.8: puts what was learned beside the tables of `ReferenceModel`
/// and gives one `ReferenceModel` whose answers the node's must equal. Everything is computed anew at each question.
struct LearnedModel {
    struct Entry {
        var hearsay: Hearsay
        var usableUntil: Instant
        /// Topics that a request has deleted. No run of the model lasts until that ends by itself.
        var deleted: Set<String> = []
        /// Wipes (false) and grants under this DataVersion, in order.
        var grants: [Bool] = []
    }

    var entries: [ReplicaIdentity: Entry] = [:]
    /// Replicas that registered since, while some of their topics are still to come.
    var givingWay: [ReplicaIdentity: Hearsay] = [:]
    /// By group: the topics that its first-hand master has registered.
    private var named: [String: Set<String>] = [:]

    // MARK: Writing

    mutating func learn(_ hearsay: Hearsay, now: Instant, beside model: ReferenceModel) -> LearnOutcome {
        let until = now + hearsay.usableFor
        if until < now { return .outdated }
        let key = ReferenceModel.LiveKey(cluster: hearsay.cluster, name: hearsay.name, address: hearsay.address)
        if model.live[key] != nil { return .isFirstHand }
        let slots = model.groups[hearsay.name]?.slots ?? [:]
        if slots[hearsay.id] != nil || slots.values.contains(where: { $0.address == hearsay.address }) {
            return .slotTaken
        }
        let rivals = excluded(by: hearsay.identity)
        for rival in rivals where rival != hearsay.identity {
            guard let held = entries[rival] else { continue }
            let isElection =
                rival.id == hearsay.id && rival.cluster == hearsay.cluster && rival.address != hearsay.address
                && hearsay.stateVersion != held.hearsay.stateVersion
            let isNewer =
                isElection ? hearsay.stateVersion > held.hearsay.stateVersion : hearsay.laterThan.contains(rival)
            if !isNewer { return .slotTaken }
        }
        var entry = Entry(hearsay: hearsay, usableUntil: until)
        if let known = entries[hearsay.identity] {
            entry.deleted = known.deleted.intersection(hearsay.topics.map(\.name))
            entry.hearsay.topics.removeAll { known.deleted.contains($0.name) }
            entry.grants = known.hearsay.stateVersion == hearsay.stateVersion ? known.grants : []
            for grants in entry.grants { entry.hearsay.setPermissions(grants: grants) }
        }
        for rival in rivals { entries[rival] = nil }
        entries[hearsay.identity] = entry
        return .learned
    }

    private func excluded(by identity: ReplicaIdentity) -> [ReplicaIdentity] {
        (Array(entries.keys) + Array(givingWay.keys)).filter { other in
            other.name == identity.name && (other.id == identity.id || other.address == identity.address)
        }
    }

    /// Whether a learned replica with a stateVersion above 0 has the id at another address.
    func outranks(_ replica: ReplicaIdentity) -> Bool {
        entries.contains { other, entry in
            (other.cluster, other.name, other.id) == (replica.cluster, replica.name, replica.id)
                && other.address != replica.address && entry.hearsay.stateVersion > 0
        }
    }

    /// An accepted registration, which `model` has taken in.
    mutating func giveWay(to registration: Registration, beside model: inout ReferenceModel, formerly: ReferenceModel) {
        let identity = registration.identity
        if identity.id == 0 {
            if formerly.addresses(identity.name)[0] != identity.address { named[identity.name] = [] }
            named[identity.name, default: []].formUnion(registration.topics.map(\.topicName))
        }
        if let former = supplier(of: identity.name, formerly),
            supplier(of: identity.name, model)?.identity != former.identity
        {
            keepTopics(of: former, in: &model)
        }
        if let own = entries.removeValue(forKey: identity) { givingWay[identity] = own.hearsay }
        for other in excluded(by: identity).sorted(by: { $0.id < $1.id }) where other != identity {
            remove(other, beside: &model)
        }
        guard let own = givingWay[identity] else { return }
        let isComplete = own.topics.allSatisfy { model.topics[$0.name]?[identity.name] != nil }
        let contributes =
            identity.id == 0
            || registration.actingMaster != nil && model.groups[identity.name]?.smallest == identity.id
        if isComplete || !contributes { remove(identity, beside: &model) }
    }

    /// The learned replica whose topics its group shows.
    private func supplier(of name: String, _ model: ReferenceModel) -> Hearsay? {
        let replicas = (entries.values.map(\.hearsay) + givingWay.values).filter { $0.name == name }
        guard let first = replicas.min(by: { $0.id < $1.id }) else { return nil }
        let isSmallest = model.groups[name]?.smallest ?? first.id >= first.id
        return first.id == 0 || first.maySupply && isSmallest ? first : nil
    }

    /// The topics of a supplier stay if its group has another replica.
    mutating func remove(_ replica: ReplicaIdentity, beside model: inout ReferenceModel) {
        if let supplier = supplier(of: replica.name, model), supplier.identity == replica {
            keepTopics(of: supplier, in: &model)
            entries[replica] = nil
            if model.groups[replica.name] == nil { giveToSlave(supplier.topics, of: replica.name) }
        }
        (entries[replica], givingWay[replica]) = (nil, nil)
    }

    /// The topics of a group that has lost its last first-hand replica stay with a learned slave.
    mutating func keepTopics(ofGroupsIn former: ReferenceModel, thatLeft model: ReferenceModel) {
        for name in former.groups.keys where model.groups[name] == nil {
            let topics = former.topics.compactMap { topic, groups in
                groups[name].map {
                    let queues = ImageTopic(
                        readQueues: $0.readQueueNums, writeQueues: $0.writeQueueNums, permission: $0.perm,
                        systemFlag: $0.topicSysFlag)
                    return (name: topic, topic: queues)
                }
            }
            giveToSlave(topics, of: name)
        }
    }

    private mutating func giveToSlave(_ topics: [(name: String, topic: ImageTopic)], of name: String) {
        guard let heir = entries.keys.filter({ $0.name == name }).min(by: { $0.id < $1.id }), heir.id != 0,
            let own = entries[heir]?.hearsay.topics.map(\.name), !topics.isEmpty
        else { return }
        entries[heir]?.hearsay.topics += topics.filter { !own.contains($0.name) }
        entries[heir]?.hearsay.hasExtras = true
    }

    private func keepTopics(of replica: Hearsay, in model: inout ReferenceModel) {
        guard let group = model.groups[replica.name] else { return }
        let isReadOnly = replica.id != 0 && replica.actingMaster == true || group.actsAsMaster && group.slots[0] == nil
        // A learned master that has registered here keeps its queues in place of a slave's, until it registers that topic.
        let outranks = replica.id == 0 && group.slots[0]?.address == replica.address
        for (name, topic) in replica.topics
        where model.topics[name]?[replica.name] == nil || outranks && named[replica.name]?.contains(name) != true {
            model.topics[name, default: [:]][replica.name] = QueueData(
                brokerName: replica.name, readQueueNums: topic.readQueues, writeQueueNums: topic.writeQueues,
                perm: isReadOnly ? topic.permission & ~2 : topic.permission, topicSysFlag: topic.systemFlag)
        }
    }

    /// A replica that is gone has nothing to come.
    mutating func prune(beside model: inout ReferenceModel) {
        for replica in givingWay.keys.sorted(by: { $0.id < $1.id })
        where model.live[.init(cluster: replica.cluster, name: replica.name, address: replica.address)] == nil {
            remove(replica, beside: &model)
        }
    }

    mutating func deleteTopic(_ topic: String) {
        for replica in givingWay.keys { givingWay[replica]?.topics.removeAll { $0.name == topic } }
        for (replica, entry) in entries where entry.hearsay.topics.contains(where: { $0.name == topic }) {
            entries[replica]?.hearsay.topics.removeAll { $0.name == topic }
            entries[replica]?.deleted.insert(topic)
        }
    }

    mutating func setPermissions(_ name: String, grants: Bool) {
        for replica in givingWay.keys where replica.name == name { givingWay[replica]?.setPermissions(grants: grants) }
        for replica in entries.keys where replica.name == name {
            entries[replica]?.hearsay.setPermissions(grants: grants)
            entries[replica]?.grants.append(grants)
        }
    }

    mutating func unregister(name: String, address: String, beside model: inout ReferenceModel) {
        for replica in entries.keys where replica.name == name && replica.address == address {
            remove(replica, beside: &model)
        }
    }

    mutating func scan(now: Instant, beside model: inout ReferenceModel) {
        for (replica, entry) in entries.sorted(by: { $0.value.usableUntil < $1.value.usableUntil })
        where entry.usableUntil < now {
            remove(replica, beside: &model)
        }
    }

    // MARK: Reading

    func merged(with model: ReferenceModel) -> ReferenceModel {
        var merged = model
        let replicas = entries.values.map(\.hearsay).sorted { $0.id < $1.id }
        for replica in replicas {
            merged.clusters[replica.cluster, default: []].insert(replica.name)
            // The one with the smallest id comes first and speaks for a group that is not known first-hand.
            var group =
                merged.groups[replica.name]
                ?? .init(
                    cluster: replica.cluster, actsAsMaster: replica.actingMaster == true, zone: replica.zone)
            group.slots[replica.id] = .init(address: replica.address, cluster: replica.cluster)
            merged.groups[replica.name] = group
        }
        let withRest = (replicas + givingWay.values).sorted { $0.id < $1.id }
        for replica in withRest where contributes(replica, to: merged) {
            let own = model.groups[replica.name]
            // A master's queues outrank its slave's.
            let rewrites = replica.id == 0 && own?.slots[0] == nil
            for name in model.topics.keys where rewrites { merged.topics[name]?[replica.name]?.perm &= ~2 }
            for (name, topic) in replica.topics where rewrites || model.topics[name]?[replica.name] == nil {
                let isReadOnly = replica.id != 0 && replica.actingMaster == true
                merged.topics[name, default: [:]][replica.name] = QueueData(
                    brokerName: replica.name, readQueueNums: topic.readQueues, writeQueueNums: topic.writeQueues,
                    perm: isReadOnly ? topic.permission & ~2 : topic.permission, topicSysFlag: topic.systemFlag)
            }
        }
        return merged
    }

    private func contributes(_ replica: Hearsay, to merged: ReferenceModel) -> Bool {
        replica.id == 0 || replica.maySupply && merged.groups[replica.name]?.smallest == replica.id
    }
}

extension ReferenceModel {
    /// 2.7 on top of 2.6; nil for code 17.
    func route(_ topic: String, zone: String) -> TopicRouteData? {
        guard var route = route(topic) else { return nil }
        let gone = Set(
            route.brokerDatas.filter { $0.brokerAddrs[0] != nil && $0.zoneName != zone }.map(\.brokerName))
        route.brokerDatas.removeAll { gone.contains($0.brokerName) }
        route.queueDatas.removeAll { gone.contains($0.brokerName) }
        return route
    }

    func addresses(_ name: String) -> [Int64: String] { groups[name]?.slots.mapValues(\.address) ?? [:] }

    func topics(ofCluster cluster: String) -> [String] {
        let names = clusters[cluster] ?? []
        return topics.keys.filter { topic in topics[topic]!.keys.contains { names.contains($0) } }.sorted()
    }

    func unitTopics(_ passes: (Int32) -> Bool) -> [String] {
        topics.keys.filter { topic in
            let first = topics[topic]!.keys.min()!
            return passes(topics[topic]![first]!.topicSysFlag)
        }.sorted()
    }

    var systemTopics: [String] { Set(clusters.keys).union(clusters.values.joined()).sorted() }

    var firstAddress: String? {
        guard let name = groups.keys.min(), let group = groups[name], let id = group.smallest else { return nil }
        return group.slots[id]?.address
    }
}

extension Hearsay {
    fileprivate var maySupply: Bool { actingMaster != nil || hasExtras }

    fileprivate mutating func setPermissions(grants: Bool) {
        for index in topics.indices {
            topics[index].topic.permission = grants ? 6 : topics[index].topic.permission & ~2
        }
    }
}
