import Basics
import GossipCore
import NameServerCore
import NameServerNode

/// 29: who is put aside has been silent for a majority that listened, or left their questions unanswered; and no node that answers
/// hears it.
final class PutAsideByMajority: Invariant {
    let number = 29
    let name = "put aside by a majority, heard by nobody"
    private let watch: GossipWatch
    private var joined = Lasting()
    private var heard = Lasting()
    /// What each node's clock seems to have lost.
    private var stalls: [Int: Duration] = [:]
    private var unchanged = Lasting()
    /// For so long after its clock seems to have jumped, a node takes all that it hears for old.
    private static let readingOut: Int64 = 5_000_000_000

    /// By reason, then node and broker: true time of the last look at which it could have said that the broker is gone.
    private var saidGoneAt: [AsideReason: [Int: Int64]] = [:]
    /// A peer's word was given in answer to a question of the last 3 s, and after a look of the checks.
    private static let wordAge: Int64 = 4_000_000_000

    /// A node that hears a broker is asked within a period, and tells what is 5 s old at most.
    private static let patience: Int64 = 8_000_000_000

    init(_ watch: GossipWatch) { self.watch = watch }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        if let node { return decided(cluster, node) }
        return lasting(cluster)
    }

    // MARK: When it is decided

    private func decided(_ cluster: Cluster, _ node: SimulatedNode) -> String? {
        guard watch.isFresh[node.index], let look = watch.looks[node.index], let last = watch.before[node.index],
            last.life == look.life, last.hearingsRead != look.hearingsRead
        else { return nil }
        for broker in cluster.brokers.indices {
            guard let reason = look.hearings[broker]?.aside, last.hearings[broker]?.aside != reason else { continue }
            let witnesses = cluster.nodes.filter { other in
                let saidAt = other === node ? nil : saidGoneAt[reason]?[other.index * cluster.brokers.count + broker]
                return saysGone(other, watch.hearing(of: broker, at: other), reason)
                    || saidAt.map { watch.time - $0 <= Self.wordAge } == true
            }
            if witnesses.count >= 2, witnesses.count * 2 > cluster.nodes.count { continue }
            return "\(node.host.name) put \(cluster.brokers[broker].replica.label) aside (\(reason)) by the word of "
                + "\(witnesses.map(\.host.name)) of \(cluster.nodes.count) nodes"
        }
        return nil
    }

    /// Whether the node has listened for long enough, and in vain.
    private func saysGone(_ node: SimulatedNode, _ hearing: Hearing?, _ reason: AsideReason) -> Bool {
        guard node.node != nil, node.host.pause == nil, let signs = hearing?.signs else { return false }
        // Less what clocks may be apart, and what is looked at once a second.
        let silence = watch.cluster.options.heartbeat * 34 / 30 - .seconds(2)
        switch reason {
        case .machineSilent:
            let listening = max(node.startedAt, watch.cluster.truth.listensSince[node.host.index])
            return node.host.now - signs.machineHeard >= silence && watch.time - listening >= silence.wholeNanoseconds
        case .processHung: return signs.askedAt != nil
        }
    }

    private func noteWord(of node: SimulatedNode, on broker: Int) {
        guard let hearing = watch.looks[node.index]?.hearings[broker], let signs = hearing.signs,
            signs.askedAt != nil || !hearing.hearsMachine(at: node.host.now)
        else { return }
        for reason in [AsideReason.machineSilent, .processHung] where saysGone(node, hearing, reason) {
            saidGoneAt[reason, default: [:]][node.index * watch.hashes.count + broker] = watch.time
        }
    }

    // MARK: Afterwards

    private func lasting(_ cluster: Cluster) -> String? {
        let steady = cluster.nodes.indices.map { node in
            let stall = watch.looks[node]?.stall ?? .zero
            return unchanged.note(node, stalls.updateValue(stall, forKey: node) == stall, at: watch.time)
                > Self.readingOut
        }
        // By node: those whose word it has had for a while.
        var answering = cluster.nodes.indices.map { [$0] }
        for node in cluster.nodes {
            for other in cluster.nodes where other !== node {
                let pair = node.index * cluster.nodes.count + other.index
                let isThere = steady[node.index] && steady[other.index] && answers(other, to: node)
                if joined.note(pair, isThere, at: watch.time) > Self.patience {
                    answering[node.index].append(other.index)
                }
            }
        }
        for broker in cluster.brokers.indices {
            let hearing = cluster.nodes.filter {
                heard.note($0.index * cluster.brokers.count + broker, hears($0, broker), at: watch.time) > Self.patience
            }
            for node in cluster.nodes where node.host.pause == nil {
                noteWord(of: node, on: broker)
                guard watch.looks[node.index]?.hearings[broker]?.aside == .machineSilent else { continue }
                guard let witness = hearing.first(where: { answering[node.index].contains($0.index) }) else { continue }
                return "\(node.host.name) leaves \(cluster.brokers[broker].replica.label) out, whose machine "
                    + "\(witness.host.name) hears"
            }
        }
        return nil
    }

    private func answers(_ other: SimulatedNode, to node: SimulatedNode) -> Bool {
        guard node.host.pause == nil, other.host.pause == nil, watch.looks[other.index] != nil,
            watch.cluster.options.areBothNew(node.index, other.index),
            let peer = watch.peer(other.host.name, of: node.index)?.now, peer.isWitness, let last = peer.lastExchange
        else { return false }
        return node.host.now - last < .seconds(3)
    }

    /// Whether the broker's machine has been heard there a moment ago.
    private func hears(_ node: SimulatedNode, _ broker: Int) -> Bool {
        guard node.node != nil, let signs = watch.looks[node.index]?.hearings[broker]?.signs,
            !watch.mayHaveRestarted(watch.cluster.brokers[broker])
        else { return false }
        return node.host.now - signs.machineHeard < .seconds(6)
    }
}

