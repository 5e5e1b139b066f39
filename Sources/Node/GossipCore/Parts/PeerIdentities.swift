// Two processes can use one name, for example when nodes are started with copies of cluster.yaml and the key. Both pass the
// handshake, so the name does not show which of them is the peer. The peer is the process that answers at the configured address.
// A peer that is not listed has no such address. It is the process that discovery leads to, and it keeps the name while it is connected.
//
// The handshake of an unknown incarnation is a claim to a name. It waits while this node dials the name's address. Some peers cannot be
// dialled: they are behind a NAT or a firewall, or DNS still has their old address. So a process is refused only on proof: the
// admitted process has answered a request that this node sent after the other's handshake had arrived.

import Basics
import ProblemCatalogue

/// What `PeerIdentities` needs from the connections.
protocol AddressDialler {
    /// Whether the peer has a link that is not silent.
    func isLive(_ peer: Peer, now: Instant) -> Bool
    /// Dials the addresses of a claimed name, and returns the verdict while a response is pending; nil if none is.
    func askAddresses(about claim: PeerIdentities.Claim, isLive: Bool, now: Instant) -> PeerIdentities.Verdict?
    /// Dials the address of a name now, even if its peer is connected.
    func dialAddress(of name: String, now: Instant)
    /// Ends the backoff of a name's address.
    func redialAddress(of name: String, now: Instant)
}

/// Decides which process is each peer, and reports the copies. It also records whether the peers take this node for a copy.
final class PeerIdentities {
    typealias Hello = GossipMessage.Hello

    /// The handshake of an incarnation that is neither admitted nor known as a copy.
    struct Claim {
        let hello: Hello
        /// The link that waits for the response; nil if it has had one.
        let link: LinkID?
        let arrivedAt: Instant
    }

    enum Verdict {
        case pending, admitted, copy
        /// Both nodes wait for each other's response. The lower name responds `busy`, which shows its incarnation.
        case crossed
    }

    /// Whether a peer has refused this node as a copy, and none has dialled it since. It then only asks questions, so that a
    /// peer which has restarted and forgotten it does not admit it.
    private(set) var onlyAsks = false
    /// Whether a peer has refused this node as a copy while it had no link, and none has admitted it since.
    private(set) var isRefused = false
    /// The numbers of the peers that have refused this node since its last new link.
    private var refusers: Set<Int> = []
    private var claims: [Claim] = []
    private var claimsDue = Instant.zero
    private let context: GossipContext
    private let divergences: DivergenceMonitor

    init(_ context: GossipContext, _ divergences: DivergenceMonitor) {
        (self.context, self.divergences) = (context, divergences)
    }

    // MARK: Claims

    /// When the waiting claims must be judged again.
    var nextWake: Instant { claims.isEmpty ? .distantFuture : claimsDue }

    func hasClaim(on link: LinkID) -> Bool { claims.contains { $0.link == link } }

    /// A dial has made progress, which may decide a claim.
    func reviewClaims(now: Instant) { claimsDue = now }

    func closed(_ link: LinkID, now: Instant) {
        claims.removeAll { $0.link == link }
        claimsDue = now
    }

    func removeClaims() { claims = [] }

    /// Judges the waiting claims in turn. `act` may admit a process, which affects the following ones.
    func judgeClaims(_ dialler: some AddressDialler, now: Instant, act: (Claim, Verdict) -> Void) {
        guard !claims.isEmpty else { return }
        for claim in exchange(&claims, with: []) { act(claim, judge(claim, dialler, now: now)) }
        claimsDue = now + context.settings.addressWait / 10
    }

    /// Keeps the claim if the verdict is `pending`.
    func judge(_ claim: Claim, _ dialler: some AddressDialler, now: Instant) -> Verdict {
        let verdict = verdict(on: claim, dialler, now: now)
        if verdict == .pending { claims.append(claim) }
        return verdict
    }

    /// Makes the requests that can prove another process, and waits for them only while there may be one.
    private func verdict(on claim: Claim, _ dialler: some AddressDialler, now: Instant) -> Verdict {
        let (peer, incarnation) = (context.peer(named: claim.hello.node), claim.hello.incarnation)
        if peer?.identity.admitted == incarnation { return .admitted }
        if isCopy(claim.hello) { return .copy }
        let isLive = peer.map { dialler.isLive($0, now: now) } ?? false
        if isLive, claim.arrivedAt == now { peer?.isUrgent = true }
        if let verdict = dialler.askAddresses(about: claim, isLive: isLive, now: now) { return verdict }
        if peer?.identity.proveCopy(incarnation, arrivedAt: claim.arrivedAt, now: now) == true { return .copy }
        return isLive ? .pending : .admitted
    }

