import Basics
import ClusterConfiguration
import HTTPServer
import NameServerCore
import NameServerNode
import Platform
import Remoting

// A node's options from Hearsay's settings. NamesrvSettings.swift has those from RocketMQ's own properties.

extension NodeSetup {
    /// The settings of one node of the cluster.
    init(_ cluster: ClusterConfiguration, node: NodeConfiguration) {
        self.init(name: node.name)
        (timings, limits, gossip, probes) = (cluster.timings, cluster.limits, cluster.gossip, cluster.probes)
        gossip.mode = node.gossipMode
        views = cluster.views.map { $0.view(at: node) }
        otherNodes = cluster.nodes.filter { $0.name != node.name }.map { ($0.name, $0.listen) }
    }
}

extension NodeOptions {
    /// The options of a node of a cluster.yaml, except for gossip, HTTP and access rules.
    init(_ setup: NodeSetup, _ cluster: ClusterConfiguration, node: NodeConfiguration, file: String) throws {
        var text = PropertiesText()
        for property in cluster.nameServerProperties { text[property.name] = property.value }
        self = setup.options(listen: node.listen, kvConfigPath: "\(node.dataDirectory)/kvConfig.json", properties: text)
        let keys = NamesrvProperties.settingNames.compactMap { name in
            NameServerProperty.key(of: name).map { (name, $0) }
        }
        properties.origin = SettingsOrigin(file: file, keys: Dictionary(uniqueKeysWithValues: keys))
        tls = try RemotingTLSOptions(cluster.tls)
        try tls?.checkAgainst(try TLSProperties(JavaOptions.fromEnvironment), file: file)
    }

    /// Listens there instead; the address list for clients says so, too.
    mutating func listen(at address: Address) {
        listen = address
        guard let nodes = http?.nodes else { return }
        http?.nodes = nodes.map { node in
            guard node.name == name else { return node }
            // Nobody can dial every address.
            return (name, Address(host: address.isEveryAddress ? node.address.host : address.host, port: address.port))
        }
    }

    /// Listens at that address of this machine, for brokers, clients and nodes; everybody is still told the configured one.
    mutating func bind(to host: String) {
        properties.bindAddress = host
        listen.host = host
        gossip?.listen.host = host
    }

    /// Answers HTTP there, with what the settings say about it.
    mutating func answerHTTP(at address: Address, _ source: NodeSource) {
        guard http == nil else {
            http?.listen = address
            return
        }
        let cluster = source.settings.cluster
        var fresh = HTTPOptions(listen: address)
        fresh.server.connections = cluster.http.connections
        fresh.server.eventStreams = cluster.http.eventStreams
        fresh.server.requestsPerSecond = cluster.http.requestsPerSecond
        fresh.server.requestBurst = 4 * cluster.http.requestsPerSecond
        fresh.server.hosts = HTTPHosts(
            cluster.http.hosts + cluster.nodes.flatMap { [$0.listen.host] + ($0.http.map { [$0.host] } ?? []) })
        fresh.server.hosts.add(ownHostNames(configured: cluster.nodes.map(\.listen.host)))
        fresh.hasBrokerMetrics = cluster.http.brokerMetrics
        fresh.processFigures = { ProcessFigures.current }
        if source.hasNodeList {
            fresh.cluster = cluster.name
            fresh.nodes = cluster.nodes.map { ($0.name, $0.listen) }
        } else if !listen.isEveryAddress {
            fresh.nodes = [(name, listen)]
        }
        http = fresh
    }
}
