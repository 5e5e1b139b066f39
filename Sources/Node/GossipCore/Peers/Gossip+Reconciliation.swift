import Basics

// Which replicas do two nodes hold in different states? Equal roots: none, at no cost. Otherwise symbols of the peer's
// sketch are asked for until the difference decodes, or its list; then the items that this node lacks are named.

/// Working out one difference.
struct Reconciliation {
    enum Phase {
        /// Symbols are asked for.
        case sketch(SketchDecoder)
        /// The whole list is, part by part, from `cursor` on.
        case list(cursor: UInt64, items: [UInt64])
    }

    /// The two sets it belongs to.
    let roots: RootPair
    let epoch: UInt32
    let startedAt: Instant
    var phase: Phase
}

extension Gossip {
    /// Reconciliations and requests for items that got no answer are given up after so many periods.
    static let repairPatience = 5

    /// What the peer's digest says beside ours.
    mutating func compare(
        _ digest: Digest, asks: [UInt64], with peer: Int, _ tables: borrowing some FirstHandTables & ~Copyable,
        now: Instant
    ) {
        peers[peer].session.digest = digest
        peers[peer].session.asks = asks
        let roots = RootPair(own: own.sketch.root, peer: digest.root)
        if let work = peers[peer].session.reconciliation, now - work.startedAt > settings.period * Self.repairPatience {
            // Others have their turn first: who never answers must not keep both places.
            peers[peer].session.reconciliation = nil
            peers[peer].reconcilesFrom = now + settings.period * Self.repairPatience
        }
        if let round = peers[peer].session.itemRound, now - round.sentAt > settings.period * Self.repairPatience {
            peers[peer].session.itemRound = nil
            peers[peer].session.unnamed = []
            peers[peer].session.compared = nil
        }
        if roots.own == roots.peer {
            if planted(.compareEquals) { send(.listRequest(.init(epoch: digest.epoch)), to: peer) }
            peers[peer].session.reconciliation = nil
            peers[peer].session.compared = roots
            setDifference(of: peer, SetDifference(onlyHere: [], onlyThere: []), now: now)
        } else if peers[peer].session.compared != roots, peers[peer].session.reconciliation == nil,
            peers[peer].reconcilesFrom <= now
        {
            reconcile(peer, roots, epoch: digest.epoch, now: now)
        }
        // A node that has just started does not wait for its next period to be told what its peers heard.
        advanceWarmUp(now: now)
        compareWhole(digest, with: peer, now: now)
        compareOperations(digest, with: peer, tables, now: now)
        compareLateness(of: peer, tables, now: now)
        noteDifferences(with: peer, tables, now: now)
        learnFrom(peer, tables, now: now)
    }

    private mutating func reconcile(_ peer: Int, _ roots: RootPair, epoch: UInt32, now: Instant) {
        guard peers.count(where: { $0.session.reconciliation != nil }) < GossipLimits.reconciliations else { return }
        counters.reconciliations += 1
        var decoder = SketchDecoder(local: own.sketch)
        // The peer's root came with the exchange: one missing replica is found at no cost at all.
        let root = SymbolRun(first: 0, itemCount: roots.peer.count, symbols: [roots.peer])
        if case .decoded(let difference) = decoder.receive(root) {
            return decoded(difference, roots, of: peer, now: now)
        }
        let question = SketchLadder.question(here: roots.own, there: roots.peer)
        peers[peer].session.reconciliation = Reconciliation(
            roots: roots, epoch: epoch, startedAt: now, phase: .sketch(decoder))
        ask(question, of: peer, received: decoder.received, now: now)
    }

    private mutating func ask(_ question: SketchLadder.Question, of peer: Int, received: Int, now: Instant) {
        guard let epoch = peers[peer].session.reconciliation?.epoch else { return }
        switch question {
        case .nothing: peers[peer].session.reconciliation = nil
        case .sketch(let symbols):
            let count = min(symbols - received, SketchLimits.symbolsPerRun)
            send(.sketchRequest(.init(epoch: epoch, first: received, count: count)), to: peer)
        case .list:
            peers[peer].session.reconciliation?.phase = .list(cursor: 0, items: [])
            send(.listRequest(.init(epoch: epoch)), to: peer)
        }
    }

    mutating func received(
        _ answer: GossipMessage.SketchAnswer, from peer: Int, _ tables: borrowing some FirstHandTables & ~Copyable,
        _ now: Instant
    ) {
        guard let work = peers[peer].session.reconciliation, case .sketch(var decoder) = work.phase else {
            counters.unsolicitedAnswers += 1
            return
        }
        guard answer.epoch == work.epoch else {
            // Its set has changed meanwhile: the next exchange begins anew.
            peers[peer].session.reconciliation = nil
            return
        }
        let before = decoder.received
        switch decoder.receive(answer.run) {
        case .needsMore where decoder.received == before:
            // Nothing new, for ever.
            peers[peer].session.reconciliation = nil
            peers[peer].reconcilesFrom = now + settings.period * Self.repairPatience
        case .decoded(let difference):
            peers[peer].session.reconciliation = nil
            decoded(difference, work.roots, of: peer, now: now)
            noteNamedDifferences(with: peer, tables, now: now)
        case .needsMore:
            peers[peer].session.reconciliation?.phase = .sketch(decoder)
            ask(SketchLadder.question(after: decoder.received), of: peer, received: decoder.received, now: now)
        case .failed:
            counters.failedDecodings += 1
            ask(.list, of: peer, received: 0, now: now)
        }
    }

