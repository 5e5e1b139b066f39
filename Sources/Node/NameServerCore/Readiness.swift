// Whether this node knows enough of the cluster to deny that a topic exists. Decided by the gossip layer, and by the list of
// brokers that the node had before its restart.

import Basics

/// What the gossip layer said last.
struct Readiness {
    var isReady = true
    var gatesUnknownTopics = false
    /// The peers have told which brokers there are: what `needWaitForService` waits for.
    var hasHeardOfAll = false
    /// Peers hand over what they serve, or are about to.
    var isFilling = false
    /// Brokers that the node had before its restart are neither back nor overdue.
    var awaitsBrokers = false
}

extension NameServer {
    /// Sets whether the node is ready, and whether before that it answers a request for an unknown topic with "name server
    /// not ready" instead of denying it (a client then keeps the route it has). Known topics are served in any case.
    ///
    /// - Parameter hasHeardOfAll: whether the node has learned from its peers which brokers there are. Once it has,
    ///   `needWaitForService` has nothing to wait for.
    public mutating func setServing(isReady: Bool, gatesUnknownTopics: Bool, hasHeardOfAll: Bool = false) {
        (readiness.isReady, readiness.gatesUnknownTopics) = (isReady, gatesUnknownTopics)
        if hasHeardOfAll { readiness.hasHeardOfAll = true }
    }

    /// Whether every route is refused with "name server not ready", since peers are handing over what they serve: an answer
    /// would lack brokers that live, and a client that keeps its route for a moment longer lacks none.
    public var isFilling: Bool {
        get { readiness.isFilling }
        set { readiness.isFilling = newValue }
    }

    /// Whether a topic without a route may be one that this node has not heard of yet.
    var refusesUnknownTopics: Bool { readiness.awaitsBrokers || !readiness.isReady && readiness.gatesUnknownTopics }

    /// Whether unknown topics are refused because brokers from before the restart are still expected.
    public var awaitsBrokers: Bool {
        get { readiness.awaitsBrokers }
        set { readiness.awaitsBrokers = newValue }
    }

    /// Whether the topic is refused although it may have a route.
    ///
    /// A producer that gets no route for its topic asks for TBW102 next, and creates the topic on the brokers of that route.
    func refusesLookup(of topic: UnsafeRawBufferPointer?, now: Instant) -> Bool {
        readiness.isFilling || waitForService(now: now) != nil
            || refusesUnknownTopics && topic?.elementsEqual("TBW102".utf8) == true
    }

    /// Whether a broker of this name has topics here, and none of them are still entering the tables.
    public func hasTopics(ofBroker name: String) -> Bool {
        registry.hasTopics(ofBroker: name, entering: registrations.entering)
    }

    /// When service begins that `needWaitForService` puts off; nil when it has begun.
    public func waitForService(now: Instant) -> Duration? {
        guard registry.properties.needWaitForService, !readiness.hasHeardOfAll else { return nil }
        let rest = Duration.seconds(Int64(properties.waitSecondsForService)) - (now - startedAt)
        return rest > .zero ? rest : nil
    }

    /// The names of all brokers that have topics here, first-hand or learned, in no particular order.
    public var brokersWithTopics: [String] { registry.brokersWithTopics }
}
