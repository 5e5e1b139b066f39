import Basics
import GossipCore
import NameServerCore
import NameServerNode

/// What has happened to one broker and one node: the conditions and events of the `IntendedDifference` table.
///
/// Times are true times. An event is nil if it has not happened, and the present if it is still to come.
struct Situation {
    let cluster: Cluster
    let history: BrokerHistory
    let node: SimulatedNode
    var broker: SimulatedBroker

    /// Apache's NameServer closes a connection that is idle for so long.
    private static let idleLimit = Duration.seconds(120)

    /// A lost gossip link is noticed within 10 s, and is dialled again within 7 s.
    private static let reconnection = Duration.seconds(17)

    private var now: Int64 { cluster.world.time }
    private var view: Truth.View { cluster.truth.views[node.index][broker.index] }
    private var wire: Wire.Contact { cluster.truth.wire[node, broker] }
    private var lastHeartbeat: Int64 { max(cluster.truth.lastHeard[broker.index] ?? 0, view.lastHeartbeat) }
    private var canProbe: Bool { broker.listens && node.startedWith?.probes.isEnabled == true && wire.knowsPort }

    /// The same node with the master of the broker's group.
    var atMaster: Situation {
        Situation(cluster: cluster, history: history, node: node, broker: history.master(of: broker))
    }
    var group: [SimulatedBroker] { cluster.allBrokers.filter { $0.replica.name == broker.replica.name } }
    var isSiteCut: Bool { cluster.truth.siteCuts[[node.index, broker.index], default: 0] > 0 }
    var nodeStart: Int64 { withPauses(node.startedAt) + node.timeAlone }
    var brokerRestart: Int64? { broker.endedAt == nil ? nil : withPauses(broker.startedAt) }
    /// The last change of a topic or a role in the group, or the last start of a member.
    var groupChange: Int64? { group.map { withPauses(max($0.topicsChangedAt, $0.startedAt)) }.max() }

    /// A time, later by the node's pauses since then.
    private func withPauses(_ time: Int64) -> Int64 { time + cluster.truth.pausedTime(of: node.host, since: time) }

    /// Since when the node has run and has been able to reach the broker's host; nil while it cannot.
    private var reachesHost: Int64? {
        guard broker.host.isOn, broker.host.pause == nil, let sound = cluster.world.soundSince(node.host, broker.host)
        else { return nil }
        let resumedAt = cluster.truth.resumedAt
        return max(sound, resumedAt[node.host.index], resumedAt[broker.host.index], broker.host.poweredAt)
    }

    /// Whether the node knows the broker only from its peers.
    var isCopy: Bool { view.token == nil && wire.copiedAt != nil }

    /// A node that cannot probe a copy has no way to reach it before it registers.
    var reachesBroker: Int64 { isCopy && !canProbe ? now : max(reachesHost ?? now, broker.startedAt) }

    /// When a closed connection or a refused probe has shown the node that the broker was killed.
    var proofOfKill: Int64? {
        // No node can tell a heartbeat that was under way at the kill from one of a living broker.
        guard broker.platform == nil, !view.isServedByShadow, let killed = broker.endedAt, lastHeartbeat <= killed,
            let reaches = reachesHost
        else { return nil }
        let dropped = view.lastServedByShadow ?? 0
        let isIdle = dropped - view.lastHeartbeat >= min(broker.timeout, Self.idleLimit).wholeNanoseconds
        if dropped >= killed, dropped > node.startedAt, view.hasLeftShadow, !isIdle { return max(dropped, reaches) }
        // A refusal shows nothing if the port was silent while the broker registered. Then only a peer can report the kill, and
        // peers stop probing a broker that unregisters.
        let recovery = IntendedDifference.recovery.wholeNanoseconds
        let portWorked = max(wire.readAt, lastHeartbeat) < (wire.answeredAt ?? 0) + recovery
        // A report names the broker by its last id and as a master. It needs a peer that had contact with the broker
        // within a timeout before the kill, whose registration connection is not open, and that reaches this node.
        let reporters = cluster.nodes.filter {
            let peer = cluster.truth.wire[$0, broker]
            return $0 !== node && (peer.registeredAt ?? peer.answeredAt) != nil && !peer.isRegistrationOpen
                && peer.sign > killed - broker.timeout.wholeNanoseconds
        }
        let reports = reporters.compactMap { peer in
            reachesNode(peer, since: killed).map { max($0, cluster.truth.wire[peer, broker].registrationClosedAt) }
        }
        let reportedAt = (reports + [wire.killReportedAt].compactMap { $0 }.filter { $0 > killed }).min()
        let isReported =
            cluster.options.mode >= .protect && broker.downSince == killed && !reporters.isEmpty && reportedAt != nil
            && [0, broker.brokerID].contains(wire.registeredID ?? 0)
        // A refusal counts only once the registration connection has closed.
        let isShown = (portWorked || isReported) && !wire.isRegistrationOpen && !broker.deniesProbes
        // A node closes the connection as it removes the broker, and `Wire` gets that close only with the next event.
        let closed = wire.registrationClosedAt < wire.registeredAt ?? 0 ? now : wire.registrationClosedAt
        return canProbe && isShown && !looksLikeFirewall
            ? max(
                portWorked ? killed : reportedAt ?? killed, dropped, closed,
                max(reaches, wire.copiedAt ?? node.startedAt) + recovery) : nil
    }

