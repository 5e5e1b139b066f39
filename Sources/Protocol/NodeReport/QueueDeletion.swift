/// The ext fields with which DELETE_TOPIC_IN_NAMESRV (216) deletes only one broker group's queues of a topic.
///
/// The request has `topicField`, `brokerName` and optionally `clusterName`. It has no field `topic`, so a NameServer that does not
/// know this form deletes nothing.
package enum QueueDeletion {
    package static let topicField: StaticString = "hearsayTopic"
    /// In the answer: `true`, or `false` if the node did not have the queues.
    package static let foundField: StaticString = "found"
    /// With this field in EXPLAIN_TOPIC, a node that knows the request sets `TopicState.deletesQueues`, `presence` and `masters`.
    package static let abilityField: StaticString = "deletesQueues"
}
