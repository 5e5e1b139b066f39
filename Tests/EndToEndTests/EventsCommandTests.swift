// What the nodes remember, as `hearsay events` tells it.

import Glibc
import TestSupport
import Testing

/// `hearsay events`: what happened before anybody looked, also in an earlier life of a node.
@Suite(.ownThread) struct EventsCommandTests {
    @Test func whatHappenedAtNight() throws {
        let cluster = try ClusterUnderTest(nodes: 2, groups: [])
        func events(_ arguments: String...) throws -> (status: NodeProcess.Ending, lines: [String], errors: String) {
            let process = try NodeProcess(
                ProductsDirectory.executable("hearsay"),
                arguments: ["events"] + arguments + ["--config", cluster.file, "--timeout", "1s"],
                environment: ["TZ": "XYZ-2:30"])
            return (try process.waitForExit(), process.outputLines, process.errorText)
        }
        try cluster.start(cluster.nodes)
        let brokers = try cluster.nodes.map { try $0.connect() }
        for broker in brokers { try broker.register(Registration { $0.heartbeatTimeoutMillis = "600000" }).expectOK() }
        for broker in brokers { broker.close() }
        #expect(try poll { try events("broker-a").lines.contains { $0.contains(" removed: its connection closed") } })
        try cluster.nodes[0].terminate()
        try cluster.nodes[0].start()

        let told = try events("--since", "5m")
        #expect(told.status == .exit(0), "\(told)")
        #expect(
            told.lines.allSatisfy {
                $0.wholeMatch(of: /\d{4}-\d\d-\d\d \d\d:\d\d:\d\d \+0230  (ns-[12],?)+ +.*/) != nil
            }, "\(told)")
        #expect(told.lines.contains { $0.contains("  ns-1,ns-2  broker-a:0 at 10.0.0.1:10911 registered") }, "\(told)")
        #expect(
            told.lines.count { $0.contains(" node has started") } >= 2
                && told.lines.count { $0.contains("this node has stopped") } == 1)
        #expect(
            try events("--since", "5m", "--until", "4m").lines == [
                "no events were recorded in this period"
            ])
        #expect(try events("broker-b").errors.contains("no node knows a broker 'broker-b'"))
        try cluster.nodes[1].kill()
        let half = try events()
        #expect(half.status == .exit(1) && half.errors.hasPrefix("hearsay: cannot get the events of ns-2: "), "\(half)")
        #expect(try events("--since", "1m", "--until", "2m").status == .exit(2))
    }

    /// `seconds` from now, as a clock in the time zone XYZ-2:30 shows it.
    private func clock(_ seconds: Int, _ format: String = "%H:%M:%S") -> String {
        var (moment, fields) = (time(nil) + seconds + 9_000, tm())
        gmtime_r(&moment, &fields)
        var buffer = [CChar](repeating: 0, count: 40)
        let length = strftime(&buffer, buffer.count, format, &fields)
        return String(decoding: buffer[..<length].map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    @Test func timesOfDayAndNodesSelectEvents() throws {
        let cluster = try ClusterUnderTest(nodes: 2, groups: [])
        try cluster.start(cluster.nodes)
        let broker = try cluster.nodes[1].connect()
        try broker.register(Registration { $0.heartbeatTimeoutMillis = "600000" }).expectOK()
        let addresses = cluster.nodes.map(\.address).joined(separator: ";")
        func events(_ words: [String]) throws -> Command {
            try Command(["events", "-n", addresses] + words, variables: ["TZ": "XYZ-2:30"])
        }
        let cases: [([String], Bool)] = [
            (["--since", clock(-600, "%H:%M")], true), (["--since", clock(-600), "--until", clock(600)], true),
            (["--since", clock(-1_200), "--until", clock(-600)], false), (["--until", clock(-600)], false),
            // A time of day that has not come yet is yesterday's.
            (["--since", clock(600)], true), (["--since", clock(600), "--until", clock(1_200)], false),
            (["--since", clock(-600, "%Y-%m-%d %H:%M")], true), (["--since", clock(-600, "%Y-%m-%d")], true),
            (["--node", "ns-2"], true), (["--node", cluster.nodes[1].address], true), (["--node", "ns-1"], false),
        ]
        for (words, isShown) in cases {
            let result = try events(words)
            #expect(result.status == .exit(0) && result.output.contains(" registered") == isShown, "\(words) \(result)")
        }
        for words in [
            ["--since", "24:00"], ["--since", "2026-02-30"], ["--node", "ns-3"], ["--follow", "--until", "1m"],
        ] {
            #expect(try events(words).status == .exit(2), "\(words)")
        }
        withExtendedLifetime(broker) {}
    }

    @Test func followPrintsEachEventOnceAcrossARestart() throws {
        let cluster = try ClusterUnderTest(nodes: 1, groups: [])
        try cluster.start(cluster.nodes)
        let follow = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: ["events", "--follow", "--config", cluster.file])
        try follow.line { $0.contains("this node has started") ? () : nil }
        try cluster.nodes[0].terminate()
        try cluster.nodes[0].start()
        let broker = try cluster.nodes[0].connect()
        try broker.register(Registration { $0.heartbeatTimeoutMillis = "600000" }).expectOK()
        try follow.line(within: .seconds(60)) { $0.contains(" registered") ? () : nil }
        follow.signal(SIGINT)
        #expect(try follow.waitForExit() == .exit(0), "\(follow.errorText)")
        let counts = ["has started", "has stopped", " registered"].map { word in
            follow.outputLines.count { $0.contains(word) }
        }
        #expect(counts == [2, 1, 1], "\(follow.outputLines)")
        withExtendedLifetime(broker) {}
    }

    @Test func aRestartedNodeCountsTheTopicsThatItServes() throws {
        let cluster = try GossipCluster.started(GossipCluster.Plan(modes: ["replicate", "replicate"]))
        for broker in cluster.brokers { cluster.link(broker.name, "ns-2").cut() }
        try cluster.nodes[1].terminate()
        try cluster.nodes[1].start()
        try cluster.wait("both nodes count the same topics") {
            let nodes = try JSONMeaning(try cluster.command("status", "--json").text)["nodes"]?.elements ?? []
            let topics = nodes.compactMap { $0["topics"]?.integer }
            return topics.count == 2 && topics[0] > 0 && topics[0] == topics[1]
        }
    }
}
