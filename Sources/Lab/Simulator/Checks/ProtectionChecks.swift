import Basics
import GossipCore
import NameServerCore
import NameServerNode

/// 4: a broker that is kept or learned by the heartbeats of peers rests on as many witnesses as it must.
final class Witnessed: Invariant {
    let number = 4
    let name = "witnesses"
    private let watch: GossipWatch
    private var suspected: Set<Int> = []

    init(_ watch: GossipWatch) { self.watch = watch }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        if node != nil { return nil }
        var suspects: Set<Int> = []
        for node in cluster.nodes where node.runs {
            guard let look = watch.looks[node.index] else { continue }
            for broker in cluster.brokers.indices where cluster.truth.views[node.index][broker].isServed {
                guard let text = unwitnessed(node, look, broker) else { continue }
                let key = node.index * cluster.brokers.count + broker
                if suspected.contains(key) {
                    return "\(node.host.name) serves \(cluster.brokers[broker].replica.label), \(text)"
                }
                suspects.insert(key)
            }
        }
        suspected = suspects
        return nil
    }

    /// A silent replica that is held is vouched for by the configured number of witnesses.
    private func unwitnessed(_ node: SimulatedNode, _ look: GossipWatch.Look, _ broker: Int) -> String? {
        guard let hearing = look.hearings[broker] else { return learnedUnwitnessed(node, look, broker) }
        let now = node.host.now
        guard now - hearing.lastHeard > hearing.timeout + .seconds(1) else { return nil }
        guard let wanted = node.node?.inspectGossip({ $0.settings.witnesses }), watch.holds(broker, at: node) else {
            return nil
        }
        let witnesses = look.evidence[broker].count {
            $0.trusted.map { $0.ageHi(at: now) <= hearing.timeout } ?? false
        }
        return witnesses >= wanted ? nil : "held on \(witnesses) of \(wanted) witnesses"
    }

    /// So is one that is learned, unless it was only handed over or its light heartbeats reach this node.
    private func learnedUnwitnessed(_ node: SimulatedNode, _ look: GossipWatch.Look, _ broker: Int) -> String? {
        let replica = watch.cluster.brokers[broker].replica
        guard look.learned.contains(where: { $0.identity == replica && !$0.isProvisional }),
            !watch.cluster.truth.isExtended(replica, at: node),
            let wanted = node.node?.inspectGossip({ $0.settings.witnesses })
        else { return nil }
        let witnesses = look.evidence[broker].count { $0.trusted != nil }
        return witnesses >= wanted ? nil : "learned on \(witnesses) of \(wanted) witnesses"
    }
}

/// 19: no replica is evicted for its silence while a reachable, ready node hears it.
final class NoFalseEviction: Invariant {
    let number = 19
    let name = "no false eviction"
    private let watch: GossipWatch

    init(_ watch: GossipWatch) { self.watch = watch }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard cluster.options.mode >= .protect, let node, watch.isFresh[node.index],
            let look = watch.looks[node.index], let last = watch.before[node.index], last.life == look.life,
            look.tables.expirations > last.tables.expirations, look.state == .ready
        else { return nil }
        let settings = node.node?.inspectGossip { $0.settings }
        guard let settings, settings.witnesses == 1 else { return nil }
        for broker in cluster.brokers.indices where look.hearings[broker] == nil && last.hearings[broker] != nil {
            for other in cluster.nodes where other !== node {
                guard let age = vouches(other, for: broker, to: node, look, settings) else { continue }
                return "\(node.host.name) evicts \(cluster.brokers[broker].replica.label), which "
                    + "\(other.host.name) had a heartbeat from \(seconds(age)) ago"
            }
        }
        return nil
    }

    /// How long ago the other node heard the broker, if the node could not but know.
    private func vouches(
        _ other: SimulatedNode, for broker: Int, to node: SimulatedNode, _ look: GossipWatch.Look,
        _ settings: GossipSettings
    ) -> Int64? {
        let (time, truth) = (watch.time, watch.cluster.truth!)
        guard let theirs = watch.looks[other.index], theirs.state == .ready, other.host.pause == nil,
            let heard = watch.heard[other.index][broker].last, heard.life == theirs.life,
            theirs.hearings[broker]?.isConnected == true,
            let peer = watch.peer(other.host.name, of: node.index)?.now, peer.isWitness,
            let contact = watch.contacts[node.index][other.index].last, contact.peerLife == theirs.life,
            heard.time > contact.time + 2_000_000_000,
            let exchanged = watch.exchangedAt[node.index][other.index], exchanged > heard.time + 3_000_000_000,
            time - exchanged < 3_000_000_000, peer.roundTrip < .seconds(1)
        else { return nil }
        let options = watch.cluster.options
        let limit = watch.cluster.brokers[broker].timeout - settings.period * 2 - options.scan - .seconds(2)
        guard time - heard.time < limit.wholeNanoseconds else { return nil }
        // Time lost, or believed to be, makes evidence older.
        let isSteady =
            theirs.stall == .zero && look.stall == .zero && peer.stalled == .zero
            && !watch.wasAnyFrozen(since: heard.time - limit.wholeNanoseconds)
        // A goodbye told by anybody covers what came before it; a node that stood still had not asked yet.
        let isUndisputed =
            node.node?.inspectGossip { $0.inspectTombstone(of: watch.hashes[broker]) == nil } ?? false
        let isAwake = time - truth.resumedAt[node.host.index] > 15_000_000_000
        return isSteady && isUndisputed && isAwake ? time - heard.time : nil
    }
}

