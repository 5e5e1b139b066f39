import Basics
import Foundation
import GossipCore
import NameServerNode
import TestSupport
import TestTraits
import Testing

/// The dashboard and the alert rules in deploy/monitoring: valid, and about metrics that a node really has.
@Suite struct HTTPMonitoringTests {
    private static let folder = Repository.path("deploy/monitoring/")

    private func file(_ name: String) throws -> String {
        try String(contentsOfFile: Self.folder + name, encoding: .utf8)
    }

    /// The metrics of a node that gossips, by name; a histogram's parts are its own.
    private func metrics() throws -> Set<String> {
        let node = try NodeUnderTest { options in
            var settings = GossipSettings(
                node: "ns-1", label: "test", mode: .observe, hash: KeyedHash(low: 1, high: 2), salt: 3)
            settings.peers = ["ns-2"]
            options.gossip = GossipOptions(
                settings: settings, listen: Address(host: "127.0.0.1", port: 0),
                peers: [Address(host: "127.0.0.1", port: 1)], seed: 1)
            options.http?.processFigures = { ProcessFigures(residentBytes: 1, cpuTime: .zero) }
        }
        var names: Set<String> = []
        for line in try node.get("/metrics").text.split(separator: "\n") where line.hasPrefix("# TYPE ") {
            let words = line.split(separator: " ").map(String.init)
            names.formUnion(words[3] == "histogram" ? ["_bucket", "_sum", "_count"].map { words[2] + $0 } : [words[2]])
        }
        return names
    }

    /// The name of a recording rule has colons, and `rocketmq_cluster` is a label.
    private func isMetric(_ word: String) -> Bool {
        ["hearsay_", "rocketmq_", "process_"].contains(where: word.hasPrefix) && word != "rocketmq_cluster"
    }

    private func names(in text: String) -> Set<String> {
        Set(text.matches(of: /[\w:]+/).map { String($0.0) }.filter(isMetric))
    }

    /// The expressions of the dashboard, with Grafana's variables filled in.
    private func expressions() throws -> [String] {
        let dashboard = try JSONMeaning(file("hearsay.dashboard.json"))
        let panels = dashboard["panels"]?.elements ?? []
        return panels.flatMap { $0["targets"]?.elements ?? [] }.compactMap { $0["expr"]?.text }.map {
            $0.replacing("$__rate_interval", with: "1m").replacing("$job", with: "hearsay")
                .replacing("$instance", with: ".*")
        }
    }

    @Test func speaksOfMetricsThatAreThere() throws {
        let metrics = try metrics()
        let expressions = try expressions()
        #expect(expressions.count >= 20)
        let shown = names(in: expressions.joined(separator: "\n"))
        #expect(shown.isSubset(of: metrics), "\(shown.subtracting(metrics))")
        let rules = try file("hearsay.rules.yml").matches(of: /\sexpr: .*(?:\n {10}.*)*/).map { String($0.0) }
        let alarmed = names(in: rules.joined(separator: "\n")).filter { !$0.hasPrefix("hearsay_doctor_") }
        #expect(rules.count >= 15 && alarmed.isSubset(of: metrics), "\(alarmed.subtracting(metrics))")
    }

