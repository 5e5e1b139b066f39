import Basics

/// The replicas that disappeared without unregistering and have not returned.
struct LostReplicas {
    struct Entry {
        var replica: ReplicaIdentity
        var at: WallTime
        /// Whether an election has given its id to another member of the group.
        var isReplaced = false
        /// Whether it is a master whose group an operator has drained since. It is then no warning, but still counts for outages.
        var isDrained = false
    }

    /// How many are remembered; with more the oldest are forgotten.
    static let limit = 256
    /// How long a replica is reported as lost.
    static let lifetime = Duration.seconds(3_600)

    /// The RocketMQ clusters whose replicas are missed; nil for all. The others are kept out on purpose.
    var clusters: Set<String>?

    private var entries: [Entry] = []

    /// Brokers whose id another one has taken while their entries remain, and whether that was by an election.
    private var displaced: [(replica: ReplicaIdentity, isByElection: Bool)] = []

    mutating func add(_ replica: ReplicaIdentity, at wallTime: WallTime) {
        let isByElection = displaced.last { $0.replica == replica }?.isByElection
        displaced.removeAll { $0.replica == replica }
        // It has only moved to a new address.
        if isByElection == false { return }
        entries.removeAll { $0.replica.name == replica.name && $0.replica.address == replica.address }
        if entries.count == Self.limit { entries.removeFirst() }
        entries.append(Entry(replica: replica, at: wallTime, isReplaced: isByElection == true))
    }

    mutating func take(_ event: TableEvent) {
        guard let replica = event.broker else { return }
        switch event.kind {
        case .expired, .connectionClosed: add(replica, at: event.wallTime)
        case .registered, .unregistered, .learned: forget(replica)
        default: break
        }
    }

    mutating func drained(_ group: String) {
        for index in entries.indices where entries[index].replica.name == group && entries[index].replica.id == 0 {
            entries[index].isDrained = !entries[index].isReplaced
        }
    }

    /// Call before a replica takes an id in a group that has these members.
    mutating func willJoin(_ replica: ReplicaIdentity, _ members: [ServedGroup.Replica]) {
        func isSelf(_ other: ReplicaIdentity) -> Bool { other.name == replica.name && other.address == replica.address }
        let isMember = members.contains { $0.address == replica.address }
        let isKnown = isMember || entries.contains { isSelf($0.replica) } || displaced.contains { isSelf($0.replica) }
        displaced.removeAll { isSelf($0.replica) }
        let sameID = entries.indices.filter {
            entries[$0].replica.name == replica.name && entries[$0].replica.id == replica.id
        }
        if let holder = members.first(where: { $0.id == replica.id }) {
            guard holder.address != replica.address else { return }
            var former = replica
            former.address = holder.address
            if displaced.count == Self.limit { displaced.removeFirst() }
            displaced.append((former, isMember))
        } else if isMember {
            for index in sameID { entries[index].isReplaced = true }
        } else if !isKnown, sameID.isEmpty {
            // A new member stands in for a replaced master, which may have returned at another address.
            if let index = entries.firstIndex(where: { $0.isReplaced && $0.replica.name == replica.name }) {
                entries.remove(at: index)
            } else if let index = displaced.firstIndex(where: { $0.isByElection && $0.replica.name == replica.name }) {
                displaced[index].isByElection = false
            }
        }
    }

    /// Forgets the lost replicas of the group that have this replica's address, or its id without an election.
    private mutating func forget(_ replica: ReplicaIdentity) {
        if entries.isEmpty { return }
        entries.removeAll {
            $0.replica.name == replica.name
                && ($0.replica.id == replica.id && !$0.isReplaced || $0.replica.address == replica.address)
        }
    }

    /// The replicas that were lost within `lifetime`, oldest first.
    func missed(at now: WallTime) -> [Entry] {
        entries.filter {
            now.milliseconds - $0.at.milliseconds < Self.lifetime.wholeMilliseconds
                && clusters?.contains($0.replica.cluster) != false
        }
    }
}
