import Basics

// What travels instead of names: 64-bit keyed hashes. A replica's hash names it; an item stands for one state of it.

extension KeyedHash {
    /// Names a replica: cluster, broker name, id and address, each with its length.
    package func replica(_ identity: ReplicaIdentity) -> UInt64 {
        var bytes = ByteWriter(capacity: 128)
        func append(_ text: String, _ bytes: inout ByteWriter) {
            bytes.append(bigEndian: UInt32(truncatingIfNeeded: text.utf8.count))
            bytes.append(utf8: text)
        }
        append(identity.cluster, &bytes)
        append(identity.name, &bytes)
        append(identity.address, &bytes)
        bytes.append(bigEndian: identity.id)
        return hash(bytes.bytes)
    }

    /// The replicas that are dead if this one's process has ended. A node that has missed an election has a slave as the master.
    func process(of identity: ReplicaIdentity) -> [UInt64] {
        var master = identity
        master.id = 0
        return identity.id == 0 ? [replica(identity)] : [replica(identity), replica(master)]
    }

    /// One state of a replica: what the sketch holds.
    package func item(replica: UInt64, registration: UInt64) -> UInt64 { pair(replica, registration) }

    /// The replica's DataVersion, for the digest that tells "same content, other version".
    func version(_ version: RegistrationVersion, of replica: UInt64) -> UInt64 {
        pair(
            pair(replica, UInt64(bitPattern: version.stateVersion)),
            pair(
                UInt64(bitPattern: version.timestamp), UInt64(bitPattern: version.counter ?? .min)))
    }

    private func pair(_ first: UInt64, _ second: UInt64) -> UInt64 {
        withUnsafeBytes(of: (first.bigEndian, second.bigEndian)) { hash($0) }
    }
}

extension Dictionary where Key == UInt64 {
    /// The same values under new keys, without those whose key has no new one.
    func renamed(_ keys: [UInt64: UInt64]) -> Self {
        Self(compactMap { entry in keys[entry.key].map { ($0, entry.value) } }) { first, _ in first }
    }
}
