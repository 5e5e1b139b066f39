import Basics
import ClusterView
import Foundation
import Remoting
import TestSupport
import TestTraits
import Testing

@testable import Experiments

@Suite struct RunningClusterTests {
    private static let sites = ["east=127.1.0.0/16,127.0.0.1,127.0.0.2", "west=127.2.0.0/16,127.0.0.3:9876"]

    /// The masters g0, g2, … are in the east and the others in the west. Each further replica is at the other site than the last.
    private func layout(groups: Int = 4, replicas: Int = 2, _ topics: [String: [Int]]) -> ClusterLayout {
        var layout = ClusterLayout()
        (layout.nodes, layout.gossipModes) = ((1...3).map { Address(host: "127.0.0.\($0)", port: 9876) }, ["off"])
        for group in 0..<groups {
            var data = BrokerData(cluster: "Shop", brokerName: "g\(group)")
            for id in 0..<replicas {
                data.brokerAddrs[Int64(id)] = "127.\(1 + (group + id) % 2).\(group).\(id + 1):10911"
            }
            layout.groups[data.brokerName] = data
        }
        layout.topics = topics.mapValues { .init(groups: Set($0.map { "g\($0)" }), queues: 8) }
        return layout
    }

    private func read(
        _ layout: ClusterLayout, sites: [String] = sites, name: String? = nil, elections: Scenario.Elections? = nil
    ) throws -> (cluster: SurveyedCluster, routes: RouteFindings) {
        let running = try RunningCluster(layout, cluster: name, sites: sites.map(SiteRule.init), elections: elections)
        let cluster = try SurveyedCluster(running, changes: [])
        return (cluster, RouteFindings(cluster, options: ["-n", "a;b"], folder: "out"))
    }

