import Basics
import GossipCore
import NameServerCore
import NameServerNode

/// What the checks of gossip see: each node's gossip before and after the last event, every frame that the event sent,
/// and when each node really heard each broker.
final class GossipWatch {
    let cluster: Cluster
    private let world: World
    private let truth: Truth
    /// By broker: `KeyedHash.replica`.
    let hashes: [UInt64]
    /// By node; nil while it is down.
    private(set) var looks: [Look?]
    /// Before the last change.
    private(set) var before: [Look?]
    /// Whether the last event changed anything at the node.
    private(set) var isFresh: [Bool]
    /// By node: its peers, as of the last look.
    private(set) var peers: [[InspectedPeer]]
    /// By node: which of them the last look found changed, and what they were before.
    private(set) var changes: [[(place: Int, old: InspectedPeer?)]]
    /// What the last event sent.
    private(set) var frames: [Frame] = []
    /// A node that has sent a frame which cannot be read.
    private(set) var garbled: String?
    /// By node, then broker; the newest last.
    private(set) var heard: [[[Heard]]]
    /// By node, then peer; emptied when the node restarts.
    private(set) var contacts: [[[Contact]]]
    /// By node, then peer: the widest the offset ever was, in nanoseconds.
    private(set) var widths: [[Int64]]
    /// By node, then peer: true time when the last completed exchange began.
    private(set) var exchangedAt: [[Int64?]]
    /// By node, then peer: each gap between two exchanges in which one of their clocks paused.
    private(set) var pausedGaps: [[[Range<Int64>]]]
    /// By node, then broker: true time when an UNREGISTER_BROKER of it was processed, and it has not been heard since.
    private(set) var goodbyes: [[Int64?]]
    /// By node, then broker: the true time of the newest event that the last removal knew, and when that was.
    private(set) var floors: [[(event: Int64, at: Int64)?]]
    /// By node: time that it, or a peer about it, ever took for lost, over all its lives, in nanoseconds.
    private(set) var aged: [Int64]
    /// Names that a node goes by that is not the host of that name.
    private(set) var sharedNames: Set<String> = []
    /// How often a node's set has changed.
    private(set) var setChanges = 0
    /// How often a peer has begun or ceased to be a witness.
    private(set) var linkChanges = 0
    /// As of the last look at everything.
    private(set) var calm = Calm()
    private let numbers: [String: Int]
    /// Which of its node's lives an incarnation is.
    private var lives: [UInt64: Int] = [:]
    /// The nodes whose `isFresh` is to be reset.
    private var freshNodes: [Int] = []
    /// By node, then peer in the node's order: its number.
    private var peerNumbers: [[Int?]]
    /// By node: true time when all its peers were last looked at.
    private var allPeersSeenAt: [Int64]
    /// By node: how many brokers have an entry in `goodbyes` or `floors`.
    private(set) var departures: [Int]
    /// By node: states of its first-hand set by sketch sum, of this and earlier lives.
    private(set) var sets: [[SketchSymbol: [UInt64]]]

    init(_ cluster: Cluster) {
        self.cluster = cluster
        (world, truth) = (cluster.world, cluster.truth)
        let (nodes, brokers) = (cluster.nodes.count, cluster.brokers.count)
        numbers = Dictionary(uniqueKeysWithValues: cluster.nodes.map { ($0.host.name, $0.index) })
        hashes = cluster.brokers.map { SimulatedNode.hash.replica($0.replica) }
        looks = Array(repeating: nil, count: nodes)
        before = looks
        isFresh = Array(repeating: false, count: nodes)
        peers = Array(repeating: [], count: nodes)
        changes = Array(repeating: [], count: nodes)
        peerNumbers = Array(repeating: [], count: nodes)
        departures = Array(repeating: 0, count: nodes)
        allPeersSeenAt = Array(repeating: 0, count: nodes)
        heard = Array(repeating: Array(repeating: [], count: brokers), count: nodes)
        contacts = Array(repeating: Array(repeating: [], count: nodes), count: nodes)
        widths = Array(repeating: Array(repeating: 0, count: nodes), count: nodes)
        exchangedAt = Array(repeating: Array(repeating: nil, count: nodes), count: nodes)
        pausedGaps = Array(repeating: Array(repeating: [], count: nodes), count: nodes)
        goodbyes = Array(repeating: Array(repeating: nil, count: brokers), count: nodes)
        floors = Array(repeating: Array(repeating: nil, count: brokers), count: nodes)
        aged = Array(repeating: 0, count: nodes)
        sets = Array(repeating: [:], count: nodes)
        world.onGossipFrame = { [unowned self] from, to, bytes in
            guard from.index < nodes, to.index < nodes else { return }
            guard let message = try? GossipMessage.decode(bytes) else {
                // A full connection takes a part of one.
                if (try? GossipFrame.first(in: bytes)) == .frame(length: bytes.count) { garbled = from.name }
                return
            }
            cluster.stranger?.overhear(bytes, message)
            frames.append(
                Frame(
                    from: from.index, to: to.index, life: cluster.nodes[from.index].starts, size: bytes.count,
                    message: message, root: cluster.nodes[from.index].node?.inspectGossip { $0.inspectedRoot }))
            for listener in listeners { listener(frames[frames.count - 1]) }
        }
    }

