import Basics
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

    /// The restarted node has the master from a handover, and removes it a moment before its peers do.
    @Test func itIsNoDifferenceFromItsExclusionUntilAllNodesHaveRemovedIt() {
        let day = Day(.protect, polling: ["only-broker-1"])
        day.now(.powerLoss(.broker(0), restartAfter: nil))
        day.pass(seconds: 60)
        day.now(.restart(node: 0, after: 0))
        let nodes = day.cluster.nodes.map { ($0.host.name, $0.address) }
        let reader = NodeReader(ClusterClient(platform: day.platform, nodes: nodes, timeout: .seconds(1)))
        var holders: Set<Int> = []
        day.pass(seconds: 1)
        for _ in 0..<45 {
            reader.read(NodeReader.listRequests) { readings in
                holders.insert(readings.count { $0.replicas[ReplicaKey(name: "broker-1", id: 0)] != nil })
                #expect(ClusterComparison.differences(readings).filter { $0.broker == "broker-1" } == [])
            }
            day.pass(seconds: 1)
        }
        #expect(holders == [3, 2, 0])
    }
}
