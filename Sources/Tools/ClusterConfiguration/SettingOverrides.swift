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
    }

    /// By the key of a `Setting`.
    package private(set) var values: [String: Value] = [:]
    /// Variables that look like settings and are none.
    package private(set) var notices: [String] = []

    /// What a key of a properties file begins with.
    package static let propertyPrefix = "hearsay."
    /// Shorter names of the settings that nearly everybody needs.
    private static let aliases = ["node": "nodes.name", "gossip.keyFile": "gossip.preSharedKeys"]
    private static let names = Setting.ofNode.map(\.key) + aliases.keys.sorted()

    package init() {}

    package subscript(key: String) -> Value? { values[key] }

    /// The variable of a key: `HEARSAY_GOSSIP_CLOSE_GRACE` for `gossip.closeGrace`.
    package static func variable(of key: String) -> String {
        "HEARSAY_" + key.map { $0 == "." ? "_" : $0.isUppercase ? "_\($0)" : $0.uppercased() }.joined()
    }

    /// Adds one value by its name.
    package mutating func add(_ name: String, _ text: String, source: String) throws(ConfigurationErrors) {
        guard Self.names.contains(name) else {
            let hint =
                name == "gossip.key"
                ? "other users could read a key given here; use gossip.keyFile or the variable HEARSAY_GOSSIP_KEY"
                : nearestName(to: name, among: Self.names).map { "did you mean \($0)?" }
                    ?? "hearsay check lists all settings"
            throw ConfigurationErrors(source, "\(quoted(name)) is not a known setting; \(hint)")
        }
        let (key, text) = (Self.aliases[name] ?? name, unquoted(text))
        // Templates leave variables empty to mean "not set". That must not open what they were meant to close.
        let isGuard = key.hasPrefix("access.") || key.hasPrefix("tls.") || key == "gossip.allow"
        if !text.isEmpty || isGuard { values[key] = Value(text: text, source: source) }
    }

    /// Adds the `HEARSAY_*` variables among these.
    package mutating func add(environment: [String: String]) throws(ConfigurationErrors) {
        let known = Dictionary(uniqueKeysWithValues: Self.names.map { (Self.variable(of: $0), $0) })
        let keyVariable = String(GossipConfiguration.keyVariable.dropFirst())
        var own = SettingOverrides()
        for (variable, text) in environment.sorted(by: { $0.key < $1.key }) where variable.hasPrefix("HEARSAY_") {
            guard let name = variable == keyVariable ? "gossip.keyFile" : known[variable] else {
                try checkUnknown(variable, text, known: known.keys.sorted() + [keyVariable])
                continue
            }
            if let other = own[Self.aliases[name] ?? name], !unquoted(text).isEmpty {
                throw ConfigurationErrors(variable, "\(other.source) is also set and means the same; set only one")
            }
            let isKey = variable == keyVariable && !unquoted(text).isEmpty
            try own.add(name, isKey ? GossipConfiguration.keyVariable : text, source: variable)
        }
        add(own)
    }

    /// Adds all of another set.
    package mutating func add(_ other: SettingOverrides) {
        values.merge(other.values) { $1 }
        notices += other.notices
    }

    /// By key, the values as cluster.yaml has them: the entries of a list, or one text.
    package var entries: [String: (texts: [String], isList: Bool)] {
        var entries: [String: (texts: [String], isList: Bool)] = [:]
        for setting in Setting.ofNode { entries[setting.key] = values[setting.key]?.entries(setting.form) }
        return entries
    }

    /// Takes a value out.
    package mutating func take(_ key: String) -> Value? { values.removeValue(forKey: key) }

    /// The prefix is not ours alone: Kubernetes sets variables for every Service, and start scripts have their own.
    private mutating func checkUnknown(_ variable: String, _ text: String, known: [String]) throws(ConfigurationErrors)
    {
        let words = variable.split(separator: "_").dropFirst()
        let isOfService =
            words.contains("SERVICE") || words.contains("PORT") && (text.hasPrefix("tcp://") || words.contains("TCP"))
        guard !isOfService, variable != "HEARSAY_ACCESS_KEY" else { return }
        let isInSection = known.contains { $0.hasPrefix("HEARSAY_\(words.first ?? "")_") }
        let slip = known.first { isSlip(variable, of: $0) }
        guard isInSection || slip != nil else { return }
        let meant = slip ?? nearestName(to: variable, among: known)
        let message = "this is not a known setting" + (meant.map { "; did you mean \($0)?" } ?? "")
        let guards = ["HEARSAY_ACCESS_", "HEARSAY_TLS_", "HEARSAY_GOSSIP_ALLOW", "HEARSAY_NODES_BIND"]
        if guards.contains(where: (slip ?? variable).hasPrefix) { throw ConfigurationErrors(variable, message) }
        notices.append("\(variable): \(message)")
    }
}

extension SettingOverrides.Value {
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
            text.isEmpty || text == GossipConfiguration.keyVariable ? text : absolutePath(text)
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

/// The path as seen from the root.
package func absolutePath(_ path: String) -> String {
    guard !path.hasPrefix("/"), let directory = getcwd(nil, 0) else { return path }
    defer { free(directory) }
    return String(cString: directory) + "/" + path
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
