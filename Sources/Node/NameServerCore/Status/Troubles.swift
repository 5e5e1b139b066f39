// What is wrong with the brokers as a whole: groups that nobody can write to, and brokers that left without a word. Monitoring
// asks for both; no request does.

import Basics
import Remoting

/// What a shell knows of its node that needs somebody's hands though routes are as good as ever.
public struct NodeWarning: Hashable, Sendable {
    /// For programs, for example `storage`.
    public var reason: String
    /// For people.
    public var text: String

    /// Puts the two together.
    public init(reason: String, text: String) { (self.reason, self.text) = (reason, text) }
}

/// Why a served broker group has no master.
public enum MasterAbsence: String, Hashable, Sendable {
    /// Its topics are there to be written to, and nobody can.
    case lost
    /// A slave acts as master (`enableActingMaster`, protocol.md 4.8): readers are served, writers go to other groups.
    case acting
    /// It has topics, and none of them may be written to: nobody is missed.
    case readOnly
}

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

    mutating func take(_ event: TableEvent) {
        guard let replica = event.broker else { return }
        switch event.kind {
        case .expired, .connectionClosed:
            forget(replica)
            if entries.count == Self.limit { entries.removeFirst() }
            entries.append(Entry(replica: replica, at: event.wallTime))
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

extension NameServer {
    /// How many groups nobody can write to though they are there for that, and how many brokers left without a goodbye within
    /// the last hour and have not come back. Looks at every group.
    public func troubles(at wallTime: WallTime) -> (masterless: Int, lost: Int) {
        (masterless().count { $0.why == .lost }, events.lost.missed(at: wallTime).count)
    }

    /// Groups of which this node hears slaves, and whose master it could not send anybody to.
    func masterless() -> [(group: GroupID, why: MasterAbsence)] {
        tables.groups.indices.compactMap { index in
            let group = tables.groups[index]
            guard group.exists, group.smallestID != 0 || !excludesNobody else { return nil }
            let id = GroupID(number: UInt32(index))
            let shown = shownGroup(id)
            guard !isExcluded(shown), !hasMaster(shown) else { return nil }
            return (id, group.actsAsMaster ? .acting : isReadOnly(id) ? .readOnly : .lost)
        }
    }

    private func isReadOnly(_ id: GroupID) -> Bool {
        let group = tables.groups[id.index]
        return group.topicCount > 0
            && group.topics.allSatisfy { topic in
                tables.entry(of: id, in: topic).map { $0.settings.permission & PermissionBits.write == 0 } ?? true
            }
    }

    /// Adds the members `masterless`, `lost` and `warnings`, each if there is any.
    func encodeTroubles(at wallTime: WallTime, to json: inout JSONWriter) {
        if !warnings.isEmpty {
            json.member("warnings", warnings) { json, warning in
                json.object { json in
                    json.member("reason", warning.reason)
                    json.member("text", warning.text)
                }
            }
        }
        let groups = masterless().map { (tables.groupNames.text(of: $0.group), $0.group, $0.why) }
        if !groups.isEmpty {
            json.member("masterless", groups.sorted { $0.0 < $1.0 }) { json, group in
                json.object { json in
                    json.member("cluster", tables.clusterNames.text(of: tables.groups[group.1.index].cluster))
                    json.member("name", group.0)
                    json.member("why", group.2.rawValue)
                }
            }
        }
        let lost = events.lost.missed(at: wallTime)
        if lost.isEmpty { return }
        json.member("lost", lost) { json, entry in
            json.object { json in
                json.member("cluster", entry.replica.cluster)
                json.member("name", entry.replica.name)
                json.member("id", entry.replica.id)
                json.member("address", entry.replica.address)
                json.member("sinceMillis", max(0, wallTime.milliseconds - entry.at.milliseconds))
            }
        }
    }
}
