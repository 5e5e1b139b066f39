import Basics
import ClusterConfiguration
import NameServerCore
import NameServerNode
import Remoting

/// All that the operator has written for one node, put together. No key or certificate has been opened yet.
///
/// From the weakest to the strongest: defaults; RocketMQ's own keys and Java options; cluster.yaml or `hearsay.*` properties;
/// variables; flags.
package struct NodeSource {
    package let settings: NodeSettings
    /// The cluster.yaml or the properties file; nil without one.
    package let file: String?
    /// RocketMQ's own settings, for a node without a cluster.yaml.
    package let rocketMQ: NamesrvSettings?
    /// Whether `settings` lists the nodes as others dial them. Otherwise its one node only stands in.
    package let hasNodeList: Bool
    /// Set while DNS does not show which entry of the list is this node. `settings` then describes the first with its port.
    private(set) var pendingEntry: PendingEntry?
    /// What the operator should know: one sentence each.
    package private(set) var notices: [String]
    /// Which entry of which source gives each setting. `account(with:)` adds which of them have no effect.
    package private(set) var precedence = JavaOptions.fromEnvironment.account

    /// A node of a cluster.yaml.
    package init(clusterFile path: String, node name: String, _ overrides: SettingOverrides) throws {
        notices = overrides.notices
        settings = try Self.withJavaOptions(overrides, &notices) {
            try NodeSettings(file: path, node: name, overrides: $0)
        }
        guard settings.cluster.conflicts.isEmpty else { throw ConfigurationErrors(errors: settings.cluster.conflicts) }
        (file, rocketMQ, hasNodeList) = (path, nil, true)
        notices += settings.cluster.notices.map(\.description)
        for source in [try TLSProperties(.fromEnvironment).account, settings.fileAccount, overrides.account] {
            precedence.add(source)
        }
    }

    /// A node with RocketMQ's own file, or with none.
    ///
    /// - Parameters:
    ///   - listen: changes where it listens, as `--listen` and `--bind` do.
    ///   - running: the name under which it runs already, which saves looking for it in the list of peers.
    package init(
        _ given: NamesrvSettings, listen: (Address) -> Address = { $0 },
        running: String? = nil
    ) throws {
        var rocketMQ = given
        let overrides = rocketMQ.overrides
        let own = listen(rocketMQ.options.listen)
        let peers = try overrides["peers"].map { try PeerList($0) }
        let discovers = overrides["gossip.discovery"] != nil
        let entry = try peers.flatMap { try Self.entry(in: $0, overrides["nodes.name"], running, own) }
        let pending = entry == nil ? peers.map { PendingEntry(peers: $0, listen: own) } : nil
        pendingEntry = pending
        let node =
            entry ?? pending?.candidates.first
            ?? Self.loneNode(overrides, at: own, discovers: discovers)
        notices = rocketMQ.notices + overrides.notices
        if let pending { notices.append(pending.notice) }
        if let peers, own.port != 0, own.port != node.address.port {
            notices.append(
                "this node listens on port \(own.port), but its entry in \(peers.source) is \(node.address). "
                    + "Unless NAT forwards that port, set listenPort or --listen")
        }
        settings = try Self.withJavaOptions(overrides, &notices) {
            try NodeSettings(
                nodes: peers?.nodes ?? [node], source: peers?.source ?? $0["gossip.discovery"]?.source, node: node.name,
                overrides: $0)
        }
        if peers == nil, !discovers, settings.node.gossipMode != .off {
            throw ConfigurationFailure(
                "\(settings.sources["gossip.mode"] ?? "gossip.mode"): gossip needs the list of nodes: set HEARSAY_PEERS too"
            )
        }
        try rocketMQ.take(settings)
        if let conflict = rocketMQ.idleConflict(with: settings) { notices.append(conflict) }
        rocketMQ.findStore(of: own)
        notices += settings.cluster.notices.map(\.description)
        for source in [rocketMQ.account, rocketMQ.tls.account, overrides.account] { precedence.add(source) }
        (file, self.rocketMQ, hasNodeList) = (rocketMQ.file?.path, rocketMQ, peers != nil)
    }

    private static func entry(
        in peers: PeerList, _ named: SettingOverrides.Value?, _ running: String?, _ listen: Address
    ) throws -> (name: String, address: Address)? {
        guard let named else { return try running.flatMap(peers.node(called:)) ?? peers.ownEntry(listeningAt: listen) }
        guard let node = peers.node(called: named.text) else {
            let entries = peers.nodes.map(\.address.description).joined(separator: ", ")
            throw ConfigurationFailure("\(named.source): \(quoted(named.text)) is not in \(peers.source): \(entries)")
        }
        return node
    }

    /// Nodes that find each other by DNS need names of their own.
    private static func loneNode(
        _ overrides: SettingOverrides, at listen: Address, discovers: Bool
    ) -> (name: String, address: Address) {
        let host = !discovers ? "127.0.0.1" : listen.isEveryAddress ? ownHostName() : listen.host
        let address = Address(host: host, port: listen.port == 0 ? 9876 : listen.port)
        return (overrides["nodes.name"]?.text ?? (discovers ? PeerList.name(of: address) : "namesrv"), address)
    }

    /// Reads the settings, with Java's frame limit unless `limits.frameBytes` is given.
    private static func withJavaOptions(
        _ overrides: SettingOverrides, _ notices: inout [String], read: (SettingOverrides) throws -> NodeSettings
    ) throws -> NodeSettings {
        let settings = try read(overrides)
        guard let (wanted, variable) = JavaOptions.fromEnvironment.frameBytes,
            settings.sources["limits.frameBytes"] == nil
        else { return settings }
        let source = "\(variable) (\(JavaOptions.frameLimit))"
        let range = 64 << 10...64 << 20
        let bytes = min(max(wanted, range.lowerBound), range.upperBound)
        if bytes != wanted { notices.append("\(source): \(wanted) is out of range; the limit is \(bytes) bytes") }
        var overrides = overrides
        try overrides.add("limits.frameBytes", "\(bytes)", source: source)
        return try read(overrides)
    }

    /// Every setting of the node with the value in force, and where that was given.
    package var values: [(key: String, value: String, source: String)] {
        var translated = Dictionary(uniqueKeysWithValues: (rocketMQ?.translated ?? []).map { ($0.key, $0) })
        var sources = settings.sources.filter { $0.value != "default" }
        // The entry in a list of peers stands in only if nothing says where the node listens.
        if translated["nodes.listen"]?.source != nil {
            sources["nodes.listen"] = nil
        } else if hasNodeList {
            translated["nodes.listen"] = nil
        }
        return Setting.ofNode.map { setting in
            let key = setting.key
            if pendingEntry != nil, PendingEntry.keys.contains(key),
                sources[key] ?? sources["peers"] == sources["peers"]
            {
                return (key, "not known yet", "DNS")
            }
            if let own = translated[key] { return (key, own.value, sources[key] ?? own.source ?? "default") }
            let unset = NamesrvProperties.settingNames.first { "nameserver.\($0)" == key && sources[key] == nil }
            let value = unset.flatMap(NamesrvProperties().value(of:)) ?? setting.value(settings.cluster, settings.node)
            return (key, value, sources[key] ?? "default")
        }
    }
}
