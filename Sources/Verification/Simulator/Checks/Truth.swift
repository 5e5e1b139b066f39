import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Remoting

/// What really happened, in true time: what no node can know and every check needs.
package final class Truth {
    /// One node's view of one broker, as of the last event that touched the node.
    package struct View: Hashable, Sendable {
        /// Whether the node's answers name the broker.
        package var isServed = false
        /// Whether its shadow's do.
        package var isServedByShadow = false
        /// True time when `isServedByShadow` was last true.
        package var lastServedByShadow: Int64?
        /// Whether the shadow last dropped it because its connection closed or it unregistered.
        var hasLeftShadow = false
        /// True time when `isServedByShadow` last became true.
        var addedByShadowAt: Int64 = 0
        /// True time of the last heartbeat that this node processed; nil = none in this life.
        package var heardAt: Int64?
        fileprivate var lastHeard: Instant?
        /// Its first-hand entry.
        var token: ReplicaToken?
        /// True time when the node last lost that entry, also by a restart.
        var entryLostAt: Int64?
        /// True time of the last light heartbeat that this node processed while the broker was learned.
        var extendedAt: Int64?

        /// True time of the last heartbeat that this node processed, for a first-hand or a learned entry; 0 for none.
        var lastHeartbeat: Int64 { max(heardAt ?? 0, extendedAt ?? 0) }
    }

    /// A node's answers began or ceased to name a broker.
    package struct Change: Hashable, Sendable {
        /// True time.
        package var time: Int64
        /// Which node.
        package var node: Int
        /// Which broker.
        package var broker: Int
        /// From now on.
        package var isServed: Bool
    }

    /// All of them so far, in order.
    package private(set) var changes: [Change] = []
    /// By node, then broker.
    package private(set) var views: [[View]]
    /// True time of the last heartbeat that any node processed, by broker; nil = none ever. One that had waited for a node which stood
    /// still came when the broker died, at the latest.
    package private(set) var lastHeard: [Int64?]
    /// The latest `View.extendedAt` of all nodes and their lives, by broker.
    private(set) var lastExtended: [Int: Int64] = [:]
    /// True time when a broker last left the only node that had it. One that a light heartbeat can restore does not count.
    private(set) var leftAt: [Int: Int64] = [:]
    /// Which nodes the last event touched.
    package private(set) var touched: [Int] = []
    /// Of which of these the views were looked at anew: of the others they are as they were.
    package private(set) var refreshed: [Int] = []
    /// And of which the tables have changed by more than a heartbeat.
    private(set) var changed: [Int] = []
    /// Time a host's clock stood still, as (start, end) in true time, by host.
    package private(set) var frozen: [[Range<Int64>]]
    /// True time when a host last went on after a pause, by host.
    package private(set) var resumedAt: [Int64]
    /// The pauses that have ended, in true time, by host.
    private(set) var pauses: [[Range<Int64>]]
    /// True time when a host last began to stand still, by host.
    private(set) var pausedAt: [Int64]

    let wire: Wire
    let silences: Silences

    /// By the numbers of a node and a broker: how many faults cut the node's clients from the broker.
    var siteCuts: [[Int]: Int] = [:]
    /// Likewise: true time when the last of them began.
    var siteCutAt: [[Int]: Int64] = [:]

    /// By node: the groups whose master has unregistered since its last start.
    private(set) var unregisteredMasters: [Int: Set<String>] = [:]

    /// By node: the groups whose master's queues have left its first-hand table but not the shadow's, until a master registers.
    private(set) var groupsWithoutQueues: [Int: Set<String>] = [:]

    private unowned let cluster: Cluster
    private let world: World
    private var starts: [Int]
    /// Those that may be signs of life.
    private var requests: [Int]
    private var ticks: [UInt64]
    private var shadowTicks: [UInt64]
    /// By node: from the last light heartbeat of each learned broker to its timeout, in true time. It includes nomads.
    private var leases: [Int: [ReplicaIdentity: ClosedRange<Int64>]] = [:]

    init(_ cluster: Cluster) {
        self.cluster = cluster
        world = cluster.world
        let nodes = cluster.nodes.count
        views = Array(repeating: Array(repeating: View(), count: cluster.allBrokers.count), count: nodes)
        lastHeard = Array(repeating: nil, count: cluster.allBrokers.count)
        starts = Array(repeating: 0, count: nodes)
        requests = Array(repeating: 0, count: nodes)
        ticks = Array(repeating: 0, count: nodes)
        shadowTicks = Array(repeating: 0, count: nodes)
        frozen = Array(repeating: [], count: cluster.hosts.count)
        resumedAt = Array(repeating: 0, count: cluster.hosts.count)
        pauses = frozen
        pausedAt = resumedAt
        (wire, silences) = (Wire(cluster), Silences(cluster))
        wire.onRequest = { [unowned self] in noteRequest($0, at: $1) }
    }

    /// Notes what the last event changed. After every event.
    func update() {
        touched.removeAll(keepingCapacity: true)
        if !refreshed.isEmpty { refreshed.removeAll(keepingCapacity: true) }
        if !changed.isEmpty { changed.removeAll(keepingCapacity: true) }
        for index in world.touched where !touched.contains(index) {
            touched.append(index)
            refresh(cluster.nodes[index])
        }
        world.touched.removeAll(keepingCapacity: true)
    }

    private func refresh(_ node: SimulatedNode) {
        let index = node.index
        if starts[index] != node.starts || node.node == nil {
            starts[index] = node.starts
            requests[index] = -1
            refreshed.append(index)
            forget(index)
        }
        guard let server = node.node else { return }
        let (count, tick) = server.inspectTables {
            ($0.counters.registrations + $0.counters.lightHeartbeats, $0.revision)
        }
        let shadowTick = node.shadow?.inspectTables { $0.tableTick } ?? 0
        if count == requests[index], tick == ticks[index], shadowTick == shadowTicks[index] { return }
        if requests[index] < 0 || tick != ticks[index] || shadowTick != shadowTicks[index] {
            changed.append(index)
            for broker in cluster.allBrokers { look(at: broker, in: server, of: node) }
            noteGroupsWithoutQueues(at: node, server)
        }
        (requests[index], ticks[index], shadowTicks[index]) = (count, tick, shadowTick)
        refreshed.append(index)
        server.inspectTables { noteHeartbeats(in: $0, of: node) }
    }

    private func forget(_ node: Int) {
        (leases[node], unregisteredMasters[node], groupsWithoutQueues[node]) = (nil, nil, nil)
        wire.forget(node)
        for broker in views[node].indices {
            if views[node][broker].isServed { note(node, broker, false) }
            let old = views[node][broker]
            views[node][broker] = View(lastServedByShadow: old.isServedByShadow ? world.time : old.lastServedByShadow)
            views[node][broker].entryLostAt = old.token != nil ? world.time : old.entryLostAt
        }
    }

    private func note(_ node: Int, _ broker: Int, _ isServed: Bool) {
        changes.append(Change(time: world.time, node: node, broker: broker, isServed: isServed))
    }

    private func look(at broker: SimulatedBroker, in server: NameServerNode, of node: SimulatedNode) {
        let (token, isServed) = server.inspectTables { ($0.token(of: broker), $0.serves(broker)) }
        let time = world.time
        var view = views[node.index][broker.index]
        // A learned entry keeps the last heartbeat of the first-hand one that it has replaced.
        if view.token != nil, token == nil, let heard = view.heardAt {
            for role in broker.roles where server.inspectTables({ $0.learned(role) }) != nil {
                leases[node.index, default: [:]][role] = heard...heard + broker.timeout.wholeNanoseconds
            }
        }
        let isLeaving = view.isServed && !isServed || view.token != nil && token == nil
        if isLeaving, !broker.sendsLightHeartbeats, !cluster.nodes.contains(where: { $0.detectorID(of: broker) != nil })
        {
            leftAt[broker.index] = time
        }
        if view.token != nil, token == nil { view.entryLostAt = time }
        view.token = token
        if isServed != view.isServed { note(node.index, broker.index, isServed) }
        view.isServed = isServed
        let isShadowed = node.shadow?.inspectTables { $0.serves(broker) } ?? false
        if view.isServedByShadow || isShadowed { view.lastServedByShadow = time }
        if isShadowed, !view.isServedByShadow { view.addedByShadowAt = time }
        if view.isServedByShadow, !isShadowed {
            let last = node.shadow?.inspectTables { $0.events(since: 0) }.last {
                $0.broker?.address == broker.replica.address
            }
            view.hasLeftShadow = last?.kind == .connectionClosed || last?.kind == .unregistered
        }
        view.isServedByShadow = isShadowed
        views[node.index][broker.index] = view
    }

    private func noteHeartbeats(in tables: borrowing NameServer, of node: SimulatedNode) {
        let (index, time) = (node.index, world.time)
        for broker in views[index].indices {
            guard let token = views[index][broker].token, let hearing = tables.hearing(of: token),
                hearing.lastHeard != views[index][broker].lastHeard
            else { continue }
            views[index][broker].lastHeard = hearing.lastHeard
            views[index][broker].heardAt = time
            noteHeartbeat(of: broker, at: node)
        }
    }

    /// A table keeps the queues of a master until the last broker of its group leaves, or a learned master replaces it.
    private func noteGroupsWithoutQueues(at node: SimulatedNode, _ server: NameServerNode) {
        let views = views[node.index]
        for broker in cluster.allBrokers {
            let name = broker.replica.name
            if views[broker.index].token == nil, views[broker.index].isServedByShadow,
                views[broker.index].isServed
                    || !cluster.allBrokers.contains(where: { views[$0.index].token != nil && $0.replica.name == name })
            {
                groupsWithoutQueues[node.index, default: []].insert(name)
            }
        }
        groupsWithoutQueues[node.index] = groupsWithoutQueues[node.index]?.filter { name in
            !server.inspectTables { $0.isRegistered(name, id: 0) }
        }
    }

    private func noteHeartbeat(of broker: Int, at node: SimulatedNode) {
        let time = world.time
        let sent = readsBacklog(node.host) ? min(time, cluster.allBrokers[broker].downSince ?? time) : time
        lastHeard[broker] = max(lastHeard[broker] ?? sent, sent)
    }

    /// Notes the unregistrations of masters, and the light heartbeats of learned brokers.
    private func noteRequest(_ header: borrowing CommandHeader, at node: SimulatedNode) {
        let isLight = header.code == RequestCode.brokerHeartbeat || header.code == RequestCode.queryDataVersion
        guard isLight || header.code == RequestCode.unregisterBroker, let name = header.string("brokerName") else {
            return
        }
        if !isLight, header.integer("brokerId") == 0 { unregisteredMasters[node.index, default: []].insert(name) }
        guard isLight, let server = node.node, server.inspectTables({ $0.learnedCount > 0 }),
            let clusterName = header.string("clusterName"), let address = header.string("brokerAddr")
        else { return }
        // Simulated brokers have the ids 0 to 2, and the entry may have a former one.
        for id: Int64 in 0...2 {
            let replica = ReplicaIdentity(cluster: clusterName, name: name, id: id, address: address)
            if let entry = server.inspectTables({ $0.learned(replica) }) { extend(entry.summary, at: node) }
        }
    }

    private func extend(_ learned: RegistrationSummary, at node: SimulatedNode) {
        let time = world.time
        leases[node.index, default: [:]][learned.identity] = time...time + learned.timeoutMillis * 1_000_000
        guard let broker = cluster.allBrokers.firstIndex(where: { $0.roles.contains(learned.identity) }) else { return }
        (views[node.index][broker].extendedAt, lastExtended[broker]) = (time, time)
        noteHeartbeat(of: broker, at: node)
    }

    /// Whether a light heartbeat at this node may still keep a learned broker. The slack is that of invariant 3.
    func isExtended(_ replica: ReplicaIdentity, at node: SimulatedNode) -> Bool {
        guard let lease = leases[node.index]?[replica] else { return false }
        let slack = NoZombies.slack(lease.upperBound - lease.lowerBound)
        return world.time <= lease.upperBound + slack + pausedTime(of: node.host, since: lease.lowerBound)
    }

    /// Whether the host stood still until a moment ago, though its clock ran. (One whose clock stood, too, cannot know.)
    private func readsBacklog(_ host: Host) -> Bool {
        let resumed = resumedAt[host.index]
        return resumed > 0 && world.time - resumed < 1_000_000_000
            && frozen[host.index].last?.upperBound != resumed
    }

    // MARK: What faults report

    func didPause(_ host: Host, clockRuns: Bool) {
        pausedAt[host.index] = world.time
        if !clockRuns { frozen[host.index].append(world.time..<Int64.max) }
    }

    func didResume(_ host: Host) {
        resumedAt[host.index] = world.time
        if host.pause != nil { pauses[host.index].append(pausedAt[host.index]..<world.time) }
        if let last = frozen[host.index].last, last.upperBound == .max {
            frozen[host.index][frozen[host.index].count - 1] = last.lowerBound..<world.time
        }
    }

    /// For how long a host's clock stood still since a moment.
    package func frozenTime(of host: Host, since moment: Int64) -> Int64 {
        length(of: frozen[host.index], since: moment)
    }

    /// For how long a host was paused since a moment, with or without its clock.
    func pausedTime(of host: Host, since moment: Int64) -> Int64 { length(of: pauses[host.index], since: moment) }

    /// For how long a peer's clock may have paused since a heartbeat without the node noticing. When both clocks pause between two
    /// exchanges, only the difference shows (gossip-proofs.md).
    func hiddenPause(at node: SimulatedNode, since heartbeat: Int64) -> Int64 {
        guard let own = frozen[node.host.index].last,
            own.upperBound > heartbeat - cluster.options.timeout.wholeNanoseconds
        else { return 0 }
        return cluster.nodes.filter { $0 !== node }.map { frozenTime(of: $0.host, since: heartbeat) }.max() ?? 0
    }

    private func length(of ranges: [Range<Int64>], since moment: Int64) -> Int64 {
        ranges.reduce(0) { sum, range in
            sum + max(0, min(range.upperBound, world.time) - max(range.lowerBound, moment))
        }
    }
}

extension NameServer {
    /// The broker's first-hand entry, under whichever id.
    fileprivate func token(of broker: SimulatedBroker) -> ReplicaToken? {
        for role in broker.roles { if let token = token(of: role) { return token } }
        return nil
    }

    /// Whether answers name the broker, under whichever id.
    fileprivate func serves(_ broker: SimulatedBroker) -> Bool { broker.roles.contains { serves($0) } }
}
