import Basics
import NameServerCore
import ProblemCatalogue
import Remoting
import Testing

/// Groups without a master and brokers that left without a goodbye, as the status tells them.
@Suite struct TroublesTests {
    private func told(_ node: CoreNode, _ member: String) -> String? {
        let text = node.call(RequestCode.getNodeStatus, ["sinceEvent": "\(Int64.max)"]).text
        return text.split(separator: "\"\(member)\":[").dropFirst().first?.split(separator: "]").first.map(String.init)
    }

    private static let readOnly = [Registration.topic("A", perm: 4), Registration.topic("B", perm: 5)]

    /// What registers, who leaves, and why the group has no master.
    private static let groups: [(name: String, [Registration], leaves: Int64?, why: String?)] = [
        ("a master and its slave", [Registration(), .slave()], nil, nil),
        ("the master leaves", [Registration(), .slave()], 0, "lost"),
        ("the slave leaves", [Registration(), .slave()], 1, nil),
        ("the master was never there", [.slave(2, acting: "false")], nil, "lost"),
        ("a 4.x slave brings no topics", [.slave()], nil, "lost"),
        (
            "a slave acts as master", [Registration().with { $0.actingMaster = "true" }, .slave(acting: "true")], 0,
            "acting"
        ),
        ("nobody may write", [.slave(acting: "false").with { $0.topics = readOnly }], nil, "readOnly"),
        ("nobody is left", [Registration()], 0, nil),
    ]

    @Test(arguments: groups.indices) func groupsWithoutAMaster(_ index: Int) {
        let (name, registrations, leaver, why) = Self.groups[index]
        let node = CoreNode()
        for (connection, registration) in registrations.enumerated() {
            node.register(registration, from: UInt64(connection + 1))
        }
        if let leaver, let gone = registrations.first(where: { $0.identity.id == leaver })?.identity {
            node.unregister(gone.address, id: leaver)
        }
        #expect(
            told(node, "masterless") == why.map { #"{"cluster":"C","name":"broker-a","why":"\#($0)"}"# }, "\(name)")
        #expect(node.core.troubles(at: node.wallTime).masterless == (why == "lost" ? 1 : 0), "\(name)")
    }

    @Test func whoLeavesWithoutAGoodbyeIsMissed() {
        let node = CoreNode()
        func lost() -> Int { node.core.troubles(at: node.wallTime).lost }
        node.register(from: 1)
        node.unregister(from: 1)
        #expect(lost() == 0)
        // It crashes, and comes back at another address.
        node.register(from: 2)
        node.close(2)
        node.pass(.seconds(5))
        #expect(
            told(node, "lost")
                == #"{"cluster":"C","name":"broker-a","id":0,"address":"10.0.0.1:10911","sinceMillis":5000}"#)
        node.register(Registration().with { $0.address = "10.0.0.9:10911" }, from: 3)
        #expect(lost() == 0 && told(node, "lost") == nil)
        // It falls silent, and its machine becomes the slave of another one.
        node.pass(.seconds(121))
        node.scan()
        #expect(lost() == 1)
        #expect(told(node, "lost")?.hasSuffix(#""sinceMillis":0,"silenceMillis":121000}"#) == true)
        node.register(.slave(1, "10.0.0.9:10911"), from: 4)
        #expect(lost() == 0)
        // Nobody waits for ever.
        node.close(4)
        #expect(lost() == 1)
        node.pass(.seconds(3_600))
        #expect(lost() == 0)
    }

    @Test func thousandsOfThemAreForgotten() {
        let node = CoreNode()
        for number in 0..<1_000 {
            node.register(
                Registration().with { ($0.name, $0.address) = ("b-\(number)", "h-\(number):1") },
                from: UInt64(number + 1))
        }
        for number in 0..<1_000 { node.close(UInt64(number + 1)) }
        #expect(node.core.troubles(at: node.wallTime).lost == 256)
        #expect(told(node, "lost")?.contains("\"b-999\"") == true)
    }

    @Test func whatTheShellKnowsIsTold() {
        let node = CoreNode()
        let statement = Statement(.storage, "ns-1", [.detail: "the disk is full"])
        node.core.warnings = [NodeWarning(.storage, statement)]
        #expect(told(node, "warnings")?.hasPrefix(#"{"reason":"storage","text":"\#(statement.sentence)","#) == true)
    }
}
