import NodeReport
import ProblemCatalogue
import Remoting

/// Decides the state of one broker, and of its links, from its sightings. A broker is a name, an id and an address.
struct BrokerRule {
    /// Nodes notice one shutdown or crash within so many milliseconds of each other.
    static let simultaneous: Int64 = 15_000
    /// Apache's NameServer removes a silent broker at most so many milliseconds after its timeout.
    private static let apacheScan: Int64 = 10_000

    let key: ReplicaKey
    /// Nil if no node knows it.
    let address: String?
    let sightings: [Sighting]
    /// The nodes that have answered.
    let readings: [NodeReading]
    /// The sightings that show that the broker runs. One of them outweighs any number of nodes that receive nothing.
    let witnesses: [Sighting]

    /// - Parameter all: the sightings of its name and id, at any address.
    init(_ key: ReplicaKey, at address: String?, _ all: [Sighting], _ readings: [NodeReading]) {
        let sightings = all.filter { $0.isAt(address) }
        (self.key, self.address, self.sightings, self.readings) = (key, address, sightings, readings)
        let onTime = sightings.filter { one in
            one.isOnTime && !sightings.contains { $0.kind == .unregistered && $0.age < one.age }
        }
        // Apache's NameServer lists a dead broker until its timeout, so its list proves nothing before that.
        let isListProof = all.allSatisfy { $0.kind == .listed || $0.age > $0.timeout + Self.apacheScan }
        witnesses = onTime.isEmpty && isListProof ? sightings.filter { $0.kind == .listed } : onTime
    }

    /// One rule for each address that has had this name and id; at least one.
    static func all(_ key: ReplicaKey, _ sightings: [Sighting], _ readings: [NodeReading]) -> [BrokerRule] {
        let addresses: [String?] = Set(sightings.compactMap(\.address)).sorted()
        return (addresses.isEmpty ? [nil] : addresses).map { BrokerRule(key, at: $0, sightings, readings) }
    }

    /// Of the brokers with one name and id, the one with the lowest rank holds the id.
    func rank(in group: [BrokerRule]) -> (Int, Int, Int64, Int) {
        let age = sightings.filter { $0.kind != .listed }.map(\.age).min() ?? .max
        return (-witnesses.count, hasOtherID(in: group) ? 2 : isReplaced ? 1 : 0, age, -sightings.count)
    }

    private var isReplaced: Bool { sightings.contains(where: \.isReplaced) }

    private func hasOtherID(in group: [BrokerRule]) -> Bool {
        address != nil && group.contains { $0.key != key && $0.address == address && !$0.witnesses.isEmpty }
    }

    var contests: [NodeStatus.Contest] { readings.compactMap { $0.contest(over: key) } }

    /// The nodes that refuse its registrations.
    var refusals: [FindingReport] {
        readings.compactMap { node in
            node.refusal(of: key, at: address).map { FindingReport(node: node.name, finding: $0) }
        }
    }

    // MARK: The broker

    /// The first rule that applies wins.
    ///
    /// - Parameters:
    ///   - group: the rules of all brokers with its name.
    ///   - isHolder: see `rank`.
    ///   - hasBlindSpot: see `NodeStates`.
    func state(in group: [BrokerRule], isHolder: Bool, hasBlindSpot: Bool) -> PartState {
        if !contests.isEmpty { return .contested }
        if !witnesses.isEmpty { return portSilence != nil ? .portSilent : hasRival(in: group) ? .undecided : .running }
        if hasOtherID(in: group) || !isHolder && !isReplaced { return .reassigned }
        if !refusals.isEmpty { return .refused }
        let newest = sightings.filter { $0.kind != .listed }.map(\.age).min() ?? 0
        let latest = sightings.filter { $0.age <= newest + Self.simultaneous }.map(\.kind)
        if latest.contains(.unregistered) { return isDrained ? .drainedAndStopped : .stopped }
        if sightings.isEmpty, isStoppedAsPlanned { return .drainedAndStopped }
        if sightings.contains(where: \.isRemoved), sightings.contains(where: \.mayOnlyLackItsPort) { return .undecided }
        if latest.contains(.dropped), !latest.contains(.listed) { return .gone }
        let isOverdue =
            sightings.isEmpty
            ? !mayBeOnItsWay(group.flatMap(\.witnesses))
            : sightings.allSatisfy(\.isOverdue) || sightings.contains { $0.kind == .excluded }
        return !isOverdue ? .undecided : hasBlindSpot ? .outOfSight : .silent
    }

