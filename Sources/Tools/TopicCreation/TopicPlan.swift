import ClusterView
import Doctor
import Remoting

/// What to do about one topic: a pure function of the request and the facts.
struct TopicPlan {
    private(set) var facts: TopicFacts
    /// The final configuration of new copies.
    private(set) var config: TopicConfig
    /// The cluster's copies that stay as they are.
    private(set) var kept: [Copy] = []
    /// The masters that get a copy.
    private(set) var missing: [Master] = []
    /// The closed or read-only copies of an unfinished spread, which become writable.
    private(set) var staged: [Copy] = []
    /// The masters whose consumer groups are copied. Empty unless the topic is spread.
    private(set) var sources: [Master] = []
    /// Why nothing may be written.
    private(set) var faults: [Fault] = []
    private(set) var warnings: [Fault] = []
    /// The result of each condition of a spread.
    private(set) var checks: [(name: String, faults: [Fault])] = []
    /// Whether this run has nothing to write, and clients can send. An outage must then not stop an application's start.
    private(set) var isInService = false

    var name: String { config.topicName }
    var spreads: Bool { !sources.isEmpty }
    /// The masters that get a write.
    var targets: [Master] { (missing + staged.map(\.master)).distinct }
    var masters: [Master] { sources + targets }
    /// The topic's consumer groups, sorted.
    var groups: [String] { Set(facts.groups.values.flatMap { $0.value ?? [] }).sorted() }
    var finished: [Copy] { kept.filter { !looksStaged($0) } }
    var readOnlyPerm: Int32 { config.perm & PermissionBits.read }

    /// What the missing masters get first.
    var creations: [Copy] {
        var first = config
        if spreads { first.perm = 0 }
        return missing.map { Copy(master: $0, config: first) }
    }

    /// The writes that give all staged copies this permission.
    func changes(to perm: Int32) -> [Copy] { staged.filter { $0.config.perm != perm }.map { $0.with(perm: perm) } }

    /// The plan of a spread is complete only after `checked`.
    ///
    /// - Parameter earlier: the plan that this run has begun.
    init(_ found: TopicFacts, _ request: TopicRequest, after earlier: TopicPlan?) {
        (facts, config) = (found, Self.model(of: found.name, after: found.copies, request))
        if let earlier, earlier.spreads { keep(earlier.masters.map(\.name)) }
        let own = facts.own.copies
        (kept, missing) = (own, facts.own.missing)
        if request.spreads { (staged, kept) = (own.filter(looksStaged), finished) }
        faults = own.compactMap { Self.contradiction(of: $0, request) }
        if request.spreads, earlier != nil || targets.isEmpty { faults += unreadCopies(after: earlier) }
        if faults.isEmpty, let earlier { faults = deviations(from: earlier) }
        if faults.isEmpty, facts.own.faults.isEmpty, let loss = loss(request) { faults = [loss] }
        if faults.isEmpty, let lost = facts.lostCopies { faults = [lost] }

        let takesSends =
            faults.isEmpty && finished.count >= request.masters
            && kept.contains { $0.isWritable && facts.routesSends(to: $0.master.name) }
        let obstacles = obstacles(request, isBegun: earlier != nil)
        if takesSends, earlier == nil, !obstacles.isEmpty, mayLeaveOutMasters(request) {
            (warnings, missing) = (warnings + obstacles, [])
        } else {
            faults += obstacles
        }
        isInService = takesSends && earlier == nil && faults.isEmpty && targets.isEmpty
        if faults.isEmpty, !targets.isEmpty, isUsed {
            sources = facts.copies.filter { !staged.contains($0) }.map(\.master)
        }
        if earlier == nil { warnings += own.filter(looksStaged).map(\.leftover) }
    }