    @Test func topicsOfOneShapeShareARepresentative() throws {
        let (cluster, routes) = try read(
            layout(["A": [0, 1, 2, 3], "B": [0, 1, 2, 3], "F": [0, 1, 2, 3], "C": [0, 1], "D": [2, 3], "E": [2]]))
        #expect(cluster.scenario.topics.map(\.name) == ["A", "E", "D"])
        #expect(routes.command == "hearsay admin topic create E --spread --dry-run -n 'a;b'")
        #expect(
            cluster.words.sites[1].parties.map(cluster.scenario.name).joined(separator: " ")
                == "ns-3 g0:1 g1:0 g2:1 g3:0 producer-2 producer-4 producer-6 consumer-2 consumer-4 consumer-6")
    }

    @Test(
        arguments: [
            (nil, ["master g1: Lone", "machine 127.1.0.1: East", "site east: East", "site west: Lone"]),
            ("dledger", ["site east: East", "site west: Lone"]), ("controller", []),
        ] as [(String?, [String])])
    func routesShowWhatOneDeathStops(elections: String?, expected: [String]) throws {
        var layout = layout(replicas: 3, ["Both": [0, 1], "East": [0, 2], "Lone": [1]])
        layout.groups["g2"]?.brokerAddrs[0] = "127.1.0.1:10921"
        let points = try read(layout, elections: elections.flatMap(Scenario.Elections.init)).routes.singlePoints
        #expect(points.map { "\($0.kind) \($0.name): \($0.topics.joined())" } == expected)
    }

    /// How many topics each master has alone, the number of sites, and the master that must die.
    @Test(
        arguments: [
            ([1, 0, 0, 21], 1, "g3"), ([1, 0, 0, 21], 2, "g3"), ([5, 0, 5, 8], 2, "g3"), ([0, 2, 3, 2], 2, "g2"),
            (Array(repeating: 1, count: 29) + [2], 1, "g29"),
        ] as [([Int], Int, String)])
    func theMasterThatMostTopicsDependOnIsKilled(own: [Int], sites: Int, master: String) throws {
        var topics = Dictionary(uniqueKeysWithValues: (0..<50).map { ("Shared\($0)", Array(own.indices)) })
        for (group, count) in own.enumerated() { for number in 0..<count { topics["Own\(group)-\(number)"] = [group] } }
        let cluster = try read(layout(groups: own.count, replicas: 1, topics), sites: sites == 1 ? [] : Self.sites)
            .cluster
        let titles = try Survey(cluster, lengths: [.seconds(300)], scope: .brief).cases.map(\.fault.title)
        #expect(titles.prefix(2) == ["master \(master) is killed", "master \(master) loses power"])
        #expect(cluster.scenario.topics.contains { $0.groups == [master] }, "its death must stop a simulated topic")
    }

    @Test(
        arguments: [("off", []), ("protect", []), ("replicate", ["arms=[stock, replicate]"])] as [(String, [String])])
    func theSavedModelGivesTheSameReport(mode: String, words: [String]) throws {
        var layout = layout(replicas: 1, ["All": [0, 1, 2, 3], "A": [0], "B": [2], "C": [2], "Fixed": [1]])
        (layout.gossipModes, layout.topics["Fixed"]!.isFixed) = ([mode], true)
        let (directory, changes) = (TemporaryDirectory(), words.compactMap { Scenario.Setting($0) })
        let running = try RunningCluster(layout, cluster: nil, sites: [], elections: nil)
        let first = try SurveyedCluster(running, options: ["-n", "a;b"], changes: changes)
        let yaml = try #require(first.scenario.yaml)
        let path = try directory.write(yaml, to: ResultFiles.scenarioName)
        try directory.write(#require(first.record).text, to: ClusterRecord.fileName)
        let screens = try [first, SurveyedCluster(path: path, changes: changes)].map { cluster in
            try BriefSurveyTests.screen(of: cluster, options: cluster.record?.options ?? []) {
                $0.contains("kill") ? [9, 8] : [90, 0]
            }
        }
        #expect(screens[0] == screens[1] && screens[1].joined().contains("Turn on gossip") == (mode == "off"))

        try directory.write(yaml + "seed: 2\n", to: ResultFiles.scenarioName)
        let edited = try SurveyedCluster(path: path, changes: [])
        #expect(edited.record == nil && edited.present == first.present)
        try directory.write("{}", to: ClusterRecord.fileName)
        #expect(throws: ExperimentError.self) { try SurveyedCluster(path: path, changes: []) }
    }

    @Test func aRepresentativeHasTheCommonestQueueCount() throws {
        var layout = layout(["A": [0, 1], "B": [0, 1], "C": [0, 1], "D": [0, 1]])
        for (name, queues) in ["A": 1, "B": 3, "C": 3] { layout.topics[name]?.queues = queues }
        #expect(try read(layout).cluster.scenario.topics.map(\.queues) == [3])
    }

    @Test func theFirstScreenNamesWhatIsSharedOrLeftOut() throws {
        var layout = layout(["A": [0, 1, 2, 3]])
        layout.groups["g0"]?.brokerAddrs[1] = "127.1.0.1:10921"
        layout.groups["g1"]?.brokerAddrs = [0: "127.3.0.1:10911"]
        layout.groups["g3"]?.brokerAddrs[0] = nil
        layout.knownGroups = ["Shop": ["g0", "dead"], "Other": ["foreign"]]
        let routes = try read(layout, sites: Self.sites + ["west=typo"]).routes
        let text = SurveyScreen(routes, scope: .brief, folder: "out").opening.joined().replacing("  ", with: " ")
        for part in [
            "unreadable: 127.1.0.1 (g0).", "left out: g3.", "left out: dead.", "in no site: g1:0.", "resolved: typo.",
            "Each address is a machine.", "without keys",
        ] {
            #expect(text.contains(part), "\(text)")
        }
    }

    @Test(.slow, arguments: [(4, 5), (40, 60)]) func anyClusterFitsOneScreen(groups: Int, nameLength: Int) throws {
        let padding = String(repeating: "x", count: nameLength)
        var layout = layout(groups: groups, [:])
        layout.groups["g2"]?.brokerAddrs[1] = "127.1.2.1:10921"
        layout.groups = Dictionary(uniqueKeysWithValues: layout.groups.map { (padding + $0, $1) })
        for number in 0..<200 {
            layout.topics["T\(padding.prefix(30))\(number)"] = .init(
                groups: ["\(padding)g\(number % groups)"], queues: 4, isFixed: number % 7 == 0)
        }
        let options = ["-n", (1...3).map { "127.0.0.\($0):9876" }.joined(separator: ";")]
        let lines = try BriefSurveyTests.screen(of: read(layout).cluster, options: options) { _ in [1300, 700] }
        let text = lines.joined(separator: "\n")
        #expect(lines.count <= 50 && lines.allSatisfy { $0.count <= 100 }, "\(text)")
        #expect(text.replacing(/\\\n +/, with: "").contains("--spread --dry-run -n '\(options[1])'\n"), "\(text)")
        #expect(text.contains("site east: T") && text.contains("undone"), "\(text)")
    }

    @Test func spreadingIsOfferedOnlyWhereItHelps() throws {
        var ordered = layout(["A": [0]])
        ordered.topics["A"]?.isFixed = true
        var single = layout(["A": [0]])
        single.topics["A"]?.queues = 1
        for layout in [ordered, single, layout(groups: 1, ["A": [0]])] {
            let routes = try read(layout).routes
            #expect(routes.command == nil && !routes.singlePoints.isEmpty && !routes.limits.isEmpty)
        }
    }

    @Test func aLargeClusterIsReducedButAllItsTopicsAreJudged() throws {
        var topics = Dictionary(uniqueKeysWithValues: (0..<100).map { ("T\($0)", [$0]) })
        topics["All"] = Array(0..<100)
        var layout = layout(groups: 100, replicas: 5, topics)
        layout.nodes += (1...9).map { Address(host: "127.1.200.\($0)", port: 9876) }
        let (cluster, routes) = try read(layout)
        #expect(cluster.scenario.replicas.count == 64 && cluster.scenario.topics.map(\.groups.count) == [1, 1, 16])
        for part in [
            "16 of 100 broker groups", "9 of 12 nodes", "4 of 5 replicas", "4 of 8 queues",
            "Masters left out of the simulation: g",
        ] {
            #expect(routes.assumptions.joined().contains(part))
        }
        #expect(routes.topicsToSpread.count == 100)
        #expect(routes.command == "hearsay admin topic create T0 --spread --dry-run -n 'a;b'")
        #expect(routes.condition?.contains(/only if the order.*Apache's routes.*out.topics-to-spread.txt/) == true)
    }

    @Test(arguments: [
        "nodes", "ns-1", "and", "NULL", "a: [b]\n# <i>", "北京", "-x", "7", String(repeating: "x", count: 200),
    ])
    func anyNameGivesAValidScenario(name: String) throws {
        var layout = layout(groups: 1, [:])
        layout.groups["g0"]?.cluster = name
        layout.groups["g0"]?.zoneName = "zone"
        layout.groups[name] = BrokerData(cluster: name, brokerName: name, brokerAddrs: [0: name], zoneName: name)
        layout.topics[name] = .init(groups: [name], queues: 1)
        let (cluster, routes) = try read(layout, sites: [])
        #expect(cluster.words.sites.count == 2 && routes.singlePoints.map(\.name) == [name, name])
    }

    @Test func anotherClusterIsLeftOut() throws {
        var layout = layout(["Own": [0], "Other": [3], "Shared": [0, 3]])
        layout.groups["g3"]?.cluster = "Second"
        #expect(throws: ExperimentError.self) { try read(layout) }
        let routes = try read(layout, name: "Shop").routes
        #expect(routes.topicsToSpread == ["Own"] && routes.assumptions.joined().contains("left out: Shared."))
    }

    @Test(arguments: [
        ("127.1.2.3:1", "wide"), ("127.0.0.9:1", "narrow"), ("127.0.0.1:1", "host"), ("127.0.0.1:2", "port"),
        ("[::1]:1", "host"), ("name:1", "host"), ("other:1", "none"), ("127.0.0.7:1", "host"), ("alias:1", "host"),
    ])
    func theMostExactSiteWins(address: String, site: String) throws {
        let rules = try ["wide=127.0.0.0/8", "port=127.0.0.1:2", "narrow=127.0.0.0/24", "host=127.0.0.1,0::1,name"].map(
            SiteRule.init)
        let resolved = ["name": ["127.0.0.7"], "alias": ["127.0.0.7"]]
        let found = try SiteRule.site(of: #require(Address(address)), resolved: resolved, by: rules) ?? "none"
        #expect(found == site)
    }

    @Test(arguments: [
        (["east"], "is not NAME="), (["a=127.1.0.1/16"], "neither a network"), (["a=127.9.0.0/16"], "has no node"),
        (["a=127.0.0.1", "b=127.0.0.1"], "in a and in b"),
    ])
    func wrongSitesAreRefused(sites: [String], reason: String) {
        let error = #expect(throws: ExperimentError.self) { try read(layout(["A": [0]]), sites: sites) }
        #expect(error?.description.contains(reason) == true)
    }

    @Test(.slow) func pastingTheAdviceChangesNothing() throws {
        let (node, program) = (try NameServerProcess(), ProductsDirectory.executable("hearsay"))
        func launch(_ line: String) throws -> NodeProcess {
            try NodeProcess(
                program, arguments: "\(line) -n 127.0.0.1:\(node.port)".split(separator: " ").map(String.init))
        }
        @discardableResult func finish(_ process: NodeProcess) throws -> [String] {
            #expect(try process.waitForExit(within: .seconds(300)) == .exit(0), "\(process.errorText)")
            return process.outputLines
        }
        let a = try launch("broker --name a --listen 127.0.0.1:0 --topic Binlog:1:1 --topic Refunds")
        try finish(launch("admin topic create Ledger --type FIFO --wait 4m"))
        try finish(launch("produce Refunds --count 4"))
        let b = try launch("broker --name b --listen 127.0.0.1:0")
        defer { withExtendedLifetime((node, a, b)) {} }
        try finish(launch("admin topic create Orders --masters 2 --wait 4m"))
        let reading = "admin topic create Refunds --dry-run"
        let before = try finish(launch(reading))

        let survey = try launch("experiment survey --timeout 60s --runs 1000 --jobs 1")
        try survey.line(within: .seconds(300)) { $0.hasPrefix("scenario: ") ? () : nil }
        survey.signal(SIGINT)
        #expect(try survey.waitForExit(within: .seconds(300)) == .exit(130))
        let text = survey.outputLines.joined(separator: " ").split(separator: " ").joined(separator: " ")
        #expect(
            text.contains("Binlog and Ledger. Give each of their masters a slave") && !text.contains("Apache's routes"))
        let commands = survey.outputLines.filter { $0.contains("hearsay admin") }
        #expect(commands.count == 2)
        for command in commands {
            let shell = try NodeProcess(
                "/bin/sh", arguments: ["-c", command.replacing("hearsay", with: "\"$0\""), program])
            #expect(try finish(shell).contains { $0.hasPrefix("Refunds: plan: spread to b") })
        }
        #expect(try finish(launch(reading)) == before)
    }

    @Test(.slow) func aRunningClusterIsReadAndCtrlCPrintsWhatIsKnown() throws {
        let nodes = try [NameServerProcess(), NameServerProcess()]
        // The first node lacks broker b, which must not make Orders look as if it had one master.
        let connections = try [(0, "a"), (1, "a"), (1, "b")].map { node, name in
            let connection = try nodes[node].connect()
            let topics =
                name == "a" ? ["Orders", "Refunds", "%RETRY%g", "a", "DefaultHeartBeatSyncerTopic"] : ["Orders", "b"]
            try connection.register(
                .replica(0, "127.0.0.\(name == "a" ? 2 : 3):10911") {
                    ($0.broker, $0.topics) = (name, topics.map { RegisteredTopic($0) })
                })
            return connection
        }
        defer { for connection in connections { connection.close() } }
        let list = nodes.map { "127.0.0.1:\($0.port)" }.joined(separator: ";")
        let process = try NodeProcess(
            ProductsDirectory.executable("hearsay"),
            arguments: [
                "experiment", "survey", "-n", list, "--timeout", "60s", "--runs", "1000", "--jobs", "1", "--site",
                "here=localhost",
            ])
        let path = try process.line(within: .seconds(300)) {
            $0.hasPrefix("scenario: ") ? String($0.dropFirst(10)) : nil
        }
        process.signal(SIGINT)
        #expect(try process.waitForExit(within: .seconds(300)) == .exit(130))
        let output = process.outputLines.joined(separator: "\n")
        for part in [
            "master a: Refunds\n", "create Refunds --spread --dry-run -n '\(list)'", "Interrupted", "1. Spread 1 topic",
        ] {
            #expect(output.contains(part), "\(output)")
        }
        #expect(
            try Scenario.load(path: process.directory.file(path)).topics.map(\.name).sorted() == ["Orders", "Refunds"])
    }
}
