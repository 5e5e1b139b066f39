import Basics

// Changes the list of peers while the node runs. Peers and contacts keep their numbers, because evidence and connections refer
// to them. What a removed peer has reported stays valid until it is too old.

extension Gossip {
    /// Lists one more peer, which is dialled at once. Returns the number of its contact, which is the next one.
    public mutating func list(peer name: String, now: Instant) -> Int {
        let peer = peerIndex(named: name) ?? addPeer(name, now: now)
        if !isMember(peers[peer]) { (peers[peer].downSince, peers[peer].problem) = (now, nil) }
        peers[peer].isListed = true
        settings.peers.append(name)
        contacts.append(Contact(name: name, phase: .idle(until: now)))
        return contacts.count - 1
    }

    /// Takes a peer off the list: it is disconnected, no longer dialled, and refused when it dials.
    public mutating func unlist(peer name: String, contact: Int, now: Instant) {
        contacts[contact].isUnused = true
        settings.peers.removeAll { $0 == name }
        guard let peer = peerIndex(named: name) else { return }
        peers[peer].isListed = false
        if let link = peers[peer].link { drop(link, Self.unlisted, now: now) }
        for key in divergences.keys(peer: peer) { _ = divergences.cleared(key, at: now) }
    }

    /// Dials a contact without waiting for its backoff, unless it is connected or being dialled.
    public mutating func redial(_ contact: Int, now: Instant) {
        guard case .idle = contacts[contact].phase else { return }
        contacts[contact].phase = .idle(until: now)
    }

    /// Why the link to a peer that was taken off the list has ended.
    static let unlisted = "it was removed from the list of nodes"

    /// Whether the peer may connect, and appears in the status.
    func isMember(_ peer: Peer) -> Bool { peer.isListed || settings.acceptsUnlistedPeers }

    /// The number of the peer with this name, unless it was taken off the list.
    func member(named name: String) -> Int? { peerIndex(named: name).flatMap { isMember(peers[$0]) ? $0 : nil } }
}
