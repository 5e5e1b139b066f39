import Basics

/// Whether and how the nodes compare what they heard (gossip.md 2).
package struct GossipConfiguration: Hashable, Sendable {
    /// What a node may do with its peers' reports. Each mode adds to the one before it (gossip.md 2.8).
    package enum Mode: String, CaseIterable, Hashable, Sendable {
        /// The node does not gossip, and opens no gossip port.
        case off
        /// The node compares its table with its peers', and reports divergences. Its routes are those of `off`.
        case observe
        /// The node also keeps a broker whose heartbeats reach a peer, learns a broker that at least half of the nodes have, and
        /// excludes a broker that no node can reach. After a restart it gets its peers' tables.
        case protect
        /// The node also learns a broker that fewer nodes have, and keeps it writable although only a peer reaches it.
        case replicate
    }

    /// How peers know each other, and who else can read what they say (gossip.md 2.11).
    package enum Security: Hashable, Sendable {
        /// Not at all, and everybody: between loopback addresses, or where `insecure` says so.
        case plaintext
        /// TLS 1.3 with the key of one of these 1 to 8 files; the first is offered, all are accepted.
        ///
        /// This module does not open the files. Each holds one key on a line, in hexadecimal digits. `keyVariable` is no file.
        case preSharedKeys([String])
        /// TLS 1.3 with a certificate on both sides.
        case certificates(Certificates)
    }

    /// The files of TLS with certificates, in PEM. This module does not open them.
    package struct Certificates: Hashable, Sendable {
        /// The node's own certificate, and what stands between it and the authority.
        package var certificate: String
        /// The key of that certificate.
        package var privateKey: String
        /// The certificates that peers' certificates must descend from.
        package var authority: String

        /// The three paths.
        package init(certificate: String, privateKey: String, authority: String) {
            (self.certificate, self.privateKey, self.authority) = (certificate, privateKey, authority)
        }
    }

    /// The mode of nodes that have none of their own. Default `off`.
    package var mode = Mode.off
    /// A node without a gossip address of its own gossips at its port plus this. 1 to 30,000, default 1.
    package var portOffset = 1
    /// How often two nodes compare. 100 ms to 1 min, default 1 s.
    package var period: Duration = .seconds(1)
    /// Nodes of another label are refused; a name of 1 to 64 bytes. Default: the cluster's name.
    package var label = "hearsay"
    /// Default `plaintext`, which is valid only where no node that gossips does so beyond loopback, or with `insecure`.
    package var security = Security.plaintext
    /// Whether plaintext is wanted even beyond loopback. Default false; true only with `plaintext`.
    package var insecure = false
    /// Where peers may dial from, at most 64 blocks. Default none: from anywhere, whoever authenticates.
    package var allow: [AddressBlock] = []
    /// Whether `allow` stands in the file with nothing behind it. Default false.
    package var allowsNobody = false
    /// A DNS name (or address) and port; every address of the name is a peer too. Default none.
    package var discovery: Address?
    /// Peers that must have heard a broker for it to stay beyond its time. 1 to 16, default 1.
    ///
    /// Above 1 it is not more than the other nodes that gossip, unless `discovery` may find more.
    package var witnesses = 1
    /// How long a broker has to answer after a close or a refusal. 0 (as RocketMQ) to 30 s, default 1 s.
    package var closeGrace: Duration = .seconds(1)
    /// How long no node may have an answer from a broker before it is excluded from routes. 5 s to 1 h. By default 34 s, and less
    /// where `timings.heartbeat` is below 30 s.
    package var unreachableAfter: Duration?
    /// Percent of the brokers' hosts that may be silent before exclusion stops. 0 to 100 (never stops), default 50.
    package var outageShare = 50
    /// Whether a node that warms up or is isolated answers for unknown topics with an error that makes clients keep the routes
    /// they have. Default false.
    package var gateUnknownTopics = false
    /// Whether a restarted node does so until its brokers are back, in every mode. True unless the file says
    /// `gateUnknownTopics: false`.
    package var gatesAfterRestart = true

    /// Among `preSharedKeys`, this stands for the keys in the environment variable of that name.
    package static let keyVariable = "$HEARSAY_GOSSIP_KEY"

    /// The defaults above.
    package init() {}
}
