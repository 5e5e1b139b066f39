// Public names of earlier releases. The message of each declaration is its documentation.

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

@available(*, deprecated, message: "has no effect; scripts/mutants/planted plants bugs in a copy of the sources")
public enum PlantedBug: String, CaseIterable, Sendable {
    case dropRoundTrip, foreignClock, noDriftWidening, newestChargedToo, relayHearsay, adoptUnasked, adoptTwice
    case adoptBeforeContact, ignorePeerStalls, ignoreOwnStalls, ignoreBacklog, agesStandStill, lifeIsNoVeto
    case asideForEver, observePutsAside, noMassGuard, excludesEarly, excludesLate, lastRouteExcluded
    case doubtNeverKills, doubtsUnreported, forgetFloor, forgetTombstones, shortRetention, tombstonesForEver
    case goodbyesUntold, flipTombstone, noHeartbeatSlack, goodbyeReleasesNothing, readyAtOnce, snapshotWhileWarming
    case answerWhileWarming, provisionalForEver, snapshotAtOnce, emptyIsComplete, handoverRenews, handoverSkips
    case handoverNeverEnds, holdRefreshes, oneWitness, scanForgetsHold, closeIsDeath, refusalIsDeath, observeHolds
    case learnedInDigest, learnedAnswersQuery, learnedBesideFirstHand, learnedForEver, slavesUnlearned, learnedOnce
    case learnedInTurn, learnedOnOneWord, sketchKeepsOld, decodeUnchecked, compareEquals, residueInImage
    case divergenceForEver, contentUntold, permissionUntold, zoneUntold, replicateUnasked, lastArrivalWins
    case deletionsUndone, permissionsUnapplied, editsGiveWay, lateDigestCounts, anyKeyFits, timingsUntold
    case oldLinkSpeaks, trustDuplicates, deadLinkKept, wrongQueueCount, missingSlave, stalePermission, staleOrder
    case foreignTopics, changesMissed, masterUntold, usualTimeoutShown, smallestUntold, gateStaysOpen
    case asideStaysInRoute, learnedTopicsUnlisted, oneBrokerMore, returnUntold

    @TaskLocal public static var active: PlantedBug?
}

@available(*, deprecated, message: "has no effect; scripts/mutants/planted plants bugs in a copy of the sources")
public func planted(_ bug: PlantedBug) -> Bool { false }

// The rules that these bugs broke are gone. Each name stands for the bug with the most similar effect.
@available(*, deprecated)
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
