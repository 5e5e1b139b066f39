// What an oracle cannot know decides a NameServer's own clock or disk: the instant at which a silent broker goes, whether the end of a
// connection was its broker's. So it keeps every state that is possible, drops those that an answer contradicts, and complains when
// none is left. What must stand in an answer is what all of them say, and what may is what one of them says.

import Basics

/// A broker whose timeout is over, or whose connection has ended.
package struct SilentBroker: Hashable, Sendable {
    /// Its name.
    package var name: String
    /// The cluster that it registered under.
    package var cluster: String
    /// The address that it registered.
    package var address: String
    /// The timeout that it registered.
    package var timeout: Duration
}

/// Everything that one node may hold of one broker name.
struct PossibleGroups {
    private(set) var all = [BrokerGroup()] { didSet { settled = nil } }
    /// Until when time brings no other states, and who is silent in some of them: to save work.
    private var settled: (until: Instant, silent: [(broker: SilentBroker, due: Instant)])?
    /// More states than are worth telling apart.
    private(set) var isLost = false
    /// Large registrations that come into force bit by bit.
    var registrationsUnderWay = 0
    let name: String

    static let limit = 64

    /// Nothing can be said of it at the moment.
    var isUnknown: Bool { isLost || registrationsUnderWay > 0 }

    init(_ name: String) { self.name = name }

    /// Something happened, whichever is the true state.
    mutating func change(_ body: (inout BrokerGroup) -> Void) {
        for place in all.indices { body(&all[place]) }
        if all.count > 1 { tidy() }
    }

    /// Something may have happened.
    mutating func mayChange(_ body: (inout BrokerGroup) -> Void) {
        all += all.map { group in
            var changed = group
            body(&changed)
            return changed
        }
        tidy()
    }

    /// It may be as it is, or as it was.
    mutating func mayBe(_ other: PossibleGroups) {
        all += other.all
        tidy()
    }

    /// Each state goes on as any of several.
    mutating func branch(_ body: (BrokerGroup) -> [BrokerGroup]) {
        all = all.flatMap(body)
        tidy()
    }

    /// These are left.
    mutating func replace(_ groups: [BrokerGroup]) {
        all = groups
        if all.count > 1 { tidy() }
    }

    /// An answer showed something: drops the states that say otherwise. False, and no change, when all of them do.
    mutating func learn(_ agrees: (BrokerGroup) -> Bool) -> Bool {
        if isUnknown { return true }
        if all.count == 1 { return agrees(all[0]) }
        let left = all.filter(agrees)
        if !left.isEmpty, left.count < all.count { all = left }
        return !left.isEmpty
    }

    private mutating func tidy() {
        var different: [BrokerGroup] = []
        for group in all where !different.contains(group) { different.append(group) }
        if different.count > PossibleGroups.limit { isLost = true }
        all = Array(different.prefix(PossibleGroups.limit))
    }

    // MARK: Time

    /// Brings the states up to the moment: who is silent for too long has gone, or may have.
    mutating func settle(at now: Instant, _ pauses: [ClosedRange<Instant>], _ patience: (SilentBroker) -> Duration) {
        if settled == nil, !survey(at: now, pauses) { return letGo(at: now, pauses, patience) }
        guard let (until, silent) = settled else { return }
        if now > until || silent.contains(where: { now > $0.due && now > $0.due + patience($0.broker) }) {
            letGo(at: now, pauses, patience)
        }
    }

    /// Finds `settled`; true when nobody is silent.
    @discardableResult private mutating func survey(at now: Instant, _ pauses: [ClosedRange<Instant>]) -> Bool {
        var until = Instant.distantFuture
        var silent: [(broker: SilentBroker, due: Instant)] = []
        for state in all.indices {
            for (place, entry) in all[state].live {
                if entry.mayHaveGone(by: now, pauses) {
                    silent.append(
                        (
                            SilentBroker(
                                name: name, cluster: place.cluster, address: place.address, timeout: entry.timeout),
                            entry.due
                        ))
                }
                let expiry = entry.sentAt(pauses) + entry.timeout
                if now <= expiry { until = min(until, expiry) }
            }
            for broker in all[state].expired.values { until = min(until, broker.until) }
        }
        settled = (until, silent)
        return silent.isEmpty
    }

    private mutating func letGo(
        at now: Instant, _ pauses: [ClosedRange<Instant>], _ patience: (SilentBroker) -> Duration
    ) {
        defer { survey(at: now, pauses) }
        let name = name
        branch { group in
            var group = group
            group.expired = group.expired.filter { now <= $0.value.until }
            let silent = group.live.filter { $0.value.mayHaveGone(by: now, pauses) }.sorted { $0.key < $1.key }
            return silent.reduce([group]) { groups, broker in
                let (place, entry) = broker
                let question = SilentBroker(
                    name: name, cluster: place.cluster, address: place.address, timeout: entry.timeout)
                let mayStay = now <= entry.due + patience(question)
                let mayExpire = now > entry.sentAt(pauses) + entry.timeout
                // Only a short timeout makes an expiry differ from a death.
                let mayDie = entry.leavesBy != nil && (!mayExpire || entry.revivalWindow != nil)
                return groups.flatMap { group in
                    var next = mayStay ? [group] : []
                    var (expired, dead) = (group, group)
                    if mayExpire {
                        expired.expire(place, at: now)
                        next.append(expired)
                    }
                    if mayDie {
                        dead.remove(place)
                        next.append(dead)
                    }
                    return next
                }
            }
        }
    }
}

extension LiveBroker {
    /// protocol.md 4.2: strictly later than the last sign of life and the timeout.
    func mayHaveGone(by now: Instant, _ pauses: [ClosedRange<Instant>]) -> Bool {
        now > sentAt(pauses) + timeout || leavesBy != nil
    }

    /// The earliest time that the last heartbeat counts from: one that was read after a pause may be as old as the pause.
    func sentAt(_ pauses: [ClosedRange<Instant>]) -> Instant {
        pauses.first { $0.contains(heardAt) }?.lowerBound ?? heardAt
    }

    func mayBeExcludedEarly(by now: Instant) -> Bool { now >= excludableAt ?? .distantFuture }

    /// By when it has gone from a node without patience.
    var due: Instant { leavesBy ?? heardAt + timeout }
}
