#if PLANTED_BUGS
import Basics
import GossipCore
import NameServerNode
import Remoting
import Simulator
import TestTraits
import Testing

/// Every planted bug is caught by the invariant that is there for it, on the seed that first caught it or in a run
/// written down for it; without the bug the same run holds. So no invariant is dead.
struct MutantTests {
    struct Catch: Sendable, CustomTestStringConvertible {
        var bug: PlantedBug
        /// Of simulator.md.
        var invariant: Int
        var mode: GossipMode
        var seed: UInt64
        /// Of the drawn schedule, in seconds.
        var duration: Int
        /// A little after the violation, in seconds; nil: it shows after healing.
        var stopAt: Int?
        /// Instead of the drawn schedule.
        var script: (@Sendable (Simulation) -> Void)?

        init(
            _ bug: PlantedBug, _ invariant: Int, _ mode: GossipMode, _ seed: UInt64, _ duration: Int, _ stopAt: Int?
        ) {
            (self.bug, self.invariant, self.mode) = (bug, invariant, mode)
            (self.seed, self.duration, self.stopAt) = (seed, duration, stopAt)
        }

        init(
            _ bug: PlantedBug, _ invariant: Int, _ mode: GossipMode,
            written script: @escaping @Sendable (Simulation) -> Void,
            seed: UInt64 = 1, stopAt: Int
        ) {
            self.init(bug, invariant, mode, seed, stopAt, stopAt)
            self.script = script
        }

        var testDescription: String { bug.rawValue }

        var options: SimulationOptions {
            var cluster = ClusterOptions(seed: seed)
            (cluster.mode, cluster.clients) = (mode, 1)
            switch bug {
            // A few brokers are listed rather than sketched.
            case .decodeUnchecked: cluster.brokers = 60
            case .snapshotAtOnce:
                (cluster.nodes, cluster.brokers, cluster.topicsPerBroker, cluster.hasShadows) = (2, 100, 300, false)
            case .trustDuplicates: cluster.nodes = 4
            // Where all compare with all, 33 finds it first.
            case .divergenceForEver: (cluster.nodes, cluster.degree, cluster.nameServersPerBroker) = (4, 2, 4)
            // A broker that cannot be probed is never excluded, so its own timeout must end it.
            case .provisionalForEver: cluster.brokersListen = false
            // Without probes, modes off and observe answer byte for byte alike.
            case .observeHolds: cluster.traits = [.noProbes]
            // The shadow would show it first (39).
            case .forgetFloor, .learnedForEver: (cluster.brokersListen, cluster.hasShadows) = (false, false)
            // Request 106 would show the node what it lacks.
            case .emptyIsComplete: cluster.adjustNode = { options, _ in options.otherNodes = [] }
            // A node that remembers its brokers would be ready because they are back.
            case .handoverNeverEnds: cluster.adjustNode = { options, _ in options.remembersBrokers = false }
            case .zoneUntold: cluster.traits = [.zones]
            case .smallestUntold: cluster.traits = [.notifyMinBrokerIdChanged]
            case .gateStaysOpen: (cluster.traits, cluster.nomads) = ([.gateUnknownTopics], 1)
            case .oneWitness, .learnedOnOneWord:
                cluster.adjustNode = { options, _ in options.gossip?.settings.witnesses = 2 }
            case .usualTimeoutShown: (cluster.nomads, cluster.hasOwnTimeouts) = (1, true)
            case .permissionsUnapplied:
                cluster.adjustNode = { options, _ in options.gossip?.settings.replicatesPermissions = true }
            case .lastArrivalWins, .deletionsUndone:
                cluster.adjustNode = { options, _ in options.gossip?.settings.replicatesKeyValues = true }
            case .anyKeyFits: cluster.traits = [.strangers]
            case .timingsUntold: cluster.traits = [.mistakes]
            case .editsGiveWay: cluster.traits = [.tampering, .replicateKeyValues]
            case .oneBrokerMore: cluster.traits = [.refusals]
            case .returnUntold: cluster.traits = [.accounts]
            default: break
            }
            var options = SimulationOptions(cluster: cluster)
            options.duration = .seconds(duration)
            options.script = script
            options.checksAnswers = [32, 35, 37, 38].contains(invariant)
            options.stopAt = stopAt.map { .seconds($0) }
            return options
        }
    }

