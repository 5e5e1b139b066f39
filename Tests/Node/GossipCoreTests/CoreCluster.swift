import Basics
import Testing

@testable import GossipCore

/// Some cores in virtual time, joined by a network that delays, cuts, repeats and reorders frames.
final class CoreCluster {
    static let hash = KeyedHash(low: 1, high: 2)
    var nodes: [CoreNode] = []
    private(set) var now = Instant(nanoseconds: 1_000_000_000_000)
    var latency: Duration = .milliseconds(1)
    /// Pairs of names, "a>b", over which nothing passes.
    var cut: Set<String> = []
    /// The nodes that are reached in place of others, as with outdated DNS.
    var misdirected: [String: String] = [:]
    /// The nodes that can dial but cannot be dialled, as behind a NAT.
    var unreachable: Set<String> = []
    /// Senders and kinds of frames, "a 7", that never arrive.
    var dropped: [String] = []
    /// Names of nodes that speak versions 1 to 6 of the protocol. They are only heard so; they run this code.
    var old: Set<String> = []
    /// Of 1,000 frames so many are lost, repeated, or held back for up to 3 s.
    var lossPerMille = 0
    var repeatPerMille = 0
    var holdPerMille = 0
    private(set) var frames = 0
    private(set) var dials = 0
    private(set) var bytes = 0
    private(set) var framesByKind: [UInt8: Int] = [:]

    private struct Event {
        var at: Instant
        var sequence: Int
        var act: () -> Void
    }
    private var queue: [Event] = []
    private var sequence = 0
    private var nextLink: UInt64 = 0
    private var random: SeededGenerator

    init(
        _ names: [String], mode: GossipMode = .observe, seed: UInt64 = 1, ready: Bool = true,
        _ configure: (inout GossipSettings) -> Void = { _ in }
    ) {
        random = SeededGenerator(seed: seed)
        for (index, name) in names.enumerated() {
            var settings = GossipSettings(node: name, label: "test", mode: mode, hash: Self.hash, salt: 7)
            settings.peers = names.filter { $0 != name }
            configure(&settings)
            // Clocks of different machines have nothing to do with each other.
            nodes.append(
                CoreNode(settings, incarnation: UInt64(index + 1), offset: .seconds(index * 1_000), now: now))
            if ready { nodes[index].core.assume(.ready) }
        }
    }

    subscript(name: String) -> CoreNode { nodes.first { $0.name == name }! }

    func clock(_ node: CoreNode) -> Instant { node.frozenAt ?? now + node.offset }

    /// The node's machine stands still for a while, both of its clocks with it.
    func freeze(_ node: CoreNode, for span: Duration) {
        (node.isDown, node.frozenAt) = (true, clock(node))
        run(span)
        (node.isDown, node.frozenAt) = (false, nil)
        (node.offset, node.wallError) = (node.offset - span, node.wallError - span)
    }

    // MARK: Brokers

    static func identity(_ broker: Int) -> ReplicaIdentity {
        ReplicaIdentity(cluster: "C", name: "broker-\(broker)", id: 0, address: "10.0.0.\(broker):10911")
    }

    /// The broker registers with a node.
    func register(
        _ broker: Int, at node: CoreNode, content: UInt64 = 1, counter: Int64 = 1, timeout: Duration = .seconds(120),
        as identity: ReplicaIdentity? = nil, stateVersion: Int64 = 0, timestamp: Int64 = 1
    ) {
        let summary = RegistrationSummary(
            identity: identity ?? Self.identity(broker), timeoutMillis: timeout.wholeMilliseconds,
            version: RegistrationVersion(stateVersion: stateVersion, timestamp: timestamp, counter: counter),
            registrationHash: content,
            topicCount: 1)
        let at = clock(node)
        let isRepeated = node.tables.rows[UInt32(broker)]?.summary == summary
        node.tables.rows[UInt32(broker)] = HandTables.Row(
            summary: summary,
            hearing: Hearing(
                lastHeard: at, registeredAt: at, isConnected: true, interval: timeout / 4, timeout: timeout))
        if isRepeated { return }
        removeLearned(inPlaceOf: summary.identity, at: node)
        tell(.registered(ReplicaToken(number: UInt32(broker))), node)
    }

    func leave(_ broker: Int, at node: CoreNode, _ cause: FirstHandRemoval) {
        guard let row = node.tables.rows.removeValue(forKey: UInt32(broker)) else { return }
        tell(.removed(ReplicaToken(number: UInt32(broker)), row.summary.identity, cause), node)
    }

    // MARK: Operators

    /// This node's wall clock: the cluster's time, unless it is wrong.
    func wallTime(_ node: CoreNode) -> WallTime {
        WallTime(milliseconds: now.nanoseconds / 1_000_000 + node.wallError.wholeMilliseconds)
    }

    /// Sets a key of namespace "n" at a node, or deletes it.
    func put(_ value: String?, at key: String, _ node: CoreNode) {
        node.tables.keyValues["n/\(key)"] = value
        tell(.wrote(.keyValue(namespace: "n", key: key, value: value)), node)
        tell(.administered, node)
    }

