/// What is measured, per arm; of every figure less is better. FigureMeaning.swift says it in people's words, and
/// `ArmFigures.compute` makes the values from the history. Times are scenario time; sends are timed by `ClientRun`'s clock.
package enum Figure: String, Hashable, Sendable, CaseIterable, Codable {
    /// From the first fault to the first report of a difference, by a node (gossip) or, where nodes do not compare, by nobody.
    case timeToNotice
    /// Sum over nodes and brokers: how long a running node did not list a living broker that at least one running node could hear.
    case falseEvictions
    /// Sum over nodes and brokers: how long a node listed a dead broker beyond its timeout and one scan (and one second).
    case zombies
    /// The longest time for which one running node did not list one living broker that it had listed before.
    case routeGap
    /// Route answers "no such topic" for topics that a living broker held, and routes without any living broker though one lived.
    case wrongAnswers
    /// Route requests that no node answered.
    case unanswered
    /// Sends given up after all retries.
    case sendsFailed
    /// Share of all sends that were given up, in percent.
    case sendFailureRate
    /// Sends that succeeded only at another try.
    case sendsRetried
    /// Median latency of successful sends, all tries included.
    case sendLatencyMedian
    /// 99th percentile of the same.
    case sendLatencyP99
    /// The longest time in which one producer had no successful send although it tried.
    case longestSendOutage
    /// Messages that brokers took and that a consumer had not read at the end; of several consumers the largest.
    case unread
    /// From the end of the last fault until all running nodes serve the same live brokers, topics and key-values, and stay so.
    case timeToConverge
    /// Bytes that nodes sent to each other.
    case gossipBytes
    /// Sum over time of how many differences the nodes report: difference-seconds.
    case divergence
    /// Warnings that nodes logged of differences.
    case alarms
    /// The longest time from a broker's death until every running node had removed or excluded it.
    case deadServed
    /// The longest that one client's route lacked a living broker, in all.
    case routeLacking
    /// The longest that one client's route held a dead broker, in all.
    case routeStale
    /// Sum of the times that sends took which were repeated or given up.
    case sendTimeLost
    /// Sum over nodes and brokers: how long a running node did not list a live broker that a node or a client could reach.
    case brokerMissing
    /// As `deadServed`, but a master that routes list without the write bit counts too.
    case deadListed
    /// Time for which no member of a consumer group read a queue, summed over queues.
    case queuesUnowned
    /// The same for queues that several members read.
    case queuesShared
    /// Messages that a consumer group consumed more than once.
    case consumedTwice
    /// The longest time from a send until a consumer group consumed the message.
    case longestWait
    /// Keys whose messages went to more than one queue.
    case keysMoved
    /// Messages that waited over 10 s until a consumer group consumed them.
    case lateMessages
}
