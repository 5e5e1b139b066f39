import Remoting

/// All that was read about one topic.
struct TopicFacts {
    var name: String
    /// Of each broker group of the cluster, in the order of their names.
    var own: [Holding]
    /// Of the broker groups of other clusters that its routes list. Clients use those as part of the same topic.
    /// Also of the masters that lack it, and that `--broker` has not chosen.
    var foreign: [Holding] = []
    /// The RocketMQ cluster of each broker group.
    var clusters: [String: String] = [:]
    var routes: [TopicRouteData] = []
    /// Whether a NameServer has it in ORDER_TOPIC_CONFIG.
    var hasOrderEntry: Result<Bool, Fault> = .success(false)
    /// Set if Hearsay's nodes know that its last broker has left, or has lost it.
    var departure: Departure?
    /// Its consumer groups at each master. Empty unless they can matter.
    var groups: Readings<[String]> = [:]
    /// For printed commands: the values of `--cluster` and `-n`.
    var cluster: String?, nameServers: String?
    /// For advice: the addresses of the slaves, by broker group.
    var slaves: [String: [String]] = [:]
    /// See `TopicState.closedGroups`.
    var closedGroups: Set<String> = []
    /// The broker groups with a drain mark at any node.
    var drained: Set<String> = []

    var copies: [Copy] { (own + foreign).copies }

    /// Whether a route has writable queues of this broker group.
    func routesSends(to group: String) -> Bool {
        routes.flatMap(\.queueDatas).contains { $0.brokerName == group && $0.perm & PermissionBits.write != 0 }
    }
}

extension [Holding] {
    var copies: [Copy] { compactMap { if case .copy(let copy) = $0 { copy } else { nil } } }
    var missing: [Master] { compactMap { if case .missing(let master) = $0 { master } else { nil } } }
    var faults: [Fault] { compactMap { if case .unknown(let fault) = $0 { fault } else { nil } } }
}
