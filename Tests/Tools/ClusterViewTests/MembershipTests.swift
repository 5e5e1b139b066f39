import Basics
import RemotingTransport
import Testing

@testable import ClusterView
@testable import NodeReport

/// The cluster has the nodes ns-1 to ns-3 on the hosts h1 to h3.
@Suite struct MembershipTests {
    private func node(
        _ number: Int?, at host: String, life: String = "a", gossips: Bool = true, isConnected: Bool = true
    ) -> Membership.Node {
        var node = Membership.Node(address: Address(host: host, port: 9876))
        let peers = (1...3).filter { $0 != number }.map {
            var peer = GossipReport.Peer()
            (peer.name, peer.incarnation, peer.connected, peer.mode) = (
                "ns-\($0)", "\(life)\($0)", isConnected, "protect"
            )
            return peer
        }
        node.introduction = number.map {
            Introduction(
                node: "ns-\($0)", incarnation: "\(life)\($0)", nodeList: (1...3).map { "h\($0):9876" },
                nodeNames: (1...3).map { "ns-\($0)" }, peers: gossips ? peers : nil)
        }
        node.failure = number == nil ? .timeout : nil
        return node
    }

    /// The hosts that are used, and the names that are left out.
    private func follow(_ named: Membership.Node, _ tried: Membership.Node...) -> [String] {
        var membership = Membership([(named, [named])])
        #expect(membership.candidates.map(\.address) == tried.map(\.address))
        membership.add(tried)
        return membership.nodes.map(\.address.host) + membership.leftOut.map(\.name)
    }

    @Test func aNameStandsForEachOfItsNodesOnce() {
        func hosts(_ found: Membership.Node...) -> [String] {
            Membership([(node(nil, at: "name"), found)]).nodes.map(\.address.host)
        }
        #expect(hosts(node(1, at: "h1"), node(1, at: "::1")) == ["name"])
        #expect(hosts(node(1, at: "h1"), node(nil, at: "::1")) == ["name"])
        #expect(hosts(node(nil, at: "h1"), node(nil, at: "::1")) == ["name"])
        #expect(
            hosts(node(1, at: "h1"), node(2, at: "h2"), node(nil, at: "h3"), node(2, at: "::2")) == ["h1", "h2", "h3"])
    }

    @Test(arguments: [true, false]) func reportedNodesAreUsed(gossips: Bool) {
        let all = [1, 2, 3].map { (number: Int) in node(number, at: "h\(number)", gossips: gossips) }
        #expect(follow(all[0], all[1], all[2]) == ["h1", "h2", "h3"])
        #expect(follow(node(1, at: "service", gossips: gossips), all[0], all[1], all[2]) == ["h1", "h2", "h3"])
    }

    @Test(arguments: [true, false]) func anotherClusterBehindATunnelIsNotUsed(gossips: Bool) {
        let others = [1, 2, 3].map { (number: Int) in node(number, at: "h\(number)", life: "b", gossips: gossips) }
        #expect(
            follow(node(1, at: "tunnel", gossips: gossips), others[0], others[1], others[2]) == [
                "tunnel", "ns-2", "ns-3",
            ])
    }

    @Test func aNodeIsDownOnlyIfItsPeersMissItToo() {
        let silent = [1, 2, 3].map { (number: Int) in node(nil, at: "h\(number)") }
        #expect(follow(node(1, at: "h1"), silent[1], silent[2]) == ["h1", "ns-2", "ns-3"])
        #expect(follow(node(1, at: "h1", isConnected: false), silent[1], silent[2]) == ["h1", "h2", "h3"])
        #expect(
            follow(node(1, at: "tunnel", gossips: false), silent[0], silent[1], silent[2]) == [
                "tunnel", "ns-2", "ns-3",
            ])
    }

    @Test func aGivenNodeOfAnotherNameIsNotLeftOut() {
        var plain = node(2, at: "h2")
        plain.introduction = Introduction(node: "namesrv", incarnation: "1", nodeList: [], nodeNames: [])
        #expect(Membership([node(1, at: "h1"), plain].map { ($0, [$0]) }).leftOut.map(\.name) == ["ns-3"])
    }

    @Test func aListIsBounded() {
        var named = node(1, at: "h1")
        named.introduction?.nodeList = ["no address"] + (0..<1_000).map { "x\($0):1" }
        #expect(Membership([(named, [named])]).candidates.count == 64)
    }
}
