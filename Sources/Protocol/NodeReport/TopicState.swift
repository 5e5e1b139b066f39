/// The answer to EXPLAIN_TOPIC (29008): why a topic has no route, or groups that take no sends.
package struct TopicState: Codable, Sendable {
    /// Why the clients of one view, one zone, or both have no writable queue.
    package struct Scope: Codable, Hashable, Sendable {
        package var view: String?
        package var zone: String?
        package var obstacles: [String]

        package init(view: String?, zone: String?, obstacles: [String]) {
            (self.view, self.zone, self.obstacles) = (view, zone, obstacles)
        }
    }

    /// Whether the node has anything of a topic that a deletion would remove.
    package enum Presence: String, Codable, Sendable {
        /// It has queues of the topic, or remembers a broker that had some.
        case present
        /// It has had the topic.
        case deleted
        case never
    }

    /// A running master with queues in the topic's route.
    package struct Master: Codable, Sendable {
        package var broker: String, cluster: String
        /// Whether its last whole table, or a registration since, has the topic.
        package var hasTopic: Bool
        /// Whether its last registration has the topic.
        package var isNamedLast: Bool
        /// The age of that registration, and the time within which a whole table is due.
        package var ageMillis: Int64, periodMillis: Int64

        package init(
            broker: String, cluster: String, hasTopic: Bool, isNamedLast: Bool, ageMillis: Int64, periodMillis: Int64
        ) {
            (self.broker, self.cluster, self.hasTopic, self.isNamedLast) = (broker, cluster, hasTopic, isNamedLast)
            (self.ageMillis, self.periodMillis) = (ageMillis, periodMillis)
        }
    }

    package var uptimeMillis: Int64
    /// The clients that the answer is about.
    package var view: String?
    package var zone: String?
    package var state = TopicCondition.unknown
    /// The last broker of a topic without a route, and when the route ended.
    package var broker: String?
    package var wallMillis: Int64?
    /// The address that this broker had, if the node knows it.
    package var address: String?
    /// True if the node has not seen the route end, and knows the broker from its file of topics.
    package var isRemembered: Bool?
    /// One sentence for each group that takes no sends; nil without a route.
    package var obstacles: [String]?
    /// The same for programs; nil unless the request has the field `kinds`.
    package var obstacleKinds: [GroupObstacle]?
    package var notWritableIn: [Scope]?
    /// True if some groups take sends, but its `orderTopicConf` also needs one that does not.
    package var needsEveryGroup: Bool?
    /// True if the node refuses the lookup because its last brokers have timed out.
    package var hasLostBrokers: Bool?
    /// The groups that take or took its sends, lost ones included. Nil unless they were asked for and the node remembers all.
    package var groups: [String]?
    /// With the field `groups`: those that have had the topic, and whose master has stayed away since it unregistered. Nil for none.
    package var absentGroups: [String]?
    /// The groups whose master lacks the topic, and whose queues the node has made read-only without an operator's order.
    /// They take sends again as soon as the topic is created there. Nil for none.
    package var closedGroups: [String]?
    /// True if the request has `QueueDeletion.abilityField`.
    package var deletesQueues: Bool?
    /// Only with that field, and for the request's `clusterName`. Nil if the node cannot tell.
    package var presence: Presence?
    package var masters: [Master]?

    package init(uptimeMillis: Int64) { self.uptimeMillis = uptimeMillis }

    package var hasRoute: Bool { obstacles != nil }
}
