import Basics
import BrokerAgent
import FailureDetector
import GossipCore
import NameServerCore
import NameServerNode
import Remoting
import Serving

/// Why a client is worse off than under Apache's rule.
struct Cause {
    /// The row that allows it for a while; nil if none does.
    var row: IntendedDifference?
    /// True time at which the row's bound began. It is the present while the row's condition holds.
    var since: Int64 = 0
    /// The timeout of the group's master, where its entry causes a difference at its slave.
    var masterTimeout = Duration.zero
}

/// Finds the cause of what one node offers of one broker.
///
/// It reads the node's state only to choose the row. The row's condition and its bound come from what really happened.
struct Diagnosis {
    let cluster: Cluster
    let history: BrokerHistory
    let node: SimulatedNode
    let server: NameServerNode
    let broker: SimulatedBroker

    /// Apache's NameServer closes a connection that is idle for so long.
    private static let idleLimit = Duration.seconds(120)

    private var now: Int64 { cluster.world.time }
    private var view: Truth.View { cluster.truth.views[node.index][broker.index] }
    private var detectorID: BrokerID? {
        server.inspectTables { tables in broker.roles.compactMap { tables.brokerID(of: $0) }.first }
    }

    /// Whether the broker is first-hand, and its registration connection has closed.
    private var isClosed: Bool {
        view.token.flatMap { token in server.inspectTables { $0.hearing(of: token) } }?.isConnected == false
    }

    /// The cause of a difference that harms a client.
    func cause(of difference: RouteDifference) -> Cause {
        if difference.isOverwritten { return causeOfOverwriting(difference) }
        if difference.isRefused, let cause = causeOfRefusal(difference.topic) { return cause }
        if !history.answersClients(broker) { return causeOfServingFailed() }
        if difference.own == 0, difference.isWritable, isAwaited {
            return Cause(row: .awaitedBrokers, since: withPauses(node.startedAt))
        }
        let absence = !view.isServed && difference.own < difference.apache ? causeOfAbsence(difference) : nil
        if absence == nil, difference.use == .send, difference.own == 0, let cause = causeOfDrain(difference) {
            return cause
        }
        if absence == nil, difference.use == .read, difference.own < difference.apache,
            isSlaveAfterTimeout(difference.topic)
        {
            return Cause(row: .slaveAfterTimeout, since: now)
        }
        if let absence { return absence }
        let master = history.master(of: broker)
        let atMaster = diagnosis(of: master)
        // The entry of a failed master also offers its last topic at a slave that has not copied it.
        let isLeftOver = difference.own > 0 && history.hasMissed(difference.topic, broker) && atMaster.view.isServed
        var cause = isLeftOver ? atMaster.causeOfServingFailed() : atMaster.causeOfOtherQueues(difference)
        cause.masterTimeout = master.timeout
        return cause
    }

    /// Whether the node waits for the master of the broker's group.
    private var isAwaited: Bool {
        !hasMaster && server.inspectTables { $0.serving.missingGroups.contains(broker.replica.name) }
    }

    private var hasMaster: Bool { server.inspectTables { $0.hasMaster(broker.replica.name) } }

    private var removesUnnamedTopics: Bool { server.inspectTables { $0.properties.deleteTopicWithBrokerRegistration } }

    /// Whether the group has lost its master's queues here, while Apache's rule has kept them for a slave.
    private func isSlaveAfterTimeout(_ topic: String) -> Bool {
        if hasMaster { return false }
        if cluster.truth.groupsWithoutQueues[node.index]?.contains(broker.replica.name) == true { return true }
        // With this setting, the slave's registration removes the topics that it does not name, unless a master is listed.
        guard view.token != nil, removesUnnamedTopics else { return false }
        let master = cluster.truth.views[node.index][history.master(of: broker).index]
        return broker.topics[topic] == nil || master.isServedByShadow
            || master.lastServedByShadow ?? 0 >= broker.topicsChangedAt
    }

    /// Since when the node has run and has been able to reach the broker's host; nil while it cannot.
    private var reachesSince: Int64? {
        guard broker.host.isOn, broker.host.pause == nil, let sound = cluster.world.soundSince(node.host, broker.host)
        else { return nil }
        let resumedAt = cluster.truth.resumedAt
        return max(sound, resumedAt[node.host.index], resumedAt[broker.host.index], broker.host.poweredAt)
    }

