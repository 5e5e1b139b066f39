import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Simulator
import TestSupport
import TestTraits
import Testing

/// Invariant 39: what clients can do with a node's routes, beside Apache's rule.
struct ApacheComparisonTests {
    /// The run of `hearsay simulate --seed N --mode MODE`, as `drawPlainWorld` limits it.
    private func options(_ mode: GossipMode, seed: UInt64) -> SimulationOptions {
        var cluster = ClusterOptions(seed: seed)
        cluster.mode = mode
        cluster.drawPlainWorld()
        return SimulationOptions(cluster: cluster)
    }

    @Test(
        .slow,
        arguments: [
            // A broker that peers keep changes its topics.
            (17, .protect),
            // A topic's last writable broker is excluded.
            (6, .protect),
            // A broker is killed after a rolling restart of the nodes.
            (173, .protect),
            // A slave goes unread after a timeout.
            (3209, .observe),
            // A slave registers while its read-only master is learned.
            (32, .protect),
            // A broker pauses just beyond its short timeout.
            (652, .off),
            // An old registration arrives after a later one.
            (3231, .observe),
            // A node restarts during a partition, and knows of its peers only from DNS.
            (10, .protect),
            // Lost frames delay the update of a learned broker, and then the node is cut off.
            (18_601_324, .replicate),
        ] as [(UInt64, GossipMode)])
    func holds(seed: UInt64, mode: GossipMode) {
        #expect(Simulation(options(mode, seed: seed)).run().violation == nil)
    }

    /// Situations in which two rules meet, and which few seeds draw. Broker 2 has a slave.
    enum Meeting: CaseIterable {
        case handoverOfSuspectMaster, partitionOfTwoNodes, cutSiteWithoutProbes, orderWithAwaitedGroup
        case pauseAfterHandoverWithoutProbes, killsBehindFirewall
    }

    @Test(.slow, arguments: Meeting.allCases) func holds(in meeting: Meeting) {
        var cluster = ClusterOptions(seed: 1)
        (cluster.mode, cluster.nodes, cluster.brokers, cluster.clients) = (.protect, 2, 3, 0)
        let long: Int64 = 150_000_000_000
        let restart = (95.0, Fault.restart(node: 0, after: 0))
        var faults: [(Double, Fault)]
        switch meeting {
        case .handoverOfSuspectMaster:
            faults = (0..<2).map { (80, .partition(.broker(1), .node($0), for: long)) }
            faults.append(restart)
        case .partitionOfTwoNodes:
            faults = [Machine.node(1), .broker(0)].map { (80, .partition(.node(0), $0, for: long)) }
        case .cutSiteWithoutProbes:
            cluster.traits = [.noProbes]
            faults = [(80, .siteCut(node: 0, broker: 0, for: long))]
        case .pauseAfterHandoverWithoutProbes:
            cluster.traits = [.noProbes]
            let pause = Fault.pause(
                .node(0), .machine(clockRuns: false), for: 4_000_000_000, timersFirst: false, wallCatchesUp: false)
            faults = [(80, .siteCut(node: 0, broker: 0, for: long)), restart, (102, pause)]
        case .killsBehindFirewall:
            // The connection of broker 1 closes as idle while it waits for the timeouts of the others.
            faults = [(5, .kill(.broker(0), restartAfter: 7_000_000_000))]
            faults.append((75, .reject(node: nil, broker: nil, isMutual: true, for: 35_000_000_000)))
            faults += (0..<3).map { (109, .kill(.broker($0), restartAfter: nil)) }
        case .orderWithAwaitedGroup:
            (cluster.mode, cluster.nodes, cluster.traits) = (.off, 1, [.orderMessageEnable])
            faults = [(80, .command(.putKeyValue("topic-0", "broker-1:4;broker-2:4"), nodes: 1)), restart]
            faults.append((90, .powerLoss(.broker(1), restartAfter: nil)))
        }
        var options = SimulationOptions(cluster: cluster)
        options.stopAt = .seconds(230)
        options.script = { [faults] in for (time, fault) in faults { $0.at(time, fault) } }
        #expect(Simulation(options).run().violation == nil)
    }

    /// One of three masters fails at 80 s, and the run ends 70 s later, before Apache's timeout. In `protect`, all three nodes exclude
    /// it after 34 s. That helps producers and consumers if it is dead, and harms them if it is only cut from the nodes.
    @Test(.slow, arguments: [true, false]) func theLedgerCountsSeconds(isDead: Bool) {
        var cluster = ClusterOptions(seed: 1)
        (cluster.mode, cluster.nodes, cluster.brokers, cluster.clients) = (.protect, 3, 4, 0)
        let faults: [Fault] =
            isDead
            ? [.powerLoss(.broker(0), restartAfter: nil)]
            : (0..<3).map { .partition(.broker(0), .node($0), for: 150_000_000_000) }
        func sums(until seconds: Int) -> [Int] {
            let ledger = ledger(cluster, until: seconds, faults.map { (80, $0) })
            return [ledger.betterSeconds, ledger.worseSeconds(.unreachable)]
        }
        let added = zip(sums(until: 150), sums(until: 80)).map(-)
        #expect(abs(added[isDead ? 0 : 1] - 3 * 2 * 36) <= 12 && added[isDead ? 1 : 0] == 0, "\(added)")
    }

