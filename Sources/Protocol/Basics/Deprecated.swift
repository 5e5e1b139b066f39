// Public names of release 0.1.0. The message of each declaration is its documentation.

@available(*, deprecated, message: "hosts are no longer watched; use Hearing.lastSign and Hearing.portAnswer")
public struct SignsOfLife: Hashable, Sendable {
    public var machineHeard: Instant
    public var askedAt: Instant?

    public init(machineHeard: Instant, askedAt: Instant? = nil) {
        (self.machineHeard, self.askedAt) = (machineHeard, askedAt)
    }
}

extension Hearing {
    @available(*, deprecated, message: "'signs' has no effect; set lastSign and portAnswer")
    public init(
        lastHeard: Instant, registeredAt: Instant, isConnected: Bool, interval: Duration, timeout: Duration,
        signs: SignsOfLife?, aside: AsideReason? = nil, heldUntil: Instant? = nil
    ) {
        self.init(
            lastHeard: lastHeard, registeredAt: registeredAt, isConnected: isConnected, interval: interval,
            timeout: timeout, aside: aside, heldUntil: heldUntil)
        self.signs = signs
    }
}

// The rules that these bugs broke are gone. Each name stands for the bug with the most similar effect.
extension PlantedBug {
    @available(*, deprecated, renamed: "doubtNeverKills")
    public static var beforeCloseCounts: Self { .doubtNeverKills }
    @available(*, deprecated, renamed: "excludesEarly")
    public static var hungUnasked: Self { .excludesEarly }
    @available(*, deprecated, renamed: "lifeIsNoVeto")
    public static var minorityDecides: Self { .lifeIsNoVeto }
    @available(*, deprecated, renamed: "excludesLate")
    public static var neverAsked: Self { .excludesLate }
    @available(*, deprecated, renamed: "doubtNeverKills")
    public static var openIsForEver: Self { .doubtNeverKills }
    @available(*, deprecated, renamed: "excludesEarly")
    public static var silenceWhileStanding: Self { .excludesEarly }
    @available(*, deprecated, renamed: "excludesLate")
    public static var sparedForEver: Self { .excludesLate }
}
