import Basics

/// The open connections that have carried a registration which no entry records: the broker was removed, or the registration was
/// ignored. The old process's unregistration may still wait in one.
struct FormerConnections {
    /// Pairs of a connection and a broker. Further ones are not remembered; only a load test has so many.
    private static let limit = 10_000

    /// Without ids, because an unregistration removes the address under any id.
    private var brokers: [UInt64: Set<ReplicaIdentity>] = [:]
    private var count = 0

    mutating func add(_ connection: UInt64, of broker: ReplicaIdentity) {
        guard connection != 0, count < Self.limit else { return }
        if brokers[connection, default: []].insert(Self.key(broker)).inserted { count += 1 }
    }

    mutating func closed(_ connection: UInt64) { count -= brokers.removeValue(forKey: connection)?.count ?? 0 }

    func contains(_ connection: UInt64, of broker: ReplicaIdentity) -> Bool {
        brokers[connection]?.contains(Self.key(broker)) == true
    }

    private static func key(_ broker: ReplicaIdentity) -> ReplicaIdentity {
        ReplicaIdentity(cluster: broker.cluster, name: broker.name, id: 0, address: broker.address)
    }
}
