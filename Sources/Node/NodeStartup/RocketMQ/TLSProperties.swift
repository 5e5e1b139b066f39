import Basics
import ClusterConfiguration
import LocalSystem
import Platform
import Remoting
import TerminalText

/// RocketMQ's tls.* settings (protocol.md 5.6) from all places where they may stand.
///
/// Who wrote one of them relies on it, so what is not understood ends the start, where RocketMQ goes on without it: a key with a
/// slip, a value that is none, a file that is named and cannot be read.
struct TLSProperties {
    enum Key: String, CaseIterable {
        case mode = "tls.server.mode"
        case testMode = "tls.test.mode.enable"
        case clientCertificates = "tls.server.need.client.auth"
        case privateKey = "tls.server.keyPath"
        case password = "tls.server.keyPassword"
        case certificate = "tls.server.certPath"
        case checksClients = "tls.server.authClient"
        case authority = "tls.server.trustCertPath"
        case file = "tls.config.file"
        case protocols = "tls.protocols"
        case ciphers = "tls.ciphers"
        // Of clients: known, and nothing to a server.
        case clientEnable = "tls.enable"
        case clientUse = "useTLS"
        case clientKey = "tls.client.keyPath"
        case clientPassword = "tls.client.keyPassword"
        case clientCertificate = "tls.client.certPath"
        case checksServer = "tls.client.authServer"
        case clientAuthority = "tls.client.trustCertPath"

        var isPath: Bool { [.privateKey, .certificate, .authority, .file].contains(self) }
        /// Whether an empty value means "not set". For the other keys it is an error.
        var mayBeEmpty: Bool { ![.mode, .testMode, .checksClients, .file].contains(self) }
        /// RocketMQ has one place for most keys, this program several. Nobody writes the strictest word and means something else,
        /// so it counts wherever it stands.
        var strictestWord: String? {
            [.mode: "enforcing", .testMode: "false", .clientCertificates: "require", .checksClients: "true"][self]
        }
        var isServers: Bool { ![.clientEnable, .clientUse].contains(self) && !rawValue.hasPrefix("tls.client.") }
    }

    /// A value and where it stands.
    struct Setting {
        var value: String
        var place: String
    }

    /// Where RocketMQ's programs look for tls.* keys unless told otherwise.
    static let usualFile = "/etc/rocketmq/tls.properties"

    /// All that were found of each key, with the one in force at the end.
    private var settings: [Key: [Setting]] = [:]
    /// Every TLS key of the other sources, and every line of the TLS file.
    private(set) var account = SettingAccount()

    /// Those of a namesrv.properties, over them those of Java's command line, and over these those of the file that
    /// `tls.config.file` names or, when it exists, of the usual one.
    init(file: PropertiesFile?) throws {
        if let file { try take(file, hasOtherKeys: true) }
        try take(JavaOptions.fromEnvironment)
        let named = settings[.file]?.last
        let path = named.map { $0.value.trimmed } ?? Self.usualFile
        do {
            try take(try PropertiesFile(reading: path))
        } catch let error as PlatformError {
            // RocketMQ's programs do without the usual file, too.
            if named == nil, error.isMissingFile { return }
            throw ConfigurationFailure("\(named.map { "\($0.place): tls.config.file: " } ?? "")\(error)")
        }
        if let next = self[.file], next.value.trimmed != path {
            throw refusal(.file, next, "is not supported inside a TLS configuration file")
        }
    }

    /// Those of Java's command line, and of the file that it names.
    init(_ options: JavaOptions) throws {
        try take(options)
        guard let named = settings[.file]?.last(where: { !$0.value.isEmpty }) else { return }
        do {
            try take(try PropertiesFile(reading: named.value.trimmed))
        } catch let error as PlatformError {
            // Brokers on the same host may share the options, and have a file that this user lacks.
            if !error.isMissingFile { throw ConfigurationFailure("\(named.place): tls.config.file: \(error)") }
        }
    }

    /// - Parameter hasOtherKeys: whether the lines that are not about TLS are read elsewhere.
    private mutating func take(_ file: PropertiesFile, hasOtherKeys: Bool = false) throws {
        let beginnings = Key.allCases.filter { $0.isServers && file.hasRow(beginningWith: $0.rawValue) }
        var otherKeys: Set<String> = []
        for line in file.lines {
            let swallowed = beginnings.first { line.value.contains($0.rawValue) && line.key != "configBlackList" }
            if let lost = swallowed ?? Self.setting(in: line.value) {
                throw ConfigurationFailure(
                    "\(line.place): \(lost.rawValue) is read as part of the value of \(printable(line.key)). Put it "
                        + "on a line of its own, and write \\\\ for a backslash at the end of the line before")
            }
            if line.key.hasPrefix(SettingOverrides.propertyPrefix), hasOtherKeys { continue }
            guard !otherKeys.contains(line.key), let key = try Self.key(named: line.key, at: line.place) else {
                otherKeys.insert(line.key)
                let meant = Key.allCases.first { $0.rawValue.hasSuffix("." + line.key) }
                let hint = meant.map { "did you mean \($0.rawValue)?" } ?? "this file takes only tls.* keys"
                if !hasOtherKeys { account.add(file.name(of: line), at: line.place, .unknown(hint: hint)) }
                continue
            }
            if let status = file.replacement(of: line) {
                account.add(line.key, at: line.place, status)
            } else {
                take(key, key == .password ? line.javaValue : line.value, oldSpelling: line.javaValue, at: line.place)
            }
        }
    }

