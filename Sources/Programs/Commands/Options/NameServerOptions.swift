import Arguments
import Basics
import ClusterConfiguration
import ClusterView
import RouteClient
import TerminalText

/// Which NameServers a client command asks.
struct NameServerOptions: ParsableArguments {
    @Option(
        name: [.customShort("n"), .long], parsing: .list,
        help: """
            NameServers: host or host:port (default port 9876), separated by semicolons or commas. Default: the \
            environment variable NAMESRV_ADDR, then the nodes of a cluster.yaml, then HEARSAY_PEERS, \
            then 127.0.0.1:9876.
            """)
    var namesrv: String?
    @Option(
        help: """
            Take the NameServers from this cluster.yaml. Default, if NAMESRV_ADDR is not set: cluster.yaml in the \
            current directory, then in /etc/hearsay.
            """, completion: .file)
    var config: String?
    @OptionGroup var tls: TLSClientOptions
    @OptionGroup var signing: SigningOptions

    /// The nodes that the options or the environment name, or exit status 2. Standard error names a source that is ignored.
    func named() throws -> NamedNodes {
        guard namesrv == nil || config == nil else { throw failUsage("--namesrv and --config cannot be used together") }
        if let namesrv { return try NamedNodes(list: namesrv, source: "--namesrv") }
        if let config { return try NamedNodes(file: config) }
        return try NamedNodes.found()
    }

    /// At least one address, and how to connect; or exit status 2.
    func addressesAndSecurity() throws -> ([Address], ConnectionSecurity) {
        let named = try named()
        return (named.nodes.map(\.address), try ConnectionSecurity(tls, signing, file: named.file))
    }
}

/// The value of `--topics` when it is neither `all` nor `none`; ends with exit status 2 when it names nothing.
func topicsListed(in text: String) throws -> [String] {
    let names = namesListed(in: text)
    guard !names.isEmpty else { throw failUsage("--topics is empty") }
    for name in names { try checkTopic(name) }
    return names
}

/// Refuses what no topic can be called, with exit status 2.
func checkTopic(_ topic: String) throws {
    guard !topic.isEmpty, topic.utf8.count <= 255 else { throw failUsage("a topic name must have 1 to 255 bytes") }
}
