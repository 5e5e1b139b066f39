import Basics
import Foundation
import GossipCore
import NameServerCore
import NodeReport
import TestSupport
import Testing

@testable import ClusterPage
@testable import ClusterView

/// Every event, and every cause of a missing route, has a Chinese sentence with all its names and numbers.
@Suite struct EventSentenceTests {
    private func texts(_ name: String) throws -> [String: String] {
        try JSONMeaning(try #require(PageAssets.texts[name])).members.compactMapValues(\.text)
    }

    /// An enum with values cannot list its cases, so they are read from its source.
    private func source(_ path: String) throws -> String {
        let file = URL(fileURLWithPath: #filePath).appendingPathComponent("../../../../Sources/\(path)").standardized
        return try String(contentsOf: file, encoding: .utf8)
    }

    @Test func everyCaseHasASentenceWithAllItsValues() throws {
        var expected: [String: Set<Substring>] = [:]
        for match in try source("Protocol/Basics/EventFacts.swift").matches(of: /\n {4}case (\w+)(\([^)]*\))?/) {
            let name = String(match.1)
            let keys =
                ["diverged", "healed"].contains(name) ? DivergenceKind.allCases.map { "\(name).\($0.name)" } : [name]
            for key in keys { expected[key] = Set((match.2 ?? "").matches(of: /(\w+):/).map(\.1)) }
        }
        let texts = try texts("events.zh-CN").filter { !$0.key.hasPrefix("several.") && !$0.key.hasPrefix("kind.") }
        #expect(Set(texts.keys).symmetricDifference(expected.keys) == [])
        for (key, text) in texts {
            #expect(
                Set(text.matches(of: /\{(\w+)\}/).map(\.1)).subtracting(["broker", "subject", "peer"]) == expected[key],
                "\(key)")
            #expect(text.unicodeScalars.contains { 0x4E00...0x9FFF ~= $0.value } && !text.contains("主题"), "\(key)")
        }
    }

    @Test func everyLineAboutSeveralBrokersHasASentence() throws {
        let heartbeats = [EventKind.heartbeatsStopped, .heartbeatsResumed].map(\.rawValue)
        let kinds = TableEvent.Kind.allCases.map(\.rawValue) + GossipEvent.Kind.allCases.map(\.rawValue) + heartbeats
        let merged = kinds.filter { kind in
            let events = ["a", "b"].map {
                NodeEvent(wallMillis: 1, kind: EventKind(rawValue: kind), broker: $0, text: $0, cause: .content)
            }
            return ClusterHistory([("ns-1", events)]).groups.count == 1
        }
        let keys =
            merged.map { "several.\($0)" }
            + (heartbeats + ["problemBegan", "problemEnded", "problemClosed"]).map { "kind.\($0)" }
        #expect(merged.contains("expired"))
        #expect(Set(keys).subtracting(try texts("events.zh-CN").keys) == [])
    }

    @Test func everyObstacleHasAText() throws {
        let keys = Set(try texts("zh-CN").keys.filter { $0.hasPrefix("obstacle.") })
        #expect(Set(SendObstacle.allCases.map { "obstacle.\($0.rawValue)" }) == keys)
    }

    @Test func factsBecomeNamedParameters() {
        let table: [(EventFacts, [String: String])] = [
            (.stopped, ["sentence": "stopped"]), (.moreKeys(count: 1), ["sentence": "moreKeys", "count": "1"]),
            (.unregistered, ["sentence": "unregistered"]),
            (
                .excluded(silentMillis: 5, isHung: true),
                ["sentence": "excluded", "silentMillis": "5", "isHung": "true"]
            ),
            (.drained(group: "a", isForced: false, origin: "n"), ["sentence": "drained", "group": "a", "origin": "n"]),
        ]
        for (facts, parameters) in table { #expect(facts.parameters == parameters) }
    }

    @Test func durationsAreSeconds() {
        #expect(
            [0, 5, 250, 1_500, 3_000, 120_004].map(secondsText) == [
                "0 s", "0.005 s", "0.25 s", "1.5 s", "3 s", "120 s",
            ])
    }
}
