import Basics

/// An entry of this node that has the broker name of another registration, and its id or address. Only one of the two can be served.
/// The registry decides which, from the stateVersions and from gossip's evidence of which registration is the later one.
struct Rival {
    let replica: UInt64
    let summary: RegistrationSummary
    /// Nil for a learned entry.
    let hearing: Hearing?

    /// Nil if the entry can be served beside `other`.
    init?(_ replica: UInt64, _ summary: RegistrationSummary, hearing: Hearing? = nil, of other: ReplicaIdentity) {
        let own = summary.identity
        guard own.name == other.name, own.id == other.id || own.address == other.address else { return nil }
        (self.replica, self.summary, self.hearing) = (replica, summary, hearing)
    }

    /// Whether the evidence shows that the broker sent this entry's registration before one that a witness `received` then.
    func isEarlier(
        than remote: RemoteItem, received: AgeBound, _ learned: LearnedBrokers, _ reports: PeerReports,
        _ settings: GossipSettings
    ) -> Bool {
        let new = remote.summary
        // A registration can wait in a connection, and arrive at a peer after its successor has arrived elsewhere. A restart can also
        // set a DataVersion back, so that one counts again when Apache's rule would have dropped this entry.
        let delay =
            new.identity == summary.identity && new.version.precedes(summary.version) ? summary.grantedTimeout : .zero
        guard let hearing else {
            return learned.isEarlier(replica, than: new, received: received, delay: delay, reports)
        }
        // A registration from before an election can wait in a connection, and arrive at a peer much later.
        guard new.version.stateVersion >= summary.version.stateVersion, !new.isSameState(as: summary) else {
            return false
        }
        // One registration reaches the nodes at different times, and its images differ once a topic has left one of them.
        let mayBeSame = new.identity == summary.identity && new.version == summary.version
        let bound = hearing.registeredAt + (mayBeSame ? settings.persistence : delay)
        return reports.peers.indices.count { reports.receipt(of: remote, at: $0)?.earliest ?? .never > bound }
            >= reports.witnesses
    }
}

extension RegistrationVersion {
    /// Whether both its counter and its timestamp are lower in the same term. A wiped store lowers only the counter, and a step of the
    /// broker's clock only the timestamp.
    fileprivate func precedes(_ other: RegistrationVersion) -> Bool {
        stateVersion == other.stateVersion && timestamp < other.timestamp && counter ?? .max < other.counter ?? .min
    }
}
