import Basics

// Mode replicate with `replicate: [kv, perm]`: what operators write at one node reaches the others. Last writer wins, by
// stamps of hybrid clocks; every node joins what it hears, from whomever, so the way and the order do not matter.
//
// Drain marks are key-values too, and are replicated in modes protect and replicate without being asked for.
//
// Digests travel anyway. Where they differ, the journal of the peer is read on from where it was left; equal digests cost
// nothing.

extension Gossip {
    /// Differing keys of one peer that are named one by one.
    static let namedKeys = 16
    /// Characters of a value that a divergence shows.
    static let shownCharacters = 48

    var replicatesKeyValues: Bool {
        settings.mode == .replicate && (settings.replicatesKeyValues || planted(.replicateUnasked))
    }
    /// Whether any key-values are replicated: at least the drain marks.
    private var replicatesMarks: Bool { settings.mode >= .protect }

    /// Whether the key-values of a namespace are replicated.
    public func replicates(_ namespace: String) -> Bool {
        replicatesKeyValues || replicatesMarks && namespace == DrainMark.namespace
    }

    /// The only namespace that has stamps; nil if all have.
    private var stampedNamespace: String? { replicatesKeyValues ? nil : DrainMark.namespace }

    var replicatesPermissions: Bool { settings.mode == .replicate && settings.replicatesPermissions }

    // MARK: This node's own writes

    /// The key-value configuration at the start, and the stamps that were kept with it; call it before any other input.
    ///
    /// - Returns: the keys whose last write has lost its stamp, `namespace/key` in order. Such a value, or its absence, gives
    ///   way to no write of before this start, for nobody knows which is newer.
    public mutating func restoreKeyValues(
        _ values: [String: [String: String]], stamps: KeptStamps, wallTime: WallTime
    ) -> [String] {
        guard replicatesMarks else { return [] }
        var stamps = stamps
        stamps.stamps.limit(to: stampedNamespace)
        let values = values.filter { replicates($0.key) }
        let (highest, lost) = operations.restore(values, node: settings.node, stamps: stamps, at: wallTime)
        _ = clock.observe(highest, at: wallTime)
        return lost.map { "\($0.namespace)/\($0.key)" }
    }

    /// All stamps, as they are to be kept; nil when key-values are not replicated. Walks over all keys.
    public var keyValueStamps: KeyValueStamps? {
        guard replicatesMarks else { return nil }
        var stamps = operations.stamps
        stamps.limit(to: stampedNamespace)
        return stamps
    }

    /// Stamps for writes that requests are about to make at this node, in order; 0 when they are not replicated. Call
    /// `changed` for those that came into force before asking for further ones.
    public mutating func stamps(
        for writes: some Sequence<(namespace: String, key: String)>, wallTime: WallTime
    ) -> [UInt64] {
        var latest: [OperationLog.Key: UInt64] = [:]
        return writes.map { write in
            guard replicates(write.namespace) else { return 0 }
            let key = OperationLog.Key(namespace: write.namespace, key: write.key)
            let stamp = clock.stamp(at: wallTime, after: latest[key] ?? operations.latestStamp(of: key))
            latest[key] = stamp
            return stamp
        }
    }

    /// A request wrote something at this node.
    mutating func wrote(_ write: AdministratorWrite, wallTime: WallTime) {
        switch write {
        case .keyValue(let namespace, let key, let value, let stamp):
            if replicates(namespace) { wrote(value, at: key, in: namespace, stamp: stamp, wallTime: wallTime) }
        case .writePermission(let broker, let grants, let basis):
            if replicatesPermissions { wrote(grants, broker, basis: basis, wallTime: wallTime) }
        }
    }

    private mutating func wrote(
        _ value: String?, at key: String, in namespace: String, stamp: UInt64, wallTime: WallTime
    ) {
        let place = OperationLog.Key(namespace: namespace, key: key)
        let replaced = operations[place]?.stamp ?? 0
        if stamp > 0, stamp < replaced, let winner = winner(of: place) {
            // A later write of another node came while this one was on its way to the disk.
            return outbox.append(.applyKeyValues([winner]))
        }
        if planted(.deletionsUndone), value == nil, let winner = winner(of: place) {
            return outbox.append(.applyKeyValues([winner]))
        }
        let stamp = stamp > 0 ? stamp : clock.stamp(at: wallTime, after: operations.latestStamp(of: place))
        operations.record(
            KVOperation(namespace: namespace, key: key, value: value, hlc: stamp, node: settings.node))
        for peer in peers.indices { peers[peer].session.quarantined[place] = nil }
        hasten()
    }

