import Basics
import ClusterConfiguration
import LocalSystem
import NameServerCore
import NameServerNode
import Platform
import Remoting
import TerminalText

/// A node with RocketMQ's own settings: its defaults, and over them what its files say.
package struct NamesrvSettings {
    package var options: NodeOptions
    let tls: TLSProperties
    /// The file's `hearsay.*` lines, and over them variables and flags.
    package var overrides = SettingOverrides()
    /// The file's other lines, except for TLS.
    private(set) var account = SettingAccount()
    /// By RocketMQ's key: the variable or flag that has replaced its value.
    var otherSources: [String: String] = [:]
    package let file: PropertiesFile?
    /// Settings that may not do what their writer expects: one sentence each.
    private(set) var notices: [String] = []
    /// Whether somebody chose the place of the key-values, and it is not just the account's.
    package private(set) var hasOwnStore = false

    /// - Parameter path: of a namesrv.properties. As in RocketMQ, it also becomes the place where 318 stores the settings, unless
    ///   it names another.
    /// - Throws: `ConfigurationFailure`.
    package init(propertiesFile path: String?, _ given: SettingOverrides) throws {
        var properties = NamesrvProperties(home: environment("ROCKETMQ_HOME"), userHome: homeDirectory())
        properties.origin = SettingsOrigin(file: nil)
        let usualStore = properties.kvConfigPath
        let isNamedYAML = path.map { $0.hasSuffix(".yaml") || $0.hasSuffix(".yml") } ?? false
        let file = isNamedYAML ? nil : try path.map { try PropertiesFile(named: $0) }
        if let path, isNamedYAML || file?.text["nodes"] != nil {
            throw ConfigurationFailure(
                "-c takes a RocketMQ .properties file; for a cluster.yaml, use --config \(path) --node NAME")
        }
        self.file = file
        if let file {
            for line in file.lines where TLSProperties.Key(rawValue: line.key) == nil {
                if line.key.hasPrefix(SettingOverrides.propertyPrefix) {
                    let name = String(line.key.dropFirst(SettingOverrides.propertyPrefix.count))
                    try overrides.add(
                        name, line.value, source: line.place, written: line.key, oldSpelling: line.javaValue)
                } else {
                    account.add(file.name(of: line), at: line.place, key: Self.key(of: line.key), file.status(of: line))
                }
            }
            account.add(file.swallowedLines)
            notices = file.notices + file.load(into: &properties)
            try file.checkGuards(of: properties)
            if properties.configStorePath.isEmpty { properties.configStorePath = file.path }
            notices += file.takeStored(into: &properties, &account)
        }
        hasOwnStore = properties.kvConfigPath != usualStore
        if properties.kvConfigPath.isEmpty, let line = file?["kvConfigPath"] {
            notices.append(
                "\(line.place): kvConfigPath is empty, so key-values are kept in memory and lost when this node stops")
        } else if properties.kvConfigPath.isEmpty {
            notices.append(
                "key-values are kept in memory and lost when this node stops, because the user has no home "
                    + "directory: set HOME, or set kvConfigPath in the properties file (-c)")
        } else if !hasOwnStore,
            let home = JavaOptions.fromEnvironment.properties.last(where: { $0.key == "user.home" }),
            !usualStore.hasPrefix(home.value)
        {
            notices.append(
                "\(home.variable): user.home=\(home.value) has no effect here, and key-values are kept in "
                    + "\(usualStore): to move them, set HOME, or set kvConfigPath in the properties file (-c)")
        }
        options = NodeOptions(properties: properties)
        tls = try TLSProperties(file: file)
        let tlsOptions = try RemotingTLSOptions(tls)
        notices += tlsOptions.notices(tls)
        options.tls = tlsOptions
        options.controller = controller?.address
        overrides.add(given)
        try takeAddress()
    }

    /// Replaces some of RocketMQ's settings, and derives the node's options from all of them.
    mutating func load(_ text: PropertiesText) throws {
        options.properties.load(text)
        if text["kvConfigPath"] != nil { hasOwnStore = true }
        let properties = options.properties
        guard let port = UInt16(exactly: properties.listenPort) else {
            throw ConfigurationFailure(
                "\(place(of: "listenPort") ?? ""): listenPort=\(properties.listenPort) is not a valid port")
        }
        let place = place(of: "bindAddress").map { "\($0): " } ?? ""
        options.listen = Address(host: try hostName(properties.bindAddress, "\(place)bindAddress"), port: port)
        options.scanInterval = .milliseconds(max(1, properties.scanNotActiveBrokerInterval))
        options.stream.idleTimeout = properties.idleTimeout
        options.stream.backlog = max(1, properties.serverSocketBacklog)
        if properties.writeBufferHighWaterMark > 0 {
            options.stream.highWaterMark = Int(properties.writeBufferHighWaterMark)
        }
    }

    /// Continues with the copy of the user's usual store that a node at this address once made.
    mutating func findStore(of listen: Address) {
        guard !hasOwnStore else { return }
        var moved = options
        moved.listen = listen
        moved.findStoreOfPort()
        options.properties = moved.properties
    }

    /// Where one of RocketMQ's keys was given; nil if it was not.
    package func place(of key: String) -> String? {
        otherSources[key] ?? account.place(of: Self.key(of: key)) ?? file?[key]?.place
    }

    /// What RocketMQ's own controller needs, if the file asks for the embedded one.
    package var controller: ControllerFile? {
        options.properties.enableControllerInNamesrv ? file.map(ControllerFile.init) : nil
    }
}

/// A host without port; an IPv6 address may stand in brackets.
package func hostName(_ text: String, _ option: String) throws -> String {
    let isBareIPv6 = !text.hasPrefix("[") && text.count { $0 == ":" } > 1
    guard let host = Address(isBareIPv6 ? "[\(text)]:0" : "\(text):0")?.host, isHost(host) else {
        throw ConfigurationFailure(
            "\(option) '\(printable(text))' is not a valid host; use an address or a name without a port, such "
                + "as 127.0.0.1")
    }
    return host
}
