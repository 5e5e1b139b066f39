import Basics
import HTTPServer
import Platform
import RemotingTransport

/// What a node's HTTP port is told at start.
package struct HTTPOptions: Sendable {
    /// Where it listens; port 0 lets the system choose.
    package var listen: Address
    /// Bounds of its connections, requests and streams.
    package var server = HTTPServerOptions()
    /// Every node of the cluster by name, itself included, with the address that clients dial: what `/rocketmq/nsaddr`
    /// lists.
    package var nodes: [(name: String, address: Address)] = []
    /// The cluster's label, for the page; empty for none.
    package var cluster = ""
    /// Makes what the node shows at `/` and below `/page`; nil (the default) for nothing but a list of what else there is.
    package var page: (@Sendable (NodePageSite) -> any NodePage)?
    /// What the page dials the nodes with, made of the node's own platform. Nil: TLS if this node accepts nothing else.
    package var pageDialling: (@Sendable (any Platform) -> any Platform)?
    /// What the page's questions to the nodes are signed with, where lookups need an account; nil = they are not signed.
    package var pageSigner: RequestSigner?
    /// Whether `/metrics` has the age of each broker, one series a broker. Default false.
    package var hasBrokerMetrics = false
    /// How often event streams get a summary. Default 1 s.
    package var summaryInterval: Duration = .seconds(1)
    /// What the process uses, when somebody can tell.
    package var processFigures: (@Sendable () -> ProcessFigures)?

    /// Options with the defaults above.
    package init(listen: Address) { self.listen = listen }
}

/// What the node's process uses, by the operating system's account.
package struct ProcessFigures: Hashable, Sendable {
    /// Memory in use, in bytes.
    package var residentBytes: Int
    /// Processor time so far, user and system together.
    package var cpuTime: Duration

    /// Puts the figures together.
    package init(residentBytes: Int, cpuTime: Duration) {
        self.residentBytes = residentBytes
        self.cpuTime = cpuTime
    }
}

/// How the connections at the remoting port came and went.
struct ConnectionCounts {
    /// Why a connection ended, as far as it says something about the peer.
    enum Ending: String, CaseIterable {
        case local, peer, idle, slow, error
    }

    var accepted = 0
    /// Closed to make room for others.
    var displaced = 0
    private(set) var endings: [Ending: Int] = [:]

    mutating func closed(for reason: CloseReason) {
        let ending: Ending =
            switch reason {
            case .local: .local
            case .endOfStream: .peer
            case .idle: .idle
            case .slowPeer: .slow
            case .connectTimeout, .system, .secure: .error
            }
        endings[ending, default: 0] += 1
    }
}
