import Basics
import ClusterConfiguration
import Glibc
import NameServerCore
import NameServerNode
import Platform
import Remoting
import TerminalText

/// A node with RocketMQ's own settings: its defaults, and over them what its files say.
struct NamesrvSettings {
    var options: NodeOptions
    let tls: TLSProperties
    /// The file's `hearsay.*` lines.
    private(set) var overrides = SettingOverrides()
    /// By RocketMQ's key: the variable or flag that has replaced its value.
    var otherSources: [String: String] = [:]
    private let file: PropertiesFile?
    /// What does nothing, or not what whoever wrote it may think: one sentence each. RocketMQ is silent about all of it.
    private(set) var notices: [String] = []
    /// Whether somebody chose the place of the key-values, and it is not just the account's.
    private(set) var hasOwnStore = false

    /// - Parameter path: of a namesrv.properties. As in RocketMQ, it also becomes the place where 318 stores the settings, unless
    ///   it names another.
    /// - Throws: `ConfigurationFailure`.
    init(propertiesFile path: String?) throws {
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
            for entry in file.text.entries where entry.key.hasPrefix(SettingOverrides.propertyPrefix) {
                let name = String(entry.key.dropFirst(SettingOverrides.propertyPrefix.count))
                try overrides.add(name, entry.value, source: file.place(of: entry.key))
            }
            properties.load(file.text)
            try file.checkGuards(of: properties)
            notices = file.notices(of: properties)
            if properties.configStorePath.isEmpty { properties.configStorePath = file.path }
            notices += file.takeStored(into: &properties)
        }
        hasOwnStore = properties.kvConfigPath != usualStore
        if properties.kvConfigPath.isEmpty {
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
        try load(PropertiesText())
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

    /// Where one of RocketMQ's keys was given; nil if it was not.
    func place(of key: String) -> String? { otherSources[key] ?? (file?.text[key] == nil ? nil : file?.place(of: key)) }

    /// What RocketMQ's own controller needs, if the file asks for the embedded one.
    var controller: ControllerFile? {
        options.properties.enableControllerInNamesrv ? file.map { ControllerFile($0.text) } : nil
    }
}

extension PropertiesFile {
    /// - Throws: `ConfigurationFailure` alone.
    init(named path: String) throws {
        do {
            try self.init(reading: path)
        } catch let error as PlatformError {
            throw ConfigurationFailure(error)
        }
    }

    // MARK: What keeps somebody out

    /// Without these settings more are let in than whoever wrote them wants, so a slip in one of them ends the start.
    ///
    /// - Throws: `ConfigurationFailure`.
    fileprivate func checkGuards(of properties: NamesrvProperties) throws {
        for key in properties.unknownKeys.keys.sorted() where !key.hasPrefix(SettingOverrides.propertyPrefix) {
            guard let meant = Self.guarding(key) else { continue }
            throw ConfigurationFailure(
                "\(place(of: key)): '\(printable(key))' is not a known setting; did you mean \(meant)?")
        }
        for name in namesListed(in: properties.configBlackList) where !NamesrvProperties.hasSetting(name) {
            guard let meant = NamesrvProperties.settingNames.first(where: { isSlip(name, of: $0) }) else { continue }
            throw ConfigurationFailure(
                "\(place(of: "configBlackList")): '\(printable(name))' in configBlackList is not a known "
                    + "setting; did you mean \(meant)?"
            )
        }
    }

    /// The setting that a name which is none was probably meant to be, if it keeps somebody out: where the node listens, and what
    /// requests may not change.
    private static func guarding(_ key: String) -> String? {
        let word = key.lowercased()
        if word.hasPrefix("bind") || word.hasSuffix("bindaddress") { return "bindAddress" }
        if word.hasPrefix("listen"), !word.hasPrefix("listener"), !word.contains("port") { return "bindAddress" }
        if word.filter(\.isLetter).contains("blacklist") { return "configBlackList" }
        return ["bindAddress", "configBlackList"].first { isSlip(key, of: $0) }
    }

    // MARK: What does nothing

