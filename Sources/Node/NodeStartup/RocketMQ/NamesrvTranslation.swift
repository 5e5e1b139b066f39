import Basics
import ClusterConfiguration
import NameServerCore
import NameServerNode
import Remoting
import SecureTransport

// Some settings have a key of RocketMQ's and one of Hearsay's. This file translates in both directions.

extension NamesrvSettings {
    /// Hearsay's key for one of RocketMQ's; the same key if Hearsay has none.
    static func key(of name: String) -> String {
        name == "bindAddress" ? "nodes.bind" : NameServerProperty.key(of: name) ?? name
    }

    /// Takes `nodes.listen` and `nodes.bind` out of the overrides: here they stand for `bindAddress` and `listenPort`.
    mutating func takeAddress() throws {
        var text = PropertiesText()
        if let value = overrides.take("nodes.listen") {
            let listen = try writtenAddress(value.text, value.source)
            (text["bindAddress"], text["listenPort"]) = (listen.host, "\(listen.port)")
            (otherSources["bindAddress"], otherSources["listenPort"]) = (value.source, value.source)
        }
        if let value = overrides.take("nodes.bind") {
            (text["bindAddress"], otherSources["bindAddress"]) = (try hostName(value.text, value.source), value.source)
        }
        try load(text)
    }

    /// Lets those of Hearsay's settings that were given replace RocketMQ's.
    mutating func take(_ settings: NodeSettings) throws {
        let (cluster, given) = (settings.cluster, settings.sources)
        var text = PropertiesText()
        for property in cluster.nameServerProperties { text[property.name] = property.value }
        if given["timings.scan"] != nil {
            text["scanNotActiveBrokerInterval"] = "\(cluster.timings.scan.wholeMilliseconds)"
        }
        if given["limits.idleConnection"] != nil || place(of: "serverChannelMaxIdleTimeSeconds") == nil {
            text["serverChannelMaxIdleTimeSeconds"] = "\(cluster.limits.idleConnection.wholeMilliseconds / 1000)"
        }
        if given["nodes.dataDirectory"] != nil { text["kvConfigPath"] = "\(settings.node.dataDirectory)/kvConfig.json" }
        try load(text)
        guard let own = given.sorted(by: { $0.key < $1.key }).first(where: { $0.key.hasPrefix("tls.") }) else { return }
        if let key = TLSProperties.Key.allCases.first(where: { $0.isServers && tls[$0] != nil }) {
            throw ConfigurationFailure(
                "\(own.value): \(own.key) cannot be combined with \(key.rawValue) (\(tls[key]?.place ?? "")): "
                    + "configure TLS with RocketMQ's keys or with Hearsay's, not with both")
        }
        options.tls = try RemotingTLSOptions(cluster.tls)
    }

    /// A warning if RocketMQ's own key closes idle connections before a broker's timeout.
    func idleConflict(with settings: NodeSettings) -> String? {
        let key = "serverChannelMaxIdleTimeSeconds"
        guard settings.sources["limits.idleConnection"] == nil, let place = place(of: key),
            let limit = options.properties.idleTimeout
        else { return nil }
        return Limits.conflict(idleConnection: limit, expiry: settings.cluster.timings.expiry).map {
            "\(place): \(key): \($0)"
        }
    }

    /// RocketMQ's settings under Hearsay's keys, as cluster.yaml writes them. The source is nil for a default.
    package var translated: [(key: String, value: String, source: String?)] {
        let (properties, secure) = (options.properties, options.tls ?? RemotingTLSOptions())
        let directory = properties.kvConfigPath.split(separator: "/", omittingEmptySubsequences: false).dropLast()
        let own: [(key: String, value: String, source: String?)] = [
            ("nodes.listen", "\(options.listen)", place(of: "listenPort")),
            ("nodes.bind", options.listen.host, place(of: "bindAddress")),
            ("nodes.dataDirectory", directory.joined(separator: "/"), place(of: "kvConfigPath")),
            ("timings.scan", options.scanInterval.text, place(of: "scanNotActiveBrokerInterval")),
            (
                "limits.idleConnection", (properties.idleTimeout ?? .seconds(86_400)).text,
                place(of: "serverChannelMaxIdleTimeSeconds")
            ),
            ("tls.mode", secure.mode.rawValue, tls[.mode]?.place),
            ("tls.certificate", secure.files?.certificate ?? "null", tls[.certificate]?.place),
            ("tls.privateKey", secure.files?.privateKey ?? "null", tls[.privateKey]?.place),
            ("tls.testMode", "\(secure.isForTesting)", tls[.testMode]?.place),
            ("tls.clientCertificates", secure.clientCertificates.rawValue, tls[.clientCertificates]?.place),
            ("tls.authority", secure.authority ?? "null", tls[.authority]?.place),
        ]
        let lists = [TLSProperties.Key.protocols, .ciphers].compactMap { key in
            tls.list(key).map { (key: key.rawValue, value: "[\($0.joined(separator: ", "))]", source: tls[key]?.place) }
        }
        return own + lists
            + NamesrvProperties.settingNames.filter { NameServerProperty.key(of: $0) == "nameserver.\($0)" }.map {
                ("nameserver.\($0)", properties.value(of: $0) ?? "", place(of: $0))
            }
    }
}
