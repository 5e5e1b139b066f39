import Basics
import TestSupport
import Testing

@testable import Experiments

/// What counts as served, missing and excused, on histories written by hand.
@Suite struct DetectionAccountTests {
    /// Times in seconds; broker 0 is the victim of everything here, node 1 the one that differs.
    private struct Row: Sendable, CustomTestStringConvertible {
        var testDescription: String
        var fault: DetectionFault
        var events: [HistoryEvent]
        var served: [Double] = []
        var missing: [Double] = []
        var unexcused = 0.0
    }

    private static func at(_ time: Double, _ kind: HistoryEvent.Kind) -> HistoryEvent { HistoryEvent(time: time, kind) }

    private static func sights(_ time: Double, _ nodes: [Int], _ sight: HistoryEvent.Sight) -> [HistoryEvent] {
        nodes.map { at(time, .sight(node: $0, broker: 0, sight)) }
    }

    private static let rows: [Row] = [
        Row(
            testDescription: "a dead broker is served until the last node has dropped it", fault: .killed,
            events: [at(20, .process(.broker(0), .down))] + sights(21, [0, 2], .absent) + sights(50, [1], .absent),
            served: [30]),
        Row(
            testDescription: "one that is never dropped is served to the end", fault: .killed,
            events: [at(20, .process(.broker(0), .down))], served: [80]),
        Row(
            testDescription: "one that was dropped at the same moment was not served", fault: .killed,
            events: [at(20, .process(.broker(0), .down))] + sights(20, [0, 1, 2], .absent), served: [0]),
        Row(
            testDescription: "a node that is down serves nobody", fault: .nodeAndBroker,
            events: [at(20, .process(.broker(0), .down)), at(20, .process(.node(1), .down))]
                + sights(40, [0, 2], .absent), served: [20]),
        Row(
            testDescription: "a process that never goes on is dead", fault: .hung,
            events: [at(20, .process(.broker(0), .paused))] + sights(60, [0, 1, 2], .absent), served: [40]),
        Row(
            testDescription: "one that goes on lives, and may not be missing for a silence of 25 s",
            fault: .machinePause,
            events: [at(20, .process(.broker(0), .paused))] + sights(30, [1], .absent)
                + [at(45, .process(.broker(0), .up))] + sights(50, [1], .registered), missing: [20], unexcused: 20),
        Row(
            testDescription: "missing at any node counts once", fault: .cutFromOne20,
            events: sights(30, [0, 1], .absent) + sights(40, [0], .registered) + sights(45, [1], .registered),
            missing: [15], unexcused: 15),
        Row(
            testDescription: "a silence excuses from 35 s on, and 3 s after it", fault: .cutFromAll40,
            events: [at(20, .faultBegan(0))] + sights(50, [0, 1, 2], .absent) + [at(60, .faultEnded(0))]
                + sights(65, [0, 1, 2], .registered), missing: [15], unexcused: 15 - 8),
        Row(
            testDescription: "who is cut from one node only is heard by the others", fault: .cutFromOne40,
            events: [at(20, .faultBegan(0))] + sights(56, [1], .absent) + [at(60, .faultEnded(0))]
                + sights(62, [1], .registered), missing: [6], unexcused: 6),
        Row(
            testDescription: "a broker that starts has 3 s to be known", fault: .brokerRestarts,
            events: [at(20, .process(.broker(0), .down))] + sights(20.5, [0, 1, 2], .absent)
                + [at(25, .process(.broker(0), .up))] + sights(30, [0, 1, 2], .registered),
            served: [0.5], missing: [2], unexcused: 2),
        Row(
            testDescription: "what was before time 0 is how all began", fault: .killed,
            events: [
                at(-40, .process(.broker(0), .up)), at(-5, .process(.broker(3), .down)),
                at(-2, .process(.broker(3), .up)),
            ]
        ),
    ]

    @Test(arguments: rows) private func itIsCountedAsItWas(row: Row) {
        var setting = DetectionSetting()
        setting.seed = 7
        let scenario = row.fault.scenario(setting, run: 1)
        var account = DetectionAccount(scenario)
        for event in row.events { account.take(event) }
        account.take(HistoryEvent(time: 100, .ended))
        var record = Self.emptyRecord(row.fault)
        account.finish(&record)
        #expect(record.served == row.served)
        #expect(record.missing == row.missing)
        #expect(record.unexcused == row.unexcused)
    }

    private static func emptyRecord(_ fault: DetectionFault) -> DetectionRecord {
        DetectionRecord(
            driver: .simulated, mode: .off, timeout: 120, heartbeat: 30, fault: fault, run: 1, seed: 1, served: [],
            missing: [], unexcused: 0)
    }

    @Test func sendsCountForTwoMinutesAfterADeath() {
        func send(_ time: Double, _ broker: Int?, _ attempts: Int) -> HistoryEvent {
            HistoryEvent(time: time, .send(client: 0, .init(broker: broker, attempts: attempts, latencyMillis: 1)))
        }
        var account = DetectionAccount(DetectionFault.powerLoss.scenario(DetectionSetting(), run: 1))
        for event in [
            send(10, nil, 3), HistoryEvent(time: 20, .process(.broker(0), .down)), send(21, 2, 2), send(22, 2, 1),
            send(23, nil, 3), send(139, 2, 2), send(141, 2, 2),
        ] { account.take(event) }
        var record = Self.emptyRecord(.powerLoss)
        account.finish(&record)
        #expect(record.sendsFailed == 1 && record.sendsRepeated == 2)
    }

    // MARK: Scenarios and summaries

    /// The same number is the same run in every mode; another one is another moment.
    @Test(arguments: DetectionFault.allCases) func runsAreDrawnFromSeedAndNumber(fault: DetectionFault) {
        let setting = DetectionSetting()
        let runs = (1...20).map { fault.scenario(setting, run: $0) }
        #expect(runs[4] == fault.scenario(setting, run: 5))
        let starts = Set(runs.map { $0.faults[0].start })
        #expect(starts.count == 20)
        #expect(starts.allSatisfy { $0 >= .seconds(10) && $0 < .seconds(40) })
        for scenario in runs {
            #expect(!scenario.faults.isEmpty && scenario.faults.allSatisfy { ($0.end ?? $0.start) < scenario.duration })
            let times = scenario.faults.map(\.start)
            #expect(times == times.sorted())
        }
    }

    @Test func theManualSaysWhatEachFaultIs() throws {
        let manual = try #require(text(of: Repository.path("docs/lab/experiments.md")))
        for fault in DetectionFault.allCases {
            #expect(manual.contains("`\(fault.rawValue)`"), "\(fault) is not in the table")
        }
    }

    @Test func aSummaryHasTheMedianAndNearestRanks() throws {
        let records = (1...20).map { number in
            var record = Self.emptyRecord(.killed)
            record.run = number
            record.served = [Double(21 - number)]
            if number > 18 { (record.missing, record.unexcused) = ([Double(number), 1], 2) }
            return record
        }
        let summary = try #require(DetectionSummary.of(records + [Self.emptyRecord(.hung)]).first)
        #expect(summary.fault == .killed && summary.runs == 20)
        #expect([summary.servedMedian, summary.servedP95, summary.servedWorst] == [10.5, 19, 20])
        #expect(summary.runsWithMissing == 2 && summary.missingWorst == 20 && summary.missingSum == 41)
        #expect(summary.missingUnexcused == 4 && summary.sendsFailed == nil)
    }
}
