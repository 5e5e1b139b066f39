import Basics
import ClusterView
import Foundation
import GossipCore
import Remoting
import Testing

@Suite struct ClusterChangeTests {
    @Test(arguments: [0, 1], ["namespace", "key", "value"])
    func aKeyValueIsLocalIfGossipCannotCarryIt(excess: Int, field: String) {
        func text(_ name: String, _ limit: Int) -> String {
            String(repeating: "x", count: limit + (name == field ? excess : 0))
        }
        let fields: KeyValuePairs = [
            "namespace": text("namespace", WireLimits.nameBytes), "key": text("key", WireLimits.nameBytes),
            "value": text("value", WireLimits.valueBytes),
        ]
        let request = RemotingCommand(request: RequestCode.putKVConfig, fields: fields)
        #expect(ClusterChange([request]) == (excess == 0 ? .keyValues : .local))
    }

    /// Node b is in mode protect and connected to a. As a node of 0.10.0 it reports nothing; nil if it cannot be asked.
    @Test(arguments: [(#","replicates":["drains","kv"]"#, true), ("", false), (nil, false)] as [(String?, Bool)])
    func keyValuesReachOnlyANodeThatReportsIt(report: String?, isReached: Bool) throws {
        func node(_ name: String, _ members: String) throws -> Membership.Node {
            var node = Membership.Node(address: Address(host: name, port: 1))
            let text = #"{"node":"\#(name)","nodeNames":[]\#(members)}"#
            node.introduction = try JSONDecoder().decode(type(of: node.introduction), from: Data(text.utf8))
            return node
        }
        let source = try node("a", #","peers":[{"name":"b","connected":true,"mode":"protect"}]"#)
        let found = try report.map { [try node("b", $0)] } ?? []
        #expect(ClusterChange.keyValues.unreached(["b"], from: [source], found: found) == (isReached ? [] : ["b"]))
        #expect(ClusterChange.drains.unreached(["b"], from: [source], found: found).isEmpty)
    }
}
