import ProblemCatalogue
import Remoting
import Testing

@testable import ClusterView
@testable import NodeReport

/// What is wrong with a cluster, from what its nodes say.
@Suite struct ClusterJudgementTests {
    private static let hour: Int64 = 3_600_000

    private static func node(
        _ number: Int, _ brokers: [NodeStatus.Broker], events: [NodeEvent] = [], gossip json: String? = nil,
        _ change: (inout NodeReading) -> Void = { _ in }
    ) -> NodeReading {
        var reading = ours(number, brokers, uptime: hour, events: events, gossip: json)
        change(&reading)
        return reading
    }

    private static func without(_ why: MasterlessReason) -> (inout NodeReading) -> Void {
        { $0.status?.masterless = [.init(cluster: "C", name: "a", why: why)] }
    }

    private static func lost(_ id: Int64, ago: Int64) -> (inout NodeReading) -> Void {
        { $0.status?.lost = [.init(cluster: "C", name: "a", id: id, address: "h:1", sinceMillis: ago)] }
    }

    /// A node that says of others that their keys do not fit.
    private static func misfit(_ number: Int, _ others: [Int]) -> NodeReading {
        let found = others.map { #"{"kind":"configuration","peer":"ns-\#($0)","text":"t \#($0)","sinceMillis":5}"# }
        return node(number, [fine], gossip: #"{"mode":"protect","divergences":[\#(found.joined(separator: ","))]}"#)
    }

    private static func probing(_ number: Int, silent: Int64? = nil, unprobed: Bool? = nil) -> NodeReading {
        var broker = fine
        broker.probe = silent == nil && unprobed == nil ? "probed" : "noAnswer"
        (broker.portSilentMillis, broker.unprobed) = (silent, unprobed)
        return node(number, [broker])
    }

    private static let hung: NodeReading = {
        var reading = silent(3)
        reading.isHung = true
        return reading
    }()

    private static let fine = broker("a", 0, age: 400)
    private static let slave = broker("a", 1, age: 400)
    private static let old = [event(1, "registered", "a", 1, ago: hour)]
    private static let new = [event(1, "registered", "a", 1, ago: 3_000)]

    /// What the nodes say, and the findings as `kind subject since`.
    private static let cases: [(String, [NodeReading], [String])] = [
        ("all is well", [node(1, [fine, slave]), node(2, [fine, slave])], []),
        ("a port is silent", [probing(1, silent: 12_000), probing(2, unprobed: true)], ["silentPort a:0 12000"]),
        ("a port answers one node", [probing(1, silent: 12_000), probing(2)], []),
        ("a port never answered", [probing(1, unprobed: true)], ["unprobedBroker a:0 -"]),
        (
            "a master was replaced",
            [
                node(1, [fine]) {
                    $0.status?.lost = [
                        .init(cluster: "C", name: "a", id: 0, address: "old:1", sinceMillis: 5, isReplaced: true)
                    ]
                }
            ], ["lostBroker a:0 5"]
        ),
        ("a node is down", [node(1, [fine]), silent(2)], ["nodeDown ns-2 -"]),
        (
            "all nodes are down", [silent(1), silent(2)],
            ["mostNodesDown nodes -", "nodeDown ns-1 -", "nodeDown ns-2 -"]
        ),
        ("a node hangs", [node(1, [fine]), node(2, [fine]), hung], ["nodeHung ns-3 -"]),
        (
            "a disk is full",
            [
                node(1, [fine]) {
                    $0.status?.warnings = [.init(reason: "storage", text: "full"), .init(reason: "new", text: "")]
                }
            ],
            ["storage ns-1 -"]
        ),
        (
            "a key does not fit",
            [
                node(
                    1, [fine],
                    gossip:
                        #"{"mode":"protect","divergences":[{"kind":"configuration","peer":"ns-2","text":"t","sinceMillis":5}]}"#
                ),
                node(2, [fine]),
            ], ["nodeMisfit ns-2 5"]
        ),
        (
            "of three nodes one has another key",
            [misfit(1, [3]), misfit(2, [3]), misfit(3, [1, 2])], ["nodeMisfit ns-3 5"]
        ),
        // Groups without a master.
        (
            "the master has left", [node(1, [slave], lost(0, ago: 7)), node(2, [slave])],
            ["masterless a 7", "lostBroker a:0 7"]
        ),
        (
            "it said goodbye", [node(1, [slave], events: old + [event(2, "unregistered", "a", 0, ago: 9)])],
            ["masterless a 9"]
        ),
        ("there never was one", [node(1, [slave], events: old)], ["masterless a -"]),
        ("it may be on its way", [node(1, [slave], events: new)], []),
        ("the nodes have just started", [ours(1, [slave], uptime: 9_000)], []),
        ("one node has it", [node(1, [slave]), node(2, [fine, slave])], []),
        ("a slave acts", [node(1, [slave], without("acting"))], ["actingMaster a -"]),
        ("nobody may write", [node(1, [slave], without("readOnly"))], []),
        ("an Apache node lists slaves only", [apache(1, [("a", 1, "h:1", "C")])], ["masterless a -"]),
        (
            "the master is put aside", [node(1, [aside(fine), slave], events: old)],
            ["masterless a -", "silentBroker a:0 400"]
        ),
        // Brokers that nobody hears.
        (
            "one is late everywhere", [node(1, [broker("a", 0, age: 76_000)]), node(2, [broker("a", 0, age: 90_000)])],
            ["silentBroker a:0 76000"]
        ),
        ("one registers once a minute", [node(1, [broker("a", 0, age: 61_000)])], []),
        ("one node hears it", [node(1, [broker("a", 0, age: 76_000)]), node(2, [fine])], []),
        (
            "one left without a goodbye", [node(1, [fine], lost(1, ago: 8)), node(2, [fine], lost(1, ago: 9))],
            ["lostBroker a:1 9"]
        ),
        (
            "the other node heard the goodbye",
            [node(1, [fine], lost(1, ago: 8)), node(2, [fine], events: [event(1, "unregistered", "a", 1, ago: 8)])], []
        ),
        ("the other node has it back", [node(1, [fine], lost(1, ago: 8)), node(2, [fine, slave])], []),
    ]

    private static func aside(_ broker: NodeStatus.Broker) -> NodeStatus.Broker {
        var broker = broker
        broker.aside = "machineSilent"
        return broker
    }

    @Test(arguments: cases.indices) func findings(_ index: Int) {
        let (name, readings, expected) = Self.cases[index]
        let found = ClusterModel(cluster: "c", readings: readings).findings
        #expect(
            found.map { "\($0.kind.rawValue) \($0.subject) \($0.sinceMillis.map { "\($0)" } ?? "-")" } == expected,
            "\(name)")
        #expect(found.allSatisfy { ($0.severity == .notice) == [.actingMaster, .unprobedBroker].contains($0.kind) })
    }

    /// Health checks stand on the exit status; who wants more says so.
    @Test func onlyTheStrictFailForIt() {
        let status = ClusterStatus(cluster: "c", [Self.node(1, [Self.slave], events: Self.old)])
        #expect(status.conclusion.exitStatus == 0 && status.strictConclusion.exitStatus == 1)
        let acting = ClusterStatus(cluster: "c", [Self.node(1, [Self.slave], Self.without("acting"))])
        #expect(acting.strictConclusion.exitStatus == 0)
        #expect(ClusterStatus(cluster: "c", [silent(1)]).strictConclusion.exitStatus == 2)
        let lines = status.lines(colour: false)
        #expect(
            Array(lines.prefix(4) + lines.suffix(1)) == [
                "WARNINGS", "  broker group a has no master, so producers cannot send to it",
                "    to do: check on its host whether a:0 runs. If it does, check its namesrvAddr and its network; if not, start it or "
                    + "promote a slave. If the group is meant to be read-only, set brokerPermission=4 in its broker.conf",
                "", "NOT OK: broker group a has no master, so producers cannot send to it",
            ])
    }

