/// One fault of a survey, without its times.
struct SurveyFault {
    /// The likeliest is first. That order is a judgement: restarts and single processes come before links, and links before sites.
    enum Kind: String, CaseIterable {
        case masterKill, masterPowerLoss, masterPause, rollingRestart, nodeKill, nodePowerLoss, nodePause
        case slaveKill, slavePowerLoss, slavePause, machinePowerLoss, jointPowerLoss
        case masterIsolated, nodeIsolated, slaveIsolated, machineIsolated, masterNode, nodeNode, slaveNode, slaveMaster
        case siteSite, siteIsolated, sitePowerLoss, nodesBrokersReject, nodesBrokers, nodesToBrokers, brokersToNodes
        case masterAllNodes, masterNodes, masterClients, masterSite, nodeBrokers, nodePeers, nodeServers, nodeClients
        case nodeSite, nodeSites, slaveAllNodes, slaveClients, allSites

        /// Such as `master-power-loss`.
        var name: String { rawValue.map { $0.isUppercase ? "-" + $0.lowercased() : String($0) }.joined() }

        /// Whether `--for` does not apply.
        var hasOwnTimes: Bool { self == .rollingRestart || self == .nodesBrokersReject }
    }

    /// About as long as the reload of a firewall.
    static let rejectLength = Duration.seconds(10)

    let kind: Kind
    /// The kind, with a number from its second fault on.
    let name: String
    let title: String
    /// YAML, such as `kill: ns-1`.
    let entry: String
    /// The other parties of the interchangeable faults that it stands for.
    var also: [String] = []
    /// For each kind that it stands for, the parties that it is about. With two sites, the cut between them also isolates each.
    var subjects: [Kind: [Party]] = [:]
}