    static let catches: [Catch] = [
        // Ages
        Catch(.dropRoundTrip, 1, .protect, 29, 300, 158),
        Catch(.foreignClock, 1, .protect, 6, 300, 141),
        Catch(.noDriftWidening, 1, .protect, 6, 300, 141),
        Catch(.newestChargedToo, 2, .protect, 29, 300, 163),
        Catch(.relayHearsay, 7, .protect, 45, 300, 141),
        Catch(.adoptUnasked, 13, .protect, 90, 300, 280),
        Catch(.adoptTwice, 12, .protect, written: WrittenRuns.twoLives, seed: 2, stopAt: 94),
        Catch(.adoptBeforeContact, 13, .protect, 5, 300, 286),
        Catch(.ignorePeerStalls, 15, .protect, written: WrittenRuns.peerStandsStill, stopAt: 260),
        Catch(.ignoreOwnStalls, 15, .protect, 141, 300, 136),
        Catch(.agesStandStill, 14, .protect, 7, 300, 191),
        // Failure detection
        Catch(.excludesEarly, 29, .protect, written: WrittenRuns.brokerDies, stopAt: 110),
        Catch(.excludesLate, 30, .protect, written: WrittenRuns.brokerDies, stopAt: 110),
        Catch(.doubtNeverKills, 39, .protect, written: WrittenRuns.brokerIsKilled, stopAt: 90),
        Catch(.lifeIsNoVeto, 29, .protect, written: WrittenRuns.heardByOneNode, stopAt: 160),
        Catch(.asideForEver, 29, .protect, written: WrittenRuns.heardAgainElsewhere, stopAt: 140),
        Catch(.observePutsAside, 29, .observe, written: WrittenRuns.brokerDies, stopAt: 110),
        Catch(.noMassGuard, 31, .protect, written: WrittenRuns.manyDieTogether, stopAt: 160),
        // Departures
        Catch(.forgetFloor, 10, .replicate, written: WrittenRuns.closeAtOneNode, stopAt: 130),
        Catch(.forgetTombstones, 8, .protect, 1, 300, 240),
        Catch(.shortRetention, 8, .protect, 1, 600, 393),
        Catch(.flipTombstone, 9, .protect, written: WrittenRuns.unregistrationDuringLease, stopAt: 190),
        Catch(.noHeartbeatSlack, 8, .replicate, written: WrittenRuns.goodbyeOvertakesHeartbeat, stopAt: 160),
        Catch(.goodbyeReleasesNothing, 9, .protect, written: WrittenRuns.unregistrationDuringLease, stopAt: 190),
        Catch(.goodbyesUntold, 8, .protect, written: WrittenRuns.goodbyeToOneNode, stopAt: 125),
        Catch(.tombstonesForEver, 23, .protect, 2, 600, 491),
        // Warm-up
        Catch(.readyAtOnce, 11, .protect, 1, 300, 5),
        Catch(.snapshotWhileWarming, 11, .protect, 1, 300, 5),
        Catch(.answerWhileWarming, 11, .protect, 7, 300, 46),
        Catch(.provisionalForEver, 3, .protect, written: WrittenRuns.deadBrokerInSnapshot, stopAt: 200),
        Catch(.snapshotAtOnce, 27, .protect, written: WrittenRuns.largeSnapshot, stopAt: 69),
        Catch(.emptyIsComplete, 11, .protect, written: WrittenRuns.restartInTurn, stopAt: 75),
        Catch(.handoverRenews, 28, .protect, written: WrittenRuns.restartInTurn, stopAt: 75),
        Catch(.handoverNeverEnds, 11, .protect, written: WrittenRuns.nodeRestarts, stopAt: 155),
        Catch(.handoverSkips, 11, .protect, written: WrittenRuns.nodeRestarts, stopAt: 135),
        // Protection
        Catch(.observeHolds, 5, .observe, 10, 300, 258),
        Catch(.holdRefreshes, 6, .protect, 10, 300, 174),
        Catch(.oneWitness, 4, .protect, written: WrittenRuns.heardByOneNodeForLong, stopAt: 170),
        Catch(.scanForgetsHold, 19, .protect, 84, 300, 225),
        Catch(.closeIsDeath, 34, .protect, written: WrittenRuns.troubleAfterCalm, stopAt: 250),
        Catch(.refusalIsDeath, 39, .protect, written: WrittenRuns.rejectsBriefly, stopAt: 90),
        // Learning
        Catch(.learnedInDigest, 7, .protect, 5, 300, 287),
        Catch(.learnedAnswersQuery, 25, .protect, 5, 300, 287),
        Catch(.learnedBesideFirstHand, 20, .protect, 61, 300, 69),
        Catch(.learnedForEver, 3, .replicate, written: WrittenRuns.learnedBrokerDies, stopAt: 230),
        Catch(.slavesUnlearned, 34, .replicate, written: WrittenRuns.nodeHearsNobody, stopAt: 365),
        Catch(.learnedOnOneWord, 4, .replicate, written: WrittenRuns.witnessLosesBroker, stopAt: 245),
        Catch(.learnedOnce, 34, .replicate, written: WrittenRuns.nodeHearsNobody, stopAt: 130),
        Catch(.learnedInTurn, 34, .replicate, written: WrittenRuns.peersDiffer, stopAt: 180),
        // Comparing
        Catch(.sketchKeepsOld, 7, .protect, 1, 300, 109),
        Catch(.compareEquals, 17, .protect, 1, 300, 2),
        Catch(.decodeUnchecked, 16, .protect, written: WrittenRuns.twoNodesLackOthers, stopAt: 40),
        Catch(.residueInImage, 21, .protect, written: WrittenRuns.droppedTopic, stopAt: 280),
        Catch(.divergenceForEver, 18, .protect, 6, 300, nil),
        Catch(.permissionUntold, 33, .observe, written: WrittenRuns.permissionWipedAtOneNode, stopAt: 95),
        Catch(.zoneUntold, 21, .observe, written: { _ in }, stopAt: 140),
        Catch(.contentUntold, 33, .observe, written: WrittenRuns.changeIsMissed, stopAt: 95),
        // Operators' writes
        Catch(.replicateUnasked, 24, .replicate, 28, 300, 93),
        Catch(.lastArrivalWins, 24, .replicate, written: WrittenRuns.writesOnBothSides, stopAt: 110),
        Catch(.deletionsUndone, 24, .replicate, written: WrittenRuns.writesAtOneNode, stopAt: 90),
        Catch(.permissionsUnapplied, 24, .replicate, written: WrittenRuns.writesAtOneNode, stopAt: 90),
        Catch(.editsGiveWay, 24, .replicate, written: WrittenRuns.writtenThenEdited, stopAt: 70),
        // Links
        Catch(.anyKeyFits, 22, .observe, written: { $0.at(5, .oddity(.visit(.otherKey), node: 0)) }, stopAt: 10),
        Catch(.timingsUntold, 33, .observe, written: WrittenRuns.otherTimings, stopAt: 90),
        Catch(.lateDigestCounts, 22, .protect, 16, 300, 26),
        Catch(.oldLinkSpeaks, 12, .protect, written: WrittenRuns.twoLives, stopAt: 75),
        Catch(.deadLinkKept, 36, .observe, written: WrittenRuns.linkGoesDead, stopAt: 130),
        Catch(.trustDuplicates, 12, .protect, written: WrittenRuns.twoOfOneName, stopAt: 100),
        // Answers
        Catch(.wrongQueueCount, 32, .off, 1, 300, 20),
        Catch(.missingSlave, 32, .off, 1, 300, 20),
        Catch(.stalePermission, 32, .off, written: WrittenRuns.permissionWiped, stopAt: 130),
        Catch(.staleOrder, 32, .off, written: WrittenRuns.orderChanges, stopAt: 110),
        Catch(.foreignTopics, 32, .off, 1, 300, 37),
        Catch(.changesMissed, 32, .off, written: WrittenRuns.permissionWiped, stopAt: 260),
        Catch(.usualTimeoutShown, 32, .off, 1, 300, 300),
        Catch(.smallestUntold, 32, .off, written: WrittenRuns.masterRestarts, stopAt: 40),
        Catch(.gateStaysOpen, 32, .protect, written: { _ in }, stopAt: 35),
        Catch(.asideStaysInRoute, 35, .protect, written: WrittenRuns.brokerDies, stopAt: 125),
        Catch(.learnedTopicsUnlisted, 35, .replicate, written: WrittenRuns.nodeHearsNobody, stopAt: 90),
        Catch(.masterUntold, 32, .off, 1, 300, 10),
        Catch(.oneBrokerMore, 37, .off, written: { _ in }, stopAt: 300),
        Catch(.returnUntold, 38, .protect, written: WrittenRuns.heardAgainElsewhere, stopAt: 140),
    ]

