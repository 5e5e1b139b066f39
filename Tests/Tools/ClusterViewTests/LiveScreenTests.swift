import Basics
import Testing

@testable import ClusterView

@Suite struct LiveScreenTests {
    @Test func threeNodesThatAgree() {
        let all = [broker("broker-a", 0, age: 400), broker("broker-a", 1, age: 1_900)]
        let lines = LiveScreen(width: 120, height: 24, colour: false).lines(
            model(["ns-1", "ns-2", "ns-3"].map { status($0, brokers: all) }))
        #expect(
            lines == [
                "Hearsay  demo   3 of 3 nodes up   2 brokers   Ctrl-C stops everything",
                "OK: 3 nodes are up and agree; 2 brokers",
                "NODE  ADDRESS         STATE  GOSSIP    UP  BROKERS  TOPICS  REGISTRATIONS/S  LOOKUPS/S",
                "ns-1  127.0.0.1:9876  up     -       12 s        2       7              0.0        0.0",
                "ns-2  127.0.0.1:9877  up     -       12 s        2       7              0.0        0.0",
                "ns-3  127.0.0.1:9878  up     -       12 s        2       7              0.0        0.0",
                "",
                "BROKER    ID  ROLE    ADDRESS          TOPICS   ns-1   ns-2   ns-3",
                "broker-a   0  master  127.0.0.1:10911       3  0.4 s  0.4 s  0.4 s",
                "broker-a   1  slave   127.0.0.1:10912       3  1.9 s  1.9 s  1.9 s",
                "",
                "DIVERGENCE  none",
                "",
                "EVENTS, UTC",
                "  none yet",
            ])
    }

    @Test func modesMarksAndDivergence() {
        var cluster = model([
            status("ns-1", brokers: [broker("broker-a", 0, age: 400), broker("broker-b", 0, age: 900)]),
            status("ns-2", brokers: [broker("broker-a", 0, age: 130_000)]),
        ])
        cluster.nodes[0].gossip = gossip(#"{"mode":"protect","state":"ready"}"#)
        cluster.nodes[1].gossip = gossip(
            """
            {"mode":"protect","state":"warming","brokers":[
            {"name":"broker-a","id":0,"source":"protected","ageMillis":130000,"heldMillis":90000},
            {"name":"broker-b","id":0,"address":"127.0.0.1:10911","cluster":"C","source":"learned","origin":"ns-1",
            "evidence":[{"peer":"ns-1","ageMillis":950}]}]}
            """)
        cluster.differences = ClusterComparison.brokerDifferences(cluster.nodes.map(\.reading))
        let lines = LiveScreen(width: 200, height: 30, colour: false).lines(cluster)
        #expect(
            lines == [
                "Hearsay  demo   2 of 2 nodes up   2 brokers   Ctrl-C stops everything",
                "NOT OK: ns-2 receives no heartbeats from broker-a:0",
                "GOSSIP: 2 brokers are kept in the routes of ns-2 by gossip",
                "NODE  ADDRESS         STATE    GOSSIP     UP  BROKERS  TOPICS  REGISTRATIONS/S  LOOKUPS/S",
                "ns-1  127.0.0.1:9876  ready    protect  12 s        2       7              0.0        0.0",
                "ns-2  127.0.0.1:9877  warming  protect  12 s        2       7              0.0        0.0",
                "",
                "BROKER    ID  ROLE    ADDRESS          TOPICS   ns-1        ns-2",
                "broker-a   0  master  127.0.0.1:10911       3  0.4 s  2 m 10 s k",
                "broker-b   0  master  127.0.0.1:10911       3  0.9 s     0.9 s l",
                "  k: kept; late at this node, but a peer receives its heartbeats",
                "  l: learned from a peer, not registered at this node",
                "",
                "DIVERGENCE",
                "  ns-2 receives no heartbeats from broker-a:0 (for 2 m 10 s)",
                "    to do: check that the broker's namesrvAddr lists 127.0.0.1:9877, then the network from 127.0.0.1 to ns-2, "
                    + "then that node's log; ns-2 keeps it as long as a peer receives its heartbeats",
                "NOTICES",
                "  ns-2 has just started and serves broker-b:0 from a peer's copy",
                "    to do: nothing: the next registration (30 s) replaces the copy",
                "",
                "EVENTS, UTC",
                "  none yet",
            ])
    }

    /// What needs attention is seen before what does not, and everything below the table stays on the screen.
    @Test func aLowScreenShowsTheBrokersThatNeedAttention() {
        let calm = (0..<100).map { broker("calm-\($0)", 0, age: 100) }
        var cluster = model([
            status("ns-1", brokers: calm + [broker("zoo", 0, age: 100)]), status("ns-2", brokers: calm),
        ])
        cluster.differences = ClusterComparison.brokerDifferences(cluster.nodes.map(\.reading))
        cluster.add((0..<9).map { .init(time: WallTime(milliseconds: $0), line: "event \($0)") })
        let lines = LiveScreen(width: 200, height: 24, colour: false).lines(cluster)
        #expect(lines.count == 24)
        #expect(lines.contains { $0.hasPrefix("zoo ") && $0.hasSuffix(" missing") })
        #expect(lines.contains("  and 95 more brokers"))
        #expect(lines.contains { $0 == "  ns-2 has just started and waits for zoo:0" })
        #expect(lines.suffix(3) == (6...8).map { "  00:00:00 event \($0)" })
    }

    @Test func manyDifferencesAreCounted() {
        var cluster = model([
            status("ns-1", brokers: (0..<9).map { broker("b-\($0)", 0, age: 100) }), status("ns-2", brokers: []),
        ])
        cluster.differences = ClusterComparison.brokerDifferences(cluster.nodes.map(\.reading))
        let lines = LiveScreen(width: 200, height: 60, colour: false).summary(cluster)
        #expect(lines.suffix(4).prefix(2) == ["DIVERGENCE", "  ns-2 has just started and waits for 9 brokers"])
        for index in cluster.differences.indices {
            (cluster.differences[index].there, cluster.differences[index].blamed) = (["ns-\(index)"], nil)
        }
        let separate = LiveScreen(width: 200, height: 60, colour: false).summary(cluster)
        #expect(separate.dropFirst(2).count { $0.contains(" has just started ") } == 4)
        #expect(separate.last == "  and 5 more: hearsay diff")
    }

    @Test func aNodeThatIsDownAndABrokerThatIsMissing() {
        let lines = LiveScreen(width: 120, height: 24, colour: false).lines(
            model([status("ns-1", brokers: [broker("broker-a", 0, age: 400)]), nil, status("ns-3", brokers: [])]))
        #expect(lines[4] == "ns-2  127.0.0.1:9877  down: connection refused")
        #expect(lines[8] == "broker-a   0  master  127.0.0.1:10911       3  0.4 s     ?  missing")
    }

    /// An ordinary terminal has 80 columns and 24 lines: nothing lies beyond it, and what is wrong is readable to its end.
    @Test(arguments: [1, 3, 12], [false, true]) func fitsAnOrdinaryTerminal(_ nodes: Int, _ isBroken: Bool) {
        let brokers = (0..<9).flatMap { [broker("broker-\($0)", 0, age: 400), broker("broker-\($0)", 1, age: 400)] }
        let lost = isBroken ? Array(brokers.dropFirst(6).dropLast()) : brokers
        var cluster = model(
            (1...nodes).map { status("ns-\($0)", uptimeMillis: 3_600_000, brokers: $0 == 2 ? lost : brokers) })
        if isBroken { cluster.nodes[0].status = nil }
        if isBroken { cluster.nodes[0].error = "connect to 127.0.0.1:9876: connection refused" }
        cluster = ClusterModel(cluster: "demo", readings: cluster.nodes.map(\.reading))
        cluster.add((0..<50).map { .init(time: WallTime(milliseconds: $0), line: "ns-1 event \($0)") })
        let lines = LiveScreen(width: 80, height: 24, colour: false, page: "http://127.0.0.1:9870/").lines(cluster)
        #expect(lines.count <= 24, "\(lines.joined(separator: "\n"))")
        // The nodes' columns are all there while they are three.
        if nodes == 3 { #expect(lines.contains { $0.hasPrefix("BROKER") && $0.hasSuffix("ns-3") }) }
        #expect(lines.contains { $0.hasSuffix("LOOKUPS/S") } && lines.last == "  00:00:00 ns-1 event 49")
        if isBroken {
            #expect(lines.contains { $0.hasPrefix("  ns-1 does not answer: connect to 127.0.0.1:9876:") })
        }
    }

    @Test func noLineIsWiderThanTheTerminal() {
        let wide = LiveScreen(width: 30, height: 10, colour: true).lines(
            model([status("ns-1", brokers: [broker("a-broker-with-a-long-name", 0, age: 100_000)]), nil]))
        for line in wide {
            var visible = line
            while let start = visible.firstIndex(of: "\u{1B}"), let end = visible[start...].firstIndex(of: "m") {
                visible.removeSubrange(start...end)
            }
            #expect(visible.count <= 30, "\(line)")
        }
    }

    @Test(arguments: [
        (Int64(0), "0.0 s"), (949, "0.9 s"), (9_999, "9.9 s"), (10_000, "10 s"), (119_999, "119 s"),
        (120_000, "2 m 0 s"), (7_199_000, "119 m 59 s"), (7_260_000, "2 h 1 m"), (-5, "0.0 s"),
    ])
    func durations(milliseconds: Int64, text: String) {
        let lines = LiveScreen(width: 200, height: 24, colour: false).lines(
            model([status("ns-1", uptimeMillis: milliseconds, brokers: [])]))
        #expect(lines[3].contains("up  \(text.count < 2 ? " " : "")"))
        #expect(lines[3].contains(text))
    }

    @Test func eventsAreSortedByTimeAndBounded() {
        var cluster = model([nil])
        cluster.add((0..<500).map { .init(time: WallTime(milliseconds: Int64(500 - $0)), line: "event \(500 - $0)") })
        #expect(cluster.events.count == 200)
        #expect(cluster.events.first?.line == "event 301")
        #expect(cluster.events.last?.line == "event 500")
    }

    @Test func brokersAreSortedByClusterNameAndID() {
        let rows = model([
            status("ns-1", brokers: [broker("b", 0, age: 1), broker("a", 10, age: 1), broker("a", 2, age: 1)]),
            status("ns-2", brokers: [broker("z", 0, age: 1, cluster: "B")]),
        ]).brokers
        #expect(rows.map { "\($0.cluster)/\($0.name)/\($0.id)" } == ["B/z/0", "C/a/2", "C/a/10", "C/b/0"])
        #expect(rows[0].sights == [.missing, .heard(milliseconds: 1, timeout: 120_000)])
    }
}