    /// What differed a moment ago and does no longer, or only now, is on its way from a broker.
    @Test func whatIsUnderWayIsNoDifference() {
        let all = [Self.fine]
        let disagreeing =
            #"{"mode":"observe","state":"ready","peers":[{"name":"ns-2","connected":true,"agrees":false}]}"#
        let agreeing = disagreeing.replacing("false", with: "true")
        let first = ClusterStatus(cluster: "c", [ours(1, all, gossip: disagreeing), ours(2, all)])
        #expect(first.model.mayBeUnderWay && first.conclusion.exitStatus == 1)
        let second = ClusterStatus(cluster: "c", [ours(1, all, gossip: agreeing), ours(2, [])], after: first)
        #expect(!second.model.mayBeUnderWay && second.conclusion.exitStatus == 0)
        let third = ClusterStatus(cluster: "c", [ours(1, all, gossip: disagreeing), ours(2, all)], after: first)
        #expect(third.conclusion.exitStatus == 1 && third.nodes[0].peers[0].agrees == false)
    }

    /// Released versions have this field whenever two digests were compared.
    @Test func aNodeThatServesACopyIsNoProblemButStillReportsItsDigest() {
        let copying =
            #"{"mode":"protect","state":"ready","totals":{"learned":1},"peers":[{"name":"ns-2","connected":true,"agrees":false}]}"#
        let status = ClusterStatus(
            cluster: "c", [ours(1, [Self.fine], uptime: 5_000, gossip: copying), ours(2, [Self.fine])])
        #expect(status.conclusion.exitStatus == 0 && status.nodes[0].peers[0].agrees == false)
    }
}
