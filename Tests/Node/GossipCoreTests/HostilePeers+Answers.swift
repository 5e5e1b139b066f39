import Basics
import Testing

@testable import GossipCore

// What the peers say: answers that fit the node's questions, with lies in them.
extension HostilePeers {
    /// A well-formed answer to one of the node's questions, or a question, over a link that passed the handshake.
    func answer() {
        let connected = core.peers.indices.filter { core.peers[$0].link != nil }
        guard let index = connected.randomElement(using: &random), let link = core.peers[index].link else {
            if let link = anyLink() { deliver(.hello(hello()), on: link) }
            return
        }
        let name = core.peers[index].name
        if below(300) == 0 || peer(name).epoch == 1 { retell(name) }
        guard let message = message(to: core.peers[index], as: peer(name)) else { return }
        let before = progress(of: core.peers[index])
        deliver(message, on: link)
        tallyUp(message, index, before)
    }

    private func retell(_ name: String) {
        let records = (0..<below(30)).map { _ in record() }
        change(name) { $0.retell(core.own, records) { below(12) == 0 } }
    }

    private typealias Progress = (name: String, isSearching: Bool, compared: RootPair?, named: Int, pull: UInt64?)

    private func progress(of peer: Peer) -> Progress {
        let difference = core.reconciler[peer]
        let pull = core.transfer.pull(from: peer)?.round.nonce
        return (peer.name, difference.search != nil, difference.compared, difference.remote.count, pull)
    }

    /// What came of an answer: whether it was taken in.
    private func tallyUp(_ message: GossipMessage, _ index: Int, _ before: Progress) {
        guard index < core.peers.count, core.peers[index].name == before.name else { return }
        let after = progress(of: core.peers[index])
        switch message {
        case .synAck(let answer): tallyUp(answer.ages, index)
        case .ack(let answer): tallyUp(answer.ages, index)
        case .sketch, .list:
            if before.isSearching, !after.isSearching, after.compared != before.compared {
                tally.decoded += 1
            }
        case .item: tally.named += max(0, after.named - before.named)
        case .handover:
            if before.pull != nil, after.pull != before.pull { tally.chunks += 1 }
        default: break
        }
    }

    private func tallyUp(_ reports: [AgeReport], _ index: Int) {
        for report in reports where report.heard != nil {
            let kept = core.witnesses.evidence.evidence(of: report.replica).first { $0.peer == index }?.evidence
            guard let kept, kept.answeredAt == now else { continue }
            tally.adoptions += 1
            if kept.trusted != nil { tally.trusted += 1 }
        }
    }

    private func message(to peer: Peer, as liar: HostilePeer) -> GossipMessage? {
        if let round = core.consultations.pendingRequests(to: peer).last, below(3) > 0 {
            return .signs(
                .init(echo: round.nonce, clock: clock(of: liar.name), reports: round.asked.map { signs(of: $0) }))
        }
        switch below(20) {
        case 0...2:
            return .syn(
                .init(
                    nonce: random.next(), clock: clock(of: liar.name), digest: digest(liar), asks: hashes(liar),
                    stall: stall()))
        case 3...6:
            guard let round = core.sessions[peer].syn else { return nil }
            return .synAck(
                .init(
                    echo: round.nonce, nonce: random.next(), clock: clock(of: liar.name), digest: digest(liar),
                    ages: ages(round.asked), asks: hashes(liar), stall: stall()))
        case 7...8:
            return core.sessions[peer].synAck.map {
                .ack(.init(echo: $0.nonce, clock: clock(of: liar.name), ages: ages($0.asked)))
            }
        case 9...12: return repair(of: peer, as: liar)
        case 13...14: return image(for: peer, as: liar)
        case 15...16: return snapshot(for: peer, as: liar)
        case 17:
            guard below(8) == 0 else { return nil }
            let reports = hashes(liar).prefix(4).map {
                TombstoneReport(
                    replica: $0, reason: .unregistered, sequence: random.next(), age: .milliseconds(below(300_000)),
                    timeoutMillis: [0, 120_000, .max].randomElement(using: &random)!)
            }
            return .tombstones(.init(reports: reports))
        case 18: return question()
        default:
            if below(isErratic ? 30 : 2_000) == 0 { return .bye(.init(reason: "x")) }
            return below(2) == 0 ? .busy(.init(retryMillis: 1)) : .hint(.init())
        }
    }

    /// Mostly that it is gone.
    private func signs(of replica: UInt64) -> SignsReport {
        let age = Duration.milliseconds(below(4) == 0 ? below(100_000) : 40_000)
        let signs = ReportedSigns(
            machineAge: age, processAge: age, silence: below(4) == 0 ? nil : age,
            unanswered: below(2) == 0 ? nil : .seconds(6))
        return SignsReport(replica: replica, signs: below(10) == 0 ? nil : signs)
    }

