import Basics
import Platform
import Remoting
import Simulator

/// The experimenter's machine: it watches, and does what operators do, over links on which nothing ever happens.
final class Experimenter {
    private(set) var observer: Observer!
    let calls: OperatorCalls
    private let platform: SimulatedPlatform
    private unowned let testbed: SimulatedTestbed
    private let interval: Duration
    private var routes: RouteWatch?
    private var contents: [ContentWatch] = []

    /// Looks this often between two scans, and never less often than every half second.
    private static let looksPerScan = 10
    private static let longestInterval = Duration.milliseconds(500)
    /// Looks this often when nobody is to hear what it sees.
    private static let idleInterval = Duration.seconds(5)

    /// - Parameter looksSeldom: it has only to find out when all are up and agree.
    init(_ testbed: SimulatedTestbed, host: Host, looksSeldom: Bool, seed: UInt64) {
        self.testbed = testbed
        platform = SimulatedPlatform(on: host, seed: seed)
        testbed.makeLinksIdeal(of: host)
        calls = OperatorCalls(
            platform: platform, name: { [unowned testbed] in testbed.name(of: $0) },
            refusal: { "code \($0.code) \($0.remark ?? "")" })
        interval =
            looksSeldom
            ? Self.idleInterval : min(testbed.scenario.timings.scan / Self.looksPerScan, Self.longestInterval)
        observer = Observer(
            testbed.nodes.map { node in
                SimulatedWatch(node, in: testbed.world, replicas: testbed.scenario.replicas, interval: interval) {
                    [unowned testbed] in testbed.tell($0)
                }
            })
        calls.onTrouble = { [unowned testbed] in testbed.tell(.note($0)) }
    }

    /// From now on also asks for what the scenario's faults change in the tables.
    func watchContents() {
        contents = ContentWatch.start(
            on: platform, scenario: testbed.scenario, nodes: testbed.nodes.map(\.address), interval: interval
        ) { [unowned testbed] in testbed.tell($0) }
    }

    /// From now on looks at nothing but routes.
    func watchRoutes(every interval: Duration) {
        observer.stop()
        routes = RouteWatch(
            platform: platform, scenario: testbed.scenario, nodes: testbed.nodes.map(\.address), interval: interval
        ) { [unowned testbed] in testbed.tell($0) }
    }
}
