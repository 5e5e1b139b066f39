import Basics
import FailureDetector
import NameServerCore
import Remoting
import Testing

extension CoreNode {
    static func protecting(limits: NameServerLimits = NameServerLimits()) -> CoreNode {
        CoreNode(limits: limits, tracking: Hearsay.key, detector: FailureDetector(policy: .protect))
    }

    /// The last letter of each group in the route, in upper case if it has the write bit.
    func writers(_ topic: String) -> String {
        (routeData(topic)?.queueDatas ?? []).map {
            $0.perm & PermissionBits.write == 0 ? String($0.brokerName.suffix(1)) : $0.brokerName.suffix(1).uppercased()
        }.joined()
    }
}

private func masterA(_ topics: String..., version: Int64) -> Registration {
    Registration().with { ($0.topics, $0.version.counter) = (topics.map { Registration.topic($0) }, version) }
}

private let whole = masterA("Orders", "Solo", "Carts", "Users", version: 1)
/// Without Orders, which broker-b has too, and without Solo.
private let reduced = masterA("Carts", "Users", version: 2)
private let masterB = masterA("Orders", "Carts", version: 1).with {
    ($0.name, $0.address) = ("broker-b", "10.0.0.3:10911")
}

private func start(_ node: CoreNode = .protecting()) -> CoreNode {
    node.register(whole)
    node.register(masterB, from: 9)
    return node
}

private func repeatTable(_ table: Registration = reduced, times: Int = 2, at node: CoreNode) {
    for _ in 0..<times {
        node.pass(.seconds(30))
        node.register(table)
        node.register(masterB, from: 9)
        node.scan()
    }
}

/// When queues that their master no longer has become read-only.
@Suite struct DroppedTopicTests {
    @Test(arguments: [false, true]) func halfAPeriodOfOneRegistrationIsProof(isCompressed: Bool) {
        let (node, table) = (start(), reduced.with { $0.compressed = isCompressed })
        node.register(table)
        node.pass(.seconds(15) - .milliseconds(1))
        node.register(table)
        #expect(node.writers("Orders") == "AB")
        node.pass(.milliseconds(1))
        node.register(table)
        #expect(["Orders", "Solo", "Carts"].map(node.writers) == ["aB", "A", "AB"])
        #expect(node.routeData("Orders")?.queueDatas.map(\.perm) == [4, 6])
    }

    @Test(arguments: [DetectorPolicy.apache, .off, .observe]) func otherModesKeepApachesRoute(policy: DetectorPolicy) {
        let node = start(CoreNode(detector: FailureDetector(policy: policy)))
        repeatTable(times: 3, at: node)
        #expect(node.writers("Orders") == "AB")
    }

    enum Interruption: CaseIterable {
        case piece, increment, newVersion, newConnection, refusedByLimit, wrongChecksum, damagedBody, refusedByShell
        case singleTopicRequest
    }

    @Test(arguments: Interruption.allCases) func anotherRegistrationInBetweenIsNoProof(_ interruption: Interruption) {
        let node = start()
        var (table, connection) = (reduced, UInt64(1))
        node.register(table)
        for round in 1...3 {
            node.pass(.seconds(20))
            switch interruption {
            case .piece: node.register(masterA("X", "Y", version: 2))
            case .increment: node.register(masterA("X", version: 2))
            case .newVersion: table.version.counter = Int64(2 + round)
            case .newConnection: connection += 1
            case .refusedByLimit:
                #expect(node.register(masterA("Orders", String(repeating: "x", count: 1_025), version: 2)).code == 1)
            case .wrongChecksum: #expect(node.register(whole.with { $0.crc = "1" }).code == 1)
            case .damagedBody: #expect(node.register(whole.with { $0.body = [123] }).code == 1)
            case .refusedByShell: node.core.registrationRefused(on: 1)
            case .singleTopicRequest: node.putTopic("X", on: "broker-a")
            }
            node.register(table, from: connection)
            #expect(node.writers("Orders") == "AB", "round \(round)")
        }
    }

    /// The node records only the pieces that it decodes, and decodes them again after a change of the group.
    @Test func aPieceThatIsDecodedTwiceInARowIsNoProof() {
        let (node, pieces) = (start(), [masterA("Orders", "Solo", version: 2), reduced])
        for round in 0..<6 {
            for (index, piece) in pieces.enumerated() {
                node.pass(.seconds(16))
                if round == 3, index == 1 { node.register(.slave(), from: 2) }
                node.register(piece)
                #expect(node.writers("Orders") == "AB" && node.writers("Carts") == "AB")
            }
        }
    }

