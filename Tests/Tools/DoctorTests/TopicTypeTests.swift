import Remoting
import Testing

@testable import Doctor

/// Of two masters, only a has Orders.
@Suite struct TopicTypeTests {
    /// - Parameter type: nil for a 4.x broker.
    private func text(type: String?, queues: Int32 = 2, isOrdered: Bool = false, _ question: Question) throws -> String
    {
        let (site, port) = (Site(), Port(.broker(), routes: [:]))
        let bodies: [Int32: String] = [
            351: #"{"topicName":"Orders","attributes":{"message.type":"\#(type ?? "")"}}"#,
            201: #"{"subscriptionGroupTable":{"billing":{"consumeMessageOrderly":\#(isOrdered)}}}"#,
        ]
        port.name = "a"
        port.rewrite = { request, answer in
            if let body = bodies[request.code] { answer = .response(to: request, code: 0, body: Array(body.utf8)) }
            if type == nil { answer?.version = RemotingVersion.v4_9_8 }
        }
        var route = Site.route(on: [("a", try site.open(port))])
        route.queueDatas[0].writeQueueNums = queues
        let other = Site.route(on: [("b", site.newHost().address)])
        site.nameServers = [try site.open(Port(.nameServer, routes: ["Orders": route, "Other": other]))]
        let report = try site.examine(question)
        #expect(report.failures.isEmpty && port.requests.count { $0.code == 351 } == (type == nil ? 0 : 1))
        return report.text
    }

    @Test(
        arguments: [("DELAY", 2, true), (nil, 2, true), (nil, 1, false), ("FIFO", 2, false), ("LITE", 2, false)]
            as [(String?, Int32, Bool)])
    func aSpreadIsProposedOnlyIfItMayWork(type: String?, queues: Int32, isProposed: Bool) throws {
        let text = try text(type: type, queues: queues, .producer(of: ["Orders"]))
        #expect(text.contains(/only if the order.*--spread --dry-run/) == isProposed, "\(text)")
        #expect(text.contains("a slave with elections") != isProposed)
        #expect(text.contains("do not show its type") == (isProposed && type == nil))
    }

    @Test(arguments: ["FIFO", "NORMAL"], [true, false]) func aFIFOTopicNeedsAnOrderedGroup(
        type: String, isOrdered: Bool
    ) throws {
        let text = try text(type: type, isOrdered: isOrdered, .group("billing", reading: "Orders"))
        #expect(text.contains("the group is not ordered on a") == (type == "FIFO" && !isOrdered), "\(text)")
    }
}
