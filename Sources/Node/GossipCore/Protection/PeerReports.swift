import Basics

/// A heartbeat as a handover carries it: the peer received it, or has it from an earlier handover.
struct HandedOn {
    var life: AgeBound
    /// The peer whose clock measured the age; nil if this node received the heartbeat itself.
    var reporter: Int?
}

/// What the peers' evidence proves at one instant. Do not keep it while the evidence changes, because that would copy the tables.
struct PeerReports {
    let peers: [Peer]
    let evidence: EvidenceTable
    let departures: DepartureTable
    /// How many peers must agree.
    let witnesses: Int
    let now: Instant

    /// The trusted heartbeats within the timeout that no unregistration covers, the newest first.
    func usableLives(of replica: UInt64, timeout: Duration) -> [(peer: Int, life: AgeBound)] {
        var lives: [(peer: Int, life: AgeBound)] = []
        for (peer, known) in evidence.evidence(of: replica) {
            guard let life = known.trusted,
                life.usableUntil(timeout: timeout) > now, !departures.covers(life, of: replica)
            else { continue }
            lives.append((peer, life))
        }
        return lives.sorted { ($1.life.earliest, $0.peer) < ($0.life.earliest, $1.peer) }
    }

    /// Until when trusted evidence above the floor lets this node learn the replica; nil if there is too little.
    func provenUntil(of replica: UInt64, timeout: Duration) -> Instant? {
        let lives = usableLives(of: replica, timeout: timeout).filter {
            !departures.isBelowFloor($0.life, of: replica)
        }
        guard lives.count >= witnesses else { return nil }
        return lives[witnesses - 1].life.usableUntil(timeout: timeout)
    }

    /// The earliest time of the replica's newest registration at any peer; `.never` if no peer reported one.
    func registeredAt(_ replica: UInt64) -> Instant {
        evidence.evidence(of: replica).compactMap(\.evidence.registered?.earliest).max() ?? .never
    }

    /// When a witness last received this registration; nil if it reports another one, or no trusted heartbeat.
    func receipt(of remote: RemoteItem, at peer: Int) -> AgeBound? {
        guard peers[peer].isWitness, let known = evidence[remote.replica, from: peer], known.trusted != nil,
            known.deniedAt == nil,
            known.registration == remote.summary.registrationHash
        else { return nil }
        return known.registered
    }

    /// The newest known heartbeat, trusted or not. It bounds a provisional entry, and a handover reports its age.
    func latestLife(of replica: UInt64, handedOn: HandedOn?) -> HandedOn? {
        var lives = evidence.evidence(of: replica)
            .map { HandedOn(life: $0.evidence.life, reporter: $0.peer) }
        if let handedOn { lives.append(handedOn) }
        return lives.filter {
            !departures.covers($0.life, of: replica) && !departures.isBelowFloor($0.life, of: replica)
        }.max { $0.life.earliest < $1.life.earliest }
    }
}
