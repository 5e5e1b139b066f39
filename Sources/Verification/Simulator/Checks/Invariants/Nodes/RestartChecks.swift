import Basics
import BrokerAgent
import FailureDetector
import GossipCore
import NameServerCore
import NameServerNode
import Remoting

/// 43: a restarted node gives the routes of its peers, with the same addresses, queues and permissions.
///
/// The exceptions are those of docs/operations.md, "Routes after a restart". Each is decided from what has happened, not from the node's state.
final class RestartChangesNoRoute: GossipCheck, Invariant {
    let number = 43
    let name = "a restart changes no route"

    /// One run of a restarted node.
    private struct Life {
        let number: Int
        /// The nodes that were ready at its start and have run since. Empty if it can have had no handover.
        var peers: [SimulatedNode]
        /// The queues about which the other nodes differed during the handover.
        var disputed: Set<Queues> = []
        /// The groups whose write permission was wiped at only some of them.
        var disputedWipes: Set<String> = []
        /// Since when a difference without an exception has lasted, in true time.
        var differsSince: [Queues: Int64] = [:]
    }

    private struct Queues: Hashable {
        var topic: String
        var group: String
    }

    private let served: ServedRoutes
    /// By node.
    private var lives: [Int: Life] = [:]
    /// The routes of the look before, because a peer may stop as soon as it has handed over.
    private var before: [[String: TopicRouteData]?] = []

    /// The time that gossip has for a change, as in invariants 20 and 24.
    private static let transit: Int64 = 10_000_000_000

    init(_ watch: GossipWatch, _ served: ServedRoutes) {
        self.served = served
        super.init(watch)
    }

