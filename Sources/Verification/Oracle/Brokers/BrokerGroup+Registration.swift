import Basics
import Remoting

/// How a REGISTER_BROKER was answered, without the key-values in its body.
struct RegistrationAnswer: Hashable {
    var code = ResponseCode.success
    /// Of a refusal.
    var remark: String?
    /// `masterAddr` and `haServerAddr` where there are any.
    var fields: [String: String] = [:]
}

extension BrokerGroup {
    /// protocol.md 2.5, step by step. Step 7 does not apply to the revival of an expired broker.
    mutating func register(_ new: Registration, at now: Instant, _ settings: AnswerSettings, isRevival: Bool = false)
        -> RegistrationAnswer
    {
        if isOvertaken(new) { return RegistrationAnswer() }
        let before = self
        clusters.insert(new.place.cluster)  // 1
        var isFirst = data == nil  // 2: an existing group keeps its cluster, whatever this one says
        var group = data ?? BrokerData(cluster: new.place.cluster, brokerName: new.name)
        group.enableActingMaster = new.actingMaster == true  // 3
        group.zoneName = new.zone
        if group.brokerAddrs.contains(where: { $0.value == new.place.address && $0.key != new.id }) {  // 5
            group.brokerAddrs = group.brokerAddrs.filter { $0.value != new.place.address || $0.key == new.id }
        }
        data = group
        if yieldsToNewerState(new) {  // 6
            live[new.place] = nil
            return RegistrationAnswer()
        }
        // comparison.md: with this setting, a broker that was kept after a close or its timeout counts as removed here.
        let isKept =
            settings.deleteTopicWithBrokerRegistration && group.brokerAddrs[new.id] == new.place.address
            && live[new.place].map { $0.isVersionVoid || now > $0.heardAt + $0.timeout } == true
        if group.brokerAddrs[new.id] == nil || isKept, new.table.topics.count == 1, !isRevival {  // 7
            self = before
            return RegistrationAnswer(code: ResponseCode.systemError, remark: "register broker failed")
        }
        let holder = group.brokerAddrs.updateValue(new.place.address, forKey: new.id)  // 8
        // comparison.md: an id that has changed hands, and a closed connection, count as a new DataVersion.
        let wasClosed = holder == new.place.address && live[new.place]?.isVersionVoid == true
        isFirst = isFirst || holder == nil || new.mayBeOvertaken && (holder != new.place.address || wasClosed)
        data = group
        forgetExpired(at: new.place.address, orAs: new.id)
        replaced[new.place] = nil
        if contributesTopics(new) { takeTopics(of: new, isFirst: isFirst, settings) }  // 9, 10
        let master = live.keys.filter { $0.address == holder && new.id == 0 }.min()
        let displaced =
            holder == new.place.address ? live[new.place]?.displaced : master.map { .init(master: $0, at: now) }
        refreshLiveEntry(new, isFirst: isFirst, at: now)  // 11, 12
        live[new.place]?.displaced = displaced
        live[new.place]?.isVersionVoid = wasClosed && new.table.topics.count == 1
        return RegistrationAnswer(fields: masterFields(for: new))  // 13
    }

    /// The states from which a registration may start. If its sender gives up an id 0 that it took at most 30 s ago, the displaced
    /// master may get that back (failure-detection.md). The model sees no probes, so it cannot know whether that master is suspect.
    func states(before new: Registration, at now: Instant) -> [BrokerGroup] {
        guard new.mayBeOvertaken, new.id != 0, id(at: new.place) == 0, let taken = live[new.place]?.displaced,
            now - taken.at <= .seconds(30), let master = live[taken.master], master.id == 0, master.connection != 0,
            new.table.version.stateVersion <= master.version.stateVersion,
            live.allSatisfy({ id(at: $0.key) == nil || $0.value.version.stateVersion <= master.version.stateVersion })
        else { return [self] }
        var restored = self
        restored.data?.brokerAddrs[0] = taken.master.address
        restored.clusters.insert(taken.master.cluster)
        restored.live[taken.master]?.isVersionVoid = true
        // A registration that is refused or ignored changes nothing.
        var tried = restored
        let isAccepted = tried.register(new, at: now, AnswerSettings()).code == ResponseCode.success
        return isAccepted && tried.id(at: new.place) == new.id ? [self, restored] : [self]
    }

    /// Registers an expired broker again, and returns the notice that its group is owed.
    mutating func revive(
        _ place: BrokerPlace, named name: String, on connection: UInt64, at now: Instant, _ settings: AnswerSettings
    ) -> Notice? {
        guard let broker = expired[place] else { return nil }
        let (new, smallest) = (Registration(broker, named: name, at: place, on: connection), smallestID)
        _ = register(new, at: now, settings, isRevival: true)
        // The queues come from the tables, so the broker has not named them again.
        live[place]?.named = broker.entry.named
        if contributesTopics(new) {
            repeatedMappings.merge(broker.repeatedMappings) { $1 }
            if broker.hasSetPermissions { hasSetPermissions = true }
        }
        return notice(of: new, smallestBefore: smallest)
    }

    /// 2.24: it comes over an older connection than the last registration, with an older DataVersion or a former id.
    func isOvertaken(_ new: Registration) -> Bool {
        guard new.mayBeOvertaken, let known = live[new.place], new.connection < known.connection else { return false }
        return new.table.version == known.version
            ? new.id != known.id : new.table.version.counter ?? .max < known.version.counter ?? .min
    }

