import Basics

/// The masters that have unregistered without a drain, and have not returned. Their unread messages are out of reach.
///
/// They are apart from `LostReplicas`, because the rule for outages reads those.
struct StoppedMasters {
    struct Entry {
        var master: ReplicaIdentity
        var at: WallTime
        /// Its timeout. A restart that takes less is no problem.
        var graceMillis: Int64
    }

    private var entries: [Entry] = []

    mutating func add(_ master: ReplicaIdentity, at wallTime: WallTime, graceMillis: Int64) {
        forget(group: master.name)
        if entries.count == LostReplicas.limit { entries.removeFirst() }
        entries.append(Entry(master: master, at: wallTime, graceMillis: graceMillis))
    }

    mutating func forget(group name: String) { entries.removeAll { $0.master.name == name } }

    /// A master of the same name ends the absence, and so does any broker at the same address.
    mutating func joined(_ replica: ReplicaIdentity) {
        if entries.isEmpty { return }
        entries.removeAll { $0.master.address == replica.address || replica.id == 0 && $0.master.name == replica.name }
    }

    /// Those whose timeout has ended within `LostReplicas.lifetime`, oldest first.
    func overdue(at now: WallTime) -> [Entry] {
        entries.filter {
            (0..<LostReplicas.lifetime.wholeMilliseconds).contains(now.age(of: $0.at.milliseconds) - $0.graceMillis)
        }
    }
}
