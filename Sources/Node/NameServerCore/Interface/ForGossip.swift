// What the gossip layer reads from a node and hands to it.

import Basics
import FailureDetector
import Remoting

extension NameServer {
    /// Every first-hand entry, by number.
    package var firstHandTokens: [ReplicaToken] { registry.tables.live.ids }

    /// The first-hand entry of a replica, whether or not another has taken its place in the group; nil for none.
    package func token(of replica: ReplicaIdentity) -> ReplicaToken? { registry.token(of: replica) }

    /// The replica's last heartbeat, probe answers and state; nil if it has no first-hand entry.
    package func hearing(of replica: ReplicaToken) -> Hearing? {
        guard let live = registry.tables.live.own(replica), let report = detector.report(.of(live)) else { return nil }
        let entry = registry.tables.live[live]
        var hearing = Hearing(
            lastHeard: entry.times.lastHeard, registeredAt: entry.times.registeredAt,
            isConnected: entry.connections.current != 0, interval: Duration(wholeNanoseconds: entry.times.interval),
            timeout: Duration(wholeNanoseconds: entry.times.timeout),
            aside: report.excludedAt == nil ? nil : report.silence, heldUntil: report.keptUntil)
        hearing.add(report)
        hearing.isDisplaced = entry.displacement.isDisplaced
        if detector.silentSince(.of(live)) != nil { hearing.isSuspect = true }
        return hearing
    }

    /// The probe target of a learned replica, and its last answers to this node; nil if it is not learned.
    package func hearing(ofLearned replica: ReplicaIdentity) -> Hearing? {
        guard learned(replica) != nil, let report = brokerID(of: replica).flatMap({ detector.report($0) }) else {
            return nil
        }
        var hearing = Hearing(
            lastHeard: .never, registeredAt: .never, isConnected: false, interval: .zero, timeout: .zero)
        hearing.add(report)
        return hearing
    }

    /// What the replica registered, without its topics; nil when it has no first-hand entry, and without tracking.
    ///
    /// Iterates over the topics only if something else has changed the group since the replica registered.
    package func summary(of replica: ReplicaToken) -> RegistrationSummary? {
        registry.tables.live.own(replica).flatMap { registry.firstHand?.summary(of: $0, registry.tables) }
    }

    /// Appends the registration images of the replicas, in this order, as one run (ImageCoding.swift). One without a
    /// first-hand entry has an empty image.
    package func encodeImages(of replicas: [ReplicaToken], into output: inout ByteWriter) {
        encodeImages(of: replicas.map { registry.tables.live.own($0) }, isHandover: false, into: &output)
    }

    private func encodeImages(of replicas: [LiveID?], isHandover: Bool, into output: inout ByteWriter) {
        var encoder = ImageEncoder()
        for live in replicas {
            if let live, let key = registry.imageHash {
                ReplicaImage(of: live, isHandover: isHandover, under: key, registry.stale, registry.tables)
                    .encode(into: &encoder, registry.tables)
            } else {
                encoder.beginReplica(topics: 0)
            }
        }
        encoder.finish(into: &output)
    }

    /// A digest of the topics that the replica's group has beyond its registration; 0 without any. It is kept until they may change.
    package func marksDigest(of replica: ReplicaToken) -> UInt64 {
        guard let live = registry.tables.live.own(replica), let key = registry.imageHash else { return 0 }
        return registry.stale.digest(of: live, under: key, registry.tables)
    }

    /// Starts to keep registration images and to append `.firstHand` directives. Call it once, before the first request.
    ///
    /// - Parameters:
    ///   - hash: the cluster's keyed hash, for the registration hashes.
    ///   - heartbeat: the brokers' usual time between two registrations.
    package mutating func trackFirstHand(hash: KeyedHash, heartbeat: Duration = .seconds(30)) {
        precondition(registry.firstHand == nil && registry.tables.live.count == 0, "tracking starts too late")
        registry.proofs.period = heartbeat
        registry.firstHand = FirstHandTracking(hash: hash)
        registry.tables.trackSilence()
        keyValues.keepDigest(hash)
    }

    /// Computes all registration hashes and the digest of the key-values again, with another key. Walks over all topics.
    package mutating func rehash(with hash: KeyedHash) {
        registry.firstHand?.rehash(with: hash, &registry.tables)
        keyValues.keepDigest(hash)
    }

    /// After this instant `expireImageTopics` has work; nil for never.
    package var nextImageDeadline: Instant? {
        registry.imageHash == nil ? nil : registry.tables.live.topicWindows.first?.due
    }

    /// Removes from the images the topics that their broker has not confirmed in time.
    package mutating func expireImageTopics(now: Instant, _ directives: inout [Directive]) {
        registry.expireTopics(now: now, &directives)
    }

    /// A digest of what administrators changed in the topics of the groups: which (group, topic) differs from the image of
    /// the group's first-hand master, and how. 0 without such changes, and without tracking.
    ///
    /// It ignores topics that the master does not register. Iterates over the topics of the changed groups, usually none.
    package func administrationDigest(hash: KeyedHash) -> UInt64 {
        registry.firstHand?.administrationDigest(hash: hash, registry.tables) ?? 0
    }

    /// The first-hand entries that have been silent for `Silence.unusual` or longer, in no particular order. The cost grows only
    /// with their number. Empty without tracking.
    package func lateReplicas(at now: Instant) -> [ReplicaToken] { registry.tables.live.late(at: now) }