    private func ledger(_ cluster: ClusterOptions, until seconds: Int, _ faults: [(Double, Fault)] = []) -> HarmLedger {
        var options = SimulationOptions(cluster: cluster)
        options.stopAt = .seconds(seconds)
        options.script = { for (time, fault) in faults { $0.at(time, fault) } }
        let result = Simulation(options).run()
        #expect(result.violation == nil)
        return result.ledger
    }

    private func harm(_ ledger: HarmLedger) -> Int { IntendedDifference.allCases.map(ledger.worseSeconds).reduce(0, +) }

    /// Each node refuses TBW102 for its first 65 s, and the first broker registers within 3 s.
    @Test(.slow, arguments: [(2, 1), (3, 12)]) func aQuietStartCountsOnceForEachNode(nodes: Int, brokers: Int) {
        var cluster = ClusterOptions(seed: 1)
        (cluster.mode, cluster.nodes, cluster.brokers) = (.protect, nodes, brokers)
        cluster.traits = [.gateUnknownTopics, .views, .zones]
        let ledger = ledger(cluster, until: 80)
        #expect((nodes * 60...nodes * 66).contains(harm(ledger)) && ledger.betterSeconds == 0, "\(ledger)")
    }

    /// A node restarts at 100 s and waits 65 s for a killed master. It refuses TBW102, which has the queues of all other masters.
    /// One of those loses power at 135 s, and the refusal hides its queues, which Apache's rule still offers.
    @Test(.slow, arguments: [4, 12]) func aRefusalCountsOnceAndIsNoGain(brokers: Int) {
        var cluster = ClusterOptions(seed: 1)
        (cluster.nodes, cluster.brokers) = (1, brokers)
        let faults: [(Double, Fault)] = [
            (100, .kill(.node(0), restartAfter: 0)), (100, .kill(.broker(0), restartAfter: nil)),
            (135, .powerLoss(.broker(3), restartAfter: nil)),
        ]
        let (before, after) = (ledger(cluster, until: 135, faults), ledger(cluster, until: 155, faults))
        #expect((19...21).contains(harm(after) - harm(before)), "\(before), \(after)")
        #expect(after.betterSeconds == before.betterSeconds)
    }

    @Test(.slow) func aRejectionAtThePeersOnlyExcludesABroker() {
        var options = SimulationOptions(cluster: ClusterOptions(seed: 1))
        (options.cluster.mode, options.script, options.stopAt) = (
            .protect, WrittenRuns.rejectsAfterClose, .seconds(120)
        )
        let result = Simulation(options).run()
        #expect(result.violation == nil)
        #expect(result.differences.contains(.unreachable))
    }

    /// A row that no run needs would only hide faults.
    @Test(.slow) func everyIntendedDifferenceOccurs() {
        // This seed gives `restartedBroker` only with the traits that `drawPlainWorld` removes.
        var restart = ClusterOptions(seed: 127)
        restart.mode = .replicate
        restart.drawWorld()
        var runs = [99, 173, 831, 31_000_132].map { options(.protect, seed: $0) }
        runs += [options(.replicate, seed: 153), SimulationOptions(cluster: restart)]
        let results = runs.map { Simulation($0).run() }
        #expect(results.compactMap(\.violation) == [])
        #expect(Set(IntendedDifference.allCases).subtracting(results.flatMap(\.differences)) == [])
    }

    @Test func theListHasEachDifferenceWithItsBound() throws {
        let list = try #require(text(of: Repository.path("Tests/Verification/SimulatorTests/differences.txt")))
        let lines: [String] = list.split(separator: "\n").map { String($0) }
        let names = lines.filter { !$0.hasPrefix("#") && !$0.hasPrefix(" ") }
        let ends = lines.filter { $0.hasPrefix("  ends: ") }
        #expect(names == IntendedDifference.allCases.map(\.rawValue))
        #expect(ends.count == names.count)
        for (end, difference) in zip(ends, IntendedDifference.allCases) {
            let bound = difference.bound(ClusterOptions(seed: 1), timeout: .seconds(999)).components.seconds
            let beginning =
                bound == 0
                ? " when "
                : bound == 999 ? " T after " : bound > 999 ? " T + \(bound - 999) s after " : " \(bound) s after "
            #expect(end.hasPrefix("  ends:" + beginning), "\(difference)")
        }
    }

    /// A setting that makes the nodes, but not their shadows, worse in a way that the list of brokers does not show.
    struct Plant: Sendable, CustomTestStringConvertible {
        var testDescription: String
        var fault: Fault
        var complaint: String
        var adjust: @Sendable (inout NodeOptions) -> Void
    }

    @Test(arguments: [
        // A registration of one changed topic deletes all others.
        Plant(
            testDescription: "loses topics", fault: .topics(broker: 0, creates: true),
            complaint: "TBW102 at the main port has 0 writable queues of broker-1"
        ) { $0.properties.deleteTopicWithBrokerRegistration = true },
        Plant(testDescription: "refuses lookups", fault: .kill(.node(0), restartAfter: 0), complaint: "TBW102") {
            $0.properties.needWaitForService = true
        },
    ])
    func findsAWorseNode(plant: Plant) throws {
        var cluster = ClusterOptions(seed: 1)
        cluster.adjustNode = { options, isShadow in if !isShadow { plant.adjust(&options) } }
        var options = SimulationOptions(cluster: cluster)
        (options.stopAt, options.checksAnswers) = (.seconds(200), false)
        options.script = { $0.at(150, plant.fault) }
        let violation = try #require(Simulation(options).run().violation)
        #expect(violation.number == 39 && violation.text.contains(plant.complaint), "\(violation)")
    }
}