    /// What a key should be; nil while it is contested.
    private func winner(of key: OperationLog.Key) -> KVOperation? {
        guard let register = operations[key], let claim = register.winner else { return nil }
        return KVOperation(
            namespace: key.namespace, key: key.key, value: claim.value, hlc: register.stamp, node: claim.node)
    }

    private mutating func wrote(_ grants: Bool, _ broker: String, basis: UInt64, wallTime: WallTime) {
        let replaced = operations.permissions[broker]?.operation.hlc ?? 0
        operations.record(
            PermissionOperation(
                brokerName: broker, grants: grants, hlc: clock.stamp(at: wallTime, after: replaced),
                node: settings.node, registrationHash: basis))
        hasten()
    }

    /// A replica of the broker is gone: a permission ends with the registration that it was given to.
    mutating func replicaLeft(broker: String, tables: borrowing some FirstHandTables & ~Copyable) {
        guard let entry = operations.permissions[broker],
            tables.permissionBasis(ofGroup: broker) != entry.operation.registrationHash
        else { return }
        operations.set(.void, ofPermission: broker)
    }

    /// Writes do not wait for the next period.
    private mutating func hasten() {
        for peer in peers.indices where peers[peer].link != nil { peers[peer].isUrgent = true }
    }

    // MARK: Reading a peer's journal

    /// Asks the peer for its operations if the tables differ and both sides replicate.
    mutating func compareOperations(
        _ digest: Digest, with peer: Int, _ tables: borrowing some FirstHandTables & ~Copyable, now: Instant
    ) {
        guard replicatesMarks else { return }
        let keysDiffer = digest.keyValueDigest != keyValueDigest
        // The digest does not cover learned brokers, and one side has some when the first-hand registrations differ.
        let permissionsDiffer =
            replicatesPermissions
            && (digest.root != own.sketch.root || digest.administrationDigest != administrationDigest)
        noteKeys(of: peer, areDifferent: keysDiffer, now: now)
        if permissionsDiffer { settlePermissions(tables) }
        guard keysDiffer && digest.mode >= .protect || permissionsDiffer && digest.mode == .replicate else { return }
        let patience = settings.period * Self.repairPatience
        if let askedAt = peers[peer].session.operationsAskedAt, now - askedAt <= patience { return }
        askForOperations(of: peer, now: now)
    }

    private mutating func askForOperations(of peer: Int, now: Instant) {
        peers[peer].session.operationsAskedAt = now
        send(.operationsRequest(.init(cursor: peers[peer].session.operationsCursor)), to: peer)
    }

    mutating func answer(_ request: GossipMessage.OperationsRequest, from peer: Int, _ now: Instant) {
        let answer = operations.operations(
            after: request.cursor, keyValues: replicatesMarks, permissions: replicatesPermissions)
        let size =
            answer.keyValues.reduce(0) { $0 + $1.encodedSize } + answer.permissions.reduce(0) { $0 + $1.encodedSize }
        guard mayAnswer(peer, size + GossipMessage.Operations.overhead, now: now) else { return }
        send(.operations(answer), to: peer)
    }

    mutating func received(
        _ answer: GossipMessage.Operations, from peer: Int, _ tables: borrowing some FirstHandTables & ~Copyable,
        _ now: Instant
    ) {
        guard peers[peer].session.operationsAskedAt != nil else {
            counters.unsolicitedAnswers += 1
            return
        }
        peers[peer].session.operationsAskedAt = nil
        // The end of the journal, or one that does not go on.
        guard !answer.keyValues.isEmpty || !answer.permissions.isEmpty,
            answer.nextCursor > peers[peer].session.operationsCursor
        else { return }
        peers[peer].session.operationsCursor = answer.nextCursor
        let wall = wallTime(at: now)
        observe(answer, from: peer, wall, now: now)
        join(answer.keyValues.filter { replicates($0.namespace) }, from: peer, wall)
        if replicatesPermissions {
            for operation in answer.permissions { count(operations.join(operation)) }
            settlePermissions(tables)
        }
        askForOperations(of: peer, now: now)
    }

