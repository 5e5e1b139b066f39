import Basics
import BrokerAgent
import GossipCore
import NameServerCore
import NameServerNode

/// 7, 11, 12, 17, 21, 27, 28 and 36: what may be sent, and by whom. Looks at every frame on the way out.
///
/// - 7: digests and responses contain only first-hand data, and no entry that has lost its id.
/// - 11: a warming node gives no evidence.
/// - 17: nodes with equal tables exchange only digests.
/// - 21: topics that a broker has dropped are never gossiped as part of its registration.
/// - 28: a handover never makes an entry younger.
/// - 36: nodes can decode each other's frames.
final class FrameChecks: GossipChecks, Invariant {
    /// By node: fingerprints of the digests that its present life has sent.
    private var digests: [(life: Int, last: UInt64, all: Set<UInt64>)]
    /// By node: the root and the tables when a digest was last compared with what the tables hold.
    private var compared: [(life: Int, root: SketchSymbol, revision: UInt64)]

    override init(_ watch: GossipWatch) {
        digests = Array(repeating: (0, 0, []), count: watch.cluster.nodes.count)
        compared = Array(repeating: (0, .zero, 0), count: watch.cluster.nodes.count)
        super.init(watch)
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        if let name = watch.garbled { return fail(36, "nodes meet", "\(name) sends a frame that cannot be read") }
        guard let node, let look = watch.looks[node.index] else { return nil }
        for frame in watch.frames where frame.from == node.index && frame.life == look.life {
            let text = content(frame, look) ?? need(frame, look) ?? size(frame)
            if let text { return "\(node.host.name) to \(cluster.nodes[frame.to].host.name): \(text)" }
        }
        return digestsOfPeers(node.index, look)
    }

    // MARK: 7 and 11

    private func content(_ frame: GossipWatch.Frame, _ look: GossipWatch.Look) -> String? {
        switch frame.message {
        case .syn(let syn): return digest(syn.digest, frame, look)
        case .synAck(let answer): return digest(answer.digest, frame, look) ?? reports(answer.ages, frame, look)
        case .ack(let answer): return reports(answer.ages, frame, look)
        case .item(let answer):
            for record in answer.entries.compactMap(\.record) { if let text = told(record, frame) { return text } }
            if let image = answer.image, image.offset == 0, image.bytes.count == image.total {
                return images(image.bytes, of: answer.entries.compactMap(\.record), frame)
            }
            return nil
        case .handover(let answer):
            if isWarming(frame.from, look) { return fail(11, "warming is silent", "a handover while warming up") }
            for entry in answer.entries {
                if let text = entry.origin == nil ? told(entry.record, frame) : handedOn(entry.record, frame) {
                    return text
                }
            }
            let isHeard = answer.part == nil && answer.entries.allSatisfy { $0.origin == nil }
            return isHeard ? images(answer.images, of: answer.entries.map(\.record), frame) : nil
        default: return nil
        }
    }

    /// Before the event and after it: in between it may have become ready.
    private func isWarming(_ node: Int, _ look: GossipWatch.Look) -> Bool {
        look.state == .warming && (watch.before[node].map { $0.state == .warming } ?? true)
    }

    private func digest(_ digest: Digest, _ frame: GossipWatch.Frame, _ look: GossipWatch.Look) -> String? {
        note(digest, frame)
        guard digest.root == look.root || digest.root == frame.root else {
            return fail(7, "first-hand only", "a digest of data that is not first-hand")
        }
        guard digest.root == look.root else { return nil }
        let state = (look.life, look.root, look.revision)
        if compared[frame.from] == state { return nil }
        compared[frame.from] = state
        // XOR over what the tables hold themselves, made anew.
        let server = watch.cluster.nodes[frame.from].node
        let items = server?.inspectTables { tables in
            tables.tokensWithID.compactMap { tables.summary(of: $0) }.map {
                SimulatedNode.hash.item(
                    replica: SimulatedNode.hash.replica($0.identity), registration: $0.registrationHash)
            }
        }
        guard let items, digest.root.count == items.count, digest.root.sum == items.reduce(0, ^) else {
            return fail(7, "first-hand only", "the digest is not that of its first-hand replicas")
        }
        return nil
    }

