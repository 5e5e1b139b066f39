import Remoting
import RemotingTransport
import Testing

@testable import ClusterView
@testable import NodeReport

/// ns-1 has no clients. Each case changes the answer of ns-2 by the second, and the poll period is 30 s.
@Suite struct DrainWaitTests {
    private func play(leftOut: [String] = [], _ change: (Int, inout NodeDrain?) -> Void) -> (
        second: Int, isDone: Bool, lines: [String]
    ) {
        var wait = DrainWait(mark: "1", isReplicated: true, pollPeriod: .seconds(30), leftOut: leftOut)
        for second in 0..<200 {
            var answers = ["ns-1", "ns-2"].map { name in
                var answer = NodeAnswer<NodeDrain>(name, .failure(.timeout))
                answer.content = NodeDrain(
                    uptimeMillis: Int64(100 + second) * 1_000, isKnown: true, mark: "1", polling: 0, stale: 0,
                    topicCount: 1,
                    lastWritable: [], ordered: [], staticTopics: [], node: name)
                return answer
            }
            change(second, &answers[1].content)
            let progress = wait.take(answers, ownNames: ["ns-1", "ns-2"], at: .seconds(second))
            guard case .waiting = progress else { return (second, progress == .finished, wait.lines) }
        }
        return (.max, false, [])
    }

    private func poll(_ state: inout NodeDrain?, isStale: Bool) {
        state?.polling = 1
        state?.stale = isStale ? 1 : 0
    }

    @Test func withoutClientsItEndsAtOnce() {
        #expect(play { _, _ in } == (0, true, ["No client polls this broker's topics."]))
    }

    @Test func anyClientMayBeAProxyWhoseClientsNeedAnotherPeriod() {
        #expect(play { poll(&$1, isStale: $0 < 12) }.second == 42)
    }

    @Test func unknownClientsGetOnePeriod() {
        let results = [
            play(leftOut: ["ns-3"]) { _, _ in }, play { $1 = nil }, play { $1?.uptimeMillis = Int64($0) * 1_000 },
            play { $1?.isFull = true }, play { $1?.closedMillis = 5_000 }, play { $1?.node = "ns-3" },
        ]
        for result in results {
            #expect(result == (30, true, ["Unknown clients have had one poll period to fetch the new routes."]))
        }
    }

    @Test func aNodeStopsDuringTheWait() {
        #expect(play { if $0 < 10 { poll(&$1, isStale: true) } else { $1 = nil } }.second == 70)
    }

    @Test(arguments: [(3, 3, true), (99, 30, false)]) func everyNodeMustHaveTheMark(
        arrival: Int, end: Int, isDone: Bool
    ) {
        let result = play { if $0 < arrival { $1?.mark = nil } }
        #expect(result.second == end && result.isDone == isDone)
    }

    @Test func aRouteThatAProxyKeepsIsNamed() {
        #expect(play { $1?.keptByProxy = ["Reports"] }.lines.last == "  Reports")
    }
}
