import NodeReport
import Testing

@testable import ClusterView

/// Nodes that answer here and have no session with each other.
@Suite struct LinkComparisonTests {
    /// A node that says for how long its links to others have been down; 0 = up, -1 = it does not say.
    private func node(_ number: Int, _ down: [Int: Int], problem: String = "", divergences: String = "") -> NodeReading
    {
        let peers = down.sorted { $0.key < $1.key }.map { other, millis in
            let time = millis > 0 ? #""downMillis":\#(millis),"# : ""
            let why = problem.isEmpty ? "" : #""problem":"\#(problem)","#
            return #"{"name":"ns-\#(other)",\#(time)\#(why)"connected":\#(millis == 0)}"#
        }
        return ours(
            number, [],
            gossip: #"{"node":"ns-\#(number)","mode":"protect","peers":[\#(peers.joined(separator: ","))],"#
                + #""divergences":[\#(divergences)]}"#)
    }

    @Test func aNodeWithoutPeersIsReportedIfOthersGossipToo() {
        func headlines(_ nodes: NodeReading...) -> [String] {
            ClusterStatus(cluster: "", nodes).problemGroups.map(\.headline)
        }
        var started = node(2, [:])
        started.status?.uptimeMillis = 1_000
        #expect(headlines(node(1, [:])) == [] && headlines(node(1, [:]), ours(2, [])) == [])
        #expect(headlines(node(1, [:]), node(2, [:])) == ["2 nodes should gossip, but have no peer"])
        #expect(headlines(node(1, [3: 0]), started, node(3, [1: 0])) == [])
        #expect(headlines(node(1, [3: 0]), node(2, [:]), node(3, [1: 0])) == ["ns-2 should gossip, but has no peer"])
    }

    @Test func oneNodeOnItsOwn() {
        let nodes = [
            node(1, [2: 400_000, 3: 0]), node(2, [1: 390_000, 3: 390_000], problem: "no connection within 3000 ms"),
            node(3, [1: 0, 2: 400_000]),
        ]
        let found = ClusterComparison.differences(nodes)
        #expect(found.map(\.row) == ["link ns-1 and ns-2 ns-1|ns-2 390000", "link ns-2 and ns-3 ns-2|ns-3 390000"])
        #expect(found[0].text.hasSuffix("ns-1 has no gossip connection to ns-2: no connection within 3000 ms"))
        let status = ClusterStatus(cluster: "demo", nodes)
        #expect(status.problemGroups.map(\.headline) == ["ns-2 has no gossip connection to ns-1 and ns-3"])
        #expect(
            status.conclusion.exitStatus == 1
                && status.nodes.map(\.differsFrom) == [["ns-2"], ["ns-1", "ns-3"], ["ns-2"]])
    }

    /// Nodes of other versions do not say since when: they have run for an hour.
    @Test func nodesThatDoNotSay() {
        #expect(
            ClusterComparison.differences([node(1, [2: -1]), node(2, [1: -1])]).map(\.row)
                == ["link ns-1 and ns-2 ns-1|ns-2 3600000"])
    }

    /// A link that is being made, one that a side has noticed already, a peer that is down, off or unknown.
    @Test func noDifference() {
        #expect(ClusterComparison.links([node(1, [2: 9_000]), node(2, [1: 90_000])]).isEmpty)
        #expect(ClusterComparison.links([node(1, [2: 0]), node(2, [1: 90_000])]).isEmpty)
        #expect(ClusterComparison.links([node(1, [2: 90_000]), silent(2)]).isEmpty)
        #expect(ClusterComparison.links([node(1, [2: 90_000]), ours(2, [])]).isEmpty)
        #expect(ClusterComparison.links([node(1, [3: 90_000]), node(2, [3: 90_000])]).isEmpty)
    }

    /// What the nodes know themselves they say better.
    @Test func aKnownReasonIsTold() {
        let reason = #"{"kind":"configuration","peer":"ns-2","reported":true,"text":"its label is 'x'","advice":"do"}"#
        let found = ClusterComparison.differences([node(1, [2: 90_000], divergences: reason), node(2, [1: 90_000])])
        #expect(found.map(\.kind) == [.configuration])
    }
}
