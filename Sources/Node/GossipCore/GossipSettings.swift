import Basics

/// What one node's gossip is told at start.
package struct GossipSettings: Sendable {
    /// This node's name, by which its peers list it.
    package var node: String
    /// The cluster's label; peers of another label are refused.
    package var label: String
    /// What the node may do with what it hears.
    package var mode: GossipMode
    /// Names of the peers that cluster.yaml lists, this node left out.
    package var peers: [String] = []
    /// Whether a peer that nobody listed may take part: when peers are found by DNS.
    package var acceptsUnlistedPeers = false
    /// The hash under the cluster's key: of replicas, items and sketches.
    package var hash: KeyedHash
    /// A fingerprint of that key, safe to tell: two nodes with different keys cannot compare anything.
    package var salt: UInt64
    /// All keys that the node may switch to, the preferred one first. Default none: `hash` never changes.
    package var keys: [GossipKey] = []
    /// Program and version, for peers' status.
    package var software = "hearsay"
    /// Between two exchanges with one peer. Default 1 s.
    package var period: Duration = .seconds(1)
    /// The brokers' usual time between registrations, RocketMQ's 30 s by default: the measure of warm-up.
    package var heartbeat: Duration = .seconds(30)
    /// The node's scan interval, compared with the peers'.
    package var scan: Duration = .seconds(10)
    /// The node's default timeout, compared with the peers'.
    package var expiry: Duration = .seconds(120)
    /// How long a broker has to answer after a close or a refusal, in modes protect and replicate. Default 1 s.
    package var closeGrace: Duration = .seconds(1)
    /// How many peers must vouch for a replica before its removal is put off. Default 1.
    package var witnesses = 1
    /// Percent of the hosts that may be silent before the failure detector stops excluding brokers. Default 50.
    package var massShare = 50
    /// How long no node may have an answer from a broker before it is unreachable. At least 5 s. By default 34 s, and less in
    /// proportion where `heartbeat` is below 30 s.
    package var unreachableAfter: Duration?

    /// Settings with the defaults above.
    package init(node: String, label: String, mode: GossipMode, hash: KeyedHash, salt: UInt64) {
        self.node = node
        self.label = label
        self.mode = mode
        self.hash = hash
        self.salt = salt
    }
}