    /// 2.24: a master's older registration is ignored while the learned entry that has replaced its own is served.
    func mayIgnore(_ new: Registration) -> Bool {
        guard new.id == 0, let later = replaced[new.place], new.connection <= later.connection else { return false }
        return new.table.version.counter ?? .max < later.counter ?? .min
    }

    /// The states after step 6 with a learned rival. The sender's own entry may stay or leave, because no route needs it.
    func yielding(_ new: Registration) -> [BrokerGroup] {
        var without = self
        without.remove(new.place)
        return [self, without]
    }

    /// The state after a repeated registration of one topic that counts as a heartbeat; nil if it is no such repetition. Step 7
    /// refuses a kept broker only to protect its other topics, and here the group has none.
    func repeating(_ new: Registration, at now: Instant, _ settings: AnswerSettings) -> (
        BrokerGroup, RegistrationAnswer
    )? {
        guard settings.deleteTopicWithBrokerRegistration, new.table.topics.count == 1, id(at: new.place) == new.id,
            let known = live[new.place], known.version == new.table.version, known.connection == new.connection,
            now > known.heardAt + known.timeout,
            !contributesTopics(new) || topics.keys.allSatisfy(new.table.keys.contains)
        else { return nil }
        var group = self
        let answer = group.register(new, at: now, settings, isRevival: true)
        return (group, answer)
    }

    /// Whether the master has registered its table without a topic that the group still has.
    func hasMasterDropped(_ topic: String) -> Bool {
        live.contains { id(at: $0.key) == 0 && $0.value.named?.contains(topic) == false }
    }

    /// Step 6: another address has the place, and registered under a later term of its controller.
    private func yieldsToNewerState(_ new: Registration) -> Bool {
        guard let other = data?.brokerAddrs[new.id], other != new.place.address,
            let rival = live[BrokerPlace(cluster: new.place.cluster, address: other)]
        else { return false }
        return rival.version.stateVersion > new.table.version.stateVersion
    }

    /// Step 9: a master does, and the smallest slave, unless it is of 4.x and sends no `enableActingMaster`.
    private func contributesTopics(_ new: Registration) -> Bool {
        new.id == 0 || new.actingMaster != nil && data?.brokerAddrs.keys.min() == new.id && !new.isBehindCopy
    }

    /// Step 10.
    private mutating func takeTopics(of new: Registration, isFirst: Bool, _ settings: AnswerSettings) {
        let known = live[new.place]
        if !dropped.isEmpty { dropped = dropped.filter { !new.table.keys.contains($0.key) } }
        for mapping in new.table.mappings where (mapping.info.bname ?? new.name) == new.name {
            if isFirst || known?.version != new.table.version || mappings[mapping.topic] == nil {
                (mappings[mapping.topic], repeatedMappings[mapping.topic]) = (mapping.info, nil)
            } else {
                repeatedMappings[mapping.topic, default: []].insert(mapping.info)
            }
        }
        if !isFirst, let standing = known?.standing.table, standing === new.table { return }
        let isWritable = new.id == 0 || data?.enableActingMaster != true
        if settings.deleteTopicWithBrokerRegistration, new.table.mappings.isEmpty {
            topics = topics.filter { new.table.keys.contains($0.key) }
            touchTopics()
        }
        let version = new.table.version
        let isNewVersion = isFirst || known?.version != version
        var hasChanged = false
        for topic in new.table.topics {
            // 2.24: a DataVersion counts once for each topic, so that all pieces of a table count.
            let former = isNewVersion ? nil : topics[topic.name]
            if former != nil, known?.named?.contains(topic.name) != false { continue }
            var queues = topic.queues
            queues.brokerName = new.name
            if !isWritable { queues.perm &= ~PermissionBits.write }
            // What an operator has set is no piece that is missing: it lasts as long as with RocketMQ (2.13).
            if let former, hasSetPermissions { queues.perm = former.perm }
            if topics.updateValue(queues, forKey: topic.name) != queues { hasChanged = true }
        }
        if isNewVersion, new.table.topics.count >= topics.count { hasSetPermissions = false }
        if hasChanged { touchTopics() }
    }

    private mutating func refreshLiveEntry(_ new: Registration, isFirst: Bool, at now: Instant) {
        let known = live[new.place]
        var entry = LiveBroker(
            heardAt: now, since: known?.since ?? now, timeout: new.timeout, version: new.table.version,
            connection: new.connection,
            haServer: new.haServer, filterServers: new.table.filterServers ?? known?.filterServers ?? [],
            zone: new.zone, actingMaster: new.actingMaster, registeredAt: new.trueTime, revivalWindow: new.revivalWindow
        )
        if contributesTopics(new) {
            let before = isFirst || known?.version != entry.version ? nil : known?.named
            entry.named =
                known?.standing.table === new.table && before != nil
                ? before : Set(new.table.topics.map(\.name)).union(before ?? [])
            entry.standing.table = new.table
        }
        if let known {
            let former = known.formerConnections + (known.connection == new.connection ? [] : [known.connection])
            entry.formerConnections = Array(former.filter { $0 != new.connection && $0 != 0 }.suffix(8))
        }
        entry.id = new.id
        entry.awaitsTable = known?.awaitsTable == true && new.table.topics.count == 1
        live[new.place] = entry
    }

    /// Step 13: a slave hears of a master that is alive in its own cluster.
    private func masterFields(for new: Registration) -> [String: String] {
        guard new.id != 0, let master = data?.brokerAddrs[0],
            let entry = live[BrokerPlace(cluster: new.place.cluster, address: master)]
        else { return [:] }
        var fields = ["masterAddr": master]
        fields["haServerAddr"] = entry.haServer
        return fields
    }
}