    /// What of the file has no effect, or one that RocketMQ's NameServer would not give it.
    fileprivate func notices(of properties: NamesrvProperties) -> [String] {
        var notices: [String] = []
        if isMarked, let first = text.entries.first {
            let isShown = NamesrvProperties.hasSetting(first.key)
            notices.append(
                "\(place(of: first.key)): \(first.key)\(isShown ? "=\(first.value)" : "") is applied, although "
                    + "Apache's NameServer would ignore it because the file begins with a byte order mark; save it as "
                    + "UTF-8 without a BOM"
            )
        }
        for key in text.entries.map(\.key)
        where NamesrvProperties.hasSetting(key) || TLSProperties.Key(rawValue: key) != nil {
            let lines = lines(of: key)
            if let last = lines.last, lines.count > 1 {
                notices.append("\(path):\(last): \(key) is also set on line \(lines[0]); the last value is used")
            }
        }
        for (key, fault) in NamesrvProperties.faults(in: text) {
            let blank = text[key].map { $0 != $0.trimmed } ?? false ? " (it has trailing whitespace)" : ""
            let value = properties.value(of: key) ?? ""
            notices.append("\(place(of: key)): \(fault)\(blank); as in RocketMQ, \(key)=\(value) is used")
        }
        for key in ["kvConfigPath", "configStorePath"] {
            guard let path = text[key], ConfigurationFile.isDoubtful(path) else { continue }
            notices.append("\(place(of: key)): \(key)=\(path) is used literally, without expansion")
        }
        notices += unknownNames(
            Set(properties.unknownKeys.keys.filter { !$0.hasPrefix(SettingOverrides.propertyPrefix) }))
        if properties.enableControllerInNamesrv {
            notices.append(
                "\(place(of: "enableControllerInNamesrv")): Hearsay has no embedded controller, so brokers will "
                    + "not find one: run RocketMQ's mqcontroller separately; hearsay check writes a controller.conf "
                    + "for it")
        }
        if properties.clusterTest {
            notices.append(
                "\(place(of: "clusterTest")): Hearsay has no cluster test mode; clusterTest=true has no effect")
        }
        return notices.map(printable)
    }

    /// Names shown of settings that are none.
    private static let nameLimit = 12

    /// Settings of TLS, which `TLSProperties` judges, are none of them.
    private func unknownNames(_ keys: Set<String>) -> [String] {
        let letters = { (name: String) in name.filter(\.isLetter) }
        var notices: [String] = []
        var others: [String] = []
        for key in text.entries.map(\.key) where keys.contains(key) && TLSProperties.Key(rawValue: key) == nil {
            // Some write the program's name in front.
            let name = key.split(separator: ".").last.map { String($0) } ?? key
            let known = NamesrvProperties.settingNames
            if let meant = known.first(where: { isSlip(letters(key), of: $0) }) ?? nearestName(to: name, among: known) {
                notices.append(
                    "\(place(of: key)): '\(key)' is not a known setting and is ignored; did you mean \(meant)?")
            } else {
                others.append(key)
            }
        }
        if !others.isEmpty {
            let more = others.count > Self.nameLimit ? " and \(others.count - Self.nameLimit) more" : ""
            notices.append(
                "\(path): unknown settings are ignored: "
                    + others.prefix(Self.nameLimit).joined(separator: ", ") + more)
        }
        return notices
    }

    // MARK: What requests changed

    /// Takes over what 318 stored in another file, so that it outlives the node as with RocketMQ, which has one file for both.
    /// If this one is younger an operator has had the last word; then nothing is taken over, and what differs is told.
    fileprivate func takeStored(into properties: inout NamesrvProperties) -> [String] {
        let store = properties.configStorePath
        guard let written = modificationTime(of: store), let edited = modificationTime(of: path),
            !isSameFile(store, path)
        else { return [] }
        let stored: PropertiesFile
        do {
            stored = try PropertiesFile(named: store)
        } catch {
            return ["\(error); settings that were changed by request are not applied"]
        }
        var changed = properties
        changed.update(stored.text)
        let changes = properties.changes(to: changed)
        guard !changes.isEmpty else { return [] }
        let list = changes.map { "\($0.name)=\($0.new)" }.joined(separator: ", ")
        if written < edited {
            return [
                "\(path) is newer than \(store), so these settings that were changed by request are not applied: "
                    + "\(list). Copy those that you want to keep, or delete \(store)"
            ]
        }
        properties = changed
        return ["applied settings that were changed by request, from \(store): \(list)"]
    }
}

/// The home folder: HOME, or else the account's own, as Java; nil when there is none.
private func homeDirectory() -> String? {
    if let home = environment("HOME"), !home.isEmpty { return home }
    guard let account = getpwuid(getuid()), let home = account.pointee.pw_dir, home.pointee != 0 else { return nil }
    return String(cString: home)
}

/// A host without port; an IPv6 address may stand in brackets.
func hostName(_ text: String, _ option: String) throws -> String {
    let isBareIPv6 = !text.hasPrefix("[") && text.count { $0 == ":" } > 1
    guard let host = Address(isBareIPv6 ? "[\(text)]:0" : "\(text):0")?.host, isHost(host) else {
        throw ConfigurationFailure(
            "\(option) '\(printable(text))' is not a valid host; use an address or a name without a port, such "
                + "as 127.0.0.1")
    }
    return host
}

/// Nanoseconds since 1970; nil without such a file.
private func modificationTime(of path: String) -> Int? {
    var status = stat()
    return stat(path, &status) == 0 ? status.st_mtim.tv_sec * 1_000_000_000 + status.st_mtim.tv_nsec : nil
}

private func isSameFile(_ one: String, _ other: String) -> Bool {
    var (first, second) = (stat(), stat())
    return stat(one, &first) == 0 && stat(other, &second) == 0
        && (first.st_dev, first.st_ino) == (second.st_dev, second.st_ino)
}
