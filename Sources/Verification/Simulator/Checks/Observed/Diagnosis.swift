import Basics
import BrokerAgent
import FailureDetector
import GossipCore
import NameServerCore
import NameServerNode
import Remoting
import Serving

/// Names the intended differences that could explain why a node's clients are worse off than under Apache's rule.
///
/// It reads the node's state, so its result is only a claim. Each row checks its condition and its limit against the facts.
struct Diagnosis {
    /// The rows, and the broker that they are about: the entry of a master can cause a difference at its slave.
    typealias Claim = (rows: [IntendedDifference], facts: Situation)

    let facts: Situation
    let server: NameServerNode
    let difference: RouteDifference

    private var node: SimulatedNode { facts.node }
    private var broker: SimulatedBroker { facts.broker }
    private var view: Truth.View { facts.cluster.truth.views[node.index][broker.index] }
    private var masterView: Truth.View { facts.cluster.truth.views[node.index][facts.atMaster.broker.index] }
    private var hasMaster: Bool { server.inspectTables { $0.hasMaster(broker.replica.name) } }

    var claim: Claim {
        let (history, master) = (facts.history, facts.atMaster)
        guard difference.harms(working: history.workingQueues(difference.topic, at: broker, difference.use)) else {
            return ([mustLoseWriteBit ? .cutOffProducers : .cutOffClients], facts)
        }
        if difference.isOverwritten { return overwriting }
        if difference.isRefused, let rows = refusal { return (rows, facts) }
        if !history.answersClients(broker) { return failure(facts) }
        if difference.own < difference.apache, let rows = absence ?? drain { return (rows, facts) }
        if difference.own < difference.apache, difference.use == .read, isSlaveAfterTimeout {
            return ([.slaveAfterTimeout], facts)
        }
        // The entry of a failed master also offers its last topic at a slave that has not copied it.
        if difference.own > 0, history.hasMissed(difference.topic, broker), masterView.isServed {
            return failure(master)
        }
        return ([.droppedTopic, .operatorCommand] + (hasPresentQueues ? [] : [.missedChange]), master)
    }

    /// Whether an operator's drain or command explains the difference.
    var isByOrder: Bool { drain == [.drain] || facts.atMaster.isCommanded(difference) }

    private func failure(_ facts: Situation) -> Claim {
        // A killed copy must be excluded in time, but may stay while a peer seems connected to it (invariant 11).
        let isExcludedCopy = facts.isCopy && node.report(of: facts.broker)?.excludedAt != nil
        return ([facts.proofOfKill == nil || isExcludedCopy ? .keptBrokerFails : .closeGrace], facts)
    }

    /// Whether a node that is cut from the broker must stop its producers (failure-detection.md, "Kept brokers and producers").
    private var mustLoseWriteBit: Bool {
        let isSpared = server.inspectTables { tables in
            tables.detector.isOutage || tables.keyValueTable["ORDER_TOPIC_CONFIG"]?[difference.topic] != nil
                || difference.topic == SimulatedBroker.orderedTopic
        }
        return difference.use == .send && facts.cluster.options.mode == .protect && !view.isServedByShadow && !isSpared
            && difference.writable.contains { !node.isDrained($0) && !node.excludesMaster(of: $0) }
    }

    /// Only the routes of a group whose slave acts as master may differ in their addresses: the last-broker guard keeps an excluded
    /// master, and no slave acts in a topic that an operator has made writable.
    private var overwriting: Claim {
        // A running client keeps its addresses when the setting changes.
        let mayHaveActed =
            server.inspectTables { $0.properties.supportActingMaster }
            || facts.cluster.administrator.deeds.contains {
                if case .set("supportActingMaster", _) = $0.command { $0.node == node.index } else { false }
            }
        var master = facts.atMaster
        guard master.broker.identity.enableActingMaster == true, mayHaveActed else { return ([], facts) }
        // The node may have missed an election, so this is the master that it knows.
        let excluded = node.excludedAddresses[broker.replica.name] ?? []
        let known = facts.group.first { $0.roles.contains { $0.id == 0 && excluded.contains($0.address) } }
        guard let known else { return (hasMaster ? [] : [.operatorCommand, .missedChange], master) }
        master.broker = known
        return ([.unreachable] + (facts.history.answersClients(known) ? [] : failure(master).rows), master)
    }

