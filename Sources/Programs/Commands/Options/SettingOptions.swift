import Arguments
import ClusterConfiguration
import Glibc
import NodeStartup

/// The flags that give settings to a node, for `serve` and `check`.
struct SettingOptions: ParsableArguments {
    @Option(
        parsing: .list,
        help: """
            All nodes of the cluster, as in namesrvAddr: 'host1:9876;host2:9876'. Turns gossip on. Default: the environment \
            variable HEARSAY_PEERS.
            """)
    var peers: String?
    @Option(
        help: """
            File with the key that all nodes share (openssl rand -hex 32). Default: the environment variable \
            HEARSAY_GOSSIP_KEY_FILE, or the key itself in HEARSAY_GOSSIP_KEY.
            """, completion: .file)
    var gossipKeyFile: String?
    @Option(help: ArgumentHelp("Any setting, as in gossip.mode=observe. May be repeated.", valueName: "key=value"))
    var set: [String] = []

    /// The `HEARSAY_*` variables, and over them these flags.
    func overrides(readsEnvironment: Bool = true) throws(ConfigurationErrors) -> SettingOverrides {
        var overrides = SettingOverrides()
        if readsEnvironment { try overrides.add(environment: allVariables()) }
        for assignment in set {
            guard let equals = assignment.firstIndex(of: "=") else {
                throw ConfigurationErrors(
                    "--set", "\(quoted(withoutValue(String(assignment.prefix { $0 != ":" })))) is not key=value")
            }
            try overrides.add(assignment[..<equals].trimmed, String(assignment[equals...].dropFirst()), source: "--set")
        }
        if let peers { try overrides.add("peers", peers, source: "--peers") }
        if let gossipKeyFile { try overrides.add("gossip.keyFile", gossipKeyFile, source: "--gossip-key-file") }
        return overrides
    }
}

func allVariables() -> [String: String] {
    var variables: [String: String] = [:]
    var next = environ
    while let entry = next.pointee {
        let bytes = UnsafeRawBufferPointer(start: entry, count: strlen(entry))
        let parts = bytes.split(separator: UInt8(ascii: "="), maxSplits: 1, omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
        if parts.count == 2 { variables[parts[0]] = parts[1] }
        next += 1
    }
    return variables
}
