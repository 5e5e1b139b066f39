import Basics

/// Decides which administrative write wins when writes are replicated between nodes.
///
/// The last writer wins, by the stamps of hybrid clocks. Every node merges the operations of every peer, so their path and order
/// do not matter. Mode replicate copies key-values and permissions as configured. Drain marks are key-values that modes protect and
/// replicate always copy.
struct WriteReplication {
    /// The most conflicting keys of one peer that are reported by name.
    private static let namedKeys = 16

    /// Whether anything is replicated, which is at least the drain marks.
    let isEnabled: Bool
    let replicatesPermissions: Bool
    var settings: GossipSettings
    private var operations = OperationLog()
    private var clock = HybridClock()
    /// The stamps of keys that were replicated in an earlier mode, and are not now.
    private var unusedStamps = KeyValueStamps()

    init(_ settings: GossipSettings) {
        self.settings = settings
        isEnabled = settings.mode >= .protect
        replicatesPermissions = settings.mode == .replicate && settings.replicatesPermissions
    }

    private var replicatesKeyValues: Bool {
        settings.mode == .replicate && (settings.replicatesKeyValues || planted(.replicateUnasked))
    }

    func replicates(_ namespace: String) -> Bool {
        replicatesKeyValues || isEnabled && namespace == DrainMark.namespace
    }

    /// Copies, for checks.
    var inspectedLog: OperationLog { operations }
    var inspectedClock: HybridClock { clock }

    // MARK: This node's own writes

    mutating func restoreKeyValues(
        _ values: [String: [String: String]], stamps: KeptStamps, wallTime: WallTime
    ) -> [String] {
        guard isEnabled else { return [] }
        var stamps = stamps
        unusedStamps = stamps.stamps.take { !replicates($0) }
        let values = values.filter { replicates($0.key) }
        let (highest, lost) = operations.restore(values, node: settings.node, stamps: stamps, at: wallTime)
        _ = clock.observe(highest, at: wallTime)
        return lost.map { "\($0.namespace)/\($0.key)" }
    }

    var keyValueStamps: KeyValueStamps? {
        guard isEnabled else { return nil }
        var stamps = operations.stamps
        stamps.add(unusedStamps)
        if !replicatesKeyValues { stamps.recordedNamespaces = [DrainMark.namespace] }
        return stamps
    }

