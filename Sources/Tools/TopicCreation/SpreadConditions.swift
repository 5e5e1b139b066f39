import ClusterView
import Doctor
import Remoting

/// When a spread is known to work. Each refusal names its way out. A denied request leaves its condition unchecked.
struct SpreadConditions {
    let plan: TopicPlan
    let cluster: SpreadFacts

    var table: [(name: String, faults: [Fault])] {
        [
            ("type and queues", typeAndQueues), ("releases", releases), ("broker settings", brokerSettings),
            ("group settings", groupSettings), ("running consumers", runningConsumers),
        ]
    }

    /// Healthy groups differ in the other settings, because mqadmin and heartbeats have different defaults.
    private static let groupKeys = [
        "consumeEnable", GroupPlan.orderKey, "retryMaxTimes", "retryQueueNums", "groupRetryPolicy", "attributes",
    ]

    private var typeAndQueues: [Fault] {
        [plan.facts.obstacleToSpreading ?? plan.facts.hasOrderEntry.fault?.required].compactMap { $0 }
    }

    private var releases: [Fault] {
        let newer = plan.sources.filter { !cluster.oldReleases.contains($0) }
        let reason = "it runs RocketMQ 4.x, which cannot serve all clients of 5.x on \(newer.names); upgrade it first"
        return plan.targets.filter { !newer.isEmpty && cluster.oldReleases.contains($0) }
            .map { Fault(server: $0.name, reason: reason) }
    }

    private var brokerSettings: [Fault] {
        plan.masters.compactMap { cluster.settings[$0]?.fault }
            + BrokerSetting.allCases.filter { !BrokerSetting.elections.contains($0) }.compactMap { key in
                difference(
                    in: key.rawValue, fix: "give them the same value in broker.conf, and restart those that change"
                ) {
                    cluster.settings[$0]?.value?[key]
                }
            }
    }

    private var groupSettings: [Fault] {
        let groups = cluster.groups(of: plan)
        // The tables are optional only if there is no group to copy.
        var faults = plan.masters.compactMap { cluster.tables[$0]?.fault }.map { groups.isEmpty ? $0 : $0.required }
        faults += plan.sources.compactMap { cluster.modes[$0]?.fault }
        let forbidden = plan.masters.flatMap { cluster.tables[$0]?.value?.forbidden[plan.name] ?? [:] }.map(\.key)
        faults += Set(forbidden).sorted().compactMap { group in
            difference(
                in: "whether consumer group \(clipped(group)) is forbidden to read it",
                fix: "forbid or allow it on all of them (request 353)"
            ) { cluster.tables[$0]?.value.map { $0.forbidden[plan.name]?[group] ?? 0 } }
        }
        return faults + groups.flatMap(differences)
    }

    private func differences(of group: String) -> [Fault] {
        let settings = cluster.tables.mapValues { LooseJSON($0.value?.settings[group]) }
        let broadcasts = members(of: group).contains { $0.value?.broadcasts == true }
        return (Self.groupKeys + (broadcasts ? ["consumeBroadcastEnable"] : [])).compactMap { key in
            difference(in: "\(key) of consumer group \(clipped(group))", fix: "make it equal with \(groupUpdate)") {
                settings[$0]?[key].canonical
            }
        }
    }

    private var runningConsumers: [Fault] {
        plan.groups.flatMap { group in
            let reason =
                "consumer group \(clipped(group)) chooses its queues with assign(), and may never read the new ones; "
                + "stop it during the spread"
            return members(of: group).compactMap { $0.value?.chooseQueues == true ? Fault(reason: reason) : $0.fault }
                // The spread must later see the members connect to the new masters.
                + plan.targets.compactMap { cluster.members[group]?[$0]?.fault }.filter(\.isDenied)
        }
    }

    private func members(of group: String) -> [Result<Members, Fault>] {
        plan.sources.compactMap { cluster.members[group]?[$0] }
    }

    /// A refusal unless all masters that report a value have the same one. It does not show the values.
    private func difference<Value: Equatable>(in subject: String, fix: String, value: (Master) -> Value?) -> Fault? {
        let reports = plan.masters.compactMap { master in value(master).map { (master: master, value: $0) } }
        let others = reports.filter { $0.value != reports[0].value }.map(\.master)
        if others.isEmpty { return nil }
        return Fault(reason: "\(clipped(reports[0].master.name)) differs from \(others.names) in \(subject); \(fix)")
    }
}

extension TopicFacts {
    /// The first condition, which needs no further request.
    var obstacleToSpreading: Fault? {
        guard let reason = reasonAgainstSpread else {
            let isWritable = copies.contains(where: \.isWritable)
            return isWritable
                ? nil
                : Fault(
                    reason:
                        "it is writable on no master; set perm 6 with \(topicUpdate(name, nameServers: nameServers))"
                )
        }
        return Fault(
            reason: lostQueues.isEmpty
                ? "\(reason); to survive the loss of a master, add \(SpreadAdvice.alternative)"
                : "\(reason). \(repair(spreads: false).advice("After a lost store"))")
    }

    /// Why the topic's order or type rules out more masters.
    var reasonAgainstSpread: String? {
        let attributes = copies.flatMap(\.config.attributesAgainstSpread)
        let queues = copies.filter(\.isWritable).reduce(0) { $0 + Int($1.config.writeQueueNums) }
        if copies.contains(where: \.config.isFIFO) { return "it is a FIFO topic, and new queues would break its order" }
        if copies.contains(where: \.config.order) || hasOrderEntry == .success(true)
            || routes.contains(where: { $0.orderTopicConf?.isEmpty == false })
        {
            return "it is an ordered topic, and new queues would break its order"
        }
        if !attributes.isEmpty { return "a spread is not known to work with \(listed(attributes))" }
        return queues == 1 ? "it has one write queue, and a second one would end the order of its messages" : nil
    }
}

extension LooseJSON {
    /// A text that does not depend on the order of members. Nil for null.
    fileprivate var canonical: String? {
        switch self {
        case .null: nil
        case .scalar(let text): text
        case .array(let elements): "[\(elements.map { $0.canonical ?? "" }.joined(separator: ","))]"
        case .object(let entries):
            "{"
                + entries.compactMap { key, value in value.canonical.map { "\(key.text ?? ""):\($0)" } }.sorted()
                .joined(separator: ",") + "}"
        }
    }
}
