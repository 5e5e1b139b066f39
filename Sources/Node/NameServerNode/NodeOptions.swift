import Basics
import GossipCore
import HTTPServer
import NameServerCore
import Platform
import Remoting
import RemotingTransport

/// What one node is told at start.
package struct NodeOptions: Sendable {
    /// The node's name in logs and status; default `namesrv`.
    package var name = "namesrv"
    /// Program and version, for the status.
    package var software = "hearsay"
    /// The commit that the program was built from; nil if it is not known.
    package var commit: String?
    /// Where brokers and clients connect; port 0 lets the system choose. Default 0.0.0.0:9876.
    package var listen = Address(host: "0.0.0.0", port: 9876)
    /// RocketMQ's own settings.
    package var properties: NamesrvProperties
    /// Bounds of the tables.
    package var limits = NameServerLimits()
    /// Bounds of one connection, and how many there may be: above `connectionLimit` whoever has been idle for longest makes room,
    /// but for brokers. Idle connections close after 120 s, as RocketMQ's.
    package var stream: StreamOptions
    /// Connections beside them that have yet to send their first request; above it the oldest of these is closed. Default 1024, as
    /// many as the kernel keeps for a listener (`backlog`).
    package var newcomerLimit = 1_024
    /// The largest frame accepted, length word included. Default 16 MiB, as RocketMQ's.
    package var frameLimit = FrameLimits.frameBytes
    /// How often the tables are scanned. Default 10 s. Brokers leave when they are due, and wait for no scan, unless `removesAsStock`.
    package var scanInterval: Duration = .seconds(10)
    /// Whether brokers leave as Apache's NameServer has them leave, for comparisons with it: at once when their connection closes,
    /// whatever became of it, and by their timeouts at the next scan only. Default false: a broker leaves when it is due, and is
    /// probed when its connection closes.
    package var removesAsStock = false
    /// Whether and where brokers are probed.
    package var probes = ProbeOptions()
    /// How long a shutdown waits for answers in flight. Default 3 s.
    package var shutdownDeadline: Duration = .seconds(3)
    /// The largest kvConfig.json read at start. Default 64 MiB.
    package var kvFileLimit = 64 << 20
    /// The configured key-value file, if this user may not enter its directory. The node then refuses key-value requests.
    package var forbiddenStore: String?
    /// With `enableControllerInNamesrv`: where this host's controller listens. Nil if the configuration names no such address.
    package var controller: Address?
    /// Where and what the node answers over HTTP; nil for not at all.
    package var http: HTTPOptions?
    /// Whether and where the node remembers its past; nil (the default) for nothing but its last 64 events.
    package var history: HistoryOptions?
    /// Whether the node keeps the names of its brokers beside its key-values, and waits for them after a restart. Default false.
    package var remembersBrokers = false
    /// Whether it refuses unknown topics while it lacks brokers that it knows of. Default true.
    package var gatesAfterRestart = true
    /// The other NameServers, which the node asks for their brokers at its start and while it has none. Default none.
    package var otherNodes: [(name: String, address: Address)] = []
    /// This node's own address in that list.
    package var listedAddress: Address?
    /// Returns the addresses of this host's interfaces, in digits. Default none.
    package var hostAddresses: @Sendable () -> [String] = { [] }
    /// Signs the requests to the other nodes; nil for no signature.
    package var signer: RequestSigner?
    /// All broker groups with a master, if the caller starts them itself. They replace the stored list. Default none.
    package var allBrokerGroups: Set<String> = []
    /// How the node gossips; nil for mode off: no socket, no comparison.
    package var gossip: GossipOptions?

    /// Further ports, each with its own addresses of the brokers.
    package var views: [AddressView] = []

    /// Who may do what.
    package var access = AccessOptions()

    /// TLS on the remoting port; nil = `disabled`: TLS connections are closed.
    package var tls: RemotingTLSOptions?

    /// The settings that the status lists for a comparison with other nodes; nil (the default) for none.
    package var shared: SharedSettings?

    /// The defaults above around the given properties.
    package init(properties: NamesrvProperties) {
        self.properties = properties
        stream = StreamOptions()
        stream.idleTimeout = .seconds(120)
    }
}

extension NodeOptions {
    /// Files and sockets that the node has besides connections of brokers, clients and tools, at most.
    private var otherFiles: Int {
        // The page's questions to 64 nodes, the event loop's own, stores and logs.
        let others = 128
        return others + MinBrokerNotifier.connectionLimit + (gossip == nil ? 0 : 3 * GossipLimits.links)
            + (http.map { $0.server.connections } ?? 0)
    }

    /// How many files the process must be allowed to open (`ulimit -n`) to use all that its limits grant.
    package var openFiles: Int { stream.connectionLimit + newcomerLimit + probeFiles + otherFiles }

    /// Without gossip a probe connection only takes the place of a registration connection that has closed.
    private var probeFiles: Int { gossip != nil && probes.isEnabled ? probes.connectionLimit : 0 }

    /// What a node without gossip and HTTP has open while it stores key-values, and a few more.
    private static let ownFiles = 24

    /// Keeps connections within what the process may open, so that room is made before the system refuses them.
    ///
    /// - Returns: what to tell the operator; nil when nothing had to change.
    package mutating func keepWithin(openFiles allowed: Int) -> String? {
        let (wanted, needed) = (stream.connectionLimit, openFiles)
        guard allowed < needed else { return nil }
        // Where there are few, not everything else will be open at the same time.
        let others = max(allowed / 4, min(Self.ownFiles, allowed / 2))
        if probeFiles > 0 { probes.connectionLimit = min(probeFiles, allowed / 4) }
        let rest = allowed - min(otherFiles, others) - probeFiles
        newcomerLimit = max(1, min(newcomerLimit, rest / 8))
        stream.connectionLimit = max(1, min(wanted, rest - newcomerLimit))
        let probeText = probeFiles > 0 ? ", and \(probeFiles) probe connections" : ""
        return
            "the open file limit is \(allowed) (ulimit -n), which allows \(stream.connectionLimit) connections "
            + "instead of \(wanted)\(probeText). Raise it to \(needed) (systemd: LimitNOFILE)"
    }
}