    mutating func stamps(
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

    /// Records a write that a request made at this node, and starts an exchange with each connected peer.
    mutating func wrote(
        _ write: AdministratorWrite, wallTime: WallTime, peers: [Peer], _ outbox: inout [GossipDirective]
    ) {
        switch write {
        case .keyValue(let namespace, let key, let value, let stamp):
            guard replicates(namespace) else { return }
            let place = OperationLog.Key(namespace: namespace, key: key)
            let replaced = operations[place]?.stamp ?? 0
            if stamp > 0, stamp < replaced, let winner = winner(of: place) {
                // A later write of another node arrived while this one was being saved.
                return outbox.append(.applyKeyValues([winner]))
            }
            if planted(.deletionsUndone), value == nil, let winner = winner(of: place) {
                return outbox.append(.applyKeyValues([winner]))
            }
            let stamp = stamp > 0 ? stamp : clock.stamp(at: wallTime, after: operations.latestStamp(of: place))
            operations.record(
                KVOperation(namespace: namespace, key: key, value: value, hlc: stamp, node: settings.node))
            for peer in peers { peer.session.quarantined[place] = nil }
        case .writePermission(let broker, let grants, let basis):
            guard replicatesPermissions else { return }
            let replaced = operations.permissions[broker]?.operation.hlc ?? 0
            operations.record(
                PermissionOperation(
                    brokerName: broker, grants: grants, hlc: clock.stamp(at: wallTime, after: replaced),
                    node: settings.node, registrationHash: basis))
        }
        for peer in peers where peer.link != nil { peer.isUrgent = true }
    }

    /// The write that decides the key's value; nil while the key is contested.
    private func winner(of key: OperationLog.Key) -> KVOperation? {
        guard let register = operations[key], let claim = register.winner else { return nil }
        return KVOperation(
            namespace: key.namespace, key: key.key, value: claim.value, hlc: register.stamp, node: claim.node)
    }

    // MARK: The writes of peers

    /// The operations that follow a peer's cursor, as many as fit a frame.
    func operations(after cursor: UInt64) -> GossipMessage.Operations {
        operations.operations(after: cursor, keyValues: isEnabled, permissions: replicatesPermissions)
    }

    /// Advances the clock to a peer's stamp. Returns false, and does nothing, if the stamp is too far ahead of the wall clock.
    mutating func observe(_ stamp: UInt64, at wall: WallTime) -> Bool { clock.observe(stamp, at: wall) }

    /// Merges a peer's operations, and returns the key-values that the tables must apply.
    mutating func merge(
        _ received: GossipMessage.Operations, from source: Peer, peers: [Peer], at wall: WallTime,
        _ counters: inout GossipCounters
    ) -> [KVOperation] {
        var changed: Set<OperationLog.Key> = []
        for operation in received.keyValues where replicates(operation.namespace) {
            let key = OperationLog.Key(namespace: operation.namespace, key: operation.key)
            let outcome = operations.join(operation, at: wall)
            counters.count(outcome)
            switch outcome {
            case .adopted:
                changed.insert(key)
                for peer in peers { peer.session.quarantined[key] = nil }
            case .quarantined, .contested:
                if source.session.quarantined.count < Self.namedKeys {
                    source.session.quarantined[key] = operation
                }
            case .known, .refused: break
            }
        }
        for operation in received.permissions where replicatesPermissions { counters.count(operations.join(operation)) }
        // A contested key keeps its present value on every node.
        return changed.sorted().compactMap { winner(of: $0) }
    }

    /// Returns the copied key-values that the tables must apply. A replicated key that is already known keeps its write.
    mutating func adopt(copied: [KVOperation], at wall: WallTime) -> [KVOperation] {
        copied.filter {
            !replicates($0.namespace)
                || operations[.init(namespace: $0.namespace, key: $0.key)] == nil
                    && operations.join($0, at: wall) == .adopted
        }
    }

    /// Forgets expired deletions, and returns the newest stamp among them.
    mutating func forgetOldDeletions(at wall: WallTime) -> UInt64? { operations.forgetOldDeletions(at: wall) }

    // MARK: Permissions

    /// Applies each permission whose broker has the registration that it was set for. Another registration makes it void.
    mutating func settlePermissions(
        _ tables: borrowing some FirstHandTables & ~Copyable, _ outbox: inout [GossipDirective]
    ) {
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

    /// Makes the broker's permission void if the registration that it was set for has been removed.
    mutating func replicaLeft(broker: String, tables: borrowing some FirstHandTables & ~Copyable) {
        guard let entry = operations.permissions[broker],
            tables.permissionBasis(ofGroup: broker) != entry.operation.registrationHash
        else { return }
        operations.set(.void, ofPermission: broker)
    }

    /// Marks the broker's permission to be applied again, to the entry that replaces a learned one.
    mutating func reapplyPermission(of broker: String) {
        if operations.permissions[broker]?.standing == .inForce { operations.set(.pending, ofPermission: broker) }
    }

    /// The brokers whose replicated permission is in force, in no particular order.
    func brokersWithPermission(_ tables: borrowing some FirstHandTables & ~Copyable) -> [String] {
        operations.permissions.filter {
            $0.value.standing == .inForce
                && tables.permissionBasis(ofGroup: $0.key) == $0.value.operation.registrationHash
        }.map(\.key)
    }

    /// Binds these brokers' permissions to their registration hashes under a new key.
    mutating func rebasePermissions(of brokers: [String], _ tables: borrowing some FirstHandTables & ~Copyable) {
        var bases: [String: UInt64] = [:]
        for broker in brokers { bases[broker] = tables.permissionBasis(ofGroup: broker) }
        operations.rebasePermissions(bases)
    }

    // MARK: Conflicts

    /// A key that differs from a peer's until an operator writes it again. The texts reach HTTP readers, so they have no values.
    typealias Conflict = (key: OperationLog.Key, text: String, advice: String)

    func conflicts(with peer: Peer) -> [Conflict] {
        let contested = operations.contested.filter { key in
            guard case .unstamped(let lowest, let highest) = operations[key] else { return false }
            return lowest.node == peer.name || highest.node == peer.name
        }
        return contested.sorted().prefix(Self.namedKeys).compactMap(conflict(contested:))
            + peer.session.quarantined.sorted { $0.key < $1.key }.map { conflict(quarantined: $0, $1, at: peer.name) }
    }

    private static let settingAdvice =
        "Set the key once more with hearsay admin kv put, at any node; hearsay diff shows the values. Until then each "
        + "node keeps its own value"

    private func conflict(contested key: OperationLog.Key) -> Conflict? {
        guard case .unstamped(let lowest, let highest) = operations[key] else { return nil }
        let name = shown("\(key.namespace)/\(key.key)")
        return (
            key,
            text: "\(name) had different values at \(lowest.node) and \(highest.node) before replication began, and "
                + "neither is known to be newer",
            advice: Self.settingAdvice
        )
    }

    private func conflict(quarantined key: OperationLog.Key, _ operation: KVOperation, at owner: String) -> Conflict {
        let name = shown("\(key.namespace)/\(key.key)")
        if operations.lost[key] != nil {
            let isSet = operations[key]?.winner?.value != nil
            let own = isSet ? "set" : "deleted"
            let other = operation.value == nil ? "deleted" : isSet ? "different" : "set"
            return (
                key,
                text:
                    "\(name) is \(own) here and \(other) at \(owner); this node's value has no timestamp, so "
                    + "neither is known to be newer", advice: Self.settingAdvice
            )
        }
        return (
            key,
            text: "\(owner) has \(name), which this node does not have. It is "
                + "not replicated, because it is older than the 7 days for which deletions are remembered",
            advice: "Delete the key with hearsay admin kv delete at \(owner), or set it there once more to keep it"
        )
    }
}

/// Characters of a key that a divergence shows.
private let shownCharacters = 48

/// A text of bounded length, on one line.
private func shown(_ text: String) -> String {
    let start = text.prefix(shownCharacters).map { $0.isNewline ? " " : $0 }
    return String(start) + (start.count < text.count ? "…" : "")
}

extension GossipCounters {
    fileprivate mutating func count(_ outcome: OperationLog.Outcome) {
        switch outcome {
        case .adopted: operations += 1
        case .quarantined, .contested: quarantinedOperations += 1
        case .refused: refusedOperations += 1
        case .known: break
        }
    }
}
