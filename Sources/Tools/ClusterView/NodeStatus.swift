import ProblemCatalogue

/// A node's own account of itself: the answer to GET_NODE_STATUS (29001), a request only Hearsay's nodes serve.
public struct NodeStatus: Codable, Hashable, Sendable {
    /// Sizes of the tables.
    public struct Totals: Codable, Hashable, Sendable {
        /// Live broker replicas.
        public var brokers: Int
        /// Broker names.
        public var groups: Int
        /// Topics with at least one queue.
        public var topics: Int
        /// Cluster names.
        public var clusters: Int
    }

    /// What was served since the start.
    public struct Counters: Codable, Hashable, Sendable {
        /// All requests.
        public var requests: UInt64
        /// Accepted registrations, heartbeats included.
        public var registrations: UInt64
        /// Registrations that only moved a time stamp.
        public var heartbeats: UInt64
        /// Route lookups.
        public var lookups: UInt64
        /// Route lookups without a route.
        public var lookupMisses: UInt64
    }

    /// One live broker replica.
    public struct Broker: Codable, Hashable, Sendable {
        /// Cluster it registered under.
        public var cluster: String
        /// Its group.
        public var name: String
        /// 0 = master.
        public var id: Int64
        /// Where clients reach it.
        public var address: String
        /// Since the last heartbeat of any kind.
        public var ageMillis: Int64
        /// Since the last full registration.
        public var registrationAgeMillis: Int64
        /// Silence after which it is dropped.
        public var timeoutMillis: Int64
        /// Topics of its last registration.
        public var topics: Int
        /// Whether the connection of its last registration is open; nil when the node does not say.
        public var connected: Bool?
        /// Why the node sends no clients to it though its timeout is not over: `machineSilent` or `processHung`; nil while it does.
        public var aside: String?
        /// `probed`, or why the node cannot probe it; nil where the node does not probe regularly or does not say.
        public var probe: String?
        /// Whether its port has never answered a probe.
        var unprobed: Bool?
        /// For how long its port has not answered, if it did before and the broker still registers.
        var portSilentMillis: Int64?
        /// The age above which the node counts it as late; nil from earlier releases.
        var lateAfterMillis: Int64?

        var lateAfter: Int64 { lateAfterMillis ?? Lateness.assumed(timeout: timeoutMillis) }
    }

    /// A broker name and id that several brokers claim.
    public struct Contest: Codable, Hashable, Sendable {
        /// The group.
        public var name: String
        /// 0 = master.
        public var id: Int64
        /// Since when the second one registers.
        public var sinceMillis: Int64
        /// Where they are; the last one is whom clients are sent to.
        public var addresses: [String]
    }

    /// A broker group without a master.
    public struct Masterless: Codable, Hashable, Sendable {
        /// Its cluster.
        public var cluster: String
        /// Its name.
        public var name: String
        /// `lost`; `acting` when a slave acts as master; `readOnly` when there is nothing to write to.
        public var why: String
    }

    /// A broker that left without a goodbye and has not come back.
    public struct Lost: Codable, Hashable, Sendable {
        /// Its cluster.
        public var cluster: String
        /// Its group.
        public var name: String
        /// 0 = master.
        public var id: Int64
        /// Where it was.
        public var address: String
        /// Since when it is gone.
        public var sinceMillis: Int64
        /// How long it had been silent before; nil if it was on time, and from earlier releases.
        var silenceMillis: Int64?
        /// Whether an election has given its id to another broker.
        var isReplaced: Bool?

        /// How long it has been a problem.
        var duration: Int64 { sinceMillis + (silenceMillis ?? 0) }
    }

    /// A problem of the node itself.
    public struct Warning: Codable, Hashable, Sendable {
        /// For programs: `storage`, `shutOut`, `noBrokers`, `notReady`.
        public var reason: String
        /// For people.
        public var text: String
        /// See `Statement.parameters`; nil from earlier releases.
        var parameters: [String: String]?

