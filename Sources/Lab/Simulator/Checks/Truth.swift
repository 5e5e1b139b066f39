import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Remoting

/// What really happened, in true time: what no node can know and every check needs.
public final class Truth {
    /// One node's view of one broker, as of the last event that touched the node.
    public struct View: Hashable, Sendable {
        /// Whether the node's answers name the broker.
        public var isServed = false
        /// Whether its shadow's do.
        public var isServedByShadow = false
        /// True time when `isServedByShadow` was last true.
        public var lastServedByShadow: Int64?
        /// Whether the shadow last dropped it because its connection closed or it unregistered.
        var hasLeftShadow = false
        /// True time when `isServedByShadow` last became true.
        var addedByShadowAt: Int64 = 0
        /// True time of the last heartbeat that this node processed; nil = none in this life.
        public var heardAt: Int64?
        fileprivate var lastHeard: Instant?
        /// Its first-hand entry.
        var token: ReplicaToken?
        /// True time when the node last lost that entry, also by a restart.
        var entryLostAt: Int64?
        /// True time of the last light heartbeat that this node processed while the broker was learned.
        var extendedAt: Int64?
        /// True time when light heartbeats last began to keep it without a registration: after an expiry or a close, or as a
        /// learned broker.
        var revivedAt: Int64?
        /// True time when the node last read a request from a connection that the broker had given up; 0 for never.
        var lateRequestAt: Int64 = 0
        /// True time when this life of the node first served it.
        var firstServedAt: Int64?
        /// The id under which it was last served.
        var id: Int64?
        /// True time when another replica took its id after an election, one of the two being learned; nil once it is served again.
        var displacedAt: Int64?
        /// Whether its last entry was learned, and may have passed a node of an earlier release, which drops the probe target, or
        /// one that had none; or was first-hand, and its port had never answered by its last heartbeat.
        var mayLackProbeTarget = false
        /// True time since which it has had a first-hand entry, or a learned one with a probe target; nil if it has neither.
        var targetKnownAt: Int64?

        /// True time of the last heartbeat that this node processed, for a first-hand or a learned entry; 0 for none.
        var lastHeartbeat: Int64 { max(heardAt ?? 0, extendedAt ?? 0) }
    }

    /// A node's answers began or ceased to name a broker.
    public struct Change: Hashable, Sendable {
        /// True time.
        public var time: Int64
        /// Which node.
        public var node: Int
        /// Which broker.
        public var broker: Int
        /// From now on.
        public var isServed: Bool
    }

    /// All of them so far, in order.
    public private(set) var changes: [Change] = []
    /// By node, then broker.
    public private(set) var views: [[View]]
    /// True time of the last heartbeat that any node processed, by broker; nil = none ever. One that had waited for a node which stood
    /// still came when the broker died, at the latest.
    public private(set) var lastHeard: [Int64?]
    /// The latest `View.extendedAt` of all nodes and their lives, by broker.
    private(set) var lastExtended: [Int: Int64] = [:]
    /// Which nodes the last event touched.
    public private(set) var touched: [Int] = []
    /// Of which of these the views were looked at anew: of the others they are as they were.
    public private(set) var refreshed: [Int] = []
    /// And of which the tables have changed by more than a heartbeat.
    private(set) var changed: [Int] = []
    /// Time a host's clock stood still, as (start, end) in true time, by host.
    public private(set) var frozen: [[Range<Int64>]]
    /// True time when a host last went on after a pause, by host.
    public private(set) var resumedAt: [Int64]
    /// The pauses that have ended, in true time, by host.
    private var pauses: [[Range<Int64>]]
    /// True time when a host last began to stand still, by host.
    private(set) var pausedAt: [Int64]

    /// True time when any node last processed an operator's request, by its code and its broker or topic. After a pause or a cut
    /// that is long after it was sent.
    private var commandArrivals: [String: Int64] = [:]

    /// By the numbers of a node and a broker: how many faults cut the node's clients from the broker.
    var siteCuts: [[Int]: Int] = [:]
    /// Likewise: true time when the last of them began.
    var siteCutAt: [[Int]: Int64] = [:]

