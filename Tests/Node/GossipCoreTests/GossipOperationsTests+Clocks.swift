import Basics
import Testing

@testable import GossipCore

// A later command wins, although the wall clock of c is or was ahead.
extension GossipOperationsTests {
    enum History: CaseIterable {
        case sentToAll, repeatedAtOne, clockCorrected, relayed, duringHealedCut
    }

    private static let withoutC: Set = ["a>c", "c>a", "b>c", "c>b"]

    @Test(arguments: History.allCases, [("old", nil), (nil, "new"), ("old", "new")] as [(String?, String?)])
    func aLaterWriteWins(history: History, values: (first: String?, second: String?)) {
        for lead in [50, 3_600] {
            let cluster = cluster()
            let c = cluster["c"]
            c.wallError = .seconds(lead)
            if history == .relayed { cluster.cut = ["a>c", "c>a"] }
            if history == .duringHealedCut {
                cluster.cut = Self.withoutC
                cluster.run(.seconds(40))
            }
            for name in ["a", "b"] { cluster.put(values.first, at: "k", cluster[name]) }
            if history == .repeatedAtOne { cluster.run(.seconds(3)) }
            cluster.put(values.first, at: "k", c)
            if history == .duringHealedCut { cluster.cut = [] }
            if history == .clockCorrected { c.wallError = .zero }
            cluster.run(history == .duringHealedCut ? .seconds(10) : .milliseconds(20))
            cluster.cut = Self.withoutC
            cluster.put(values.second, at: "k", cluster["a"])
            cluster.restart(c, incarnation: 99, ready: true)
            cluster.cut = []
            cluster.run(.seconds(10))
            #expect(cluster.nodes.allSatisfy { $0.tables.keyValues["n/k"] == values.second }, "\(lead) s ahead")
        }
    }

    @Test func aWriteWinsOverAForgottenDeletion() {
        let cluster = cluster()
        cluster["c"].wallError = .seconds(3_600)
        cluster.put(nil, at: "k", cluster["c"])
        cluster.run(.seconds(1))
        for node in cluster.nodes { node.wallError = .seconds(8 * 86_400) }
        cluster.run(.seconds(15))
        for node in cluster.nodes { node.wallError = .zero }
        cluster.restart(cluster["a"], incarnation: 99, ready: true)
        cluster.put("new", at: "k", cluster["a"])
        cluster.run(.seconds(10))
        #expect(cluster.nodes.allSatisfy { $0.tables.keyValues["n/k"] == "new" })
    }
}
