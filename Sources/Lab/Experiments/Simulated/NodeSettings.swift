import Basics
import ClusterConfiguration
import GossipCore
import NameServerCore
import NameServerNode
import Remoting
import Simulator

/// What every node of an arm is told, from the scenario.
struct NodeSettings {
    private let scenario: Scenario
    private let mode: GossipMode
    private let removesAsStock: Bool
    private let gossip: GossipConfiguration
    private let properties: PropertiesText

    init(_ scenario: Scenario, arm: Arm) throws(ExperimentError) {
        self.scenario = scenario
        guard arm != .apache, let mode = GossipMode(name: arm.gossipMode) else {
            throw ExperimentError("arm \(arm.rawValue) cannot be simulated")
        }
        self.mode = mode
        removesAsStock = arm == .stock
        gossip = try scenario.gossipConfiguration()
        var properties = PropertiesText()
        for setting in scenario.nodeProperties { properties[setting.key] = setting.value }
        self.properties = properties
    }

    /// What a node is told at its start.
    ///
    /// - Parameter hosts: of all nodes, in the order of the scenario.
    func options(of node: SimulatedNode, among hosts: [String]) -> NodeOptions {
        var options = node.options(scan: scenario.timings.scan, properties: properties)
        options.limits.brokerTimeout = scenario.timings.expiry
        // `hearsay serve` sets these three in the same way.
        options.removesAsStock = removesAsStock
        (options.remembersBrokers, options.gatesAfterRestart) = (!removesAsStock, gossip.gatesAfterRestart)
        options.probes.drainAfter = removesAsStock ? nil : scenario.drainAfter
        guard mode != .off else { return options }
        let peers = zip(scenario.nodes.map(\.name), hosts).filter { $0.1 != node.host.ip }
        var talk = node.gossip(mode, label: scenario.name, with: peers.map { ($0.0, $0.1) })
        talk.settings.period = scenario.timings.gossipPeriod
        talk.settings.heartbeat = scenario.timings.heartbeat
        talk.settings.scan = scenario.timings.scan
        talk.settings.expiry = scenario.timings.expiry
        talk.settings.closeGrace = gossip.closeGrace
        talk.settings.unreachableAfter = gossip.unreachableAfter
        talk.settings.witnesses = gossip.witnesses
        talk.settings.massShare = gossip.outageShare
        talk.settings.appliesUnregister = mode == .replicate && gossip.applyUnregister
        talk.settings.replicatesKeyValues = mode == .replicate && gossip.replicate.contains(.kv)
        talk.settings.replicatesPermissions = mode == .replicate && gossip.replicate.contains(.perm)
        talk.gatesUnknownTopics = gossip.gateUnknownTopics
        options.gossip = talk
        return options
    }
}

extension Scenario {
    /// What the lines of section `gossip` mean, as nodes read them from a cluster.yaml.
    ///
    /// - Throws: with the fault and its key.
    func gossipConfiguration() throws(ExperimentError) -> GossipConfiguration {
        var lines = ["nodes:"]
        for (index, node) in nodes.enumerated() {
            lines += ["  - name: \(node.name)", "    listen: 127.0.0.1:\(9_876 + 10 * index)"]
        }
        // Any mode will do that allows every key; each arm has its own.
        lines += ["gossip:", "  mode: replicate"] + gossipSettings.map { "  \($0.key): \($0.value)" }
        do throws(ConfigurationErrors) {
            return try ClusterConfiguration.parse(bytes: Array(lines.joined(separator: "\n").utf8), fileName: name)
                .gossip
        } catch {
            let faults = error.errors.map(\.message).joined(separator: "; ")
            throw ExperimentError("invalid gossip settings in the scenario: \(faults)")
        }
    }
}