    private var cluster: Cluster { watch.cluster }
    /// The longest handover, and one look.
    private var handover: Int64 { (cluster.options.heartbeat / 2 + .seconds(1)).wholeNanoseconds }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        served.update()
        defer { before = served.routes }
        for node in cluster.nodes where node.starts > 1 && node.isUp {
            var life = lives[node.index].flatMap { $0.number == node.starts ? $0 : nil } ?? begin(node)
            defer { lives[node.index] = life }
            follow(&life, of: node)
            if let text = compare(&life, of: node) { return text }
        }
        return nil
    }

    private func begin(_ node: SimulatedNode) -> Life {
        let peers = cluster.nodes.filter {
            $0 !== node && $0.startedAt < node.startedAt && before.indices.contains($0.index) && before[$0.index] != nil
        }
        var life = Life(number: node.starts, peers: peers)
        noteDisputes(in: before, without: node, &life)
        return life
    }

    /// Notes what the handover could not give the node, and which peers no longer show what it would serve without its restart.
    private func follow(_ life: inout Life, of node: SimulatedNode) {
        func hasPaused(_ other: SimulatedNode) -> Bool {
            other.host.pause != nil || cluster.truth.resumedAt[other.host.index] > max(0, node.startedAt - Self.transit)
        }
        life.peers.removeAll { !$0.isUp || $0.startedAt >= node.startedAt || hasPaused($0) || hasPaused(node) }
        guard !life.peers.isEmpty, watch.time - node.startedAt <= handover else { return }
        let isPartitioned = cluster.nodes.contains {
            $0.mistake != nil || $0 !== node && (hasPaused($0) || !isSound($0.host, node.host, since: node.startedAt))
        }
        if isPartitioned { life.peers = [] }
        noteDisputes(in: served.routes, without: node, &life)
        // A drain hides from the routes that only some peers have a wipe.
        let wiped = life.peers.map { Set($0.node?.inspectTables { $0.wipedBrokers } ?? []) }
        for (first, second) in zip(wiped, wiped.dropFirst()) {
            life.disputedWipes.formUnion(first.symmetricDifference(second))
        }
    }

    private func noteDisputes(in routes: [[String: TopicRouteData]?], without node: SimulatedNode, _ life: inout Life) {
        let others = routes.indices.filter { $0 != node.index }.compactMap { routes[$0] }
        for (first, second) in zip(others, others.dropFirst()) {
            for (topic, route) in first {
                for group in route.groups(differingFrom: second[topic] ?? route) {
                    life.disputed.insert(Queues(topic: topic, group: group))
                }
            }
        }
    }

    private func compare(_ life: inout Life, of node: SimulatedNode) -> String? {
        let known = life.differsSince
        life.differsSince = [:]
        guard let own = served.routes[node.index], let peer = life.peers.first, !isCutFromPeers(node),
            life.peers.allSatisfy({ hasSameSettings($0, node) })
        else { return nil }
        for (topic, route) in own.sorted(by: { $0.key < $1.key }) {
            guard let theirs = served.routes[peer.index]?[topic] else { continue }
            let groups = route.groups(differingFrom: theirs)
            let wrong = groups.filter { !isExcepted(Queues(topic: topic, group: $0), life, node) }
            // One group decides whether another is the last writable one, unless a third takes sends in both routes.
            guard wrong.count == groups.count || route.writableGroups.contains(where: { !groups.contains($0) })
            else { continue }
            for group in wrong {
                let queues = Queues(topic: topic, group: group)
                let since = known[queues] ?? watch.time
                life.differsSince[queues] = since
                guard watch.time - since > Self.transit else { continue }
                return "\(node.host.name), started at \(seconds(node.startedAt)), routes \(topic) to \(group) with "
                    + "\(text(route.part(of: group))), and \(peer.host.name) with \(text(theirs.part(of: group)))"
            }
        }
        return nil
    }

    private func text(_ part: TopicRouteData) -> String {
        guard let queues = part.queueDatas.first, let group = part.brokerDatas.first else { return "no queues" }
        let addresses = group.brokerAddrs.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
        return "\(queues.readQueueNums)/\(queues.writeQueueNums) queues, permission \(queues.perm) at \(addresses)"
    }

    // MARK: The exceptions

    private func isExcepted(_ queues: Queues, _ life: Life, _ node: SimulatedNode) -> Bool {
        let brokers = cluster.allBrokers.filter { $0.replica.name == queues.group }
        let parts = life.peers.map { served.routes[$0.index]?[queues.topic]?.part(of: queues.group) }
        // No facts are kept of the brokers that change their identity.
        return brokers.isEmpty || life.disputed.contains(queues) || parts.contains { $0 != parts[0] }
            || brokers.contains { wasPartitioned($0, life, node) || isInTransit(queues.topic, of: $0, life, node) }
            || brokers.contains { isSilentInOutage($0, life, node) || isBackAtSomeNodes($0, life, node) }
            || brokers.contains { hasMissedRegistration(queues.topic, of: $0, life, node) || hasUnknownDeadline($0) }
            || brokers.contains { hasReturnedAtTimeout($0, queues, node) }
            || hasMissedCommand(queues, node) || mayDifferInValues(queues, brokers, parts[0], life, node)
            || isOfSlave(queues.topic, brokers)
                && (parts[0]?.queueDatas.isEmpty == true || wasSlaveFirstAtPeer(brokers, life, node))
    }

    /// Whether the node has the peers' addresses and queues, and may have other numbers or another permission for them.
    private func mayDifferInValues(
        _ queues: Queues, _ brokers: [SimulatedBroker], _ theirs: TopicRouteData?, _ life: Life, _ node: SimulatedNode
    ) -> Bool {
        guard let own = served.routes[node.index]?[queues.topic]?.part(of: queues.group).brokerDatas.first,
            var other = theirs?.brokerDatas.first
        else { return false }
        let hasMaster = [own, other].contains { group in
            brokers.contains { $0.brokerID == 0 && $0.replica.address == group.brokerAddrs[0] }
        }
        // The permission decides whether a slave is shown under id 0.
        if !hasMaster, Set(own.brokerAddrs.values) == Set(other.brokerAddrs.values) {
            other.brokerAddrs = own.brokerAddrs
        }
        guard own == other else { return false }
        return !hasMaster || life.disputedWipes.contains(queues.group)
            || brokers.contains { isUnprobedCopy($0) || hasEndedCommand(queues, $0, node) }
    }

    /// Whether a broker has fallen silent, and a node lacks its period or its last light heartbeat.
    private func hasUnknownDeadline(_ broker: SimulatedBroker) -> Bool {
        let wires = cluster.nodes.map { cluster.truth.wire[$0, broker] }
        guard !broker.isUp || broker.host.pause != nil else { return false }
        // Only a broker with ACL is not probed until its heartbeat is overdue.
        if broker.deniesProbes, cluster.nodes.contains(where: { lacksPeriod(of: broker, $0) }) { return true }
        guard wires.contains(where: { $0.registeredAt == nil }) else { return false }
        // A node reports only the heartbeats of its first-hand brokers.
        let reported = wires.filter { $0.registeredAt != nil }.map(\.heartbeatAt).max() ?? 0
        let counted = wires.map { max(reported, $0.heartbeatAt > $0.handedOverAt ?? 0 ? $0.heartbeatAt : 0) }
        return counted.contains { abs($0 - counted[0]) > Self.transit / 2 }
    }

    /// A node assumes the usual period for a learned broker. For a first-hand one it begins with a quarter of the timeout, while its
    /// peers may have measured up to half. Each heartbeat removes a quarter of that difference.
    private func lacksPeriod(of broker: SimulatedBroker, _ node: SimulatedNode) -> Bool {
        let wire = cluster.truth.wire[node, broker]
        guard wire.registeredAt != nil else { return broker.registrationPeriod > cluster.options.heartbeat }
        var difference = broker.timeout.wholeNanoseconds / 4
        for _ in 1..<min(max(1, wire.heartbeatCount), 20) { difference = difference * 3 / 4 }
        return difference > Self.transit / 2
    }

    /// Whether a handed-over broker has returned just before its timeout, and its registration does not determine these queues. The
    /// node knows the age of the last heartbeat only as an upper bound, so it removes the broker a moment before its peers.
    private func hasReturnedAtTimeout(_ broker: SimulatedBroker, _ queues: Queues, _ node: SimulatedNode) -> Bool {
        guard let handedOver = cluster.truth.wire[node, broker].handedOverAt,
            cluster.truth.wire.returnedAtTimeout[broker.index] ?? 0 > handedOver
        else { return false }
        return broker.topics[queues.topic] == nil || hasPermissionCommand(for: queues.group)
    }

    private func hasPermissionCommand(for group: String) -> Bool {
        cluster.administrator.deeds.contains {
            switch $0.command {
            case .wipeWritePermission(group), .addWritePermission(group): true
            default: false
            }
        }
    }

    /// Whether the topic's route has changed at a peer since the restart, and the broker's last registration has missed the node.
    /// The first one after a power loss goes to the old connection.
    private func hasMissedRegistration(_ topic: String, of broker: SimulatedBroker, _ life: Life, _ node: SimulatedNode)
        -> Bool
    {
        cluster.truth.wire[node, broker].registeredAt == nil
            && life.peers.contains {
                cluster.truth.wire[$0, broker].registeredAt ?? 0 > node.startedAt
                    && served.changedAt[$0.index][topic] ?? 0 > node.startedAt
            }
    }

    /// Whether the broker was handed over as silent, has given the node no sign, and stays at the peers because of a mass outage.
    private func isSilentInOutage(_ broker: SimulatedBroker, _ life: Life, _ node: SimulatedNode) -> Bool {
        let wire = cluster.truth.wire[node, broker]
        return wire.handedOverSilence != nil && wire.sign == 0
            && life.peers.contains { $0.node?.inspectTables { $0.detector.isOutage } == true }
    }

    /// Whether some node has had no registration of the broker, and gets no regular answer of its port.
    private func isUnprobedCopy(_ broker: SimulatedBroker) -> Bool {
        let isSilent = !broker.isUp || broker.host.pause != nil
        return cluster.nodes.contains {
            let wire = cluster.truth.wire[$0, broker]
            return wire.registeredAt == nil && (wire.answeredAt == nil || broker.deniesProbes || isSilent)
        }
    }

    /// Whether request 217 has changed these queues, or their permission was set and the broker has changed since the restart.
    private func hasEndedCommand(_ queues: Queues, _ broker: SimulatedBroker, _ node: SimulatedNode) -> Bool {
        if hasPermissionCommand(for: queues.group), broker.topicsChangedAt > node.startedAt { return true }
        return cluster.administrator.deeds.contains {
            if case .registerTopic(queues.topic, queues.group, _) = $0.command { true } else { false }
        }
    }

    /// Whether a slave can have brought the topic, by registering before its master.
    private func isOfSlave(_ topic: String, _ brokers: [SimulatedBroker]) -> Bool {
        brokers.contains { $0.brokerID != 0 && ($0.topics[topic] != nil || $0.dropped[topic] != nil) }
    }

    /// Whether a group has returned since the restart, with its slave first at a peer and with its master first at the node.
    private func wasSlaveFirstAtPeer(_ brokers: [SimulatedBroker], _ life: Life, _ node: SimulatedNode) -> Bool {
        func first(at other: SimulatedNode) -> (id: Int64, time: Int64)? {
            brokers.map { ($0.brokerID, cluster.truth.views[other.index][$0.index].addedByShadowAt) }.min {
                $0.1 < $1.1
            }
        }
        return first(at: node)?.id == 0
            && life.peers.compactMap(first).contains { $0.id != 0 && $0.time > node.startedAt }
    }

    private func isSound(_ first: Host, _ second: Host, since time: Int64) -> Bool {
        cluster.world.soundSince(first, second).map { $0 <= max(0, time) } ?? false
    }

    /// Whether a link between the nodes is faulty or a node is away. That changes the evidence and the majority.
    private func isCutFromPeers(_ node: SimulatedNode) -> Bool {
        cluster.nodes.contains { first in
            !first.runs || first.mistake != nil
                || cluster.nodes[..<first.index].contains {
                    !isSound($0.host, first.host, since: watch.time - 2 * Self.transit)
                }
        }
    }

    /// Whether some node may have missed a registration or lost the connection. What it has lost then can stay lost.
    private func wasPartitioned(_ broker: SimulatedBroker, _ life: Life, _ node: SimulatedNode) -> Bool {
        let since = node.startedAt - broker.timeout.wholeNanoseconds
        return cluster.nodes.contains { !broker.registers(at: $0) || !isSound(broker.host, $0.host, since: since) }
    }

    /// Whether the broker has paused, and its registrations since then have reached only some of these nodes. One is lost if the
    /// node has restarted during the pause, because it goes to the old connection.
    private func isBackAtSomeNodes(_ broker: SimulatedBroker, _ life: Life, _ node: SimulatedNode) -> Bool {
        let resumedAt = cluster.truth.resumedAt[broker.host.index]
        let isBack = (life.peers + [node]).map { cluster.truth.wire[$0, broker].registeredAt ?? 0 >= resumedAt }
        return Set(isBack).count > 1
    }

    /// Whether the broker's last change may still be on its way to the node. The loss of a topic takes two registrations.
    private func isInTransit(_ topic: String, of broker: SimulatedBroker, _ life: Life, _ node: SimulatedNode) -> Bool {
        let change = max(broker.topicsChangedAt, broker.startedAt, cluster.truth.resumedAt[broker.host.index])
        if watch.time - change <= broker.registrationPeriod.wholeNanoseconds { return true }
        guard broker.brokerID == 0, broker.topics[topic] == nil,
            let closed = life.peers.compactMap({ served.changedAt[$0.index][topic] }).max(), closed > node.startedAt
        else { return false }
        return cluster.truth.wire[node, broker].registeredAt ?? 0 <= closed + handover
    }

    /// Whether a command for these queues has not reached all nodes since the restart, or came during the handover.
    private func hasMissedCommand(_ queues: Queues, _ node: SimulatedNode) -> Bool {
        let deeds = cluster.administrator.deeds.filter {
            switch $0.command {
            case .wipeWritePermission(queues.group), .addWritePermission(queues.group), .deleteTopic(queues.topic),
                .deleteTopicOfCluster(queues.topic, _), .registerTopic(queues.topic, queues.group, _):
                max($0.time, cluster.truth.wire.arrival(of: $0.command) ?? 0) >= node.startedAt
            default: false
            }
        }
        return deeds.contains { deed in
            deed.time <= node.startedAt + handover
                || deeds.count { $0.time == deed.time && $0.isAcknowledged } < cluster.nodes.count
        }
    }

    /// Invariant 24 checks that key-values arrive.
    private func hasSameSettings(_ peer: SimulatedNode, _ node: SimulatedNode) -> Bool {
        let settings = [peer, node].map { node in
            node.node?.inspectTables { [$0.properties.supportActingMaster, $0.properties.orderMessageEnable] }
        }
        return settings[0] == settings[1] && peer.keyValues == node.keyValues
    }
}
