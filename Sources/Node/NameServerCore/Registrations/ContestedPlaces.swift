import Basics
import NodeReport
import Remoting

// Detects two brokers that claim one "place" (name and id), as with a copied broker.conf or one name in two clusters. As in
// RocketMQ, the last one to register gets the place, so clients are sent to each in turn. This file only reports that.
//
//     A registers, then B     B has the place. A has moved to B's address, or B has taken over A's role: nothing more comes
//                             from A under this id
//     A again, then B again   both run: the place is contested. This is logged once, and shown until only one is left
//
// Where B has the newer stateVersion, A's registrations are turned down instead; the second one shows that both run.

/// A place in a broker group that more than one replica claims, or may claim.
private struct ContestedPlace {
    struct Rival {
        var replica: ReplicaIdentity
        /// For a rejected replica, which has no live entry: when its claim ends unless it registers again, and its connection.
        /// Nil for a replica that has an entry.
        var turnedDown: (until: Instant, connection: UInt64)?
    }

    /// How many rivals of one place are kept. More would add nothing to the report.
    static let rivalLimit = 8

    /// The claimants other than the current holder, the newest last.
    var rivals: [Rival] = []
    var since: Instant
    /// How often a rival has registered again or was rejected.
    var returns = 0
    /// How many claimants the log has named; 0 before it is proven that there are several.
    var told = 0

    /// One return may be a delayed registration of a process that has been replaced. Only a second shows that both run.
    var isProven: Bool { returns >= 2 }

    /// Returns whether the replica was a rival.
    mutating func remove(_ replica: ReplicaIdentity) -> Bool {
        let count = rivals.count
        rivals.removeAll { $0.replica == replica }
        return rivals.count < count
    }

    mutating func add(_ rival: Rival) {
        if rivals.count >= Self.rivalLimit { rivals.removeFirst() }
        rivals.append(rival)
    }
}

/// A broker name and id.
struct ReplicaPlace: Hashable, Comparable, CustomStringConvertible {
    var name: String
    var id: Int64

    init(_ replica: ReplicaIdentity) { (name, id) = (replica.name, replica.id) }

    static func < (left: ReplicaPlace, right: ReplicaPlace) -> Bool { (left.name, left.id) < (right.name, right.id) }

    var description: String { "\(name):\(id)" }
}

/// The places that several replicas claim, or may claim. Usually there are none.
struct ContestedPlaces {
    private var places: [ReplicaPlace: ContestedPlace] = [:]

    /// The places that are known to be contested, sorted.
    var proven: [ReplicaPlace] { places.filter { $0.value.told > 0 }.keys.sorted() }

    /// A registration was accepted and has its place.
    ///
    /// - Parameter former: who had the place before; nil for nobody, or the replica itself.
    mutating func claim(
        _ replica: ReplicaIdentity, from former: ReplicaSlot?, _ group: GroupID, _ arrival: Arrival,
        _ tables: borrowing RouteTables
    ) {
        if former == nil, places.isEmpty { return }
        let place = ReplicaPlace(replica)
        var contest = places[place] ?? ContestedPlace(since: arrival.now)
        if contest.remove(replica) { contest.returns += 1 }
        if let former, let live = tables.live(of: former, in: group) {
            contest.add(.init(replica: tables.identity(of: live)))
        }
        places[place] = contest
    }

    /// A registration was turned down, since another replica has the place with a newer stateVersion.
    mutating func turnDown(_ request: RegistrationRequest, _ arrival: Arrival, _ limits: NameServerLimits) {
        let replica = request.identity
        var contest = places[ReplicaPlace(replica)] ?? ContestedPlace(since: arrival.now)
        _ = contest.remove(replica)
        contest.returns += 1
        // A short timeout does not make a broker register more often, and its light heartbeats are ignored without an entry.
        let timeout = max(request.timeout(limits), limits.brokerTimeout.wholeNanoseconds)
        let until = arrival.now.advanced(byNanoseconds: timeout)
        contest.add(.init(replica: replica, turnedDown: (until, arrival.connection)))
        places[ReplicaPlace(replica)] = contest
    }

    /// Whether the log has named the replica as one of several that claim its place.
    func isKnownRival(_ replica: ReplicaIdentity) -> Bool {
        guard let contest = places[ReplicaPlace(replica)], contest.told > 0 else { return false }
        return contest.rivals.contains { $0.replica == replica }
    }

