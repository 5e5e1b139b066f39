import Testing

@testable import ClusterView

@Suite struct KeptBrokersTests {
    private static let heard = ReplicaSight.heard(milliseconds: 1_000, timeout: 120_000)
    private static let learned = ReplicaSight.learned(milliseconds: 1_000, origin: "ns-1", isProvisional: false)
    private static func kept(_ seconds: Int64) -> ReplicaSight {
        .protected(milliseconds: seconds * 1_000, timeout: 120_000, held: nil)
    }

    /// The sights of the replicas 0, 1, ... of broker-a, and the sentences with the words between them left out.
    static let cases: [(sights: [[ReplicaSight]], sentences: [String])] = [
        ([[heard, .missing, .unknown], [heard, .listed, .aside(milliseconds: 1, timeout: 2)]], []),
        ([[heard, kept(149), heard]], ["ns-2 still gives broker-a ... have removed it 29 s ago"]),
        ([[heard, kept(100), heard]], ["ns-2 still gives broker-a ... remove it within 20 s"]),
        ([[heard, heard, heard], [heard, learned, heard]], ["ns-2 still gives broker-a:1 ... not list it"]),
        ([[heard, kept(160), kept(149)]], ["ns-2 and ns-3 still give broker-a ... have removed it 29 s ago"]),
        (
            [[heard, kept(160), heard], [heard, kept(149), heard]],
            ["ns-2 still gives 2 brokers ... have removed them 29 s ago"]
        ),
        (
            [[heard, kept(149), kept(100)], [heard, learned, heard]],
            [
                "ns-2 still gives broker-a ... have removed it 29 s ago",
                "ns-3 still gives broker-a ... remove it within 20 s", "ns-2 still gives broker-a:1 ... not list it",
            ]
        ),
    ]

    @Test(arguments: cases) func eachSentenceHoldsForAllItsNodesAndBrokers(
        sights: [[ReplicaSight]], sentences: [String]
    ) {
        let rows = sights.enumerated().map {
            ClusterModel.BrokerRow(cluster: "C", name: "broker-a", id: Int64($0), address: "h:\($0)", sights: $1)
        }
        let expected = sentences.map { $0.replacing(" ... ", with: " to consumers; Apache's NameServer would ") }
        #expect(KeptBrokers.all(rows, nodes: ["ns-1", "ns-2", "ns-3"]).map(\.sentence) == expected)
    }
}
