import FoundationEssentials
import ProblemCatalogue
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
        for (index, wiped) in [["a", "b", "c"], ["c"]].enumerated() {
            nodes[index].status?.openFindings = FindingList(items: wiped.map { NodeFinding(.wiped, broker: $0) })
        }
        let lines = ClusterStatus(cluster: "", nodes).problemGroups
        #expect(lines.map(\.members) == [["a", "b"], ["c"]])
        #expect(lines.first?.headline == "the write permission of 2 broker groups is wiped at ns-1 only")
    }

    /// A node that may exclude the master of `b`. `report` has members of its `TopicReport`.
    private func node(_ number: Int, _ report: String = "", excludes: Bool = true, digest: Int = 1) throws
        -> NodeReading
    {
        var node = ours(number, [masters[0], broker("b", 0, age: excludes ? 60_000 : 1, address: "h:2")])
        node.status?.obstacles = excludes ? [GroupObstacle("b", .excluded)] : []
        node.status?.topics = try decoded(
            #"{\#(report)"inUse":[],"inUseCount":0,"digests":[{"broker":"b","digest":\#(digest),"sinceMillis":1}]}"#)
        let outages = (node.status?.topics?.outages ?? []) + (node.status?.topics?.partialOutages ?? [])
        node.status?.openFindings = FindingList(items: outages.map(\.finding))
        return node
    }

    private func outage(_ member: String, _ problem: String, more: String = "") -> String {
        #""\#(member)":[{\#(more)"problem":"\#(problem)","broker":"b","topics":["T"],"count":1}],"#
    }

    private func failing(_ nodes: [NodeReading]) -> [String] {
        ClusterModel(cluster: "", readings: nodes).nodes.filter { $0.groupsWithFailingSends == ["b"] }.map(\.name)
    }

    @Test func aDeadRouteFailsAlsoAtNodesWithoutClients() throws {
        let asked = try node(1, outage("outages", "unreachableTopics"))
        let apache = apache(3, [("a", 0, "127.0.0.1:10911", "C"), ("b", 0, "h:2", "C")])
        #expect(failing([asked, try node(2), apache, silent(4)]) == ["ns-1", "ns-2", "ns-3"])
        #expect(
            text([asked, try node(2), try node(3)]).contains("the master of b does not answer ns-1, ns-2 and ns-3"))
    }

    @Test func aNodeWithAnotherMasterWorks() throws {
        var other = try node(2)
        other.status?.brokers.append(broker("c", 0, age: 1, address: "h:3"))
        let asked = try node(1, outage("outages", "unreachableTopics"))
        #expect(failing([asked, other]) == ["ns-1"])
        other.status?.topics?.idleOutages = ["T"]
        #expect(failing([asked, other]) == ["ns-1", "ns-2"])
    }

    @Test func aDroppedTopicFailsWhereverRoutesLeadToIt() throws {
        let closed = outage("partialOutages", "droppedTopics", more: #""isClosed":true,"#)
        let nodes = [
            try node(1, outage("partialOutages", "droppedTopics"), excludes: false), try node(2, excludes: false),
            try node(3, excludes: false, digest: 2), try node(4, closed, excludes: false),
        ]
        #expect(failing(nodes) == ["ns-1", "ns-2"] && failing(Array(nodes.dropFirst())) == [])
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
