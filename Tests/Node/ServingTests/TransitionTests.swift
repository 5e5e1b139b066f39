import Basics
import Foundation
import Serving
import Testing

/// Plays each row of transitions.txt, and checks the tables of phases and lookups in docs/internals/readiness.md.
@Suite struct TransitionTests {
    private static func table(_ header: String) -> [[String]] {
        let page = URL(filePath: #filePath).appending(path: "../../../../docs/internals/readiness.md").standardized
        let text = (try? String(contentsOf: page, encoding: .utf8)) ?? ""
        let lines = text.components(separatedBy: "\n").drop { !$0.hasPrefix(header) }.dropFirst(2).prefix {
            !$0.isEmpty
        }
        return lines.map {
            $0.replacing("`", with: "").split(separator: "|").map { $0.trimmingCharacters(in: .whitespaces) }
        }
    }

    static let rows: [[String]] = {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "transitions.txt")
        // Without rows, `everyPhaseIsReached` fails.
        let text = (try? String(contentsOf: file, encoding: .utf8)) ?? ""
        let lines: [String] = text.components(separatedBy: "\n").filter { !$0.isEmpty && !$0.hasPrefix("#") }
        return lines.map { (line: String) -> [String] in
            line.components(separatedBy: "|").map { $0.trimmingCharacters(in: .whitespaces) }
        }
    }()

    /// A node in mode protect that has reached the phase.
    private func node(in phase: ServingPhase, gate: ServingSettings.Gate = .whileBrokersAreMissing) throws -> Bench {
        let events =
            switch phase {
            case .copying: "start"
            case .asking: "no ready peer"
            case .awaiting: "no ready peer, answer a"
            case .warming: "no ready peer, no answer"
            case .serving: "master a, handover"
            case .empty: "no ready peer, answer a, 65 s"
            case .isolated: "master a, handover, cut off"
            case .stopping: "master a, handover, stop"
            }
        let bench = try Bench("protect", gate: gate).play(events)
        try #require(bench.state.phase == phase)
        return bench
    }

    @Test func everyPhaseIsReached() {
        #expect(Set(Self.rows.map { $0[3] }) == Set(ServingPhase.allCases.map(\.rawValue)))
    }

    @Test(arguments: rows) func holds(_ row: [String]) throws {
        for mode in row[0].components(separatedBy: ", ") {
            let stored = Set(row[1].components(separatedBy: ", ")).subtracting(["none"])
            #expect(try Bench(mode, stored: stored).play(row[2]).state.phase.rawValue == row[3], "\(mode)")
        }
    }

    @Test(arguments: ServingPhase.allCases) func reportsItsReason(_ phase: ServingPhase) throws {
        let row = try #require(Self.table("| phase | meaning |").first { $0[0] == phase.rawValue })
        let bench = try node(in: phase)
        let obstacles = bench.state.obstacles(serviceWait: .zero, now: bench.now)
        #expect(obstacles.map(\.reason.rawValue).joined() == row[2])
        #expect(obstacles.contains { $0.isProblem } == row[3].hasPrefix("problem"))
    }

    @Test(arguments: ServingPhase.allCases) func refusesOnlyWhatIsListed(_ phase: ServingPhase) throws {
        let lookups: [(String, [ServingState.Route])] = [
            ("orders", [.none]), ("TBW102", [.none, .found]),
            // A node without brokers has no route.
            ("orders", phase == .empty ? [] : [.lacksMaster]), ("orders", [.found]),
            ("DefaultHeartBeatSyncerTopic", ServingState.Route.allCases),
        ]
        let (rows, bench) = (Self.table("| lookup |"), try node(in: phase))
        try #require(rows.count == lookups.count)
        for (row, (topic, routes)) in zip(rows, lookups) {
            for route in routes { #expect(bench.refuses(topic, route) == row[1].contains(phase.rawValue), "\(row[0])") }
        }
    }

    @Test(arguments: ServingPhase.allCases) func followsAnExplicitGate(_ phase: ServingPhase) throws {
        #expect(try node(in: phase, gate: .never).refuses("orders", .none) == (phase == .copying))
        #expect(
            try node(in: phase, gate: .whileNotReady).refuses("orders", .none)
                == (phase != .serving && phase != .stopping))
    }

    @Test(arguments: [
        ("the last broker times out, 600 s", true), ("the last broker is killed", false),
        ("the last broker times out, slave b", false), ("the last broker times out, learn b", false),
        ("the last broker times out, master a, the last broker is killed", false),
    ])
    func aNodeThatHasLostItsBrokersRefusesAndStaysReady(events: String, refuses: Bool) throws {
        let bench = try node(in: .serving).play(events)
        #expect(bench.refuses("orders", .none) == refuses && bench.state.refusesNothing != refuses)
        #expect(!bench.refuses("DefaultHeartBeatSyncerTopic", .none))
        #expect(bench.state.obstacles(serviceWait: .zero, now: bench.now).isEmpty)
        #expect(try !node(in: .serving, gate: .never).play(events).refuses("orders", .none))
        #expect(try !Bench("observe").play("no answer, master a, 65 s, " + events).refuses("orders", .none))
    }

    @Test(arguments: [
        ("refused, 600 s", true), ("refused, 600 s, admitted, no answer, 600 s", true),
        ("refused, 600 s, admitted, peer connects, learn a, handover", false),
        ("refused, master a, no answer, 65 s", false),
        ("master a, handover, refused", false), ("master a, handover, refused, the last broker is killed", true),
    ])
    func aRefusedCopyDeniesNoTopicUntilItHasABroker(events: String, refuses: Bool) throws {
        #expect(try Bench("protect").play(events).refuses("orders", .none) == refuses)
        #expect(try !Bench("protect", gate: .never).play(events).refuses("orders", .none))
    }

    @Test func aShutdownChangesNoAnswer() throws {
        #expect(try node(in: .awaiting).play("stop").refuses("orders", .none))
    }

    @Test func gossipChangesNoAnswerInModeObserve() throws {
        let bench = try Bench("observe").play("no answer, peer has brokers, 65 s")
        #expect(bench.state.phase == .empty && !bench.refuses("orders", .none))
    }

    @Test func runsShorterThanTheStoreIntervalAddUp() throws {
        let bench = Bench("single", stored: ["a"])
        for _ in 0..<130 { try bench.play("0.5 s, restart") }
        #expect(bench.state.phase == .serving)
    }

    @Test(arguments: [("learn a, handover, 60 s", 0), ("no ready peer, answer a, 30 s, master a, 600 s", 1)])
    func aNodeThatGetsBrokersAsksAtMostOnce(events: String, count: Int) throws {
        #expect(try Bench("protect").play(events).effects.count { if case .ask = $0 { true } else { false } } == count)
    }

    @Test func onlyPeersShortenTheWaitForService() throws {
        for (bench, rest) in [(try node(in: .serving), nil), (try node(in: .warming), 45), (Bench("single"), 45)] {
            #expect(bench.state.serviceDelay(of: .seconds(45), now: bench.now) == rest.map { Duration.seconds($0) })
        }
    }

    @Test(arguments: ["off", "observe", "protect"]) func aNodeThatHasReachedNobodyGoesOnRefusing(mode: String) throws {
        let events = "no ready peer, no answer, 600 s"
        #expect(try Bench(mode, stored: ["a"]).play(events).refuses("orders", .none))
        #expect(try !Bench(mode, stored: ["a"], gate: .never).play(events).refuses("orders", .none))
        #expect(try !Bench(mode).play(events).refuses("orders", .none))
    }
}
