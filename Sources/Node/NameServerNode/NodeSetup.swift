import Basics
import ClusterSettings
import GossipCore
import NameServerCore
import Platform
import Remoting

/// The settings that decide how one node behaves, and the only place that turns them into its options.
///
/// `hearsay serve`, simulated experiments and the simulator's seeds all start from here, so they run the same node. A caller adds only
/// what belongs to its platform: credentials, HTTP and access rules. `NodeOptions` by itself describes a bare node for unit tests.
package struct NodeSetup: Sendable {
    /// The node's name in logs, in the status and among its peers.
    package var name: String
    /// Section `timings`.
    package var timings = Timings()
    /// Section `limits`.
    package var limits = Limits()
    /// Section `gossip`, with the mode of this node.
    package var gossip = GossipConfiguration()
    /// Section `probes`.
    package var probes = ProbeConfiguration()
    /// Section `views`, with the ports of this node.
    package var views: [AddressView] = []
    /// Section `nodes` without this node, with the addresses for brokers and clients.
    package var otherNodes: [(name: String, address: Address)] = []
    /// Whether the node follows Apache's rule (`--stock-removal`). It then neither probes nor waits for brokers after a restart.
    package var removesAsStock = false

    /// A node with the default settings.
    package init(name: String) { self.name = name }

    /// The options of a node that has no namesrv.properties, except for gossip.
    ///
    /// - Parameter text: section `nameserver`.
    package func options(listen: Address, kvConfigPath: String, properties text: PropertiesText) -> NodeOptions {
        var properties = NamesrvProperties()
        properties.kvConfigPath = kvConfigPath
        properties.load(text)
        // Request 319 reports these settings under RocketMQ's names.
        properties.bindAddress = listen.host
        properties.listenPort = Int32(listen.port)
        properties.scanNotActiveBrokerInterval = timings.scan.wholeMilliseconds
        properties.serverChannelMaxIdleTimeSeconds = Int32(limits.idleConnection.wholeMilliseconds / 1000)
        var options = NodeOptions(properties: properties)
        options.listen = listen
        options.scanInterval = timings.scan
        options.stream.idleTimeout = limits.idleConnection
        return completing(options)
    }

    /// Adds what RocketMQ's properties have no keys for, except for gossip.
    package func completing(_ options: NodeOptions) -> NodeOptions {
        var options = options
        options.name = name
        options.frameLimit = limits.frameBytes
        options.limits.brokerTimeout = timings.expiry
        options.limits.topics = limits.topics
        options.limits.clientLookups = limits.clientLookups
        options.limits.brokers = limits.brokers
        options.stream.connectionLimit = limits.connections
        options.stream.unsentLimit = limits.unsentBytes
        options.history = .besideKeyValues
        options.removesAsStock = removesAsStock
        options.remembersBrokers = !removesAsStock
        options.gatesAfterRestart = gossip.gatesAfterRestart
        options.otherNodes = removesAsStock ? [] : otherNodes
        options.views = views
        options.probes.isEnabled = probes.enabled
        options.probes.advertisedNetworks = probes.advertisedNetworks
        options.probes.drainAfter = removesAsStock ? nil : probes.drainAfter
        return options
    }

    /// The options of the node's gossip, in plaintext.
    ///
    /// - Parameter keys: at least one, the preferred one first.
    package func gossipOptions(
        listen: Address, peers: [(name: String, address: Address)], keys: [GossipKey], seed: UInt64
    ) -> GossipOptions {
        let mode = GossipMode(gossip.mode)
        var settings = GossipSettings(
            node: name, label: gossip.label, mode: mode, hash: keys[0].hash, salt: keys[0].salt)
        settings.keys = keys
        settings.peers = peers.map(\.name)
        settings.acceptsUnlistedPeers = gossip.discovery != nil
        settings.period = gossip.period
        settings.heartbeat = timings.heartbeat
        settings.scan = timings.scan
        settings.expiry = timings.expiry
        settings.closeGrace = gossip.closeGrace
        settings.unreachableAfter = gossip.unreachableAfter
        settings.witnesses = gossip.witnesses
        settings.massShare = gossip.outageShare
        var options = GossipOptions(settings: settings, listen: listen, peers: peers.map(\.address), seed: seed)
        options.discovery = gossip.discovery
        options.gatesUnknownTopics = gossip.gateUnknownTopics
        options.security = .plaintext(beyondLoopback: gossip.insecure)
        let allowed = gossip.allow
        if !allowed.isEmpty || gossip.allowsNobody {
            options.admits = { host in allowed.contains { $0.contains(host) } }
        }
        return options
    }
}

extension GossipMode {
    /// The mode that the settings name.
    fileprivate init(_ mode: GossipConfiguration.Mode) {
        self =
            switch mode {
            case .off: .off
            case .observe: .observe
            case .protect: .protect
            case .replicate: .replicate
            }
    }
}
