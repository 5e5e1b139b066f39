import NodeReport
import ProblemCatalogue

extension ClusterJudgement {
    /// The nodes that gossip and know no peer, although another node that was asked gossips too. Such a node cannot know that it is
    /// not the only one. `merged` has those that do know.
    static func loneNodes(_ readings: [NodeReading]) -> [ClusterFinding] {
        let gossiping = readings.filter { $0.isUp && $0.gossip?.isOn == true }
        guard gossiping.count > 1 else { return [] }
        return gossiping.compactMap { reading in
            guard reading.gossip?.peers.isEmpty == true, let status = reading.status,
                status.uptimeMillis >= Waits.connectingMillis,
                !status.openFindings.items.contains(where: { $0.problem == .noPeers })
            else { return nil }
            return ClusterFinding(Statement(.noPeers, reading.name))
        }
    }
}