    /// For how long its port has answered none of the witnesses that probe it; nil if it answers, or never has.
    var portSilence: Int64? {
        let probing = witnesses.compactMap(\.entry).filter(\.isProbingEnabled)
        // A node that has just begun to probe the port has no answer, and reports no silence yet.
        let isAnswered = probing.contains { $0.probe != .noAnswer && $0.unprobed != true && $0.portSilentMillis == nil }
        return isAnswered ? nil : probing.compactMap(\.portSilentMillis).min()
    }

    /// Whether another address with its name and id is on time at one of its witnesses, or has left since its last registration.
    /// Either may have taken the id's place in the routes until its next registration.
    private func hasRival(in group: [BrokerRule]) -> Bool {
        let registration = witnesses.map { $0.entry?.registrationAgeMillis ?? $0.age }.reduce(Waits.settlingMillis, min)
        return group.filter { $0.key == key && $0.address != address }.contains { rival in
            rival.witnesses.contains { witnesses.map(\.node).contains($0.node) }
                || rival.sightings.contains { $0.isRemoved && $0.address != nil && $0.age < registration }
        }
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
        // A master that was handed over has no sighting, but the nodes report its silence.
        if key.id == 0, readings.contains(where: { [.excluded, .autoDrained].contains($0.obstacle(of: key.name)) }) {
            return false
        }
        return readings.allSatisfy(\.hasJustStarted)
            || !siblings.isEmpty && siblings.allSatisfy { $0.returned ?? .max < Waits.settlingMillis }
    }

    // MARK: Its links

    /// By node. It is empty unless the broker has a witness.
    var links: [String: PartState] {
        guard let newest = witnesses.min(by: { $0.age < $1.age }) else { return [:] }
        return Dictionary(readings.map { ($0.name, link(to: $0, newest)) }) { $1 }
    }

    private func link(to node: NodeReading, _ newest: Sighting) -> PartState {
        let own = sightings.first { $0.node == node.name }
        if own?.kind == .listed || witnesses.contains(where: { $0.node == node.name }) { return .ok }
        if node.refusal(of: key, at: address) != nil { return .refused }
        // Apache's NameServer lists only one address for an id, although it may receive several.
        if node.status == nil, node.groups?[key.name]?.brokerAddrs[key.id] != nil { return .undecided }
        let slack = newest.slack
        var silence = own?.age ?? node.status?.uptimeMillis ?? .max
        if let own, !own.isRemoved {
            if !own.isLate { return .undecided }
        } else if let (departure, ago) = node.lastEvent(of: key, at: address, ReplicaWords.departures) {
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
    /// The brokers whose registrations the node refuses. The subject of each is `name:id`.
    var refusals: [NodeFinding] { status?.openFindings.items.filter { $0.problem.kind == .refusedBroker } ?? [] }

    /// - Parameter address: the advertised one; nil for any.
    func refusal(of key: ReplicaKey, at address: String?) -> NodeFinding? {
        refusals.first { $0.subject == "\(key)" && (address == nil || $0.head.values[.address] ?? address == address) }
    }

    /// Whether the node itself has stopped waiting for its first registration.
    fileprivate var reportsNoBrokers: Bool { status?.warnings?.contains { $0.problem == .noBrokers } == true }
}