    /// By node: the groups whose master has unregistered during its last start.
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
    private var header = CommandHeader()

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
        world.onRequests = { [unowned self] in noteRequests(in: $0, on: $1) }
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
            node.noteCopy()
            for broker in cluster.allBrokers { look(at: broker, in: server, of: node) }
            noteGroupsWithoutQueues(at: node, server)
        }
        (requests[index], ticks[index], shadowTicks[index]) = (count, tick, shadowTick)
        refreshed.append(index)
        server.inspectTables { noteHeartbeats(in: $0, of: node) }
    }

    private func forget(_ node: Int) {
        (leases[node], unregisteredMasters[node], groupsWithoutQueues[node]) = (nil, nil, nil)
        for broker in views[node].indices {
            if views[node][broker].isServed { note(node, broker, false) }
            let old = views[node][broker]
            // Peers may still serve what they have learned from a revived entry.
            views[node][broker] = View(
                lastServedByShadow: old.isServedByShadow ? world.time : old.lastServedByShadow, revivedAt: old.revivedAt
            )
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
        if view.token == nil, let token, let hearing = server.inspectTables({ $0.hearing(of: token) }),
            hearing.lastHeard - hearing.registeredAt >= hearing.timeout
        {
            view.revivedAt = time
        }
        // A learned entry keeps the last heartbeat of the first-hand one that it has replaced.
        if view.token != nil, token == nil, let heard = view.heardAt {
            for role in broker.roles where server.inspectTables({ $0.learned(role) }) != nil {
                leases[node.index, default: [:]][role] = heard...heard + broker.timeout.wholeNanoseconds
            }
        }
        let wasLearned = view.isServed && view.token == nil
        let hasLostEntry = view.token != nil && token == nil
        view.token = token
        if hasLostEntry { view.entryLostAt = time }
        let hasTarget =
            token == nil
            && server.inspectTables { tables in broker.roles.contains { tables.learned($0)?.probeTarget != nil } }
        if isServed {
            view.firstServedAt = view.firstServedAt ?? time
            if token == nil {
                // A peer names no target for a port that has not answered it.
                let isUntold = !hasTarget && views.contains { $0[broker.index].mayLackProbeTarget }
                view.mayLackProbeTarget = isUntold || mayHavePassedOlderNode(broker, to: node)
            }
        }
        view.targetKnownAt = hasTarget || token != nil ? view.targetKnownAt ?? time : nil
        if isServed != view.isServed || hasLostEntry {
            let isDisplaced =
                !isServed
                && (hasLearnedRival(broker, at: server) || wasLearned && isTaken(view.id, from: broker, at: server))
            view.displacedAt = isDisplaced ? time : nil
        }
        if isServed, broker.roles.count > 1 {
            view.id = server.inspectTables { tables in broker.roles.first { tables.serves($0) }?.id }
        }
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

    private func hasLearnedRival(_ broker: SimulatedBroker, at server: NameServerNode) -> Bool {
        broker.roles.count > 1
            && server.inspectTables { $0.learned.map(\.summary.identity) }.contains {
                $0.name == broker.replica.name && $0.address != broker.replica.address
            }
    }

    /// A registration from before an election can arrive late, and take the id of a learned broker.
    private func isTaken(_ id: Int64?, from broker: SimulatedBroker, at server: NameServerNode) -> Bool {
        let claims = cluster.allBrokers.flatMap(\.roles).filter { $0.name == broker.replica.name && $0.id == id }
        return server.inspectTables { tables in claims.contains { tables.serves($0) } }
    }

    private func mayHavePassedOlderNode(_ broker: SimulatedBroker, to node: SimulatedNode) -> Bool {
        guard let older = cluster.options.olderNode?.index else { return false }
        // A misconfigured node uses the name of another one.
        let names = [SimulatedNode.name(older), cluster.nodes[older].startedWith?.gossip?.settings.node]
        let entries = node.node?.inspectTables { tables in broker.roles.compactMap { tables.learned($0) } } ?? []
        return older == node.index
            || entries.contains { $0.originSource != nil || names.contains($0.origin) }
    }

    private func noteHeartbeats(in tables: borrowing NameServer, of node: SimulatedNode) {
        let (index, time) = (node.index, world.time)
        for broker in views[index].indices {
            guard let token = views[index][broker].token, let hearing = tables.hearing(of: token),
                hearing.lastHeard != views[index][broker].lastHeard
            else { continue }
            // A light heartbeat has found the entry on a lease, or is the first one since Apache's rule has dropped it.
            let view = views[index][broker]
            if let last = view.lastHeard, hearing.registeredAt < hearing.lastHeard,
                hearing.lastHeard - last > hearing.timeout
                    || !view.isServedByShadow && view.heardAt ?? 0 <= view.lastServedByShadow ?? 0
            {
                views[index][broker].revivedAt = time
            }
            views[index][broker].lastHeard = hearing.lastHeard
            views[index][broker].mayLackProbeTarget = hearing.probeTarget == nil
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

    /// Finds the requests that checks must know of among those that a node has just processed: late ones, the operator's, 322 and 904
    /// for learned brokers, and 104 at a young node.
    private func noteRequests(in bytes: UnsafeRawBufferPointer, on stream: SimulatedStream) {
        guard stream.platform.owner >= 0, !stream.platform.isShadow else { return }
        let node = cluster.nodes[stream.platform.owner]
        if stream.peer?.isSocketClosed != false, stream.listener?.address.port == node.address.port {
            for broker in cluster.allBrokers where broker.host.ip == stream.remoteAddress.host {
                views[node.index][broker.index].lateRequestAt = world.time
            }
        }
        let isOperator = stream.remoteAddress.host == cluster.administrator.host.ip
        guard stream.listener?.address.port == node.address.port, let server = node.node,
            isOperator || server.inspectTables({ $0.learnedCount > 0 })
                || node.host.now - node.startedByItsClock < cluster.options.warmUp
        else { return }
        var rest = bytes
        while case .frame(let frame)? = try? Frame.first(in: rest) {
            rest = UnsafeRawBufferPointer(rebasing: rest[frame.length...])
            guard (try? header.decode(frame)) != nil else { continue }
            if isOperator {
                commandArrivals["\(header.code) \(header.string("topic") ?? header.string("brokerName") ?? "")"] =
                    world.time
            }
            if header.code == RequestCode.unregisterBroker, header.integer("brokerId") == 0,
                let name = header.string("brokerName")
            {
                unregisteredMasters[node.index, default: []].insert(name)
            }
            guard header.code == RequestCode.brokerHeartbeat || header.code == RequestCode.queryDataVersion,
                let clusterName = header.string("clusterName"), let name = header.string("brokerName"),
                let address = header.string("brokerAddr")
            else { continue }
            // Simulated brokers have the ids 0 to 2, and the entry may have a former one.
            for id: Int64 in 0...2 {
                let replica = ReplicaIdentity(cluster: clusterName, name: name, id: id, address: address)
                if let entry = server.inspectTables({ $0.learned(replica) }) { extend(entry.summary, at: node) }
            }
        }
    }

    /// True time when a node last processed the command, or one like it; nil if none has.
    func arrival(of command: OperatorCommand) -> Int64? {
        let request = command.request
        return commandArrivals["\(request.code) \(request["topic"] ?? request["brokerName"] ?? "")"]
    }

    private func extend(_ learned: RegistrationSummary, at node: SimulatedNode) {
        let (time, wasExtended) = (world.time, isExtended(learned.identity, at: node))
        leases[node.index, default: [:]][learned.identity] = time...time + learned.timeoutMillis * 1_000_000
        guard let broker = cluster.allBrokers.firstIndex(where: { $0.roles.contains(learned.identity) }) else { return }
        if !wasExtended { views[node.index][broker].revivedAt = time }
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
    public func frozenTime(of host: Host, since moment: Int64) -> Int64 {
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