    @Test func aRepeatedIncrementOrBatchIsNoProof() {
        for table in [masterA("Carts", version: 3), masterA("Carts", "Users", version: 3)] {
            let node = start()
            node.register(masterA("Orders", "Carts", "Users", "SELF_TEST_TOPIC", version: 2))
            repeatTable(table, times: 3, at: node)
            #expect(node.writers("Orders") == "AB")
        }
    }

    @Test func anOperatorsChangeDoesNotDelayTheProof() {
        let node = start()
        repeatTable(times: 1, at: node)
        _ = node.call(RequestCode.addWritePermOfBroker, ["brokerName": "broker-a"])
        repeatTable(times: 1, at: node)
        #expect(node.writers("Orders") == "aB")
    }

    @Test(arguments: [whole, masterA("Orders", version: 3), masterA("Orders", "Carts", "Users", version: 2)])
    func theNextRegistrationWithTheTopicOpensIt(registration: Registration) {
        let node = start()
        repeatTable(times: 3, at: node)
        #expect(node.writers("Orders") == "aB")
        node.register(registration)
        #expect(node.writers("Orders") == "AB")
    }

    @Test func aMasterThatMissesItsShortTimeoutReturnsWithTheMark() {
        let (node, table) = (start(), reduced.with { $0.timeoutMillis = 40_000 })
        repeatTable(table, at: node)
        node.pass(.seconds(41))
        node.register(masterB, from: 9)
        node.scan()
        #expect(node.writers("Orders") == "B")
        _ = node.call(RequestCode.brokerHeartbeat, ["clusterName": "C", "brokerAddr": "10.0.0.1:10911"])
        #expect(node.writers("Orders") == "aB")
    }

    @Test(arguments: [("1", "aB"), ("1 force", "Ab")]) func theLastBrokerStaysWritable(mark: String, expected: String) {
        let node = start()
        repeatTable(at: node)
        node.setMark(mark, of: "broker-b")
        #expect(node.writers("Orders") == expected)
        node.unregister("10.0.0.3:10911", name: "broker-b", from: 9)
        #expect(node.writers("Orders") == "A")
    }
}

/// Queues that no registration names reach a node that has restarted.
@Suite struct LeftoverHandoverTests {
    private func expectSameRoutes(
        _ node: CoreNode, _ source: CoreNode, _ comment: Comment? = nil,
        topics: [String] = ["Orders", "Solo", "Carts", "Users"]
    ) {
        #expect(topics.map { node.route($0).text } == topics.map { source.route($0).text }, comment)
    }

    /// After one round there is no proof yet, and after four the topics have left the image.
    @Test(arguments: [1, 2, 4], [false, true]) func aRestartedNodeKeepsThem(rounds: Int, registersFirst: Bool) {
        let source = start()
        repeatTable(times: rounds, at: source)
        let (node, next) = (CoreNode.protecting(), CoreNode.protecting())
        let topics = ["Orders", "Carts", "Users"]
        if registersFirst { node.register(reduced) }
        #expect(node.takeHandover(from: source) == [registersFirst ? .merged : .learned, .learned])
        expectSameRoutes(node, source, "after the handover", topics: topics)
        next.takeHandover(from: node)
        expectSameRoutes(next, source, "after a second handover", topics: topics)
        for node in [source, node] { repeatTable(times: 5, at: node) }
        expectSameRoutes(node, source, "first-hand", topics: topics)
        #expect(node.writers("Orders") == "aB")
        #expect(node.summary(of: reduced)?.registrationHash == source.summary(of: reduced)?.registrationHash)
    }

    /// The source has the master, so its image of the slave lacks Solo. The node has lost the master just before.
    @Test func aSlavesImageLeavesTheQueuesOfAFormerMaster() {
        let slave = reduced.with { ($0.id, $0.address, $0.actingMaster) = ("1", "10.0.0.2:10911", "false") }
        let (source, node) = (CoreNode.protecting(), CoreNode.protecting())
        for node in [source, node] {
            node.register(whole)
            node.register(slave, from: 2)
        }
        node.unregister()
        let outcomes = node.takeHandover(from: source) { $0.id != 0 }
        #expect(outcomes == [.merged])
        #expect(node.routeData("Solo")?.queueDatas.map(\.brokerName) == ["broker-a"])
    }

    /// The peer has restarted too, and has the dropped topics only from its copy of the master.
    @Test func aCopyFromAPeerThatWaitsForPiecesHasThem() throws {
        let (source, peer, node) = (start(), CoreNode.protecting(), CoreNode.protecting())
        peer.takeHandover(from: source)
        node.takeHandover(from: source)
        peer.register(reduced)
        try fetch(reduced, from: peer, at: node)
        expectSameRoutes(node, peer)
    }