    private func note(_ digest: Digest, _ frame: GossipWatch.Frame) {
        if digests[frame.from].life != frame.life { digests[frame.from] = (frame.life, 0, []) }
        let fingerprint = digest.fingerprint
        guard digests[frame.from].last != fingerprint else { return }
        digests[frame.from].last = fingerprint
        digests[frame.from].all.insert(fingerprint)
    }

    private func reports(_ ages: [AgeReport], _ frame: GossipWatch.Frame, _ look: GossipWatch.Look) -> String? {
        for report in ages {
            guard let heard = report.heard else { continue }
            if isWarming(frame.from, look) { return fail(11, "warming is silent", "evidence while warming up") }
            guard let broker = watch.hashes.firstIndex(of: report.replica) else { continue }
            if let text = told(heard.hearing, broker, frame) { return text }
        }
        return nil
    }

    private func told(_ record: ReplicaRecord, _ frame: GossipWatch.Frame) -> String? {
        guard let broker = watch.cluster.brokers.first(where: { $0.replica == record.summary.identity }) else {
            return nil
        }
        return told(record.hearing, broker.index, frame)
    }

    /// A node tells only what it heard itself in this life, and no younger than that is.
    private func told(_ hearing: ReportedHearing, _ broker: Int, _ frame: GossipWatch.Frame) -> String? {
        let label = watch.cluster.brokers[broker].replica.label
        guard let last = watch.heard[frame.from][broker].last, last.life == frame.life else {
            return fail(7, "first-hand only", "an age of \(label), which was never first-hand")
        }
        let age = watch.time - last.time
        let told = hearing.age.wholeNanoseconds
        // Its clock may be slow, or have stood still without its knowing.
        let slow = told / 1_000 + 1_000 + watch.frozen(frame.from, since: last.time)
        guard told + slow < age else { return nil }
        return fail(
            7, "first-hand only", "it reports \(label) as \(seconds(told)) old; the true age is \(seconds(age))")
    }

    /// 28: what goes from node to node by hearsay is at least as old as the last heartbeat that anybody heard.
    private func handedOn(_ record: ReplicaRecord, _ frame: GossipWatch.Frame) -> String? {
        let cluster = watch.cluster
        guard let broker = cluster.brokers.first(where: { $0.replica == record.summary.identity }),
            let heard = cluster.truth.lastHeard[broker.index], !watch.wasAnyFrozen(since: heard)
        else { return nil }
        let (age, told) = (watch.time - heard, record.hearing.age.wholeNanoseconds)
        if told + told / 1_000 + 1_000_000 >= age { return nil }
        return fail(
            28, "hearsay ages",
            "\(broker.replica.label) is handed on as \(seconds(told)) old; the true age is \(seconds(age))")
    }

    // MARK: 21

    private func images(_ bytes: [UInt8], of records: [ReplicaRecord], _ frame: GossipWatch.Frame) -> String? {
        guard let images = try? RegistrationImages.decode(bytes, replicas: records.count) else { return nil }
        for (place, record) in records.enumerated() {
            guard let broker = watch.cluster.brokers.first(where: { $0.replica == record.summary.identity }),
                !broker.dropped.isEmpty
            else { continue }
            var names: [String] = []
            images.forEachTopic(of: place) { name, topic in
                if !topic.marks.isExtra { names.append(String(decoding: name, as: UTF8.self)) }
            }
            // What an operator has put there is no residue.
            for name in names where !watch.cluster.administrator.registeredTopics.contains(name) {
                guard let drop = broker.dropped[name], broker.topics[name] == nil else { continue }
                // The second registration after it, and the time in which pieces of a split one may come.
                let later = watch.heard[frame.from][broker.index].filter { $0.time > drop + 100_000_000 }
                guard let first = later.first, later.last!.life == first.life else { continue }
                let limit = watch.cluster.options.heartbeat * 2 + .seconds(10) + watch.cluster.options.scan
                if watch.time - first.time > limit.wholeNanoseconds + watch.frozen(frame.from, since: drop) {
                    return fail(21, "residue stays", "\(name), which \(record.summary.identity.label) dropped")
                }
            }
        }
        return nil
    }

    // MARK: 17