    /// Each is called with every frame as it is sent.
    var listeners: [(Frame) -> Void] = []

    var time: Int64 { world.time }

    /// Takes in the last event, after `Truth`.
    func observe(_ touched: [Int]) {
        for node in freshNodes { isFresh[node] = false }
        freshNodes.removeAll(keepingCapacity: true)
        for node in touched { look(at: cluster.nodes[node]) }
    }

    /// A second has passed.
    func beginLook() { calm.look(at: self) }

    /// The checks have seen the event.
    func endEvent() {
        if !frames.isEmpty { frames.removeAll(keepingCapacity: true) }
        if !world.gossipArrivals.isEmpty { world.gossipArrivals.removeAll(keepingCapacity: true) }
    }

    /// The number of the node called so; nil when there are two.
    func index(of name: String) -> Int? { !sharedNames.isEmpty && sharedNames.contains(name) ? nil : numbers[name] }

    /// The number of a node's peer, by its place in `peers`; nil when there are two of its name.
    func number(ofPeer place: Int, of node: Int) -> Int? { peerNumbers[node][place] }

    /// A node's peer as of the last look, and as it was before.
    func peer(_ name: String, of node: Int) -> (now: InspectedPeer, before: InspectedPeer?)? {
        guard let place = peers[node].firstIndex(where: { $0.name == name }) else { return nil }
        let change = changes[node].first { $0.place == place }
        return (peers[node][place], change == nil ? peers[node][place] : change?.old)
    }

    private func look(at node: SimulatedNode) {
        let index = node.index
        guard let server = node.node else {
            if looks[index] != nil { forget(index) }
            return
        }
        if let life = looks[index]?.life, life != node.starts { forget(index) }
        let last = looks[index]
        let (requests, revision) = server.inspectTables { ($0.counters.requestsOfBrokers, $0.revision) }
        if let last, last.requests == requests, last.revision == revision,
            last.tick == server.inspectGossip({ $0.inspectionTick })
        {
            return
        }
        changes[index].removeAll(keepingCapacity: true)
        guard let look = makeLook(node, server, last) else { return }
        if last == nil, let name = server.inspectGossip({ $0.settings.node }), name != node.host.name {
            sharedNames.insert(name)
        }
        if last == nil, let incarnation = server.inspectGossip({ $0.incarnation }) { lives[incarnation] = node.starts }
        if look.root != last?.root { setChanges += 1 }
        before[index] = last
        looks[index] = look
        isFresh[index] = true
        freshNodes.append(index)
        if last == nil || truth.refreshed.contains(index) { noteHearings(index, look) }
        let lost = look.stall - (last?.stall ?? .zero)
        if lost > .zero { aged[index] += lost.wholeNanoseconds }
        if let last {
            notePeers(index)
            if look.revision != last.revision || look.tables.unregistrations != last.tables.unregistrations {
                noteRemovals(index, look, last)
            }
        } else {
            numberPeers(index)
        }
        if last?.root != look.root, sets[index][look.root] == nil {
            sets[index][look.root] = server.inspectGossip { $0.inspectedItems.items }
        }
    }

