import Basics
import FailureDetector
import NameServerCore
import Remoting
import Testing

/// Proofs of masters that mark their rounds as RocketMQ's do, beside increments and other connections.
@Suite struct TableProofTests {
    private static let own = ["SELF_TEST_TOPIC", "Carts"]
    private let node = CoreNode.protecting()

    /// broker-a and broker-b have Orders.
    init() {
        register(Self.own + ["Orders"], version: 1)
        node.register(
            Registration().with {
                ($0.name, $0.address, $0.timeoutMillis) = ("broker-b", "10.0.0.3:10911", 3_600_000)
                $0.topics = ["Orders", "Carts"].map { Registration.topic($0) }
            }, from: 9)
    }

    private func register(
        _ topics: [String], version: Int64, from connection: UInt64 = 1, address: String = "10.0.0.1:10911"
    ) {
        let registration = Registration().with {
            ($0.topics, $0.version.counter, $0.address) = (topics.map { Registration.topic($0) }, version, address)
        }
        #expect(node.register(registration, from: connection).code == ResponseCode.success)
    }

    /// The registrations after a table without Orders, 8 s apart and each with a new DataVersion, and whether they prove it.
    static let sequences: [([[String]], Bool)] = [
        ([own, own], true),
        ([["X"], own + ["X"]], true),
        ([["X", "Y"], ["Carts"], own + ["Y", "X", "Z"]], true),
        ([own + ["X"]], false),
        ([["X"], ["Y"], ["Z"]], false),
        ([["X"], own], false),
        ([["X"], ["Y"], own + ["Y"]], false),
        ([["X"], ["SELF_TEST_TOPIC", "X"]], false),
        ([["X", "Y"], own, ["X", "Y"], own], false),
    ]

    @Test(arguments: sequences) func aTableMustNameEverythingSinceAnEarlierOne(sequence: [[String]], isProof: Bool) {
        register(Self.own, version: 2)
        for (index, topics) in sequence.enumerated() {
            node.pass(.seconds(8))
            register(topics, version: Int64(3 + index))
        }
        #expect(node.writers("Orders") == (isProof ? "aB" : "AB"))
    }

    /// The record forgets the topics of an old DataVersion, which the piece lacks.
    /// Two batches of changes can look like a table that has grown.
    @Test(arguments: [(["X", "Y"], 2, true), (["X", "Y"], 3, false), (["X", "Y", "Z"], 2, false)])
    func withoutTheMarkOnlyARepetitionIsAProof(second: [String], version: Int64, isProof: Bool) {
        func register(_ topics: [String], version: Int64) {
            let registration = Registration().with {
                ($0.name, $0.address, $0.version.counter) = ("broker-c", "10.0.0.5:10911", version)
                $0.topics = topics.map { Registration.topic($0) }
            }
            node.register(registration, from: 5)
        }
        register(["Orders", "X"], version: 1)
        register(["X", "Y"], version: 2)
        node.pass(.seconds(16))
        register(second, version: version)
        #expect(node.writers("Orders") == (isProof ? "ABc" : "ABC"))
    }

    @Test func aPieceAfterALongTimeIsNoProof() {
        register(Self.own + ["Orders", "X"], version: 2)
        for round in 0..<10 {
            node.pass(.seconds(60))
            register(["Y"], version: Int64(3 + round))
            node.scan()
        }
        register(Self.own + ["Y"], version: 20)
        #expect(node.writers("Orders") == "AB")
    }

    /// The copy has an empty store, and registers three times as often as the master. With the same address and a higher
    /// DataVersion, it makes the node ignore the master's registrations.
    @Test(arguments: ["10.0.0.1:10911", "10.0.0.2:10911"], [0, 7] as [Int64])
    func aCopyOfTheMasterProvesNothing(address: String, version: Int64) {
        for step in 1...18 {
            node.pass(.seconds(10))
            register(Self.own, version: version, from: 2, address: address)
            #expect(node.writers("Orders") == "AB", "step \(step)")
            let restarted = CoreNode.protecting()
            restarted.takeHandover(from: node)
            #expect(restarted.writers("Orders") == "AB", "after a handover at step \(step)")
            if step % 6 == 0 { register(Self.own + ["Orders"], version: 1) }
        }
    }

    /// A master returns with an empty store. The connection of its old process closes, or stays half-open.
    @Test(arguments: [(true, 30), (false, 70)]) func anUnusedConnectionIsNoRival(closes: Bool, closedAfter: Int) {
        for time in stride(from: 10, through: 90, by: 10) {
            node.pass(.seconds(10))
            register(Self.own, version: 7, from: 2)
            #expect(node.writers("Orders") == (time < closedAfter ? "AB" : "aB"), "after \(time) s")
            if closes, time == 10 { node.close(1) }
        }
    }

    @Test(arguments: [false, true]) func aClosedConnectionMakesTheNodeAskForTheTable(sendsIncrement: Bool) throws {
        func isAsked(version: Int64) -> Bool {
            let body = #"{"counter":\#(version),"stateVersion":0,"timestamp":1700000000000}"#
            let fields: KeyValuePairs = ["clusterName": "C", "brokerAddr": "10.0.0.1:10911"]
            return node.call(RequestCode.queryDataVersion, fields, body: body)["changed"] == "true"
        }
        #expect(!isAsked(version: 1))
        let id = BrokerID.of(try #require(node.token(of: Registration())))
        node.detect(.broker(id, .connected(ProbeTarget(Address(host: "10.0.0.1", port: 10_911)))))
        node.detect(.connectedPeers(1))
        node.close(1)
        #expect(node.group() == [0: "10.0.0.1:10911"])
        let version: Int64 = sendsIncrement ? 2 : 1
        if sendsIncrement { register(["X"], version: version, from: 2) }
        #expect(isAsked(version: version) && isAsked(version: version))
        register(Self.own + ["Orders", "X"], version: version, from: 2)
        #expect(!isAsked(version: version))
    }
}
