import Basics
import GossipCore
import SecureTransport

/// What a node that gossips is told at start.
package struct GossipOptions: Sendable {
    /// How frames are kept from others.
    package enum Security: Sendable {
        /// They are not. Peers that are not on this machine are refused, unless `beyondLoopback` says that the operator wants it so.
        case plaintext(beyondLoopback: Bool)
        /// TLS 1.3, with a key or certificates on both sides.
        case tls(server: TLSContext, client: TLSContext)
    }

    /// Name, mode, key and timings.
    package var settings: GossipSettings
    /// Where peers connect; port 0 lets the system choose.
    package var listen: Address
    /// Where `settings.peers` are dialled, in the same order.
    package var peers: [Address]
    /// The configured list of all nodes, this one included, with the addresses of brokers and clients; for the status.
    package var nodes: [(name: String, address: Address)] = []
    /// A DNS name of which each address is a peer; asked for again every `discoveryInterval`.
    package var discovery: Address?
    /// Whether `settings.node` is temporary. The node then connects to no peer until `NameServerNode.join`.
    package var awaitsName = false
    /// Default 30 s.
    package var discoveryInterval: Duration = .seconds(30)
    /// How frames are kept from others. Default: plaintext between loopback addresses.
    package var security = Security.plaintext(beyondLoopback: false)
    /// With certificates: the files that `security` was made of, by their paths. They are looked at again while the node runs, and
    /// loaded when a certificate and its key have changed, or the authorities.
    package var certificates: Certificates?
    /// With pre-shared keys: those that `security` was made of.
    package var keyring: Keyring?
    /// Whether a node at this address (in digits) may connect. Default: any.
    package var admits: @Sendable (_ host: String) -> Bool = { _ in true }
    /// Until the node is ready, refuse to say that a topic does not exist. Not in mode observe, which changes no answer.
    package var gatesUnknownTopics = false
    /// Drawn at random for each life of the process: its incarnation, its nonces and its jitter follow from it.
    package var seed: UInt64

    /// Options with the defaults above.
    package init(settings: GossipSettings, listen: Address, peers: [Address], seed: UInt64) {
        self.settings = settings
        self.listen = listen
        self.peers = peers
        self.seed = seed
    }
}
