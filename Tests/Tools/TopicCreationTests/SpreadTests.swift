import BrokerAgent
import Remoting
import RemotingTransport
import Testing
import TopicCreation

/// The topic has messages on a, and is missing on b.
@Suite struct SpreadTests {
    private let site = Site()
    private let a: Broker, b: Broker

    init() throws {
        (a, b) = (try site.add("a"), try site.add("b"))
        a.put("+message.type=DELAY,+queue.type=SimpleCQ")
        a.use()
    }

    private var offsets: [String] { b.core.offsets.all.map { "\($0.group) \($0.queue.queueID) \($0.offset)" } }

    @Test func queuesOpenAMinuteAfterTheLastRoute() throws {
        #expect(try site.create() == "" && site.output.contains("only --spread"))
        #expect(try site.create { ($0.spreads, $0.isDryRun) = (true, true) } == "" && !site.hasWrites)
        #expect(site.output.contains("same key") && site.output.contains("broadcasting"))
        site.fixed[105] = Site.answer(17)
        site.at(second: 20) { [unowned site] in site.fixed = [:] }
        site.at(second: 50) { [a] in a.use(by: "late") }
        #expect(try site.spread() == "" && b.topic == a.topic && a.writes.isEmpty)
        #expect(b.codes == [200, 17, 15, 15, 17, 200, 15, 15, 17])
        #expect(b.perms == ["0", "4", "6"] && b.writes.last?.second == 80)
        #expect(offsets == ["billing 0 0", "billing 1 0", "late 0 0", "late 1 0"])
    }

    @Test(arguments: [9, 10, 11, 20, 21, 29]) func onlySpreadResumes(dials: Int) throws {
        site.dialsLeft = dials
        #expect(throws: Site.Interruption.self) { try site.spread() }
        site.dialsLeft = .max
        let (before, start) = (b.codes, site.elapsed)
        #expect(try site.create() == "" && b.codes == before)
        #expect(site.output.contains("--spread makes it writable") == (b.topic != nil))
        #expect(try site.spread() == "" && b.topic == a.topic && site.elapsed - start >= .seconds(60))
        #expect(b.perms == ["0", "4", "6"] && offsets == ["billing 0 0", "billing 1 0"])
    }

    @Test func aReadOnlyCopyOfAnEarlierReleaseIsResumed() throws {
        b.put(perm: 4, "+message.type=DELAY")
        #expect(try site.spread() == "" && b.codes == [200, 15, 15, 17] && b.writes.last?.second == 60)
    }