    @Test func everyRuleAndPanelSeparatesClusters() throws {
        let lists = try file("hearsay.rules.yml").matches(of: /\s(?:by|on) \(([^)]*)\)/).map { String($0.1) }
        #expect(lists.count > 40)
        #expect(lists.filter { !$0.hasPrefix("job, cluster, namespace, service") } == [])
        let selector = #"cluster=~"$cluster",namespace=~"$namespace",service=~"$service""#
        let panels = try expressions()
        #expect(panels.filter { !$0.contains(selector) } == [])
    }

    @Test func everyAlertLinksToItsSectionAndEverySectionHasAnAlert() throws {
        let rules = try file("hearsay.rules.yml").split(separator: "- alert: ").dropFirst()
        let alerts = rules.map { String($0.prefix(while: \.isLetter)) }
        let base = #"runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}"#
        for (alert, rule) in zip(alerts, rules) {
            #expect(rule.contains("\(base)/docs/alerts.md#\(alert.lowercased())'\n"), "\(alert)")
        }
        let page = try String(contentsOfFile: Repository.path("docs/alerts.md"), encoding: .utf8)
        let sections = page.matches(of: /\n### (.*)\n\n[^#]/).map { String($0.1) }
        #expect(alerts.count > 30 && sections.sorted() == Set(alerts).sorted())
    }

    @Test func theMemoryAlertFiresBelowTheLimitOfTheManifests() throws {
        let rule = try #require(try file("hearsay.rules.yml").firstMatch(of: /resident_memory_bytes\S* > (\d+)/))
        let threshold = try #require(Int(rule.1))
        for path in ["hearsay.yaml", "chart/values.yaml"] {
            let manifest = try String(contentsOfFile: Repository.path("deploy/kubernetes/\(path)"), encoding: .utf8)
            let limit = try #require(manifest.firstMatch(of: /limits: \{memory: (\d+)Gi\}/).flatMap { Int($0.1) }) << 30
            #expect(limit / 4 * 3 < threshold && threshold < limit / 10 * 9, "\(path)")
        }
    }

    /// The alerts take the names of brokers from this metric.
    @Test func brokersWithProblemsAreNamedUpToALimit() throws {
        let node = try NodeUnderTest()
        let connection = try RawConnection(port: node.port)
        for number in 10..<40 {
            let master = Registration.replica(0, "127.0.0.2:\(number)") { $0.broker = "b-\(number)" }
            #expect(try connection.register(master).code == 0)
            #expect(try connection.register(.replica(1, "127.0.0.1:\(number)") { $0.broker = "b-\(number)" }).code == 0)
            let fields: KeyValuePairs<String, String?> = [
                "clusterName": "C", "brokerName": "b-\(number)", "brokerId": "0", "brokerAddr": "127.0.0.2:\(number)",
            ]
            #expect(try connection.call(104, fields).code == 0)
        }
        let lines = try node.get("/metrics").text.split(separator: "\n").map(String.init)
        #expect(lines.contains("hearsay_masterless_groups 30"))
        #expect(
            lines.filter { $0.hasPrefix("hearsay_broker_problem") }
                == (10..<20).map {
                    #"hearsay_broker_problem{problem="masterless",broker="b-\#($0)",id="0",rocketmq_cluster="C"} 1"#
                })
    }

    @Test func twoGroupsAtOneAddressAreCriticalOnceBothKeepRegistering() throws {
        let node = try NodeUnderTest()
        let connections = try (0..<2).map { _ in try RawConnection(port: node.port) }
        func isCritical(after brokers: Int...) throws -> Bool {
            for number in brokers {
                let master = Registration.replica(0, "127.0.0.1:10") { $0.broker = "b-\(number)" }
                #expect(try connections[number].register(master).code == 0)
            }
            return try node.get("/metrics").text.contains(#"hearsay_critical_problems{problem="sharedAddress"} 1"#)
        }
        #expect(try !isCritical(after: 0, 0, 1, 1))
        #expect(try isCritical(after: 0, 1))
    }

    /// Panels are distinct and none lies on another.
    @Test func laysOutPanels() throws {
        let panels = try JSONMeaning(file("hearsay.dashboard.json"))["panels"]?.elements ?? []
        #expect(Set(panels.map { $0["id"]?.integer }).count == panels.count)
        var taken: Set<[Int64]> = []
        for panel in panels {
            let place = try #require(panel["gridPos"])
            let (x, y) = (try #require(place["x"]?.integer), try #require(place["y"]?.integer))
            let (w, h) = (try #require(place["w"]?.integer), try #require(place["h"]?.integer))
            #expect(x + w <= 24)
            for column in x..<(x + w) {
                for line in y..<(y + h) {
                    #expect(taken.insert([column, line]).inserted, "\(panel["title"]?.text ?? "")")
                }
            }
        }
    }

    @Test(.slow, .enabled(if: Promtool.isInstalled, Comment(rawValue: Promtool.remark))) func passesPromtool() throws {
        try Promtool.check(["check", "rules", Self.folder + "hearsay.rules.yml"])
        try Promtool.check(["test", "rules", Self.folder + "hearsay.rules.test.yml"])
        try Promtool.check(["check", "config", Self.folder + "prometheus.yml"])
        // The dashboard's expressions, dressed as rules.
        let rules = try expressions().enumerated().map { number, expression in
            "      - record: panel:\(number)\n        expr: '\(expression)'\n"
        }
        let directory = TemporaryDirectory()
        try directory.write("groups:\n  - name: panels\n    rules:\n" + rules.joined(), to: "panels.yml")
        try Promtool.check(["check", "rules", directory.file("panels.yml")])
    }
}