    func checked(against cluster: SpreadFacts, isForced: Bool) -> TopicPlan {
        guard spreads else { return self }
        var plan = self
        plan.checks = SpreadConditions(plan: self, cluster: cluster).table
        for fault in plan.checks.flatMap(\.faults) {
            if fault.isDenied, isForced {
                plan.warnings.append(fault.unchecked)
            } else {
                plan.faults.append(fault.isDenied ? fault.uncheckedSpread : fault)
            }
        }
        return plan
    }

    /// Whether a spread that has stopped early would have left this copy.
    func looksStaged(_ copy: Copy) -> Bool {
        !copy.isUsed && config.perm & PermissionBits.write != 0 && [0, readOnlyPerm].contains(copy.config.perm)
            && (copy.config.readQueueNums, copy.config.writeQueueNums) == (config.readQueueNums, config.writeQueueNums)
    }

    private var isUsed: Bool { !staged.isEmpty || !groups.isEmpty || facts.copies.contains(where: \.isUsed) }

    private mutating func keep(_ names: [String]) {
        warnings += facts.own.filter { !names.contains($0.group) }.map {
            Fault(server: $0.group, reason: "it has appeared during the spread; repeat the command to include it")
        }
        facts.own.removeAll { !names.contains($0.group) }
    }

    /// Why a plan that was begun cannot be finished.
    private func deviations(from earlier: TopicPlan) -> [Fault] {
        let done = kept.filter { $0.isWritable || !earlier.config.isWritable }.map(\.master.name)
        let unfinished = Set(earlier.targets.map(\.name)).subtracting(done)
        if unfinished.isEmpty || !(facts.own + facts.foreign).faults.isEmpty { return [] }
        let gone = Set(earlier.masters.map(\.name)).subtracting((facts.own + facts.foreign).map(\.group))
        guard gone.isEmpty else {
            return gone.sorted().map {
                Fault(server: $0, reason: "it has left the NameServers during this run; start it", isTemporary: true)
            }
        }
        return unfinished.subtracting(targets.map(\.name)).sorted().map {
            Fault(server: $0, reason: "the topic was changed during this run, and is not writable there")
        }
    }

    /// The closed copies with messages, which producers with an old route have sent during a spread.
    ///
    /// - Parameter earlier: if set, only its targets count.
    private func unreadCopies(after earlier: TopicPlan?) -> [Fault] {
        kept.filter { $0.isUsed && $0.config.perm == 0 && earlier?.targets.contains($0.master) != false }.map {
            Fault(
                server: $0.master.name,
                reason:
                    "it is closed (perm 0) but has messages, which no consumer can read. A spread does not open it; "
                    + "see \"A master has lost its store\" in docs/operations.md")
        }
    }

    /// Why the topic's messages seem to be on a broker that is gone.
    private func loss(_ request: TopicRequest) -> Fault? {
        let copies = facts.copies
        if copies.isEmpty { return if case .away(let fault) = facts.departure { fault } else { nil } }
        let perms = request.spreads ? [0, PermissionBits.read] : [0]
        guard copies.allSatisfy({ !$0.isUsed && perms.contains($0.config.perm) }) else { return nil }
        return Fault(
            reason: "it is empty and not writable on \(copies.names), and no other master has it. Start the master "
                + "that has its messages; if there is none, set perm 6 with \(topicUpdate(name, nameServers: facts.nameServers))",
            isTemporary: true)
    }

    /// Why the topic cannot be brought to every master.
    private func obstacles(_ request: TopicRequest, isBegun: Bool) -> [Fault] {
        // A broker group that was not read may have the topic, with messages and other settings.
        let unread = facts.own.faults + (request.spreads || !missing.isEmpty ? facts.foreign.faults : [])
        if !unread.isEmpty || !faults.isEmpty || targets.isEmpty { return unread }
        if !request.isForced, !isBegun, let sharing { return [sharing] }
        let obstacles = obstaclesToCopying + facts.copies.compactMap { facts.groups[$0.master]?.fault }
        guard obstacles.isEmpty, isUsed, !request.spreads else { return obstacles }
        if let obstacle = facts.obstacleToSpreading {
            return [Fault(reason: "it is not added to \(targets.names): \(obstacle.reason)")]
        }
        let used = facts.copies.filter(\.isUsed)
        let use = used.isEmpty ? "consumer groups" : "messages on \(used.names)"
        return [
            Fault(reason: "it has \(use), so only --spread adds it to \(targets.names); see --spread --dry-run first")
        ]
    }

