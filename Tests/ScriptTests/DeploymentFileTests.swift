import Foundation
import TestSupport
import TestTraits
import Testing

/// What the dashboard and the systemd units must do when something fails or ends.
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

    /// systemd cannot prepare a private /dev or /tmp while the root disk is full.
    @Test func theSandboxNeedsNoPrivateDirectory() throws {
        let settings = try file("systemd/sandbox.in").split(separator: "\n").filter { !$0.hasPrefix("#") }
        #expect(settings.filter { $0.contains("Device") } == ["DevicePolicy=closed"])
        #expect(settings.contains("ProtectSystem=strict") && !settings.contains { $0.hasPrefix("PrivateTmp") })
    }

    /// Helm reads only files inside the chart. After an edit of the rules, copy them there.
    @Test func theChartHasTheRules() throws {
        #expect(try file("kubernetes/chart/hearsay.rules.yml") == file("monitoring/hearsay.rules.yml"))
    }

    /// A checkout on Windows has a text file in the place of each symbolic link.
    @Test(arguments: ["deploy", "Sources", "bench", "scripts"]) func theBuildNeedsNoSymbolicLink(folder: String) throws
    {
        let root = Repository.path(folder)
        let links = try FileManager.default.subpathsOfDirectory(atPath: root).filter {
            (try? FileManager.default.destinationOfSymbolicLink(atPath: "\(root)/\($0)")) != nil
        }
        #expect(links == [])
    }
}
