// The brokers one by one, for the status, the metrics and the history.

import Basics
import FailureDetector
import ProblemCatalogue
import Remoting

extension BrokerRegistry {
    /// Counts all served topics. An open console asks every second, so above 20,000 learned topics it is a lower bound.
    mutating func servedTopicCount() -> Int? {
        if learnedTable.isEmpty { return nil }
        guard learnedTable.topicCount <= 20_000 else { return max(tables.topicCount, learnedTable.topicCount) }
        var count = tables.topicCount
        for id in learnedTable.sortedTopics() {
            let topic = shownTopic(id)
            if topic.firstHand.map({ tables.isTopic($0) }) != true, isShown(topic) { count += 1 }
        }
        return count
    }

    func encodeStatus(of index: Int, now: Instant, to json: inout JSONWriter) {
        let entry = tables.live[index]
        let broker = tables.identity(of: LiveID(number: UInt32(index)))
        json.object { json in
            json.member("cluster", broker.cluster)
            json.member("name", broker.name)
            json.member("id", broker.id)
            json.member("address", broker.address)
            json.member("haAddress", entry.haAddress)
            json.member("ageMillis", now.milliseconds(since: entry.lastHeard))
            json.member("registrationAgeMillis", now.milliseconds(since: entry.registeredAt))
            json.member("timeoutMillis", entry.timeout / 1_000_000)
            json.member("lateAfterMillis", entry.tolerance / 1_000_000)
            json.member("topics", entry.topics.count)
            json.name("dataVersion")
            entry.dataVersion.write(to: &json)
            json.member("connected", entry.connection != 0)
            guard let report = detector.report(.firstHand(LiveID(number: UInt32(index)))) else { return }
            if report.excludedAt != nil { json.member("aside", report.silence.map { "\($0)" }) }
            if report.state == .inDoubt { json.member("closing", true) }
            if report.leasedSince != nil { json.member("held", max(0, report.expiry.milliseconds(since: now))) }
            guard detector.policy.isWatching else { return }
            json.member("state", report.state.rawValue)
            json.member("probe", report.probe.rawValue)
            if report.isUnprobed { json.member("unprobed", true) }
            json.member("portSilentMillis", detector.portSilence(in: report, now: now)?.wholeMilliseconds)
        }
    }

    /// Adds the members `brokers` and, if there are any, `learned` and `contested`, by cluster, broker name and id.
    func encodeBrokers(named name: String? = nil, now: Instant, to json: inout JSONWriter) {
        json.member("brokers", tables.sortedLive(named: name)) { encodeStatus(of: $1, now: now, to: &$0) }
        encodeLearned(named: name, now: now, to: &json)
    }

    /// Adds the elements of `brokers`, starting at the table index `place`.
    func encodeBrokers(from place: Int, limit: Int, now: Instant, to json: inout JSONWriter) -> Int? {
        let end = min(tables.live.count, place + limit)
        for index in min(place, end)..<end where tables.live[index].isInUse {
            encodeStatus(of: index, now: now, to: &json)
        }
        return end < tables.live.count ? end : nil
    }

    /// Adds the members `learned` and `contested`, each if there is any such replica.
    func encodeLearned(named name: String? = nil, now: Instant, to json: inout JSONWriter) {
        encodeLearnedReplicas(named: name, now: now, to: &json)
        contested.encode(named: name, now: now, tables, to: &json)
    }

    /// Calls `body` with the age of each first-hand replica, starting at the table index `place`, in no particular order.
    func forEachBroker(
        from place: Int, limit: Int, now: Instant, _ body: (ReplicaIdentity, Duration) -> Void
    ) -> Int? {
        let end = min(tables.live.count, place + limit)
        for index in min(place, end)..<end where tables.live[index].isInUse {
            body(tables.identity(of: LiveID(number: UInt32(index))), now - tables.live[index].lastHeard)
        }
        return end < tables.live.count ? end : nil
    }

    /// Adds the member `learned` of the node's status (29001), by cluster, broker name and id; nothing when there is none.
    func encodeLearnedReplicas(named name: String?, now: Instant, to json: inout JSONWriter) {
        guard learnedTable.count > 0 else { return }
        let chosen = learned.filter { name == nil || $0.summary.identity.name == name }
        let sorted = chosen.sorted { left, right in
            let (first, second) = (left.summary.identity, right.summary.identity)
            if first.cluster != second.cluster { return first.cluster.precedes(second.cluster) }
            if first.name != second.name { return first.name.precedes(second.name) }
            return first.id < second.id
        }
        json.member("learned", sorted) { json, replica in
            json.object { json in
                json.member("cluster", replica.summary.identity.cluster)
                json.member("name", replica.summary.identity.name)
                json.member("id", replica.summary.identity.id)
                json.member("address", replica.summary.identity.address)
                json.member("origin", replica.origin)
                json.member("originSource", replica.originSource)
                json.member("provisional", replica.isProvisional)
                json.member("remainingMillis", max(0, replica.usableUntil.milliseconds(since: now)))
                json.member("topics", replica.summary.topicCount)
            }
        }
    }

