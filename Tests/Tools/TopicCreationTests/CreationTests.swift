import BrokerAgent
import Remoting
import RemotingTransport
import Testing
import TopicCreation

@Suite struct CreationTests {
    private let site = Site()
    private let a: Broker, b: Broker

    init() throws { (a, b) = (try site.add("a"), try site.add("b", release: .v4)) }

    @Test func everyMasterGetsOneWrite() throws {
        #expect(try site.create { $0.isDryRun = true } == "" && !site.hasWrites)
        for _ in 1...2 { #expect(try site.create(["T", "T\r"]) == "") }
        #expect(a.codes == [17] && b.codes == [17])
        #expect(
            site.output == """
                T: plan: create on a and b (8 queues, perm 6)
                T: plan: create on a and b (8 queues, perm 6)
                T: created on a and b
                T: ready on 2 masters and 2 NameServers
                T: exists on a and b (8 queues, perm 6)
                T: ready on 2 masters and 2 NameServers

                """)
    }

    @Test(arguments: ["", "a.b", "é", String(repeating: "x", count: 128), "TBW102", "rmq_sys_x", "b", "C"])
    func aWrongNameStopsAllTopics(name: String) {
        #expect(throws: TopicRequest.Mistake.self) { try site.create(["T", name]) }
        #expect(!site.hasWrites)
    }

    @Test(arguments: [0, -1, 1_025, Int.max]) func aWrongCountIsAMistake(count: Int) {
        #expect(throws: TopicRequest.Mistake.self) { try site.create { $0.queues = count } }
    }

    @Test func optionsMustAgreeWithTheCopies() throws {
        a.put(read: 4, write: 3, "+message.type=FIFO")
        #expect(try site.create { $0.queues = 4 }.hasPrefix("T: a: the topic exists with 4 read and 3 write queues"))
        #expect(try site.create { $0.type = .normal }.hasPrefix("T: a: the topic exists with type FIFO"))
        #expect(!site.hasWrites)
        let c = try site.add("c")
        site.routePerm = 4
        #expect(try site.create() == "" && c.topic == a.topic && a.writes.isEmpty)
        #expect(try site.create { $0.type = .fifo } == "" && site.output.contains("--type has no effect on b"))
    }

    @Test(arguments: ["does not answer", "no master", "busy", "credentials", "another broker", "different masters"])
    func aGroupThatWasNotReadStopsAllWrites(reason: String) throws {
        let listing = b.listing
        switch reason {
        case "does not answer": b.isHung = true
        case "no master": b.listing?.brokerAddrs = [1: "10.0.0.2:10911"]
        case "busy": b.fixed[202] = (2, "busy")
        case "credentials": b.fixed[202] = (16, "username cannot be null.")
        case "another broker": b.listing?.brokerAddrs = [0: "10.0.0.1:10911"]
        default:
            var info = ClusterInfo()
            info.brokerAddrTable["b"] = BrokerData(cluster: "C", brokerName: "b", brokerAddrs: [0: "10.0.0.9:1"])
            site.fixed[106] = Site.answer(0, info.encoded())
        }
        let problems = try site.create()
        #expect(problems.hasPrefix("T: b: ") && problems.contains(reason) && !site.hasWrites, "\(problems)")
        (b.isHung, b.listing, b.fixed, site.fixed) = (false, listing, [:], [:])
        #expect(try site.create() == "")
    }

    @Test func aMasterInARouteAloneIsNoMaster() throws {
        b.put()
        b.listing = nil
        #expect(try site.create().hasPrefix("T: b: no master") && !site.hasWrites)
    }

    @Test func aRefusalIsNotRetried() throws {
        a.fixed[17] = (16, "User:x has no permission to access Topic:T from 10.0.1.1")
        let problems = try site.create { $0.wait = .seconds(60) }
        #expect(problems == "T: a: cannot write the topic: the account lacks the right Create on Topic:T")
        a.fixed = [:]
        #expect(try site.create() == "" && a.codes == [17, 17] && b.codes == [17])
    }

    @Test func aConfirmationIsNotEnough() throws {
        a.fixed[17] = (0, "")
        #expect(try site.create { $0.wait = .seconds(600) } == "T: a: it confirmed the change, but did not keep it")
    }

    @Test func aHungNameServerIsNamedAndDelaysTheBrokers() throws {
        (site.fixed[106], a.delayOfWrites) = (.failure(.timeout), .seconds(24))
        #expect(try site.create() == "T: NameServer ns-2: cannot list the brokers: no answer in time")
        #expect(site.output.contains("created on a and b"))
    }

    @Test(arguments: [(Int64(30), true), (40, false)]) func aRouteMayTakeOneHeartbeat(second: Int64, isInTime: Bool)
        throws
    {
        site.fixed[105] = Site.answer(17)
        site.at(second: second) { [unowned site] in site.fixed = [:] }
        #expect(try site.create() == (isInTime ? "" : "T: NameServer ns-2: the route lacks the queues of a and b"))
    }

    @Test func itWaitsForAllMasters() throws {
        #expect(
            try site.create { ($0.masters, $0.wait) = (3, .seconds(5)) } == "T: --masters is 3, but C has only a and b")
        #expect(site.elapsed == .seconds(5))
        site.at(second: 20) { [unowned site] in _ = try? site.add("c") }
        #expect(try site.create { ($0.masters, $0.wait) = (3, .seconds(60)) } == "")
        #expect(site.brokers.map { $0.writes.map(\.second) } == [[20], [20], [20]])
    }

    @Test(arguments: [false, true], [false, true]) func aTopicOfAnotherClusterNeedsForce(isUsed: Bool, spreads: Bool)
        throws
    {
        let other = try site.add("x", cluster: "D")
        other.put()
        if isUsed { other.use() }
        let problems = try site.create { ($0.cluster, $0.spreads) = ("C", spreads) }
        #expect(problems.hasPrefix("T: another RocketMQ cluster has it (D, on x)") && !site.hasWrites, "\(problems)")
    }

    @Test func aRefusedLookupDoesNotHideAnotherCluster() throws {
        let other = try site.add("x", cluster: "D")
        other.put()
        (site.fixed[105], site.unrouted) = (Site.answer(16), ["x"])
        #expect(try site.create { $0.cluster = "C" }.contains("another RocketMQ cluster") && !site.hasWrites)
    }

    @Test func anotherClusterIsOnlyRead() throws {
        let other = try site.add("x", cluster: "D", release: .v4)
        #expect(throws: TopicRequest.Mistake.self) { try site.create() }
        #expect(try site.create { $0.cluster = "E" } == "T: no NameServer lists the cluster E, only C and D")
        other.put()
        other.use()
        #expect(
            try site.create { ($0.cluster, $0.isForced) = ("C", true) }.hasPrefix(
                "T: it has messages on x, so only --spread adds it to a and b"))
        #expect(try site.spread(force: true) == "" && a.topic == other.topic)
        #expect(try site.create { $0.cluster = "C" } == "")
        other.isHung = true
        #expect(try site.create(["T", "U"]) { $0.cluster = "C" } == "" && other.writes.isEmpty)
        #expect(try site.spread().hasPrefix("T: x: cannot reach"))
    }
}