/// 30: a broker that is gone is in nobody's answers 3 s after the 34, when all nodes were there and compared all the while, no clock jumped, and most of
/// them had its connection; but for those that fell silent with many others, living ones among them: they keep their timeouts (3).
final class DeadBrokersLeave: Invariant {
    let number = 30
    let name = "dead brokers leave"
    private let watch: GossipWatch
    /// By broker: until when a link may have held back its close, or signs of its machine from before its death.
    private var heldBackUntil: [Int: Int64] = [:]

    init(_ watch: GossipWatch) { self.watch = watch }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard node == nil, cluster.options.mode >= .protect, cluster.nodes.count > 2, cluster.options.olderNode == nil
        else { return nil }
        let limit = (cluster.options.heartbeat * 34 / 30 + .seconds(3)).wholeNanoseconds
        for broker in cluster.brokers { noteLinks(of: broker, cluster) }
        guard watch.calm.duration > 2 * limit else { return nil }
        for broker in cluster.brokers {
            // What the network held back may come after its death.
            guard let down = broker.downSince, watch.time - max(down, heldBackUntil[broker.index] ?? 0) > limit,
                isMissed(broker, cluster),
                (watch.lastHeard(of: broker.index, except: -1) ?? 0) <= down,
                !isOneOfMany(broker, cluster)
            else { continue }
            for node in cluster.nodes where cluster.truth.views[node.index][broker.index].isServed {
                let spared = node.node?.inspectGossip { $0.inspectSparedSince(watch.hashes[broker.index]) } ?? nil
                let lost = Duration.nanoseconds(watch.time - down)
                if let spared, spared > node.host.now + (.zero - lost) { continue }
                return "\(node.host.name) serves \(broker.replica.label), gone for \(seconds(watch.time - down))"
            }
        }
        return nil
    }

    /// The machine of a process that was killed behind a cut answers when that is over, and its close may take two minutes more.
    private func noteLinks(of broker: SimulatedBroker, _ cluster: Cluster) {
        guard broker.downSince != nil else {
            heldBackUntil[broker.index] = nil
            return
        }
        if cluster.nodes.allSatisfy({ cluster.world.isSound($0.host, broker.host, mayBeCut: !broker.host.isOn) }) {
            return
        }
        heldBackUntil[broker.index] = watch.time + (broker.host.isOn ? Retransmission.longest : 1_000_000_000)
    }

    /// Whether a majority still listens to it. (One that said goodbye to the others is silent for a single node.)
    private func isMissed(_ broker: SimulatedBroker, _ cluster: Cluster) -> Bool {
        let count = cluster.nodes.count {
            let hearing = watch.looks[$0.index]?.hearings[broker.index]
            return hearing?.isConnected == true && hearing?.signs != nil
        }
        return count >= 2 && count * 2 > cluster.nodes.count
    }

    /// Whether so many went with it that the nodes may look for the fault at themselves.
    private func isOneOfMany(_ broker: SimulatedBroker, _ cluster: Cluster) -> Bool {
        let span = (cluster.options.heartbeat + .seconds(3)).wholeNanoseconds
        let count = cluster.brokers.count {
            guard let down = broker.downSince, let other = $0.downSince else { return false }
            return abs(other - down) <= span
        }
        return count >= 3
    }
}

