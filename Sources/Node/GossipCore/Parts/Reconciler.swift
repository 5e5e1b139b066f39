// Finds the registrations in which this node and a peer differ. Each registration is one 64-bit item, and a digest carries the root
// of a sketch of all items. Equal roots mean equal sets, and cost no further message. Otherwise the node requests symbols of the
// peer's sketch until the difference decodes, or the peer's whole list if it does not. Finally it asks which replicas stand behind
// the items that it lacks.

import Basics

/// The roots of two sets at one moment.
struct RootPair: Hashable {
    var own: SketchSymbol
    var peer: SketchSymbol
}

/// A registration that a peer has and this node lacks.
struct RemoteItem {
    let replica: UInt64
    var summary: RegistrationSummary
    /// In how many exchanges it was missing, up to two. A registration on its way to both nodes is missing in one.
    var exchanges = 0
    /// It is not fetched before this, because the tables rejected it or the peer could not send it.
    var retryAt = Instant.zero
}

/// Keeps the difference to each connected peer up to date, and answers the peers' requests for theirs.
final class Reconciler: GossipPart {
    /// The difference to one peer, for as long as its link lasts.
    final class Difference: PeerState {
        /// The sets to which the following belongs; nil while it is unknown.
        fileprivate(set) var compared: RootPair?
        /// The items that the peer lacks.
        fileprivate(set) var onlyHere: [UInt64] = []
        /// The items that this node lacks, once the peer has named their replicas.
        fileprivate(set) var remote: [UInt64: RemoteItem] = [:]
        /// The items that this node lacks, before that.
        fileprivate(set) var unnamed: [UInt64] = []
        fileprivate(set) var search: Search?
        /// The pending request for names.
        fileprivate(set) var itemRound: Round?
        /// The image that the peer fetches in parts, until its last part is sent. Its marks can change while its item does not.
        fileprivate var servedImage: (item: UInt64, marks: UInt64, bytes: [UInt8])?
    }

    /// A search for the difference of two sets.
    struct Search {
        enum Phase {
            case sketch(SketchDecoder)
            case list(cursor: UInt64, items: [UInt64])
        }

        let roots: RootPair
        let epoch: UInt32
        let startedAt: Instant
        var phase: Phase
    }

    /// What a response to a request for names contained.
    struct Names {
        let response: Response
        var records: [(replica: UInt64, record: ReplicaRecord)] = []
        /// The peer no longer has some of the items. If it gets them back, the roots will not show that anything is left to name.
        var isOutdated = false
    }

    /// Only two searches run at a time, so a peer that has not answered waits while others have their turn. A new link does not
    /// end the wait.
    private final class Backoff: PeerState {
        var until = Instant.zero
    }

    let context: GossipContext
    private let clocks: Clocks
    private let differences = PerPeer<Difference>()
    private let backoffs = PerPeer<Backoff>()

    init(_ context: GossipContext, _ clocks: Clocks) { (self.context, self.clocks) = (context, clocks) }

    subscript(peer: Peer) -> Difference { differences[peer] }

    var searchCount: Int { peers.count { differences[$0].search != nil } }

    func linkClosed(_ peer: Peer) { differences.reset(peer) }

    /// The peer is busy. All that was requested is requested again after a later exchange.
    func cancelRequests(to peer: Peer) {
        let state = differences[peer]
        (state.search, state.itemRound, state.unnamed, state.compared) = (nil, nil, [], nil)
    }

    /// Makes the next exchange search again, even if the roots are the same.
    func invalidate(_ peer: Peer) { differences[peer].compared = nil }

    func countExchange(_ item: UInt64, at peer: Peer) { differences[peer].remote[item]?.exchanges += 1 }

    /// A DataVersion can change while the item stays the same.
    func setVersion(_ version: RegistrationVersion, of item: UInt64, at peer: Peer) {
        differences[peer].remote[item]?.summary.version = version
    }

    func postpone(_ item: UInt64, at peer: Peer, until end: Instant) { differences[peer].remote[item]?.retryAt = end }

    // MARK: Searching