    @Test func noneIsMissing() {
        // No invariant catches these. They have tests of their own: below, and in GossipBacklogTests.
        let others: [PlantedBug] = [.lastRouteExcluded, .doubtsUnreported, .ignoreBacklog]
        #expect(Set(Self.catches.map(\.bug) + others) == Set(PlantedBug.allCases))
    }

    /// Whether node 1 names broker 1, at a true time, in the route of a topic. By default only that broker has it.
    private func isRouted(
        at time: Double, with bug: PlantedBug?, topic: String = "only-broker-1",
        _ script: @escaping (Simulation) -> Void
    ) -> Bool? {
        var options = Catch(.doubtsUnreported, 0, .protect, 1, 200, Int(time) + 1).options
        var isRouted: Bool?
        options.script = { run in
            script(run)
            let request = RemotingCommand(request: RequestCode.getRouteInfoByTopic, fields: ["topic": topic])
            run.at(time) { [unowned run] in
                run.cluster.administrator.send(request, to: 0) { result in
                    isRouted = (try? result.get()).map {
                        String(decoding: $0.body, as: UTF8.self).contains("10.1.0.1:")
                    }
                }
            }
        }
        _ = PlantedBug.$active.withValue(bug) { Simulation(options).run() }
        return isRouted
    }

    @Test(.slow) func anExcludedBrokerStaysInTheRouteOfItsOwnTopic() {
        #expect(isRouted(at: 110, with: nil, WrittenRuns.brokerDies) == true)
        #expect(isRouted(at: 110, with: .lastRouteExcluded, WrittenRuns.brokerDies) == false)
    }

