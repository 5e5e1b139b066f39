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

    /// Node b is a peer of a, which has the change. It need not be asked itself.
    @Test(arguments: [
        ("protect", true, true), ("replicate", true, true), ("observe", true, false), ("protect", false, false),
    ])
    func aChangeReachesAConnectedPeerThatReplicates(mode: String, isConnected: Bool, isReached: Bool) throws {
        var source = Membership.Node(address: Address(host: "a", port: 1))
        let text = #"{"node":"a","nodeNames":[],"peers":[{"name":"b","connected":\#(isConnected),"mode":"\#(mode)"}]}"#
        source.introduction = try JSONDecoder().decode(type(of: source.introduction), from: Data(text.utf8))
        for change in [ClusterChange.keyValues, .drains] {
            #expect(change.unreached(["b"], from: [source], found: []) == (isReached ? [] : ["b"]))
        }
    }
}