    private func need(_ frame: GossipWatch.Frame, _ look: GossipWatch.Look) -> String? {
        let what: String
        switch frame.message {
        case .sketchRequest: what = "sketch"
        case .listRequest: what = "list"
        case .itemRequest(let request) where request.imageOffset == nil: what = "items"
        default: return nil
        }
        // A node that was started under a wrong name is known to the sender by that name.
        let receiver = watch.cluster.nodes[frame.to]
        let peer = watch.peer(receiver.node?.inspectGossip { $0.settings.node } ?? receiver.host.name, of: frame.from)
        guard let digest = peer?.now.digest, digest.root == look.root,
            let last = watch.before[frame.from], last.root == look.root,
            // A comparison that began before the two were equal is finished.
            peer?.now.comparedOwn ?? look.root == look.root,
            // Of several frames that came at once, one may have told of another set.
            look.counters.framesReceived - last.counters.framesReceived <= 1
        else { return nil }
        return fail(17, "equality is free", "asks for the \(what) of an equal set")
    }

    // MARK: 17 and 27

    private func size(_ frame: GossipWatch.Frame) -> String? {
        let cap: Int
        switch frame.message {
        case .syn(let syn): cap = 160 + 8 * syn.asks.count
        case .synAck(let answer): cap = 176 + 8 * answer.asks.count + 40 * answer.ages.count
        case .ack(let answer): cap = 64 + 40 * answer.ages.count
        default: cap = WireLimits.frameBytes
        }
        if frame.size <= cap { return nil }
        return fail(17, "equality is free", "a frame of \(frame.size) bytes")
    }

    // MARK: 12

    /// What a node holds for its peer's digest was sent by the life that the link belongs to.
    private func digestsOfPeers(_ node: Int, _ look: GossipWatch.Look) -> String? {
        guard watch.isFresh[node] else { return nil }
        for (place, _) in watch.changes[node] {
            let peer = watch.peers[node][place]
            guard let digest = peer.digest, let other = watch.number(ofPeer: place, of: node),
                let life = watch.contacts[node][other].last?.peerLife, peer.firstContact != nil,
                watch.looks[other]?.life == life
            else { continue }
            if digests[other].life == life,
                digests[other].last == digest.fingerprint || digests[other].all.contains(digest.fingerprint)
            {
                continue
            }
            return fail(
                12, "one incarnation",
                "\(watch.cluster.nodes[node].host.name) goes by a digest of \(peer.name)'s former life")
        }
        return nil
    }
}

/// 12, of names: no node is connected to a copy of a peer while it can reach that peer.
final class OneNodeAName: GossipCheck, Invariant {
    let number = 12
    let name = "one incarnation"

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        if node != nil || watch.sharedNames.isEmpty { return nil }
        for node in cluster.nodes where node.runs {
            for peer in watch.peers[node.index] where peer.isLinked {
                guard let original = cluster.nodes.first(where: { $0.host.name == peer.name }), haveMet(original, node),
                    original.node?.inspectGossip({ $0.settings.node }) == peer.name,
                    let copy = cluster.nodes.first(where: {
                        $0 !== original && $0.node?.inspectGossip { $0.incarnation } == peer.incarnation
                    })
                else { continue }
                return "\(node.host.name) is connected to the copy of \(peer.name) on \(copy.host.name)"
            }
        }
        return nil
    }

    /// Whether the two have had the time of invariant 36 to connect. A node that has just started gets none.
    private func haveMet(_ original: SimulatedNode, _ node: SimulatedNode) -> Bool {
        guard original.runs, let sound = watch.cluster.world.soundSince(original.host, node.host) else { return false }
        let resumedAt = watch.cluster.truth.resumedAt
        let disturbed = max(sound, resumedAt[original.host.index], resumedAt[node.host.index])
        return watch.time - original.startedAt > NodesMeet.dialling
            && watch.time - disturbed > NodesMeet.givingUp + NodesMeet.dialling
    }
}

extension Digest {
    /// Tells two digests apart; cheaper than a hash that withstands enemies.
    fileprivate var fingerprint: UInt64 {
        var value: UInt64 = 0x9E37_79B9_7F4A_7C15
        for part in [
            UInt64(state.rawValue) << 8 | UInt64(mode.rawValue), UInt64(localHealth), UInt64(replicas), UInt64(late),
            root.sum, root.check, UInt64(bitPattern: Int64(root.count)), versionXor, keyValueDigest,
            administrationDigest, UInt64(epoch),
        ] {
            let product = (value ^ part).multipliedFullWidth(by: 0xD6E8_FEB8_6659_FD93)
            value = product.high ^ product.low
        }
        return value
    }
}
