import Basics

/// Bounds of everything the gossip core holds or sends, and how long it waits.
package enum GossipLimits {
    /// Replicas asked about in one exchange, those closest to their end first: 8 KB.
    package static let asks = 1_024
    /// Unanswered questions about answers to probes that are remembered for one peer: one for each 1,024 of 32,000 brokers.
    package static let signsRounds = 32
    /// Items asked for in one request; their answer fits a frame of 64 KiB.
    package static let itemsAsked = 128
    /// Reconciliations under way at one time, all peers together: each holds a copy of the sketch, 98 KB.
    package static let reconciliations = 2
    /// Differing items of one peer that are named; beyond it only their number is told.
    package static let namedDifferences = 4_096
    /// Items of one peer's list that are put together from parts: ten times the largest cluster aimed at, 8 MB.
    package static let listedItems = 1 << 20
    /// Replicas about which what peers said is kept, beside those that this node knows itself.
    package static let evidence = 131_072
    /// Peers known, listed or not: cluster.yaml allows 64 nodes.
    package static let peers = 64
    /// Tombstones and floors held: the departures of a whole cluster within two timeouts.
    package static let departures = 65_536
    /// Divergences held; further ones are counted only.
    package static let divergences = 8_192
    /// Divergences newly noted in one turn: each is a few lines of text, and 3 us.
    package static let newDivergences = 128
    /// Bytes of one replica's image that are put together from pieces: what one registration may hold.
    package static let imageBytes = 16 << 20
    /// Links open at one time: two for each peer while one takes the other's place. More where more peers are listed.
    package static let links = 2 * peers
    /// Exchanges without an answer after which the link is given up and dialled again.
    package static let missedExchanges = 3
    /// Between two dials of one contact, however slow the cluster's rhythm: what an operator is ready to wait for.
    package static let longestBackoff: Duration = .seconds(30)
    /// Handovers fetched at one time.
    package static let handoverSources = 2
    /// Deleted keys remembered: four full stores. Above it the oldest are forgotten early, until half of it is left.
    package static let deletions = 4 * KeyValueRoom.keys
    /// Bytes of their namespaces, keys and node names, with the same rule. Half of it holds a full store with the longest node
    /// names, and all of it leaves the file of stamps below the 64 MiB that a node reads.
    package static let deletionBytes = 4 * KeyValueRoom.bytes
    /// Stalls remembered for each peer that saw them.
    package static let stalls = 16
    /// The longest timeout of a broker. A longer one that a peer reports is cut to this.
    static let longestTimeout: Duration = .seconds(86_400)
    /// For how long a refusal is sent again to peers that reconnect: longer than the timeout of any usual broker.
    static let refusalReports = Duration.seconds(600)
}
