import NodeReport
import ProblemCatalogue

extension ClusterJudgement {
    private typealias Value = (node: String, setting: NodeStatus.Setting)

    /// The values that can be compared with each other. Another release may have other defaults, or write a value differently.
    private struct Scope: Hashable {
        var key: String
        var software: String
        var keyID: String?
    }

    /// The settings that a gossip misfit is about. Its own line reports them.
    private static let misfitKeys: [Problem: [String]] = [
        .otherLabel: ["gossip.label", "cluster.name"], .otherKey: ["gossip.preSharedKeys"],
        .nodeMisfit: ["gossip.preSharedKeys", "gossip.insecure"],
        .otherTimings: ["timings.heartbeat", "timings.scan", "timings.expiry", "gossip.period"],
    ]

    /// One finding for each setting in which two nodes have differed for over a minute.
    ///
    /// They are no `ClusterDifference`, because `hearsay diff` must pass while a change goes from node to node.
    static func differingSettings(_ readings: [NodeReading], besides misfits: [ClusterFinding]) -> [ClusterFinding] {
        var scopes: [Scope: [Value]] = [:]
        for reading in readings where reading.isUp {
            guard let status = reading.status else { continue }
            for setting in status.settings ?? [] {
                let scope = Scope(key: setting.key, software: status.software, keyID: setting.keyID)
                scopes[scope, default: []].append((reading.name, setting))
            }
        }
        let findings = scopes.values.compactMap(difference)
        var reported = misfits.flatMap { misfitKeys[$0.problem] ?? [] }
        // Unless it is set, this limit follows the expiry.
        if reported.contains("timings.expiry"), findings.contains(where: { $0.subject == "timings.expiry" }) {
            reported.append("limits.idleConnection")
        }
        return findings.filter { !reported.contains($0.subject) }
    }

    private static func difference(_ values: [Value]) -> ClusterFinding? {
        let sides = ClusterComparison.sides(values) { $0.setting.value }
        // Two sides have differed for as long as both have had their values.
        let ages = sides.compactMap { $0.members.map(\.setting.sinceMillis).max() }.sorted(by: >)
        guard ages.count > 1, ages[1] > Waits.settingChangeMillis else { return nil }
        let odd = sides.dropFirst()
        var statement = Statement(
            .settingDiffers, values[0].setting.key,
            [.nodes: odd.flatMap(\.members).map(\.node).listed, .others: sides[0].members.map(\.node).listed])
        if values.allSatisfy({ $0.setting.isSecret != true }) {
            statement.values[.theirs] = odd.map(\.value).joined(separator: " / ")
            statement.values[.ours] = sides[0].value
        }
        return ClusterFinding(statement, since: ages[1])
    }
}
