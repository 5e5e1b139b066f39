import Basics
import Glibc

/// Settings that are given outside of cluster.yaml: by `hearsay.*` properties, `HEARSAY_*` variables and flags.
///
/// A value that is added later replaces an earlier one of the same key.
package struct SettingOverrides {
    /// One value, as it was written.
    package struct Value {
        package var text: String
        /// For messages: `HEARSAY_PEERS`, `--set`, `namesrv.properties:3`.
        package var source: String
        /// The same bytes as ISO 8859-1, for a value from a properties file.
        var oldSpelling: String?
    }

    /// By the key of a `Setting`.
    package private(set) var values: [String: Value] = [:]
    /// What became of each value that was added.
    package var account = SettingAccount()
    /// Warnings about values that are applied.
    package private(set) var notices: [String] = []

    /// What a key of a properties file begins with.
    package static let propertyPrefix = "hearsay."
    /// Shorter names of the settings that nearly everybody needs.
    static let aliases = ["node": "nodes.name", "gossip.keyFile": "gossip.preSharedKeys"]
    static let names = Setting.ofNode.map(\.key) + aliases.keys.sorted()

    package init() {}

    package subscript(key: String) -> Value? { values[key] }

    /// The variable of a key: `HEARSAY_GOSSIP_CLOSE_GRACE` for `gossip.closeGrace`.
    package static func variable(of key: String) -> String {
        "HEARSAY_" + key.map { $0 == "." ? "_" : $0.isUppercase ? "_\($0)" : $0.uppercased() }.joined()
    }

    /// Adds one value by its name.
    ///
    /// - Parameters:
    ///   - written: the name as the operator wrote it, if that differs.
    ///   - oldSpelling: see `WrittenPath`.
    package mutating func add(
        _ name: String, _ text: String, source: String, written: String? = nil, oldSpelling: String? = nil
    ) throws(ConfigurationErrors) {
        let key = Self.aliases[name] ?? name
        if let retired = RetiredSetting.all.first(where: { $0.key == key }) {
            return account.add(written ?? name, at: source, key: key, .withoutEffect(retired.reason))
        }
        guard let setting = Setting.ofNode.first(where: { $0.key == key }) else {
            let hint =
                name == "gossip.key"
                ? "other users could read a key given here; use gossip.keyFile or the variable HEARSAY_GOSSIP_KEY"
                : nearestName(to: name, among: Self.names).map { "did you mean \($0)?" }
                    ?? "hearsay check lists all settings"
            throw ConfigurationErrors(source, "\(quoted(withoutValue(name))) is not a known setting; \(hint)")
        }
        let value = Value(text: unquoted(text), source: source, oldSpelling: oldSpelling.map(unquoted))
        if value.leavesUnset(setting) { return account.add(written ?? name, at: source, key: key, .empty) }
        if setting.form == .paths, value.items().contains(where: { looksLikeKey($0) && access($0, F_OK) != 0 }) {
            throw ConfigurationErrors(
                source, "this takes the path of a file; give the key itself in HEARSAY_GOSSIP_KEY")
        }
        if setting.form == .path, let warning = WrittenPath(value.text, oldSpelling: value.oldSpelling).warning {
            notices.append("\(source): \(key): \(warning)")
        }
        values[key] = value
        account.add(written ?? name, at: source, key: key)
    }

    /// Adds all of another set.
    package mutating func add(_ other: SettingOverrides) {
        values.merge(other.values) { $1 }
        notices += other.notices
        account.add(other.account)
    }

    /// By key, the values as cluster.yaml has them: the entries of a list, or one text.
    package var entries: [String: (texts: [String], isList: Bool)] {
        var entries: [String: (texts: [String], isList: Bool)] = [:]
        for setting in Setting.ofNode { entries[setting.key] = values[setting.key]?.entries(setting.form) }
        return entries
    }

    /// Takes a value out.
    package mutating func take(_ key: String) -> Value? { values.removeValue(forKey: key) }
}

extension SettingOverrides.Value {
    /// Whether the value is empty, as `${VAR:-}` leaves it, so that a weaker source or the default stays in force.
    ///
    /// An empty value must never weaken a guard. The defaults of guards are open, so an empty list of networks counts and allows
    /// nobody, and an empty mode or boolean of a guard counts and is an error.
    fileprivate func leavesUnset(_ setting: Setting) -> Bool {
        switch setting.form {
        case .path, .paths: text.allSatisfy { $0.isWhitespace || $0 == "," || $0 == ";" }
        case .list where setting.key.hasPrefix("tls."): items().isEmpty
        case .value, .list: text.isEmpty && !["access.", "tls.", "gossip.allow"].contains(where: setting.key.hasPrefix)
        }
    }

    /// The entries of a list: `a,b`, `a; b`, `[a, b]`.
    ///
    /// - Parameter hasBlanks: whether a blank belongs to an entry, as in paths, instead of ending it.
    func items(hasBlanks: Bool = false) -> [String] {
        let isBracketed = text.hasPrefix("[") && text.hasSuffix("]") && !text.dropFirst().dropLast().contains("]")
        let inner = isBracketed ? text.dropFirst().dropLast() : text[...]
        return inner.split { $0 == "," || $0 == ";" || $0.isWhitespace && !hasBlanks }.map(unquoted).filter {
            !$0.isEmpty
        }
    }

    /// Relative paths start at the working directory. An empty list becomes an empty text, which allows nobody.
    fileprivate func entries(_ form: Setting.Form) -> (texts: [String], isList: Bool) {
        func path(_ text: String) -> String {
            if text == GossipConfiguration.keyVariable { return text }
            return absolutePath(WrittenPath(text, oldSpelling: form == .path ? oldSpelling : nil).path)
        }
        switch form {
        case .value: return ([text], false)
        case .path: return ([path(text)], false)
        case .list, .paths:
            let texts = form == .list ? items() : items(hasBlanks: true).map(path)
            return texts.isEmpty ? ([""], false) : (texts, true)
        }
    }

    /// As if it stood in cluster.yaml.
    func node(_ form: Setting.Form, line: Int) -> YAMLNode {
        let (texts, isList) = entries(form)
        let scalars = texts.map { YAMLNode(content: .scalar($0, quoted: false), line: line) }
        return isList ? YAMLNode(content: .sequence(scalars), line: line) : scalars[0]
    }
}

/// Without blanks and a pair of quotes around it: files of variables, such as Docker's, pass the quotes on.
package func unquoted(_ text: some StringProtocol) -> String {
    var rest = String(text).drop(while: \.isWhitespace)
    while rest.last?.isWhitespace == true { rest.removeLast() }
    let isQuoted = rest.count >= 2 && rest.first == rest.last && (rest.first == "\"" || rest.first == "'")
    return String(isQuoted ? rest.dropFirst().dropLast() : rest)
}

extension ConfigurationErrors {
    /// One fault of something that has no lines.
    package init(_ source: String, _ message: String) {
        self.init(errors: [ConfigurationError(file: source, line: nil, message: message)])
    }
}