    /// Nil if the node refuses only because it lacks the topic.
    private var refusal: [IntendedDifference]? {
        if node.phase == .copying { return [.handover] }
        guard difference.topic == TopicTable.defaultTopic else {
            // `AnswerChecks` verifies that the refused route has no writable queue at an undrained broker, or is ordered.
            let waits = server.inspectTables { $0.hasRoute(difference.topic) && !$0.serving.missingGroups.isEmpty }
            return waits && node.phase != .serving ? [.awaitedBrokers] : nil
        }
        if node.phase == .asking || node.phase == .awaiting { return [.awaitedBrokers] }
        if node.phase == .empty || node.hasLostBrokers || node.isRefusedCopy || node.isAlone { return nil }
        return server.inspectGossip { $0.state } == .ready ? [] : [.gateUnknownTopics]
    }

    /// Why the route lacks the broker. Exclusion explains neither a route without a writable broker, nor lost read queues at a
    /// node without a majority.
    private var absence: [IntendedDifference]? {
        let isAwaited = !hasMaster && server.inspectTables { $0.serving.missingGroups.contains(broker.replica.name) }
        if isAwaited, difference.own == 0, difference.isWritable { return [.awaitedBrokers] }
        if view.isServed { return nil }
        guard let id = node.detectorID(of: broker) else { return lostRegistration }
        guard server.inspectTables({ $0.detector.isExcluded(id) }) else { return [] }
        return (difference.use == .send ? !difference.isWritable : facts.isInMinority) ? nil : [.unreachable]
    }

    /// The broker does not count as registered at the node, although it does under Apache's rule.
    private var lostRegistration: [IntendedDifference] {
        [.exactTimeout, .restartedBroker] + (broker.roles.count > 1 ? [.missedChange] : [])
    }

    /// Nil if the node has not taken the broker's write bit.
    private var drain: [IntendedDifference]? {
        guard difference.use == .send, difference.own == 0 else { return nil }
        if let mark = server.drainMarks[broker.replica.name], mark.isForced || difference.isWritable { return [.drain] }
        guard difference.isWritable, let id = node.detectorID(of: broker), let report = node.report(of: broker),
            server.inspectTables({ $0.detector.isDrained(id) })
        else { return nil }
        if report.isCutOff { return lostRegistration }
        let due = (report.portLostAt ?? report.lastSign) + (facts.cluster.options.drainAfter ?? .zero)
        return node.host.now >= due ? [.automaticDrain] : []
    }

    /// Whether the group has lost its master's queues here, while Apache's rule has kept them for a slave.
    private var isSlaveAfterTimeout: Bool {
        if hasMaster { return false }
        if facts.cluster.truth.groupsWithoutQueues[node.index]?.contains(broker.replica.name) == true { return true }
        // With this setting, the slave's registration removes the topics that it does not name, unless a master is listed.
        return view.token != nil && server.inspectTables { $0.properties.deleteTopicWithBrokerRegistration }
            && (broker.topics[difference.topic] == nil || masterView.isServedByShadow
                || masterView.lastServedByShadow ?? 0 >= broker.topicsChangedAt)
    }

    /// Whether the node has missed nothing: its learned or excluded entry has the topic as the master has it now.
    private var hasPresentQueues: Bool {
        guard broker.brokerID == 0, let master = broker.roles.first(where: { $0.id == 0 }),
            let present = broker.topics[difference.topic]
        else { return false }
        let learned = node.learnedRegistrations(of: master.name).first { $0.replica == master }?.content
        return (learned ?? (view.isServed ? nil : node.heardRegistration(of: master)))?.topics[difference.topic]
            == ImageTopic(present)
    }
}
