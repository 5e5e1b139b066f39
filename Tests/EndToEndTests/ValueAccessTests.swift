// Who gets key-values and other internals, over HTTP and through a view.

import ClusterView
import Foundation
import NodeReport
import Remoting
import TestSupport
import Testing

@Suite(.ownThread) struct ValueAccessTests {
    private let directory = TemporaryDirectory()

    /// The forms in which earlier releases reported a conflict.
    private static let oldTexts = [
        "N/k was 'SECRET' at a and 'SECRET' at b before replication began, and neither is known to be newer",
        "N/k is '\u{301}SECRET was '' here and deleted at b; this node's value has no timestamp, so neither is known to be newer",
        "N/k is deleted here and 'SECRET' at b; this node has lost the stamp of its value, so neither is known to be newer",
        "b has N/k = 'SECRET', which is unknown here and older than 7 days",
    ]

    @Test func noReaderGetsAValue() throws {
        let (http, now) = (try PortReservation(), Int(Date().timeIntervalSince1970 * 1_000))
        try directory.write(Self.oldTexts.map { "\(now)\tdiverged\t\t\t\($0)\n" }.joined(), to: "kvConfig.json.history")
        let node = try NameServerProcess(
            ["orderMessageEnable": "true", "hearsay.nodes.http": http.address], directory: directory)
        let broker = try node.connect()
        try broker.register().expectOK()
        try broker.call(100, ["namespace": "ORDER_TOPIC_CONFIG", "key": "A", "value": "broker-a:4711"]).expectOK()
        func get(_ path: String, _ field: String = "X-Forwarded-For: 192.0.2.7\r\n") throws -> String {
            let connection = try RawConnection(port: http.port)
            try connection.send("GET \(path) HTTP/1.1\r\nHost: localhost\r\n\(field)\r\n")
            let answer = try connection.receiveHTTP()
            #expect(answer.status == 200, "\(path)")
            return answer.text
        }
        for path in ["/api/history", "/page/history?seconds=600", "/page/events?seconds=600"] {
            let text = try get(path)
            #expect(text.contains(#"N\/k"#) && !text.contains("SECRET"), "\(path): \(text)")
        }
        for (path, standIn) in [("/api/topics/A", "***"), ("/page/route?topic=A", "kv get ORDER_TOPIC_CONFIG A")] {
            for text in [try get(path, ""), try get(path)] {
                #expect(text.contains(standIn) && !text.contains("broker-a:4711"), "\(text)")
            }
        }
    }

    @Test func aHostThatMayNotLookUpGetsAlertsWithoutNamesOfTopics() throws {
        let http = try PortReservation()
        let node = try NameServerProcess(
            ["hearsay.nodes.http": http.address, "hearsay.access.lookup.networks": "127.0.0.1"], directory: directory)
        let (broker, client) = (try node.connect(), try node.connect())
        try broker.register(Registration { $0.topics = [.init("Merger"), .init("B")] }).expectOK()
        try client.route("Merger").expectOK()
        broker.close()
        func metrics(from host: String) throws -> String {
            let connection = try RawConnection(port: http.port, from: host)
            try connection.send("GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n")
            return try connection.receiveHTTP().text
        }
        let isNamed = try poll(within: .seconds(90), every: .milliseconds(200)) {
            _ = try client.route("Merger")
            return try metrics(from: "127.0.0.1").contains(#"level="critical",subject="broker-a",topic="Merger""#)
        }
        try #require(isNamed)
        let outside = try metrics(from: "127.0.0.2")
        #expect(!outside.contains("Merger") && outside.contains("\nhearsay_unwritable_topics 1\n"))
        #expect(outside.contains(#"level="critical",subject="broker-a",topic="""#))
    }

    @Test(arguments: oldTexts) func theConsoleDropsTheValuesOfAnEarlierRelease(text: String) throws {
        let event = #"{"wallMillis":1,"kind":"diverged","text":"\#(text)"}"#
        let answer = RemotingCommand(request: 0, body: Array(#"{"events":[\#(event)],"traffic":[]}"#.utf8))
        let history = try #require(CallResult.success(answer).document(NodeHistory.self))
        let shown = ClusterHistory([("a", history.events)]).events[0].text
        #expect(shown.hasSuffix("N/k: the nodes differ, and hearsay diff shows the values"))
    }

    @Test func aViewForClientsRefusesEveryOtherCode() throws {
        let (inner, outer) = (try PortReservation(), try PortReservation())
        func configure(_ more: String) throws -> String {
            try directory.write(
                "nodes: [{name: a, listen: '\(inner.address)'}]\n"
                    + "views: [{name: outside, port: \(outer.port), default: 'mq.example.com:{port}'\(more)}]",
                to: "c.yaml")
        }
        let node = ClusterMember(
            name: "a", reservation: inner,
            arguments: ["serve", "--config", try configure(", clientsOnly: false"), "--node", "a"],
            greeting: "boot success")
        try node.start()
        let (broker, client) = (try node.connect(), try RawConnection(port: outer.port))
        try broker.register().expectOK()
        #expect(try client.call(319).code == 0)

        _ = try configure("")
        try node.reload()
        let codes: [Int32] = Array(-1...1_100) + Array(29_000...29_020)
        #expect(try codes.filter { try client.call($0, ["topic": "A"]).code != 16 } == [105, 106])
        #expect(try broker.call(319).code == 0)
        let route = try Command(["route", "A", "-n", outer.address, "--timeout", "20s"])
        #expect(route.status == .exit(0) && route.output.contains("mq.example.com:10911"), "\(route)")

        let check = try Command(["check", try configure(", clientsOnly: true, allow: [register]")])
        #expect(check.status == .exit(2) && check.errors.contains("cannot be combined with clientsOnly"), "\(check)")
    }
}
