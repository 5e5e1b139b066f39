import Basics
import Remoting

/// Requests of admin tools that the broker has passed on to consumers, and whose answers it passes back.
struct MemberRelay: Sendable {
    /// CONSUME_MSG_TIMEOUT.
    private static let timeoutCode: Int32 = 207
    /// As in RocketMQ.
    private static let timeout = Duration.seconds(10)
    /// Requests that may wait. It is far above what admin tools send at a time.
    static let limit = 1_000

    private struct Waiting {
        var asker: UInt64
        var member: UInt64
        var opaque: Int32
        var deadline: Instant
        /// What the asker gets if the member does not answer.
        var failure: RemotingCommand
    }

    /// The oldest is first.
    private var waiting: [Waiting] = []

    var nextDeadline: Instant { waiting.first?.deadline ?? .distantFuture }

    mutating func forward(
        _ request: RemotingCommand, from asker: UInt64, to member: UInt64, opaque: Int32, now: Instant
    )
        -> BrokerCore.Directive
    {
        guard waiting.count < Self.limit else {
            return .send(
                to: asker,
                .response(to: request, code: ResponseCode.systemBusy, remark: "too many requests wait for consumers"))
        }
        let failure = RemotingCommand.response(
            to: request, code: Self.timeoutCode, remark: "the consumer has not answered")
        waiting.append(
            Waiting(asker: asker, member: member, opaque: opaque, deadline: now + Self.timeout, failure: failure))
        var forwarded = RemotingCommand(
            request: RequestCode.getConsumerRunningInfo,
            fields: [
                "consumerGroup": request["consumerGroup"] ?? "", "clientId": request["clientId"] ?? "",
                "jstackEnable": request["jstackEnable"] ?? "false",
            ])
        forwarded.opaque = opaque
        return .send(to: member, forwarded)
    }

    mutating func received(_ answer: RemotingCommand, from member: UInt64, _ directives: inout [BrokerCore.Directive]) {
        guard let index = waiting.firstIndex(where: { $0.member == member && $0.opaque == answer.opaque }) else {
            return
        }
        let request = waiting.remove(at: index)
        var response = request.failure
        (response.code, response.remark, response.body) = (answer.code, answer.remark, answer.body)
        directives.append(.send(to: request.asker, response))
    }

    mutating func expire(now: Instant, _ directives: inout [BrokerCore.Directive]) {
        while let request = waiting.first, request.deadline <= now {
            directives.append(.send(to: request.asker, request.failure))
            waiting.removeFirst()
        }
    }
}
