import BrokerAgent
import Remoting
import Testing
import TopicCreation

/// Routes list the topic on b, which no longer has it.
@Suite struct LostStoreTests {
    private let site = Site()
    private let a: Broker, b: Broker
    private let nameServers = "-n '10.0.2.1:9876;10.0.2.2:9876'"

    init() throws {
        (a, b) = (try site.add("a"), try site.add("b"))
        b.staleTopic = TopicConfig(topicName: "T", readQueueNums: 1, writeQueueNums: 1, perm: 6)
    }

    @Test(arguments: [false, true], [false, true]) func nothingIsWrittenBeforeTheDrain(spreads: Bool, isUsed: Bool)
        throws
    {
        a.put()
        if isUsed { a.use() }
        let problems = try site.create(groups: ["billing"]) { ($0.spreads, $0.cluster) = (spreads, "C") }
        let commands =
            "hearsay drain b --wait \(nameServers) && hearsay admin topic create T --spread --cluster C \(nameServers) "
            + "--group <GROUP> && hearsay doctor T \(nameServers) --group <GROUP> && hearsay undrain b \(nameServers)"
        #expect(problems.hasSuffix(commands) && problems.contains("stop no consumer") && !site.hasWrites, "\(problems)")
    }

    /// A node has made the queues read-only by itself. That ends with the creation, so it does not replace the drain.
    @Test(arguments: [false, true]) func queuesThatANodeHasClosedStillNeedTheDrain(spreads: Bool) throws {
        a.put()
        a.use()
        b.staleTopic?.perm = 4
        let state = #"{"uptimeMillis":1,"state":"writable","closedGroups":["b"]}"#
        site.fixed[RequestCode.explainTopic] = Site.answer(0, Array(state.utf8))
        let problems = try site.create { $0.spreads = spreads }
        #expect(problems.contains("it is missing on b") && problems.contains("hearsay drain b --wait"), "\(problems)")
        #expect(!site.hasWrites)
    }

    @Test func underTheDrainOnlyASpreadCreatesIt() throws {
        a.put()
        a.use()
        b.isDrained = true
        #expect(try site.create() == "" && site.output.contains("only --spread") && !site.hasWrites)
        #expect(try site.spread() == "" && b.topic == a.topic && b.perms == ["0", "4", "6"] && b.codes.first == 200)
    }

    @Test(arguments: [false, true], [false, true])
    func aTopicWithAnOrderIsRepairedByHand(isFIFO: Bool, isDrained: Bool) throws {
        if isFIFO { a.put("+message.type=FIFO") } else { a.put(read: 1, write: 1) }
        a.use()
        b.isDrained = isDrained
        let problems = try site.spread()
        #expect(
            problems.contains("mqadmin updateTopic \(nameServers) -t T -b") && !problems.contains("add a slave"),
            "\(problems)")
        #expect(!site.hasWrites)
    }

    @Test(arguments: [false, true], [false, true]) func aTopicThatNoMasterHasIsNotCreated(
        spreads: Bool, isDrained: Bool
    )
        throws
    {
        try site.add("x", cluster: "D")
        b.isDrained = isDrained
        for cluster in ["C", "D"] {
            let problems = try site.create(groups: ["billing"]) { ($0.spreads, $0.cluster) = (spreads, cluster) }
            #expect(
                problems.hasSuffix(
                    "hearsay doctor T \(nameServers) --group <GROUP> && hearsay undrain b \(nameServers)"))
            #expect(problems.contains("on b (1 queue)") && problems.contains("drain b --force --wait"), "\(problems)")
        }
        #expect(!site.hasWrites)
    }

    @Test(arguments: [false, true]) func theAdviceBeginsWithTheSlave(hasSlave: Bool) throws {
        if hasSlave { b.listing?.brokerAddrs[1] = "10.0.0.9:10911" }
        let problems = try site.create()
        #expect(
            problems.contains("After a lost store, first save the store of the slave at 10.0.0.9:10911") == hasSlave)
        #expect(problems.contains("slave") == hasSlave, "\(problems)")
    }

    /// The state is a node's answer about T. A registration that drops a topic leaves no time.
    @Test(arguments: [
        (#""state":"dropped","broker":"b","wallMillis":1"#, true), (#""state":"dropped","broker":"b""#, true),
        (#""state":"dropped","broker":"b","isRemembered":true"#, false), (#""state":"deleted","wallMillis":1"#, false),
        (#""state":"brokerLeft","broker":"b""#, true), (#""state":"neverRegistered""#, false),
    ])
    func aTopicWhoseMasterHasReturnedWithoutItIsNotCreated(state: String, isRefused: Bool) throws {
        b.staleTopic = nil
        site.fixed[RequestCode.explainTopic] = Site.answer(0, Array(#"{"uptimeMillis":1,\#(state)}"#.utf8))
        let problems = try site.create(groups: ["billing"])
        #expect(problems.contains("b had it, and now runs without it") == isRefused, "\(problems)")
        #expect(problems.contains("drain b --force --wait") == isRefused && site.hasWrites != isRefused)
    }

    /// With `deleteTopicWithBrokerRegistration`, a node goes on reporting the state `dropped` after the deletion.
    @Test func aDroppedTopicIsNewAfterItsDeletion() throws {
        let status = """
            {"node":"ns-2","software":"hearsay","uptimeMillis":1,"wallMillis":1,"brokers":[],"obstacles":[],"openFindings":[],"events":[],"lastEventSequence":0,
            "totals":{"brokers":2,"groups":2,"topics":0,"clusters":1},
            "counters":{"requests":0,"registrations":0,"heartbeats":0,"lookups":0,"lookupMisses":0},
            "topics":{"inUse":[],"inUseCount":0,"digests":[],"deleted":{"T":1}}}
            """
        let state = #"{"uptimeMillis":1,"state":"dropped","broker":"b"}"#
        b.staleTopic = nil
        site.fixed[RequestCode.getNodeStatus] = Site.answer(0, Array(status.utf8))
        site.fixed[RequestCode.explainTopic] = Site.answer(0, Array(state.utf8))
        #expect(try site.create() == "" && b.topic != nil)
    }

    @Test func aClosedCopyThatHasGotMessagesIsNeverReady() throws {
        a.put()
        a.use()
        a.join()
        b.isDrained = true
        site.at(second: 10) { [b] in
            b.put()
            b.use()
            b.put(perm: 0)
            b.join()
        }
        for _ in 1...2 { #expect(try site.spread().contains("b: it is closed (perm 0) but has messages")) }
        #expect(!site.output.contains("ready") && b.perms == ["0"])
    }
}
