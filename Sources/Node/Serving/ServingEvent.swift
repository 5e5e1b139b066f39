import Basics

// The inputs and outputs of `ServingState`.

/// Something that can change whether the node is ready.
package enum ServingEvent: Sendable {
    /// The node has started, or `ServingState.nextTimer` has come.
    case timer
    /// What gossip knows now. It comes at least once per gossip period.
    case gossip(PeerProgress)
    /// The result of `ServingEffect.ask`: the nodes that have answered with at least one broker, and their groups with a master.
    case answers(nodes: [String], masters: Set<String>)
    /// The result of `ServingEffect.ask` if nodes were asked, and none has responded.
    case noAnswer
    /// The group's master is in the tables, with its topics. `isFirstHand` is false if it is learned or has no topics.
    case master(String, isFirstHand: Bool)
    /// The group's master has unregistered, whether it was in the tables or not.
    case masterUnregistered(String)
    /// The RocketMQ cluster of these groups may not register, so the node must not wait for them.
    case unlisted(Set<String>)
    /// The tables have other kinds of brokers than before.
    case tables(TableContent)
    /// A broker has left, and the tables are empty now. It has timed out, or else it has unregistered or died.
    case lastBrokerLeft(hasTimedOut: Bool)
    /// The labels of the brokers that a peer has, and that this node refuses or will probably refuse.
    case refusals(seen: Set<String>, foreseen: Set<String>)
    /// A reload has changed who may register.
    case rulesChanged
    /// The node begins to shut down.
    case stop
}

/// What the shell must do after an event.
package enum ServingEffect: Hashable, Sendable {
    /// Send request 106 to the listed nodes except these, and report `ServingEvent.answers`.
    case ask(except: [String])
    /// Store the expected groups and the waited times.
    case store
    /// Log a change of phase.
    case changed(String, EventFacts, isWarning: Bool)
    /// Log that the node no longer expects some groups, which have not registered.
    case gaveUp(String)
    /// Log that the node is not ready, because it refuses brokers that its peers accept.
    case refusesBrokers(String)
    /// Log that the node refuses lookups, because its last brokers have timed out.
    case lostBrokers
}

/// Which brokers the tables have.
package enum TableContent: Sendable {
    case empty, onlyLearned, firstHand
}

/// What gossip knows about the peers. The default describes a node without gossip.
package struct PeerProgress: Equatable, Sendable {
    /// The copy of the peers' brokers and key-values at the start.
    package enum Handover: Hashable, Sendable {
        /// No connected peer can hand over all that it serves.
        case unavailable
        /// These peers hand over. Without any, the node is still connecting to its peers.
        case running(sources: [String])
        /// The peers have handed over all that they serve.
        case complete
    }

    /// How the node's brokers compare with those of a ready peer, in a mode without handovers.
    package enum Comparison: Sendable {
        case unknown, same, peerHasMore
    }

    /// Whom this node can reach.
    package enum Contact: Sendable {
        /// A peer is connected, or a broker sends heartbeats or answers probes.
        case present
        /// No peer is connected, and all brokers are silent.
        case lost
        /// No peer is connected, and there is no broker to judge by.
        case unknown
    }

    /// Whether a peer is listed or can be discovered.
    package var hasPeers = false
    /// Whether the peers refuse this node as a copy of another process.
    package var isRefused = false
    package var handover = Handover.unavailable
    package var comparison = Comparison.unknown
    package var contact = Contact.present
    /// The connected peers, and those of them that have brokers. Both are needed only while this node has no first-hand broker.
    package var connected: [String] = [], withBrokers: [String] = []

    package init() {}
}

/// What is fixed for one run of the node.
package struct ServingSettings: Sendable {
    /// When an answer that would mislead is refused (`gossip.gateUnknownTopics`).
    package enum Gate: Sendable {
        case never, whileBrokersAreMissing, whileNotReady
    }

    package var timeouts = ServingTimeouts()
    package var gate = Gate.whileBrokersAreMissing
    /// Whether there are other nodes to ask by request 106.
    package var hasListedNodes = false
    /// Whether gossip may change answers, as in the modes protect and replicate.
    package var trustsGossip = false

    package init() {}
}