    private func question() -> GossipMessage {
        if below(6) == 0 {
            return .signsRequest(
                .init(nonce: random.next(), replicas: core.own.all.prefix(below(20)).map(\.hash) + [random.next()]))
        }
        return switch below(5) {
        case 0, 4:
            .handoverRequest(
                .init(nonce: random.next(), clock: now, cursor: UInt64(below(100)), imageOffset: below(12)))
        case 1: .sketchRequest(.init(epoch: core.own.epoch, first: below(4_096), count: 1))
        case 2: .listRequest(.init(epoch: core.own.epoch, cursor: random.next()))
        default:
            .itemRequest(
                .init(
                    nonce: random.next(), clock: now,
                    items: [core.own.all.map { $0.item }.randomElement(using: &random) ?? 0], imageOffset: below(12)))
        }
    }

    private func repair(of peer: Peer, as liar: HostilePeer) -> GossipMessage? {
        if let round = core.reconciler[peer].itemRound {
            let entries = round.asked.prefix(16).map { item in
                ItemEntry(item: item, record: below(8) == 0 ? nil : liar.record(of: item))
            }
            return .item(.init(echo: round.nonce, clock: clock(of: liar.name), entries: entries))
        }
        guard let work = core.reconciler[peer].search else { return nil }
        // Another state than the one that is being compared: symbols of two sets, under the epoch of the first or not.
        let epoch = below(20) == 0 ? 0 : below(4) == 0 ? liar.epoch : work.epoch
        switch work.phase {
        case .sketch(let decoder):
            let run = liar.sketch.run(from: min(decoder.received, 4_096), count: 16 + below(100))
            return .sketch(.init(epoch: epoch, run: run))
        case .list(let cursor, _):
            return .list(.init(epoch: epoch, items: liar.items.filter { $0 >= cursor }, next: nil))
        }
    }

    private func image(for peer: Peer, as liar: HostilePeer) -> GossipMessage? {
        guard let pull = core.learner.pendingRequest(to: peer), let item = pull.round.asked.first,
            let record = liar.record(of: item)
        else { return nil }
        let bytes = [UInt8](repeating: 1, count: 1 + below(40))
        let offset = pull.offset
        let total = offset + bytes.count + (below(3) > 0 ? 0 : below(GossipLimits.imageBytes))
        return .item(
            .init(
                echo: pull.round.nonce, clock: clock(of: liar.name),
                entries: [ItemEntry(item: item, record: record)],
                image: ImageChunk(offset: offset, total: total, bytes: bytes)))
    }

    private func snapshot(for peer: Peer, as liar: HostilePeer) -> GossipMessage? {
        guard let pull = core.transfer.pull(from: peer) else { return nil }
        let some = liar.records.shuffled(using: &random).prefix(below(8))
        let next = below(12) == 0 ? 0 : pull.cursor &+ UInt64(below(3))
        let (echo, clock) = (pull.round.nonce, clock(of: liar.name))
        let entries = some.map {
            HandoverEntry(item: HostilePeer.item($0), record: $0, origin: below(2) == 0 ? nil : "x")
        }
        return .handover(
            .init(
                echo: echo, clock: clock, nextCursor: next, entries: entries, images: [],
                part: entries.count == 1 ? part(after: pull.image.count) : nil))
    }

    private func part(after offset: Int) -> ImageChunk {
        let bytes = [UInt8](repeating: 1, count: 1 + below(40))
        let start = below(4) == 0 ? below(100) : offset
        return ImageChunk(
            offset: start, total: start + bytes.count + (below(3) > 0 ? 0 : below(GossipLimits.imageBytes)),
            bytes: bytes)
    }

    // MARK: Parts

    /// Mostly one that can be believed.
    private func record() -> ReplicaRecord {
        var record = messages.record()
        if below(8) == 0 { return record }
        let age = age()
        record.hearing = ReportedHearing(age: age, registrationAge: age, isConnected: true)
        record.summary.timeoutMillis = below(8) == 0 ? .max : 120_000
        return record
    }

    /// Half of them within the time that a session may have lasted, so that they count.
    private func age() -> Duration { .milliseconds(below(2) == 0 ? below(4_000) : below(200_000)) }

    private func digest(_ peer: HostilePeer) -> Digest {
        let root = below(isErratic ? 4 : 40) == 0 ? core.own.sketch.root : peer.sketch.root
        return Digest(
            state: below(isErratic ? 8 : 60) == 0 ? .warming : .ready, mode: .replicate, localHealth: 0,
            replicas: root.count, late: 0, root: root, versionXor: random.next(), keyValueDigest: 0,
            administrationDigest: random.next(), epoch: peer.epoch)
    }

    /// Hashes of the node's own replicas, of claimed ones and of none.
    private func hashes(_ peer: HostilePeer) -> [UInt64] {
        let known = core.own.all.map { $0.hash } + peer.records.map { Self.hash.replica($0.summary.identity) }
        return (0..<below(12)).map { _ in below(6) == 0 ? random.next() : known.randomElement(using: &random) ?? 0 }
    }

    private func ages(_ asked: [UInt64]) -> [AgeReport] {
        asked.prefix(WireLimits.asks).map { replica in
            let age = below(6) == 0 ? .zero : age()
            return AgeReport(
                replica: replica,
                heard: below(8) == 0
                    ? nil
                    : .init(
                        hearing: ReportedHearing(age: age, registrationAge: age, isConnected: below(2) == 0),
                        registrationHash: random.next()))
        }
    }
}
