import Basics

// Read-only looks into the gossip core, for the simulator's checks and for tests. Nothing here decides anything.

/// What one peer said of one replica, as this node keeps it.
package struct InspectedEvidence: Hashable, Sendable {
    package var peer: String
    /// The newest sign of life told.
    package var life: AgeBound
    /// The newest that counts.
    package var trusted: AgeBound?
    /// Whether the peer's connection to the replica was open.
    package var isConnected: Bool
    /// The life of the peer that answered last.
    package var incarnation: UInt64?
}

/// A peer, as this node knows it.
package struct InspectedPeer: Hashable, Sendable {
    package var name: String
    package var isLinked: Bool
    package var isWitness: Bool
    package var incarnation: UInt64?
    /// Its last digest on this link.
    package var digest: Digest?
    /// Its clock at the first contact with this life.
    package var firstContact: Instant?
    /// How far the difference of the two clocks is unknown; zero before contact.
    package var offsetWidth: Duration
    /// Time that its clock was found to have lost.
    package var stalled: Duration
    /// When the last exchange ended, and how long it took.
    package var lastExchange: Instant?
    package var roundTrip: Duration
    package var nonces: [UInt64]
    /// The roots that the known difference belongs to.
    package var comparedOwn: SketchSymbol?
    package var comparedPeer: SketchSymbol?
    /// Items of ours that it lacks.
    package var onlyHere: [UInt64]
    /// Items of its that we lack, named and not.
    package var onlyThere: [UInt64]
}

/// A learned replica, as the core knows it.
package struct InspectedLearned: Hashable, Sendable {
    package var identity: ReplicaIdentity
    /// Known from a snapshot only.
    package var isProvisional: Bool
    package var usableUntil: Instant
}

/// How much the core keeps.
package struct GossipSizes: Hashable, Sendable {
    /// Replicas with evidence.
    package var evidence: Int
    package var tombstones: Int
    package var floors: Int
    package var divergences: Int
    package var links: Int
    package var peers: Int
    package var reconciliations: Int
}

extension Gossip {
    /// What the peers said of the replica, in the order of the peers.
    package func inspectEvidence(of replica: UInt64) -> [InspectedEvidence] {
        witnesses.evidence.evidence(of: replica).map { peer, known in
            InspectedEvidence(
                peer: peers[peer].name, life: known.life, trusted: known.trusted, isConnected: known.isConnected,
                incarnation: known.incarnation)
        }
    }

    package var hasInspectedEvidence: Bool { witnesses.evidence.replicaCount > 0 }

    /// Grows whenever `inspectEvidence` may have changed.
    package var inspectedEvidenceRevision: Int { witnesses.evidence.revision }

    package var inspectedPeers: [InspectedPeer] { peers.map { inspectPeer($0) } }

    private func inspectPeer(_ peer: Peer) -> InspectedPeer {
        var nonces: [UInt64] = []
        forEachNonce(of: peer) { nonces.append($0) }
        let (clock, difference) = (clocks[peer], reconciler[peer])
        return InspectedPeer(
            name: peer.name, isLinked: peer.link != nil, isWitness: peer.isWitness, incarnation: peer.incarnation,
            digest: peer.digest, firstContact: clock.offset?.firstContact, offsetWidth: clock.uncertainty ?? .zero,
            stalled: clock.totalLoss, lastExchange: peer.lastExchange, roundTrip: peer.roundTrip, nonces: nonces,
            comparedOwn: difference.compared?.own, comparedPeer: difference.compared?.peer,
            onlyHere: difference.onlyHere,
            onlyThere: difference.remote.keys.sorted() + difference.unnamed)
    }

    /// Brings what `inspectedPeers` gave before up to date. One event changes one peer, mostly, and in a large cluster to look
    /// at them all would cost more than the event.
    ///
    /// - Parameters:
    ///   - place: the only peer that may have changed; nil: any may.
    ///   - changed: gets the place of each peer that is another than before, and what it was; nil for a new one.
    package func updateInspected(
        _ known: inout [InspectedPeer], at place: Int? = nil, changed: inout [(place: Int, old: InspectedPeer?)]
    ) {
        let places = place.map { $0..<$0 + 1 } ?? peers.indices
        for place in places {
            if place == known.count {
                known.append(inspectPeer(peers[place]))
                changed.append((place, nil))
            } else if !isCurrent(&known, peers[place]) {
                changed.append((place, known[place]))
                known[place] = inspectPeer(peers[place])
            }
        }
    }