    /// The first-hand brokers whose last heartbeat is older than `Lateness.certain`.
    func silentBrokers(now: Instant) -> [(broker: ReplicaIdentity, silence: Duration)] {
        var silent: [(broker: ReplicaIdentity, silence: Duration)] = []
        for index in tables.live.indices where tables.live[index].isInUse {
            let silence = now - tables.live[index].lastHeard
            guard silence.wholeNanoseconds > Lateness.certain(timeout: tables.live[index].timeout) else { continue }
            // The old address of a broker that has moved is silent too, but clients are not sent there.
            let (group, address) = (tables.live[index].group, tables.live[index].address)
            guard tables.groups[group.index].slots.contains(where: { $0.address == address }) else { continue }
            silent.append((tables.identity(of: LiveID(number: UInt32(index))), silence))
        }
        return silent
    }

    /// Updates `finalSilences` for a broker that is about to be removed.
    mutating func noteFinalSilence(of id: LiveID, _ broker: ReplicaIdentity, _ arrival: Arrival) {
        if finalSilences.count >= 2 * LostReplicas.limit {
            let lost = Set(events.lost.missed(at: arrival.wallTime).map(\.replica))
            finalSilences = finalSilences.filter { lost.contains($0.key) }
        }
        let silence = arrival.now - tables.live[id.index].lastHeard
        let isLate = silence.wholeNanoseconds > tables.live[id.index].tolerance
        finalSilences[broker] = isLate || detector.report(.firstHand(id))?.excludedAt != nil ? silence : nil
    }

    /// The brokers that are excluded from routes.
    var excludedBrokers: [ReplicaIdentity] { detector.excluded.map { identity(of: $0) } }

    var brokersAtOneAddress: [[(broker: ReplicaIdentity, connection: UInt64, overlaps: Bool)]] {
        // Nearly always, each broker has its own address.
        var (first, shared) = ([Int](repeating: -1, count: tables.addressNames.bound), [Int: [Int]]())
        for index in tables.live.indices where tables.live[index].isInUse && tables.live[index].connection != 0 {
            let address = tables.live[index].address.index
            if first[address] < 0 {
                first[address] = index
            } else {
                shared[first[address], default: [first[address]]].append(index)
            }
        }
        return shared.sorted { $0.key < $1.key }.map { _, indices in
            let newest = indices.reduce(Instant.never) { max($0, tables.live[$1].createdAt) }
            return indices.map {
                (
                    tables.identity(of: LiveID(number: UInt32($0))), tables.live[$0].connection,
                    tables.live[$0].lastHeard > newest
                )
            }
        }
    }

    /// Whether a broker with this name and id is registered first-hand.
    func isRegistered(_ name: String, id: Int64) -> Bool {
        guard let group = name.withBytes({ tables.group(named: $0) }) else { return false }
        return tables.groups[group.index].slot(id) != nil
    }

    /// The names of all brokers that have topics here, first-hand or learned, in no particular order.
    var brokersWithTopics: [String] {
        var names: [String] = []
        for index in tables.groups.indices where tables.groups[index].topicCount > 0 {
            names.append(tables.groupNames.text(of: GroupID(number: UInt32(index))))
        }
        for case let entry? in learnedTable.entries where !entry.places.isEmpty { names.append(entry.identity.name) }
        return names
    }

    /// The served groups whose master is missing or excluded, by name.
    func masterless() -> [(group: ServedGroup, why: MasterAbsence)] {
        let candidates = sortedShownGroups { group in
            !excludesNobody || group.firstHand.map { tables.groups[$0.index].smallestID } != 0
        }
        return candidates.compactMap { shown in
            let group = served(shown)
            if group.master?.isExcluded == false { return nil }
            return (group, group.actsAsMaster ? .acting : isReadOnly(shown) ? .readOnly : .lost)
        }
    }

    /// Whether the group has topics, and registers none with the write bit.
    func isReadOnly(_ group: ShownGroup) -> Bool {
        if let id = contributor(to: group) {
            let places = learnedTable[id].places
            return !places.isEmpty
                && places.allSatisfy {
                    learnedTable.topics[$0.topic.index][Int($0.position)].permission & PermissionBits.write == 0
                }
        }
        guard let id = group.firstHand, tables.groups[id.index].topicCount > 0 else { return false }
        let unregistered = unregisteredTopics(of: group)
        return tables.groups[id.index].topics.allSatisfy {
            unregistered.contains($0) || (tables.entry(of: id, in: $0)?.permission ?? 0) & PermissionBits.write == 0
        }
    }

    /// Whether a table still stores the topic's name, for whatever reason.
    func inspectIsNamed(topic: String) -> Bool {
        topic.withBytes { tables.topicNames.lookup($0) != nil || learnedTable.topicNames.lookup($0) != nil }
    }

    /// Whether a broker of this name has topics here, and none of them are still entering the tables.
    func hasTopics(ofBroker name: String, entering: LiveID?) -> Bool {
        guard let group = name.withBytes({ shownGroup(named: $0) }) else { return false }
        if let id = group.firstHand, tables.groups[id.index].topicCount > 0,
            entering.map({ tables.live[$0.index].group }) != id
        {
            return true
        }
        return contributor(to: group).map { !learnedTable[$0].places.isEmpty } ?? false
    }
}
