import Basics
import FoundationEssentials
import Remoting
import TestTraits
import Testing

@testable import NameServerCore

@Suite struct CallerTests {
    private let node = CoreNode.withTwoBrokers()

    private func connect(_ host: String) -> Caller {
        var caller = Caller()
        caller.slot = node.core.addCaller(
            at: Address(host: host, port: 1), language: 0, version: 515, view: .mainPort, now: node.now)
        return caller
    }

    private func ask(_ topics: [String], as caller: Caller) {
        node.caller = caller
        for topic in topics { _ = node.route(topic) }
        node.caller = Caller()
    }

    /// `host topic` of every remembered lookup.
    private func remembered() -> [String] {
        var found: [String] = []
        for (connection, table) in zip(node.core.callers.connections, node.core.callers.tables) {
            found += table.all.map {
                "\(connection?.address.host ?? "?") \(node.core.callers.names.text(of: $0.topic))"
            }
        }
        return found.sorted()
    }

    /// Lets time pass without letting the brokers expire.
    private func sweep(after duration: Duration) {
        node.pass(duration)
        node.core.sweepCallers(now: node.now)
    }

    @Test(.slow, arguments: 0..<10 as Range<UInt64>) func itRemembersWhatAPlainTableWould(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let callers = (0..<20).map { (host: "h\($0)", caller: connect("h\($0)")) }
        let topics = ["both", "only-a", "only-b"] + (0..<20).map { "missing-\($0)" }
        var model: [String: Instant] = [:]
        for _ in 0..<20 {
            for _ in 0..<40 {
                let (one, topic) = (callers[Int(random.next() % 20)], topics[Int(random.next() % 23)])
                ask([topic], as: one.caller)
                model["\(one.host) \(topic)"] = node.now
            }
            sweep(after: .seconds(700))
            model = model.filter { node.now - $0.value < CallerLog.retention }
            #expect(remembered() == model.keys.sorted())
        }
        sweep(after: CallerLog.retention)
        #expect(node.core.callers.names.count == 3)
        #expect(node.call(RequestCode.getCallers).text.hasSuffix(#""connections":[],"unasked":[]}"#))
    }

    @Test func limitsAreReportedAndClosedConnectionsMakeRoom() {
        node.core.callers.limits = CallerLog.Limits(connections: 2, lookups: 3, missingTopics: 1)
        let (first, second) = (connect("a"), connect("b"))
        ask(["both", "x"], as: first)
        #expect(!node.call(RequestCode.getCallers).text.contains("fullMillis"))
        ask(["y", String(repeating: "z", count: 256), "both", "only-a"], as: second)
        #expect(connect("c").slot == 0)
        #expect(remembered() == ["a both", "a x", "b both"])
        let report = node.call(RequestCode.getCallers).text
        #expect(report.contains("fullMillis") && report.hasSuffix(#""unasked":["only-b"]}"#))
        node.core.callerClosed(first)
        sweep(after: .seconds(10))
        ask(["y"], as: connect("c"))
        #expect(remembered() == ["b both", "c y"])
        sweep(after: CallerLog.retention)
        #expect(!node.call(RequestCode.getCallers).text.contains("fullMillis"))
    }

    private struct Page: Decodable {
        struct Topic: Decodable { var name: String }
        struct Connection: Decodable {
            var address: String
            var topics: [Topic]
        }
        var connections: [Connection]
        var unasked: [String]
        var nextPage: String?
    }

    /// One connection fills several pages, and its table grows between them.
    @Test(.slow, arguments: [nil, "both"]) func pagesListEveryLookup(topic: String?) throws {
        let large = connect("large")
        ask(["both"] + (0..<6_000).map { "%RETRY%\($0)" }, as: large)
        for host in 0..<1_000 { ask([host % 2 == 0 ? "both" : "only-a"], as: connect("h\(host)")) }
        let expected = Set(remembered().filter { topic == nil || !$0.hasSuffix("only-a") })
        var (listed, unasked, next, pages): (Set<String>, [String], String?, Int) = ([], [], "0", 0)
        while let page = next {
            let text = node.call(RequestCode.getCallers, ["page": page, topic == nil ? "none" : "topic": "both"]).text
            let answer = try JSONDecoder().decode(Page.self, from: Data(text.utf8))
            for connection in answer.connections {
                listed.formUnion(connection.topics.map { "\(connection.address.dropLast(2)) \($0.name)" })
            }
            unasked += answer.unasked
            (next, pages) = (answer.nextPage, pages + 1)
            if pages == 1 { ask((0..<500).map { "late-\($0)" }, as: large) }
        }
        let isComplete = listed.filter { !$0.contains("late-") } == expected
        #expect(isComplete && pages > 4 && unasked == (topic == nil ? ["only-b"] : []))
    }

