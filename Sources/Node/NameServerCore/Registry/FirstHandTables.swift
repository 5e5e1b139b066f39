import Basics
import FailureDetector
import Remoting

// What the gossip layer reads from the registry.

extension BrokerRegistry {
    /// Every first-hand entry, by number.
    var firstHandTokens: [ReplicaToken] { tables.live.ids }

    /// The first-hand entry of a replica, whether or not another has taken its place in the group; nil for none.
    func token(of replica: ReplicaIdentity) -> ReplicaToken? {
        tables.live(of: replica).flatMap { tables.live[$0].registered.brokerID == replica.id ? $0 : nil }
    }

    /// The replica's last heartbeat, probe answers and state; nil if it has no first-hand entry.
    func hearing(of replica: ReplicaToken) -> Hearing? {
        guard let live = tables.live.inUse(replica), let report = detector.report(.firstHand(live)) else { return nil }
        let entry = tables.live[live]
        var hearing = Hearing(
            lastHeard: entry.times.lastHeard, registeredAt: entry.times.registeredAt,
            isConnected: entry.connections.current != 0,
            interval: Duration(wholeNanoseconds: entry.times.interval),
            timeout: Duration(wholeNanoseconds: entry.times.timeout),
            aside: report.excludedAt == nil ? nil : report.silence, heldUntil: report.keptUntil)
        hearing.add(report)
        hearing.isDisplaced = entry.displacement.isDisplaced
        return hearing
    }

    /// What this node has itself received from a learned replica.
    func hearing(ofLearned replica: ReplicaIdentity) -> Hearing? {
        guard let id = learnedTable.entry(of: replica), let report = detector.report(.learned(id)) else { return nil }
        var hearing = Hearing(
            lastHeard: .never, registeredAt: .never, isConnected: false, interval: .zero, timeout: .zero)
        hearing.add(report)
        return hearing
    }

    /// What the replica registered, without its topics; nil when it has no first-hand entry, and without tracking.
    func summary(of replica: ReplicaToken) -> RegistrationSummary? {
        guard let live = tables.live.inUse(replica), let hash = firstHand?.registrationHash(of: live, tables) else {
            return nil
        }
        let entry = tables.live[live]
        return RegistrationSummary(
            identity: tables.identity(of: live), haAddress: entry.registered.haAddress, zone: firstHand?.zone(of: live),
            actingMaster: entry.registered.actingMaster, timeoutMillis: entry.times.timeout / 1_000_000,
            version: RegistrationVersion(entry.applied.dataVersion),
            registrationHash: hash, topicCount: entry.topics.image?.values.count ?? 0,
            residueCount: firstHand?.residueCount(of: live, tables) ?? 0)
    }

    /// An upper bound of the bytes that `encodeImages` writes for this replica without marks. The sum is a bound for several replicas.
    func imageSize(of replica: ReplicaToken) -> Int {
        guard let live = tables.live.inUse(replica), firstHand != nil else { return 0 }
        guard let image = tables.live[live].topics.image else { return RegistrationImage.countBytes }
        return image.encodedBytes + RegistrationImage.countBytes
    }

    /// Appends the registration images of the replicas, in this order, as one run (ImageCoding.swift).
    func encodeImages(of replicas: [ReplicaToken], withMarks: Bool, into output: inout ByteWriter) {
        var encoder = ImageEncoder()
        for replica in replicas { encodeImage(of: replica, withChanges: false, withMarks: withMarks, into: &encoder) }
        encoder.finish(into: &output)
    }

    /// Starts to keep registration images and to append `.firstHand` directives.
    mutating func trackFirstHand(hash: KeyedHash) {
        precondition(firstHand == nil && tables.live.count == 0, "tracking starts with \(tables.live.count) entries")
        firstHand = FirstHandTracking(hash: hash)
        tables.trackSilence()
    }

    /// Computes all registration hashes and the digest of the key-values again, with another key.
    mutating func rehash(with hash: KeyedHash) {
        guard firstHand != nil else { return }
        firstHand?.rehash(with: hash, &tables)
        learnedTable.rehash(with: hash)
    }

    /// What images are hashed with; nil without tracking.
    var imageHash: KeyedHash? { firstHand?.currentHash() }

    /// Reports the removal of a live entry to the gossip layer.
    mutating func endFirstHand(
        _ live: LiveID, _ broker: ReplicaIdentity, _ group: GroupID, _ cause: FirstHandRemoval,
        _ directives: inout [Directive]
    ) {
        guard firstHand != nil else { return }
        endGivingWay(of: broker)
        directives.append(.firstHand(.removed(live, broker, cause)))
        firstHand?.settleAdministration(of: group, &tables, &directives)
    }

    func administrationDigest(hash: KeyedHash) -> UInt64 {
        firstHand?.administrationDigest(hash: hash, tables) ?? 0
    }
}

extension Hearing {
    fileprivate mutating func add(_ report: BrokerReport) {
        (lastSign, portAnswer, isUnreachable) = (report.ownSign, report.portAnswer, report.state == .unreachable)
        isSuspect = report.isSuspect || report.state == .inDoubt
        probeTarget = report.target.map { ProbeEndpoint($0.address, isSecure: $0.isSecure) }
    }
}
