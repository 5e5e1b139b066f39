import Basics
import Foundation
import TestSupport
import Testing

@testable import Experiments

/// The lines of RocketMQ's Java clients, as they were recorded with RocketMQ 5.5.1 and Apache's NameServer.
@Suite struct RealClientTests {
    private let scenario: Scenario

    init() throws {
        scenario = try Scenario.load(path: "\(CommandTests.shipped)/consumer-group-cut.yaml")
            .running(on: .init(rocketMQ: "5.5.1", java: "17"), arms: nil)
    }

    /// In scenario time.
    private func recordedRun() throws -> [HistoryEvent] {
        let directory = TemporaryDirectory()
        try FileManager.default.copyItem(
            atPath: "\(SubstituteRocketMQ.jdk)/consumer-group-cut.jsonl.xz", toPath: directory.file("run.xz"))
        let xz = try NodeProcess(OptionalTool.xz.path(), arguments: ["-d", directory.file("run.xz")])
        try #require(try xz.waitForExit(within: .seconds(120)) == .exit(0))
        return try ClientLog(path: directory.file("run"), of: scenario).newEvents()
    }

    @Test(.needs(.xz)) func theRecordedRunGivesItsFigures() throws {
        let history = try recordedRun()
        let figures = ArmFigures.compute(history, of: scenario, arm: .apache)
        #expect(figures[.consumedTwice] == 361 && figures[.sendsFailed] == 0)
        #expect(figures[.longestWait]?.rounded() == 127)
        #expect(history.count { if case .send = $0.kind { $0.time >= 0 } else { false } } == 2_339)
    }

    /// The last producer's sends succeed from -37.6 s on, and the shares move until -32.6 s.
    @Test(.needs(.xz)) func theWarmUpEndsTenSecondsAfterTheLastChange() throws {
        var warmUp = ClientWarmUp(scenario)
        let ready = try recordedRun().first { event in
            let now = Instant.zero + .seconds(event.time + 100)
            warmUp.take(event.kind, at: now)
            return warmUp.awaited(at: now) == nil
        }
        #expect((-22.65)...(-22) ~= (try #require(ready).time))
    }

    @Test func aFailureOrAQueueWithoutOneOwnerDelaysTimeZero() {
        var scenario = scenario
        scenario.clients = [scenario.clients[0], scenario.clients[6], scenario.clients[7]]
        func send(_ broker: Int?) -> HistoryEvent.Kind {
            .send(client: 0, .init(broker: broker, attempts: 1, latencyMillis: 1))
        }
        func owns(_ client: Int, _ groups: String...) -> HistoryEvent.Kind {
            .owns(client: client, groups.flatMap { group in (0..<4).map { .init(group: group, id: $0) } })
        }
        let (producer, group) = (
            "producer-1 has sent for 10 s without a failure", "every queue of billing has had one owner for 10 s"
        )
        let steps: [(second: Int, event: HistoryEvent.Kind, awaited: String?)] = [
            (0, send(nil), "producer-1 has sent a message"), (1, send(0), producer),
            (11, send(0), "consumer-1 has joined billing"), (12, owns(1, "broker-a", "broker-b"), group),
            (13, owns(2, "broker-b"), group), (30, send(0), group), (31, owns(1), group), (50, send(0), group),
            (51, owns(1, "broker-a"), group), (60, send(0), group), (61, send(0), nil),
            (62, send(nil), "producer-1 has sent a message"), (63, send(0), producer), (72, send(0), producer),
            (73, send(0), nil),
        ]
        var warmUp = ClientWarmUp(scenario)
        for (second, event, awaited) in steps {
            warmUp.take(event, at: .zero + .seconds(second))
            #expect(warmUp.awaited(at: .zero + .seconds(second)) == awaited, "at \(second) s")
        }
    }

    @Test func theSeedDrawsFirstNodesAndSpreadsTheBrokers() {
        var (scenario, firsts) = (scenario, Set<[Int]>())
        (scenario.clients[0].nodes, scenario.clients[1].nodes) = (nil, [1, 2])
        for seed in 1...UInt64(50) {
            scenario.seed = seed
            firsts.insert([0, 1].map(scenario.firstNode))
            let phases = scenario.brokerPhases(seed: seed).map(\.inSeconds)
            #expect(abs(phases[0] - phases[1]) == 15 && phases[2] == phases[1] + 7.5, "two masters and a slave")
        }
        #expect(firsts == [[0, 1], [0, 2], [1, 1], [1, 2], [2, 1], [2, 2]])
    }

    @Test func linesAreReadWhenTheyAreComplete() throws {
        let sample = try #require(contents(of: "\(SubstituteRocketMQ.jdk)/sample.jsonl"))
        let directory = TemporaryDirectory()
        var scenario = scenario
        scenario.replicas.append(Scenario.Replica(group: "broker-a", id: 1))
        let log = ClientLog(path: directory.file("events"), of: scenario)
        #expect(try log.newEvents() == [])
        let file = try #require(FileHandle(forWritingAtPath: try directory.write("", to: "events")))
        var events: [HistoryEvent] = []
        for start in stride(from: 0, to: sample.count, by: 100) {
            try file.write(contentsOf: Data(sample[start..<min(start + 100, sample.count)]))
            events += try log.newEvents()
        }
        #expect(events.count == 11 && events[7].kind == .received(client: 8, total: 78))
        try file.write(contentsOf: Data(#"{"time": 1, "event": "received", "client": "x", "total": 1}\#n"#.utf8))
        #expect(throws: ExperimentError("\(directory.file("events")):12: unknown name \"x\"")) { try log.newEvents() }
    }
}
