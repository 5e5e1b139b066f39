import AccessControl
import Basics
import ClusterConfiguration
import NameServerCore
import NameServerNode
import Platform
import TerminalText

extension SharedSettings {
    /// The values of all settings that are `Setting.isShared`, whichever source has given them.
    init(_ configuration: ServeConfiguration) {
        self.init(ofProperties: Self.values(in:))
        let (source, options) = (configuration.source, configuration.options)
        var values = Dictionary(uniqueKeysWithValues: source.values.map { ($0.key, $0.value) })
        // The flags that only `serve` has are applied to the options.
        values["limits.connections"] = "\(options.stream.connectionLimit)"
        values["probes.enabled"] = "\(options.probes.isEnabled)"
        (values["log.level"], values["log.format"]) = (configuration.level.rawValue, configuration.format.rawValue)
        if options.access.rules.administer != source.settings.cluster.access.rules.administer {
            values["access.administer.networks"] = Self.list(options.access.rules.administer.networks.blocks)
        }
        if values["tls.protocols"] == "null" { values["tls.protocols"] = "[TLSv1.2, TLSv1.3]" }
        if source.settings.sources["nodes.gossipMode"] != nil { values["gossip.mode"] = nil }
        for setting in Setting.ofNode where setting.isShared {
            let needsGossip =
                setting.key.hasPrefix("gossip.") && !["gossip.mode", "gossip.gateUnknownTopics"].contains(setting.key)
            guard options.gossip != nil || !needsGossip, let value = values[setting.key].map(setting.normalized)
            else { continue }
            if setting.effect == .atOnce { reloadable[setting.key] = value } else { fixed[setting.key] = value }
        }
        // These three of RocketMQ's keys have an effect, and no key of Hearsay's.
        let properties = options.properties
        fixed["configBlackList"] = Self.list(Set(namesListed(in: properties.configBlackList)).sorted())
        for name in ["serverSocketBacklog", "writeBufferHighWaterMark"] { fixed[name] = properties.value(of: name) }
    }

    @Sendable private static func values(in properties: NamesrvProperties) -> [String: String] {
        var values = ["limits.idleConnection": properties.idleTimeout?.text ?? "null"]
        for name in NameServerProperty.Key.allCases.map(\.rawValue) {
            values["nameserver.\(name)"] = properties.value(of: name)
        }
        return values
    }

    private static func list(_ items: [some CustomStringConvertible]) -> String {
        "[\(items.map(\.description).joined(separator: ", "))]"
    }
}