    private func makeLook(_ node: SimulatedNode, _ server: NameServerNode, _ last: Look?) -> Look? {
        let index = node.index
        let state = server.inspectTables { TableState(revision: $0.revision, counters: $0.counters) }
        let streams = node.platform?.streamCount ?? 0
        let only = onlyPeer(of: index)
        return server.inspectGossip { gossip in
            gossip.updateInspected(&peers[index], at: only, changed: &changes[index])
            let evidence =
                if let last, last.evidenceRevision == gossip.inspectedEvidenceRevision { last.evidence } else {
                    hashes.map { gossip.inspectEvidence(of: $0) }
                }
            // A hearing changes with a request, with the tables, a connection or a hold; and all are read once a second.
            if let last, last.revision == state.revision, last.streams == streams, last.requests == state.requests,
                last.counters.holds == gossip.counters.holds, time - last.hearingsReadAt < 1_000_000_000
            {
                return Look(
                    life: node.starts, state: state, streams: streams, hearings: last.hearings,
                    hearingsRead: last.hearingsRead, hearingsReadAt: last.hearingsReadAt, gossip: gossip,
                    evidence: evidence)
            }
            return Look(
                life: node.starts, state: state, streams: streams, hearings: hearings(server, index),
                hearingsRead: (last?.hearingsRead ?? 0) + 1, hearingsReadAt: time,
                gossip: gossip, evidence: evidence)
        }
    }

    /// A frame changes the peer it comes from or goes to, and no other. Whatever else happens may change any; and once a
    /// second all are looked at in any case.
    private func onlyPeer(of node: Int) -> Int? {
        var other: Int?
        var isOne = sharedNames.isEmpty && time - allPeersSeenAt[node] < 1_000_000_000
        for arrival in world.gossipArrivals where arrival.to == node {
            isOne = isOne && (other == nil || other == arrival.from)
            other = arrival.from
        }
        for frame in frames where frame.from == node {
            isOne = isOne && (other == nil || other == frame.to)
            other = frame.to
        }
        if isOne, let other, let place = peerNumbers[node].firstIndex(of: other) { return place }
        allPeersSeenAt[node] = time
        return nil
    }

    private func hearings(_ server: NameServerNode, _ node: Int) -> [Hearing?] {
        server.inspectTables { tables in
            truth.views[node].prefix(hashes.count).map { $0.token.flatMap { tables.hearing(of: $0) } }
        }
    }

    /// As it is at this moment; that of a `Look` may be a second old.
    func hearing(of broker: Int, at node: SimulatedNode) -> Hearing? {
        guard let token = truth.views[node.index][broker].token else { return nil }
        return node.node?.inspectTables { $0.hearing(of: token) }
    }

    /// Whether the node keeps the broker into the future on a peer's word.
    func holds(_ broker: Int, at node: SimulatedNode) -> Bool {
        hearing(of: broker, at: node)?.heldUntil.map { $0 > node.host.now } ?? false
    }

    private func forget(_ node: Int) {
        looks[node] = nil
        before[node] = nil
        peers[node] = []
        changes[node] = []
        peerNumbers[node] = []
        for peer in contacts[node].indices {
            contacts[node][peer] = []
            widths[node][peer] = 0
            exchangedAt[node][peer] = nil
            pausedGaps[node][peer] = []
        }
        for broker in hashes.indices {
            goodbyes[node][broker] = nil
            floors[node][broker] = nil
        }
        departures[node] = 0
    }

    private func noteHearings(_ node: Int, _ look: Look) {
        for (broker, view) in truth.views[node].prefix(hashes.count).enumerated() {
            if look.hearings[broker] != nil, departures[node] > 0 {
                goodbyes[node][broker] = nil
                floors[node][broker] = nil
            }
            guard let at = view.heardAt, heard[node][broker].last?.time != at else { continue }
            let reading = look.hearings[broker]?.lastHeard ?? cluster.nodes[node].host.now
            heard[node][broker].append(Heard(time: at, life: look.life, reading: reading))
            if heard[node][broker].count.isMultiple(of: 64) {
                heard[node][broker].removeAll { $0.time < time - Self.memory }
            }
        }
        if departures[node] > 0 { countDepartures(node) }
    }

    private func countDepartures(_ node: Int) {
        departures[node] = hashes.indices.count { goodbyes[node][$0] != nil || floors[node][$0] != nil }
    }

