// The messages of `KeyValueCopy`. It is the last step of a handover, and asks one ready peer after the other.

import Basics

extension Gossip {
    /// Makes the handover include the key-values. Call it before any other input, if the node has no store.
    package mutating func copyKeyValuesAtStart() { if warmsBySnapshot { warmUp.keyValues = KeyValueCopy() } }

    /// Requests the next peer's key-values, or applies the result.
    mutating func advanceKeyValueCopy(now: Instant) {
        guard let copy = warmUp.keyValues else { return }
        let ready = peers.indices.filter { peers[$0].isWitness }
        let different = ready.filter { peers[$0].session.digest?.keyValueDigest != keyValueDigest }
        // Replicated keys come first, because they need their stamps.
        guard different.allSatisfy({ peers[$0].session.operationsAskedAt == nil }) else { return }
        // If one peer has what this node has, the peers agree on nothing more.
        if different.count < ready.count {
            warmUp.keyValues = nil
            return
        }
        guard let next = ready.first(where: { peers[$0].readsTargets && !copy.covers(peers[$0]) }) else {
            return copy.sources.isEmpty ? abandonKeyValueCopy() : finish(copy, now: now)
        }
        let pull = peers[next].session.keyValuePull
        if let pull, now - pull.round.sentAt <= settings.period * Self.repairPatience { return }
        requestKeyValues(from: next, after: pull?.image ?? [], now: now)
    }

    /// Reports that the node goes on without its peers' key-values, if it still wants them.
    mutating func abandonKeyValueCopy() {
        guard warmUp.keyValues.take() != nil, hasPeers else { return }
        for peer in peers { peer.session.keyValuePull = nil }
        let isLacking = peers.contains { $0.session.digest?.keyValueDigest ?? keyValueDigest != keyValueDigest }
        log(
            .state, isLacking ? .warning : .info, facts: .keysNotCopied,
            "this node has started without key-values, and no ready peer of this release has sent any. If the other nodes "
                + "have some, copy them with hearsay admin kv export and kv import")
    }

    private mutating func finish(_ copy: KeyValueCopy, now: Instant) {
        warmUp.keyValues = nil
        let operations = writes.adopt(copied: copy.operations, at: wallTime(at: now))
        counters.copiedKeyValues = operations.count
        outbox.append(.applyKeyValues(operations))
        let rest = copy.sources.count > 1 ? "; hearsay diff shows the keys on which they differ" : ""
        log(
            .state, .info,
            facts: .keysCopied(count: operations.count, sources: copy.sources.map(\.name).joined(separator: ", ")),
            "this node has copied \(operations.count) key-values from \(copy.sources.map(\.name).joined(separator: " and "))\(rest)"
        )
    }

    private mutating func requestKeyValues(from peer: Int, after image: [UInt8], now: Instant) {
        let round = Round(nonce: draw(), sentAt: now)
        peers[peer].session.keyValuePull = (round, image)
        send(.keyValuesRequest(.init(nonce: round.nonce, offset: image.count)), to: peer)
    }

    mutating func received(_ answer: GossipMessage.KeyValues, from peer: Int, _ now: Instant) {
        guard peers[peer].session.keyValuePull?.round.nonce == answer.echo, let link = peers[peer].link,
            var image = peers[peer].session.keyValuePull.take()?.image
        else {
            counters.unsolicitedAnswers += 1
            return
        }
        if answer.part.offset == 0 { image = [] }
        guard answer.part.offset == image.count else {
            return refuseFrame(on: link, "key-values at another offset", now: now)
        }
        image += answer.part.bytes
        if image.count < answer.part.total { return requestKeyValues(from: peer, after: image, now: now) }
        let source = peers[peer]
        do { try image.withUnsafeBytes { try warmUp.keyValues?.add($0, of: source) } } catch {
            return refuseFrame(on: link, "\(error)", now: now)
        }
        advanceWarmUp(now: now)
    }

    mutating func answer(
        _ request: GossipMessage.KeyValuesRequest, from peer: Int, _ tables: borrowing some HandoverTables & ~Copyable,
        _ now: Instant
    ) {
        guard state == .ready else { return sendBusy(to: peer) }
        var image = peers[peer].session.servedKeyValues
        let offset = request.offset < image.count ? request.offset : 0
        // A new image is charged as 4 MiB, so that a peer cannot have one made for every frame.
        guard mayAnswer(peer, offset == 0 ? Int(ReplyBudget.capacity / 4) : WireLimits.frameBytes, now: now) else {
            return
        }
        if offset == 0 { image = KeyValueCopy.image(of: tables.keyValueTable) }
        let end = min(image.count, offset + GossipMessage.KeyValues.partBytes)
        peers[peer].session.servedKeyValues = end < image.count ? image : []
        let part = ImageChunk(offset: offset, total: image.count, bytes: Array(image[offset..<end]))
        send(.keyValues(.init(echo: request.nonce, part: part)), to: peer)
    }
}