    mutating func received(
        _ list: GossipMessage.List, from peer: Int, _ tables: borrowing some FirstHandTables & ~Copyable, _ now: Instant
    ) {
        guard let work = peers[peer].session.reconciliation, case .list(let cursor, var items) = work.phase else {
            counters.unsolicitedAnswers += 1
            return
        }
        guard list.epoch == work.epoch, list.items.first.map({ $0 >= cursor }) ?? true,
            items.count + list.items.count <= min(work.roots.peer.count, GossipLimits.listedItems)
        else {
            peers[peer].session.reconciliation = nil
            return
        }
        items += list.items
        if let next = list.next {
            peers[peer].session.reconciliation?.phase = .list(cursor: next, items: items)
            return send(.listRequest(.init(epoch: work.epoch, cursor: next)), to: peer)
        }
        peers[peer].session.reconciliation = nil
        guard own.sketch.root == work.roots.own else { return }
        let difference = SetDifference.between(own.sortedItems(), items)
        decoded(difference, work.roots, of: peer, now: now)
        noteNamedDifferences(with: peer, tables, now: now)
    }

    /// Notes a difference that was just worked out, unless the peer is yet to name some of it: then with the names, in a later
    /// turn than the decoding.
    private mutating func noteNamedDifferences(
        with peer: Int, _ tables: borrowing some FirstHandTables & ~Copyable, now: Instant
    ) {
        if peers[peer].session.unnamed.isEmpty { noteDifferences(with: peer, tables, now: now) }
    }

    private mutating func decoded(_ difference: SetDifference, _ roots: RootPair, of peer: Int, now: Instant) {
        peers[peer].session.compared = roots
        setDifference(of: peer, difference, now: now)
    }

    /// The difference with the peer is now this; items that this node cannot name are asked for.
    private mutating func setDifference(of peer: Int, _ difference: SetDifference, now: Instant) {
        peers[peer].session.onlyHere = Array(difference.onlyHere.prefix(GossipLimits.namedDifferences))
        if difference.onlyThere.isEmpty {
            peers[peer].session.remote = [:]
            peers[peer].session.unnamed = []
            return
        }
        let wanted = difference.onlyThere.prefix(GossipLimits.namedDifferences)
        let still = Set(wanted)
        peers[peer].session.remote = peers[peer].session.remote.filter { still.contains($0.key) }
        peers[peer].session.unnamed = wanted.filter { peers[peer].session.remote[$0] == nil }
        askForItems(of: peer, now: now)
    }

    private mutating func askForItems(of peer: Int, now: Instant) {
        guard peers[peer].session.itemRound == nil, !peers[peer].session.unnamed.isEmpty else { return }
        let items = Array(peers[peer].session.unnamed.prefix(GossipLimits.itemsAsked))
        let nonce = draw()
        peers[peer].session.itemRound = Round(nonce: nonce, sentAt: now, asked: items)
        send(.itemRequest(.init(nonce: nonce, clock: now, items: items)), to: peer)
    }

    mutating func received(
        _ answer: GossipMessage.Item, from peer: Int, _ tables: borrowing some FirstHandTables & ~Copyable,
        _ now: Instant
    ) {
        if peers[peer].session.images.request?.round.nonce == answer.echo {
            return receivedImage(answer, from: peer, tables, now: now)
        }
        guard let round = peers[peer].session.itemRound, round.nonce == answer.echo else {
            counters.unsolicitedAnswers += 1
            return
        }
        peers[peer].session.itemRound = nil
        // What was registered here meanwhile, or gone from the peer, is no difference any more.
        let asked = Set(round.asked).intersection(peers[peer].session.unnamed)
        for entry in answer.entries where asked.contains(entry.item) {
            guard let record = entry.record else { continue }
            let replica = settings.hash.replica(record.summary.identity)
            // What does not hash to its item was never its state.
            guard settings.hash.item(replica: replica, registration: record.summary.registrationHash) == entry.item
            else { continue }
            peers[peer].session.remote[entry.item] = RemoteItem(replica: replica, summary: record.summary)
            adopt(
                record.hearing, registration: record.summary.registrationHash, of: replica, from: peer, round,
                clock: answer.clock, now: now)
        }
        // The peer answers from the front; what it left out is asked for again, what it no longer has is not.
        let answered = Set(answer.entries.map(\.item))
        let isProgress = !answered.isDisjoint(with: asked)
        peers[peer].session.unnamed.removeAll { answered.contains($0) || (!isProgress && asked.contains($0)) }
        askForItems(of: peer, now: now)
        noteNamedDifferences(with: peer, tables, now: now)
        // Its set is another than was compared. If it has that one again by the next exchange, the roots will not show it.
        if answer.entries.contains(where: { $0.record == nil && asked.contains($0.item) }) {
            peers[peer].session.compared = nil
        }
    }

