import FoundationEssentials
import ProblemCatalogue
import Remoting
import Testing

@testable import ClusterView
@testable import NodeReport

/// What the tools make of the nodes' reports on views and zones, also beside nodes of earlier releases.
@Suite struct ViewAndZoneTests {
    private func answer<Content>(_ members: String) -> NodeAnswer<Content> {
        var command = RemotingCommand(request: 0, body: Array(#"{"uptimeMillis":1000,\#(members)}"#.utf8))
        command.code = ResponseCode.success
        return NodeAnswer("ns-1", .success(command))
    }

    private func effect(_ scopes: String?...) throws -> DrainEffect {
        let common = #""isKnown":true,"topicCount":3,"lastWritable":[],"ordered":[],"staticTopics":[]"#
        let answers: [NodeAnswer<NodeDrain>] = scopes.map {
            answer(common + ($0.map { #","lastWritableIn":[\#($0)]"# } ?? ""))
        }
        return DrainEffect(try answers.map { try #require($0.content) }, system: SystemTopics(of: nil))
    }

    @Test(arguments: [
        (false, ", and stays writable for them (--force drains them too):"), (true, ". Sends to them will fail:"),
    ]) func aDrainMergesTheTopicsOfEachViewAndZone(isForced: Bool, result: String) throws {
        let effect = try effect(
            #"{"view":"v","zone":"z","topics":["C"]},{"zone":"z","topics":["B","%RETRY%g"]}"#, nil,
            #"{"zone":"z","topics":["B","A"]}"#)
        let last = "it is the last writable broker of these topics\(result)"
        let expected = [
            "For clients in zone z, \(last)", "  A", "  B", "For clients of view v in zone z, \(last)", "  C",
        ]
        #expect(Array(effect.lines(broker: "a", isForced: isForced).dropFirst().dropLast()) == expected)
        #expect(effect.isLastWritable)
    }

    @Test func aViewWithOnlySystemTopicsIsNotListed() throws {
        let effect = try effect(nil, #"{"view":"v","topics":["%RETRY%g"]}"#)
        #expect(!effect.isLastWritable && effect.lastWritableIn == nil)
    }

    private static let causes: [(view: String?, members: String, expected: String)] = [
        (nil, #""state":"writable","obstacles":[]"#, "writable: it has a route with writable queues"),
        (
            nil, #""state":"writable","obstacles":[],"notWritableIn":[{"zone":"z","obstacles":["x","y"]}]"#,
            "writable: it has a route with writable queues; clients in zone z have none: x, y"
        ),
        (
            "v", #""view":"v","state":"notWritable","obstacles":["x"]"#,
            "notWritable: it has no writable queue in view v: x"
        ),
        // A node of an earlier release answers for its main port.
        (
            "v", #""state":"writable","obstacles":[]"#,
            "unknown: this release cannot explain view v; hearsay status lists brokers without an outer address"
        ),
        ("v", #""state":"deleted""#, "deleted: it was deleted"),
    ]

    @Test(arguments: causes) func aCauseNamesItsClients(view: String?, members: String, expected: String) {
        let causes = TopicCause.all([answer(members)], view: view, nearest: nil) { "\($0)" }
        #expect(causes.map { "\($0.cause): \($0.text)" } == [expected])
    }

    @Test func changedIDsAtAnyNodeAreAProblem() throws {
        let readings = try ["", #","changedIDs":["b"]"#, #","changedIDs":["a","b"]"#].enumerated().map { index, more in
            let json = #"{"name":"v","port":1,"rules":"","unmapped":[],"clashes":[]\#(more)}"#
            var reading = ours(index + 1, [])
            let view = try JSONDecoder().decode(NodeStatus.View.self, from: Data(json.utf8))
            reading.status?.openFindings = FindingList(items: view.faults)
            return reading
        }
        #expect(ClusterJudgement(ClusterModel(cluster: "", readings: [readings[0]])).merged.isEmpty)
        let findings = ClusterJudgement(ClusterModel(cluster: "", readings: readings)).merged
        #expect(findings.map(\.text) == ["view v maps a and b by broker id, but the ids have changed"])
        #expect(findings.allSatisfy { $0.kind == .changedBrokerID && $0.severity == .critical })
    }
}
