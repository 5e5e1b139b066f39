import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Serving

/// 8, 9, 10 and 23 (tombstones): who said goodbye, or was evicted, comes back on later signs of life only.
///
/// - 8: an unregistered broker stays away until a heartbeat that is certainly later.
/// - 9: evidence that may be older than an unregistration never overrides it.
/// - 10: after an expiry, only newer evidence brings a broker back.
/// - 23: everything that gossip remembers has a size limit, and expires.
final class DepartureChecks: GossipChecks, Invariant {
    /// Tombstone against evidence, by node and broker, at the last look: one second's grace for what is on its way.
    private var suspected: Set<Int> = []

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        if let node {
            return watch.looks[node.index]?.revision == watch.before[node.index]?.revision
                ? nil : checkOne(cluster, node)
        }
        var suspects: Set<Int> = []
        for node in cluster.nodes where node.node != nil && node.host.pause == nil {
            if let text = checkOne(cluster, node) ?? beaten(cluster, node, &suspects) ?? kept(node) { return text }
        }
        suspected = suspects
        return nil
    }

    private func checkOne(_ cluster: Cluster, _ node: SimulatedNode) -> String? {
        guard watch.departures[node.index] > 0, let look = watch.looks[node.index], node.host.pause == nil else {
            return nil
        }
        for broker in cluster.brokers.indices where watch.goodbyes[node.index][broker] != nil || !look.learned.isEmpty {
            let text =
                afterGoodbye(cluster, node, look, broker) ?? belowFloor(cluster, node, look, broker)
            if let text { return "\(node.host.name): \(cluster.brokers[broker].replica.label) \(text)" }
        }
        return nil
    }

    private func timeout(of broker: Int) -> Int64 { watch.cluster.brokers[broker].timeout.wholeNanoseconds }

    /// 8.
    private func afterGoodbye(
        _ cluster: Cluster, _ node: SimulatedNode, _ look: GossipWatch.Look, _ broker: Int
    ) -> String? {
        let timeout = timeout(of: broker)
        guard let goodbye = watch.goodbyes[node.index][broker], !watch.wasAnyFrozen(since: goodbye - timeout) else {
            return nil
        }
        let age = watch.time - goodbye
        if cluster.truth.views[node.index][broker].isServed {
            // A heartbeat may have raced the goodbye.
            let later = watch.lastHeard(of: broker, except: node.index).map { $0 > goodbye + 2_900_000_000 } ?? false
            if !later, age > 100_000_000 {
                return fail(8, "unregistration lasts", "unregistered \(seconds(age)) ago and is served again")
            }
        }
        // A node that is stopping still answers brokers, but no longer gossips.
        guard age > 100_000_000, age < timeout * 2 - timeout / 50, node.phase != .stopping,
            watch.cluster.truth.resumedAt[node.host.index] < goodbye
        else { return nil }
        let isKnown = node.node?.inspectGossip { $0.inspectTombstone(of: watch.hashes[broker]) != nil } ?? true
        if isKnown { return nil }
        // A node that did not have the broker does not know its timeout.
        let wasServed = cluster.truth.changes.contains {
            $0.time == goodbye && ($0.node, $0.broker) == (node.index, broker)
        }
        if !wasServed, age >= (cluster.options.timeout * 99 / 50).wholeNanoseconds { return nil }
        return fail(8, "unregistration lasts", "unregistered \(seconds(age)) ago, which is forgotten")
    }

    /// 10.
    private func belowFloor(
        _ cluster: Cluster, _ node: SimulatedNode, _ look: GossipWatch.Look, _ broker: Int
    ) -> String? {
        let timeout = timeout(of: broker)
        guard let floor = watch.floors[node.index][broker], watch.time - floor.at < timeout * 9 / 10,
            look.learned.contains(where: { $0.identity == cluster.brokers[broker].replica }),
            !watch.wasAnyFrozen(since: floor.event - timeout)
        else { return nil }
        if let later = watch.lastHeard(of: broker, except: node.index), later > floor.event { return nil }
        return fail(10, "floor", "is learned, although no node has had a heartbeat since it was removed here")
    }

    /// 9: what rests on evidence rests on some that came surely after the goodbye.
    private func beaten(_ cluster: Cluster, _ node: SimulatedNode, _ suspects: inout Set<Int>) -> String? {
        guard let look = watch.looks[node.index], let server = node.node else { return nil }
        for (broker, hash) in watch.hashes.enumerated()
        where !look.learned.isEmpty || look.hearings[broker]?.heldUntil != nil {
            guard let tombstone = server.inspectGossip({ $0.inspectTombstone(of: hash)?.event }) ?? nil else {
                continue
            }
            let replica = cluster.brokers[broker].replica
            let learned = look.learned.first { $0.identity == replica }
            let isHeld = holds(node, broker, look)
            guard learned != nil || isHeld else { continue }
            let slack = Duration.seconds(3)
            let isBacked = look.evidence[broker].contains {
                let life = learned?.isProvisional == true ? $0.life : $0.trusted
                return life.map { $0.earliest > tombstone.latest + slack } ?? false
            }
            // What was handed on from a third node comes without evidence; 28 bounds its age.
            let isHandedOn =
                learned?.isProvisional == true
                && cluster.truth.lastHeard[broker].map {
                    .nanoseconds(watch.time - $0) + slack < node.host.now - tombstone.latest
                } == true
            // The node cannot measure a pause of its own clock.
            let isExtended =
                learned != nil
                && cluster.truth.views[node.index][broker].extendedAt.map {
                    .nanoseconds(watch.time - $0 - watch.frozen(node.index, since: $0)) < node.host.now
                        - tombstone.latest
                } == true
            if isBacked || isHandedOn || isExtended { continue }
            let key = node.index * cluster.brokers.count + broker
            if suspected.contains(key) {
                return fail(
                    9, "tombstone wins",
                    "\(node.host.name) goes on serving \(replica.label) on evidence from before its unregistration")
            }
            suspects.insert(key)
        }
        return nil
    }

    /// Whether a late replica is held into the future.
    private func holds(_ node: SimulatedNode, _ broker: Int, _ look: GossipWatch.Look) -> Bool {
        guard let hearing = look.hearings[broker], node.host.now - hearing.lastHeard > hearing.timeout / 3 else {
            return false
        }
        return watch.holds(broker, at: node)
    }

    /// 23, tombstones and all other bounds.
    private func kept(_ node: SimulatedNode) -> String? {
        let found = node.node?.inspectGossip { ($0.inspectedTombstones, $0.inspectedSizes) }
        guard let (tombstones, sizes) = found else { return nil }
        // Swept every ten periods.
        if let oldest = tombstones.min(), node.host.now - oldest > .seconds(12),
            watch.time - watch.cluster.truth.resumedAt[node.host.index] > 12_000_000_000
        {
            return fail(23, "bounds", "\(node.host.name) keeps an expired tombstone")
        }
        let isWithin =
            sizes.tombstones <= GossipLimits.departures && sizes.floors <= GossipLimits.departures
            && sizes.evidence <= GossipLimits.evidence && sizes.divergences <= GossipLimits.divergences
            && sizes.links <= GossipLimits.links && sizes.peers <= GossipLimits.peers
            && sizes.reconciliations <= GossipLimits.reconciliations
        return isWithin ? nil : fail(23, "bounds", "\(node.host.name) keeps too much: \(sizes)")
    }
}

/// Invariant 8: while all nodes compare, an unregistration at one node is known to all within 5 s.
final class GoodbyesArrive: GossipCheck, Invariant {
    let number = 8
    let name = "unregistration lasts"

    /// When after a goodbye that is looked at: soon enough for the shortest timeout not to have ended its memory.
    private static let span: Range<Int64> = 5_000_000_000..<7_000_000_000

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard node == nil, watch.calm.duration > 3 * Self.span.upperBound else { return nil }
        for broker in cluster.brokers {
            guard let down = broker.downSince, Self.span.contains(watch.time - down),
                watch.goodbyes.contains(where: {
                    $0[broker.index].map { (0..<100_000_000).contains($0 - down) } == true
                })
            else { continue }
            // A heartbeat that was on its way counts as a return.
            for node in cluster.nodes
            where cluster.truth.views[node.index][broker.index].heardAt ?? 0 < down - 2_000_000_000 {
                if node.node?.inspectGossip({ $0.inspectTombstone(of: watch.hashes[broker.index]) == nil }) == true {
                    return "\(node.host.name) does not know the unregistration of \(broker.replica.label)"
                }
            }
        }
        return nil
    }
}
