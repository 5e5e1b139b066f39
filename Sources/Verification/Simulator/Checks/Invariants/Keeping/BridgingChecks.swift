import Basics
import GossipCore
import NameServerCore
import NameServerNode

/// 34: a broker that enough peers have heard well for two minutes, while all compared, stays in a node's answers. It comes into them
/// in mode replicate, and in mode protect if those peers are half of the nodes.
final class GapsAreBridged: GossipCheck, Invariant {
    let number = 34
    let name = "gaps are bridged"
    private var heardWell = Lasting()
    /// How many of `Truth.changes` have been looked at.
    private var seen = 0

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard node == nil, cluster.options.mode >= .protect else { return nil }
        let changes = cluster.truth.changes[seen...]
        seen = changes.endIndex
        for broker in cluster.brokers {
            let witnesses = cluster.nodes.count { node in
                // It may have been gone between two looks.
                let isWell =
                    hearsWell(node, broker) && !changes.contains { $0.node == node.index && $0.broker == broker.index }
                return heardWell.note(broker.index * cluster.nodes.count + node.index, isWell, at: watch.time)
                    > Self.twoHeartbeats
            }
            for node in cluster.nodes where witnesses > 0 && !cluster.truth.views[node.index][broker.index].isServed {
                guard let settings = node.node?.inspectGossip({ $0.settings }), witnesses >= settings.witnesses else {
                    continue
                }
                let isDropped = changes.contains { $0.node == node.index && $0.broker == broker.index }
                guard isDropped || settings.mode == .replicate || 2 * witnesses >= cluster.nodes.count else { continue }
                if isUnprobedAfterClose(broker, at: node) { continue }
                // The goodbye of its former life may come late, and is obeyed.
                if watch.goodbyes[node.index][broker.index].map({ watch.time - $0 <= Self.twoHeartbeats }) == true {
                    continue
                }
                return
                    "\(node.host.name) lacks \(broker.replica.label), which \(witnesses) of its peers receive heartbeats from"
            }
        }
        return nil
    }

    /// Of the slowest brokers.
    private static let twoHeartbeats: Int64 = 120_000_000_000
    /// From a heartbeat at the peers until the node has learned the broker (gossip.md 2.8).
    private static let learning: Int64 = 10_000_000_000

    /// A broker that no node can probe cannot answer after a close. So a node without a registration connection removes it, as
    /// Apache's rule does, until the peers receive the next heartbeat.
    private func isUnprobedAfterClose(_ broker: SimulatedBroker, at node: SimulatedNode) -> Bool {
        let wire = watch.cluster.truth.wire
        guard !broker.listens || node.startedWith?.probes.isEnabled == false, !wire[node, broker].isRegistrationOpen,
            let closedAt = wire.closedEarlyAt[broker.index]
        else { return false }
        return watch.time - closedAt <= broker.registrationPeriod.wholeNanoseconds + Self.learning
    }

    private func hearsWell(_ node: SimulatedNode, _ broker: SimulatedBroker) -> Bool {
        guard watch.calm.duration > 0, broker.isUp, broker.host.pause == nil,
            !watch.mayHaveRestarted(broker),
            let hearing = watch.looks[node.index]?.hearings[broker.index]
        else { return false }
        let now = node.host.now
        return hearing.isConnected && watch.cluster.world.isSound(node.host, broker.host) && !hearing.isLate(at: now)
    }
}

/// 34, of content: when nothing has changed for a while, what a node serves by hearsay is what a peer was told.
final class LearnedAsRegistered: GossipCheck, Invariant {
    let number = 34
    let name = "gaps are bridged"
    private var nextLook: Int64 = 0

