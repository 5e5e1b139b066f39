import Basics

// Settings from HEARSAY_* variables.

extension SettingOverrides {
    private static let keyVariable = String(GossipConfiguration.keyVariable.dropFirst())
    /// The name of the setting, by its variable.
    private static let variables = Dictionary(
        uniqueKeysWithValues: names.map { (variable(of: $0), $0) } + [(keyVariable, "gossip.keyFile")])
    /// The account with which every command signs its requests. These are not rows of the table of settings.
    private static let signingVariables = ["HEARSAY_ACCESS_KEY", "HEARSAY_SECRET_KEY_FILE"]
    /// What to write instead of a variable that is named after a flag of `serve`.
    private static let replacements = [
        "HEARSAY_NO_PROBES": "HEARSAY_PROBES_ENABLED=false", "HEARSAY_ALLOW_ADMIN": "the flag --allow-admin",
        "HEARSAY_CONNECTIONS": "HEARSAY_LIMITS_CONNECTIONS", "HEARSAY_STOCK_REMOVAL": "the flag --stock-removal",
        "HEARSAY_SECRET_KEY": "HEARSAY_SECRET_KEY_FILE", "HEARSAY_CONFIG": "the flag --config",
        "HEARSAY_CONFIG_FILE": "the flag -c",
    ]

    /// Adds the variables whose names begin with `HEARSAY`, in any case.
    package mutating func add(environment: [String: String]) throws(ConfigurationErrors) {
        var own = SettingOverrides()
        for (variable, text) in environment.sorted(by: { $0.key < $1.key })
        where variable.uppercased().drop(while: { !$0.isLetter }).hasPrefix("HEARSAY") {
            let retired = RetiredSetting.all.first { Self.variable(of: $0.key) == variable }
            if let name = Self.variables[variable] ?? retired?.key {
                let isGiven = !unquoted(text).isEmpty
                if isGiven, let other = own[Self.aliases[name] ?? name] {
                    throw ConfigurationErrors(variable, "\(other.source) is also set and means the same; set only one")
                }
                let value = isGiven && variable == Self.keyVariable ? GossipConfiguration.keyVariable : text
                try own.add(name, value, source: variable, written: variable)
            } else if Self.signingVariables.contains(variable) {
                own.account.add(variable, at: variable)
            } else if !Self.isOfService(variable, text) {
                own.account.add(variable, at: withoutValue(variable), .unknown(hint: try Self.hint(for: variable)))
            }
        }
        add(own)
    }

    /// Whether Kubernetes has set the variable, for a Service whose name begins with `hearsay`.
    private static func isOfService(_ variable: String, _ text: String) -> Bool {
        variable.hasSuffix("_SERVICE_HOST") || variable.contains("_SERVICE_PORT")
            || variable.contains("_PORT") && (text.hasPrefix("tcp://") || variable.contains("_TCP"))
    }

    /// What an unknown variable may have been meant to be.
    ///
    /// - Throws: if that is a guard, because the node would allow more than intended.
    private static func hint(for variable: String) throws(ConfigurationErrors) -> String? {
        let known = variables.keys.sorted()
        let slip = known.first { isSlip(variable, of: $0) }
        let inSection = known.first { $0.hasSuffix(variable.dropFirst("HEARSAY".count)) && variable.contains("_") }
        let meant = replacements[variable] ?? slip ?? inSection ?? nearestName(to: variable.uppercased(), among: known)
        let hint = meant.map { "did you mean \($0)?" }
        let guards = ["HEARSAY_ACCESS_", "HEARSAY_TLS_", "HEARSAY_GOSSIP_ALLOW", "HEARSAY_NODES_BIND"]
        guard variable.hasPrefix("HEARSAY_"), guards.contains(where: (slip ?? variable).hasPrefix) else { return hint }
        throw ConfigurationErrors(variable, "this is not a known setting" + (hint.map { "; \($0)" } ?? ""))
    }
}
