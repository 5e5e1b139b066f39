import Arguments
import Basics
import ClusterConfiguration
import RouteClient

/// Which NameServers a client command asks.
struct NameServerOptions: ParsableArguments {
    @Option(
        name: [.customShort("n"), .long], parsing: .list,
        help: """
            NameServers: host or host:port (default port 9876), separated by semicolons or commas. Default: the \
            environment variable NAMESRV_ADDR, then the nodes of a cluster.yaml, then HEARSAY_PEERS.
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

    /// The cluster.yaml that says which NameServers there are; nil when they are named otherwise, or not at all.
    var clusterFile: String? {
        if namesrv != nil { return nil }
        return config ?? (variable == nil ? usualClusterFile() : nil)
    }

    private var variable: String? { environment("NAMESRV_ADDR").flatMap { $0.trimmed.isEmpty ? nil : $0 } }

    /// At least one address, or exit status 2.
    func addresses() throws -> [Address] {
        guard namesrv == nil || config == nil else { throw failUsage("--namesrv and --config cannot be used together") }
        if let clusterFile {
            return try ClusterConfiguration.loadOrExit(path: clusterFile, isOnlyAsked: true).nodes.map(\.listen)
        }
        let source = namesrv != nil ? "--namesrv" : variable != nil ? "NAMESRV_ADDR" : "HEARSAY_PEERS"
        guard let text = namesrv ?? variable ?? environment("HEARSAY_PEERS").map(unquoted) else {
            throw failUsage("no NameServer: give --namesrv host:port, --config cluster.yaml or set NAMESRV_ADDR")
        }
        let addresses = try nameServersListed(in: text, source)
        guard !addresses.isEmpty else { throw failUsage("\(source) contains no NameServer address") }
        return addresses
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
