import AccessControl
import Basics

/// Who may do what at a node, and where it is written down.
package struct AccessOptions: Sendable {
    /// Default: as in `AccessRules`.
    package var rules = AccessRules()
    /// Where accounts come from; nil = there are none.
    package var accounts: AccountsSource?
    /// The file of administrative requests; nil = they go to the node's log.
    package var audit: AuditOptions?
    /// How a refusal writes the setting of each class.
    package var syntax: [RequestClass: AllowingLine.Syntax] = [:]
    /// The same for `AccessRules.clusters`.
    package var clusterSyntax = AllowingLine.Syntax.yaml

    /// The defaults above.
    package init() {}
}

/// A file of accounts, looked at again while the node runs.
package struct AccountsSource: Sendable {
    /// The file.
    package var path: String
    /// Reads its content, for messages under its name; throws what is wrong with it, all of it.
    package var parse: @Sendable (_ bytes: [UInt8], _ name: String) throws -> Accounts

    /// A file and what understands it.
    package init(path: String, parse: @escaping @Sendable (_ bytes: [UInt8], _ name: String) throws -> Accounts) {
        (self.path, self.parse) = (path, parse)
    }
}

/// Where administrative requests are written down.
package struct AuditOptions: Sendable {
    /// The file; lines are appended.
    package var path: String
    /// How a line looks.
    package var format: LogFormat
    /// The current time as it shall be printed.
    package var timestamp: @Sendable () -> String

    /// A file of such lines.
    package init(path: String, format: LogFormat, timestamp: @escaping @Sendable () -> String) {
        (self.path, self.format, self.timestamp) = (path, format, timestamp)
    }
}
