import Basics

/// Replicas that left without a goodbye and have not come back.
struct LostReplicas {
    struct Entry {
        var replica: ReplicaIdentity
        var at: WallTime
    }

    /// How many are remembered; with more the oldest are forgotten.
    static let limit = 256
    /// After so long nobody waits for them any more.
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

    /// Whoever takes its place, or registers from there under another id, is no loss.
    private mutating func forget(_ replica: ReplicaIdentity) {
        if entries.isEmpty { return }
        entries.removeAll {
            $0.replica.name == replica.name && ($0.replica.id == replica.id || $0.replica.address == replica.address)
        }
    }

    /// Those that are still missed, in the order in which they left.
    func missed(at now: WallTime) -> [Entry] {
        entries.filter { now.milliseconds - $0.at.milliseconds < Self.lifetime.wholeMilliseconds }
    }
}
