import Basics
import GossipCore
import NameServerCore
import NameServerNode

/// 36: two nodes that run, with a sound network between them, compare. Else there would be no calm, and nothing of what is owed then.
final class NodesMeet: GossipCheck, Invariant {
    let number = 36
    let name = "nodes meet"
    private var unlinked = Lasting()
    private var silent = Lasting()

    /// Three attempts to dial, each after the longest wait (gossip.md 2.6).
    static let dialling: Int64 = 21_000_000_000
    /// A link that is dead, and says nothing, is given up after three exchanges of 18 s at the worst.
    static let givingUp: Int64 = 54_000_000_000

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard cluster.options.degree == nil, watch.sharedNames.isEmpty else { return nil }
        for node in cluster.nodes {
            for other in cluster.nodes[..<node.index] {
                let pair = node.index * cluster.nodes.count + other.index
                let may =
                    watch.calm.duration == 0 && node.runs && other.runs && cluster.world.isSound(node.host, other.host)
                    && node.mayMeet(other)
                let peers =
                    may
                    ? [
                        watch.peer(other.host.name, of: node.index)?.now,
                        watch.peer(node.host.name, of: other.index)?.now,
                    ] : []
                let isUnlinked = may && peers.allSatisfy { $0?.isLinked != true }
                let isSilent = may && peers[0]?.lastExchange.map { node.host.now - $0 > .seconds(3) } ?? true
                let (apart, mute) = (
                    unlinked.note(pair, isUnlinked, at: watch.time), silent.note(pair, isSilent, at: watch.time)
                )
                guard apart > Self.dialling || mute > Self.givingUp + Self.dialling else { continue }
                return "\(node.host.name) and \(other.host.name) have not compared for \(seconds(mute))"
            }
        }
        return nil
    }
}

/// 23, of the tables: when all is well again for long enough, nothing is kept of brokers that are gone.
final class NothingLeft: Invariant {
    let number = 23
    let name = "bounds"

    func checkAfterHealing(_ cluster: Cluster) -> String? {
        for node in cluster.nodes {
            guard
                let (names, figures) = node.node?.inspectTables({ ($0.inspectedNames, $0.figures(now: node.host.now)) })
            else { continue }
            let up = cluster.brokers.filter { $0.isUp && $0.registers(at: node) }.map(\.replica)
            let crowded = node.node?.inspectTables { tables in
                Nomad.crowdTopics.count { tables.inspectIsNamed(topic: $0) }
            }
            let counts = [
                ("topics of a crowd", crowded ?? 0, 0),
                ("live entries", figures.brokers, up.count), ("addresses", names.addresses, up.count),
                ("names of groups", names.groups, Set(up.map(\.name)).count),
                ("clusters", names.clusters, Set(up.map(\.cluster)).count),
                ("closed connections", figures.closing, 0), ("excluded brokers", figures.aside, 0),
                ("contested places", figures.contested, 0),
            ]
            if let (what, kept, most) = counts.first(where: { $0.1 > $0.2 }) {
                return "\(node.host.name) keeps \(kept) \(what), not \(most)"
            }
        }
        return nil
    }
}

/// 22: a frame that is turned down changes nothing but counters.
///
/// Limits: it covers late, duplicated and unauthorized frames. Lying peers are in scenario 22 and `GossipCoreTests`.
final class RefusedFrames: GossipCheck, Invariant {
    let number = 22
    let name = "refused frames change nothing"

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard let node, watch.isFresh[node.index], let look = watch.looks[node.index],
            let last = watch.before[node.index], last.life == look.life
        else { return nil }
        let (now, old) = (look.counters, last.counters)
        let refused =
            now.malformedFrames - old.malformedFrames + now.unsolicitedAnswers - old.unsolicitedAnswers
            + now.refusedLinks - old.refusedLinks
        let received = now.framesReceived - old.framesReceived
        guard refused > 0, refused == received, now.exchanges == old.exchanges else { return nil }
        let hasRisen = zip(look.evidence, last.evidence).contains { new, old in
            new.contains { record in
                old.first { $0.peer == record.peer }.map { $0.life.earliest < record.life.earliest } ?? true
            }
        }
        // Time may change more in the same turn: a broker becomes late and is held, a topic leaves its registration image.
        let hasLearned = now.learned > old.learned
        // The link of a damaged frame ends, and with it the digest that came by it.
        let hasBeenTold = watch.changes[node.index].contains { place, old in
            let new = watch.peers[node.index][place]
            return new.incarnation != old?.incarnation || (new.digest != old?.digest && new.digest != nil)
        }
        let changed = [(hasRisen, "an age"), (hasLearned, "a broker"), (hasBeenTold, "a peer")].first { $0.0 }?.1
        return changed.map { "\(node.host.name) believes a frame that it turned down, of \($0)" }
    }
}

/// 27: what one frame of gossip makes a node do takes at most a millisecond, by a simple model of the cost.
///
/// Virtual time does not pass while a node works, so work is counted instead: what a frame and a byte, received or sent,
/// cost on the machine of the measurements, rounded up.
final class GossipCost: GossipCheck, Invariant {
    let number = 27
    let name = "stock traffic waits at most 1 ms"
    private static let frame = 4_000
    private static let byte = 8

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard let node, watch.isFresh[node.index], let look = watch.looks[node.index],
            let last = watch.before[node.index], last.life == look.life
        else { return nil }
        // Each goodbye is told at once.
        let goodbyes = look.tables.unregistrations - last.tables.unregistrations
        let inputs = max(1, look.counters.framesReceived - last.counters.framesReceived + goodbyes)
        let frames = look.counters.framesSent - last.counters.framesSent + inputs
        let bytes =
            look.counters.bytesSent - last.counters.bytesSent + look.counters.bytesReceived
            - last.counters.bytesReceived
        let cost = (frames * Self.frame + bytes * Self.byte) / inputs
        if cost <= 1_000_000 { return nil }
        return "\(node.host.name) works \(cost / 1_000) us on one frame: \(frames) frames, \(bytes) bytes"
    }
}
