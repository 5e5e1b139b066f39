import Basics

/// One connection to a peer, numbered by the shell.
package struct LinkID: Hashable, Comparable, Sendable {
    /// Unique in one process, never reused.
    package var number: UInt64

    /// Wraps a number.
    package init(_ number: UInt64) { self.number = number }

    /// The earlier one has the smaller number.
    package static func < (left: LinkID, right: LinkID) -> Bool { left.number < right.number }
}

/// What the shell must do after the gossip core has decided. In order.
package enum GossipDirective: Sendable {
    /// Connect to a contact, by its number; `linkOpened` or `dialFailed` follows.
    case dial(contact: Int)
    /// Send these frames.
    case send(LinkID, [UInt8])
    /// Close after what was sent before has left.
    case close(LinkID)
    /// Give the failure detector this evidence about a first-hand replica.
    case evidence(ReplicaToken, PeerEvidence)
    /// The same about a learned one.
    case learnedEvidence(ReplicaIdentity, PeerEvidence)
    /// Offer these to the registry, and call `Gossip.offerJudged` for each. `images` is one run of `FirstHandTables.encodeImages`
    /// for all of them, in order.
    case offer([LearnedReplica], images: [UInt8])
    /// The evidence for a learned replica has changed, and gives it this state.
    case lease(ReplicaIdentity, LearnedState)
    /// Write these key-values, or delete those without a value, and keep their stamps with them; where they are so already
    /// only the stamps are new.
    case applyKeyValues([KVOperation])
    /// Remember durably that deletions with this stamp or an older one are forgotten: `KeyValueStamps.forget`.
    case forgotDeletions(UInt64)
    /// The node's own state changed.
    case state(NodeState)
    /// One line of log.
    case event(GossipEvent)
}

/// Something an operator may want to know.
package struct GossipEvent: Hashable, Sendable {
    /// What happened.
    package enum Kind: String, Hashable, Sendable, CaseIterable {
        /// A peer takes part.
        case peerUp
        /// A peer does not answer any more.
        case peerDown
        /// A connection or a frame was refused.
        case refused
        /// Two nodes differ.
        case diverged
        /// They do not any more.
        case healed
        /// A clock stood still.
        case stalled
        /// This node's own state changed.
        case state
        /// A broker is unreachable, or no longer; reported so in mode observe only.
        case absent
        /// So many hosts are silent that no broker is excluded; or that is over.
        case massSilence
    }

    /// How urgent it is.
    package enum Level: Hashable, Sendable {
        /// The cluster's ordinary life.
        case info
        /// Somebody should look.
        case warning
    }

    /// What happened.
    package var kind: Kind
    /// How urgent it is.
    package var level: Level
    /// Which peer it is about.
    package var peer: String?
    /// Which replica it is about.
    package var replica: ReplicaIdentity?
    /// What kind of divergence it is about.
    package var divergence: DivergenceKind?
    /// One line, with the cause, and with what to do when something is to be done.
    package var text: String
    /// The names and numbers in `text`.
    package var facts: EventFacts?

    /// Puts the parts together.
    package init(
        kind: Kind, level: Level, peer: String? = nil, replica: ReplicaIdentity? = nil,
        divergence: DivergenceKind? = nil, text: String
    ) {
        (self.kind, self.level, self.peer) = (kind, level, peer)
        (self.replica, self.divergence, self.text) = (replica, divergence, text)
    }
}
