import Basics
import BrokerAgent
import GossipCore
import NameServerCore
import NameServerNode
import Remoting

/// 44: in `protect` and `replicate`, producers are not sent to a topic that its master has dropped, unless nobody else takes their sends.
///
/// The oracle checks the instant at a node that has the proof, and that no queues close without one. This check goes by what the
/// brokers really have, so it also covers a node that has only learned the master.
///
/// Limits: it leaves out the brokers that change identity, which the oracle judges, and topics that request 217 has
/// ever named.
final class DroppedTopicsClose: GossipCheck, Invariant {
    let number = 44
    let name = "dropped topics take no sends"
    private let served: ServedRoutes
    /// By the numbers of a node and a master: the first and the last registration of its present table, in true time.
    private var runs: [[Int]: ClosedRange<Int64>] = [:]
    /// By node and master: the first registration after the last cut or pause.
    private var delayed: [[Int]: Int64] = [:]
    private var proven = Lasting()
    /// By the number of a master, then topic: when all nodes first had the proof that the master lacks the topic.
    private var provenAt: [Int: [String: Int64]] = [:]

    /// A registration that is read so long after a change or a fault was sent after it.
    private static let underWay: Int64 = 1_000_000_000
    /// A copy has 10 s, and one that was lost is requested again after 20 s.
    private static let copying: Int64 = 30_000_000_000

    init(_ watch: GossipWatch, _ served: ServedRoutes) {
        self.served = served
        super.init(watch)
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        served.update()
        for master in cluster.brokers where master.brokerID == 0 && !master.dropped.isEmpty {
            let provers = cluster.nodes.filter { hasProof(of: master, at: $0) }
            let others = cluster.nodes.filter { node in !provers.contains { $0 === node } }
            for (topic, time) in master.dropped where others.isEmpty && provenAt[master.index]?[topic] ?? 0 < time {
                provenAt[master.index, default: [:]][topic] = watch.time
            }
            let isCopied =
                watch.calm.duration > 0 && provers.count >= max(1, cluster.nodes[0].witnessCount)
                && others.allSatisfy { cluster.truth.views[$0.index][master.index].token == nil }
            let areAllDue = proven.note(master.index, isCopied, at: watch.time) > Self.copying
            for node in provers + (areAllDue ? others : []) {
                if let text = openQueues(of: master, at: node, among: master.dropped.keys.sorted()) { return text }
            }
        }
        return nil
    }

    /// Whether the node has read the master's present table for half a period, while nothing disturbed the two and no other
    /// connection was registering that master.
    private func hasProof(of master: SimulatedBroker, at node: SimulatedNode) -> Bool {
        let (cluster, key) = (watch.cluster, [node.index, master.index])
        let (wire, resumedAt) = (cluster.truth.wire[node, master], cluster.truth.resumedAt)
        let known = runs.removeValue(forKey: key)
        guard node.runs, master.isUp, wire.isRegistrationOpen, let last = wire.registeredAt,
            let sound = cluster.world.soundSince(node.host, master.host)
        else { return false }
        // The first registration after a cut or a pause may have been sent before it, and so have a former table.
        let disturbed = max(sound, resumedAt[node.host.index], resumedAt[master.host.index])
        if delayed[key] ?? 0 < disturbed, last >= disturbed { delayed[key] = last }
        let change = max(
            master.topicsChangedAt, master.startedAt, node.startedAt, wire.registrationClosedAt, disturbed,
            delayed[key] ?? 0, lastTopicRequest(for: master, at: node))
        guard last > change + Self.underWay else { return false }
        let first = known.flatMap { $0.lowerBound > change ? $0.lowerBound : nil } ?? last
        runs[key] = first...last
        if let rival = cluster.truth.wire.rivalRegistration(of: master.replica.name, at: node),
            known?.upperBound ?? 0 <= rival + (cluster.options.heartbeat * 13 / 6).wholeNanoseconds + Self.underWay
        {
            return false
        }
        // The run of the look before, because a large registration is applied in steps.
        return known?.lowerBound == first
            && known?.upperBound ?? 0 > first + (cluster.options.heartbeat / 2).wholeNanoseconds + Self.underWay
    }

    /// True time of the last request 217 for the master's group; 0 without one. A broker may send it in place of a registration,
    /// so only later registrations show its whole table.
    private func lastTopicRequest(for master: SimulatedBroker, at node: SimulatedNode) -> Int64 {
        watch.cluster.administrator.deeds.reduce(0) { last, deed in
            guard deed.node == node.index, case .registerTopic(_, master.replica.name, _) = deed.command else {
                return last
            }
            return max(last, deed.time, watch.cluster.truth.wire.arrival(of: deed.command) ?? 0)
        }
    }

    /// The same as `openQueues`, for the topics whose proof all nodes had before a true time.
    func openQueues(of master: SimulatedBroker, at node: SimulatedNode, provenBefore time: Int64) -> String? {
        // A slave that registers before its master brings its own topics, as it does at Apache's NameServer.
        let slaves = watch.cluster.allBrokers.filter { $0.replica.name == master.replica.name && $0 !== master }
        let topics = (provenAt[master.index] ?? [:]).filter { topic, provenAt in
            master.dropped[topic] ?? .max < provenAt && provenAt < time
                && slaves.allSatisfy { $0.topics[topic] == nil && $0.dropped[topic] ?? 0 < provenAt }
        }
        return openQueues(of: master, at: node, among: topics.keys.sorted())
    }

    private func openQueues(of master: SimulatedBroker, at node: SimulatedNode, among topics: [String]) -> String? {
        let (cluster, name) = (watch.cluster, master.replica.name)
        for topic in topics
        where master.topics[topic] == nil && !cluster.administrator.registeredTopics.contains(topic) {
            let writable = served.routes[node.index]?[topic]?.writableGroups ?? []
            guard writable.contains(name) else { continue }
            let taker = cluster.brokers.first {
                $0.brokerID == 0 && writable.contains($0.replica.name) && $0.topics[topic] != nil
                    && node.servesMaster(of: $0.replica.name) && !node.isDrained($0.replica.name)
            }
            guard let taker else { continue }
            return
                "\(node.host.name) sends producers of \(topic) to \(name), which dropped it at "
                + "\(seconds(master.dropped[topic] ?? 0)), although \(taker.replica.name) takes sends"
        }
        return nil
    }
}

extension SimulatedNode {
    fileprivate var witnessCount: Int { startedWith?.gossip?.settings.witnesses ?? 1 }
}
