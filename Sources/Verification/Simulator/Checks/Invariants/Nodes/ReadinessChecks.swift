import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Serving

/// 11, of what must be done: a node is ready soon after a ready peer could have filled it, and after 65 s in any case; it is isolated when
/// it hears nobody, and no longer than that. The 65 s of a restarted node that reaches nobody begin at its first contact.
final class StatesInTime: GossipCheck, Invariant {
    let number = 11
    let name = "readiness"
    private var overdue = Lasting()
    private var fillable = Lasting()
    private var wrong = Lasting()

    /// Nodes look at their state once a second.
    private static let noticing: Int64 = 3_000_000_000
    /// A handover takes a second; one that lost a frame begins anew after five.
    private static let filling: Int64 = 15_000_000_000

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        for node in cluster.nodes {
            let state = node.runs ? watch.looks[node.index]?.state : nil
            let isOverdue =
                state == .warming
                && node.waited > max(cluster.options.warmUp, cluster.options.timeout * 13 / 24)
            if overdue.note(node.index, isOverdue, at: watch.time) > Self.noticing
                || fillable.note(node.index, state == .warming && canBeFilled(node), at: watch.time) > Self.filling
            {
                return "\(node.host.name) is still warming up \(seconds(watch.time - node.startedAt)) after its start"
            }
            let isLinked = watch.peers[node.index].contains(where: \.isLinked)
            let isWrong =
                isLinked ? state == .isolated : state == .ready && cluster.nodes.count > 1 && hearsNobody(node)
            if wrong.note(node.index, isWrong, at: watch.time) > Self.noticing {
                return
                    "\(node.host.name) is \(isLinked ? "isolated, with a peer" : "not isolated, and receives no heartbeats")"
            }
        }
        return nil
    }

    private func canBeFilled(_ node: SimulatedNode) -> Bool {
        let (cluster, peers) = (watch.cluster, watch.peers[node.index].filter(\.isLinked))
        if node.phase == .awaiting, hasNoUseOfHandover(node) { return false }
        return cluster.options.mode >= .protect && watch.time - node.startedAt > 2_000_000_000
            && peers.contains(where: \.isWitness)
            && peers.allSatisfy { peer in
                guard let other = watch.index(of: peer.name), let last = peer.lastExchange else { return false }
                return node.host.now - last < .seconds(3) && cluster.world.isSound(node.host, cluster.nodes[other].host)
            }
    }

    /// Peers hand over no broker that is known to be dead, and a pause of the node's clock can age all others beyond their timeout.
    /// The node then awaits the groups that the listed nodes name (readiness.md).
    private func hasNoUseOfHandover(_ node: SimulatedNode) -> Bool {
        let cluster = watch.cluster
        return watch.wasAnyFrozen(since: node.startedAt)
            || !cluster.allBrokers.contains { $0.isUp && cluster.truth.wire[node, $0].handedOverAt != nil }
    }

    private func hearsNobody(_ node: SimulatedNode) -> Bool {
        node.node?.inspectTables { tables in
            let hearings = tables.tokensWithID.compactMap { tables.hearing(of: $0) }
            // An answer to a probe counts as a heartbeat does.
            let isLearnedAlive = tables.learned.map(\.summary).contains { summary in
                tables.hearing(ofLearned: summary.identity).map {
                    $0.lastSign + .milliseconds(summary.timeoutMillis / 4) > node.host.now
                } == true
            }
            return !hearings.isEmpty && !isLearnedAlive
                && hearings.allSatisfy { $0.isLate(at: node.host.now + min(.zero, $0.lastHeard - $0.lastSign)) }
        } == true
    }
}

/// 11: a node is ready when it can be, and never warming again; and 3 for what only a snapshot vouches for.
final class WarmUpChecks: GossipChecks, Invariant {
    /// By node: whether any ready node has sent it the end of a snapshot in this life.
    private var filled: [(life: Int, isFilled: Bool)]
    /// By node: the groups from before its restart that it must still wait for.
    private var missing: [(life: Int, names: [String])]

