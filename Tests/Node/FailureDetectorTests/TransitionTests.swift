import Basics
import FailureDetector
import Foundation
import Testing

/// Plays each row of transitions.txt.
@Suite struct TransitionTests {
    struct Row: Sendable, CustomTestStringConvertible {
        var policy: DetectorPolicy
        var from: BrokerState
        var events: [String]
        var to: BrokerState

        var testDescription: String { "\(policy), \(from): \(events.joined(separator: ", "))" }
    }

    static let rows: [Row] = {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "transitions.txt")
        // Without rows, `everyStateIsReached` fails.
        guard let text = try? String(contentsOf: file, encoding: .utf8) else { return [] }
        let lines: [String] = text.components(separatedBy: "\n").filter { !$0.isEmpty && !$0.hasPrefix("#") }
        return lines.flatMap { (line: String) -> [Row] in
            let cells = line.components(separatedBy: "|").map { $0.trimmingCharacters(in: .whitespaces) }
            return cells[0].components(separatedBy: ", ").map { mode in
                Row(
                    policy: DetectorPolicy.allCases.first { "\($0)" == mode }!, from: BrokerState(rawValue: cells[1])!,
                    events: cells[2].components(separatedBy: ", "), to: BrokerState(rawValue: cells[3])!)
            }
        }
    }()

    private static let ways: [BrokerState: [String]] = [
        .alive: [], .suspect: ["10 s"], .unreachable: ["34 s"], .inDoubt: ["close"],
    ]

    @Test func everyStateIsReached() { #expect(Set(Self.rows.map(\.to)) == Set(BrokerState.allCases)) }

    @Test(arguments: rows) func holds(_ row: Row) throws {
        let bench = Bench(row.policy)
        bench.wait(.milliseconds(100))
        bench.answer()
        for event in try #require(Self.ways[row.from]) { try play(event, on: bench) }
        #expect(bench.state == row.from)
        for event in row.events { try play(event, on: bench) }
        #expect(bench.state == row.to)
    }

    private func play(_ event: String, on bench: Bench) throws {
        func seconds() throws -> Duration {
            .seconds(try #require(event.split(separator: " ").compactMap { Double($0) }.first))
        }
        switch event {
        case "heartbeat": bench.heartbeat()
        case "answer": bench.answer()
        case "accept": bench.accept()
        case "refusal": bench.end(.refused)
        case "close": bench.send(.disconnected)
        case "probe close": bench.end(.closed)
        case "reuse": bench.send(.addressReused)
        case "peer sign": bench.send(.peer(.sign(bench.now, portAnswer: nil)))
        case "peer close": bench.send(.peer(.doubt(.closed)))
        case "peer refusal": bench.send(.peer(.doubt(.refused)))
        case "peer heartbeat": bench.send(.peer(.heartbeat(bench.now)))
        case "peer answer": bench.send(.peer(.sign(bench.now, portAnswer: bench.now)))
        case "older peer answer": bench.send(.peer(.sign(bench.now + .milliseconds(-1), portAnswer: nil)))
        case _ where event.hasPrefix("pause of"): bench.pause(try seconds())
        case _ where event.hasPrefix("answers for"): bench.wait(try seconds()) { bench.answer() }
        case _ where event.hasPrefix("refusals for"): bench.wait(try seconds()) { bench.end(.refused) }
        default: bench.wait(try seconds())
        }
    }
}
