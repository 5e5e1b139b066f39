/// What a peer told of a replica that a node does not hear itself, to be served until its evidence runs out.
package struct LearnedReplica: Hashable, Sendable {
    /// What the replica registered at the peer. `residueCount` is not looked at.
    package var summary: RegistrationSummary
    /// The node that told it.
    package var origin: String
    /// Who told `origin`; nil when it heard the replica itself.
    package var originSource: String?
    /// Whether nothing but one report from before the first contact with the peer's clock speaks for it (warm-up).
    package var isProvisional: Bool
    /// The last instant at which it may be served without further evidence.
    package var usableUntil: Instant
    /// Where the witness probes it; nil if the witness has no target.
    package var probeTarget: ProbeEndpoint?
    /// The first-hand and learned entries that the tables remove in the step that adds this one. It may name the same identity.
    package var replaces: [ReplicaIdentity] = []
    /// Whether the image is exactly what the broker registered. False if it may contain an operator's change.
    package var isAsRegistered = false
    /// Whether it comes from the handover at this node's start, and not from a difference to a peer.
    package var isHandedOver = false
    /// Whether the handover's source has reported an operator's wipe of the write permission.
    package var isWiped = false
    /// Since when the handover's source has asked it in vain; nil if the source has reported no silence.
    package var silentSince: Instant?
    /// Nil unless a handover has named them.
    package var orderedTopics: OrderedTopics?

    /// Puts the parts together.
    package init(
        summary: RegistrationSummary, origin: String, originSource: String? = nil, isProvisional: Bool,
        usableUntil: Instant
    ) {
        self.summary = summary
        self.origin = origin
        self.originSource = originSource
        self.isProvisional = isProvisional
        self.usableUntil = usableUntil
    }
}