    /// Takes up all but so many bytes of a node's room for key-values, with a value that is too long to be copied. The tables do
    /// not get it, because they would hash it at every write.
    func leaveRoom(for bytes: Int, at node: CoreNode) {
        let value = String(repeating: "v", count: KeyValueRoom.bytes - bytes)
        tell(.wrote(.keyValue(namespace: "", key: "", value: value)), node)
    }

    /// Wipes a broker's write permission at a node.
    func wipe(_ broker: Int, at node: CoreNode) {
        node.tables.wiped[Self.identity(broker).name] = true
        tell(.administered, node)
    }

    /// The node's tables changed, as the shell tells it.
    func tell(_ change: FirstHandChange, _ node: CoreNode) {
        input(node) {
            $0.changed(change, tables: node.tables, now: self.clock(node), wallTime: self.wallTime(node))
        }
    }

    /// The node's process ends and another begins, with what it kept on disk and without registrations.
    func restart(_ node: CoreNode, incarnation: UInt64, ready: Bool = false) {
        for link in node.links.keys.sorted() { close(link, node) }
        if let stamps = node.core.keyValueStamps {
            node.stamps.stamps = stamps
            node.stamps.hasAllValues = true
            node.loseStamps?(&node.stamps)
        }
        node.core = Gossip(node.settings, incarnation: incarnation, seed: incarnation, now: clock(node))
        if ready { node.core.assume(.ready) }
        node.tables.rows = [:]
        node.tables.learned = [:]
        node.tables.wiped = [:]
        restore(node)
    }

    /// Hands the key-values and their stamps in, as at the start.
    func restore(_ node: CoreNode) {
        var values: [String: [String: String]] = [:]
        for (key, value) in node.tables.keyValues { values["n", default: [:]][String(key.dropFirst(2))] = value }
        node.lostStamps = node.core.restoreKeyValues(values, stamps: node.stamps, wallTime: wallTime(node))
        tell(.administered, node)
    }

    // MARK: Time

    func run(_ duration: Duration) {
        let end = now + duration
        while true {
            let wake = nodes.filter { !$0.isDown }.map { $0.core.nextWake + (.zero - $0.offset) }.min() ?? end
            let next = max(now, min(queue.first?.at ?? end, wake, end))
            now = next
            while let event = queue.first, event.at <= now {
                queue.removeFirst()
                event.act()
            }
            for node in nodes where !node.isDown && node.core.nextWake <= clock(node) {
                input(node) {
                    $0.advance(tables: node.tables, now: self.clock(node), wallTime: self.wallTime(node))
                }
            }
            if now >= end { return }
        }
    }

    /// Runs until the condition holds; false when it did not within `limit`.
    func run(until condition: () -> Bool, limit: Duration) -> Bool {
        let end = now + limit
        while !condition() {
            if now >= end { return false }
            run(.milliseconds(50))
        }
        return true
    }

    private func at(_ instant: Instant, _ act: @escaping () -> Void) {
        sequence += 1
        let event = Event(at: instant, sequence: sequence, act: act)
        let place = queue.firstIndex { ($0.at, $0.sequence) > (event.at, event.sequence) } ?? queue.count
        queue.insert(event, at: place)
    }

    // MARK: The network

    func input(_ node: CoreNode, _ body: (inout Gossip) -> Void) {
        body(&node.core)
        let expired = node.learned.filter { $0.value.usableUntil < clock(node) }.keys
        for identity in expired.sorted(by: { $0.label < $1.label }) { removeLearned(identity, at: node) }
        node.core.switchKey(tables: &node.tables, now: clock(node))
        node.decideState(now: clock(node))
        for directive in node.core.takeOutbox() { carryOut(directive, node) }
    }

    private func carryOut(_ directive: GossipDirective, _ node: CoreNode) {
        switch directive {
        case .dial(let contact): dial(contact, node)
        case .send(let link, let frame): send(frame, on: link, node)
        case .close(let link): close(link, node)
        case .evidence(let replica, .heartbeat(let instant)):
            let timeout = node.tables.rows[replica.number]?.hearing.timeout ?? .zero
            node.tables.rows[replica.number]?.hearing.heldUntil = instant.map { $0 + timeout }
        case .evidence(let replica, let evidence): node.evidence.append((Self.identity(replica.index), evidence))
        case .learnedEvidence(let replica, let evidence): node.evidence.append((replica, evidence))
        case .offer(let batch, let images):
            node.images = images
            for replica in batch { offer(replica, at: node) }
        case .lease(let identity, .withdrawn): removeLearned(identity, at: node)
        case .lease(let identity, let state): node.learned[identity]?.state = state
        case .applyKeyValues(let operations):
            node.applied += operations
            for operation in operations {
                node.tables.keyValues["\(operation.namespace)/\(operation.key)"] = operation.value
            }
            tell(.administered, node)
        case .forgotDeletions: break
        case .state(let state): node.states.append(state)
        case .event(let event): node.events.append(event)
        }
    }