        var problem: Problem? { WarningReason(rawValue: reason)?.problem }
    }

    /// A broker that is marked as drained.
    public struct Drain: Codable, Hashable, Sendable {
        /// The group.
        public var name: String
        /// Whether also the topics that have no other writable broker are drained.
        public var isForced: Bool
        /// Since when; nil if the mark does not say.
        public var sinceMillis: Int64?
    }

    /// An address view.
    public struct View: Codable, Hashable, Sendable {
        /// Its name.
        public var name: String
        /// Its port at this node.
        public var port: UInt16
        /// Its rules, as one line.
        public var rules: String
        /// The replicas that have no outer address, as `name:id`.
        public var unmapped: [String]
        /// Outer addresses that lead to the wrong broker, one sentence each.
        public var clashes: [String]
        /// The groups that the view maps by broker id, and in which an address has changed its id; nil if the node reports none.
        var changedIDs: [String]?
    }

    /// A topic that has no route and is asked for again and again.
    public struct MissingTopic: Codable, Hashable, Sendable {
        /// As the clients sent it.
        public var name: String
        /// Lookups that got no route.
        public var count: Int
        /// Since the first of them.
        public var sinceMillis: Int64
        /// Some of the hosts that ask.
        public var hosts: [String]
    }

    /// An ordered topic whose `orderTopicConf` lists broker groups that its route lacks.
    public struct BrokenOrder: Codable, Hashable, Sendable {
        /// The topic.
        public var topic: String
        /// Those broker groups.
        public var missing: [String]
    }

    /// One change of the tables.
    public struct Event: Codable, Hashable, Sendable {
        /// Counts up from 1 within one life of the node.
        public var sequence: UInt64
        /// Milliseconds since 1970-01-01 UTC, by the node's clock.
        public var wallMillis: Int64
        /// `registered`, `expired`, `unregistered`, …
        public var kind: String
        /// One line for people.
        public var text: String
        /// Group of the broker it is about; nil when it is about none.
        public var broker: String?
        /// Replica id of that broker.
        public var id: Int64?
    }

    /// The node's name.
    public var node: String
    /// Program and version.
    public var software: String
    /// The commit that the program was built from; nil if it is not known.
    public var commit: String?
    /// Since the start.
    public var uptimeMillis: Int64
    /// The node's wall clock.
    public var wallMillis: Int64
    /// Sizes.
    public var totals: Totals
    /// Counts.
    public var counters: Counters
    /// All live brokers, sorted by cluster, name and id.
    public var brokers: [Broker]
    /// What several brokers claim, sorted by name and id; nil for nothing.
    public var contested: [Contest]?
    /// Groups without a master; nil for none, and from nodes that do not say.
    public var masterless: [Masterless]?
    /// Who left without a goodbye within the last hour; nil for nobody, and from nodes that do not say.
    public var lost: [Lost]?
    /// What is wrong with the node itself; nil for nothing.
    public var warnings: [Warning]?
    /// Drained brokers; nil for none.
    public var drained: [Drain]?
    /// Brokers that are drained because their master is silent; nil for none.
    public var autoDrained: [String]?
    /// Brokers whose write permission is wiped; nil for none.
    public var wiped: [String]?
    /// The node's address views; nil for none.
    public var views: [View]?
    /// The topics that are most often asked for in vain; nil for none.
    public var missingTopics: [MissingTopic]?
    /// Ordered topics that do not match their routes; nil for none, and from older nodes.
    public var brokenOrders: [BrokenOrder]?
    /// The number of topics with a route, including those of learned brokers; nil if it equals `totals.topics`.
    public var servedTopics: Int?
    /// Events after the one asked for, oldest first.
    public var events: [Event]
    /// The newest event's number, 0 before the first.
    public var lastEventSequence: UInt64

    func drain(of broker: String) -> Drain? { drained?.first { $0.name == broker } }
}