    private func numberPeers(_ node: Int) { peerNumbers[node] = peers[node].map { index(of: $0.name) } }

    private func notePeers(_ node: Int) {
        if !sharedNames.isEmpty || peers[node].count > peerNumbers[node].count { numberPeers(node) }
        for change in changes[node].indices {
            let place = changes[node][change].place
            if changes[node][change].old?.name != peers[node][place].name { numberPeers(node) }
            guard let other = peerNumbers[node][place] else { continue }
            note(peers[node][place], changes[node][change].old, node, other)
        }
    }

    private func note(_ peer: InspectedPeer, _ old: InspectedPeer?, _ node: Int, _ other: Int) {
        if peer.isWitness != old?.isWitness { linkChanges += 1 }
        if peer.offsetWidth != old?.offsetWidth {
            widths[node][other] = max(widths[node][other], peer.offsetWidth.wholeNanoseconds)
        }
        if peer.stalled != old?.stalled {
            aged[other] += max(0, (peer.stalled - (old?.stalled ?? .zero)).wholeNanoseconds)
        }
        if let at = peer.lastExchange, at != old?.lastExchange {
            if let last = exchangedAt[node][other], frozen(node, since: last) + frozen(other, since: last) > 0 {
                pausedGaps[node][other].append(last..<time)
            }
            exchangedAt[node][other] = time - peer.roundTrip.wholeNanoseconds
        }
        if let reading = peer.firstContact, reading != old?.firstContact {
            // The answer may have been on its way while the peer restarted.
            let life = peer.incarnation.flatMap { lives[$0] } ?? cluster.nodes[other].starts
            contacts[node][other].append(Contact(peerLife: life, time: time, reading: reading))
        }
    }

    private func noteRemovals(_ node: Int, _ look: Look, _ last: Look) {
        let unregistered = look.tables.unregistrations > last.tables.unregistrations
        let closed = look.tables.closedConnections > last.tables.closedConnections
        let expired = look.tables.expirations > last.tables.expirations
        var hasLeft = false
        for broker in hashes.indices where look.hearings[broker] == nil && last.hearings[broker] != nil {
            if unregistered {
                goodbyes[node][broker] = time
                hasLeft = true
            } else if let old = heard[node][broker].last {
                // An entry that a learned one has replaced leaves no floor. Invariant 32 judges the replacement.
                let replica = cluster.brokers[broker].replica
                if !closed, !expired, cluster.nodes[node].node?.inspectTables({ $0.learned(replica) }) != nil {
                    continue
                }
                // A heartbeat that was read after a pause is older than it seems: an expired one is a timeout old.
                let expiry = time - cluster.brokers[broker].timeout.wholeNanoseconds
                floors[node][broker] = (expired ? min(old.time, expiry) : closed ? time : old.time, time)
            }
        }
        defer { countDepartures(node) }
        guard unregistered, !hasLeft else { return }
        let leaving = cluster.brokers.first { $0.host.ip == world.lastSender }
        if let leaving, leaving.isStopping, look.hearings[leaving.index] == nil { goodbyes[node][leaving.index] = time }
    }

    // MARK: What is really so

    /// When any other node than this one last received a heartbeat of the broker, or any node one for its learned entry.
    func lastHeard(of broker: Int, except node: Int) -> Int64? {
        let firstHand = heard.indices.filter { $0 != node }.map { heard[$0][broker].last?.time }
        return (firstHand + [truth.lastExtended[broker]]).compactMap { $0 }.max()
    }

    /// Whether it may have been gone between the last two looks.
    func mayHaveRestarted(_ broker: SimulatedBroker) -> Bool { time - broker.startedAt <= 2_000_000_000 }

    /// For how long a node's clock stood still since a moment, in nanoseconds.
    func frozen(_ node: Int, since moment: Int64) -> Int64 {
        truth.frozen[node].isEmpty ? 0 : truth.frozenTime(of: cluster.nodes[node].host, since: moment)
    }

    /// Whether any node's clock stood still since a moment: then nodes may know no better for a while.
    func wasAnyFrozen(since moment: Int64) -> Bool {
        cluster.nodes.indices.contains { frozen($0, since: moment) > 0 }
    }
}

extension Counters {
    /// Those that may change a hearing.
    var requestsOfBrokers: Int { registrations + lightHeartbeats + unregistrations }
}