    /// A true time, later by the node's pauses since then.
    private func withPauses(_ time: Int64) -> Int64 { time + cluster.truth.pausedTime(of: node.host, since: time) }

    /// Only the routes of a group whose slave acts as master may differ in their addresses: the last-broker guard keeps an excluded
    /// master, and no slave acts in a topic that an operator has made writable.
    private func causeOfOverwriting(_ difference: RouteDifference) -> Cause {
        guard history.master(of: broker).identity.enableActingMaster == true, mayHaveHadActingMasters else {
            return Cause()
        }
        // The node may have missed an election, so this is the master that it knows.
        let excluded = node.excludedAddresses[broker.replica.name] ?? []
        let masters = cluster.allBrokers.filter {
            $0.replica.name == broker.replica.name && $0.roles.contains { $0.id == 0 }
        }
        guard let master = masters.first(where: { excluded.contains($0.replica.address) }) else {
            let isByCommand = !hasMaster && lastCommand(behind: difference) != nil
            return isByCommand ? Cause(row: .operatorCommand, since: now) : Cause()
        }
        return Cause(row: .unreachable, since: max(diagnosis(of: master).reachesSince ?? now, master.startedAt))
    }

    /// A running client keeps its addresses when the setting changes.
    private var mayHaveHadActingMasters: Bool {
        server.inspectTables { $0.properties.supportActingMaster }
            || cluster.administrator.deeds.contains {
                if case .set("supportActingMaster", _) = $0.command { $0.node == node.index } else { false }
            }
    }

    private func diagnosis(of other: SimulatedBroker) -> Diagnosis {
        Diagnosis(cluster: cluster, history: history, node: node, server: server, broker: other)
    }

    // MARK: The node refuses

    /// Nil if the node refuses only because it lacks the topic. Then the question is why it does.
    private func causeOfRefusal(_ topic: String) -> Cause? {
        if node.phase == .copying { return Cause(row: .handover, since: withPauses(node.startedAt)) }
        let waits = Cause(row: .awaitedBrokers, since: withPauses(node.startedAt))
        guard topic == TopicTable.defaultTopic else {
            // `AnswerChecks` verifies that the refused route has no writable queue, or is ordered.
            return node.phase != .serving
                && server.inspectTables({ $0.hasRoute(topic) && !$0.serving.missingGroups.isEmpty }) ? waits : nil
        }
        if node.phase == .asking || node.phase == .awaiting { return waits }
        if node.phase == .empty { return nil }
        let gates = node.startedWith?.gossip?.gatesUnknownTopics == true
        return gates && server.inspectGossip({ $0.state }) != .ready
            ? Cause(row: .gateUnknownTopics, since: now) : Cause()
    }

    // MARK: The node serves a broker that has failed

    /// Why the node serves a broker that does not answer clients.
    func causeOfServingFailed() -> Cause {
        let heard = max(cluster.truth.lastHeard[broker.index] ?? 0, view.lastHeartbeat)
        // No node can tell a heartbeat that was under way at the kill from one of a living broker.
        if broker.platform == nil, !view.isServedByShadow, let killed = broker.endedAt, heard <= killed,
            let reaches = reachesSince
        {
            let dropped = view.lastServedByShadow ?? 0
            let isByClose =
                view.hasLeftShadow
                && dropped - view.lastHeartbeat < min(broker.timeout, Self.idleLimit).wholeNanoseconds
            if dropped >= killed, dropped > node.startedAt, isByClose {
                return Cause(row: .closeGrace, since: max(dropped, reaches))
            }
            // Apache's rule had dropped the living broker, or lost it in a restart. Only a probe can notice the kill.
            // Without protection, a refusal counts only after the registration connection has closed.
            if broker.listens, node.startedWith?.probes.isEnabled == true, !view.mayLackProbeTarget, refusalCounts,
                cluster.options.mode >= .protect || isClosed
            {
                let probed =
                    max(reaches, view.firstServedAt ?? node.startedAt) + IntendedDifference.recovery.wholeNanoseconds
                return Cause(row: .closeGrace, since: max(killed, probed, dropped))
            }
        }
        if cluster.hasJustResumed(node.host) || cluster.isProvisional(broker, at: node) {
            return Cause(row: .keptBrokerFails, since: now)
        }
        return Cause(
            row: .keptBrokerFails, since: withPauses(heard) + cluster.truth.hiddenPause(at: node, since: heard))
    }

