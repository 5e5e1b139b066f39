/// What the masters report for the spreads of one round.
struct SpreadFacts {
    /// The masters that run RocketMQ 4.x.
    let oldReleases: Set<Master>
    let hidingClosedQueues: Set<Master>
    let settings: Readings<[BrokerSetting: String]>
    let modes: Readings<[String: [String: [UInt8]]]>
    let tables: Readings<GroupTable>
    /// By consumer group, at the masters that have its topic or will get it.
    let members: [String: Readings<Members>]

    /// - Parameter named: the groups of `--group`, which share the reading of the tables.
    init(
        _ plans: [TopicPlan], _ reading: ClusterReading, named: [String], _ groups: GroupTables,
        _ access: any ClusterAccess
    ) throws {
        (oldReleases, hidingClosedQueues) = (reading.oldReleases, reading.hidingClosedQueues)
        settings = try access.settings(of: plans.flatMap(\.masters))
        modes = try access.requestModes(of: plans.flatMap(\.sources).filter { !reading.oldReleases.contains($0) })
        members = try access.members(of: plans.byGroup(\.masters))
        tables = try groups.read(at: plans.flatMap(\.masters), for: named + plans.flatMap(\.groups))
    }

    /// By consumer group: the topic's request mode at the first source that has one.
    func modes(of plan: TopicPlan) -> [String: [UInt8]] {
        plan.sources.reduce(into: [:]) { $0.merge(modes[$1]?.value?[plan.name] ?? [:]) { first, _ in first } }
    }

    /// The topic's consumer groups, and those that have only a request mode for it. Sorted.
    func groups(of plan: TopicPlan) -> [String] { Set(plan.groups).union(modes(of: plan).keys).sorted() }
}

extension [TopicPlan] {
    /// For each consumer group, these masters of all its topics.
    func byGroup(_ masters: (TopicPlan) -> [Master]) -> [String: [Master]] {
        reduce(into: [:]) { all, plan in for group in plan.groups { all[group, default: []] += masters(plan) } }
    }
}
