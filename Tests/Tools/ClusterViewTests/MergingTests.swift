import FoundationEssentials
import Testing

@testable import ClusterView
@testable import NodeReport

/// What the nodes report keeps its topics, addresses and nodes when `status` and the console merge it.
@Suite struct MergingTests {
    private let masters = [broker("a", 0, age: 1), broker("b", 0, age: 1, address: "h:2")]

    private func decoded<Value: Decodable>(_ json: String) throws -> Value {
        try JSONDecoder().decode(Value.self, from: Data(json.utf8))
    }

    private func text(_ nodes: [NodeReading]) -> String {
        ClusterStatus(cluster: "", nodes).lines(colour: false).joined(separator: "\n")
    }

    @Test(arguments: [1, 12]) func lostBrokersKeepTheirAddresses(count: Int) throws {
        let lost = (0..<count).map {
            #"{"cluster":"C","name":"d\#($0)","id":0,"address":"10.0.0.\#($0):1","sinceMillis":9000}"#
        }
        var node = ours(1, masters)
        node.status?.lost = try decoded("[\(lost.joined(separator: ","))]")
        let text = text([node])
        for index in 0..<count { #expect(text.contains("d\(index):0 at 10.0.0.\(index):1"), "\(text)") }
    }

    @Test func groupsShareALineOnlyWithTheSameNodes() {
        var nodes = [ours(1, masters), ours(2, masters)]
        nodes[0].status?.wiped = ["a", "b", "c"]
        nodes[1].status?.wiped = ["c"]
        let lines = ClusterStatus(cluster: "", nodes).problemGroups
        #expect(lines.map(\.members) == [["a", "b"], ["c"]])
        #expect(lines.first?.headline == "the write permission of 2 broker groups is wiped at ns-1 only")
    }

    @Test func aReasonNotToProbeNamesItsNodes() {
        let nodes = [ProbeState.disabled, ProbeState(rawValue: "probed")].enumerated().map { index, probe in
            var master = masters[0]
            master.probe = probe
            return ours(index + 1, [master])
        }
        #expect(text(nodes).contains("not probed: a:0 (at ns-1: probes are turned off)"))
    }

    @Test(arguments: [
        (2, "OK: 3 nodes are up and agree; 0 brokers"),
        (1, "OK: 2 nodes are up and agree (1 peer not asked); 0 brokers"),
    ])
    func aNameServerThatHasAnsweredWasAsked(count: Int, verdict: String) {
        let node = ours(1, [], uptime: 1, gossip: #"{"mode":"protect","peers":[{"name":"mq2"},{"name":"mq3"}]}"#)
        #expect(ClusterStatus(cluster: "", [node] + (0..<count).map { apache($0 + 2, []) }).verdict == verdict)
    }
}