    /// A port that was silent while its broker registered shows nothing by a refusal. Then only a peer can report the kill, and
    /// peers stop probing a broker that unregisters.
    private var refusalCounts: Bool {
        guard let id = detectorID, server.inspectTables({ $0.detector.report(id)?.probe }) == .noAnswer else {
            return true
        }
        return cluster.options.mode >= .protect && broker.downSince == broker.endedAt
    }

    /// Why the node offers queues of a broker that its clients cannot reach, although other clients can.
    func causeAtCutSite(_ difference: RouteDifference) -> Cause {
        let lasting = Cause(row: .cutOffClients, since: now)
        guard difference.use == .send, cluster.options.mode == .protect, !view.isServedByShadow,
            !server.inspectTables({ $0.detector.isOutage })
        else { return lasting }
        // The last-broker guard keeps the write bit, and so does a topic that may be ordered.
        let mayBeOrdered = server.inspectTables { tables in
            tables.keyValueTable["ORDER_TOPIC_CONFIG"]?[difference.topic] != nil
                || cluster.allBrokers.allSatisfy {
                    tables.inspectPermission(difference.topic, at: $0.replica.name) == nil
                }
        }
        if mayBeOrdered || difference.writable.allSatisfy({ node.isDrained($0) || node.excludesMaster(of: $0) }) {
            return lasting
        }
        let cut = cluster.truth.siteCutAt[[node.index, broker.index]] ?? 0
        // The node may have learned the broker from a peer that could not name a probe target.
        var since = max(cut, cluster.truth.resumedAt[node.host.index], view.targetKnownAt ?? view.firstServedAt ?? 0)
        // A broker that cannot be probed is judged by its heartbeats. After a handover, the first is late after 37.5 s.
        if !broker.listens || view.mayLackProbeTarget || node.startedWith?.probes.isEnabled != true {
            let late = (cluster.options.timeout * 5 / 16).wholeNanoseconds
            let handover = min(
                view.firstServedAt ?? 0, withPauses(node.startedAt) + cluster.options.warmUp.wholeNanoseconds)
            since = max(since, handover + late - Duration.seconds(10).wholeNanoseconds)
        }
        // A learned entry may have the connection of the first-hand one that it has replaced.
        if view.heardAt != nil, !isClosed {
            since = max(since, withPauses(view.lastHeartbeat) + broker.timeout.wholeNanoseconds)
        }
        return Cause(row: .cutOffProducers, since: since)
    }

    // MARK: The node lacks a broker that works

    /// Nil for an excluded broker in a route without a writable one. The node would restore it if its queues took sends, so the
    /// question is why they do not. Also nil for its read queues at a node without a majority, which must keep them.
    private func causeOfAbsence(_ difference: RouteDifference) -> Cause? {
        if let id = detectorID {
            guard server.inspectTables({ $0.detector.isExcluded(id) }) else { return Cause() }
            let cause = Cause(row: .unreachable, since: max(reachesSince ?? now, broker.startedAt))
            let takesLast = difference.use == .send && !difference.isWritable
            return takesLast || difference.use == .read && isInMinority ? nil : cause
        }
        return causeOfLostRegistration()
    }

    /// Whether half of the nodes or more have been cut from this one for so long that it must have noticed.
    private var isInMinority: Bool {
        let peers = cluster.peers[node.index].map { cluster.nodes[$0] }
        let lost = peers.count { peer in
            let link = cluster.world.link(from: peer.host, to: node.host)
            let since = max(
                link.disturbedAt, link.stalledUntil, link.congestedUntil, cluster.truth.resumedAt[node.host.index])
            return link.cuts > 0 && now - since > Duration.seconds(15).wholeNanoseconds
        }
        return 2 * lost > peers.count
    }

