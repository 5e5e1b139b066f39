import Testing

@testable import ClusterView
@testable import NodeReport

/// One cause is one line, in problems and differences.
@Suite struct GroupingTests {
    private static let names = (10..<70).map { "broker-\($0)" }

    /// ns-2 has removed half of the brokers after their timeout, and the others are late there.
    private static let partition: [NodeReading] = {
        let all = names.map { broker($0, 0, age: 900) }
        let expired = names.prefix(30).enumerated().map { event(UInt64($0 + 1), "expired", $1, ago: 5_000) }
        return [
            ours(1, all), ours(2, names.suffix(30).map { broker($0, 0, age: 110_000) }, events: expired), ours(3, all),
        ]
    }()

    @Test func sixtyBrokersCutOffFromOneNode() throws {
        let model = ClusterModel(cluster: "c", readings: Self.partition)
        #expect(
            model.differences.count == 60 && Verdict(model).attribution.differenceGroups.count == 1
                && Verdict(model).attribution.problemGroups.isEmpty)
        let group = try #require(Verdict(model).attribution.differenceGroups.first)
        #expect(group.headline == "ns-2 receives no heartbeats from 60 brokers")
        #expect(group.cause == .noHeartbeats && group.there == ["ns-2"] && group.here == ["ns-1", "ns-3"])
        #expect(group.members == Self.names.map { "\($0):0" } && group.subject == nil && group.sinceMillis == 110_000)
    }

    @Test func aNodeThatHasLostAllItsBrokersIsOneProblem() {
        var nodes = [Self.partition[0], ours(2, [])]
        nodes[1].status?.warnings = [.init(reason: "noBrokers", text: "no brokers")]
        let status = ClusterStatus(cluster: "c", nodes)
        #expect(status.verdict == "NOT OK: ns-2 receives no heartbeats from 60 brokers")
        #expect(status.causes.map { $0.line.effects.map(\.kind) } == [["noBrokers"]])
        #expect(
            status.problemGroups.map(\.headline) == ["ns-2 receives no heartbeats from 60 brokers, and is not ready"])
        #expect(status.problemGroups.map(\.members.count) == [60])
    }

    @Test func diffHasOneRowUnlessAllAreWanted() {
        let report = DifferenceReport(
            nodes: (1...3).map { .init(name: "ns-\($0)", address: "h:\($0)") }, comparedBrokers: 60, comparedTopics: 0,
            differences: ClusterComparison.differences(Self.partition), notes: [])
        var table = DifferenceTable(width: nil, colour: false)
        let lines = table.lines(report)
        #expect(lines.count == 4 && lines[3].contains("ns-2 receives no heartbeats from 60 brokers. "))
        #expect(Self.names.allSatisfy { lines[3].contains($0) })
        table.listsAll = true
        #expect(table.lines(report).count == 63)
    }

    @Test func otherCausesAndOtherNodesKeepTheirLines() {
        let all = ["a", "b", "c", "d"].map { broker($0, 0, age: 900) }
        let nodes = [
            ours(1, all),
            ours(2, [all[3]], events: [event(1, "refused", "a", ago: 9), event(2, "expired", "b", ago: 9)]),
            ours(3, Array(all.prefix(3)), uptime: 5_000),
        ]
        #expect(
            Verdict(ClusterModel(cluster: "c", readings: nodes)).attribution.differenceGroups.map(\.headline) == [
                "ns-2 receives no heartbeats from 2 brokers", "ns-2 refused the registration of a:0",
                "ns-3 has just started and waits for d:0",
            ])
    }

    @Test(arguments: [(3, 3), (4, 1)]) func aFewKeysKeepTheirOwnCommands(_ keys: Int, _ lines: Int) {
        var nodes = [ours(1, []), ours(2, []), apache(3, [])]
        nodes[0].keyValues = ["N": Dictionary(uniqueKeysWithValues: (0..<keys).map { ("k\($0)", "v") })]
        nodes[1].keyValues = [:]
        let differences = ClusterComparison.differences(nodes)
        #expect(differences.first?.row == "keyValue N/k0 ns-1|ns-2 -")
        #expect(DifferenceGroup.all(differences).count == lines)
    }

    @Test(arguments: [
        (1, "broker group broker-10 has no master: broker-10:0 disappeared without unregistering"),
        (20, "20 broker groups have no master"),
    ])
    func aDeadMasterIsOneProblem(_ count: Int, _ headline: String) {
        let names = Array(Self.names.prefix(count))
        var node = ours(1, names.map { broker($0, 1, age: 900) })
        node.status?.lost = names.map { .init(cluster: "C", name: $0, id: 0, address: "h:1", sinceMillis: 7) }
        let model = ClusterModel(cluster: "c", readings: [node])
        #expect(model.findings.count == 2 * count)
        let lines = Verdict(model).attribution.lines
        #expect(lines.map(\.headline) == [headline] && lines[0].members == names && lines[0].effects.isEmpty)
    }

    @Test(arguments: [3, 12]) func statusFitsEightyColumnsAndEndsWithTheVerdict(_ count: Int) {
        var nodes = Self.partition + (3..<count).map { ours($0 + 1, Self.names.map { broker($0, 0, age: 29_000) }) }
        let problem = String(repeating: "a long reason ", count: 12)
        for index in nodes.indices {
            nodes[index].status?.commit = "0123456789ab"
            nodes[index].gossip = gossip(
                #"{"mode":"replicate","state":"isolated","peers":[{"name":"ns-99","problem":"\#(problem)"}]}"#)
        }
        let lines = ClusterStatus(cluster: "c", nodes).lines(colour: false, width: 80)
        #expect(lines.filter { $0.count > 80 } == [])
        #expect(lines.last == "NOT OK: ns-2 is isolated: no peer answers it, and it receives no heartbeats")
        let titles = lines.filter { $0.hasPrefix("BROKER ") }.flatMap { $0.split(separator: " ") }
        #expect(nodes.allSatisfy { titles.contains(Substring($0.name)) })
    }

    @Test func verdicts() {
        let fine = [broker("a", 0, age: 1)]
        #expect(
            ClusterStatus(cluster: "c", [ours(1, fine), ours(2, fine)]).verdict
                == "OK: 2 nodes are up and agree; 1 broker")
        #expect(ClusterStatus(cluster: "c", [silent(1)]).verdict == "NOT OK: no node answers")
        var down = silent(3)
        down.error = String(repeating: "connection refused ", count: 9)
        #expect(
            ClusterStatus(cluster: "c", [ours(1, fine), ours(2, [], uptime: 5_000), down]).lines(
                colour: false, width: 80
            ).last
                == "NOT OK: ns-3 does not answer (and 1 more)")
    }
}