    @Test(.slow) func aNodeThatIsCutOffLearnsOfAKillFromItsPeers() {
        #expect(isRouted(at: 82, with: nil, topic: "topic-0", WrittenRuns.brokerIsKilledDuringCut) == false)
        #expect(
            isRouted(at: 82, with: .doubtsUnreported, topic: "topic-0", WrittenRuns.brokerIsKilledDuringCut) == true)
    }

    /// The run of `hearsay simulate --seed 11 --mode protect`.
    @Test(.slow) func aDrawnFirewallCatchesARefusalThatRemovesABroker() {
        var cluster = ClusterOptions(seed: 11)
        (cluster.nodes, cluster.clients, cluster.mode) = (3, 2, .protect)
        cluster.drawWorld()
        var options = SimulationOptions(cluster: cluster)
        options.stopAt = .seconds(315)
        #expect(PlantedBug.$active.withValue(.refusalIsDeath) { Simulation(options).run().violation }?.number == 39)
        #expect(Simulation(options).run().violation == nil)
    }

    @Test(.slow, arguments: catches)
    func isCaught(_ row: Catch) {
        let caught = PlantedBug.$active.withValue(row.bug) { Simulation(row.options).run().violation }
        #expect(caught?.number == row.invariant, "\(row.bug): \(caught.map { "\($0)" } ?? "nothing found")")
        let clean = Simulation(row.options).run().violation
        #expect(clean == nil, "without \(row.bug): \(clean!)")
    }
}
#endif