    /// Why new copies would get the messages of another cluster. A copy that is restored is already in the route.
    private var sharing: Fault? {
        let (others, routed) = (facts.foreign.copies, facts.lostQueues.map(\.brokerName))
        if others.isEmpty || targets.allSatisfy({ routed.contains($0.name) }) { return nil }
        let clusters = Set(others.compactMap { facts.clusters[$0.master.name] })
        return Fault(
            reason:
                "another RocketMQ cluster has it (\(listed(clusters)), on \(others.names)). A topic has one route, so "
                + "its producers would also send to \(targets.names); choose another name, or add --force")
    }

    /// Wrong credentials are no outage. `--spread` asks for all masters, so the routes must show that it has no work.
    private func mayLeaveOutMasters(_ request: TopicRequest) -> Bool {
        let unread = facts.own.faults
        guard unread.allSatisfy(\.isTemporary) else { return false }
        return !request.spreads
            || targets.isEmpty && facts.foreign.faults.isEmpty
                && unread.allSatisfy { facts.routesSends(to: $0.server ?? "") }
    }

    /// The configuration of the first writable copy, preferring used ones, with the options applied.
    private static func model(of name: String, after copies: [Copy], _ request: TopicRequest) -> TopicConfig {
        let ranked = copies.filter { $0.isWritable && $0.isUsed } + copies.filter(\.isWritable) + copies
        let count = TopicRequest.defaultQueues
        var model = ranked.first?.config ?? TopicConfig(topicName: name, readQueueNums: count, writeQueueNums: count)
        if let full = ranked.first(where: \.keepsAttributes)?.config {
            (model.attributes, model.order) = (full.attributes, full.order)
        }
        if let queues = request.queues { (model.readQueueNums, model.writeQueueNums) = (Int32(queues), Int32(queues)) }
        if let type = request.type { model.attributes[TopicRequest.MessageType.key] = type.attribute }
        return model
    }

    private static func contradiction(of copy: Copy, _ request: TopicRequest) -> Fault? {
        let difference: String
        if let queues = request.queues, copy.config.readQueueNums != queues || copy.config.writeQueueNums != queues {
            difference = "\(copy.config.queuesText), not --queues \(queues)"
        } else if let wanted = request.type, let type = copy.type, type != wanted.attribute {
            difference = "type \(clipped(type)), not --type \(wanted)"
        } else {
            return nil
        }
        return Fault(
            server: copy.master.name, reason: "the topic exists with \(difference); omit the option to keep it")
    }

    private var obstaclesToCopying: [Fault] {
        let copies = facts.copies
        if copies.contains(where: \.isStatic)
            || facts.routes.contains(where: { $0.topicQueueMappingByBroker?.isEmpty == false })
        {
            return [Fault(reason: "it is a static topic; add masters with mqadmin remappingStaticTopic")]
        }
        guard [config.readQueueNums, config.writeQueueNums].allSatisfy(TopicRequest.queueCounts.contains) else {
            return [
                Fault(
                    reason:
                        "it has \(config.queuesText), which this command does not copy; give it 1 to \(TopicRequest.queueCounts.upperBound) first"
                )
            ]
        }
        let wanted = config.attributes[TopicRequest.MessageType.key] ?? "NORMAL"
        return copies.compactMap { copy in
            guard let type = copy.type, type != wanted else { return nil }
            let reason =
                "the topic has type \(clipped(type)) there, but new copies would have \(clipped(wanted)); give all copies one type first"
            return Fault(server: copy.master.name, reason: reason)
        }
    }
}