    /// Why the broker does not count as registered at the node, although it does under Apache's rule.
    private func causeOfLostRegistration() -> Cause {
        let heard = view.lastHeartbeat
        // From its timeout on, Apache's rule lists a displaced broker only until the next scan.
        if let displaced = view.displacedAt, now - heard < broker.timeout.wholeNanoseconds {
            return Cause(row: .missedChange, since: withPauses(displaced))
        }
        guard let firstHand = view.heardAt else { return Cause() }
        if heard < broker.startedAt || hasAppliedUnregistration || wasUnregisteredLate {
            // A late unregistration follows the last heartbeat that counted.
            return Cause(row: .restartedBroker, since: max(reachesSince ?? now, broker.startedAt, heard))
        }
        // A light heartbeat brings a broker back only under the id that it had. Apache's rule compares only the address.
        if broker.sendsLightHeartbeats, let id = view.id, id != broker.brokerID,
            view.lastHeartbeat < broker.topicsChangedAt
        {
            let due =
                max(withPauses(broker.topicsChangedAt), reachesSince ?? now)
                + broker.registrationPeriod.wholeNanoseconds
            return Cause(row: .missedChange, since: due)
        }
        let timeout = broker.timeout.wholeNanoseconds
        // A heartbeat that was read after a pause is as old as the pause.
        let waited = cluster.truth.pausedTime(of: node.host, since: firstHand - timeout)
        guard now - firstHand + waited >= timeout / 1_000 * 999 else { return Cause() }
        // A light heartbeat before the next scan keeps the broker under Apache's rule, although the node has only a learned entry.
        return Cause(row: .exactTimeout, since: withPauses(heard) + timeout)
    }

    /// Whether a peer's report of the former process's unregistration may have removed the broker.
    private var hasAppliedUnregistration: Bool {
        server.inspectGossip {
            $0.settings.appliesUnregister && $0.inspectTombstone(of: SimulatedNode.hash.replica(broker.replica)) != nil
        } == true
    }

    /// Whether the former process's unregistration has arrived after the new one's registration.
    private var wasUnregisteredLate: Bool {
        let last = server.inspectTables { $0.events(since: 0) }.last { $0.broker == broker.replica }
        return broker.endedAt != nil && last?.kind == .unregistered
    }

    // MARK: The node serves the broker with other queues

    /// Nil if the broker is not drained.
    private func causeOfDrain(_ difference: RouteDifference) -> Cause? {
        if let mark = server.drainMarks[broker.replica.name], mark.isForced || difference.isWritable {
            return Cause(row: .drain, since: now)
        }
        guard difference.isWritable, let id = detectorID,
            let report = server.inspectTables({ $0.detector.isDrained(id) ? $0.detector.report(id) : nil })
        else { return nil }
        if report.isCutOff {
            // A broker that is learned under another id starts without this node's heartbeats.
            let change = history.changedAt(difference.topic, at: broker)
            let missedElection = view.token == nil && broker.roles.count > 1 && change > view.lastHeartbeat
            guard missedElection else { return causeOfLostRegistration() }
            return Cause(row: .missedChange, since: withPauses(change) + replacementTime)
        }
        guard let drainAfter = cluster.options.drainAfter,
            report.lastSign == .never || node.host.now - (report.portLostAt ?? report.lastSign) >= drainAfter
        else { return nil }
        return Cause(row: .automaticDrain, since: max(reachesSince ?? now, broker.startedAt))
    }

    /// Why the group of this master has other queues than it really has.
    private func causeOfOtherQueues(_ difference: RouteDifference) -> Cause {
        if !history.has(difference.topic, broker) { return Cause(row: .droppedTopic, since: now) }
        let change = history.changedAt(difference.topic, at: broker)
        let missed = beginningOfMiss(difference)
        if let command = lastCommand(behind: difference) {
            // It lasts until the broker changes the topic, which the node may miss like any other change.
            // Gossip compares contents, so it does not show a change that the broker has taken back.
            let isTakenBack =
                view.token != nil && view.lastHeartbeat < change && hasPresentQueues(difference, firstHand: true)
            return Cause(row: .operatorCommand, since: command >= change || isTakenBack ? now : missed)
        }
        return hasPresentQueues(difference, firstHand: !view.isServed)
            ? Cause() : Cause(row: .missedChange, since: missed)
    }