    /// Compares field by field, because a copy of the structure costs more. A difference changes its roots or its size.
    private func isCurrent(_ known: inout [InspectedPeer], _ peer: Peer) -> Bool {
        guard known[peer.number].lastExchange == peer.lastExchange, hasNonces(&known, peer) else { return false }
        let (place, clock, difference) = (peer.number, clocks[peer], reconciler[peer])
        return known[place].isLinked == (peer.link != nil) && known[place].isWitness == peer.isWitness
            && known[place].incarnation == peer.incarnation && known[place].digest == peer.digest
            && known[place].comparedOwn == difference.compared?.own
            && known[place].comparedPeer == difference.compared?.peer
            && known[place].onlyHere.count == difference.onlyHere.count
            && known[place].onlyThere.count == difference.remote.count + difference.unnamed.count
            && known[place].stalled == clock.totalLoss && known[place].offsetWidth == clock.uncertainty ?? .zero
            && known[place].firstContact == clock.offset?.firstContact && known[place].name == peer.name
    }

    private func hasNonces(_ known: inout [InspectedPeer], _ peer: Peer) -> Bool {
        var rest = known[peer.number].nonces.makeIterator()
        var areSame = true
        forEachNonce(of: peer) { if rest.next() != $0 { areSame = false } }
        return areSame && rest.next() == nil
    }

    private func forEachNonce(of peer: Peer, _ body: (UInt64) -> Void) {
        guard peer.link != nil else { return }
        if let nonce = sessions[peer].syn?.nonce { body(nonce) }
        if let nonce = sessions[peer].synAck?.nonce { body(nonce) }
        if let nonce = reconciler[peer].itemRound?.nonce { body(nonce) }
        if let nonce = learner.pendingRequest(to: peer)?.round.nonce { body(nonce) }
        if let nonce = transfer.pull(from: peer)?.round.nonce { body(nonce) }
    }

    /// Changes whenever anything was received, sent or decided.
    package var inspectionTick: Int {
        counters.framesReceived + counters.framesSent + counters.malformedFrames + counters.holds + counters.learned
            + counters.refusedLinks + periods
    }

    /// The stamp of each key-value known, by `namespace/key`.
    package var inspectedStamps: [String: UInt64] {
        var stamps: [String: UInt64] = [:]
        let operations = writes.operations
        for key in operations.sortedKeys { stamps["\(key.namespace)/\(key.key)"] = operations[key]?.stamp }
        return stamps
    }

    /// What is learned, by replica hash.
    package var inspectedLearned: [InspectedLearned] {
        learned.all.map { replica, entry in
            (
                replica,
                InspectedLearned(
                    identity: entry.identity, isProvisional: entry.isProvisional, usableUntil: entry.usableUntil)
            )
        }.sorted { $0.0 < $1.0 }.map(\.1)
    }

    /// The goodbye that is remembered of a replica, and until when.
    package func inspectTombstone(of replica: UInt64) -> (event: AgeBound, keptUntil: Instant)? {
        witnesses.departures.tombstones[replica].map { ($0.event, $0.keptUntil) }
    }

    /// All goodbyes: until when each is to be kept.
    package var inspectedTombstones: [Instant] { witnesses.departures.tombstones.values.map(\.keptUntil) }

    /// The items of the first-hand set, in order, and the sketch's root.
    package var inspectedItems: (items: [UInt64], root: SketchSymbol) {
        (own.all.map(\.item).sorted(), own.sketch.root)
    }

    /// What it would tell its peers now.
    package var inspectedDigest: Digest { digest }

    package var inspectedRoot: SketchSymbol { own.sketch.root }

    /// Time that this node's own clock is believed to have lost, in all.
    package var inspectedStall: Duration { clocks.ledger.total + clocks.ledger.waited }

    package var inspectedSizes: GossipSizes {
        GossipSizes(
            evidence: witnesses.evidence.replicaCount, tombstones: witnesses.departures.tombstones.count,
            floors: witnesses.departures.floors.count, divergences: divergences.table.entries.count,
            links: links.open.count, peers: peers.count, reconciliations: reconciler.searchCount)
    }
}
