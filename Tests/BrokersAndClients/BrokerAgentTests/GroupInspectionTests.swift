import Remoting
import Testing

@testable import BrokerAgent

/// What admin tools ask about a group. The tool has connection 1, and the member connection 2.
@Suite struct GroupInspectionTests {
    private let member: KeyValuePairs = ["consumerGroup": "CG", "clientId": "m"]

    private func joined(mode: String = "") -> BrokerScript {
        var script = BrokerScript()
        _ = script.ask(
            34, body: Array(#"{"clientID":"m","consumerDataSet":[{\#(mode)"groupName":"CG"}]}"#.utf8), from: 2)
        script.sent = []
        return script
    }

    private func text(_ answer: RemotingCommand?) -> String { String(decoding: answer?.body ?? [], as: UTF8.self) }

    @Test func onlyTheMembersFirstAnswerIsPassedBack() throws {
        var script = joined()
        _ = script.ask(307, member)
        let forwarded = try found(script.sent.popLast())
        #expect(forwarded.connection == 2 && !forwarded.command.isOneway)
        for sender: UInt8 in [3, 2, 2] {
            script.deliver(.response(to: forwarded.command, code: 0, body: [sender]), from: UInt64(sender))
        }
        script.pass(.seconds(20))
        #expect(script.sent.map(\.connection) == [1] && script.sent.map(\.command.body) == [[2]])
    }

    @Test func requestsForASilentMemberAreLimitedAndTimeOut() {
        var script = joined()
        for _ in 0..<MemberRelay.limit { _ = script.ask(307, member) }
        let codes = [script.ask(307, member)?.code, script.ask(307, ["consumerGroup": "CG", "clientId": "x"])?.code]
        #expect(codes == [2, 1])
        script.sent = []
        script.pass(.seconds(9))
        #expect(script.sent.isEmpty)
        script.pass(.seconds(1))
        #expect(script.sent.count { $0.command.code == 207 } == MemberRelay.limit)
    }

    @Test(arguments: [
        (#""messageModel":"BROADCASTING","#, "BROADCASTING"), (#""messageModel":0,"#, "BROADCASTING"),
        (#""messageModel":1,"#, "CLUSTERING"), (#""consumeType":"CONSUME_ACTIVELY","#, "CONSUME_ACTIVELY"),
    ])
    func theModeIsThatOfTheHeartbeat(mode: String, reported: String) {
        var script = joined(mode: mode)
        let answer = script.ask(203, member)
        #expect(text(answer).contains(reported))
    }

    @Test func withoutAnOffsetTheDelayCountsFrom1970() throws {
        var script = joined()
        _ = script.send("x")
        script.pass(.seconds(7))
        let answer = text(script.ask(303, ["group": "CG", "topic": "T"]))
        let span = try #require(answer.firstMatch(of: /"delayTime":(\d+),.*?"minTimeStamp":(\d+)/))
        #expect(Int(span.1) == Int(span.2).map { $0 + 7_001 })
    }

    @Test(arguments: [(0, 14_000), (1, 7_000), (2, 0), (Int.max, 0)])
    func theDelayIsTheAgeOfTheFirstUnconsumedMessage(offset: Int, delay: Int) {
        var script = joined()
        for _ in 0..<2 {
            _ = script.send("x")
            script.pass(.seconds(7))
        }
        _ = script.ask(15, ["consumerGroup": "CG", "topic": "T", "queueId": "0", "commitOffset": "\(offset)"])
        let answer = script.ask(303, ["group": "CG", "topic": "T"])
        #expect(text(answer).contains(#"[{"delayTime":\#(delay),"#))
    }
}
