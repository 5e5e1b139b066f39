/// One queue of one topic on this broker.
package struct MessageQueueKey: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The topic's name.
    package var topic: String
    /// From 0 to the topic's number of queues - 1.
    package var queueID: Int32

    /// Names a queue.
    package init(topic: String, queueID: Int32) {
        self.topic = topic
        self.queueID = queueID
    }

    /// By topic, then by queue.
    package static func < (left: MessageQueueKey, right: MessageQueueKey) -> Bool {
        (left.topic, left.queueID) < (right.topic, right.queueID)
    }

    /// `topic:queue`.
    package var description: String { "\(topic):\(queueID)" }
}
