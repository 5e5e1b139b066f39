import Basics

/// The replicas this node heard itself, as its peers compare them: a set of items with its sketch (rule R1).
///
/// Nothing learned ever enters. The tables keep the registrations; here are only their hashes, about 100 bytes each.
final class FirstHandSet {
    struct Replica {
        let token: ReplicaToken
        /// A short hash of its broker name.
        fileprivate let group: UInt32
        /// `KeyedHash.replica` of its identity.
        let hash: UInt64
        var registration: UInt64
        var item: UInt64
        var version: UInt64
        /// Silence it is granted.
        var timeout: Duration
    }

    private(set) var hash: KeyedHash
    private(set) var sketch: Sketch
    /// XOR of all versions.
    private(set) var versionDigest: UInt64 = 0
    /// Counts the changes of the set, so that symbols of two states are never mixed.
    private(set) var epoch: UInt32 = 0
    /// The token numbers of the replicas that have been silent for unusually long.
    var late: Set<UInt32> = []
    /// Digests of the tables' key-values, and of the topics and permissions that operators have changed.
    private(set) var keyValueDigest: UInt64 = 0
    private(set) var administrationDigest: UInt64 = 0
    private var replicas: ContiguousArray<Replica?> = []
    private var byHash: [UInt64: ReplicaToken] = [:]
    private var byItem: [UInt64: ReplicaToken] = [:]
    /// Sorted by group and token. An array takes a tenth of the memory of a dictionary of lists.
    private var byGroup: [(group: UInt32, token: UInt32)] = []
    private var sorted: (epoch: UInt32, items: [UInt64]) = (0, [])

    init(hash: KeyedHash) {
        self.hash = hash
        sketch = Sketch(hash: hash)
    }

    /// Computes all hashes again, after the tables have switched to a new key.
    func rehash(with hash: KeyedHash, _ tables: borrowing some Tables) {
        let tokens = all.map(\.token)
        (self.hash, sketch, versionDigest, epoch) = (hash, Sketch(hash: hash), 0, 0)
        (replicas, byHash, byItem, byGroup, sorted) = ([], [:], [:], [], (0, []))
        for token in tokens {
            if let summary = tables.summary(of: token) {
                set(token, summary, replicaHash: hash.replica(summary.identity))
            }
        }
        readDigests(tables)
    }

    func readDigests(_ tables: borrowing some Tables) {
        keyValueDigest = tables.keyValueDigest(hash: hash)
        administrationDigest = tables.administrationDigest(hash: hash)
    }

    func isLate(_ replica: Replica) -> Bool { late.contains(replica.token.number) }

    var count: Int { sketch.itemCount }

    subscript(token: ReplicaToken) -> Replica? {
        Int(token.number) < replicas.count ? replicas[Int(token.number)] : nil
    }

    func replica(hash: UInt64) -> Replica? { byHash[hash].flatMap { self[$0] } }
    func replica(item: UInt64) -> Replica? { byItem[item].flatMap { self[$0] } }

    /// The replicas with this broker name in the order of their tokens, and rarely some with another name.
    func candidates(named name: String) -> [Replica] {
        let group = Self.group(name)
        return byGroup[place(group, 0)...].prefix { $0.group == group }.compactMap { replicas[Int($0.token)] }
    }

    private static func group(_ name: String) -> UInt32 { UInt32(truncatingIfNeeded: name.hashValue) }
    private func place(_ group: UInt32, _ token: UInt32) -> Int { byGroup.partitioningIndex { $0 >= (group, token) } }

    /// All replicas in the order of their tokens.
    var all: some Sequence<Replica> { replicas.lazy.compactMap { $0 } }

    /// Takes in a registration: a new replica, or another state of a known one.
    func set(_ token: ReplicaToken, _ summary: RegistrationSummary, replicaHash: UInt64) {
        let old = self[token]
        let group = if let old, old.hash == replicaHash { old.group } else { Self.group(summary.identity.name) }
        let new = Replica(
            token: token, group: group, hash: replicaHash,
            registration: summary.registrationHash,
            item: hash.item(replica: replicaHash, registration: summary.registrationHash),
            version: hash.version(summary.version, of: replicaHash),
            timeout: .milliseconds(max(0, summary.timeoutMillis)))
        if let old, old.item == new.item {
            versionDigest ^= old.version ^ new.version
            replicas[Int(token.number)] = new
            return
        }
        if let old {
            remove(token, staysInGroup: old.group == new.group)
        }
        while replicas.count <= Int(token.number) { replicas.append(nil) }
        replicas[Int(token.number)] = new
        if old?.group != new.group { byGroup.insert((new.group, token.number), at: place(new.group, token.number)) }
        byHash[new.hash] = token
        byItem[new.item] = token
        versionDigest ^= new.version
        sketch.insert(new.item)
        epoch &+= 1
    }

    @discardableResult
    func remove(_ token: ReplicaToken, staysInGroup: Bool = false) -> Replica? {
        guard let old = self[token] else { return nil }
        replicas[Int(token.number)] = nil
        if !staysInGroup { byGroup.remove(at: place(old.group, token.number)) }
        if byHash[old.hash] == token { byHash[old.hash] = nil }
        if byItem[old.item] == token { byItem[old.item] = nil }
        versionDigest ^= old.version
        sketch.remove(old.item)
        epoch &+= 1
        return old
    }

    /// All items in increasing order; sorted once for each state of the set.
    func sortedItems() -> [UInt64] {
        if sorted.epoch != epoch || sorted.items.count != count {
            sorted = (epoch, byItem.keys.sorted())
        }
        return sorted.items
    }
}
