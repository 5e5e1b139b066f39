import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Simulator
import TestSupport
import Testing

/// Invariant 39: what clients can do with a node's routes, beside Apache's rule.
struct ApacheComparisonTests {
    /// The run of `hearsay simulate --seed N --mode MODE`.
    private func options(_ mode: GossipMode, seed: UInt64) -> SimulationOptions {
        var cluster = ClusterOptions(seed: seed)
        cluster.mode = mode
        cluster.drawWorld()
        return SimulationOptions(cluster: cluster)
    }

    @Test(
        arguments: [
            // A broker that peers keep changes its topics.
            (17, .protect),
            // A topic's last writable broker is excluded.
            (6, .protect),
            // A broker is killed after a rolling restart of the nodes.
            (173, .protect),
            // A broker is killed after an election that a peer has missed.
            (153, .replicate),
            // A slave registers while its read-only master is learned.
            (32, .protect),
            // A broker pauses just beyond its short timeout.
            (652, .off),
            // An old registration arrives after a later one.
            (3231, .observe),
            // Lost frames delay the update of a learned broker, and then the node is cut off.
            (18_601_324, .replicate),
        ] as [(UInt64, GossipMode)])
    func holds(seed: UInt64, mode: GossipMode) {
        #expect(Simulation(options(mode, seed: seed)).run().violation == nil)
    }

    /// A row that no run needs would only hide faults.
    @Test func everyIntendedDifferenceOccurs() {
        let runs = [99, 173, 831, 9_200_256].map { options(.protect, seed: $0) } + [options(.observe, seed: 3209)]
        let results = runs.map { Simulation($0).run() }
        #expect(results.compactMap(\.violation) == [])
        #expect(Set(IntendedDifference.allCases).subtracting(results.flatMap(\.differences)) == [])
    }

    /// The cells of the table below a heading of docs/internals/failure-detection.md.
    private func table(below heading: String) throws -> [[String]] {
        let page = try #require(text(of: Repository.path("docs/internals/failure-detection.md")))
        let section = page.split(separator: "\n").drop { $0 != heading }.dropFirst().prefix { !$0.hasPrefix("#") }
        return section.filter { $0.hasPrefix("| `") }.map { $0.split(separator: "|").map(String.init) }
    }

    @Test func theManualHasEachRowWithItsBound() throws {
        let rows = try table(below: "## Differences from Apache's rule")
        #expect(rows.map { $0[0] } == IntendedDifference.allCases.map { " `\($0.rawValue)` " })
        for (row, difference) in zip(rows, IntendedDifference.allCases) {
            let bound = difference.bound(ClusterOptions(seed: 1), timeout: .seconds(999)).components.seconds
            let beginning = bound == 0 ? " when " : bound == 999 ? " T after " : " \(bound) s after "
            #expect(row[2].hasPrefix(beginning), "\(difference)")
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
