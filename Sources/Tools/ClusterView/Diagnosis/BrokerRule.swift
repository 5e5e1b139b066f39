import NodeReport
import ProblemCatalogue

/// Decides the state of one broker, and of its links, from its sightings.
struct BrokerRule {
    /// Nodes notice one shutdown or crash within so many milliseconds of each other.
    private static let simultaneous: Int64 = 15_000
    /// Apache's NameServer removes a silent broker at most so many milliseconds after its timeout.
    private static let apacheScan: Int64 = 10_000

    let key: ReplicaKey
    let sightings: [Sighting]
    /// The nodes that have answered.
    let readings: [NodeReading]
    /// The sightings that show that the broker runs. One of them outweighs any number of nodes that receive nothing.
    let witnesses: [Sighting]

    init(_ key: ReplicaKey, _ sightings: [Sighting], _ readings: [NodeReading]) {
        (self.key, self.sightings, self.readings) = (key, sightings, readings)
        let onTime = sightings.filter { one in
            one.isOnTime && !sightings.contains { $0.kind == .unregistered && $0.isAt(one.address) && $0.age < one.age }
        }
        // Apache's NameServer lists a dead broker until its timeout, so its list proves nothing before that.
        let isListProof = sightings.allSatisfy { $0.kind == .listed || $0.age > $0.timeout + Self.apacheScan }
        witnesses = onTime.isEmpty && isListProof ? sightings.filter { $0.kind == .listed } : onTime
    }

    var contests: [NodeStatus.Contest] { readings.compactMap { $0.contest(over: key) } }

    // MARK: The broker

    /// The first rule that applies wins.
    ///
    /// - Parameters:
    ///   - siblings: the witnesses of the group's other ids.
    ///   - hasBlindSpot: see `NodeStates`.
    func state(siblings: @autoclosure () -> [Sighting], hasBlindSpot: Bool) -> PartState {
        if !contests.isEmpty { return .contested }
        if witnesses.contains(where: { !$0.isAt(witnesses[0].address) }) { return .undecided }
        if !witnesses.isEmpty { return portSilence != nil ? .portSilent : hasRivalJustLeft ? .undecided : .running }
        let siblings = siblings()
        let own = sightings.filter { one in !siblings.contains { $0.address != nil && $0.address == one.address } }
        if own.isEmpty, !sightings.isEmpty { return .reassigned }
        let newest = own.filter { $0.kind != .listed }.map(\.age).min() ?? 0
        let latest = own.filter { $0.age <= newest + Self.simultaneous }.map(\.kind)
        if latest.contains(.unregistered) { return isDrained ? .drainedAndStopped : .stopped }
        if own.isEmpty, isStoppedAsPlanned { return .drainedAndStopped }
        if own.contains(where: \.isRemoved), own.contains(where: \.mayOnlyLackItsPort) { return .undecided }
        if latest.contains(.dropped), !latest.contains(.listed) { return .gone }
        let isOverdue =
            own.isEmpty
            ? !mayBeOnItsWay(siblings) : own.allSatisfy(\.isOverdue) || own.contains { $0.kind == .excluded }
        return !isOverdue ? .undecided : hasBlindSpot ? .outOfSight : .silent
    }

    /// For how long its port has answered none of the witnesses that probe it; nil if it answers, or never has.
    var portSilence: Int64? {
        let probing = witnesses.compactMap(\.entry).filter(\.isProbingEnabled)
        // A node that has just begun to probe the port has no answer, and reports no silence yet.
        let isAnswered = probing.contains { $0.probe != .noAnswer && $0.unprobed != true && $0.portSilentMillis == nil }
        return isAnswered ? nil : probing.compactMap(\.portSilentMillis).min()
    }

    /// Whether another address with its name and id has left since its last registration. That may have taken the id out of the
    /// routes until its next one.
    private var hasRivalJustLeft: Bool {
        let registration = witnesses.map { $0.entry?.registrationAgeMillis ?? $0.age }.reduce(Waits.settlingMillis, min)
        return sightings.contains { $0.isRemoved && !$0.isAt(witnesses[0].address) && $0.age < registration }
    }

    private var isDrained: Bool { readings.contains { $0.status?.drain(of: key.name) != nil } }

    /// A node remembers this longer than the event of the unregistration.
    private var isStoppedAsPlanned: Bool {
        key.id == 0
            && readings.contains {
                $0.status?.masterless?.contains { $0.name == key.name && $0.isPlanned == true } == true
            }
    }

    /// Whether all nodes, or the group's other brokers, have only just started.
    private func mayBeOnItsWay(_ siblings: [Sighting]) -> Bool {
        readings.allSatisfy(\.hasJustStarted)
            || !siblings.isEmpty && siblings.allSatisfy { $0.returned ?? .max < Waits.settlingMillis }
    }

    // MARK: Its links

    /// By node. It is empty unless the broker has a witness. Of a contested broker's addresses, the worst link counts.
    var links: [String: PartState] {
        let byAddress = grouped(witnesses) { $0.address ?? "" }
        guard byAddress.count == 1 || !byAddress.isEmpty && !contests.isEmpty else { return [:] }
        var links: [String: PartState] = [:]
        for node in readings {
            let states = byAddress.map { link(to: node, $0) }
            links[node.name] = [.cut, .refused, .awaited, .undecided].first(where: states.contains) ?? .ok
        }
        return links
    }

    private func link(to node: NodeReading, _ witnesses: [Sighting]) -> PartState {
        guard let newest = witnesses.min(by: { $0.age < $1.age }) else { return .undecided }
        let own = sightings.first { $0.node == node.name && $0.isAt(newest.address) }
        if own?.kind == .listed || witnesses.contains(where: { $0.node == node.name }) { return .ok }
        let slack = newest.slack
        var silence = own?.age ?? node.status?.uptimeMillis ?? .max
        if let own, !own.isRemoved {
            if !own.isLate { return .undecided }
        } else if let (departure, ago) = node.lastEvent(of: key, ReplicaWords.departures) {
            if [.refused, .conflict].contains(departure.kind) { return .refused }
            if own == nil, departure.kind == .connectionClosed { silence = ago }
        } else if own == nil, !node.reportsNoBrokers {
            // A node ignores the light heartbeats of a broker that has not registered with it.
            let registration = min(
                Waits.settlingMillis, (newest.entry?.registrationAgeMillis ?? Waits.settlingMillis) + slack)
            let due = max(newest.lateAfter, Lateness.assumed(timeout: newest.timeout))
            if silence <= max(due + due / 5, registration) { return .awaited }
        }
        let isBack = witnesses.contains { $0.returned ?? .max > slack }
        return isBack && silence - newest.age > slack ? .cut : .undecided
    }
}

extension NodeReading {
    /// Whether the node itself has stopped waiting for its first registration.
    fileprivate var reportsNoBrokers: Bool { status?.warnings?.contains { $0.problem == .noBrokers } == true }
}
