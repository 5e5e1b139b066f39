import Basics
import GossipCore
import NameServerCore
import NameServerNode

/// 4: a broker that is kept or learned by the heartbeats of peers rests on as many witnesses as it must.
final class Witnessed: GossipCheck, Invariant {
    let number = 4
    let name = "witnesses"
    private var lasting = Lasting()

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        for (node, look) in zip(cluster.nodes, watch.looks) {
            for (broker, view) in zip(cluster.brokers, cluster.truth.views[node.index]) {
                let text = node.runs && view.isServed ? look.flatMap { unwitnessed(node, $0, broker.index) } : nil
                let time = lasting.note(node.index * cluster.brokers.count + broker.index, text != nil, at: watch.time)
                if let text, time > 0 { return "\(node.host.name) serves \(broker.replica.label), \(text)" }
            }
        }
        return nil
    }

    /// A silent replica that is held is vouched for by the configured number of witnesses.
    private func unwitnessed(_ node: SimulatedNode, _ look: GossipWatch.Look, _ broker: Int) -> String? {
        guard let hearing = look.hearings[broker] else { return learnedUnwitnessed(node, look, broker) }
        let (now, silence) = (node.host.now, node.host.now - hearing.lastHeard)
        guard silence > hearing.timeout + .seconds(1) else { return nil }
        // The time for which the node was paused needs no witness. Invariant 3 limits it.
        let paused = watch.cluster.truth.pausedTime(of: node.host, since: watch.time - silence.wholeNanoseconds)
        guard silence - .nanoseconds(paused) > hearing.timeout + .seconds(1) else { return nil }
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
///
/// Limits: a learned broker may be removed after a doubt if neither a peer's copy nor an answer has named its port to
/// the node.
final class NoFalseEviction: GossipCheck, Invariant {
    let number = 19
    let name = "no false eviction"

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
final class LightHeartbeatsKeep: GossipCheck, Invariant {
    let number = 19
    let name = "no false eviction"

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        // A broker that cannot answer a probe may be removed after a doubt.
        for node in cluster.nodes where node.runs && node.startedWith?.probes.isEnabled == true {
            for (broker, view) in zip(cluster.brokers, cluster.truth.views[node.index]) where !view.isServed {
                guard let at = view.extendedAt, watch.time - at < broker.timeout.wholeNanoseconds - 1_000_000_000,
                    broker.listens, cluster.truth.wire[node, broker].knowsPort, broker.isUp, broker.host.pause == nil,
                    broker.startedAt < at,
                    cluster.world.soundSince(node.host, broker.host) ?? at < at, watch.aged[node.index] == 0,
                    [node.host, broker.host].allSatisfy({ cluster.truth.resumedAt[$0.index] < at - 1_000_000_000 }),
                    node.detectorID(of: broker) == nil,
                    node.node?.inspectGossip({ $0.inspectTombstone(of: watch.hashes[broker.index]) == nil }) == true
                else { continue }
                return
                    "\(node.host.name) lacks \(broker.replica.label) \(seconds(watch.time - at)) after its light heartbeat"
            }
        }
        return nil
    }
}