/// 19, of learned brokers: a light heartbeat keeps a running broker for its timeout, without any witness.
final class LightHeartbeatsKeep: Invariant {
    let number = 19
    let name = "no false eviction"
    private let watch: GossipWatch

    init(_ watch: GossipWatch) { self.watch = watch }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        // A broker that cannot answer a probe may be removed after a doubt.
        for node in cluster.nodes where node.runs && node.startedWith?.probes.isEnabled == true {
            for (broker, view) in zip(cluster.brokers, cluster.truth.views[node.index]) where !view.isServed {
                guard let at = view.extendedAt, watch.time - at < broker.timeout.wholeNanoseconds - 1_000_000_000,
                    broker.listens, !view.mayLackProbeTarget, broker.isUp, broker.host.pause == nil,
                    broker.startedAt < at,
                    cluster.world.soundSince(node.host, broker.host) ?? at < at, watch.aged[node.index] == 0,
                    [node.host, broker.host].allSatisfy({ cluster.truth.resumedAt[$0.index] < at - 1_000_000_000 }),
                    node.node?.inspectTables({ $0.brokerID(of: broker.replica) == nil }) == true,
                    node.node?.inspectGossip({ $0.inspectTombstone(of: watch.hashes[broker.index]) == nil }) == true
                else { continue }
                return
                    "\(node.host.name) lacks \(broker.replica.label) \(seconds(watch.time - at)) after its light heartbeat"
            }
        }
        return nil
    }
}

/// 11: a node is ready when it can be, and never warming again; and 3 for what only a snapshot vouches for.
final class WarmUpChecks: Invariant {
    private(set) var number = 11
    private(set) var name = ""
    private let watch: GossipWatch
    /// By node: whether any ready node has sent it the end of a snapshot in this life.
    private var filled: [(life: Int, isFilled: Bool)]
    /// By node: the groups from before its restart that it must still wait for.
    private var missing: [(life: Int, names: [String])]

    init(_ watch: GossipWatch) {
        self.watch = watch
        filled = watch.cluster.nodes.map { _ in (0, false) }
        missing = watch.cluster.nodes.map { _ in (0, []) }
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        for frame in watch.frames {
            switch frame.message {
            case .snapshotChunk(let chunk) where chunk.nextCursor == 0: break
            case .handover(let answer) where answer.isLast: break
            default: continue
            }
            filled[frame.to] = (cluster.nodes[frame.to].starts, true)
        }
        guard let node else {
            for node in cluster.nodes { if let text = provisional(cluster, node) { return text } }
            return nil
        }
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
        if isFilled { return lacking(cluster, node) ?? slaveWithoutMaster(cluster, node) }
        if isEqual || hasBrokersBack(node) { return nil }
        return "\(node.host.name) is ready \(seconds(uptime)) after its start, filled by nobody"
    }

    /// Whether the node remembers groups from before its restart, and need not wait for any of them.
    private func hasBrokersBack(_ node: SimulatedNode) -> Bool {
        !node.rememberedBrokers.isEmpty && missing[node.index] == (node.starts, [])
    }

    private func noteReturns(at node: SimulatedNode) {
        if missing[node.index].life != node.starts { missing[node.index] = (node.starts, node.rememberedBrokers) }
        guard !missing[node.index].names.isEmpty else { return }
        let left = watch.cluster.options.timeout * 13 / 24 - (node.host.now - node.startedByItsClock)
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

    /// A handed-over slave comes with its master, even a suspect one, if that runs and its timeout is far at all peers.
    private func slaveWithoutMaster(_ cluster: Cluster, _ node: SimulatedNode) -> String? {
        guard watch.time - node.startedAt < 3_000_000_000, watch.aged.allSatisfy({ $0 == 0 }),
            cluster.options.olderNode == nil, let server = node.node
        else { return nil }
        let learned = server.inspectTables { $0.learned.map(\.summary.identity.name) }
        for master in cluster.brokers where master.brokerID == 0 && master.isUp && learned.contains(master.replica.name)
        {
            let isListed = cluster.peers[node.index].allSatisfy { peer in
                let view = cluster.truth.views[peer][master.index]
                return view.token != nil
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
            let entry = look.learned.first(where: {
                $0.isProvisional && !cluster.truth.isExtended($0.identity, at: node)
            })
        else { return nil }
        let limit = (cluster.options.heartbeat * 7 / 3 + .seconds(3)).wholeNanoseconds
        let age = watch.time - node.startedAt - watch.frozen(node.index, since: node.startedAt)
        guard age > limit + limit / 1_000, watch.time - cluster.truth.resumedAt[node.host.index] > 3_000_000_000 else {
            return nil
        }
        (number, name) = (3, "no zombies")
        return "\(node.host.name) serves \(entry.identity.label) on a snapshot's word \(seconds(age)) after its start"
    }
}

extension GossipMessage.Handover {
    /// Whether nothing follows it.
    fileprivate var isLast: Bool { nextCursor == 0 && part.map { $0.offset + $0.bytes.count == $0.total } ?? true }
}