    /// Begins a search if the peer's digest shows a difference that is not known yet.
    func compare(_ digest: Digest, with peer: Peer, now: Instant) {
        let (state, roots) = (differences[peer], RootPair(own: own.sketch.root, peer: digest.root))
        if let search = state.search, now - search.startedAt > settings.requestTimeout { giveUp(on: peer, now: now) }
        if let round = state.itemRound, now - round.sentAt > settings.requestTimeout {
            (state.itemRound, state.unnamed, state.compared) = (nil, [], nil)
        }
        if roots.own == roots.peer {
            return found(SetDifference(onlyHere: [], onlyThere: []), roots, with: peer, now: now)
        }
        guard state.compared != roots, state.search == nil, backoffs[peer].until <= now,
            searchCount < GossipLimits.reconciliations
        else { return }
        context.counters.reconciliations += 1
        var decoder = SketchDecoder(local: own.sketch)
        // The root is the first symbol, and is enough to decode a difference of one item.
        let root = SymbolRun(first: 0, itemCount: roots.peer.count, symbols: [roots.peer])
        if case .decoded(let difference) = decoder.receive(root) {
            return found(difference, roots, with: peer, now: now)
        }
        state.search = Search(roots: roots, epoch: digest.epoch, startedAt: now, phase: .sketch(decoder))
        ask(SketchLadder.question(here: roots.own, there: roots.peer), of: peer, received: decoder.received)
    }

    private func giveUp(on peer: Peer, now: Instant) {
        differences[peer].search = nil
        backoffs[peer].until = now + settings.requestTimeout
    }

    private func ask(_ question: SketchLadder.Question, of peer: Peer, received: Int) {
        let state = differences[peer]
        guard let epoch = state.search?.epoch else { return }
        switch question {
        case .nothing: state.search = nil
        case .sketch(let symbols):
            let count = min(symbols - received, SketchLimits.symbolsPerRun)
            context.send(.sketchRequest(.init(epoch: epoch, first: received, count: count)), to: peer)
        case .list:
            state.search?.phase = .list(cursor: 0, items: [])
            context.send(.listRequest(.init(epoch: epoch)), to: peer)
        }
    }

    /// Returns whether the difference has been found.
    func received(_ answer: GossipMessage.SketchAnswer, from peer: Peer, now: Instant) -> Bool {
        let state = differences[peer]
        guard let search = state.search, case .sketch(var decoder) = search.phase else {
            context.ignoreResponse()
            return false
        }
        // If the peer's set has changed meanwhile, the next exchange starts over.
        guard answer.epoch == search.epoch else {
            state.search = nil
            return false
        }
        let before = decoder.received
        switch decoder.receive(answer.run) {
        case .decoded(let difference):
            found(difference, search.roots, with: peer, now: now)
            return true
        case .needsMore where decoder.received == before: giveUp(on: peer, now: now)
        case .needsMore:
            state.search?.phase = .sketch(decoder)
            ask(SketchLadder.question(after: decoder.received), of: peer, received: decoder.received)
        case .failed:
            context.counters.failedDecodings += 1
            ask(.list, of: peer, received: 0)
        }
        return false
    }

    /// Returns whether the difference has been found.
    func received(_ list: GossipMessage.List, from peer: Peer, now: Instant) -> Bool {
        let state = differences[peer]
        guard var search = state.search, case .list(let cursor, var items) = search.phase else {
            context.ignoreResponse()
            return false
        }
        state.search = nil
        guard list.epoch == search.epoch, list.items.first.map({ $0 >= cursor }) ?? true,
            items.count + list.items.count <= min(search.roots.peer.count, GossipLimits.listedItems)
        else { return false }
        items += list.items
        if let next = list.next {
            search.phase = .list(cursor: next, items: items)
            state.search = search
            context.send(.listRequest(.init(epoch: search.epoch, cursor: next)), to: peer)
            return false
        }
        guard own.sketch.root == search.roots.own else { return false }
        found(SetDifference.between(own.sortedItems(), items), search.roots, with: peer, now: now)
        return true
    }

    private func found(_ difference: SetDifference, _ roots: RootPair, with peer: Peer, now: Instant) {
        let state = differences[peer]
        (state.search, state.compared) = (nil, roots)
        state.onlyHere = Array(difference.onlyHere.prefix(GossipLimits.namedDifferences))
        if difference.onlyThere.isEmpty, state.remote.isEmpty, state.unnamed.isEmpty { return }
        let wanted = difference.onlyThere.prefix(GossipLimits.namedDifferences)
        let remaining = Set(wanted)
        state.remote = state.remote.filter { remaining.contains($0.key) }
        state.unnamed = wanted.filter { state.remote[$0] == nil }
        requestNames(from: peer, now: now)
    }

    // MARK: Naming

    private func requestNames(from peer: Peer, now: Instant) {
        let state = differences[peer]
        guard state.itemRound == nil, !state.unnamed.isEmpty else { return }
        let round = context.newRound(asking: Array(state.unnamed.prefix(GossipLimits.itemsAsked)), now: now)
        state.itemRound = round
        context.send(.itemRequest(.init(nonce: round.nonce, clock: now, items: round.asked)), to: peer)
    }

