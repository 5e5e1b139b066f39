import Basics
import Doctor
import NodeReport
import Remoting
import TerminalText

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
        let lost = servers.lost.filter { $0.cluster == cluster && request.chooses($0.name) }.map(\.name)
        if !lost.isEmpty { warnings = ["warning: this leaves out \(listed(lost)), which disappeared in the last hour"] }
        // A group without a master counts here, because each plan names it.
        if let absence = try absence(of: request.brokers, isAwaited: request.wait != nil) {
            shortage = absence
        } else if own.count < request.masters {
            shortage = Fault(reason: shortage(in: cluster, own, wanted: request.masters), isTemporary: true)
        } else {
            facts = try read(topics, in: cluster, request, access)
            try addConsumerGroups(request, access)
        }
    }

    /// Why the broker groups of `--broker` cannot get a topic; nil if the NameServers list them all.
    private func absence(of brokers: [String], isAwaited: Bool) throws(TopicRequest.Mistake) -> Fault? {
        let known = servers.groups.map(\.name)
        guard !known.isEmpty, let name = brokers.first(where: { !known.contains($0) }) else { return nil }
        let hint = nearestName(to: name, among: known).map { "; did you mean '\(clipped($0))'?" } ?? ""
        let reason = "no NameServer lists a broker '\(clipped(name))'\(hint)"
        guard isAwaited || servers.lost.contains(where: { $0.name == name }) else { throw .init(description: reason) }
        return Fault(reason: reason, isTemporary: true)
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
            // A master that was not chosen counts as the cluster's only if it may have the topic.
            func of(own: Bool) -> [Holding] {
                servers.groups.compactMap { group in
                    guard let holding = holdings[topic]?[group.name] else { return nil }
                    let isOwn = group.cluster == cluster && (request.chooses(group.name) || [holding].missing.isEmpty)
                    return isOwn == own ? holding : nil
                }
            }
            return TopicFacts(
                name: topic, own: of(own: true), foreign: of(own: false), clusters: clusters,
                routes: servers.routes[topic] ?? [],
                hasOrderEntry: orderEntries[topic] ?? .success(false), departure: departures[topic],
                cluster: request.cluster, nameServers: servers.list, slaves: slaves, closedGroups: closed[topic] ?? [],
                drained: servers.drained)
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
