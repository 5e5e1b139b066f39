import AccessControl
import Basics
import ClusterConfiguration
import LocalSystem
import NameServerNode
import TerminalText

// Who may do what at a node: from the section `access` of a cluster.yaml, or from the command line.

extension AccessOptions {
    /// The section `access` of a node's settings.
    init(_ source: NodeSource, format: LogFormat) {
        self.init()
        let configured = source.settings.cluster.access
        for requestClass in RequestClass.allCases {
            syntax[requestClass] = source.syntax(of: "access.\(requestClass).networks")
        }
        clusterSyntax = source.syntax(of: AccessRules.clustersKey)
        rules = configured.rules
        accounts = configured.accountsFile.map {
            AccountsSource(path: $0) { try AccountsFile.parse(bytes: $0, fileName: $1) }
        }
        audit = configured.auditLog.map { AuditOptions(path: $0, format: format, timestamp: { utcTimestamp() }) }
    }

    /// Opens administration to more networks: blocks of addresses, or single ones in digits.
    mutating func allowAdministration(from networks: [String]) throws {
        guard !networks.isEmpty else { return }
        let blocks = try networks.flatMap { namesListed(in: $0) }.map { text in
            guard let block = AddressBlock(networkOrHost: text) else {
                throw ConfigurationFailure(
                    "--allow-admin '\(text)' is not a valid network; examples: 10.0.0.0/8, fd00::/8, 10.0.0.5")
            }
            return block
        }
        rules.allowAdministration(from: blocks)
    }
}

extension NodeSource {
    /// Where a setting must be written, so that no stronger source overrides it.
    fileprivate func syntax(of key: String) -> AllowingLine.Syntax {
        if settings.sources[key] == "--set" { return .flag }
        if settings.sources[key] == SettingOverrides.variable(of: key) || file == nil { return .variable }
        return rocketMQ == nil ? .yaml : .properties
    }
}
