import ProblemCatalogue

/// The answer to GET_GOSSIP_STATUS (29002). Nodes of other releases answer too, so every member may be missing.
package struct GossipReport: Decodable, Hashable, Sendable {
    package struct Peer: Codable, Hashable, Sendable {
        /// Its name in the configuration, or its address.
        @Lenient package var name = ""
        @Lenient package var address: String?
        @Lenient package var connected = false
        @Lenient package var downMillis: Int64?
        @Lenient package var incarnation: String?
        /// These four are nil before its first message.
        @Lenient package var mode: String?
        @Lenient package var state: NodePhase?
        @Lenient package var brokers: Int?
        @Lenient package var late: Int?
        /// Whether both have the same first-hand brokers; nil before the first exchange.
        @Lenient package var agrees: Bool?
        @Lenient package var lastExchangeMillis: Int64?
        @Lenient package var roundTripMicros: Int64?
        @Lenient package var offsetUncertaintyMicros: Int64?
        /// How long its clock is known to have paused.
        @Lenient package var stallMillis: Int64 = 0
        @Lenient package var exchanges = 0
        @Lenient package var problem: String?

        package init() {}

        package var label: String { name.isEmpty ? address ?? "" : name }
    }

    /// One difference between the node and one of its peers.
    package struct Divergence: Codable, Hashable, Sendable {
        @Lenient package var kind = EventCause()
        @Lenient package var peer = ""
        /// These four are nil unless it is about a broker.
        @Lenient package var cluster: String?
        @Lenient package var broker: String?
        @Lenient package var id: Int64?
        @Lenient package var address: String?
        @Lenient package var sinceMillis: Int64?
        /// False until it has lasted long enough to be more than a change under way.
        @Lenient package var reported: Bool?
        @Lenient package var text = ""
        @Lenient package var advice = ""
        /// See `Statement.parameters`.
        @Lenient package var parameters: [String: String]?

        package init() {}

        package var isReported: Bool { reported != false }
    }

    /// What a peer has said about a broker.
    package struct Evidence: Decodable, Hashable, Sendable {
        @Lenient package var peer = ""
        /// The upper bound of the heartbeat's age at the peer.
        @Lenient package var ageMillis: Int64?
        @Lenient package var connected: Bool?
    }

    /// What the nodes know about a broker that does not answer.
    package struct Absence: Decodable, Hashable, Sendable {
        @Lenient package var account = ""
        /// How long it has been excluded.
        @Lenient package var asideMillis: Int64?
        /// Whether it stays in the routes because many others fell silent with it.
        @Lenient package var spared = false
    }

    /// A protected, learned or late broker. The list can be long, so `GossipShell` writes it without these values.
    package struct Broker: Decodable, Hashable, Sendable {
        @Lenient package var cluster = ""
        @Lenient package var name = ""
        @Lenient package var id: Int64 = 0
        @Lenient package var address = ""
        @Lenient package var source: BrokerSource?
        /// The first-hand age; nil for a learned broker.
        @Lenient package var ageMillis: Int64?
        @Lenient package var timeoutMillis: Int64?
        /// The rest of its lease.
        @Lenient package var heldMillis: Int64?
        /// The peer that it was learned from, and the node from which that peer has learned it.
        @Lenient package var origin: String?
        @Lenient package var originSource: String?
        /// The upper bound of a learned broker's heartbeat age.
        @Lenient package var oldestMillis: Int64?
        /// Whether it was learned at the start and is not confirmed yet.
        @Lenient package var provisional = false
        @Lenient package var evidence: [Evidence] = []
        @Lenient package var absence: Absence?

        package init() {}
    }

    package struct Totals: Decodable, Hashable, Sendable, DefaultValue {
        @Lenient package var protected = 0
        @Lenient package var learned = 0
        @Lenient package var tombstones = 0

        package init() {}
    }

    @Lenient package var node = ""
    /// `off`, `observe`, `protect` or `replicate`.
    @Lenient package var mode: String?
    /// nil without gossip.
    @Lenient package var state: NodePhase?
    /// The longest time that the warm-up can still take.
    @Lenient package var warmUpLeftMillis: Int64?
    @Lenient package var label: String?
    /// 0 = healthy, 8 = cannot keep up.
    @Lenient package var localHealth = 0
    /// In configured order.
    @Lenient package var peers: [Peer] = []
    /// The addresses of all nodes in its configuration.
    @Lenient package var nodeList: [String] = []
    /// The ids of its gossip keys, first the one that it dials with.
    @Lenient package var keys: [String]?
    @Lenient package var divergences: [Divergence] = []
    @Lenient package var brokers: [Broker] = []
    @Lenient package var totals = Totals()
    @Lenient package var counters: [String: Int] = [:]

    package init() {}

    package var modeName: String { mode ?? "off" }
    package var isOn: Bool { modeName != "off" }

    package func broker(_ name: String, id: Int64) -> Broker? { brokers.first { $0.name == name && $0.id == id } }
}
