import NodeReport
import ProblemCatalogue
import Remoting

/// Nodes list one address of a broker group under different ids. Those with the latest registration are right.
enum MissedElection {
    /// A node's entry for an address, and the age of its registration in milliseconds.
    private typealias Claim = (node: String, id: Int64, age: Int64)

    /// The age assumed at Apache's NameServer, which reports none: one registration period.
    private static let assumedAge: Int64 = 30_000
    /// A divergence is noticed within so many milliseconds of the registration that causes it.
    private static let noticing: Int64 = 3_000

    /// Replaces the differences that follow from a missed election. They would blame the nodes that are up to date.
    static func explain(_ differences: [ClusterDifference], _ readings: [NodeReading]) -> [ClusterDifference] {
        func mayFollow(_ one: ClusterDifference) -> Bool {
            [.missing, .late, .duplicateID, .content].contains(one.kind) && one.topics.isEmpty
                && ![.contested, .contestedSlave].contains(one.statement?.problem)
        }
        let contested = differences.filter { [.contested, .contestedSlave].contains($0.statement?.problem) }.compactMap(
            \.broker)
        let groups = Set(differences.filter(mayFollow).compactMap(\.broker)).subtracting(contested)
        if groups.isEmpty { return differences }
        var missed: [String: ClusterDifference] = [:]
        for (group, addresses) in claims(in: groups, readings) {
            missed[group] = addresses.compactMap { difference(group, $0.key, $0.value) }.min {
                ($0.subject, $0.text) < ($1.subject, $1.text)
            }
        }
        var rest: [ClusterDifference] = []
        for one in differences {
            guard mayFollow(one), let group = one.broker, let election = missed[group] else {
                rest.append(one)
                continue
            }
            missed[group]?.sinceMillis = [election.sinceMillis, one.sinceMillis].compactMap { $0 }.min()
            if one.isReportedByNodes { missed[group]?.isReportedByNodes = true }
        }
        return (rest + missed.values).sorted { $0.key < $1.key }
    }

    /// By group and address. A node that was not asked is known from the divergences of its peers.
    private static func claims(in groups: Set<String>, _ readings: [NodeReading]) -> [String: [String: [Claim]]] {
        var claims: [String: [String: [Claim]]] = [:]
        func add(_ group: String, _ address: String, _ claim: Claim) {
            if groups.contains(group) { claims[group, default: [:]][address, default: []].append(claim) }
        }
        let asked = readings.names
        for node in readings where node.isUp {
            for broker in node.status?.brokers ?? [] {
                add(broker.name, broker.address, (node.name, broker.id, broker.registrationAgeMillis))
            }
            for (name, group) in node.status == nil ? node.groups ?? [:] : [:] {
                for (id, address) in group.brokerAddrs { add(name, address, (node.name, id, assumedAge)) }
            }
            for one in node.gossip?.divergences ?? []
            where one.isReported && one.namesPeersEntry && !asked.contains(one.peer) {
                guard let group = one.broker, let address = one.address, let id = one.id else { continue }
                add(group, address, (one.peer, id, (one.sinceMillis ?? 0) + noticing))
            }
        }
        return claims
    }

    private static func difference(_ group: String, _ address: String, _ claims: [Claim]) -> ClusterDifference? {
        // With equal ages, the majority is right.
        guard
            let latest = ClusterComparison.sides(claims, by: { $0.id }).flatMap(\.members).min(by: { $0.age < $1.age })
        else { return nil }
        let here = distinct(claims.filter { $0.id == latest.id }.map(\.node))
        let there = distinct(claims.map(\.node)).filter { !here.contains($0) }
        if there.isEmpty { return nil }
        let subject = "\(group):\(latest.id)"
        return ClusterDifference(
            .duplicateID, subject, broker: group, here: here, there: there,
            Statement(.missedElection, subject, [.address: address]))
    }
}
