import Basics
import FailureDetector

/// The brokers that a node knows, their topics, and whether they are alive.
///
/// First-hand and learned registrations are stored apart, so that only first-hand data can be gossiped. Only the files of this
/// directory know that. Everything else reads both through MergedView.swift.
struct BrokerRegistry: ~Copyable {
    var properties: NamesrvProperties
    var limits: NameServerLimits
    /// What brokers have registered at this node.
    var tables = RouteTables()
    /// What is known only from peers. It is usually empty.
    var learnedTable = LearnedTable()
    /// The registration images for the gossip layer; nil without gossip.
    var firstHand: FirstHandTracking?
    /// Decides which brokers are in the routes, and when they leave the tables.
    var detector: FailureDetector
    var contested = ContestedPlaces()
    var removals = TopicRemovals()
    var events = EventLog()
    /// Counts only what brokers do. `NameServer.counters` adds the rest.
    var counters = Counters()
}
