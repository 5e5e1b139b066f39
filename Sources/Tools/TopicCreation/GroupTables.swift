import ClusterView
import Doctor
import Remoting

/// The answer to request 201.
struct GroupTable {
    /// By consumer group, as JSON.
    var settings: [String: [UInt8]]
    /// By topic, and then by consumer group: what the group may not do. Empty on 4.x.
    private(set) var forbidden: [String: [String: Int64]] = [:]

    /// Nil unless the answer has all groups.
    init?(_ result: CallResult) {
        guard let members = result.body.flatMap({ JSONMembers($0) })?.values,
            let groups = members["subscriptionGroupTable"].flatMap({ JSONMembers($0) })?.values,
            groups.count >= Int((try? result.get())?["totalGroupNum"] ?? "") ?? 0
        else { return nil }
        settings = groups
        for (group, topics) in LooseJSON(members["forbiddenTable"]).entries ?? [] {
            for (topic, bits) in topics.entries ?? [] where bits.natural != 0 {
                forbidden[topic.text ?? "", default: [:]][group.text ?? ""] = bits.natural
            }
        }
    }
}

/// A consumer group that a master lacks.
struct NewGroup: Hashable {
    var master: Master
    var name: String
    var settings: [UInt8]

    /// Request 200 with every setting, also those of later releases. A broker takes attributes only as changes: `+key`.
    var request: RemotingCommand {
        var body = settings
        if var members = JSONMembers(settings), var attributes = JSONMembers(settings, in: "attributes") {
            attributes.values = Dictionary(attributes.values.map { ("+" + $0, $1) }) { $1 }
            members.values["attributes"] = attributes.encoded
            body = members.encoded
        }
        return RemotingCommand(request: RequestCode.updateAndCreateSubscriptionGroup, body: body)
    }
}

/// Reads and creates the masters' consumer groups. A table can have megabytes, so all topics and rounds share it.
final class GroupTables {
    private let access: any ClusterAccess
    private let withForbidden: Bool
    private var tables: Readings<GroupTable> = [:]
    private var wanted = Set<String>()
    /// By broker group: the consumer groups that this run has created.
    private(set) var created: [String: Set<String>] = [:]

    /// - Parameter withForbidden: for a spread, which compares the forbidden entries.
    init(_ access: any ClusterAccess, withForbidden: Bool) {
        (self.access, self.withForbidden) = (access, withForbidden)
    }

    func forget() { tables = [:] }

    /// Reads again only for a group that no earlier call has named, because that group may be newer than the tables.
    func read(at masters: [Master], for groups: [String]) throws -> Readings<GroupTable> {
        if !wanted.isSuperset(of: groups) { forget() }
        wanted.formUnion(groups)
        let unread = masters.filter { tables[$0] == nil }
        tables.merge(try access.groupTables(of: unread, withForbidden: withForbidden)) { $1 }
        return tables
    }

    /// Creates those that are still missing, because request 200 would reset the others. Returns the failures.
    func create(_ groups: [NewGroup]) throws -> [Fault] {
        let groups = groups.filter { tables[$0.master]?.value?.settings[$0.name] == nil }
        return zip(groups, try access.send(groups.map { ($0.master, $0.request) }, .slow)).compactMap { group, result in
            guard result.code == ResponseCode.success else {
                return Fault(result, at: group.master.name, task: "create a consumer group", right: "Create")
            }
            created[group.master.name, default: []].insert(group.name)
            tables[group.master] = tables[group.master]?.map {
                var table = $0
                table.settings[group.name] = group.settings
                return table
            }
            return nil
        }
    }
}

extension [Master: Result<GroupTable, Fault>] {
    /// The settings of the first master that has the group. Those of 5.x are preferred, because 4.x drops some.
    func model(of group: String, among masters: [Master]) -> [UInt8]? {
        let copies = masters.compactMap { self[$0]?.value?.settings[group] }
        return copies.first { LooseJSON($0)[GroupPlan.orderKey].text != nil } ?? copies.first
    }

    func lacking(_ group: String, among masters: [Master]) -> [Master] {
        masters.filter { self[$0]?.value.map { $0.settings[group] == nil } == true }
    }
}
