// A spread takes three rounds, so the copies are read and the conditions are checked before each change of the permission:
//
//   closed     consumer groups ─▶ topic with perm 0 ─▶ POP modes, offsets ─▶ routes ─▶ running members connect
//   readable   perm 4 ─▶ routes ─▶ members rebalance
//   writable   the original perm
//
// The later rounds repeat the first for consumer groups that have appeared since.

import ClusterView
import Doctor
import Remoting

/// Adds masters to topics that are in use.
final class Spread {
    private enum Stage { case closed, readable, writable }

    private struct Subscription: Hashable {
        var master: Master
        var topic: String
        var group: String
    }

    /// After the poll period. Java and Go members took up to 33 s in all, and C++ members 54 s.
    private static let connecting = Duration.seconds(60)
    /// After the poll period. Consumers rebalance every 20 s.
    private static let rebalancing = Duration.seconds(30)

    private let pollPeriod: Duration
    private let isForced: Bool
    private let access: any ClusterAccess
    private let progress: Progress
    private let tables: GroupTables
    /// By topic: the next stage, and the masters that are ready for it.
    private var next: [String: (stage: Stage, masters: Set<Master>)] = [:]
    private var stored = Set<Subscription>()

    init(_ request: TopicRequest, _ access: any ClusterAccess, _ progress: Progress, _ tables: GroupTables) {
        (pollPeriod, isForced) = (request.pollPeriod, request.isForced)
        (self.access, self.progress, self.tables) = (access, progress, tables)
    }

    /// Takes each plan through one stage.
    ///
    /// - Parameter awaitRoutes: waits until all routes have the new copies with at least this permission.
    func advance(_ plans: [TopicPlan], _ facts: SpreadFacts, awaitRoutes: ([TopicPlan], Int32) throws -> Void) throws {
        let stages = Dictionary(grouping: plans, by: stage)
        func open(_ stage: Stage) -> [TopicPlan] { progress.open(stages[stage] ?? []) }

        // A route brings heartbeats, which would create the groups with default settings.
        for plan in plans { try copyGroups(of: plan, facts) }
        // Unlike readable queues, closed ones are not divided among the members.
        try progress.write(plans.flatMap(\.creations), result: "created with perm 0")
        for plan in progress.open(plans) { try storeSubscriptions(of: plan, facts) }
        // The copies must not change between their reading and a write, so a plan that has to wait starts again.
        let absent = try absentMembers(open(.readable) + open(.writable)).filter { !$1.isEmpty }
        for topic in absent.keys { next[topic] = nil }
        let (readable, writable) = (
            open(.readable).filter { absent[$0.name] == nil }, open(.writable).filter { absent[$0.name] == nil }
        )
        try progress.write(writable.flatMap { $0.changes(to: $0.config.perm) }, result: "writable")
        try progress.write(readable.flatMap { $0.changes(to: $0.readOnlyPerm) }, result: "read-only")

        try awaitRoutes(open(.closed), 0)
        try awaitMembers(open(.closed), facts)
        for plan in open(.closed) { next[plan.name] = (.readable, Set(plan.targets)) }
        try awaitRoutes(readable, PermissionBits.read)
        awaitRebalance(progress.open(readable))
        for plan in progress.open(readable) { next[plan.name] = (.writable, Set(plan.targets)) }
    }

    /// An election or another operator can take a copy back to an earlier stage.
    private func stage(of plan: TopicPlan) -> Stage {
        guard let next = next[plan.name], plan.missing.isEmpty, next.masters.isSuperset(of: plan.targets) else {
            return .closed
        }
        return plan.changes(to: plan.readOnlyPerm).isEmpty ? next.stage : .readable
    }

    /// Without the group, a broker that creates no groups delivers nothing.
    private func copyGroups(of plan: TopicPlan, _ facts: SpreadFacts) throws {
        let missing = facts.groups(of: plan).flatMap { group -> [NewGroup] in
            guard let settings = facts.tables.model(of: group, among: plan.sources) else { return [] }
            return facts.tables.lacking(group, among: plan.targets).map {
                NewGroup(master: $0, name: group, settings: settings)
            }
        }
        progress.fail(plan.name, try tables.create(missing))
    }

