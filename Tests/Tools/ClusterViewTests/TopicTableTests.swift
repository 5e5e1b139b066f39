import Remoting
import RemotingTransport
import Testing

@testable import ClusterView

/// The table of topics, which never shows what is unknown as 0.
@Suite struct TopicTableTests {
    private func answer(_ json: String) -> CallResult {
        .success(RemotingCommand(request: ResponseCode.success, body: Array(json.utf8)))
    }

    /// Broker a is writable, b is read-only, and c has no master.
    private func respond(to request: RemotingCommand) -> CallResult {
        if request.code == RequestCode.explainTopic {
            return answer(#"{"uptimeMillis":1,"state":"\#(request["topic"] == "old" ? "deleted" : "writable")"}"#)
        }
        let groups = [("a", 0, 6), ("b", 0, 4), ("c", 1, 6)]
        let brokers = groups.map { #"{"cluster":"C","brokerName":"\#($0.0)","brokerAddrs":{"\#($0.1)":"h:1"}}"# }
        let queues = groups.map { #"{"brokerName":"\#($0.0)","readQueueNums":8,"writeQueueNums":4,"perm":\#($0.2)}"# }
        return answer(
            #"{"brokerDatas":[\#(brokers.joined(separator: ","))],"queueDatas":[\#(queues.joined(separator: ","))]}"#)
    }

    private func table(_ names: [String] = ["orders", "idle", "TBW102"], isOneDown: Bool = false) throws -> TopicTable {
        let callers = answer(
            """
            {"uptimeMillis":90000,"isCut":false,"unasked":[],"connections":[{"address":"h:2","language":0,"version":1,"isOpen":true,
            "topics":[{"name":"orders","ageMillis":12000},{"name":"old","ageMillis":0},{"name":"%RETRY%g","ageMillis":0}]}]}
            """)
        let down: [(node: String, answer: CallResult)] = isOneDown ? [("ns-1", .failure(.timeout))] : []
        let report = CallerReport(
            (down + [("ns-2", callers)]).map { NodeAnswer($0.0, $0.1) }, system: SystemTopics(of: nil))
        let source = try TopicTable.Source(lists: down + [("ns-2", answer(#"{"topicList":\#(names)}"#))], report, nil)
        return TopicTable(.init(text: "", includesSystem: false), in: source)
    }

    @Test(arguments: [false, true]) func aTopicIsUnaskedOnlyIfAllNodesReport(isOneDown: Bool) throws {
        var table = try table(isOneDown: isOneDown)
        table.take(table.nextRequests.map(respond))
        let (none, one) = isOneDown ? ("? ?", "1+") : ("0 not in 90 s", "1")
        let expected = [
            "TOPIC BROKERS READ QUEUES WRITE QUEUES WRITABLE CLIENTS LAST ASKED", "idle a, b, c 24 12 4 \(none)",
            "old no route 0 0 0 \(one) 0.0 s ago", "orders a, b, c 24 12 4 \(one) 12 s ago", "",
            "topic old: it was deleted",
            "3 topics, with the routes of ns-2; --system adds 1 system topic",
        ]
        #expect(table.lines { "\($0)" }.map { $0.split(separator: " ").joined(separator: " ") } == expected)
    }

    @Test func routesStayUnknownAfterTheNodeFails() throws {
        var table = try table((100..<200).map { "a\($0)" })
        table.take(table.nextRequests.map(respond))
        table.take([.failure(.timeout)])
        #expect(table.nextRequests.isEmpty && !table.hasAllRoutes && table.notes.count == 1)
        #expect(table.topics.compactMap(\.writableQueues) == Array(repeating: 4, count: 25))
    }
}