    private mutating func join(_ received: [KVOperation], from peer: Int, _ wall: WallTime) {
        var changed: Set<OperationLog.Key> = []
        for operation in received {
            let key = OperationLog.Key(namespace: operation.namespace, key: operation.key)
            let outcome = operations.join(operation, at: wall)
            count(outcome)
            switch outcome {
            case .adopted:
                changed.insert(key)
                for peer in peers.indices { peers[peer].session.quarantined[key] = nil }
            case .quarantined, .contested:
                if peers[peer].session.quarantined.count < Self.namedKeys {
                    peers[peer].session.quarantined[key] = operation
                }
            case .known, .refused: break
            }
        }
        // While a key is contested its value stays what it is, on every node.
        let winners = changed.sorted().compactMap { winner(of: $0) }
        if !winners.isEmpty { outbox.append(.applyKeyValues(winners)) }
    }

    private mutating func count(_ outcome: OperationLog.Outcome) {
        switch outcome {
        case .adopted: counters.operations += 1
        case .quarantined, .contested: counters.quarantinedOperations += 1
        case .refused: counters.refusedOperations += 1
        case .known: break
        }
    }

    /// Puts permissions into force whose broker's registration here is the one they were given to; a broker that has
    /// registered anew since has lost them.
    private mutating func settlePermissions(_ tables: borrowing some FirstHandTables & ~Copyable) {
        var due: [PermissionOperation] = []
        for (broker, entry) in operations.permissions.sorted(by: { $0.key < $1.key }) {
            let isMeant = tables.permissionBasis(ofGroup: broker) == entry.operation.registrationHash
            switch entry.standing {
            case .pending where isMeant:
                operations.set(.inForce, ofPermission: broker)
                due.append(entry.operation)
            case .inForce where !isMeant: operations.set(.void, ofPermission: broker)
            case .pending, .inForce, .void: break
            }
        }
        if !due.isEmpty, !planted(.permissionsUnapplied) { outbox.append(.applyPermissions(due)) }
    }

    // MARK: Clocks

    /// The wall clock now, as last read and moved on by our own clock; the epoch before it was ever read.
    private func wallTime(at now: Instant) -> WallTime {
        guard let lastClocks else { return WallTime(milliseconds: 0) }
        return WallTime(milliseconds: lastClocks.wall.milliseconds + (now - lastClocks.own).wholeMilliseconds)
    }

    private mutating func observe(_ answer: GossipMessage.Operations, from peer: Int, _ wall: WallTime, now: Instant) {
        var ahead: (stamp: UInt64, node: String)?
        let writes = answer.keyValues.map { ($0.hlc, $0.node) } + answer.permissions.map { ($0.hlc, $0.node) }
        for (stamp, node) in writes where !clock.observe(stamp, at: wall) && stamp > ahead?.stamp ?? 0 {
            ahead = (stamp, node)
        }
        guard let ahead, lastClocks != nil else { return }
        peers[peer].stampAhead = max(peers[peer].stampAhead, ahead.stamp)
        let lead = HybridClock.wallTime(of: ahead.stamp).milliseconds - wall.milliseconds
        note(
            .clock, peer: peer, subject: Self.wallClockSubject,
            text: "a write made at \(ahead.node) has a timestamp \(lead) ms ahead of this node's wall clock",
            advice: "Synchronize the clocks of both nodes (NTP). The write stays in effect until a node that has it "
                + "accepts a newer one",
            now: now)
    }

    /// Sets the wall clock's divergence apart from that of a clock that stood still.
    static let wallClockSubject: UInt64 = 1

    /// Old deletions are forgotten, and clocks catch up.
    mutating func sweepOperations(now: Instant) {
        guard replicatesMarks, lastClocks != nil else { return }
        let wall = wallTime(at: now)
        if let stamp = operations.forgetOldDeletions(at: wall) { outbox.append(.forgotDeletions(stamp)) }
        for peer in peers.indices where peers[peer].stampAhead > 0 {
            guard clock.observe(peers[peer].stampAhead, at: wall) else { continue }
            peers[peer].stampAhead = 0
            clear(.clock, peer: peer, subject: Self.wallClockSubject, now: now)
        }
    }