    /// Admits or refuses a replica, as the registry does.
    private func offer(_ replica: LearnedReplica, at node: CoreNode) {
        let identity = replica.summary.identity
        let isAdmitted = replica.usableUntil > clock(node) && node.tables.hasPlace(for: replica) && !node.refusesOffers
        node.core.offerJudged(identity, isAdmitted: isAdmitted, now: clock(node))
        guard isAdmitted else { return }
        node.learned[identity] = nil
        removeLearned(inPlaceOf: identity, at: node)
        let holders = node.tables.holders(of: identity)
        node.learned[identity] = replica
        for (number, row) in node.tables.rows where holders.contains(row.summary) {
            leave(Int(number), at: node, .replaced)
        }
    }

    private func removeLearned(inPlaceOf identity: ReplicaIdentity, at node: CoreNode) {
        for holder in node.tables.holders(of: identity) { removeLearned(holder.identity, at: node) }
    }

    func removeLearned(_ identity: ReplicaIdentity, at node: CoreNode) {
        if node.learned.removeValue(forKey: identity) != nil { node.core.learnedRemoved(identity, now: clock(node)) }
    }

    private func passes(_ from: CoreNode, _ to: CoreNode) -> Bool {
        !cut.contains("\(from.name)>\(to.name)") && !from.isDown && !to.isDown
    }

    /// Discovery gives a node the address of another one.
    func discover(_ other: CoreNode, at node: CoreNode) {
        node.discovered.append(other)
        input(node) { $0.addContact(now: self.clock(node)) }
    }

    private func dial(_ contact: Int, _ node: CoreNode) {
        dials += 1
        let listed = node.settings.peers
        let other =
            contact < listed.count
            ? self[misdirected[listed[contact]] ?? listed[contact]] : node.discovered[contact - listed.count]
        let incarnation = node.core.incarnation
        guard passes(node, other), passes(other, node), !unreachable.contains(other.name) else {
            at(now + .seconds(1)) {
                guard node.core.incarnation == incarnation else { return }
                self.input(node) { core in
                    core.dialFailed(contact: contact, problem: "unreachable", now: self.clock(node))
                }
            }
            return
        }
        let (mine, theirs) = (LinkID(nextLink), LinkID(nextLink + 1))
        nextLink += 2
        at(now + latency) {
            node.links[mine] = (other, theirs)
            other.links[theirs] = (node, mine)
            self.input(other) { $0.linkOpened(theirs, contact: nil, now: self.clock(other)) }
            self.input(node) { $0.linkOpened(mine, contact: contact, now: self.clock(node)) }
        }
    }

    /// The frame with the versions that its sender names in a handshake.
    private func aged(_ frame: [UInt8], from node: CoreNode) -> [UInt8] {
        guard old.contains(node.name) else { return frame }
        var output = ByteWriter()
        switch try? GossipMessage.decode(frame) {
        case .hello(var hello):
            hello.protocols = 1...7
            GossipMessage.hello(hello).encode(into: &output)
        case .helloAck(var answer):
            answer.hello.protocols = 1...7
            GossipMessage.helloAck(answer).encode(into: &output)
        default: return frame
        }
        return output.array()
    }

    private func send(_ frame: [UInt8], on link: LinkID, _ node: CoreNode) {
        guard let (other, theirs) = node.links[link] else { return }
        let frame = aged(frame, from: node)
        frames += 1
        bytes += frame.count
        framesByKind[frame[5], default: 0] += 1
        let draw = Int.random(in: 0..<1_000, using: &random)
        if draw < lossPerMille || dropped.contains("\(node.name) \(frame[5])") { return }
        deliver(frame, to: other, on: theirs, from: node)
        if draw < lossPerMille + repeatPerMille { deliver(frame, to: other, on: theirs, from: node) }
    }

    /// Hands a frame to a node after the network's delay, if nothing is cut then.
    func deliver(_ frame: [UInt8], to other: CoreNode, on link: LinkID, from node: CoreNode) {
        var delay = latency
        if Int.random(in: 0..<1_000, using: &random) < holdPerMille {
            delay += .milliseconds(Int.random(in: 0...3_000, using: &random))
        }
        at(now + delay) {
            guard self.passes(node, other), other.links[link] != nil else { return }
            self.input(other) { core in
                frame.withUnsafeBytes {
                    core.received($0, on: link, tables: other.tables, now: self.clock(other))
                }
            }
        }
    }

    /// Hands a message to a node as if it came over the link just now.
    func hand(_ message: GossipMessage, to node: CoreNode, on link: LinkID) {
        var frame = ByteWriter(capacity: 64)
        message.encode(into: &frame)
        input(node) { core in
            core.received(frame.bytes, on: link, tables: node.tables, now: self.clock(node))
        }
    }

    func close(_ link: LinkID, _ node: CoreNode) {
        guard let (other, theirs) = node.links.removeValue(forKey: link) else { return }
        at(now + latency) {
            guard other.links.removeValue(forKey: theirs) != nil else { return }
            self.input(other) {
                $0.linkClosed(theirs, problem: "closed by peer", now: self.clock(other))
            }
        }
    }
}