    /// Forgets rivals that no longer claim their place, and logs the contests that have begun or ended.
    ///
    /// - Parameter closed: a connection that has just ended.
    mutating func settle(
        closed: UInt64? = nil, _ arrival: Arrival, _ tables: borrowing RouteTables, _ events: inout EventLog,
        _ directives: inout [Directive]
    ) {
        if places.isEmpty { return }
        for place in places.keys.sorted() {
            guard var contest = places[place] else { continue }
            contest.rivals.removeAll { !isClaiming($0, place, closed: closed, now: arrival.now, tables) }
            let holder = holder(of: place, tables)
            let claimants = contest.rivals.map(\.replica) + (holder.map { [$0] } ?? [])
            guard claimants.count > 1 else {
                places[place] = nil
                if contest.told > 0 {
                    reportEnd(of: place, contest, stays: claimants.first, arrival, &events, &directives)
                }
                continue
            }
            if contest.isProven, claimants.count > contest.told {
                contest.told = claimants.count
                report(place, claimants, contest, arrival, &events, &directives)
            }
            places[place] = contest
        }
    }

    private func isClaiming(
        _ rival: ContestedPlace.Rival, _ place: ReplicaPlace, closed: UInt64?, now: Instant,
        _ tables: borrowing RouteTables
    ) -> Bool {
        if let live = tables.live(of: rival.replica) { return tables.live[live].registered.brokerID == place.id }
        return rival.turnedDown.map { $0.until >= now && $0.connection != closed } ?? false
    }

    private func holder(of place: ReplicaPlace, _ tables: borrowing RouteTables) -> ReplicaIdentity? {
        guard let group = place.name.withBytes({ tables.group(named: $0) }),
            let slot = tables.groups[group].slot(place.id)
        else { return nil }
        return ReplicaIdentity(
            cluster: tables.names.clusters.text(of: slot.cluster), name: place.name, id: place.id,
            address: tables.names.addresses.text(of: slot.address))
    }

    private func report(
        _ place: ReplicaPlace, _ claimants: [ReplicaIdentity], _ contest: ContestedPlace, _ arrival: Arrival,
        _ events: inout EventLog, _ directives: inout [Directive]
    ) {
        let isDecided = contest.rivals.allSatisfy { $0.turnedDown != nil }
        let isOneCluster = Set(claimants.map(\.cluster)).count == 1
        let places = claimants.map { $0.address + (isOneCluster ? "" : " (cluster \($0.cluster))") }
        events.note(
            .contested, claimants.last,
            .contested(addresses: claimants.map(\.address).joined(separator: ", "), isDecided: isDecided),
            "\(place) is claimed by \(claimants.count) brokers, at \(places.joined(separator: " and at ")): clients are sent to "
                + (isDecided ? "the last one, whose stateVersion is newer" : "the one that registered last")
                + ". Give each a unique brokerName or brokerId", arrival, &directives)
    }

    private func reportEnd(
        of place: ReplicaPlace, _ contest: ContestedPlace, stays: ReplicaIdentity?, _ arrival: Arrival,
        _ events: inout EventLog, _ directives: inout [Directive]
    ) {
        let time = arrival.now.milliseconds(since: contest.since)
        let who = stays.map { "only by the broker at \($0.address)" } ?? "by no broker any more"
        events.note(
            .uncontested, stays, .uncontested(place: "\(place)", holder: stays?.address, afterMillis: time),
            "\(place) is claimed \(who), after \(secondsText(milliseconds: time))", arrival,
            &directives)
    }

    /// How many places are known to be claimed by several replicas.
    var count: Int { places.values.count { $0.told > 0 } }

    /// Those places, sorted, with the claimants' addresses. The holder comes last.
    func reports(now: Instant, _ tables: borrowing RouteTables) -> [NodeStatus.Contest] {
        places.filter { $0.value.told > 0 }.sorted { $0.key < $1.key }.map { place, contest in
            NodeStatus.Contest(
                name: place.name, id: place.id, sinceMillis: now.milliseconds(since: contest.since),
                addresses: contest.rivals.map(\.replica.address)
                    + (holder(of: place, tables).map { [$0.address] } ?? []))
        }
    }

    /// Adds the member `contested`, if there are any such places.
    func encode(named name: String?, now: Instant, _ tables: borrowing RouteTables, to json: inout JSONWriter) {
        json.member("contested", unlessEmpty: reports(now: now, tables).filter { name == nil || $0.name == name })
    }

    var isEmpty: Bool { places.isEmpty }
}
