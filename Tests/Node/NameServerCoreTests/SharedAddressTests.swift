import Basics
import NameServerCore
import Remoting
import Testing

/// Who was heard is a broker, not an address or a connection: brokers of two names at one address, one after the other or both at
/// once, and connections that end after their broker has gone on to another one.
@Suite struct SharedAddressTests {
    private static let first = Registration().with { $0.timeoutMillis = 10_000 }
    private static let second = first.with { $0.name = "broker-b" }

    /// How the second broker lets itself be heard.
    enum Sign: Sendable, CaseIterable {
        case registration, changedRegistration, lightHeartbeat, versionQuery
    }

    @Test("A dead broker leaves at its time, though another one lives at its address", arguments: Sign.allCases)
    func isTakenOver(_ sign: Sign) {
        let node = CoreNode()
        node.register(Self.first, from: 1)
        node.register(Self.second, from: 2)
        for second in 1...11 {
            node.pass(.milliseconds(1_000))
            let fields: KeyValuePairs<String, String> = [
                "clusterName": "C", "brokerAddr": "10.0.0.1:10911", "brokerName": "broker-b",
            ]
            switch sign {
            case .registration: node.register(Self.second, from: 2)
            case .changedRegistration:
                node.register(Self.second.with { $0.version.counter = Int64(100 + second) }, from: 2)
            case .lightHeartbeat: _ = node.call(RequestCode.brokerHeartbeat, fields, from: 2)
            case .versionQuery: _ = node.call(RequestCode.queryDataVersion, fields, body: "{}", from: 2)
            }
            node.scan()
            #expect(node.group("broker-a").isEmpty == (second > 10), "after \(second) s")
        }
        #expect(node.group("broker-b") == [0: "10.0.0.1:10911"])
        #expect(node.routeData("A")?.brokerDatas.map(\.brokerName) == ["broker-b"])
        #expect(node.closed == [1])
    }

    enum End: Sendable, CaseIterable {
        case goodbye, closedConnection, silence
    }

    @Test("Of two brokers at one address the other one stays", arguments: End.allCases, ["broker-a", "broker-b"])
    func leavesAlone(_ end: End, _ leaving: String) {
        let node = CoreNode()
        node.register(Self.first, from: 1)
        node.register(Self.second, from: 2)
        let staying = leaving == "broker-a" ? Self.second : Self.first
        let connections: (leaving: UInt64, staying: UInt64) = leaving == "broker-a" ? (1, 2) : (2, 1)
        switch end {
        case .goodbye: node.unregister(name: leaving, from: connections.leaving)
        case .closedConnection: node.close(connections.leaving)
        case .silence:
            node.pass(.seconds(9))
            node.register(staying, from: connections.staying)
            node.pass(.seconds(9))
            node.scan()
        }
        #expect(node.group(leaving) == [:])
        #expect(node.group(staying.name!) == [0: "10.0.0.1:10911"])
        #expect(node.routeData("A")?.brokerDatas.map(\.brokerName) == [staying.name!])
        node.close(connections.staying)
        #expect(node.topicList() == #"{"topicList":[]}"#)
    }

    /// 1 and 2 register over connections of theirs, -1 and -2 end them: 1 is the one the broker has given up for 2. If the last
    /// registration came over 1, its close raises a doubt as any other does, and a probe decides.
    @Test(
        "A connection that the broker has given up takes nothing with it",
        arguments: [[1, 2, -1], [1, 2, 1, 2, -1]])
    func outlivesOldConnection(_ story: [Int]) {
        let node = CoreNode()
        for step in story {
            if step > 0 { node.register(from: UInt64(step)) } else { node.close(UInt64(-step)) }
            node.pass(.seconds(1))
        }
        #expect(node.group() == [0: "10.0.0.1:10911"])
        node.close(2)
        #expect(node.group() == [:])
    }

    @Test("Nor does a goodbye over it; one over the new connection counts") func outlivesOldGoodbye() {
        let node = CoreNode()
        for connection in [1, 2, 1] as [UInt64] { node.register(from: connection) }
        node.unregister(from: 1)
        #expect(node.group() == [0: "10.0.0.1:10911"])
        node.unregister(from: 2)
        #expect(node.group() == [:])
    }

    @Test("When the new connection ends first, the old one is the broker's again") func returnsToOldConnection() {
        let node = CoreNode()
        for connection in [1, 2, 1] as [UInt64] { node.register(from: connection) }
        node.close(2)
        #expect(node.group() == [0: "10.0.0.1:10911"])
        node.close(1)
        #expect(node.group() == [:])
    }
}
