import Foundation
import TestSupport
import TestTraits
import Testing

/// What the dashboard, the systemd units and compose.yaml must do when something fails or ends.
@Suite struct DeploymentFileTests {
    private func file(_ name: String) throws -> String {
        try #require(text(of: Repository.path("deploy/" + name)))
    }

    /// The queries of the panels that show one value for each series.
    private func tileQueries() throws -> [(title: String, query: [String: Any])] {
        let dashboard = try JSONSerialization.jsonObject(with: Data(file("monitoring/hearsay.dashboard.json").utf8))
        let panels = try #require((dashboard as? [String: Any])?["panels"] as? [[String: Any]])
        return panels.filter { $0["type"] as? String == "stat" }.flatMap { panel in
            (panel["targets"] as? [[String: Any]] ?? []).map { (panel["title"] as? String ?? "", $0) }
        }
    }

    /// With a range query, a tile would keep the last value of a node that has died.
    @Test func tilesShowThePresent() throws {
        let tiles = try tileQueries()
        let stale = tiles.filter { $0.query["instant"] as? Bool != true }.map(\.title)
        #expect(!tiles.isEmpty && stale == [])
    }

    @Test(.slow, .enabled(if: Promtool.isInstalled, Comment(rawValue: Promtool.remark)))
    func aDeadNodeIsShownAsNotReady() throws {
        let tile = try tileQueries().first { $0.title == "Node readiness" }
        let query = try #require(tile?.query["expr"] as? String)
        let test = """
            tests:
              - interval: 1m
                input_series:
                  - {series: 'up{job="hearsay",instance="ready"}', values: 1 1 1}
                  - {series: 'hearsay_ready{job="hearsay",instance="ready"}', values: 1 1 1}
                  - {series: 'up{job="hearsay",instance="warming"}', values: 1 1 1}
                  - {series: 'hearsay_ready{job="hearsay",instance="warming"}', values: 1 1 0}
                  - {series: 'up{job="hearsay",instance="dead"}', values: 1 1 0}
                  - {series: 'hearsay_ready{job="hearsay",instance="dead"}', values: 1 1 stale}
                promql_expr_test:
                  - expr: '\(query.replacing("$job", with: "hearsay").replacing(/\$\w+/, with: ".*"))'
                    eval_time: 2m
                    exp_samples:
                      - {labels: '{instance="ready"}', value: 1}
                      - {labels: '{instance="warming"}', value: 0}
                      - {labels: '{instance="dead"}', value: 0}
            """
        let directory = TemporaryDirectory()
        defer { withExtendedLifetime(directory) {} }
        try Promtool.check(["test", "rules", directory.write(test, to: "test.yml")])
    }

    /// systemd cannot prepare a private /dev while the root disk is full.
    @Test func theSandboxClosesDevicesWithoutAPrivateDirectory() throws {
        let settings = try file("systemd/sandbox.in").split(separator: "\n").filter { !$0.hasPrefix("#") }
        #expect(settings.filter { $0.contains("Device") } == ["DevicePolicy=closed"])
    }

    /// Otherwise `docker compose up --wait` can take the job's exit for a failure.
    @Test(arguments: ["broker-volume", "topics"]) func aServiceWaitsForEachJob(job: String) throws {
        #expect(
            try file("compose/compose.yaml").contains("\n      \(job): {condition: service_completed_successfully}"))
    }
}
