import Basics

/// How much a node holds and accepts. Above a limit a request gets code 1 with a remark that names it, and changes nothing.
package struct NameServerLimits: Hashable, Sendable {
    /// Topics, with and without brokers (a mapping keeps a name too). Default 1,000,000: ten times the largest cluster known.
    package var topics = 1_000_000
    /// Live replicas, all clusters together. Default 10,000: several times the largest cluster known.
    package var brokers = 10_000
    /// Silence after which a replica that names no timeout of its own is dead. Default 120 s, RocketMQ's.
    package var brokerTimeout: Duration = .seconds(120)
    /// Clusters. Default 1,024; a group that goes is looked for in every cluster's list.
    package var clusters = 1_024
    /// Bytes of a topic name. Default 1,024; RocketMQ allows 127 characters, prefixes come on top.
    package var topicNameBytes = 1_024
    /// Bytes of a broker or cluster name, an address or a zone. Default 1,024: no DNS name is longer than 253.
    package var nameBytes = 1_024
    /// Filter servers of one replica. Default 256; the feature is all but extinct.
    package var filterServers = 256
    /// Bytes of all key-value configuration, keys and values together, beyond which requests other than drains add no more. Default
    /// 8 MiB, as `KeyValueRoom.bytes`. Where key-values are copied, a request must also fit `KeyValueRoom`.
    package var keyValueBytes = KeyValueRoom.bytes
    /// Pairs of connection and topic that are remembered for `hearsay clients` and `drain --wait`.
    package var clientLookups = 262_144
    /// Registration bodies of at most this many bytes are decoded at once, larger ones on a worker thread; compressed
    /// ones count sixteen times. Where most of a table stands as it did, this much or a quarter of it may be new. Default 256 KiB: below that
    /// decoding takes less than a millisecond.
    package var inlineBodyBytes = 256 << 10
    /// Bytes of registrations that wait for a worker thread, are being decoded or wait for the tables; compressed ones count
    /// sixteen times. Default 32 MiB: two of the largest frames, or twenty brokers of 10,000 topics. Decoding keeps up with
    /// one core however few wait; more would only fill memory. Further ones wait unread.
    package var pendingBytes = 32 << 20
    /// Bytes of an answer: a longer one would make the peer drop the connection. Default 16 MiB, RocketMQ's frame limit.
    package var answerBytes = 16 << 20

    /// The defaults.
    package init() {}

    /// The nanoseconds for which a topic stays in its broker's record after the last registration that named it. By default that
    /// is 65 s: two periods of 30 s, or the longest period of 60 s, plus slack. It does not depend on what this node has
    /// observed, so that all nodes have the same hash.
    var topicWindow: Int64 { brokerTimeout.wholeNanoseconds / 2 + 5_000_000_000 }
}