    /// True time at which the limit of `missedChange` begins. The cases are those of the manual's "Limits of missedChange".
    private func beginningOfMiss(_ difference: RouteDifference) -> Int64 {
        // With too few witnesses to replace it, an entry from the handover stays until it ends.
        if cluster.isProvisional(broker, at: node), node.startedWith?.gossip?.settings.witnesses ?? 1 > 1 { return now }
        var missed = max(registrationDue ?? 0, outdatedSince(difference, at: node))
        // A learned entry has the queues of a peer's entry, which is outdated for as long as it may be at that peer.
        if view.token == nil, detectorID != nil {
            for peer in cluster.nodes where peer !== node {
                missed = max(missed, withPauses(outdatedSince(difference, at: peer)))
            }
        }
        // With this setting, an increment that Apache's rule has accepted too removes all other topics from the kept entry.
        if difference.own == 0, !view.isServedByShadow, let dropped = view.lastServedByShadow, removesUnnamedTopics {
            missed = max(missed, withPauses(min(broker.topicsChangedAt, dropped)))
        }
        // A slave's queues enter the tables with its first registration after the master's entry has left.
        if difference.broker !== broker, view.token == nil, !view.isServed {
            missed += difference.broker.registrationPeriod.wholeNanoseconds
        }
        return missed + replacementTime
    }

    /// For how long the peers' heartbeats can renew an outdated entry: until the broker is late, and while the node fetches their
    /// registration. If gossip fails just then, the entry lasts for one more timeout.
    private var replacementTime: Int64 {
        guard cluster.options.mode >= .protect else { return 0 }
        let (interval, timeout) = (broker.registrationPeriod.wholeNanoseconds, broker.timeout.wholeNanoseconds)
        return min(Silence.unusual(interval: interval, timeout: timeout), timeout) + LateEntriesAreReplaced.limit
    }

    /// True time since which a node can have had other queues than the broker, later by the node's pauses since then.
    ///
    /// A registration from before the change can arrive after it. Apache's rule always applies that, and the node may ignore it.
    private func outdatedSince(_ difference: RouteDifference, at source: SimulatedNode) -> Int64 {
        let views = cluster.truth.views[source.index]
        let since = max(
            history.offeredSince(difference.topic, at: difference.broker), views[broker.index].lateRequestAt,
            views[difference.broker.index].lateRequestAt)
        return since + cluster.truth.pausedTime(of: source.host, since: since)
    }

    /// Whether the master's entry has the topic as the master has it now. A first-hand entry counts only with `firstHand`.
    private func hasPresentQueues(_ difference: RouteDifference, firstHand: Bool) -> Bool {
        guard difference.broker === broker, let master = broker.roles.first(where: { $0.id == 0 }),
            let present = broker.topics[difference.topic]
        else { return false }
        let learned = node.learnedRegistrations(of: master.name).first { $0.replica == master }?.content
        let entry = learned ?? (firstHand ? node.heardRegistration(of: master) : nil)
        return entry?.topics[difference.topic]
            == ImageTopic(
                readQueues: present.readQueueNums, writeQueues: present.writeQueueNums, permission: present.perm,
                systemFlag: present.topicSysFlag)
    }

    /// True time of the next full registration of a replica that light heartbeats have brought back with its former queues.
    private var registrationDue: Int64? {
        // A learned entry has the queues of the peer's entry.
        let nodes = view.token == nil ? cluster.nodes : [node]
        let revivals = cluster.allBrokers.filter { $0.replica.name == broker.replica.name && $0.sendsLightHeartbeats }
            .flatMap { member in nodes.compactMap { cluster.truth.views[$0.index][member.index].revivedAt } }
        return revivals.max().map { withPauses($0) + cluster.options.heartbeat.wholeNanoseconds }
    }

    /// True time of the last command, at any node, that can have given the group these queues.
    private func lastCommand(behind difference: RouteDifference) -> Int64? {
        let (name, topic) = (broker.replica.name, difference.topic)
        return cluster.administrator.deeds.filter {
            switch $0.command {
            case .wipeWritePermission(name): difference.use == .send && difference.own == 0
            case .addWritePermission(name): difference.use == .send && difference.own > 0
            case .deleteTopic(topic), .deleteTopicOfCluster(topic, _): difference.own == 0
            // It also grants the write permission, which can outlast its queues.
            case .registerTopic(topic, name, let queues):
                difference.own == queues || difference.use == .send && difference.own > 0
            default: false
            }
        }.map { max($0.time, cluster.truth.arrival(of: $0.command) ?? 0) }.max()
    }
}
