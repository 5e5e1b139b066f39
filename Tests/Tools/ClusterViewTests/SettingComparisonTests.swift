import ProblemCatalogue
import Testing

@testable import ClusterView
@testable import NodeReport

/// Which settings `hearsay status` reports as different.
@Suite struct SettingComparisonTests {
    private typealias Setting = NodeStatus.Setting

    private static func node(
        _ number: Int, _ settings: [Setting], for seconds: Int64 = 3_600, release: String = "hearsay test",
        gossip: String? = nil
    ) -> NodeReading {
        var reading = ours(number, [broker("a", 0, age: 400)], gossip: gossip)
        reading.status?.software = release
        reading.status?.settings = settings.map {
            var setting = $0
            setting.sinceMillis = seconds * 1_000
            return setting
        }
        return reading
    }

    private static func limit(_ value: Int) -> [Setting] { [Setting(key: "limits.topics", value: "\(value)")] }

    private static func accounts(_ digest: String, key: String?) -> [Setting] {
        [Setting(secret: "access.accountsFile", digest: digest, keyID: key)]
    }

    private static let cases: [(name: String, readings: [NodeReading], lines: [String])] = [
        ("equal", [node(1, limit(1)), node(2, limit(1))], []),
        ("for a minute", [node(1, limit(1)), node(2, limit(2), for: 60)], []),
        (
            "for longer", [node(1, limit(1)), node(2, limit(2), for: 61), node(3, limit(1))],
            ["ns-2 differs from ns-1 and ns-3 in the setting limits.topics: 2 instead of 1"]
        ),
        (
            "a change that goes on too slowly",
            [node(1, limit(2), for: 61), node(2, limit(2), for: 5), node(3, limit(1))],
            ["ns-3 differs from ns-1 and ns-2 in the setting limits.topics: 1 instead of 2"]
        ),
        (
            "three values", [node(1, limit(1)), node(2, limit(2)), node(3, limit(3), for: 5)],
            ["ns-2 and ns-3 differ from ns-1 in the setting limits.topics: 2 / 3 instead of 1"]
        ),
        ("another release", [node(1, limit(1)), node(2, limit(2), release: "hearsay later")], []),
        (
            "two nodes of one release", [node(1, limit(1), release: "old"), node(2, limit(2)), node(3, limit(3))],
            ["ns-3 differs from ns-2 in the setting limits.topics: 3 instead of 2"]
        ),
        (
            "nodes that list no settings",
            [node(1, limit(1)), ours(2, [broker("a", 0, age: 400)]), apache(3, [("a", 0, "127.0.0.1:10911", "C")])], []
        ),
        (
            "a secret", [node(1, accounts("11", key: "k")), node(2, accounts("22", key: "k"))],
            ["ns-2 differs from ns-1 in the setting access.accountsFile"]
        ),
        ("digests of different keys", [node(1, accounts("11", key: "k")), node(2, accounts("22", key: "l"))], []),
    ]

    @Test(arguments: cases.indices) func aDifferenceIsAWarningThatOnlyStrictFailsOn(_ index: Int) {
        let (name, readings, lines) = Self.cases[index]
        let model = ClusterModel(cluster: "demo", readings: readings)
        let status = ClusterStatus(model)
        #expect(model.findings.map(\.text) == lines && model.findings.allSatisfy { $0.level == .warning }, "\(name)")
        #expect(
            status.conclusion.exitStatus == 0 && status.strictConclusion.exitStatus == (lines.isEmpty ? 0 : 1),
            "\(name)")
        #expect(ClusterComparison.differences(readings).isEmpty, "\(name)")
    }

    @Test(arguments: [
        (Problem.otherLabel, ["cluster.name", "gossip.label"]), (.otherKey, ["gossip.preSharedKeys"]),
        (.otherTimings, ["timings.expiry", "limits.idleConnection", "gossip.period"]),
    ])
    func aMisfitGetsNoSecondLine(_ problem: Problem, keys: [String]) {
        let readings = [1, 2].map { number in
            let parameters = #"{"problem":"\#(problem.rawValue)","subject":"ns-\#(3 - number)","node":"ns-\#(number)"}"#
            let divergence = #"{"kind":"configuration","peer":"ns-\#(3 - number)","parameters":\#(parameters)}"#
            return Self.node(
                number, (keys + ["log.level"]).map { Setting(key: $0, value: "\(number)") },
                gossip: #"{"mode":"protect","divergences":[\#(divergence)]}"#)
        }
        let findings = ClusterModel(cluster: "demo", readings: readings).findings
        #expect(findings.contains { $0.problem == problem })
        #expect(findings.filter { $0.kind == .settingDiffers }.map(\.subject) == ["log.level"])
    }
}
