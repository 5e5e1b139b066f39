import ProblemCatalogue

/// The answer to GET_NODE_STATUS (29001). Lists that a node omits when they are empty are optional, as are members that earlier
/// releases lack.
package struct NodeStatus: Codable, Hashable, Sendable {
    /// The sizes of the first-hand tables.
    package struct Totals: Codable, Hashable, Sendable {
        package var brokers: Int
        package var groups: Int
        package var topics: Int
        package var clusters: Int
    }

    /// Counts since the start.
    package struct Counters: Codable, Hashable, Sendable {
        package var requests: UInt64
        /// Heartbeats included.
        package var registrations: UInt64
        package var heartbeats: UInt64
        package var lookups: UInt64
        package var lookupMisses: UInt64
    }

    /// A first-hand broker. The list can be long, so `BrokerRegistry.encodeStatus` writes it without these values.
    package struct Broker: Codable, Hashable, Sendable {
        package var cluster: String
        package var name: String
        package var id: Int64
        package var address: String
        /// Since the last heartbeat of any kind.
        package var ageMillis: Int64
        /// Since the last full registration.
        package var registrationAgeMillis: Int64
        package var timeoutMillis: Int64
        package var topics: Int
        /// Whether the connection of its last registration is open.
        package var connected: Bool?
        /// Why it is excluded from routes: `machineSilent` or `processHung`.
        package var aside: String?
        /// `probed`, or why the node cannot probe it; nil if the node does not probe regularly.
        package var probe: ProbeState?
        /// Whether its port has never answered a probe.
        package var unprobed: Bool?
        /// For how long its port has not answered, if it did before and the broker still registers.
        package var portSilentMillis: Int64?
        package var lateAfterMillis: Int64?

        /// The age above which the node counts it as late.
        package var lateAfter: Int64 { lateAfterMillis ?? Lateness.assumed(timeout: timeoutMillis) }
        package var isProbingEnabled: Bool { probe != nil && probe != .disabled }
    }

    /// A broker that registers from another host than the one that it advertises.
    package struct OtherSource: Codable, Hashable, Sendable {
        package var name: String
        package var id: Int64
        package var host: String
        package var address: String

        package init(name: String, id: Int64, host: String, address: String) {
            (self.name, self.id, self.host, self.address) = (name, id, host, address)
        }

        package var text: String { "registers from \(host), advertises \(address)" }
        package static let advice = "if clients cannot send, run hearsay doctor on their host"
    }

    /// A broker name and id that several brokers use. Clients are sent to the last address.
    package struct Contest: Codable, Hashable, Sendable {
        package var name: String
        package var id: Int64
        package var sinceMillis: Int64
        package var addresses: [String]

        package init(name: String, id: Int64, sinceMillis: Int64, addresses: [String]) {
            (self.name, self.id, self.sinceMillis, self.addresses) = (name, id, sinceMillis, addresses)
        }
    }

    /// A broker group without a master.
    package struct Masterless: Codable, Hashable, Sendable {
        package var cluster: String
        package var name: String
        package var why: MasterlessReason
        /// Whether the group is drained, and its master has unregistered.
        package var isPlanned: Bool?

        package init(cluster: String, name: String, why: MasterlessReason, isPlanned: Bool? = nil) {
            (self.cluster, self.name, self.why, self.isPlanned) = (cluster, name, why, isPlanned)
        }
    }

    /// A broker that disappeared without unregistering within the last hour, and has not returned.
    package struct Lost: Codable, Hashable, Sendable {
        package var cluster: String
        package var name: String
        package var id: Int64
        package var address: String
        package var sinceMillis: Int64
        /// Whether an election has given its id to another broker.
        package var isReplaced: Bool?
        /// How long it had been silent before; nil if it was on time.
        package var silenceMillis: Int64?
        /// Whether an operator has drained its group since, which makes it a planned stop.
        package var isDrained: Bool?

        package init(
            cluster: String, name: String, id: Int64, address: String, sinceMillis: Int64, isReplaced: Bool? = nil,
            silenceMillis: Int64? = nil, isDrained: Bool? = nil
        ) {
            self.isDrained = isDrained
            (self.cluster, self.name, self.id, self.address) = (cluster, name, id, address)
            (self.sinceMillis, self.isReplaced, self.silenceMillis) = (sinceMillis, isReplaced, silenceMillis)
        }

        /// How long it has been a problem.
        package var duration: Int64 { sinceMillis + (silenceMillis ?? 0) }
    }

    /// A problem of the node itself.
    package struct Warning: Codable, Hashable, Sendable {
        package var reason: String
        package var text: String
        /// See `Statement.parameters`.
        package var parameters: [String: String]?

        package init(reason: String, text: String, parameters: [String: String]? = nil) {
            (self.reason, self.text, self.parameters) = (reason, text, parameters)
        }

        package var problem: Problem? { WarningReason(rawValue: reason)?.problem }
    }

    /// A drain mark.
    package struct Drain: Codable, Hashable, Sendable {
        package var name: String
        package var isForced: Bool
        package var sinceMillis: Int64?

        package init(name: String, isForced: Bool, sinceMillis: Int64? = nil) {
            (self.name, self.isForced, self.sinceMillis) = (name, isForced, sinceMillis)
        }
    }

    /// The value in force of a setting that all nodes should share.
    package struct Setting: Codable, Hashable, Sendable {
        package var key: String
        /// Equal values have equal texts within one release.
        package var value: String
        /// Whether `value` is a digest, which is not to be shown.
        package var isSecret: Bool?
        /// The gossip key that the digest was made with. Digests of different keys cannot be compared.
        package var keyID: String?
        /// How long the value has been in force.
        package var sinceMillis: Int64 = 0

        package init(key: String, value: String) { (self.key, self.value) = (key, value) }

        package init(secret key: String, digest: String, keyID: String? = nil) {
            (self.key, value, isSecret, self.keyID) = (key, digest, true, keyID)
        }
    }

    /// An address view.
    package struct View: Codable, Hashable, Sendable {
        package var name: String
        package var port: UInt16
        package var rules: String
        /// The replicas that have no outer address, as `name:id`.
        package var unmapped: [String]
        /// Outer addresses that lead to the wrong broker, one sentence each.
        package var clashes: [String]
        /// The groups that the view maps by broker id, and in which an address has changed its id.
        package var changedIDs: [String]?
        /// Whether applications use it; nil unless it leads to a wrong broker.
        package var isAsked: Bool?
        /// Nil if there is none.
        package var outage: ViewOutage?

        package init(
            name: String, port: UInt16, rules: String, unmapped: [String], clashes: [String],
            changedIDs: [String]? = nil
        ) {
            (self.name, self.port, self.rules) = (name, port, rules)
            (self.unmapped, self.clashes, self.changedIDs) = (unmapped, clashes, changedIDs)
        }
    }

    /// The topics that applications use through a view, and that only groups without an outer address take sends for.
    package struct ViewOutage: Codable, Hashable, Sendable {
        /// Some of `count` topics, sorted.
        package var topics: [String]
        package var count: Int
        /// Those groups, sorted.
        package var brokers: [String]
        package var sinceMillis: Int64

        package init(topics: [String], count: Int, brokers: [String], sinceMillis: Int64) {
            (self.topics, self.count, self.brokers, self.sinceMillis) = (topics, count, brokers, sinceMillis)
        }
    }

    /// A topic without a route that these hosts, among others, have requested `count` times.
    package struct MissingTopic: Codable, Hashable, Sendable {
        package var name: String
        package var count: Int
        package var sinceMillis: Int64
        package var hosts: [String]

        package init(name: String, count: Int, sinceMillis: Int64, hosts: [String]) {
            (self.name, self.count, self.sinceMillis, self.hosts) = (name, count, sinceMillis, hosts)
        }
    }

    /// An ordered topic whose `orderTopicConf` lists broker groups that its route lacks.
    package struct BrokenOrder: Codable, Hashable, Sendable {
        package var topic: String
        package var missing: [String]

        package init(topic: String, missing: [String]) { (self.topic, self.missing) = (topic, missing) }
    }

    package var node: String
    package var software: String
    package var commit: String?
    package var uptimeMillis: Int64
    package var wallMillis: Int64
    package var totals: Totals
    package var counters: Counters
    /// Sorted by cluster, name and id.
    package var brokers: [Broker]
    /// Up to 100, without those that a view or `probes.advertisedNetworks` covers.
    package var otherSources: [OtherSource]?
    package var contested: [Contest]?
    package var masterless: [Masterless]?
    package var lost: [Lost]?
    package var warnings: [Warning]?
    package var drained: [Drain]?
    /// The groups that are drained because their master is silent.
    package var autoDrained: [String]?
    /// The groups whose write permission is wiped.
    package var wiped: [String]?
    /// The groups that take no sends, except where they are a topic's last writable broker.
    package var obstacles: [GroupObstacle] = []
    package var views: [View]?
    /// Sorted by key.
    package var settings: [Setting]?
    package var missingTopics: [MissingTopic]?
    /// Those that are in `openFindings`.
    package var brokenOrders: [BrokenOrder]?
    /// A status without this member cannot be read, because it would look like that of a node without problems.
    package var openFindings = FindingList(items: [])
    package var topics: TopicReport?
    /// For the excluded brokers of the group that the request names in its field `listingsOf`; nil for none.
    package var listings: [ExcludedListing]?
    /// The number of topics with a route, including those of learned brokers; nil if it equals `totals.topics`.
    package var servedTopics: Int?
    /// The events after the one asked for, oldest first.
    package var events: [NodeEvent]
    /// The newest event's number, 0 before the first.
    package var lastEventSequence: UInt64

    package func drain(of broker: String) -> Drain? { drained?.first { $0.name == broker } }
}