    /// What could not be learned is tried again after 20 s.
    private static let patience: Int64 = 28_000_000_000

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard node == nil, cluster.options.mode >= .protect, watch.time >= nextLook,
            watch.calm.steadiness > Self.patience,
            watch.looks.contains(where: { $0?.learned.isEmpty == false })
        else { return nil }
        nextLook = watch.time + Self.patience
        let heard = cluster.nodes.map(\.heardRegistrations)
        // A late entry may be older than the learned one, whose source has restarted since.
        let punctual = zip(cluster.nodes, heard).map { node, heard in
            heard.keys.filter { replica in
                node.node?.inspectTables { tables in tables.token(of: replica).flatMap { tables.hearing(of: $0) } }?
                    .isLate(at: node.host.now) == false
            }
        }
        /// Operators put topics on learned brokers, too.
        func brokersOwn(_ content: Registered) -> Registered {
            var content = content
            for topic in cluster.administrator.registeredTopics {
                (content.topics[topic], content.mappings[topic]) = (nil, nil)
            }
            return content
        }
        // What was handed over may be more than was registered, until every broker has registered anew.
        let filling = (cluster.options.heartbeat * 7 / 6).wholeNanoseconds + Self.patience
        for node in cluster.nodes where (node.host.now - node.startedByItsClock).wholeNanoseconds > filling {
            // The queues of a slave's group may be those of a former master, as they may beside a first-hand slave.
            for (replica, content) in node.learnedRegistrations() where replica.id == 0 {
                let told = heard.compactMap { $0[replica].map(brokersOwn) }
                let witnesses = punctual.count { $0.contains(replica) }
                let isProven = node.node?.inspectTables { $0.learned(replica)?.isProvisional } == false
                let served = brokersOwn(content)
                // Light heartbeats keep an entry, but only enough witnesses can replace it.
                guard isProven, witnesses >= node.startedWith?.gossip?.settings.witnesses ?? 1,
                    !told.contains(where: { edited($0, of: replica, towards: served, cluster) == served })
                else { continue }
                let different = told.map { $0.differences(from: served).joined(separator: ", ") }
                return
                    "\(node.host.name) serves \(replica.label) otherwise than it is registered at any peer: \(different)"
            }
        }
        return nil
    }

    /// A registration with those differences to `served` that an operator's requests explain: they apply to learned brokers too.
    private func edited(_ told: Registered, of replica: ReplicaIdentity, towards served: Registered, _ cluster: Cluster)
        -> Registered
    {
        let broker = replica.name
        var edited = told
        // A deletion holds until the scan after its window; then the topic is learned again.
        let window = cluster.options.timeout / 2 + .seconds(5) + cluster.options.scan
        for deed in cluster.administrator.deeds {
            switch deed.command {
            case .deleteTopic(let topic), .deleteTopicOfCluster(let topic, _):
                let isRecent = watch.time - deed.time < window.wholeNanoseconds + Self.patience
                if isRecent, served.topics[topic] == nil { (edited.topics[topic], edited.mappings[topic]) = (nil, nil) }
            case .wipeWritePermission(broker), .addWritePermission(broker):
                let grants = deed.command == .addWritePermission(broker: broker)
                for (name, topic) in told.topics {
                    // A wipe may follow a grant.
                    let possible: [Int32] = grants ? [6] : [topic.permission & ~2, 4]
                    guard let permission = served.topics[name]?.permission, possible.contains(permission) else {
                        continue
                    }
                    edited.topics[name]?.permission = permission
                }
            default: break
            }
        }
        // A handover has the permissions that the peer serves, which may be those of an earlier broker of the group.
        for (name, topic) in served.topics where edited.topics[name]?.permission ?? topic.permission != topic.permission
        {
            let isServed = cluster.nodes.contains { peer in
                peer.node?.inspectTables {
                    $0.isRegistered(replica.name, id: replica.id)
                        && $0.inspectPermission(name, at: broker) == topic.permission
                } == true
            }
            if isServed { edited.topics[name]?.permission = topic.permission }
        }
        return edited
    }
}

/// 34, of rest: while nothing changes, what a node serves by hearsay does not go to and fro, though peers differ.
final class LearningEnds: GossipCheck, Invariant {
    let number = 34
    let name = "gaps are bridged"
    /// By node: what was served at the last look, and how often it has changed since all became steady.
    private var served: [Int: [ReplicaIdentity: (version: RegistrationVersion, changes: Int)]] = [:]

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard node == nil, cluster.options.mode >= .protect else { return nil }
        guard watch.calm.steadiness > 0 else {
            if !served.isEmpty { served = [:] }
            return nil
        }
        for node in cluster.nodes where watch.looks[node.index]?.learned.isEmpty == false {
            for summary in node.node?.inspectTables({ $0.learned.map(\.summary) }) ?? [] {
                let last = served[node.index]?[summary.identity] ?? (summary.version, 0)
                let changes = last.changes + (last.version == summary.version ? 0 : 1)
                served[node.index, default: [:]][summary.identity] = (summary.version, changes)
                // What a handover brought may give way to the registration of each peer, once.
                if changes >= cluster.nodes.count {
                    return "\(node.host.name) has changed \(summary.identity.label) \(changes) times, and no peer has"
                }
            }
        }
        return nil
    }
}