    @Test(arguments: ["used", "used in a read queue", "other counts", "read-only everywhere"])
    func otherReadOnlyCopiesStay(kind: String) throws {
        b.put("+message.type=DELAY")
        if kind.hasPrefix("used") { b.use() }
        b.put(read: kind == "other counts" ? 3 : 2, perm: 4)
        if kind == "read-only everywhere" { a.put(perm: 4) }
        if kind == "used in a read queue" {
            a.put(write: 1)
            b.put(write: 1, perm: 4)
            b.fixed[202] = (0, #"{"offsetTable":{{"brokerName":"b","queueId":0}:{"maxOffset":0}}}"#)
        }
        #expect(try site.spread() == "" && !site.hasWrites && site.output.contains("stays unwritable"))
    }

    @Test func aCopyThatChangesDuringTheWaitIsNotOverwritten() throws {
        site.at(second: 30) { [b] in b.put(read: 16, write: 16) }
        #expect(try site.spread() == "" && b.topic?.readQueueNums == 16)
    }

    @Test(arguments: [
        "FIFO", "an ordered", "ordered topic", "whether", "static", "ns-2", "type NORMAL", "0 queues",
        "one write queue",
        "LITE", "PRIORITY", "COMPACTION", "writable on no master", "4.x", "enablePropertyFilter", "maxMessageSize",
        "consumeEnable", "groupRetryPolicy", "consumeBroadcastEnable", "forbidden", "assign()", "all consumer groups",
        "topic's consumer groups", "busy",
    ])
    func itRefuses(reason: String) throws {
        switch reason {
        case "FIFO", "LITE", "PRIORITY": a.put("+message.type=\(reason)")
        case "COMPACTION": a.fixed[351] = (0, #"{"attributes":{"cleanup.policy":"COMPACTION"},"topicName":"T"}"#)
        case "one write queue": a.put(write: 1)
        case "writable on no master": a.put(perm: 4)
        case "4.x": try site.add("c", release: .v4)
        case "enablePropertyFilter", "maxMessageSize": a.fixed[26] = (0, "password=secret\n\(reason)=secret\n")
        case "consumeEnable", "consumeBroadcastEnable":
            a.join(model: "BROADCASTING")
            b.putGroup(#""\#(reason)":false"#)
        case "groupRetryPolicy":
            a.putGroup(#""groupRetryPolicy":{"type":"EXPONENTIAL"}"#)
            b.putGroup(#""groupRetryPolicy":{"type":"CUSTOMIZED"}"#)
        case "forbidden": a.fixed[201] = (0, #"{"forbiddenTable":{"audit":{"T":4}},"subscriptionGroupTable":{}}"#)
        case "assign()": a.join(topic: nil)
        case "all consumer groups": b.fixed[201] = (16, "no")
        case "topic's consumer groups": a.fixed[300] = (16, "no")
        case "busy": a.fixed[203] = (2, "busy")
        case "an ordered": a.put(order: true)
        case "ordered topic": site.fixed[101] = Site.answer(0)
        case "whether": site.fixed[101] = Site.answer(16)
        case "static": a.fixed[351] = (0, #"{"mappingDetail":{"hostedQueues":{0:[]}},"topicName":"T"}"#)
        case "ns-2": site.fixed[106] = .failure(.timeout)
        case "type NORMAL": try site.add("c").put()
        default: a.put(read: 0, write: 0)
        }
        let problems = try site.spread()
        #expect(problems.contains(reason) && !site.hasWrites, "\(problems)")
        #expect(try site.create { ($0.spreads, $0.isDryRun) = (true, true) } == problems)
        #expect(!(problems + site.output).contains("secret"))
    }

    @Test func harmlessDifferencesAreNoObstacle() throws {
        a.put("+reserve.time=48")
        a.fixed[26] = (0, "timerWheelEnable=true\r\nenablePropertyFilter=false\r\n")
        a.putGroup(#""consumeBroadcastEnable":false,"groupRetryPolicy":{"x":1,"y":2}"#)
        b.putGroup(#""groupRetryPolicy":{"y":2,"x":1}"#)
        a.join(topic: "Other")
        #expect(try site.spread() == "" && b.topic == a.topic && !b.codes.contains(200))
    }

    @Test(arguments: [(Int32(26), "a"), (26, "b"), (203, "a"), (203, "b"), (402, "a")], [Int32(16), 3])
    func aDeniedCheckNeedsForce(request: (code: Int32, master: String), answer: Int32) throws {
        (request.master == "a" ? a : b).fixed[request.code] = (answer, "no")
        let problems = try site.spread()
        #expect(problems.contains("not checked") && problems.contains("--force") && !site.hasWrites, "\(problems)")
        #expect(try site.spread(force: true) == "" && b.topic == a.topic)
        #expect(site.output.contains("warning: T: \(request.master): not checked"))
    }

    @Test func aCheckThatIsDeniedLaterStopsTheSpread() throws {
        site.at(second: 10) { [b] in b.fixed[203] = (16, "no") }
        #expect(try site.spread().contains("--force") && b.perms == ["0", "4", "0"])
    }

    @Test func forceDoesNotOverruleAFailedCheck() throws {
        (a.fixed[26], b.fixed[26]) = ((0, "maxMessageSize=1"), (0, "maxMessageSize=2"))
        #expect(try site.spread(force: true).contains("maxMessageSize") && !site.hasWrites)
    }

    @Test(arguments: [(Int64(88), true), (93, false)]) func queuesStayClosedUntilEveryMemberConnects(
        second: Int64, opens: Bool
    ) throws {
        for (broker, id) in [(a, "m1"), (a, "m2"), (b, "m1")] { broker.join(id) }
        site.at(second: second) { [b] in b.join("m2") }
        let problems = try site.spread()
        #expect(opens ? problems == "" : problems.contains("billing has not connected from m2"), "\(problems)")
        #expect(b.perms == (opens ? ["0", "4", "6"] : ["0"]))
        #expect(b.writes.allSatisfy { $0.request["perm"] != "4" || $0.second >= second })
    }

    @Test func aMemberThatStopsIsNotAwaited() throws {
        a.join()
        site.at(second: 10) { [a] in a.fixed[203] = (206, "not online") }
        #expect(try site.spread() == "" && b.topic == a.topic)
    }

    @Test(arguments: [Int32(0), 401, 15, 105]) func aFailedStepLeavesTheCopyClosed(code: Int32) throws {
        a.handle(
            RemotingCommand(request: 401, body: Array(#"{"topic":"T","consumerGroup":"billing","mode":"POP"}"#.utf8)))
        (b.fixed[code], site.fixed[code]) = ((16, "no"), Site.answer(17))
        if code != 0 { #expect(try site.spread().contains("left closed") && b.topic?.perm == 0) }
        (b.fixed, site.fixed) = ([:], [:])
        #expect(try site.spread() == "" && b.topic == a.topic)
        let modes = String(decoding: b.handle(RemotingCommand(request: 402))?.body ?? [], as: UTF8.self)
        #expect(modes.contains("POP"))
    }

    @Test(arguments: ["a: it has left", "b: it has left", "does not answer", "assign()", "has not connected"])
    func aChangeDuringTheWaitClosesTheCopy(reason: String) throws {
        site.at(second: 30) { [a, b] in
            switch reason {
            case "a: it has left": a.isRegistered = false
            case "b: it has left": b.isRegistered = false
            case "does not answer": a.isHung = true
            default: a.join(topic: reason == "assign()" ? nil : "T")
            }
        }
        let problems = try site.spread()
        #expect(
            problems.contains(reason) && problems.contains("left closed") && b.perms == ["0", "4", "0"], "\(problems)")
        if !a.isRegistered { #expect(try site.spread().contains("not writable") && site.create() != "") }
    }

    @Test func aPageOfGroupsHidesNoForbiddenEntry() throws {
        a.rewrite = { request, answer in
            guard request.code == 201, request["groupSeq"] == nil else { return }
            answer.body = Array(#"{"forbiddenTable":{"audit":{"T":4}},"subscriptionGroupTable":{}}"#.utf8)
        }
        #expect(try site.spread().contains("forbidden") && !site.hasWrites)
    }

    @Test(arguments: [RemotingVersion.v5_3_1, RemotingVersion.v5_3_3])
    func anOldProxyIsNamedIfMembersDoNotConnect(version: Int32) throws {
        for broker in [a, b] { broker.rewrite = { $1.version = version } }
        a.join()
        let problems = try site.spread()
        #expect(
            problems.contains("has not connected") && problems.contains("gRPC") == (version == RemotingVersion.v5_3_1))
    }

    @Test func aMasterThatAppearsMeanwhileIsLeftOut() throws {
        site.at(second: 30) { [unowned site] in _ = try? site.add("c") }
        #expect(try site.spread() == "" && b.topic == a.topic && site.brokers[2].writes.isEmpty)
        #expect(site.output.contains("warning: T: c: it has appeared"))
    }

    @Test func emptyTopicsWithGroupsShareOneReadingAndOneWait() throws {
        let names = (1...5).map { "U\($0)" }
        for name in names {
            a.handle(RemotingCommand(request: 17, fields: ["topic": name]))
            a.commit("billing", topic: name)
        }
        #expect(try site.create(names) == "" && !site.hasWrites)
        #expect(try site.create(names + ["New"]) { $0.spreads = true } == "" && site.elapsed < .seconds(65))
        #expect([a.counts[201], b.counts[201], b.counts[200], b.counts[15]] == [1, 1, 1, 40])
        #expect(site.output.contains("New: no master has it, so it is a new topic"))
    }

    @Test func aPartOfTheGroupsProvesNoAbsence() throws {
        (b.fixed[201], b.groupCount) = ((0, #"{"subscriptionGroupTable":{"audit":{}}}"#), 2)
        #expect(try site.spread().contains("b: cannot read all consumer groups") && !site.hasWrites)
    }

    @Test func aGroupKeepsAllItsSettings() throws {
        let rest = #""k":"v"},"consumeEnable":false,"future":[1,"2"],"groupName":"billing"}"#
        a.fixed[201] = (0, #"{"subscriptionGroupTable":{"billing":{"attributes":{\#(rest)}}"#)
        #expect(try site.spread() == "")
        let bodies = b.writes.filter { $0.request.code == 200 }.map { String(decoding: $0.request.body, as: UTF8.self) }
        #expect(bodies == [#"{"attributes":{"+\#(rest.dropFirst())"#])
    }

    @Test func theOffsetsOfADeletedGroupAreNoObstacle() throws {
        (a.fixed[201], b.fixed[15]) = ((0, #"{"subscriptionGroupTable":{}}"#), (26, "Group billing not exist!"))
        #expect(try site.spread() == "" && !b.codes.contains(200))
    }
}
