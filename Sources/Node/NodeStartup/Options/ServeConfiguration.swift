import AccessControl
import Basics
import ClusterConfiguration
import GossipCore
import HTTPServer
import NameServerCore
import NameServerNode
import Platform
import TerminalText

/// A node's options, with its keys and certificates read.
package struct ServeConfiguration {
    let source: NodeSource
    /// Ready to start, or to take over from.
    package private(set) var options: NodeOptions
    private(set) var level: LogLevel
    private(set) var format: LogFormat
    /// What the operator should know: one sentence each.
    package private(set) var notices: [String]

    /// Whether somebody chose the place of the key-values for this node.
    var hasOwnStore: Bool { source.rocketMQ?.hasOwnStore ?? true }

    /// Reads everything that the command and the environment name.
    ///
    /// - Parameter running: the node's name, for a reload.
    /// - Throws: `ConfigurationErrors` or `ConfigurationFailure`.
    package static func read(_ command: NodeFlags, running: String? = nil) throws -> ServeConfiguration {
        let (listen, bind) = (command.listen, command.bind)
        let source = try source(of: command, running: running) {
            listen ?? Address(host: bind ?? $0.host, port: $0.port)
        }
        return try ServeConfiguration(source, command)
    }

    /// The options of a node, with the flags that only `serve` has.
    init(_ source: NodeSource, _ command: NodeFlags) throws {
        try self.init(source, format: command.logFormat, removesAsStock: command.stockRemoval)
        if let listen = command.listen { options.listen(at: listen) }
        if let listen = command.listen, source.rocketMQ != nil { options.gossip?.listen.host = listen.host }
        if let bind = command.bind { options.bind(to: bind) }
        try apply(command)
        try source.rocketMQ?.controller?.checkPorts(of: options)
        options.shared = SharedSettings(self)
    }

    private static func source(
        of command: NodeFlags, running: String?, listen: (Address) -> Address
    ) throws -> NodeSource {
        var overrides = command.overrides
        if let node = command.node { try overrides.add("node", node, source: "--node") }
        let namesNodeOfFile = command.node != nil && overrides["peers"] == nil
        guard let path = command.config ?? (namesNodeOfFile && command.configFile == nil ? usualClusterFile() : nil)
        else {
            let source = try NodeSource(
                NamesrvSettings(propertiesFile: command.configFile, overrides), listen: listen, running: running)
            if namesNodeOfFile, !source.hasNodeList, source.settings.node.gossipMode == .off {
                throw ConfigurationFailure("--node needs --config or --peers")
            }
            return source
        }
        guard command.configFile == nil else { throw ConfigurationFailure("--config and -c cannot be used together") }
        if path.hasSuffix(".properties") {
            throw ConfigurationFailure("--config takes a cluster.yaml; for a RocketMQ properties file, use -c \(path)")
        }
        guard let name = overrides["nodes.name"]?.text else {
            let names = try ClusterConfiguration.load(path: path).nodes.map(\.name).joined(separator: ", ")
            throw ConfigurationFailure("--config needs --node: one of \(names)")
        }
        return try NodeSource(clusterFile: path, node: name, overrides)
    }

    /// The options of a node, without most of the flags that only `serve` has.
    private init(_ source: NodeSource, format: LogFormat?, removesAsStock: Bool) throws {
        let (cluster, node) = (source.settings.cluster, source.settings.node)
        self.source = source
        notices = source.notices
        level = cluster.log.level
        self.format = format ?? cluster.log.format
        var setup = NodeSetup(cluster, node: node)
        setup.removesAsStock = removesAsStock
        options =
            try source.rocketMQ.map { setup.completing($0.options) }
            ?? NodeOptions(setup, cluster, node: node, file: source.file ?? "")
        options.gossip = try GossipOptions(setup, cluster, node: node)
        options.gossip?.settings.scan = options.scanInterval
        if source.hasNodeList {
            options.gossip?.nodes = cluster.nodes.map { ($0.name, $0.listen) }
            options.listedAddress = cluster.nodes.first { $0.name == options.name }?.listen
        }
        if source.rocketMQ != nil, source.settings.sources["nodes.gossip"] == nil {
            options.gossip?.listen.host = options.listen.host
        }
        if let http = node.http { options.answerHTTP(at: http, source) }
        if let bind = node.bind { options.bind(to: bind) }
        options.access = AccessOptions(source, format: self.format)
    }

    private mutating func apply(_ command: NodeFlags) throws {
        if let connections = command.connections {
            guard (1...1_000_000).contains(connections) else {
                throw ConfigurationFailure("--connections \(connections) is not between 1 and 1000000")
            }
            options.stream.connectionLimit = connections
        }
        if let http = command.http { options.answerHTTP(at: http, source) }
        let hosts = command.httpHosts.flatMap { namesListed(in: $0) } + (options.http.map { [$0.listen.host] } ?? [])
        options.http?.server.hosts.add(hosts)
        if let hint = punctuationHint(hosts.joined()) { notices.append("--http-host: \(hint)") }
        try options.access.allowAdministration(from: command.allowAdmin)
        if command.noProbes { options.probes.isEnabled = false }
        options.probes.timeScale = command.timeScale
        if command.stockRemoval, let mode = options.gossip?.settings.mode, mode >= .protect {
            throw ConfigurationFailure("--stock-removal cannot be used in gossip mode \(mode.name)")
        }
        if let lost = TLSProperties.setting(in: command.words.joined()) {
            throw ConfigurationFailure(
                "\(lost.rawValue) has no effect on the command line: set it in the file, or in JAVA_OPT")
        }
        // The nodes of `hearsay run` share their file with the brokers.
        if !command.exitWithParent { notices += source.account(with: command).warnings }
        if let addressNotice { notices.append(addressNotice) }
        notices = notices.map(printable)
        (options.software, options.commit) = (command.software, command.commit)
        options.gossip?.settings.software = String(command.software.prefix(WireLimits.softwareBytes))
        level = command.logLevel ?? level
    }

    /// What to set if the node would refuse the brokers of its own network; nil if it would not.
    var addressNotice: String? {
        options.listen.isLoopback ? nil : options.access.rules.notice(forHostWith: interfaceAddresses())
    }

    /// How to turn gossip on; nil if it is on, or if the operator has turned it off.
    var gossipHint: String? {
        guard options.gossip == nil, source.settings.sources["gossip.mode"] == nil else { return nil }
        let advice =
            source.rocketMQ == nil
            ? "set gossip.mode to protect"
            : "set HEARSAY_PEERS to the namesrvAddr list, with one entry for each node, and HEARSAY_GOSSIP_KEY_FILE to a "
                + "shared key (openssl rand -hex 32)"
        return "gossip is off. To turn it on, \(advice)"
    }

    /// How to turn HTTP on; nil if it is on.
    var httpHint: String? {
        guard options.http == nil else { return nil }
        let listen = Address(host: options.listen.host, port: options.listen.port == 0 ? 9876 : options.listen.port)
        let own = options.views.map(\.port) + (options.gossip.map { [$0.listen.port] } ?? [])
        var ports = PortPlan([listen], avoiding: (source.rocketMQ?.controller?.ports ?? []).union(own))
        let port = NodeConfiguration.defaultGossip(besides: listen, offset: ports.takeOffset(nil, usual: 2)).port
        let setting = source.rocketMQ == nil ? "nodes.http to " : "HEARSAY_NODES_HTTP="
        return "HTTP is off, so there is no console, /metrics or /readyz. To turn it on, set "
            + "\(setting)\(Address(host: options.listen.host, port: port)), or give --http"
    }

    /// The error of a port in use, with the setting that moves the port.
    func explained(_ error: PlatformError) -> String {
        func isAbout(_ address: Address?) -> Bool { address.map { error.operation.hasSuffix(":\($0.port)") } ?? false }
        guard error.name == "EADDRINUSE" else { return "\(error)" }
        if isAbout(options.listen) {
            return
                "\(error). Stop the process that uses the port, or change "
                + "\(source.rocketMQ == nil ? "nodes.listen" : "listenPort")"
        }
        if let view = options.views.first(where: { isAbout(Address(host: "", port: $0.port)) }) {
            return "\(error). This is the port of view '\(view.name)': change it in views"
        }
        if isAbout(options.gossip?.listen) {
            return "\(error). This is the gossip port: change gossip.portOffset on every node "
                + "(HEARSAY_GOSSIP_PORT_OFFSET=10), or nodes.gossip"
        }
        return "\(error)"
            + (isAbout(options.http?.listen) ? ". This is the HTTP port: change nodes.http or --http" : "")
    }
}
