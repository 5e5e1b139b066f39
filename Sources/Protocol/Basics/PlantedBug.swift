// Bugs that can be switched on in the code under test, to prove that the simulator's checks are alive: each must be
// caught within 1,000 seeds. They exist in debug builds only (`PLANTED_BUGS` in Package.swift); elsewhere `planted` is
// constant false and leaves no trace. At its place in the code each is one short expression.

/// A bug to be found.
public enum PlantedBug: String, CaseIterable, Sendable {
    // Ages
    /// A peer's age is not charged with the round trip.
    case dropRoundTrip
    /// A peer's clock is read as if it were our own, as whoever compares times of day does.
    case foreignClock
    /// Clocks count as exact.
    case noDriftWidening
    /// The newest an event can be is charged with the round trip, too.
    case newestChargedToo
    /// What peers said is reported as heard first-hand.
    case relayHearsay
    /// Ages are taken in that nothing asked for.
    case adoptUnasked
    /// One nonce takes in any number of answers.
    case adoptTwice
    /// Events from before the first contact with a peer's clock count.
    case adoptBeforeContact
    /// A peer's clock that stood still changes nothing.
    case ignorePeerStalls
    /// One's own clock that stood still changes nothing.
    case ignoreOwnStalls
    /// What waited while one stood still counts as heard when it is read.
    case ignoreBacklog
    /// What a peer said does not age while the peer is away.
    case agesStandStill

    // Silence
    /// A broker is put aside though a node hears it.
    case lifeIsNoVeto
    /// Who is put aside stays so, whoever hears it.
    case asideForEver
    /// Mode observe puts brokers aside.
    case observePutsAside
    /// However many fall silent at once, all are put aside.
    case noMassGuard
    /// A suspect broker is excluded.
    case excludesEarly
    /// A silent broker is excluded a few seconds too late.
    case excludesLate
    /// Exclusion leaves a topic without a route.
    case lastRouteExcluded
    /// A close or a refusal never ends a broker.
    case doubtNeverKills
    /// Closes and refusals are not reported to peers.
    case doubtsUnreported

    // Departures
    /// Evictions are not remembered.
    case forgetFloor
    /// Goodbyes are not remembered.
    case forgetTombstones
    /// Goodbyes are forgotten long before evidence has run out.
    case shortRetention
    /// Goodbyes are never forgotten.
    case tombstonesForEver
    /// Peers are not told of goodbyes.
    case goodbyesUntold
    /// Goodbyes beat what came after them.
    case flipTombstone
    /// A heartbeat that raced the goodbye brings its broker back.
    case noHeartbeatSlack
    /// A hold goes on after the goodbye that ended what it rests on.
    case goodbyeReleasesNothing

    // Warm-up
    /// Ready from the start.
    case readyAtOnce
    /// A node that is filling up serves as a source.
    case snapshotWhileWarming
    /// A node that is filling up gives evidence.
    case answerWhileWarming
    /// What only a snapshot vouches for stays.
    case provisionalForEver
    /// All parts of a snapshot are sent at once.
    case snapshotAtOnce
    /// A node that only learned, and one that knows as little, take each other for complete.
    case emptyIsComplete
    /// What is handed on from node to node is as good as new each time.
    case handoverRenews
    /// A handover leaves out every second broker.
    case handoverSkips
    /// A handover that is complete does not count.
    case handoverNeverEnds

    // Protection
    /// A hold moves the time stamp of the last heartbeat.
    case holdRefreshes
    /// One witness is enough, whatever is configured.
    case oneWitness
    /// A peer's heartbeat does not put off the expiry.
    case scanForgetsHold
    /// A broker whose connection closes is removed without being asked.
    case closeIsDeath
    /// A refused probe counts although the registration connection is open.
    case refusalIsDeath
    /// Mode observe puts removals off.
    case observeHolds

    // Learning
    /// What was learned enters the digest of what was heard.
    case learnedInDigest
    /// What was learned answers QUERY_DATA_VERSION.
    case learnedAnswersQuery
    /// What was learned stands beside what was heard, in the same place.
    case learnedBesideFirstHand
    /// What was learned stays when its evidence has run out.
    case learnedForEver
    /// Only masters are learned.
    case slavesUnlearned
    /// What was learned is not fetched again when it changes.
    case learnedOnce
    /// Where peers hold different registrations of a broker, each is learned in turn.
    case learnedInTurn
    /// What one peer vouches for stays learned, however many witnesses are configured.
    case learnedOnOneWord

    // Comparing
    /// A changed registration leaves its former item in the sketch.
    case sketchKeepsOld
    /// A sketch that did not decode counts as decoded.
    case decodeUnchecked
    /// Equal sets are reconciled all the same.
    case compareEquals
    /// Topics that a broker dropped stay in its image.
    case residueInImage
    /// Divergences never end.
    case divergenceForEver
    /// That a broker has registered other topics at a peer is not reported.
    case contentUntold
    /// That a permission was changed at one node only is not reported.
    case permissionUntold
    /// Peers are not told the zone of a broker.
    case zoneUntold

    // Operators' writes
    /// Writes are taken over whether or not `replicate:` says so.
    case replicateUnasked
    /// Of two writes the one that arrives last wins.
    case lastArrivalWins
    /// A deletion loses against the value that it deletes.
    case deletionsUndone
    /// A peer's change of a permission is noted, and not put into force.
    case permissionsUnapplied
    /// A value that was edited in the file gives way to the write that it replaced.
    case editsGiveWay

    // Links
    /// The digest of an answer that nothing asked for is believed.
    case lateDigestCounts
    /// A node with another key is let in.
    case anyKeyFits
    /// That a peer has other timings is not reported.
    case timingsUntold
    /// Frames of a link that a newer life has replaced are taken.
    case oldLinkSpeaks
    /// A copy of a node takes its place.
    case trustDuplicates
    /// A link over which nothing comes any more is never given up.
    case deadLinkKept

    // Answers
    /// Routes name one write queue too many.
    case wrongQueueCount
    /// Groups are shown without their slaves.
    case missingSlave
    /// A route that was asked for before shows the permission from before.
    case stalePermission
    /// Brokers are told the order of topics as it was.
    case staleOrder
    /// The topics of a cluster are those of all.
    case foreignTopics
    /// A new DataVersion does not count for topics that are there.
    case changesMissed
    /// Slaves are not told who their master is.
    case masterUntold
    /// The status shows the usual timeout for every broker.
    case usualTimeoutShown
    /// A replica with a smaller id than all others comes, and nobody is told.
    case smallestUntold
    /// A node that is not ready denies unknown topics, whatever `gateUnknownTopics` says.
    case gateStaysOpen
    /// A route that was asked for before still names who was put aside since.
    case asideStaysInRoute
    /// Topics that only learned brokers have are missing in the list of all.
    case learnedTopicsUnlisted
    /// One broker more than the limit is taken.
    case oneBrokerMore
    /// No event says that a broker which was put aside is back.
    case returnUntold

    #if PLANTED_BUGS
    /// The bug that this task runs with; nil = none. A task's own, as other tests run at the same time.
    @TaskLocal public static var active: PlantedBug?
    #endif
}

#if PLANTED_BUGS
/// Whether a bug is switched on.
public func planted(_ bug: PlantedBug) -> Bool { PlantedBug.active == bug }
#else
/// Never.
@inlinable @inline(__always) public func planted(_ bug: PlantedBug) -> Bool { false }
#endif
