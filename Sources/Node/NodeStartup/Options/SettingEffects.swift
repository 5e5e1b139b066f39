import ClusterConfiguration
import NameServerCore
import NameServerNode

// Settings that have no effect because of another setting.

extension NodeSource {
    /// The complete account of the node's settings.
    ///
    /// - Parameter command: for the flags that only `serve` has.
    package func account(with command: NodeFlags? = nil) -> SettingAccount {
        var account = precedence
        if let command { account.add(command.account) }
        let (ownMode, listen) = (account.place(of: "nodes.gossipMode"), account.place(of: "nodes.listen"))
        account.revise { entry in
            if entry.key == "gossip.mode", let ownMode { return .overridden(by: ownMode) }
            // Unlike listenPort, nodes.listen and --listen also give the host.
            if entry.name == "bindAddress",
                let other = command?.listen == nil ? rocketMQ?.otherSources[entry.name] : listen
            {
                return .overridden(by: other)
            }
            return reasonForNoEffect(of: entry.key, command).map { .withoutEffect($0) }
        }
        return account
    }

    private func reasonForNoEffect(of key: String, _ command: NodeFlags?) -> String? {
        // These two are also the names of Hearsay's own settings.
        let isOwn = [TLSProperties.Key.protocols, .ciphers].contains { $0.rawValue == key && rocketMQ?.tls[$0] == nil }
        if let key = TLSProperties.Key(rawValue: key), !isOwn {
            guard let rocketMQ else { return "with a cluster.yaml, its section tls decides" }
            return rocketMQ.options.tls?.reasonForNoEffect(of: key, rocketMQ.tls)
        }
        let (cluster, mode) = (settings.cluster, settings.node.gossipMode)
        let (section, isStock) = (key.prefix { $0 != "." }, command?.stockRemoval ?? false)
        func unless(_ other: String) -> String? {
            values.contains { $0.key == "nameserver.\(other)" && $0.value == "true" } ? nil : "\(other) is false"
        }
        switch key {
        case "brokers", "timings.routePoll": return "only Hearsay's stand-in brokers and clients use such settings"
        case "timings.scan": return isStock ? nil : "a broker is removed when its timeout ends, not at the next scan"
        case "nameserver.waitSecondsForService": return unless("needWaitForService")
        case "nameserver.shutdownWaitTimeSeconds": return unless("enableShutdownGracefully")
        case "gossip.mode", "gossip.gateUnknownTopics", "probes.enabled", "tls.mode": return nil
        case "nodes.gossip", "timings.heartbeat": return mode == .off ? "gossip is off" : nil
        case _ where section == "gossip" && mode == .off: return "gossip is off"
        case "gossip.closeGrace", "gossip.witnesses": return mode == .observe ? "the gossip mode is observe" : nil
        case "gossip.portOffset":
            let isUsed = cluster.nodes.contains {
                $0.gossip == NodeConfiguration.defaultGossip(besides: $0.listen, offset: cluster.gossip.portOffset)
            }
            return isUsed ? nil : "every node has its own nodes.gossip"
        case _ where section == "probes":
            return cluster.probes.enabled && command?.noProbes != true && !isStock ? nil : "probes are off"
        case _ where section == "http" || key == "--http-host":
            return settings.node.http == nil && command?.http == nil ? "neither nodes.http nor --http is given" : nil
        case _ where section == "tls" && cluster.tls.mode == .disabled: return "tls.mode is disabled"
        case "tls.testMode": return cluster.tls.files != nil && cluster.tls.testMode ? "tls.certificate is set" : nil
        default: return nil
        }
    }
}

extension NodeFlags {
    /// The flags that stand for a setting, and the arguments that are ignored.
    fileprivate var account: SettingAccount {
        let flags: [(name: String, key: String?, isGiven: Bool)] = [
            ("--listen", "nodes.listen", listen != nil), ("--bind", "nodes.bind", bind != nil),
            ("--connections", "limits.connections", connections != nil), ("--http", "nodes.http", http != nil),
            ("--http-host", nil, !httpHosts.isEmpty), ("--no-probes", "probes.enabled", noProbes),
            ("--log-level", "log.level", logLevel != nil), ("--log-format", "log.format", logFormat != nil),
        ]
        var account = SettingAccount()
        for (name, key, isGiven) in flags where isGiven { account.add(name, at: name, key: key) }
        if namesrvAddr != nil { account.add("-n", at: "-n", .withoutEffect("use --listen or --peers")) }
        for word in words { account.add(word, at: "command line", .unknown(hint: nil)) }
        return account
    }
}