    @Test(
        arguments: [("", 1), ("-1.0.0.0", 1), ("1.2", 1), ("4000000000.0.0.4000000000", 0), ("1.4000000000.1.0", 0)]
            as [(String, Int32)])
    func anyCursorIsAnswered(cursor: String, code: Int32) {
        ask(["both"], as: connect("a"))
        #expect(node.call(RequestCode.getCallers, ["page": cursor]).code == code)
    }

    @Test(arguments: [("DefaultHeartBeatSyncerTopic", true), ("broker-c", true), ("C", true), ("only-b", false)])
    func aProxyIsKnownByItsLookups(topic: String, isProxy: Bool) {
        node.register(
            Registration().with {
                ($0.name, $0.address, $0.topics) = (
                    "broker-c", "10.0.0.9:1", ["broker-c", "C"].map { Registration.topic($0) }
                )
            }, from: 9)
        ask(["both", topic], as: connect("a"))
        #expect(node.call(RequestCode.getCallers).text.contains("isProxy") == isProxy)
        node.pass(CallerReport.pollingWindow)
        let drain = node.call(RequestCode.getDrain, ["brokerName": "broker-a", "sinceUptime": "1000"]).text
        #expect(drain.contains(#""polling":0,"#) && drain.contains(#""keptByProxy":["both"]"#) == isProxy)
    }

    @Test func aNameThatComesBackIsNotTakenForAnother() {
        let caller = connect("a")
        ask(["only-b", "only-b"], as: caller)
        node.unregister("10.0.0.3:10921", name: "broker-b", from: 3)
        sweep(after: CallerLog.retention)
        node.register(
            Registration().with { ($0.name, $0.address, $0.topics) = ("c", "10.0.0.9:1", [Registration.topic("new")]) })
        ask(["missing", "new", "new"], as: caller)
        #expect(remembered() == ["a missing", "a new"])
    }

    @Test func onlyRepeatedAndUnusualMissesAreInTheStatus() {
        let normal = ["%RETRY%group", "TBW102", "RMQ_SYS_TRACE_TOPIC", "DefaultHeartBeatSyncerTopic"]
        let caller = connect("a")
        for _ in 0..<3 { ask(normal + ["typo", "both"], as: caller) }
        ask(["once"], as: caller)
        let expected = #""missingTopics":[{"name":"typo","count":3,"sinceMillis":0,"hosts":["a"]}]"#
        #expect(node.call(RequestCode.getNodeStatus).text.contains(expected))
        node.pass(CallerReport.pollingWindow)
        #expect(!node.call(RequestCode.getNodeStatus).text.contains("missingTopics"))
    }

    @Test func aDrainWaitsForEachOpenConnectionAndTopic() {
        let (producer, consumer, closed) = (connect("p"), connect("c"), connect("x"))
        for caller in [producer, consumer, closed] { ask(["both", "only-b"], as: caller) }
        node.core.callerClosed(closed)
        node.pass(.seconds(2))
        func isStale(_ count: Int, of polling: Int) -> Bool {
            node.call(RequestCode.getDrain, ["brokerName": "broker-a", "sinceUptime": "1000"]).text.contains(
                #""polling":\#(polling),"stale":\#(count),"#)
        }
        #expect(isStale(2, of: 2))
        ask(["both"], as: consumer)
        ask(["only-b"], as: producer)
        #expect(isStale(1, of: 2))
        node.pass(.seconds(119))
        #expect(isStale(0, of: 1))
    }

    @Test func aNodeTellsWhyThereIsNoRoute() {
        func state(_ topic: String) -> Substring {
            node.call(RequestCode.explainTopic, ["topic": topic]).text.drop { $0 != "," }.dropFirst(9).dropLast()
        }
        #expect(state("both") == #""writable","obstacles":[]"#)
        #expect(state("other") == #""neverRegistered""#)
        node.setMark("1 force", of: "broker-a")
        _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-b"])
        #expect(
            state("both")
                == #""notWritable","obstacles":["broker-a is drained","the write permission of broker-b is wiped"]"#)
        _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": "only-a"])
        #expect(state("only-a") == #""deleted","wallMillis":1800000000000"#)
        node.unregister("10.0.0.3:10921", name: "broker-b", from: 3)
        #expect(
            state("only-b")
                == #""brokerLeft","broker":"broker-b","wallMillis":1800000000000,"address":"10.0.0.3:10921""#)
    }
}
