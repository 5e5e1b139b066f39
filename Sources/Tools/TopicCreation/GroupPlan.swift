import Basics
import ClusterView
import Doctor
import Remoting

/// What to do about the consumer groups of `--group`: a pure function of the topics' plans and the masters' tables.
///
/// Every master gets them, also one without the topics, because a proxy asks any master whether a group is ordered.
struct GroupPlan {
    static let orderKey = "consumeMessageOrderly"

    private(set) var missing: [NewGroup] = []
    private(set) var lines: [String] = []
    /// Why nothing may be written.
    private(set) var faults: [Fault]

    var changes: [PlannedChange] {
        grouped(missing, by: \.name).map { PlannedChange(.createGroup, $0[0].name, at: $0.map(\.master.name)) }
    }

    /// - Parameter masters: the cluster's masters that have answered.
    init(_ request: TopicRequest, on masters: [Master], _ plans: [TopicPlan], _ tables: Readings<GroupTable>) {
        faults = masters.compactMap { tables[$0]?.fault }
        let isFIFO = plans.contains(where: \.config.isFIFO)
        // Elsewhere, a heartbeat may have created the group with default settings.
        let holders = plans.flatMap { $0.sources + $0.kept.map(\.master) }.distinct
        // A later run must not stop an application's start.
        let mustBeOrdered = !request.isForced && plans.contains { $0.config.isFIFO && $0.facts.copies.isEmpty }
        for group in request.groups {
            let model = tables.model(of: group, among: holders) ?? tables.model(of: group, among: masters)
            // A master that was not read may have the group, with other settings.
            if model == nil { faults += plans.flatMap(\.facts.own.faults) }
            let settings = Self.settings(of: group, after: model, isFIFO: isFIFO)
            let lacking = tables.lacking(group, among: masters)
            missing += lacking.map { NewGroup(master: $0, name: group, settings: settings) }
            let origin = model != nil ? "as it is on the other masters" : isFIFO ? "ordered" : "default settings"
            if !lacking.isEmpty { lines.append("group \(group): plan: create on \(lacking.names) (\(origin))") }
            let unordered = masters.filter {
                isFIFO && LooseJSON(tables[$0]?.value?.settings[group] ?? settings)[Self.orderKey].text == "false"
            }
            if unordered.isEmpty { continue }
            let reason =
                "group \(group): it is not ordered on \(unordered.names), so gRPC consumers can get FIFO messages out of "
                + "order; \(mustBeOrdered ? "add --force to accept that, or " : "")set \(Self.orderKey) with \(groupUpdate)"
            if mustBeOrdered { faults.append(Fault(reason: reason)) } else { lines.append("warning: \(reason)") }
        }
        // The type of a topic that has failed may be unknown, and a group is never changed later.
        let failed = plans.filter { !$0.faults.isEmpty }
        if missing.isEmpty || failed.isEmpty { return }
        faults.append(
            Fault(
                reason: "its consumer groups are not created before \(listed(failed.map(\.name))) can be",
                isTemporary: failed.flatMap(\.faults).allSatisfy(\.isTemporary)))
    }

    /// A broker gives omitted settings their defaults, which allow broadcasting.
    private static func settings(of group: String, after model: [UInt8]?, isFIFO: Bool) -> [UInt8] {
        let settings = model ?? JSONWriter.object { $0.member("groupName", group) }
        guard isFIFO, var members = JSONMembers(settings), members.values[orderKey] == nil else { return settings }
        members.values[orderKey] = Array("true".utf8)
        return members.encoded
    }
}
