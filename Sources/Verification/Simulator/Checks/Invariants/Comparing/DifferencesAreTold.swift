import Basics
import BrokerAgent
import GossipCore
import NameServerCore
import NameServerNode

/// 33: what has differed between two nodes for 12 s while all compared is reported by both, and nothing else is.
///
/// Limits: it looks once a minute, and skips the permissions of groups with an acting master. With over 1,000 brokers,
/// only some differences must be reported.
final class DifferencesAreTold: GossipCheck, Invariant {
    let number = 33
    let name = "differences are reported"
    private var nextLook: Int64 = 0

    /// Some exchanges to find and name a difference, and the 5 s that it must last.
    private static let patience: Int64 = 12_000_000_000
    /// A comparison that has lost a frame is given up after five periods, and begun anew after five more.
    private static let recovery: Int64 = 13_000_000_000
    /// Between two looks, which walk over all topics.
    private static let pause: Int64 = 60_000_000_000

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard node == nil, watch.time >= nextLook, watch.calm.steadiness > Self.patience,
            watch.calm.duration > Self.recovery + Self.patience
        else { return nil }
        // Until brokers can have come to a node that has started, it is no news that it lacks them.
        let filling = (cluster.options.heartbeat * 7 / 6).wholeNanoseconds
        // Each node measures that time by its own clock, also for its peers.
        let lastStart = cluster.nodes.map(\.startedAt).max() ?? 0
        let frozen = cluster.nodes.map { cluster.truth.frozenTime(of: $0.host, since: lastStart) }.max() ?? 0
        guard watch.time - lastStart - frozen > filling + Self.patience else { return nil }
        // The watch may see a lost link up to a second late.
        guard cluster.nodes.allSatisfy(\.isConnectedToAllPeers) else { return nil }
        nextLook = watch.time + Self.pause
        let heard = cluster.nodes.map(\.heardRegistrations)
        for node in cluster.nodes {
            let reported = node.reportedDivergences
            for other in cluster.nodes where other !== node {
                let told = reported.filter { $0.peer == other.host.name }
                let wrong =
                    registrations(heard[node.index], heard[other.index], told) ?? keyValues(node, other, told)
                    ?? cuts(node, other, told) ?? clock(of: other, at: node)
                    ?? details(node, other, told, areAlike: heard[node.index] == heard[other.index])
                if let wrong { return "\(node.host.name), of \(other.host.name): \(wrong)" }
            }
        }
        return nil
    }

    private func registrations(
        _ here: [ReplicaIdentity: Registered], _ there: [ReplicaIdentity: Registered], _ told: [Divergence]
    ) -> String? {
        let real = Set(here.keys).union(there.keys).filter { here[$0] != there[$0] }.map { replica in
            let kind: DivergenceKind =
                here[replica] == nil ? .missingHere : there[replica] == nil ? .missingThere : .content
            return "\(kind) \(replica.label)"
        }.sorted()
        let said = told.filter { [.missingHere, .missingThere, .content].contains($0.kind) }.map {
            "\($0.kind) \($0.replica?.label ?? "")"
        }.sorted()
        // Of so many not all are named, and not at once.
        if real.count > 1_000 { return said.isEmpty ? "reports none of \(real.count) differences" : nil }
        return said == real ? nil : "reports \(said), really \(real)"
    }

    private func keyValues(_ node: SimulatedNode, _ other: SimulatedNode, _ told: [Divergence]) -> String? {
        let areSame = node.keyValues == other.keyValues
        guard areSame == told.contains(where: { $0.kind == .keyValue }) else { return nil }
        return areSame ? "reports key-values that are equal" : "does not report that key-values differ"
    }

    /// DataVersions and permissions are compared where the registrations are alike.
    private func details(_ node: SimulatedNode, _ other: SimulatedNode, _ told: [Divergence], areAlike: Bool) -> String?
    {
        let kinds = told.map(\.kind)
        if kinds.contains(.versionOnly) != (areAlike && node.heardVersions != other.heardVersions) {
            return kinds.contains(.versionOnly)
                ? "reports DataVersions for no reason" : "does not report that DataVersions differ"
        }
        if kinds.contains(.permission) {
            let hasReason = areAlike && !watch.cluster.administrator.deeds.isEmpty
            return hasReason ? nil : "reports permissions for no reason"
        }
        // Where slaves act, nodes take the permission away by themselves.
        let differing = watch.cluster.brokers.first { broker in
            guard areAlike, broker.replica.id == 0, broker.identity.enableActingMaster != true else { return false }
            // Gossip compares only the topics of the present registration, which may be an increment of a broker that has hung since.
            guard node.heardRegistration(of: broker.replica)?.topics[broker.ownTopic] != nil else { return false }
            let permissions = [node, other].map {
                $0.node?.inspectTables { $0.inspectPermission(broker.ownTopic, at: broker.replica.name) }
            }
            return watch.hearing(of: broker.index, at: node) != nil && !permissions.contains(nil)
                && permissions[0] != permissions[1]
        }
        return differing.map { "does not report that the permissions of \($0.replica.name) differ" }
    }

    private func clock(of other: SimulatedNode, at node: SimulatedNode) -> String? {
        guard watch.cluster.truth.frozen[other.index].isEmpty,
            let peer = watch.peer(other.host.name, of: node.index)?.now
        else { return nil }
        return peer.stalled > .zero ? "takes its clock for one that stood still" : nil
    }

    /// A broker that has been late here for some exchanges, while the other has heard it since.
    private func cuts(_ node: SimulatedNode, _ other: SimulatedNode, _ told: [Divergence]) -> String? {
        let before = node.host.now + .seconds(-5)
        for broker in watch.cluster.brokers {
            guard let hearing = watch.hearing(of: broker.index, at: node) else { continue }
            let isTold = told.contains { $0.kind == .lateHere && $0.replica == broker.replica }
            if isTold, hearing.lastHeard < before, !hearing.isLate(at: node.host.now) {
                return "reports \(broker.replica.label) as late, which is not"
            }
            guard !isTold, hearing.isLate(at: before), watch.hearing(of: broker.index, at: other) != nil,
                let own = watch.heard[node.index][broker.index].last?.time, watch.time - own < watch.calm.duration,
                let later = watch.heard[other.index][broker.index].last(where: { watch.time - $0.time > 5_000_000_000 }
                )?.time,
                later - own > hearing.interval.wholeNanoseconds + 5_000_000_000
            else { continue }
            return "does not report that \(broker.replica.label) is cut off from it"
        }
        return nil
    }
}
