import Basics

/// The replicas that disappeared without unregistering and have not returned.
struct LostReplicas {
    struct Entry {
        var replica: ReplicaIdentity
        var at: WallTime
    }

    /// How many are remembered; with more the oldest are forgotten.
    static let limit = 256
    /// How long a replica is reported as lost.
    static let lifetime = Duration.seconds(3_600)

    private var entries: [Entry] = []

    mutating func add(_ replica: ReplicaIdentity, at wallTime: WallTime) {
        forget(replica)
        if entries.count == Self.limit { entries.removeFirst() }
        entries.append(Entry(replica: replica, at: wallTime))
    }

    mutating func take(_ event: TableEvent) {
        guard let replica = event.broker else { return }
        switch event.kind {
        case .expired, .connectionClosed: add(replica, at: event.wallTime)
        case .registered, .unregistered, .learned: forget(replica)
        default: break
        }
    }

    /// Forgets the lost replicas of the group that have this replica's id or address.
    private mutating func forget(_ replica: ReplicaIdentity) {
        if entries.isEmpty { return }
        entries.removeAll {
            $0.replica.name == replica.name && ($0.replica.id == replica.id || $0.replica.address == replica.address)
        }
    }

    /// The replicas that were lost within `lifetime`, oldest first.
    func missed(at now: WallTime) -> [Entry] {
        entries.filter { now.milliseconds - $0.at.milliseconds < Self.lifetime.wholeMilliseconds }
    }
}
