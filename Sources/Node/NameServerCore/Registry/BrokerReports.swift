// The brokers one by one, for the status, the metrics and the history.

import Basics
import FailureDetector
import ProblemCatalogue
import Remoting

extension BrokerRegistry {
    /// Counts all served topics. An open console asks every second, so above 20,000 learned topics it is a lower bound.
    mutating func servedTopicCount() -> Int? {
        if learnedTable.isEmpty { return nil }
        guard learnedTable.topicCount <= 20_000 else { return max(tables.topics.count, learnedTable.topicCount) }
        var count = tables.topics.count
        for id in learnedTable.sortedTopics() {
            let topic = shownTopic(id)
            if topic.firstHand.map({ tables.topics.exists($0) }) != true, isShown(topic) { count += 1 }
        }
        return count
    }

    func encodeStatus(of id: LiveID, now: Instant, to json: inout JSONWriter) {
        let entry = tables.live[id]
        let broker = tables.identity(of: id)
        json.object { json in
            json.member("cluster", broker.cluster)
            json.member("name", broker.name)
            json.member("id", broker.id)
            json.member("address", broker.address)
            json.member("haAddress", entry.registered.haAddress)
            json.member("ageMillis", now.milliseconds(since: entry.times.lastHeard))
            json.member("registrationAgeMillis", now.milliseconds(since: entry.times.registeredAt))
            json.member("timeoutMillis", entry.times.timeout / 1_000_000)
            json.member("lateAfterMillis", entry.times.tolerance / 1_000_000)
            json.member("topics", entry.topics.count)
            json.name("dataVersion")
            entry.applied.dataVersion.write(to: &json)
            json.member("connected", entry.connections.current != 0)
            guard let report = detector.report(.firstHand(id)) else { return }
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
        let end = min(tables.live.bound, place + limit)
        for id in tables.live.ids(in: min(place, end)..<end) {
            encodeStatus(of: id, now: now, to: &json)
        }
        return end < tables.live.bound ? end : nil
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
        let end = min(tables.live.bound, place + limit)
        for id in tables.live.ids(in: min(place, end)..<end) {
            body(tables.identity(of: id), now - tables.live[id].times.lastHeard)
        }
        return end < tables.live.bound ? end : nil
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
        for id in tables.live.ids {
            let silence = now - tables.live[id].times.lastHeard
            guard silence.wholeNanoseconds > Lateness.certain(timeout: tables.live[id].times.timeout) else { continue }
            // The old address of a broker that has moved is silent too, but clients are not sent there.
            let (group, address) = (tables.live[id].key.group, tables.live[id].key.address)
            guard tables.groups[group].slots.contains(where: { $0.address == address }) else { continue }
            silent.append((tables.identity(of: id), silence))
        }
        return silent
    }

    /// Updates `finalSilences` for a broker that is about to be removed.
    mutating func noteFinalSilence(of id: LiveID, _ broker: ReplicaIdentity, _ arrival: Arrival) {
        if finalSilences.count >= 2 * LostReplicas.limit {
            let lost = Set(events.lost.missed(at: arrival.wallTime).map(\.replica))
            finalSilences = finalSilences.filter { lost.contains($0.key) }
        }
        let silence = arrival.now - tables.live[id].times.lastHeard
        let isLate = silence.wholeNanoseconds > tables.live[id].times.tolerance
        finalSilences[broker] = isLate || detector.report(.firstHand(id))?.excludedAt != nil ? silence : nil
    }

    /// The brokers that are excluded from routes.
    var excludedBrokers: [ReplicaIdentity] { detector.excluded.map { identity(of: $0) } }

    var brokersAtOneAddress: [[(broker: ReplicaIdentity, connection: UInt64, overlaps: Bool)]] {
        // Nearly always, each broker has its own address.
        var (first, shared) = ([LiveID?](repeating: nil, count: tables.names.addresses.bound), [UInt32: [LiveID]]())
        for id in tables.live.ids where tables.live[id].connections.current != 0 {
            let address = tables.live[id].key.address.index
            if let earlier = first[address] {
                shared[earlier.number, default: [earlier]].append(id)
            } else {
                first[address] = id
            }
        }
        return shared.sorted { $0.key < $1.key }.map { _, ids in
            let newest = ids.reduce(Instant.never) { max($0, tables.live[$1].times.createdAt) }
            return ids.map {
                (tables.identity(of: $0), tables.live[$0].connections.current, tables.live[$0].times.lastHeard > newest)
            }
        }
    }

    /// Whether a broker with this name and id is registered first-hand.
    func isRegistered(_ name: String, id: Int64) -> Bool {
        guard let group = name.withBytes({ tables.group(named: $0) }) else { return false }
        return tables.groups[group].slot(id) != nil
    }

    /// The time of the last first-hand heartbeat of the broker with this name and id.
    func lastHeartbeat(of name: String, id: Int64) -> Instant? {
        guard let group = name.withBytes({ tables.group(named: $0) }), let slot = tables.groups[group].slot(id)
        else { return nil }
        return tables.live(of: slot, in: group).map { tables.live[$0].times.lastHeard }
    }

    /// The names of all brokers that have topics here, first-hand or learned, in no particular order.
    var brokersWithTopics: [String] {
        var names: [String] = []
        for id in tables.groups.ids where tables.groups[id].topicCount > 0 {
            names.append(tables.names.groups.text(of: id))
        }
        for case let entry? in learnedTable.entries where !entry.places.isEmpty { names.append(entry.identity.name) }
        return names
    }

    /// The served groups whose master is missing or excluded, by name.
    func masterless() -> [(group: ServedGroup, why: MasterAbsence)] {
        let candidates = sortedShownGroups { group in
            !excludesNobody || group.firstHand.map { tables.groups[$0].smallestID } != 0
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
                    learnedTable[$0].topic.marks.presence != .assumed
                        || learnedTable[$0].permission & PermissionBits.write == 0
                }
        }
        guard let id = group.firstHand, tables.groups[id].topicCount > 0 else { return false }
        let unregistered = unregisteredTopics(of: group)
        return tables.groups[id].topics.allSatisfy {
            unregistered.contains($0)
                || (tables.topics.entry(of: id, in: $0)?.permission ?? 0) & PermissionBits.write == 0
        }
    }

    /// Whether a table still stores the topic's name, for whatever reason.
    func inspectIsNamed(topic: String) -> Bool {
        topic.withBytes { tables.names.topics.lookup($0) != nil || learnedTable.topicNames.lookup($0) != nil }
    }

    /// Whether a broker of this name has topics here, and none of them are still entering the tables.
    func hasTopics(ofBroker name: String, entering: LiveID?) -> Bool {
        guard let group = name.withBytes({ shownGroup(named: $0) }) else { return false }
        if let id = group.firstHand, tables.groups[id].topicCount > 0,
            entering.map({ tables.live[$0].key.group }) != id
        {
            return true
        }
        return contributor(to: group).map { !learnedTable[$0].places.isEmpty } ?? false
    }
}