    override init(_ watch: GossipWatch) {
        filled = watch.cluster.nodes.map { _ in (0, false) }
        missing = watch.cluster.nodes.map { _ in (0, []) }
        super.init(watch)
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        for frame in watch.frames {
            guard case .handover(let answer) = frame.message, answer.isLast else { continue }
            filled[frame.to] = (cluster.nodes[frame.to].starts, true)
        }
        guard let node else { return cluster.nodes.lazy.compactMap { self.provisional(cluster, $0) }.first }
        guard watch.isFresh[node.index], let look = watch.looks[node.index] else { return nil }
        noteReturns(at: node)
        let last = watch.before[node.index]?.state ?? .warming
        guard last != look.state else { return nil }
        (number, name) = (11, "readiness")
        if look.state == .warming { return "\(node.host.name) is warming up again" }
        // Without peers there is nobody to wait for.
        guard last == .warming, look.state == .ready, cluster.nodes.count > 1 else { return nil }
        let uptime = watch.time - node.startedAt
        // By the node's own clock, which drifts.
        if uptime * 1_001 / 1_000 >= cluster.options.warmUp.wholeNanoseconds { return nil }
        let isFilled = filled[node.index] == (node.starts, true)
        // Where nodes serve by hearsay, one that knows as little is no measure.
        let isEqual =
            cluster.options.mode == .observe
            && watch.peers[node.index].contains { $0.isWitness && $0.digest?.root == look.root }
        if isFilled {
            return lacking(cluster, node) ?? lackingSilent(cluster, node) ?? slaveWithoutMaster(cluster, node)
        }
        if isEqual || hasBrokersBack(node) { return nil }
        return "\(node.host.name) is ready \(seconds(uptime)) after its start, filled by nobody"
    }

    /// Whether the node remembers groups from before its restart, and need not wait for any of them.
    private func hasBrokersBack(_ node: SimulatedNode) -> Bool {
        !node.rememberedBrokers.isEmpty && missing[node.index] == (node.starts, [])
    }

    /// For how long the waits of a node can have run. They began at its start, unless it had no contact until its handover and
    /// its first request 106 had timed out.
    private func longestWait(of node: SimulatedNode) -> Duration {
        let limit = (watch.cluster.options.heartbeat / 2 + ServingTimeouts.answer * 2).wholeNanoseconds
        let wasAlone = node.timeAlone - watch.cluster.truth.pausedTime(of: node.host, since: node.startedAt) > limit
        return wasAlone ? node.waited + ServingTimeouts.answer : node.host.now - node.startedByItsClock
    }

    private func noteReturns(at node: SimulatedNode) {
        if missing[node.index].life != node.starts { missing[node.index] = (node.starts, node.rememberedBrokers) }
        guard !missing[node.index].names.isEmpty else { return }
        let left = watch.cluster.options.timeout * 13 / 24 - longestWait(of: node)
        let unregistered = watch.cluster.truth.unregisteredMasters[node.index] ?? []
        node.node?.inspectTables { tables in
            let isOutdated = tables.brokersWithTopics.contains {
                !node.rememberedBrokers.contains($0) && tables.isRegistered($0, id: 0)
            }
            missing[node.index].names.removeAll {
                isOutdated || tables.hasMaster($0) || unregistered.contains($0)
                    || .milliseconds(node.earlierWaits[$0] ?? 0) >= left
            }
        }
    }

    /// A broker that all peers have served since before the node's start, and have heard of late, was handed over.
    private func lacking(_ cluster: Cluster, _ node: SimulatedNode) -> String? {
        let peers = cluster.peers[node.index].map { cluster.nodes[$0] }
        // Time lost, or believed to be, makes all that is told older.
        guard watch.time - node.startedAt < 3_000_000_000, watch.aged.allSatisfy({ $0 == 0 }) else { return nil }
        for broker in cluster.brokers where broker.isUp && !cluster.truth.views[node.index][broker.index].isServed {
            let isHeard = peers.allSatisfy { peer in
                watch.hearing(of: broker.index, at: peer).map {
                    $0.isConnected && !$0.isSuspect && !$0.isLate(at: peer.host.now)
                }
                    == true
            }
            let isSettled = !cluster.truth.changes.contains {
                $0.broker == broker.index && $0.node != node.index
                    && $0.time > node.startedAt - broker.timeout.wholeNanoseconds
            }
            // It may have been excluded right after the handover. Invariant 29 judges that.
            let isHandedOver = node.node?.inspectTables { $0.learned(broker.replica) != nil } == true
            if isHeard, isSettled, !isHandedOver {
                return "\(node.host.name) is ready without \(broker.replica.label), which all its peers serve"
            }
        }
        return nil
    }

