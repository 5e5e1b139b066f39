import Testing

@testable import ClusterView

@Suite struct KeptBrokersTests {
    private static let heard = ReplicaSight.heard(milliseconds: 1_000, timeout: 120_000)
    private static let learned = ReplicaSight.learned(milliseconds: 1_000, origin: "ns-1", isProvisional: false)
    private static func kept(_ seconds: Int64) -> ReplicaSight {
        .protected(milliseconds: seconds * 1_000, timeout: 120_000, held: nil)
    }

    /// The sights of the replicas 0, 1, ... of broker-a, and the sentences with "..." for the words that all of them have.
    static let cases: [(sights: [[ReplicaSight]], sentences: [String])] = [
        ([[heard, .missing, .unknown], [heard, .listed, .aside(milliseconds: 1, timeout: 2)]], []),
        ([[heard, kept(149), heard]], ["broker-a is ... ns-2"]),
        ([[heard, heard, heard], [heard, learned, heard]], ["broker-a:1 is ... ns-2"]),
        ([[heard, kept(160), heard], [heard, kept(100), heard]], ["2 brokers are ... ns-2"]),
        (
            [[heard, kept(149), kept(100)], [heard, learned, heard]],
            ["broker-a is ... ns-2 and ns-3", "broker-a:1 is ... ns-2"]
        ),
    ]

    @Test(arguments: cases) func eachSentenceHoldsForAllItsNodesAndBrokers(
        sights: [[ReplicaSight]], sentences: [String]
    ) {
        let rows = sights.enumerated().map {
            ClusterModel.BrokerRow(cluster: "C", name: "broker-a", id: Int64($0), address: "h:\($0)", sights: $1)
        }
        let expected = sentences.map { $0.replacing("...", with: "kept in the routes of") + " by gossip" }
        #expect(KeptBrokers.all(rows, nodes: ["ns-1", "ns-2", "ns-3"]).map(\.sentence) == expected)
    }
}
