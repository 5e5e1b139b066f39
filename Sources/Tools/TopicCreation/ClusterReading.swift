import Doctor
import NodeReport
import Remoting

/// All that one round reads: first the NameServers, and then the masters.
struct ClusterReading {
    let servers: NameServerSurvey
    /// Set if the cluster has too few masters. They are not read then.
    private(set) var shortage: Fault?
    private(set) var facts: [TopicFacts] = []
    private(set) var warnings: [String] = []
    /// The cluster's masters that have answered.
    private(set) var masters: [Master] = []
    /// The masters that run RocketMQ 4.x.
    private(set) var oldReleases = Set<Master>()
    /// See `CopySurvey.hidingClosedQueues`.
    private(set) var hidingClosedQueues = Set<Master>()

    init(_ topics: [String], _ request: TopicRequest, _ access: any ClusterAccess) throws {
        servers = try NameServerSurvey(topics: topics, access)
        let cluster = try request.cluster(among: servers.groups)
        let own = servers.groups.filter { $0.cluster == cluster }
        let lost = servers.lost.filter { $0.cluster == cluster }.map(\.name)
        if !lost.isEmpty { warnings = ["warning: this leaves out \(listed(lost)), which disappeared in the last hour"] }
        // A group without a master counts here, because each plan names it.
        if own.count < request.masters {
            shortage = Fault(reason: shortage(in: cluster, own, wanted: request.masters), isTemporary: true)
        } else {
            facts = try read(topics, in: cluster, request, access)
            try addConsumerGroups(request, access)
        }
    }

    private func shortage(in cluster: String?, _ own: [BrokerGroup], wanted: Int) -> String {
        guard let cluster, !servers.groups.isEmpty else { return "no NameServer lists a broker" }
        return own.isEmpty
            ? "no NameServer lists the cluster \(clipped(cluster)), only \(listed(servers.groups.map(\.cluster)))"
            : "--masters is \(wanted), but \(clipped(cluster)) has only \(listed(own.map(\.name)))"
    }

    private mutating func read(
        _ topics: [String], in cluster: String?, _ request: TopicRequest, _ access: any ClusterAccess
    )
        throws -> [TopicFacts]
    {
        // Without all routes of a topic, only the masters of the other clusters can show that they lack it.
        let routed = servers.routes.filter { !servers.unreadRoutes.contains($0.key) }.mapValues {
            Set($0.flatMap(\.brokerDatas).map(\.brokerName))
        }
        let wanted = servers.groups.map { group in
            (
                group: group,
                topics: topics.filter { group.cluster == cluster || routed[$0]?.contains(group.name) != false }
            )
        }
        let orderEntries = request.spreads ? try servers.orderEntries(of: topics) : [:]
        let survey = try CopySurvey(wanted.filter { !$0.topics.isEmpty }, access)
        let (holdings, own) = (survey.holdings, Set(servers.groups.filter { $0.cluster == cluster }.map(\.name)))
        (masters, oldReleases) = (survey.answering.filter { own.contains($0.name) }, survey.oldReleases)
        hidingClosedQueues = survey.hidingClosedQueues
        let departures = try servers.departures(
            of: topics.filter { Array(holdings[$0, default: [:]].values).copies.isEmpty })
        let closed = try servers.closedGroups(
            of: topics.filter { !Array(holdings[$0, default: [:]].values).missing.isEmpty })
        let slaves = Dictionary(uniqueKeysWithValues: servers.groups.map { ($0.name, $0.slaves) })
        let clusters = Dictionary(uniqueKeysWithValues: servers.groups.map { ($0.name, $0.cluster) })
        return topics.map { topic in
            func of(own: Bool) -> [Holding] {
                servers.groups.filter { ($0.cluster == cluster) == own }.compactMap { holdings[topic]?[$0.name] }
            }
            return TopicFacts(
                name: topic, own: of(own: true), foreign: of(own: false), clusters: clusters,
                routes: servers.routes[topic] ?? [],
                hasOrderEntry: orderEntries[topic] ?? .success(false), departure: departures[topic],
                cluster: request.cluster, nameServers: servers.list, slaves: slaves, closedGroups: closed[topic] ?? [])
        }
    }

    /// A spread copies them. Otherwise they only show whether a topic without messages is in use.
    private mutating func addConsumerGroups(_ request: TopicRequest, _ access: any ClusterAccess) throws {
        let wanted = facts.filter {
            request.spreads
                ? $0.own.copies.count(where: \.isWritable) < $0.own.count
                : !$0.own.missing.isEmpty && !$0.copies.contains(where: \.isUsed)
        }
        let groups = try access.consumerGroups(
            of: Dictionary(uniqueKeysWithValues: wanted.map { ($0.name, $0.copies.map(\.master)) }))
        for index in facts.indices { facts[index].groups = groups[facts[index].name] ?? [:] }
    }
}
