import Basics
import GossipCore
import ProblemCatalogue
import Simulator

@testable import ClusterView

/// Checks the pager from the clients' side: when no send to a topic has succeeded for a minute, `status --fail-on critical` fails.
///
/// The exceptions are those of docs/monitoring.md. Times are in seconds.
final class StoryPager {
    private static let minute: Int64 = 60
    /// Without probes, a node notices a silent master at its timeout and the next scan.
    private static let withoutProbes: Int64 = 130
    /// A node that has started reports no master that it still waits for.
    private static let startUp: Int64 = 65

    private unowned let cluster: StoryCluster
    private unowned let damage: StoryDamage
    /// By node: its process, and when that was first seen.
    private var starts: [Int: (process: SimulatedPlatform?, at: Int64)] = [:]
    /// The masters' last processes. The port of a new one has 34 s to answer, so the minute begins again.
    private var masters: [String: SimulatedPlatform] = [:]
    /// By node and topic.
    private var failingSince: [String: Int64] = [:]

    init(cluster: StoryCluster, damage: StoryDamage) { (self.cluster, self.damage) = (cluster, damage) }

    /// Call it every few seconds.
    ///
    /// - Parameter topics: those in use that no operator has closed.
    func mistakes(in model: ClusterModel, about topics: [String]) -> [String] {
        let now = cluster.world.time / 1_000_000_000
        for node in cluster.running where starts[node.index]?.process !== node.platform {
            starts[node.index] = (node.platform, now)
        }
        for master in cluster.masters where master.isUp && masters[master.label] !== master.platform {
            (masters[master.label], failingSince) = (master.platform, [:])
        }
        var failing: [String: Int64] = [:]
        for node in cluster.asked where node.isUp && !damage.has("operator \(node.host.name)") {
            guard now - (starts[node.index]?.at ?? now) >= Self.startUp else { continue }
            for topic in topics where cluster.send(to: topic, through: node).stored.isEmpty {
                let path = "\(topic) through \(node.host.name)"
                failing[path] = failingSince[path] ?? now
            }
        }
        failingSince = failing
        let status = ClusterStatus(model)
        guard status.conclusion(failingOn: .critical).exitStatus == 0 else { return [] }
        return failing.filter { now - $0.value > (cluster.mode == .off ? Self.withoutProbes : Self.minute) }
            .map { "sends to \($0.key) have failed for \(now - $0.value) s without a page: \(status.verdict)" }.sorted()
    }
}