/// 30, of processes: one that stands still is in nobody's answers 10 s after its heartbeat is late everywhere, when the nodes compare and
/// all have heard its machine for so long that no late close can come; but for one of many.
final class HungBrokersLeave: Invariant {
    let number = 30
    let name = "dead brokers leave"
    private let watch: GossipWatch
    private var reachable = Lasting()
    private var late = Lasting()

    /// Linux sends again for two minutes at most.
    private static let lateClose: Int64 = 135_000_000_000

    init(_ watch: GossipWatch) { self.watch = watch }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard node == nil, cluster.options.mode >= .protect, cluster.nodes.count > 1, cluster.options.olderNode == nil
        else { return nil }
        for broker in cluster.brokers {
            let reached = reachable.note(
                broker.index, cluster.nodes.allSatisfy { hearsMachine($0, broker.index) }, at: watch.time)
            let isLate =
                broker.host.pause == .process
                && cluster.nodes.allSatisfy { node in
                    cluster.world.isSound(node.host, broker.host)
                        && watch.hearing(of: broker.index, at: node)?.isLate(at: node.host.now) == true
                        && node.node?.inspectGossip { $0.inspectSparedSince(watch.hashes[broker.index]) == nil } == true
                }
            guard late.note(broker.index, isLate, at: watch.time) > 10_000_000_000,
                min(reached, watch.calm.duration) > Self.lateClose,
                let node = cluster.nodes.first(where: { cluster.truth.views[$0.index][broker.index].isServed })
            else { continue }
            return "\(node.host.name) serves \(broker.replica.label), whose process stands still"
        }
        return nil
    }

    private func hearsMachine(_ node: SimulatedNode, _ broker: Int) -> Bool {
        watch.looks[node.index]?.hearings[broker]?.hearsMachine(at: node.host.now) == true
    }
}

/// 31: brokers that fell silent together are put aside only while they are few.
final class ManyAreSpared: Invariant {
    let number = 31
    let name = "many are spared"
    private let watch: GossipWatch
    private var many = Lasting()
    /// By node, then broker: true time when its machine was last heard there.
    private var heardAt: [[Int64]]

    init(_ watch: GossipWatch) {
        self.watch = watch
        heardAt = watch.cluster.nodes.map { _ in watch.cluster.brokers.map { _ in 0 } }
    }

    /// A broker falls silent when the last node that answers ceases to hear it, and any peer may be that one.
    private func fellTogether(_ brokers: [Int], at node: Int) -> Bool {
        let span = watch.cluster.options.heartbeat.wholeNanoseconds
        return (heardAt.indices.map { [node, $0] } + [Array(heardAt.indices)]).allSatisfy { hearers in
            let times = brokers.compactMap { broker in hearers.map { heardAt[$0][broker] }.max() }.sorted()
            return times[times.count - 1] - times[0] <= span
        }
    }

    private func noteSigns(at node: SimulatedNode) {
        guard node.host.pause == nil, let hearings = watch.looks[node.index]?.hearings else { return }
        let offset = watch.time - node.host.now.nanoseconds
        for broker in hearings.indices {
            if let heard = hearings[broker]?.signs?.machineHeard {
                heardAt[node.index][broker] = heard.nanoseconds + offset
            }
        }
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        if node != nil { return nil }
        for node in cluster.nodes {
            noteSigns(at: node)
            guard let look = watch.looks[node.index], look.hasAside else {
                _ = many.note(node.index, false, at: watch.time)
                continue
            }
            // Nomads count, too.
            let count = (node.node?.inspectTables { $0.figures(now: node.host.now).brokers } ?? 0) + look.learned.count
            let aside = look.hearings.indices.filter { look.hearings[$0]?.aside == .machineSilent }
            let isTooMany = aside.count >= 3 && aside.count * 2 > count && fellTogether(aside, at: node.index)
            // A moment may pass until the last of them counts as silent.
            if many.note(node.index, isTooMany, at: watch.time) > 3_000_000_000 {
                return
                    "\(node.host.name) put \(aside.count) of \(count) brokers aside, which fell silent together"
            }
        }
        return nil
    }
}