    /// Nil if the response matches no request.
    func received(_ answer: GossipMessage.Item, from peer: Peer, now: Instant) -> Names? {
        let state = differences[peer]
        guard let round = state.itemRound, round.nonce == answer.echo else {
            context.ignoreResponse()
            return nil
        }
        state.itemRound = nil
        var names = Names(response: Response(peer: peer, round: round, clock: answer.clock, receivedAt: now))
        // Some items may have stopped being a difference since the request.
        let asked = Set(round.asked).intersection(state.unnamed)
        for entry in answer.entries where asked.contains(entry.item) {
            guard let record = entry.record else {
                names.isOutdated = true
                continue
            }
            let replica = settings.hash.replica(record.summary.identity)
            guard settings.hash.item(replica: replica, registration: record.summary.registrationHash) == entry.item
            else { continue }
            state.remote[entry.item] = RemoteItem(replica: replica, summary: record.summary)
            names.records.append((replica, record))
        }
        // The peer omits the items that do not fit a frame. They are requested again, unless it has answered none.
        let answered = Set(answer.entries.map(\.item))
        let isProgress = !answered.isDisjoint(with: asked)
        state.unnamed.removeAll { answered.contains($0) || (!isProgress && asked.contains($0)) }
        requestNames(from: peer, now: now)
        return names
    }

    // MARK: Answering

    func answer(_ request: GossipMessage.SketchRequest, from peer: Peer, now: Instant) {
        guard request.first <= own.sketch.symbols.count,
            context.mayAnswer(peer, request.count * SketchLadder.symbolBytes, now: now)
        else { return }
        let run = own.sketch.run(from: request.first, count: request.count)
        context.send(.sketch(.init(epoch: own.epoch, run: run)), to: peer)
    }

    func answer(_ request: GossipMessage.ListRequest, from peer: Peer, now: Instant) {
        guard context.mayAnswer(peer, WireLimits.listItems * 8, now: now) else { return }
        let all = own.sortedItems()
        let start = all.partitioningIndex { $0 >= request.cursor }
        let end = min(start + WireLimits.listItems, all.count)
        let next = end < all.count ? all[end] : nil
        context.send(.list(.init(epoch: own.epoch, items: Array(all[start..<end]), next: next)), to: peer)
    }

    func answer(_ request: GossipMessage.ItemRequest, from peer: Peer, _ tables: borrowing some Tables, now: Instant) {
        guard context.mayAnswer(peer, request.items.count * 128, now: now) else { return }
        var entries: [ItemEntry] = []
        var room = WireLimits.frameBytes - GossipMessage.Item.overhead
        for item in request.items {
            var entry = ItemEntry(item: item, record: record(ofItem: item, tables, now: now))
            let hearing = own.replica(item: item).flatMap { tables.hearing(of: $0.token) }
            entry.record?.probeTarget = hearing?.probeTarget?.ifCarriable
            guard entry.encodedSize <= room else { break }
            room -= entry.encodedSize
            entries.append(entry)
        }
        var image: ImageChunk?
        if let offset = request.imageOffset, entries.count == 1, entries[0].record != nil {
            image = imageChunk(ofItem: entries[0].item, from: offset, room: room, for: peer, tables)
        }
        guard context.mayAnswer(peer, image?.bytes.count ?? 0, now: now) else { return }
        context.send(.item(.init(echo: request.nonce, clock: now, entries: entries, image: image)), to: peer)
    }

    /// Nil if this node no longer has the registration. A warming node answers too, but its peers do not use the ages.
    func record(ofItem item: UInt64, _ tables: borrowing some Tables, now: Instant) -> ReplicaRecord? {
        guard let entry = own.replica(item: item), let hearing = tables.hearing(of: entry.token),
            let summary = tables.summary(of: entry.token), summary.registrationHash == entry.registration
        else { return nil }
        return ReplicaRecord(summary: summary, hearing: clocks.report(hearing, now: now))
    }

    private func imageChunk(
        ofItem item: UInt64, from offset: Int, room: Int, for peer: Peer, _ tables: borrowing some Tables
    ) -> ImageChunk? {
        guard let entry = own.replica(item: item), tables.hearing(of: entry.token)?.mayBeCopied == true else {
            return nil
        }
        let (state, marks) = (differences[peer], tables.marksDigest(of: entry.token))
        let image: [UInt8]
        if let served = state.servedImage.take(), offset > 0, served.item == item, served.marks == marks {
            image = served.bytes
        } else {
            var output = ByteWriter(capacity: 4_096)
            tables.encodeImages(of: [entry.token], into: &output)
            image = output.array()
        }
        guard offset <= image.count, image.count <= WireLimits.imageBytes else { return nil }
        let end = min(image.count, offset + room - ImageChunk.overhead)
        if end < image.count { state.servedImage = (item, marks, image) }
        return ImageChunk(offset: offset, total: image.count, bytes: Array(image[offset..<end]))
    }
}
