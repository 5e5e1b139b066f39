import Basics
import ClusterConfiguration

/// The parsed command line of `hearsay serve`. A property has the name of its flag, and `hearsay serve --help` describes it.
package struct NodeFlags {
    /// The program's name and version, and its commit if that is known. The node reports both.
    let software: String
    let commit: String?
    /// The `HEARSAY_*` variables, `--set`, `--peers` and `--gossip-key-file`.
    package var overrides = SettingOverrides()
    package var config: String?
    package var node: String?
    package var configFile: String?
    package var namesrvAddr: String?
    package var listen: Address?
    package var bind: String?
    package var connections: Int?
    package var http: Address?
    package var httpHosts: [String] = []
    package var allowAdmin: [String] = []
    package var stockRemoval = false
    package var noProbes = false
    package var logLevel: LogLevel?
    package var logFormat: LogFormat?
    package var timeScale = 1
    package var brokerGroups: [String] = []
    package var exitWithParent = false
    /// The arguments that `--as-mqnamesrv` ignores.
    package var words: [String] = []

    package init(software: String, commit: String?) { (self.software, self.commit) = (software, commit) }
}
