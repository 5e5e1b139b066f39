import GossipCore
import Simulator
import TestTraits
import Testing

@testable import ClusterView

@Suite(.slow) struct SilentMasterTests {
    /// Afterwards every node has the master only from a handover.
    @Test func itIsTheCauseAlsoWhenAllNodesHaveJustRestarted() {
        let day = Day(.protect, polling: ["only-broker-1"])
        day.now(.powerLoss(.broker(0), restartAfter: nil))
        day.pass(seconds: 20)
        for node in 0..<3 {
            day.now(.restart(node: node, after: 0))
            day.pass(seconds: 5)
        }
        day.watch()
        let causes = day.verdict.attribution.lines.map(\.headline)
        #expect(causes.contains { $0.contains("no node receives heartbeats from broker-1:0") }, "\(causes)")
        #expect(!causes.contains { $0.contains("wait for broker-1") }, "\(causes)")
    }
}