    /// From when on a peer that has run since a time can have reported to the node. A node that was away must first reconnect.
    private func reachesNode(_ peer: SimulatedNode, since time: Int64) -> Int64? {
        guard peer.runs, max(peer.startedAt, cluster.truth.resumedAt[peer.host.index], node.startedAt) <= time,
            let sound = cluster.world.soundSince(node.host, peer.host)
        else { return nil }
        let back = max(sound, cluster.truth.resumedAt[node.host.index])
        return back <= time ? time : back + Self.reconnection.wholeNanoseconds
    }

    /// Whether the node has read the same as behind a firewall that rejects the broker's whole cluster: no close before the
    /// connection was idle, and no sign of any broker. Invariant 41 forbids it to remove one of them alone then.
    private var looksLikeFirewall: Bool {
        let timeout = broker.timeout.wholeNanoseconds
        let beforeIdle = wire.readAt..<wire.readAt + min(timeout, Self.idleLimit.wholeNanoseconds)
        guard !beforeIdle.contains(wire.registrationClosedAt), cluster.truth.silences.mayKeep(broker, at: node)
        else { return false }
        return cluster.allBrokers.allSatisfy {
            $0.replica.cluster != broker.replica.cluster
                || cluster.truth.wire[node, $0].sign <= wire.readAt + Silences.overdue(timeout).upperBound
        }
    }

    /// The last heartbeat at any node, with the exceptions of invariant 3.
    var heartbeatAnywhere: Int64 {
        if cluster.hasJustResumed(node.host) || cluster.isProvisional(broker, at: node) { return now }
        if cluster.truth.silences.mayKeep(broker, at: node) { return now }
        return withPauses(lastHeartbeat) + cluster.truth.hiddenPause(at: node, since: lastHeartbeat)
    }

    /// The broker's timeout at this node. A heartbeat that was read after a pause is as old as the pause.
    var timeoutHere: Int64? {
        let timeout = broker.timeout.wholeNanoseconds
        guard let heard = view.heardAt,
            now - heard + cluster.truth.pausedTime(of: node.host, since: heard - timeout) >= timeout / 1_000 * 999
        else { return nil }
        return withPauses(view.lastHeartbeat) + timeout
    }

