import Remoting

/// The requests with which admin tools inspect consumers.
/// A consumer's answer to GET_CONSUMER_RUNNING_INFO (307), which a broker passes on from an admin tool.
package enum RunningInfo {
    /// For a consumer that subscribes to all tags, and delivers each message as it arrives.
    ///
    /// - Parameter queues: those that it reads, each with the offset of its next message, if that is known.
    package static func answer(to request: RemotingCommand, topics: [String], queues: [(MessageQueue, Int64?)])
        -> RemotingCommand
    {
        let body = JSONWriter.object(.legacy) { body in
            body.member("mqTable") { table in
                for (queue, offset) in queues {
                    table.key {
                        $0.member("brokerName", queue.brokerName)
                        $0.member("queueId", queue.queueID)
                        $0.member("topic", queue.topic)
                    }
                    table.object {
                        $0.member("cachedMsgCount", 0)
                        $0.member("commitOffset", offset ?? -1)
                    }
                }
            }
            body.member("subscriptionSet", topics) { set, topic in
                set.object {
                    $0.member("subString", "*")
                    $0.member("topic", topic)
                }
            }
        }
        return .response(to: request, code: ResponseCode.success, body: body)
    }
}