    /// Pieces give no proof, so the source only reports the queues.
    @Test func theyArriveReadOnlyWithoutAProof() {
        let (source, node) = (start(), CoreNode.protecting())
        for round in 1...3 as ClosedRange<Int64> {
            source.register(masterA("Carts", "Users", version: 2 * round))
            source.register(masterA("X", "Y", version: 2 * round + 1))
        }
        node.takeHandover(from: source)
        #expect(["Orders", "Solo", "Carts"].map(source.writers) == ["AB", "A", "AB"])
        #expect(["Orders", "Solo", "Carts"].map(node.writers) == ["aB", "", "AB"])
        node.register(whole.with { $0.version.counter = 9 })
        #expect(["Orders", "Solo", "Carts"].map(node.writers) == ["AB", "A", "AB"])
    }

    @Test(arguments: [2, 4]) func aTopicThatAllItsMastersLackIsLeftOut(rounds: Int) throws {
        let (source, node) = (start(), CoreNode.protecting())
        for _ in 0..<rounds {
            source.pass(.seconds(30))
            source.register(reduced)
            source.register(masterB.with { ($0.topics, $0.version) = (reduced.topics, reduced.version) }, from: 9)
            source.scan()
        }
        node.takeHandover(from: source)
        #expect(source.writers("Orders") == "AB" && node.routeData("Orders") == nil)
        #expect(node.core.inspectIsNamed(topic: "Orders") == false, "it takes no room")
        try fetch(reduced, from: source, at: node)
        #expect(node.routeData("Orders") == nil, "after a fetch")
    }

    /// A slave may still have the topic's messages.
    @Test func aFetchLeavesTheStaleQueuesThatANodeHas() throws {
        let (source, node) = (start(), CoreNode.protecting())
        node.takeHandover(from: source)
        repeatTable(times: 4, at: source)
        try fetch(reduced, from: source, at: node)
        expectSameRoutes(node, source, topics: ["Orders", "Solo"])
    }

    private func fetch(_ broker: Registration, from peer: CoreNode, at node: CoreNode) throws {
        var image = ByteWriter()
        peer.core.encodeImages(of: [try #require(peer.token(of: broker))], into: &image)
        let copy = LearnedReplica(
            summary: try #require(peer.summary(of: broker)), origin: "ns-3",
            state: .witnessed(until: node.now + .seconds(120)))
        #expect(node.learn([copy], images: image.array()) == [.learned])
    }

    @Test func aPieceBeforeTheHandoverHidesNoTopic() {
        let (source, node) = (start(), CoreNode.protecting())
        node.register(masterA("Carts", "Users", version: 1))
        node.takeHandover(from: source)
        expectSameRoutes(node, source)
        node.pass(.seconds(70))
        node.scan()
        expectSameRoutes(node, source, "the other piece is slow")
    }

    @Test(arguments: [false, true]) func aWipeReachesABrokerThatRegisteredBeforeTheHandover(deletesTopics: Bool) {
        let (source, node) = (start(), CoreNode.protecting())
        for node in [source, node] {
            let setting = "deleteTopicWithBrokerRegistration=\(deletesTopics)"
            #expect(node.call(RequestCode.updateNameServerConfig, body: setting).code == ResponseCode.success)
        }
        _ = source.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])
        node.register(whole)
        node.takeHandover(from: source)
        for node in [source, node] { repeatTable(whole, at: node) }
        expectSameRoutes(node, source)
        #expect(node.writers("Orders") == "aB")
    }

