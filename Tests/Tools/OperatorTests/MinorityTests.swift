import Basics
import GossipCore
import NodeReport
import Remoting
import Simulator
import TestTraits
import Testing

@testable import ClusterView

/// A node speaks for the cluster only while most nodes report to it.
@Suite(.slow) struct MinorityTests {
    private static let span: Int64 = 60_000_000_000
    private static let fromPeers: [Fault] = [1, 2].map { .partition(.node(0), .node($0), for: span) }

    @Test(
        arguments: [
            ([.isolate(.node(0), for: span)], ["give no answer here", "broker-1 does not answer ns-1"], false),
            (
                fromPeers + [.partition(.node(0), .broker(0), for: span)],
                ["is excluded from routes: no answer here for", "broker-1 does not answer ns-1"], false
            ),
            ([.isolate(.broker(0), for: span)], ["is excluded from routes: no node has had an answer"], true),
        ] as [([Fault], [String], Bool)])
    func theHistoryClaimsOnlyWhatTheNodeKnows(faults: [Fault], expected: [String], speaksForAll: Bool) throws {
        let day = Day(.protect, polling: ["only-broker-1"])
        for fault in faults { day.now(fault) }
        day.pass(seconds: 62)
        let answer = day.ask([RemotingCommand(request: RequestCode.getHistory)], at: 0)[0]
        let texts = try #require(answer.document(NodeHistory.self)).events.map(\.text)
        for words in expected { #expect(texts.contains { $0.contains(words) }, "\(words): \(texts)") }
        #expect(texts.contains { $0.contains("no node") || $0.contains("all nodes") } == speaksForAll, "\(texts)")
    }
}
