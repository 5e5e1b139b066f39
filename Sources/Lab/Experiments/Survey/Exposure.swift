/// Estimates from the layout alone how much the clients depend on each master and node.
struct Exposure {
    private static let mainKinds: [SurveyFault.Kind] = [
        .masterKill, .masterPowerLoss, .masterNode, .nodePowerLoss, .siteIsolated, .nodesBrokers,
    ]
    /// A topic's only master fails every send for as long as it is dead. Other masters fail some, until they leave the routes.
    private static let weightOfOnlyMaster = 10.0

    private var weights: [Party: Double] = [:]

    /// Each measured client is divided among its nodes, and among the masters of its topic.
    ///
    /// The clients of a running cluster's model are made up, and one topic stands for many. So there the real topics weigh the masters.
    init(_ cluster: SurveyedCluster) {
        let scenario = cluster.scenario
        for (number, client) in scenario.clients.enumerated() where scenario.measures(.client(number)) {
            let nodes = client.nodes ?? Array(scenario.nodes.indices)
            for node in nodes { weights[.node(node), default: 0] += 1 / Double(nodes.count) }
            let groups = scenario.topics.first { $0.name == client.topic }?.groups ?? []
            for (index, replica) in scenario.replicas.enumerated()
            where replica.id == 0 && groups.contains(replica.group) {
                let stopsTopic = groups.count == 1 && replica.elections == nil
                weights[.broker(index), default: 0] += stopsTopic ? Self.weightOfOnlyMaster : 1 / Double(groups.count)
            }
        }
        guard cluster.record != nil else { return }
        for (index, replica) in scenario.replicas.enumerated() where replica.id == 0 {
            weights[.broker(index)] =
                (cluster.dependence[replica.group] ?? 0) * Self.weightOfOnlyMaster * Double(scenario.clients.count)
        }
    }

    /// Of each main kind, the fault on whose parties the clients depend most. The order stays.
    func mainFaults(of faults: [SurveyFault]) -> [SurveyFault] {
        let names = Self.mainKinds.compactMap { kind in
            let candidates = faults.compactMap { fault in
                fault.subjects[kind].map { (name: fault.name, weight: weight(of: $0)) }
            }
            return candidates.max { $0.weight < $1.weight }?.name
        }
        return faults.filter { names.contains($0.name) }
    }

    private func weight(of parties: [Party]) -> Double { parties.reduce(0) { $0 + weights[$1, default: 0] } }
}