    /// The slave still has the topics, with the permission of before the wipe.
    @Test(arguments: [1, 4]) func theyKeepTheirWipeIfTheSlaveRegistersBeforeItsMaster(rounds: Int) {
        let (source, node) = (CoreNode.protecting(), CoreNode.protecting())
        let slave = whole.with { ($0.id, $0.address, $0.actingMaster) = ("1", "10.0.0.2:10911", "false") }
        source.register(whole)
        repeatTable(times: rounds, at: source)
        source.register(slave, from: 2)
        _ = source.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])
        node.takeHandover(from: source)
        for node in [source, node] {
            node.register(slave, from: 2)
            node.register(reduced)
        }
        #expect(node.writers("Orders") == "aB")
        expectSameRoutes(node, source, topics: ["Orders", "Carts", "Users"])
    }

    /// The source does not know yet that the master has dropped Solo.
    @Test func theyKeepTheMastersQueuesIfTheSlaveRegistersBeforeIt() {
        let (source, node) = (CoreNode.protecting(), CoreNode.protecting())
        let slave = whole.with { ($0.id, $0.address, $0.actingMaster) = ("1", "10.0.0.2:10911", "false") }
        source.register(whole.with { $0.topics[1].perm = 4 })
        for node in [source, node] { node.register(slave, from: 2) }
        node.takeHandover(from: source)
        for node in [source, node] { node.register(reduced) }
        #expect(node.writers("Solo") == "a")
        expectSameRoutes(node, source)
    }

    @Test(arguments: [false, true]) func theyStayWithALearnedOldSlaveWhenTheMasterLeaves(masterRegisters: Bool) {
        let (source, node) = (CoreNode.protecting(), CoreNode.protecting())
        let master = whole.with { $0.actingMaster = nil }
        let slave = master.with { ($0.id, $0.address) = ("1", "10.0.0.2:10911") }
        source.register(master)
        source.register(slave, from: 2)
        node.takeHandover(from: source)
        if masterRegisters { node.register(master) }
        for node in [source, node] { node.unregister() }
        #expect(source.routeData("Orders")?.queueDatas.count == 1)
        expectSameRoutes(node, source, "while the slave is learned")
        node.register(slave, from: 2)
        expectSameRoutes(node, source, "first-hand")
    }

    /// The registration of a 4.x slave is no table, so it removes nothing.
    @Test(arguments: [false, true]) func theyStayWithAnOldSlaveThatRegisters(registersFirst: Bool) {
        let (source, node) = (CoreNode.protecting(), CoreNode.protecting())
        for node in [source, node] {
            _ = node.call(RequestCode.updateNameServerConfig, body: "deleteTopicWithBrokerRegistration=true")
        }
        let slave = whole.with { ($0.id, $0.address, $0.actingMaster) = ("1", "10.0.0.2:10911", nil) }
        source.register(whole.with { $0.actingMaster = nil })
        source.register(slave, from: 2)
        source.unregister()
        if registersFirst { node.register(slave, from: 2) }
        node.takeHandover(from: source)
        node.register(slave, from: 2)
        #expect(source.routeData("Orders")?.queueDatas.count == 1)
        expectSameRoutes(node, source)
    }

    @Test func theyStayWhenAnotherMasterReplacesTheLearnedOne() {
        let (source, node) = (start(), CoreNode.protecting())
        node.takeHandover(from: source)
        for node in [source, node] { node.register(reduced.with { $0.address = "10.0.0.2:10911" }, from: 2) }
        expectSameRoutes(node, source)
    }

    @Test(arguments: [nil, "true"]) func theyStayWithASlaveWhenTheLearnedMasterLeaves(acting: String?) {
        let (source, node) = (CoreNode.protecting(), CoreNode.protecting())
        let slave = reduced.with { ($0.id, $0.address, $0.actingMaster) = ("1", "10.0.0.2:10911", acting) }
        source.register(whole.with { $0.actingMaster = acting })
        node.takeHandover(from: source)
        for node in [source, node] {
            node.register(slave, from: 2)
            node.unregister()
        }
        expectSameRoutes(node, source)
    }

    @Test(arguments: [false, true]) func aSlaveOfVersion4HasThoseOfItsLostMaster(registersFirst: Bool) {
        let (source, node) = (CoreNode.protecting(), CoreNode.protecting())
        source.register(whole)
        source.register(.slave(), from: 2)
        source.unregister()
        if registersFirst { node.register(.slave(), from: 2) }
        node.takeHandover(from: source)
        expectSameRoutes(node, source)
        node.register(.slave(), from: 2)
        expectSameRoutes(node, source)
        #expect(node.routeData("Orders")?.queueDatas.count == 1)
    }

    @Test func aSlaveOfVersion4HasWhatAnOperatorHasAdded() {
        let (source, node) = (CoreNode.protecting(), CoreNode.protecting())
        source.register(whole)
        source.register(.slave(), from: 2)
        source.unregister()
        source.putTopic("Added", on: "broker-a")
        node.takeHandover(from: source)
        #expect(source.routeData("Added") != nil && node.route("Added").text == source.route("Added").text)
    }

    @Test func theDigestOfTheMarksChangesWithThem() throws {
        let node = start()
        let token = try #require(node.token())
        #expect(node.core.marksDigest(of: token) == 0)
        repeatTable(at: node)
        let both = node.core.marksDigest(of: token)
        _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": "Solo"])
        #expect(Set([0, both, node.core.marksDigest(of: token)]).count == 3)
        node.register(whole)
        #expect(node.core.marksDigest(of: token) == 0)
    }
}
