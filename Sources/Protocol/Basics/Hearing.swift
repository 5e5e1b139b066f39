/// When and how a node last heard a replica itself.
package struct Hearing: Hashable, Sendable {
    /// The last sign of life: registration, BROKER_HEARTBEAT or QUERY_DATA_VERSION.
    package var lastHeard: Instant
    /// The last registration, repeated ones included: how old the content is.
    package var registeredAt: Instant
    /// Whether the connection of the last registration is open.
    package var isConnected: Bool
    /// Its usual time between two signs of life. Starts at a quarter of the timeout and moves a quarter of the way with
    /// each gap; gaps below a fortieth of the timeout are not counted, and it stays between a twelfth and a half.
    package var interval: Duration
    /// Silence it is granted; 0 or less: none.
    package var timeout: Duration
    /// The last heartbeat, or the sending of the last probe that it answered.
    package var lastSign: Instant
    /// The last answer at its listen port; nil if this node does not probe it regularly.
    package var portAnswer: Instant?
    /// Whether no node can reach it.
    package var isUnreachable = false
    /// Why the node leaves it out of its answers; nil while it does not.
    package var aside: AsideReason?
    /// Until when a peer's newer heartbeat keeps it; nil if there is none.
    package var heldUntil: Instant?
    /// Where this node probes it; nil if it has no address that it may dial.
    package var probeTarget: ProbeEndpoint?
    /// Whether it may be dead: no node has had a heartbeat or an answer for some probe intervals, or it is in doubt after a close.
    package var isSuspect = false
    /// Whether another broker has taken its id in the group, so that no route names it.
    package var isDisplaced = false

    /// Puts the parts together.
    package init(
        lastHeard: Instant, registeredAt: Instant, isConnected: Bool, interval: Duration, timeout: Duration,
        aside: AsideReason? = nil, heldUntil: Instant? = nil
    ) {
        self.lastHeard = lastHeard
        self.registeredAt = registeredAt
        self.isConnected = isConnected
        self.interval = interval
        self.timeout = timeout
        lastSign = lastHeard
        self.aside = aside
        self.heldUntil = heldUntil
    }
}
