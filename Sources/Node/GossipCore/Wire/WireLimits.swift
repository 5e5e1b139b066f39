import Basics

/// Bounds of everything a gossip frame may hold, each with its reason. Checked before memory is taken, on both sides.
///
/// What the sender must cut to size itself is named with each message; encoding more is a bug and traps.
package enum WireLimits {
    /// Bytes of one frame, header included: one frame never takes an event loop long, and a snapshot of 22 MB still
    /// needs only some hundred.
    package static let frameBytes = 65_536
    /// Bytes of a node's name or of the cluster's label: shorter than a DNS label may be, and they travel in each
    /// handshake.
    package static let nodeBytes = 64
    /// Bytes of a cluster's or broker's name, an address, a zone, a KV namespace or key: as `NameServerLimits`.
    package static let nameBytes = 1_024
    /// Bytes of a probe target's host: the longest text of an IPv6 address.
    static let hostBytes = 45
    /// Bytes of the text that names the peer's software: for people.
    package static let softwareBytes = 64
    /// Bytes of the reason with which a node hangs up: one line of a log.
    package static let reasonBytes = 256
    /// Bytes of a replicated KV value: half a frame. Longer ones (an order-topic list of thousands of brokers) stay where
    /// they were put and are compared only.
    package static let valueBytes = 32_768
    /// Late replicas asked about, and reported, in one frame: with 27 bytes a report they fit twice.
    package static let asks = 1_024
    /// Items of one list frame: 32 KB.
    package static let listItems = 4_096
    /// Items asked for by name in one frame; about 100 bytes each in the answer.
    package static let requestedItems = 256
    /// Tombstones in one frame: 32 bytes each at the most.
    package static let tombstones = 1_024
    /// Entries of one handover frame; with 60 bytes or more each it is the frame that ends first.
    package static let handoverEntries = 1_024
    /// Operations of each sort in one frame.
    package static let operations = 1_024
    /// Bytes of one replica's registration image: as much as a registration's body may inflate to.
    package static let imageBytes = 64 << 20
    /// Topics counted in a summary; only ever shown. Far above what a NameServer holds (1,000,000).
    package static let topicCount = 1 << 24
    /// The highest local health multiplier (Lifeguard's).
    package static let localHealth = 8
    /// Milliseconds for which a busy node may send a peer away: the longest pause between two dials.
    package static let retryMillis = 30_000
    /// The highest reading of a clock: 146 years, which leaves sums of two within 64 bits.
    package static let clockNanoseconds: Int64 = 1 << 62
    /// What travels in place of an age, stall or timing above `ClockRate.longestAge`, in milliseconds: one more than
    /// it. `AgeBound` takes it for no evidence, so cutting makes nothing younger.
    static let beyondAge = ClockRate.longestAge.wholeMilliseconds + 1
    /// Milliseconds of uptime: what a clock can have counted.
    static let uptimeMillis = clockNanoseconds / 1_000_000
}
