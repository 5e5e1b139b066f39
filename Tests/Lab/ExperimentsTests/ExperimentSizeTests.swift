import Foundation
import TestSupport
import Testing

@testable import Experiments

/// The limit of messages, and where the messages of an arm are after its end.
@Suite struct ExperimentSizeTests {
    private func text(_ clients: String, _ more: String) -> String {
        """
        name: big
        title: Many messages
        brokers: [{group: a}]
        topics: [{name: Orders}, {name: Other}]
        clients: {\(clients)}
        \(more)
        """
    }

    @Test(
        arguments: [
            ("producers: {rate: 1000}", "duration: 439s", true),
            ("producers: {rate: 1000}", "duration: 441s", false),
            ("producers: {rate: 2}, consumers: {}", "duration: 24h", true),
            // The members of a group share the messages. Every other consumer reads all those of its topic.
            ("producers: {rate: 100}, consumers: {client: java, group: g, count: 9}", "", true),
            ("producers: {rate: 100}, consumers: {count: 9}", "", false),
            ("producers: {rate: 100}, consumers: {count: 9, topic: Other}", "", true),
            ("consumers: {count: 32}", "duration: 24h\ntimings: {routePoll: 1s}", false),
            // Clients send for a whole heartbeat before time 0.
            ("producers: {rate: 1000}", "duration: 1s\ntimings: {heartbeat: 10m, expiry: 30m}", false),
        ] as [(String, String, Bool)])
    func aScenarioWithTooManyMessagesIsRefused(clients: String, more: String, fits: Bool) {
        let faults = ScenarioText.faults(text(clients, more))
        #expect(faults.count == (fits ? 0 : 1), "\(faults)")
        #expect(faults.allSatisfy { $0.hasPrefix("s.yaml:5: clients: ") && $0.contains("the limit is 500000") })
    }

    @Test func largeRunsTakeTurns() throws {
        let limits = try [1, 300, 700].map { try ScenarioText.read(text("producers: {rate: \($0)}", "")) }
        #expect(limits.map(\.parallelRunLimit) == [733, 2, 1])
    }

    @Test func aHistoryReturnsFromItsFileUnchanged() throws {
        let clients = "producers: {client: java, rate: 5}, consumers: [{client: java, group: g}, {}]"
        let more = "duration: 20s\narms: [protect]\nfaults: [{at: 5s, for: 5s, kill: a}]"
        let (scenario, directory) = (try ScenarioText.read(text(clients, more)), TemporaryDirectory())
        func openFiles() -> Int {
            WorkDirectory.names(in: "/proc/self/fd").count {
                (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/fd/\($0)"))?
                    .hasPrefix(directory.path) == true
            }
        }
        func run(in directory: String?) throws -> ExperimentResult {
            try Experiment(scenario: scenario, driver: SimulatedDriver(seed: 1), kind: .simulated, directory: directory)
                .run { _ in }
        }
        var result = try run(in: directory.path)
        #expect(openFiles() == 1 && WorkDirectory.names(in: directory.path) == [])
        // A directory that takes no file leaves the history in memory.
        #expect(try result == run(in: directory.file("missing")) && result.arms[0].history.count > 400)
        result.arms[0].keepOnlyNotes()
        #expect(openFiles() == 0)
    }
}