    // MARK: Answering

    mutating func answer(_ request: GossipMessage.SketchRequest, from peer: Int, _ now: Instant) {
        guard request.first <= own.sketch.symbols.count else { return }
        let cost = request.count * SketchLadder.symbolBytes
        guard mayAnswer(peer, cost, now: now) else { return }
        let run = own.sketch.run(from: request.first, count: request.count)
        send(.sketch(.init(epoch: own.epoch, run: run)), to: peer)
    }

    mutating func answer(_ request: GossipMessage.ListRequest, from peer: Int, _ now: Instant) {
        guard mayAnswer(peer, WireLimits.listItems * 8, now: now) else { return }
        let all = own.sortedItems()
        let start = all.partitioningIndex { $0 >= request.cursor }
        let end = min(start + WireLimits.listItems, all.count)
        send(
            .list(.init(epoch: own.epoch, items: Array(all[start..<end]), next: end < all.count ? all[end] : nil)),
            to: peer)
    }

    mutating func answer(
        _ request: GossipMessage.ItemRequest, from peer: Int, _ tables: borrowing some FirstHandTables & ~Copyable,
        _ now: Instant
    ) {
        guard mayAnswer(peer, request.items.count * 128, now: now) else { return }
        var entries: [ItemEntry] = []
        var room = WireLimits.frameBytes - GossipMessage.Item.overhead
        for item in request.items {
            var entry = ItemEntry(item: item, record: record(ofItem: item, tables, now: now))
            let hearing = own.replica(item: item).flatMap { tables.hearing(of: $0.token) }
            entry.record?.probeTarget = peers[peer].carriable(hearing?.probeTarget)
            guard entry.encodedSize <= room else { break }
            room -= entry.encodedSize
            entries.append(entry)
        }
        var image: ImageChunk?
        if let offset = request.imageOffset, entries.count == 1, entries[0].record != nil {
            image = imageChunk(ofItem: entries[0].item, from: offset, room: room, tables)
        }
        guard mayAnswer(peer, image?.bytes.count ?? 0, now: now) else { return }
        send(.item(.init(echo: request.nonce, clock: now, entries: entries, image: image)), to: peer)
    }

    /// A state of a replica as peers hear it; nil when the replica is in that state no more. A node that is warming up names
    /// what it has, too; what it heard is no evidence for its peers.
    func record(
        ofItem item: UInt64, _ tables: borrowing some FirstHandTables & ~Copyable, now: Instant
    ) -> ReplicaRecord? {
        guard let entry = own.replica(item: item), let hearing = tables.hearing(of: entry.token),
            let summary = tables.summary(of: entry.token), summary.registrationHash == entry.registration
        else { return nil }
        return ReplicaRecord(summary: summary, hearing: report(hearing, now: now))
    }

    private func imageChunk(
        ofItem item: UInt64, from offset: Int, room: Int, _ tables: borrowing some FirstHandTables & ~Copyable
    ) -> ImageChunk? {
        guard let entry = own.replica(item: item), tables.hearing(of: entry.token)?.mayBeCopied == true else {
            return nil
        }
        var image = ByteWriter(capacity: 4_096)
        tables.encodeImages(of: [entry.token], into: &image)
        guard offset <= image.count, image.count <= WireLimits.imageBytes else { return nil }
        let end = min(image.count, offset + room - ImageChunk.overhead)
        return ImageChunk(offset: offset, total: image.count, bytes: Array(image.bytes[offset..<end]))
    }

    /// Whether the peer may still make this node work; if not it is told to wait.
    mutating func mayAnswer(_ peer: Int, _ bytes: Int, now: Instant) -> Bool {
        if peers[peer].budget.take(bytes, at: now) { return true }
        counters.busyAnswers += 1
        sendBusy(to: peer)
        return false
    }

    mutating func sendBusy(to peer: Int) {
        let pause = min(Int(settings.period.wholeMilliseconds), WireLimits.retryMillis)
        send(.busy(.init(retryMillis: pause)), to: peer)
    }

    /// The peer has no time for repairs: what was asked of it is asked again after a later exchange.
    mutating func wait(for peer: Int) {
        peers[peer].session.reconciliation = nil
        peers[peer].session.itemRound = nil
        peers[peer].session.unnamed = []
        peers[peer].session.compared = nil
        peers[peer].session.images.cancel()
        peers[peer].session.operationsAskedAt = nil
        // A snapshot goes on from where it was, with the next period.
        peers[peer].session.snapshot?.isWaiting = true
    }
}
