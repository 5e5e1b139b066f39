import Basics
import NodeReport
import ProblemCatalogue

// Nodes that answer whoever asks and yet do not compare with each other: neither of the two can tell that from a peer that is down.

extension ClusterComparison {
    /// One row for each pair of nodes that gossip, but not with each other.
    static func links(_ readings: [NodeReading]) -> [ClusterDifference] {
        let talking = readings.filter { $0.isUp && $0.gossip?.isOn == true }
        var differences: [ClusterDifference] = []
        for (index, node) in talking.enumerated() {
            for other in talking[(index + 1)...] {
                // Either may have noticed first; who lists the other at all is asked.
                let sides = [node.peer(other), other.peer(node)].compactMap { $0 }
                guard !sides.isEmpty, !sides.contains(where: \.connected), !node.explains(other),
                    !other.explains(node),
                    let down = [node.down(other), other.down(node)].compactMap({ $0 }).min(),
                    down >= Waits.connectingMillis
                else { continue }
                let problem = sides.compactMap(\.problem).first
                differences.append(
                    ClusterDifference(
                        .link, "\(node.name) and \(other.name)", here: [node.name], there: [other.name], since: down,
                        Statement(.noLink, node.name, [.detail: problem])))
            }
        }
        return differences
    }
}

extension NodeReading {
    /// What the node calls itself; where it was asked may be all that is known otherwise.
    private var ownName: String { gossip.flatMap { $0.node.isEmpty ? nil : $0.node } ?? name }

    fileprivate func peer(_ other: NodeReading) -> GossipReport.Peer? {
        gossip?.peers.first { $0.name == other.ownName }
    }

    /// For how long the node has had no session with the other, in milliseconds. Nodes that do not say tell at least since when
    /// they have not compared, or run.
    fileprivate func down(_ other: NodeReading) -> Int64? {
        peer(other).flatMap { $0.downMillis ?? $0.lastExchangeMillis ?? status?.uptimeMillis }
    }

    /// Whether the node itself reports why it does not compare with the other.
    fileprivate func explains(_ other: NodeReading) -> Bool {
        gossip?.divergences.contains {
            $0.isReported && $0.peer == other.ownName && [.configuration, .duplicateID].contains($0.commonKind)
        } ?? false
    }
}