    /// A broker that has lost power or hangs was handed over too, if its connections to all peers are open and its timeout is far.
    private func lackingSilent(_ cluster: Cluster, _ node: SimulatedNode) -> String? {
        guard watch.time - node.startedAt < 3_000_000_000, watch.aged.allSatisfy({ $0 == 0 }) else { return nil }
        for broker in cluster.brokers where !broker.host.isOn || broker.host.pause != nil {
            let isListed = cluster.peers[node.index].allSatisfy { peer in
                let (view, wire) = (
                    cluster.truth.views[peer][broker.index], cluster.truth.wire[cluster.nodes[peer], broker]
                )
                return view.token != nil && wire.isRegistrationOpen && wire.refusalReportedAt == nil
                    && wire.registeredAt ?? .max < node.startedAt
                    && watch.time - view.lastHeartbeat < broker.timeout.wholeNanoseconds * 3 / 4
            }
            if isListed, cluster.truth.wire[node, broker].handedOverAt == nil {
                return "\(node.host.name) is ready without the silent \(broker.replica.label), which all its peers list"
            }
        }
        return nil
    }

    /// A handed-over slave comes with its master, even a suspect one, if that is connected to all peers and its timeout is far.
    private func slaveWithoutMaster(_ cluster: Cluster, _ node: SimulatedNode) -> String? {
        guard watch.time - node.startedAt < 3_000_000_000, watch.aged.allSatisfy({ $0 == 0 }),
            let server = node.node
        else { return nil }
        let learned = server.inspectTables { $0.learned.map(\.summary.identity.name) }
        for master in cluster.brokers where master.brokerID == 0 && master.isUp && learned.contains(master.replica.name)
        {
            let isListed = cluster.peers[node.index].allSatisfy { peer in
                let view = cluster.truth.views[peer][master.index]
                return view.token != nil && cluster.truth.wire[cluster.nodes[peer], master].isRegistrationOpen
                    && (master.startedAt..<max(master.startedAt, node.startedAt)).contains(view.lastHeartbeat)
                    && watch.time - view.lastHeartbeat < master.timeout.wholeNanoseconds * 3 / 4
            }
            if isListed, !server.inspectTables({ $0.hasMaster(master.replica.name) }) {
                return
                    "\(node.host.name) is ready with a slave of \(master.replica.name), but without the master that its peers list"
            }
        }
        return nil
    }

    private func provisional(_ cluster: Cluster, _ node: SimulatedNode) -> String? {
        guard let look = watch.looks[node.index], node.host.pause == nil,
            watch.time - cluster.truth.resumedAt[node.host.index] > 3_000_000_000
        else { return nil }
        let age = watch.time - node.startedAt - node.timeAlone - watch.frozen(node.index, since: node.startedAt)
        let overdue = look.learned.first { entry in
            guard entry.isProvisional, !cluster.truth.isExtended(entry.identity, at: node),
                let summary = node.node?.inspectTables({ $0.learned(entry.identity)?.summary }) ?? nil
            else { return false }
            let limit = cluster.provisionalLimit(of: .milliseconds(summary.timeoutMillis))
            return age > limit + NoZombies.slack(limit)
        }
        guard let entry = overdue else { return nil }
        (number, name) = (3, "no zombies")
        return "\(node.host.name) serves \(entry.identity.label) on a snapshot's word \(seconds(age)) after its start"
    }
}

extension GossipMessage.Handover {
    /// Whether nothing follows it.
    fileprivate var isLast: Bool { nextCursor == 0 && part.map { $0.offset + $0.bytes.count == $0.total } ?? true }
}
