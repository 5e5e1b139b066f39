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

extension NameServer {
    /// How many groups nobody can write to though they are there for that, and how many brokers left without a goodbye within
    /// the last hour and have not come back. Looks at every group.
    public func troubles(at wallTime: WallTime) -> (masterless: Int, lost: Int) {
        (registry.masterless().count { $0.why == .lost }, registry.events.lost.missed(at: wallTime).count)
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
        let groups = registry.masterless().map { (registry.tables.groupNames.text(of: $0.group), $0.group, $0.why) }
        if !groups.isEmpty {
            json.member("masterless", groups.sorted { $0.0 < $1.0 }) { json, group in
                json.object { json in
                    json.member(
                        "cluster", registry.tables.clusterNames.text(of: registry.tables.groups[group.1.index].cluster))
                    json.member("name", group.0)
                    json.member("why", group.2.rawValue)
                }
            }
        }
        let lost = registry.events.lost.missed(at: wallTime)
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