    /// Follows up a handshake whose link is not used.
    func remember(_ hello: Hello, from host: String?, _ dialler: some AddressDialler, now: Instant) {
        let peer = context.peer(named: hello.node)
        if let peer, isCopy(hello) {
            reportCopy(of: peer, hello.incarnation, at: host, now: now)
            // The address may have moved to the copy.
            dialler.dialAddress(of: peer.name, now: now)
        } else if peer?.identity.admitted == hello.incarnation {
            if peer?.link == nil { dialler.redialAddress(of: hello.node, now: now) }
        } else if !claims.contains(where: { $0.link == nil && $0.hello.node == hello.node }),
            claims.count < GossipLimits.links
        {
            _ = judge(Claim(hello: hello, link: nil, arrivedAt: now), dialler, now: now)
        }
    }

    // MARK: Admission

    func isCopy(_ hello: Hello) -> Bool {
        context.peer(named: hello.node)?.identity.copySince(hello.incarnation) != nil
    }

    /// Whether another process keeps the name against one that has answered at another address than the name's first one.
    /// The copy of a peer that is not listed succeeds it once it is gone, because discovery gives no address to a name.
    func hasRival(_ hello: Hello, _ dialler: some AddressDialler, now: Instant) -> Bool {
        guard let peer = context.peer(named: hello.node) else { return false }
        if peer.isListed, isCopy(hello) { return true }
        return peer.incarnation != hello.incarnation && dialler.isLive(peer, now: now)
    }

    /// Makes the process of a handshake the peer.
    ///
    /// - Parameter isDialled: whether this node has dialled `host`.
    func admit(_ hello: Hello, as peer: Peer, host: String?, isDialled: Bool, now: Instant) {
        let (wasCopy, former) = (isCopy(hello), peer.identity)
        peer.identity.admit(hello.incarnation, host: host, isDialled: isDialled)
        claimsDue = now
        // The report names the host that keeps the name and the one to stop, and the two may have changed places.
        guard wasCopy || former.admitted != hello.incarnation && former.host != host else { return }
        divergences.clear(.duplicateID, peer, isResolved: peer.link == nil, now: now)
    }

    /// The peer has completed an exchange.
    func answered(by peer: Peer, sentAt: Instant) {
        peer.identity.answered(sentAt: sentAt)
        claimsDue = .zero
    }

    /// A copy is reported when it returns. Its first handshake may be that of an ended process, which TCP has delivered late.
    private func reportCopy(of peer: Peer, _ incarnation: UInt64, at host: String?, now: Instant) {
        guard let since = peer.identity.copySince(incarnation), now - since >= context.settings.period else { return }
        peer.duplicateUntil = now + context.settings.duplicateMemory
        let statement = Statement(.duplicateNode, peer.name, [.address: peer.identity.host, .host: host])
        divergences.note(.duplicateID, peer, statement, now: now)
    }

    func forgetOldDuplicate(of peer: Peer, now: Instant) {
        guard let until = peer.duplicateUntil, until <= now else { return }
        peer.duplicateUntil = nil
        divergences.clear(.duplicateID, peer, now: now)
    }

    // MARK: This node as a copy

    /// The node of this name has refused this one as a copy.
    func refused(by name: String) {
        onlyAsks = true
        if context.peers.allSatisfy({ $0.link == nil }) { isRefused = true }
        if let peer = context.peer(named: name) { refusers.insert(peer.number) }
    }

    /// A peer has dialled this node, so an address leads here.
    func wasDialled() { onlyAsks = false }

    /// A peer has admitted this node. The other peers' refusals are no longer reported, unless they repeat them.
    func connected(to admitter: Peer, now: Instant) {
        isRefused = false
        for number in exchange(&refusers, with: []).sorted() where number != admitter.number {
            let peer = context.peers[number]
            if peer.link == nil { divergences.clear(.configuration, peer, isResolved: false, now: now) }
        }
    }
}
