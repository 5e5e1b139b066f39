import Basics
import FailureDetector
import ProblemCatalogue
import Remoting

/// The brokers one by one, for the status, the metrics and the history.
enum BrokerList {
    static func encode(_ id: LiveID, _ registry: borrowing BrokerRegistry, now: Instant, to json: inout JSONWriter) {
        let entry = registry.tables.live[id]
        let broker = registry.tables.identity(of: id)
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
            guard let report = registry.detector.report(.of(id)) else { return }
            if report.excludedAt != nil { json.member("aside", report.silence.map { "\($0)" }) }
            if report.state == .inDoubt { json.member("closing", true) }
            if report.leasedSince != nil { json.member("held", max(0, report.expiry.milliseconds(since: now))) }
            guard registry.detector.policy.isWatching else { return }
            json.member("state", report.state.rawValue)
            json.member("probe", report.probe.rawValue)
            if report.isUnprobed { json.member("unprobed", true) }
            json.member("portSilentMillis", registry.detector.portSilence(in: report, now: now)?.wholeMilliseconds)
        }
    }

    /// Adds the member `learned` of the node's status (29001), by cluster, broker name and id; nothing when there is none.
    static func encodeLearned(
        named name: String?, _ registry: borrowing BrokerRegistry, now: Instant, to json: inout JSONWriter
    ) {
        guard !registry.copies.isEmpty else { return }
        let chosen = registry.copies.all.filter { name == nil || $0.summary.identity.name == name }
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
    static func silent(in tables: borrowing RouteTables, now: Instant) -> [(broker: ReplicaIdentity, silence: Duration)]
    {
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

    /// See `NameServer.brokersAtOneAddress`.
    static func atOneAddress(in tables: borrowing RouteTables) -> [[(
        broker: ReplicaIdentity, connection: UInt64, overlaps: Bool
    )]] {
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
}
