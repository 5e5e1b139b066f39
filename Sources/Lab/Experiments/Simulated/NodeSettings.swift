import Basics
import ClusterConfiguration
import NameServerNode
import Remoting
import Simulator

/// The settings of every node of an arm, from the scenario.
struct NodeSettings {
    private let names: [String]
    private var setup = NodeSetup(name: "")
    private var properties = PropertiesText()

    init(_ scenario: Scenario, arm: Arm) throws(ExperimentError) {
        guard arm != .apache, let mode = GossipConfiguration.Mode(rawValue: arm.gossipMode) else {
            throw ExperimentError("arm \(arm.rawValue) cannot be simulated")
        }
        names = scenario.nodes.map(\.name)
        let timings = scenario.timings
        setup.timings.heartbeat = timings.heartbeat
        (setup.timings.scan, setup.timings.expiry) = (timings.scan, timings.expiry)
        setup.limits.idleConnection = Limits.idleConnection(following: timings.expiry)
        setup.gossip = try scenario.gossipConfiguration()
        (setup.gossip.mode, setup.gossip.label, setup.gossip.period) = (mode, scenario.name, timings.gossipPeriod)
        setup.probes.drainAfter = scenario.drainAfter
        setup.removesAsStock = arm == .stock
        for setting in scenario.nodeProperties { properties[setting.key] = setting.value }
    }

    /// The options that a node starts with.
    ///
    /// - Parameter hosts: of all nodes, in the order of the scenario.
    func options(of node: SimulatedNode, among hosts: [String]) -> NodeOptions {
        var setup = setup
        setup.name = node.host.name
        let peers = zip(names, hosts).filter { $0.1 != node.host.ip }
        return node.options(setup, properties: properties, peers: peers.map { ($0.0, $0.1) })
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