    /// Without its POP mode, a group gets duplicates. Without an offset, a group that returns late skips messages.
    private func storeSubscriptions(of plan: TopicPlan, _ facts: SpreadFacts) throws {
        let (groups, modes) = (facts.groups(of: plan), facts.modes(of: plan))
        for group in groups {
            let new = plan.targets.map { Subscription(master: $0, topic: plan.name, group: group) }
                .filter { !stored.contains($0) }
            var requests =
                modes[group].map { [RemotingCommand(request: RequestCode.setMessageRequestMode, body: $0)] } ?? []
            requests += (0..<max(plan.config.readQueueNums, plan.config.writeQueueNums)).map {
                RemotingCommand(
                    request: RequestCode.updateConsumerOffset,
                    fields: ["consumerGroup": group, "topic": plan.name, "queueId": "\($0)", "commitOffset": "0"])
            }
            // The offsets of a deleted group stay at its brokers, but 5.x takes no new ones.
            let isDeleted = facts.tables.model(of: group, among: plan.sources) == nil
            let calls = new.flatMap { one in requests.map { (master: one.master, request: $0) } }
            for (call, result) in zip(calls, try access.send(calls)) where result.body == nil {
                if isDeleted, result.code == ResponseCode.subscriptionGroupNotExist { continue }
                let isMode = call.request.code == RequestCode.setMessageRequestMode
                let task = "store the \(isMode ? "POP mode" : "offsets") of \(clipped(group))"
                let right = isMode && result.reason.contains("access Group:") ? "Update" : "Sub"
                return progress.fail(plan.name, [Fault(result, at: call.master.name, task: task, right: right)])
            }
            stored.formUnion(new)
        }
        let text = groups.isEmpty ? "it has no consumer group" : "stored offset 0 for \(listed(groups))"
        progress.print("\(plan.name): \(text)")
    }

    /// By topic: the members that subscribe to it at a source, and are not connected to a target.
    private func absentMembers(_ plans: [TopicPlan]) throws -> [String: [Fault]] {
        let members = try access.members(of: plans.byGroup(\.masters))
        var faults: [String: [Fault]] = [:]
        for plan in plans {
            for group in plan.groups {
                let readings = members[group] ?? [:]
                // A group that has moved to another topic keeps its offsets, but never connects.
                let readers = plan.sources.compactMap { readings[$0]?.value }.filter { $0.topics.contains(plan.name) }
                faults[plan.name, default: []] += plan.masters.compactMap { readings[$0]?.fault }
                for master in plan.targets {
                    guard let ids = readings[master]?.value?.ids else { continue }
                    let absent = Set(readers.flatMap(\.ids)).subtracting(ids)
                    if absent.isEmpty { continue }
                    let reason = "consumer group \(clipped(group)) has not connected from \(listed(absent))"
                    faults[plan.name, default: []].append(Fault(server: master.name, reason: reason, isTemporary: true))
                }
            }
        }
        guard isForced else { return faults.mapValues { $0.map { $0.isDenied ? $0.uncheckedSpread : $0 } } }
        progress.warn(faults.mapValues { $0.filter(\.isDenied).map(\.unchecked) })
        return faults.mapValues { $0.filter { !$0.isDenied } }
    }

    private func awaitMembers(_ plans: [TopicPlan], _ facts: SpreadFacts) throws {
        let advice = Fault(
            reason: "let all running consumers reach the new masters (firewall, account, rights), or stop them. "
                + "While only some members of a group do, the group can get many duplicates", isTemporary: true)
        for (topic, faults) in try progress.wait(for: plans, upTo: pollPeriod + Self.connecting, check: absentMembers) {
            let hiding = plans.filter { $0.name == topic }.flatMap(\.masters).filter(facts.hidingClosedQueues.contains)
            let cause = Fault(
                reason: "gRPC consumers cannot connect if they use the own proxy of \(hiding.names), because before "
                    + "RocketMQ 5.3.2 it hides closed queues. Stop them during the spread, or upgrade",
                isTemporary: true)
            progress.fail(topic, faults)
            if !faults.allSatisfy(\.isDenied) { progress.fail(topic, (hiding.isEmpty ? [] : [cause]) + [advice]) }
        }
    }

    private func awaitRebalance(_ plans: [TopicPlan]) {
        if plans.isEmpty { return }
        let (topics, end) = (listed(plans.map(\.name)), access.elapsed + pollPeriod + Self.rebalancing)
        progress.print("\(topics): some consumers idle until the new queues are writable, also after Ctrl-C")
        while case let left = end - access.elapsed, left > .zero {
            let seconds = Int((left / .seconds(1)).rounded(.up))
            progress.print("\(topics): waiting \(seconds) s for consumers to find the new queues")
            access.sleep(min(left, .seconds(30)))
        }
    }

    /// Closes the read-only copies of spreads that have failed, so that no member idles. Returns what is left, by topic.
    func abandon(_ plans: [TopicPlan]) throws -> [String: [Fault]] {
        let wanted = plans.flatMap(\.targets).distinct.map { master in
            (group: BrokerGroup(master), topics: plans.filter { $0.targets.contains(master) }.map(\.name))
        }
        let holdings = try CopySurvey(wanted, access).holdings
        var left: [String: [Fault]] = [:]
        for plan in plans {
            let found = plan.targets.compactMap { holdings[plan.name]?[$0.name] }
            left[plan.name] = found.faults.map {
                Fault(server: $0.server, reason: "an unfinished copy may be left there; the same command finishes it")
            }
            for copy in found.copies where plan.looksStaged(copy) {
                let closed = copy.with(perm: 0)
                let isClosed =
                    try copy.config.perm == 0 || access.send([(copy.master, closed.update)], .slow)[0].body != nil
                left[plan.name]?.append((isClosed ? closed : copy).leftover)
            }
        }
        return left
    }
}