    /// When a node that is cut from the broker together with its clients has lost its last reason to send them there.
    var endOfEvidence: Int64? {
        guard isSiteCut, let cut = cluster.truth.siteCutAt[[node.index, broker.index]] else { return nil }
        // Without probes, the row's 10 s end when the first registration after a handover is overdue.
        let overdue = (cluster.options.timeout * 5 / 16 - .seconds(10)).wholeNanoseconds
        let handover = wire.handedOverAt.map { canProbe && !broker.deniesProbes ? $0 : withPauses($0) + overdue } ?? 0
        // A broker that was handed over as silent stays writable until it is excluded, as at the peers.
        let silence = wire.handedOverSilence.map { $0 + Duration.seconds(34 - 10).wholeNanoseconds } ?? 0
        // An idle connection closes before a timeout of more than 120 s. Apache's rule removes the broker at that close.
        let timeout = withPauses(wire.readAt) + broker.timeout.wholeNanoseconds
        let registration = wire.isConnected ? timeout : min(timeout, view.lastServedByShadow ?? 0)
        // With ACL 1.0, an answer lasts until the next heartbeat is overdue.
        let period = max(broker.registrationPeriod, cluster.options.heartbeat) * 5 / 4
        let answer = broker.deniesProbes ? wire.answeredAt.map { $0 + period.wholeNanoseconds } ?? 0 : 0
        return max(cut, cluster.truth.resumedAt[node.host.index], handover, silence, registration, answer)
    }

    /// Whether half of the nodes or more have been cut from this one for so long that it must have noticed.
    var isInMinority: Bool {
        2
            * cluster.peers[node.index].count { peer in
                let link = cluster.world.link(from: cluster.nodes[peer].host, to: node.host)
                let since = max(
                    link.disturbedAt, link.stalledUntil, link.congestedUntil, cluster.truth.resumedAt[node.host.index])
                return link.cuts > 0 && now - since > Duration.seconds(15).wholeNanoseconds
            } > cluster.peers[node.index].count
    }

    /// Whether the node has a valid registration of the broker's present table. With elections, a rival's can void that.
    var isRegistered: Bool {
        guard broker.isUp, wire.isConnected, view.isServedByShadow, let registered = wire.registeredAt else {
            return false
        }
        return registered > max(broker.topicsChangedAt, broker.startedAt) && timeoutHere == nil
            && broker.roles.count == 1
    }

    /// Whether the operator has written a drain mark for the group. Invariant 24 checks that its deletion arrives.
    var wasDrained: Bool {
        let key = "\(DrainMark.namespace)/\(broker.replica.name)"
        return cluster.administrator.deeds.contains { $0.command.subject == key }
    }

    /// A registration ends a command if the broker has left all nodes since, or its connection to this one has closed.
    /// A later handover can bring the command from a peer.
    private func hasEnded(_ command: Int64) -> Bool {
        if let left = cluster.truth.leftAt[broker.index], command < left, left < wire.registeredAt ?? 0 { return true }
        guard let (at, after) = wire.reconnection, at > wire.handedOverAt ?? 0 else { return false }
        // A close from before the command cannot show that the broker of a later copy has restarted.
        if wire.registrationClosedAt < command, after < wire.copiedAt ?? 0 { return false }
        return max(command, after) < broker.startedAt && broker.startedAt < at
            || command < after
    }

    /// True time of the last such command, unless a registration has ended it.
    private func lastInForce(_ matches: (OperatorCommand) -> Bool) -> Int64? {
        let times = cluster.administrator.deeds.filter { matches($0.command) }
            .map { max($0.time, cluster.truth.wire.arrival(of: $0.command) ?? 0) }
        return times.max().flatMap { hasEnded($0) ? nil : $0 }
    }

    /// Whether a command at any node can have given the group these queues, and the broker has not ended it.
    func isCommanded(_ difference: RouteDifference) -> Bool {
        let (name, topic, isSend) = (broker.replica.name, difference.topic, difference.use == .send)
        let wipe = lastInForce {
            if case .wipeWritePermission(name) = $0 { isSend && difference.own == 0 } else { false }
        }
        // The operator wants no sends there, so a wipe that outlasts a change of the topic harms no client.
        if wipe != nil { return true }
        let command = lastInForce {
            switch $0 {
            case .addWritePermission(name): isSend && difference.own > 0
            case .deleteTopic(topic), .deleteTopicOfCluster(topic, _): difference.own == 0
            // It also grants the write permission, which can outlast its queues.
            case .registerTopic(topic, name, let queues): difference.own == queues || isSend && difference.own > 0
            default: false
            }
        }
        guard let command else { return false }
        // Gossip compares contents, so it does not show a change that the broker has taken back.
        let change = history.changedAt(topic, at: broker)
        return command >= change || wire.registeredAt.map { $0 < change && history.isAsAt($0, topic, broker) } == true
    }
}