    // MARK: What cannot be decided

    /// Names the keys that stay different until somebody writes them.
    private mutating func noteKeys(of peer: Int, areDifferent: Bool, now: Instant) {
        let mayJudge = state != .warming && peers[peer].session.digest?.state != .warming
        var present: Set<UInt64> = []
        if areDifferent, mayJudge {
            for key in contestedKeys(with: peer) { present.insert(noteContested(key, peer, now)) }
            for (key, operation) in peers[peer].session.quarantined.sorted(by: { $0.key < $1.key }) {
                present.insert(noteQuarantined(key, operation, peer, now))
            }
        }
        for key in divergences.keys(
            peer: peer, where: { $0.kind == .keyValue && $0.subject != 0 && !present.contains($0.subject) })
        { clear(.keyValue, peer: peer, subject: key.subject, now: now) }
    }

    private func contestedKeys(with peer: Int) -> [OperationLog.Key] {
        let name = peers[peer].name
        let concerned = operations.contested.filter { key in
            guard case .unstamped(let lowest, let highest) = operations[key] else { return false }
            return lowest.node == name || highest.node == name
        }
        return Array(concerned.sorted().prefix(Self.namedKeys))
    }

    private static let settingAdvice =
        "Set the key once more with hearsay admin kv put, at any node. Until then each node keeps its own value"

    private mutating func noteContested(_ key: OperationLog.Key, _ peer: Int, _ now: Instant) -> UInt64 {
        let subject = settings.hash.keyValue(key)
        guard case .unstamped(let lowest, let highest) = operations[key] else { return subject }
        let name = shown("\(key.namespace)/\(key.key)")
        note(
            .keyValue, peer: peer, subject: subject,
            text: "\(name) was '\(shown(lowest.value ?? ""))' at \(lowest.node) and '\(shown(highest.value ?? ""))' at "
                + "\(highest.node) before replication began, and neither is known to be newer",
            advice: Self.settingAdvice, now: now)
        return subject
    }

    private mutating func noteQuarantined(
        _ key: OperationLog.Key, _ operation: KVOperation, _ peer: Int, _ now: Instant
    ) -> UInt64 {
        let subject = settings.hash.keyValue(key)
        let name = shown("\(key.namespace)/\(key.key)")
        let owner = peers[peer].name
        if operations.lost[key] != nil {
            func state(_ value: String?) -> String { value.map { "'\(shown($0))'" } ?? "deleted" }
            let (own, other) = (state(operations[key]?.winner?.value), state(operation.value))
            note(
                .keyValue, peer: peer, subject: subject,
                text:
                    "\(name) is \(own) here and \(other) at \(owner); this node's value has no timestamp, so "
                    + "neither is known to be newer", advice: Self.settingAdvice, now: now)
            return subject
        }
        note(
            .keyValue, peer: peer, subject: subject,
            text: "\(owner) has \(name) = '\(shown(operation.value ?? ""))', which this node does not have. It is "
                + "not replicated, because it is older than the 7 days for which deletions are remembered",
            advice: "Delete the key with hearsay admin kv delete at \(owner), or set it there once more to keep it",
            now: now)
        return subject
    }
}

/// A text of bounded length, on one line.
private func shown(_ text: String) -> String {
    let start = text.prefix(Gossip.shownCharacters).map { $0.isNewline ? " " : $0 }
    return String(start) + (start.count < text.count ? "…" : "")
}

extension KeyedHash {
    /// Names a key; never the subject 0 of a whole configuration.
    fileprivate func keyValue(_ key: OperationLog.Key) -> UInt64 {
        var bytes = ByteWriter(capacity: 128)
        bytes.append(bigEndian: UInt32(truncatingIfNeeded: key.namespace.utf8.count))
        bytes.append(utf8: key.namespace)
        bytes.append(utf8: key.key)
        return max(1, hash(bytes.bytes))
    }
}
