import ClusterView
import NodeReport
import ProblemCatalogue
import Remoting

/// The broker groups whose master a Hearsay node has excluded or lost, or has seen stop without a drain, as far as they concern one topic.
struct Departures {
    /// They had the topic.
    private var known: [String]
    /// They belong to the topic's cluster, and the node does not report whether they had it.
    private var possible: [String] = []
    /// They had the topic, and have stayed away since they unregistered.
    private var absent: [String]

    static func request(_ topic: String) -> RemotingCommand {
        var request = TopicState.request(topic)
        request["groups"] = "true"
        return request
    }

    init(from route: TopicRouteData, _ state: TopicState?, lost: [NodeStatus.Lost]) {
        absent = state?.absentGroups ?? []
        known = state?.obstacleKinds?.filter { $0.obstacle == .excluded }.map(\.broker) ?? []
        if let groups = state?.groups {
            known += lost.map(\.name).filter(Set(groups).contains)
        } else {
            let clusters = Set(route.brokerDatas.map(\.cluster))
            possible = lost.filter { gone in clusters.contains { $0 == gone.cluster } }.map(\.name)
        }
    }

    /// One failure for each group that is in no route of the topic, unless it is drained.
    ///
    /// - Parameter isForReading: false leaves out the groups that were not stopped, because a producer's path does not show them.
    static func verdicts(on topic: String, at servers: [ServerFacts], isForReading: Bool, _ diagnosis: Diagnosis?)
        -> [Verdict]
    {
        let all = servers.compactMap { $0.departures[topic] }
        let reports = isForReading ? all : []
        let routed = servers.flatMap { $0.routes[topic]?.queueDatas ?? [] }.map(\.brokerName)
        let absent = all.flatMap(\.absent)
        let known = Set(reports.flatMap(\.known) + absent)
        let names = known.union(reports.flatMap(\.possible)).subtracting(routed).sorted()
        return names.filter { name in !servers.contains { $0.hasDrained(name) } }.map {
            let isOutOfSight = diagnosis?.state(ofMasterOf: $0) == .outOfSight
            return Verdict.failed(
                "the master of \(clipped($0)) has left the routes, so any messages that wait there cannot be read",
                fix: isOutOfSight
                    ? Suspect.outOfSight([$0]).fix
                    : absent.contains($0)
                        ? Statement(.absentMaster, $0, [.argument: commandArgument($0)]).advice
                        : "check that master's host, process and network; hearsay events shows when it left"
            ).remarking(known.contains($0) ? [] : ["it is not known whether it had this topic"])
        }
    }
}