    private mutating func take(_ options: JavaOptions) throws {
        for (text, variable) in options.otherWords + options.properties.map({ ($0.value, $0.variable) }) {
            guard let lost = Self.setting(in: text) else { continue }
            throw ConfigurationFailure(
                "\(variable): \(lost.rawValue) is not a separate option: write -D\(lost.rawValue)=VALUE, with a "
                    + "space before it"
            )
        }
        for option in options.properties where Self.isRocketMQs(option.key) {
            if let key = try Self.key(named: option.key, at: option.variable) {
                take(key, option.value, at: option.variable)
            }
        }
    }

    /// Whether a system property is one of RocketMQ's TLS keys or looks like one, and not one of Java's or of a library.
    static func isRocketMQs(_ name: String) -> Bool {
        let word = name.lowercased()
        let swapped = word.hasPrefix("ssl") ? "tls" + word.dropFirst(3) : word
        return word.hasPrefix("tls") || word.hasPrefix("rocketmq.") || word.hasPrefix("hearsay.")
            || Key.allCases.contains {
                isSlip(swapped.filter(\.isLetter), of: $0.rawValue.lowercased().filter(\.isLetter))
            }
    }

    /// A server's key that is given a value inside a text, where it has no effect.
    static func setting(in text: String) -> Key? {
        guard text.contains(where: { $0 == "=" || $0 == ":" }) else { return nil }
        let compact = text.filter { !$0.isWhitespace }
        return Key.allCases.first {
            $0.isServers && (compact.contains($0.rawValue + "=") || compact.contains($0.rawValue + ":"))
        }
    }

    private mutating func take(_ key: Key, _ value: String, oldSpelling: String? = nil, at place: String) {
        if key.mayBeEmpty, value.trimmed.isEmpty { return account.add(key.rawValue, at: place, .empty) }
        let stricter = self[key].flatMap { $0.value.trimmed.lowercased() == key.strictestWord ? $0 : nil }
        account.add(key.rawValue, at: place, stricter.map { .overridden(by: $0.place) } ?? .applied)
        let value = key.isPath ? WrittenPath(value.trimmed, oldSpelling: oldSpelling?.trimmed).path : value
        let position = stricter == nil ? settings[key]?.count ?? 0 : 0
        settings[key, default: []].insert(Setting(value: value, place: place), at: position)
    }

    /// The key of that name; nil for a name that is not about TLS.
    private static func key(named name: String, at place: String) throws -> Key? {
        if let key = Key(rawValue: name) { return key }
        guard let meant = meant(by: name) else { return nil }
        let hint =
            name.hasPrefix(SettingOverrides.propertyPrefix)
            ? "; hearsay.* keys belong in the file of -c" : meant.isEmpty ? "" : "; did you mean \(meant)?"
        throw ConfigurationFailure("\(place): '\(printable(withoutValue(name)))' is not a known TLS setting\(hint)")
    }

    /// The key that a name which is none was probably meant to be, empty when that cannot be told; nil for other settings.
    private static func meant(by name: String) -> String? {
        let letters = { (text: String) in text.lowercased().filter(\.isLetter) }
        let word = letters(name)
        let known = Key.allCases.map(\.rawValue)
        if let slip = known.first(where: { isSlip(word, of: letters($0)) }) { return slip }
        let isMeant = word.contains("tls") || word.hasPrefix("ssl") || name.contains("SSL") || name.contains(".ssl")
        return isMeant ? nearestName(to: name, among: known) ?? "" : nil
    }

    // MARK: Values

    /// What counts of a key.
    subscript(key: Key) -> Setting? { settings[key]?.last }

    /// A path, or another text that cannot be blank; nil when nothing stands there, as in RocketMQ.
    func text(_ key: Key) -> String? {
        guard let text = self[key]?.value.trimmed, !text.isEmpty else { return nil }
        return text
    }

    typealias Word = RawRepresentable<String> & CaseIterable & Equatable

    /// One of a few words, in any case and with blanks around it; nil where the key does not stand.
    func word<Choice: Word>(_ key: Key) throws -> Choice? {
        let words = try (settings[key] ?? []).map { setting in
            if let word = Choice(rawValue: setting.value.trimmed.lowercased()) { return word }
            let known = Choice.allCases.map(\.rawValue).joined(separator: ", ")
            throw refusal(key, setting, "is not one of \(known)")
        }
        return words.last
    }

    /// Names with commas between them.
    func list(_ key: Key) -> [String]? { text(key).map { namesListed(in: $0) } }

    func refusal(_ key: Key, _ setting: Setting, _ reason: String) -> ConfigurationFailure {
        ConfigurationFailure(
            "\(setting.place): \(key.rawValue)='\(printable(String(setting.value.prefix(60))))' \(reason)")
    }
}
