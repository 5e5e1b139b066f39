// The values in which the registry's readers get topics, groups and queues.

import FailureDetector

/// A handle of a topic, valid until the registry changes. Each half is nil if that table does not have the name.
struct ShownTopic: Equatable {
    /// It may be a topic without brokers, whose name a mapping or an image holds.
    var firstHand: TopicID?
    var learned: LearnedTopicID?

    /// A small number that no other topic has at the moment.
    var index: Int { denseIndex(firstHand, learned) }
}

/// A handle of a broker group, valid until the registry changes. At least one half is not nil.
struct ShownGroup {
    var firstHand: GroupID?
    var learned: LearnedGroupID?

    /// A small number that no other group has at the moment.
    var index: Int { denseIndex(firstHand, learned) }
}

@inline(__always)
private func denseIndex<First, Second>(_ firstHand: NameID<First>?, _ learned: NameID<Second>?) -> Int {
    if let firstHand { return 2 * firstHand.index }
    guard let learned else { preconditionFailure("a name of neither table") }
    return 2 * learned.index + 1
}

/// One group's queues of one topic.
struct ShownQueue {
    var group: ShownGroup
    var settings: QueueSettings
}

/// A copy of what the registry knows about a broker group, without its topics.
struct ServedGroup {
    struct Replica {
        var id: Int64
        var address: String
        /// The failure detector's name for it; nil if its slot has outlived its entry.
        var broker: BrokerID?
        /// Whether the failure detector has excluded it from routes.
        var isExcluded: Bool
        /// Whether the failure detector has drained it.
        var isSilent: Bool
        var filterServers: [String] = []
    }

    var name: String
    var cluster = ""
    var zone: String?
    /// Whether a slave may act for a missing master.
    var actsAsMaster = false
    /// Ordered by id, excluded ones too.
    var replicas: [Replica] = []

    var master: Replica? { replicas.first { $0.id == 0 } }
    /// The replicas that are not excluded.
    var included: [Replica] { replicas.filter { !$0.isExcluded } }
}
