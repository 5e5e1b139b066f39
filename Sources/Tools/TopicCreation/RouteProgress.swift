import ClusterView
import Remoting

/// How far the NameServers' routes show the copies that the masters have.
struct RouteProgress {
    /// By topic: the NameServers whose route lacks a copy.
    private(set) var faults: [String: [Fault]] = [:]
    /// By topic: what does not stop the command.
    private(set) var warnings: [String: [Fault]] = [:]
    /// By topic: how many NameServers have all copies.
    private(set) var counts: [String: Int] = [:]
    private let perm: Int32

    /// - Parameters:
    ///   - plans: their missing copies have been created.
    ///   - perm: the bits that the new copies must have in the routes.
    init(_ plans: [TopicPlan], perm: Int32, _ servers: NameServerSurvey) throws {
        self.perm = perm
        let byName = Dictionary(uniqueKeysWithValues: plans.map { ($0.name, $0) })
        let lookups = try servers.ask(about: plans.map(\.name), RemotingCommand.init(inspectingRouteOf:))
        for (topic, server, result) in lookups {
            let route = result.decoded(TopicRouteData.self)
            if let plan = byName[topic], route != nil || result.code == ResponseCode.topicNotExist {
                compare(route?.queueDatas ?? [], at: server, with: plan)
            } else {
                var fault = Fault(result, at: server, task: "look up the route")
                // A NameServer that has just started refuses lookups with code 1.
                fault.isTemporary = result.code != ResponseCode.noPermission
                add(fault, to: topic, isWarning: byName[topic]?.isInService == true)
            }
        }
    }

    private mutating func add(_ fault: Fault, to topic: String, isWarning: Bool) {
        if isWarning { warnings[topic, default: []].append(fault) } else { faults[topic, default: []].append(fault) }
    }

    private mutating func compare(_ route: [QueueData], at server: String, with plan: TopicPlan) {
        let queues = Dictionary(route.map { ($0.brokerName, $0) }) { $1 }
        let new = plan.staged + plan.creations
        var lacking: [Copy] = []
        for (index, copy) in (new + plan.kept).enumerated() {
            // Consumers learn only of readable queues. Other counts are left over from a deleted topic.
            let needed = index < new.count ? perm & plan.config.perm : 0
            guard let entry = queues[copy.master.name], entry.perm & needed == needed,
                (entry.readQueueNums, entry.writeQueueNums) == (copy.config.readQueueNums, copy.config.writeQueueNums)
            else {
                lacking.append(copy)
                continue
            }
            if copy.isWritable, entry.perm & PermissionBits.write == 0 {
                let reason = "routes list it as read-only; hearsay route shows why"
                add(Fault(server: copy.master.name, reason: reason), to: plan.name, isWarning: true)
            }
        }
        if lacking.isEmpty {
            counts[plan.name, default: 0] += 1
            return
        }
        // Clients leave a NameServer that is down, but believe one that has no writable queue.
        add(
            Fault(server: server, reason: "the route lacks the queues of \(lacking.names)", isTemporary: true),
            to: plan.name, isWarning: plan.isInService && route.contains { $0.perm & PermissionBits.write != 0 })
    }
}