    /// A digest of all key-values, the same on two nodes exactly when they have the same ones (but for 1 in 2^64). A
    /// namespace without keys does not count. Walks over all of them, unless the hash is that of `trackFirstHand`.
    package func keyValueDigest(hash: KeyedHash) -> UInt64 {
        if let kept = keyValues.digest, kept.hash == hash { return kept.value }
        return keyValues.computedDigest(hash)
    }

    /// The first replica that is served whose number is at least `number`; nil when there is none. Needs tracking.
    ///
    /// Excluded replicas are included, unless they are known to be dead.
    package func served(from number: UInt64) -> ServedRegistration? {
        for index in min(number, UInt64(registry.tables.live.bound))..<UInt64(registry.tables.live.bound) {
            guard let id = registry.tables.live.inUse(LiveID(number: UInt32(index))),
                !registry.detector.isGone(.of(id)), var served = registry.served(id)
            else { continue }
            served.isUnderWay = registrations.entering == id
            return served
        }
        return nil
    }

    /// Appends the images of the replicas with these numbers, in this order, as one run (ImageCoding.swift). A replica that is no
    /// longer served has an empty image.
    package func encodeServedImages(of numbers: [UInt64], into output: inout ByteWriter) {
        encodeImages(
            of: numbers.map { registry.tables.live.inUse(LiveID(number: UInt32($0))) }, isHandover: true, into: &output)
    }

    /// Whether the candidate's cluster may register, and the entries that have its broker id or address would yield to it
    /// (SlotHolders.swift).
    package func hasPlace(for candidate: LearnedReplica) -> Bool {
        registry.admits(cluster: candidate.summary.identity.cluster)
            && SlotHolder.obstacle(to: candidate, registry.tables) == nil
    }

    /// The evidence that counts for a first-hand replica. A peer's heartbeats do not keep one whose cluster may no longer register.
    package func usable(_ evidence: PeerEvidence, for replica: ReplicaToken) -> PeerEvidence {
        guard registry.listedClusters != nil, case .heartbeat = evidence, hearing(of: replica) != nil else {
            return evidence
        }
        return registry.admits(cluster: identity(of: .of(replica)).cluster) ? evidence : .heartbeat(nil)
    }

    /// Admits or refuses the replicas that gossip offers (gossip.md 2.8). Call `trackFirstHand` first: it sets the key of the
    /// images' hashes.
    ///
    /// - Parameters:
    ///   - images: one run (ImageCoding.swift) for all replicas, in order. If it is damaged, none is learned.
    ///   - directives: gains the events, and `learnedDropped` for each learned replica that lost its place.
    /// - Returns: the outcome for each replica.
    package mutating func learn(
        _ replicas: [LearnedReplica], images bytes: [UInt8], now: Instant, wallTime: WallTime,
        directives: inout [Directive]
    ) -> [LearnOutcome] {
        let images = try? RegistrationImages.decode(bytes, replicas: replicas.count)
        return replicas.enumerated().map { index, replica in
            registrations.completeSteps(of: replica.summary.identity.name, &registry, &directives)
            return registry.learn(replica, at: index, in: images, Arrival(now: now, wallTime: wallTime), &directives)
        }
    }

    /// Takes the state that gossip's evidence gives a learned replica. Its lease may end earlier than before. Does nothing if it
    /// is not learned.
    package mutating func setState(
        _ state: LearnedState, ofLearned replica: ReplicaIdentity, now: Instant, wallTime: WallTime,
        directives: inout [Directive]
    ) { registry.setState(state, ofLearned: replica, Arrival(now: now, wallTime: wallTime), &directives) }

    /// All learned replicas, in an order that depends only on the history of this node.
    package var learned: [LearnedReplica] { registry.copies.all }

    /// What was learned of the replica; nil when it is not learned.
    package func learned(_ replica: ReplicaIdentity) -> LearnedReplica? { registry.learned(replica) }

    /// Whether this node and its connected peers are more than half of the cluster. Default true.
    package var hasMajority: Bool {
        get { registry.hasMajority }
        set { registry.setMajority(newValue) }
    }

    /// Whether such a majority has sent something in the last few seconds, so that messages may speak for the cluster. It changes no
    /// route. Default false, as without gossip.
    package var hearsMajority: Bool {
        get { registry.hearsMajority }
        set { registry.hearsMajority = newValue }
    }

    /// Whether the node gossips, but cannot speak for the cluster.
    package var isInMinority: Bool { registry.firstHand != nil && !hearsMajority }

    /// The number of learned replicas.
    package var learnedCount: Int { registry.copies.count }

    /// From now on refuses a key-value that would not fit at a peer. Call it before the first request, if key-values are copied.
    package mutating func limitKeyValuesAsPeersDo() { keyValues.isCopied = true }

    /// Applies the writes of other nodes, for which the gossip layer has found room. A write that changes no value logs no event.
    package mutating func applyKeyValues(
        _ writes: [KVOperation], now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) {
        keyValues.applyKeyValues(writes, now: now, wallTime: wallTime, &registry, directives: &directives)
    }
}

extension Hearing {
    fileprivate mutating func add(_ report: BrokerReport) {
        (lastSign, portAnswer, isUnreachable) = (report.ownSign, report.portAnswer, report.state == .unreachable)
        isSuspect = report.isSuspect || report.state == .inDoubt
        probeTarget = report.target.map { ProbeEndpoint($0.address, isSecure: $0.isSecure) }
    }
}
