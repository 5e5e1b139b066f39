import AccessControl
import Basics
import ClusterConfiguration
import LocalSystem
import NameServerNode
import TerminalText

// Who may do what at a node: from the section `access` of a cluster.yaml, or from the command line.

extension AccessOptions {
    /// The section `access` of a cluster.yaml.
    init(_ configured: AccessConfiguration, format: LogFormat) {
        self.init()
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
