import Basics
import ClusterView
import Glibc
import NodeReport
import Platform
import Remoting
import RemotingTransport
import TerminalText

/// Deletes a topic from the routes.
struct TopicDeletion: Change {
    let topic: String
    let cluster: String?
    let isForced: Bool

    func plan(at target: ClusterTarget) throws -> ChangePlan {
        var look = try TopicLook(topic, in: cluster, at: target)
        var plan = ChangePlan(after: look.routes)
        if cluster == nil, !isForced, let reason = try whyClustersAreUnknown(look, target) {
            plan.refusals = [
                "\(topic) was not deleted: cannot check which RocketMQ clusters have it (\(reason)). "
                    + "Choose one with --cluster, or add --force"
            ]
            return plan
        }
        if !isForced { look = try awaitNextTables(after: look, at: target) }
        let masters = look.registrants
        if !isForced, !masters.isEmpty {
            plan.refusals = [refusal(because: masters, target)]
            return plan
        }
        let returning = (masters.map(\.broker) + look.possibleRegistrants).sorted()
        if !returning.isEmpty {
            let warning =
                "\(topic) was last registered by \(enumeration(shortened(returning))). It returns with the next "
                + "registration unless it is deleted there too, for example with mqadmin deleteTopic"
            printError("hearsay: warning: \(printable(warning))")
        }
        var request = RemotingCommand(request: RequestCode.deleteTopicInNameServer, fields: ["topic": topic])
        request["clusterName"] = cluster
        plan.writes = [.init(action: .deleteTopic, subject: topic, request: request, isDone: look.isGone)]
        return plan
    }

    /// A master that has just lost the topic shows that only with its next table. Waits for that, for one period at most.
    private func awaitNextTables(after first: TopicLook, at target: ClusterTarget) throws -> TopicLook {
        guard let period = first.registrants.map(\.periodMillis).max() else { return first }
        let names = enumeration(shortened(first.registrants.map(\.broker)))
        printError(
            printable("hearsay: waiting up to \(DurationText.short(period)) for the next registration of \(names)"))
        let start = ContinuousClock.now
        while true {
            usleep(250_000)
            let waited = (ContinuousClock.now - start).wholeMilliseconds
            let look = try TopicLook(topic, in: cluster, at: target)
            let isDecided = look.registrants.allSatisfy { $0.isNamedLast && $0.ageMillis < waited }
            if isDecided || waited >= period { return look }
        }
    }

    private func refusal(because masters: [TopicState.Master], _ target: ClusterTarget) -> String {
        let nameServers = target.nodes.map(\.address.description).joined(separator: ";")
        let commands = Set(masters.map(\.cluster)).sorted().map {
            ShellCommand("mqadmin deleteTopic", options: ["-n", nameServers, "-c", $0, "-t", topic]).description
        }
        return "\(topic) was not deleted, because it would return: it is registered by "
            + "\(enumeration(shortened(masters.map(\.broker)))). --force deletes it all the same. To delete it at its "
            + "brokers, with its messages, run \(commands.joined(separator: " && "))"
    }

    /// Nil if the nodes show that at most one RocketMQ cluster has the topic. Ends with exit status 2 for several.
    private func whyClustersAreUnknown(_ look: TopicLook, _ target: ClusterTarget) throws -> String? {
        let requests = [RequestCode.getBrokerClusterInfo, RequestCode.getNodeStatus].map {
            RemotingCommand(request: $0)
        }
        var (clusters, unchecked, down) = (Set<String>(), [String](), [String]())
        for (index, more) in try target.answers(requests).enumerated() {
            let (name, route) = (target.nodes[index].name, look.routes[index])
            if let found = Self.clusters(route: route, state: look.states[index], more) {
                clusters.formUnion(found)
            } else if case .failure(.closed(let reason)) = route, !reason.isAboutTLS {
                down.append("\(name): \(route.reason)")
            } else {
                unchecked.append("\(name): \(route.reason)")
            }
        }
        guard clusters.count < 2 else {
            throw failUsage(
                printable(
                    "\(topic) was not deleted: several RocketMQ clusters have it (\(enumeration(shortened(clusters.sorted())))). "
                        + "Choose one with --cluster, or add --force to delete it from all"))
        }
        // A node that is down gets no deletion either, and every broker also registers with the others.
        return unchecked.first ?? (down.count == target.nodes.count ? down.first : nil)
    }

    /// The clusters that may have the topic at one node; nil if its answers do not show that.
    ///
    /// - Parameter more: its list of clusters, and its status.
    private static func clusters(route: CallResult, state: CallResult, _ more: [CallResult]) -> [String]? {
        let routed = route.decoded(TopicRouteData.self)?.brokerDatas.map(\.cluster)
        guard routed != nil || route.code == ResponseCode.topicNotExist else {
            let all = more[0].decoded(ClusterInfo.self)?.clusterAddrTable.keys
            return all.flatMap { $0.count < 2 ? Array($0) : nil }
        }
        // A route omits a broker that the node has excluded.
        let hidden = state.document(TopicState.self)?.obstacleKinds?.map(\.broker) ?? []
        let brokers = more.dropFirst().first?.document(NodeStatus.self)?.brokers ?? []
        return (routed ?? []) + brokers.filter { hidden.contains($0.name) }.map(\.cluster)
    }
}

extension CloseReason {
    /// A node that fails verification runs, and may have the topic.
    fileprivate var isAboutTLS: Bool { if case .secure = self { true } else { false } }
}
