import Basics
import Testing

@testable import GossipCore

private let modes = [GossipMode.protect, .replicate]
private let master = CoreCluster.identity(1)

private func replica(id: Int64, host: Int) -> ReplicaIdentity {
    ReplicaIdentity(cluster: master.cluster, name: master.name, id: id, address: CoreCluster.identity(host).address)
}

/// Three connected nodes; broker 1 has just registered at those named.
private func start(_ mode: GossipMode, at names: String = "abc", witnesses: Int = 1) -> (
    CoreCluster, CoreNode, CoreNode, CoreNode
) {
    let cluster = CoreCluster(["a", "b", "c"], mode: mode) { $0.witnesses = witnesses }
    cluster.run(.seconds(3))
    for name in names { cluster.register(1, at: cluster[String(name)], counter: 5) }
    return (cluster, cluster["a"], cluster["b"], cluster["c"])
}

@Suite("Gossip: a broker that is kept is served as it is now")
struct GossipReplacementTests {
    @Test(
        "a late entry is replaced within 10 s and not before, and is then refreshed", arguments: modes,
        [master, replica(id: 1, host: 1), replica(id: 0, host: 2)])
    func replaced(mode: GossipMode, new: ReplicaIdentity) {
        let (cluster, a, b, _) = start(mode)
        cluster.run(.seconds(1))
        cluster.register(1, at: b, content: 2, as: new)
        cluster.run(.seconds(36))
        #expect(a.learned.isEmpty)
        cluster.run(.seconds(10))
        #expect(
            a.tables.rows.isEmpty && a.learned[new]?.laterThan == [master] && a.learned[new]?.isAsRegistered == true)
        cluster.register(1, at: b, content: 3, as: new)
        cluster.register(2, at: b)
        cluster.run(.seconds(6))
        #expect(a.learned[new]?.summary.registrationHash == 3 && a.learned.count == (mode == .protect ? 1 : 2))
    }

    @Test(
        "a late entry stays",
        arguments: ["same registration", "lower stateVersion", "one witness", "fresh rival", "observe"])
    func kept(reason: String) {
        let (cluster, a, b, _) = start(
            reason == "observe" ? .observe : .replicate, witnesses: reason == "one witness" ? 2 : 1)
        cluster.run(.seconds(reason == "same registration" ? 2 : 30))
        if reason == "fresh rival" { cluster.register(2, at: a, as: replica(id: 1, host: 2)) }
        cluster.run(.seconds(1))
        cluster.register(
            1, at: b, content: 2, counter: 5, as: replica(id: reason == "fresh rival" ? 1 : 0, host: 1),
            stateVersion: reason == "lower stateVersion" ? -1 : 0)
        cluster.run(.seconds(reason == "fresh rival" ? 30 : 60))
        #expect(a.core.counters.learned == 0 && a.tables.rows[1] != nil)
    }

    /// Node c has the newer registration first-hand, and node a has learned it.
    @Test("an older DataVersion that a peer receives later counts only after the broker's timeout")
    func delayed() {
        let (cluster, a, b, c) = start(.replicate, at: "c")
        for _ in 0..<3 {
            cluster.run(.seconds(30))
            cluster.register(1, at: b, content: 2, counter: 4, timestamp: 0)
        }
        cluster.run(.seconds(25))
        #expect(c.learned.isEmpty && a.learned[master]?.summary.registrationHash == 1)
        cluster.run(.seconds(10))
        cluster.register(1, at: b, content: 2, counter: 4, timestamp: 0)
        cluster.run(.seconds(10))
        #expect([a, c].map { $0.learned[master]?.summary.registrationHash } == [2, 2])
    }

    @Test("a heartbeat while the image is being fetched keeps the first-hand entry")
    func rechecked() {
        let (cluster, a, b, _) = start(.protect, at: "ab")
        cluster.latency = .milliseconds(100)
        cluster.run(.seconds(30))
        cluster.register(1, at: b, content: 2)
        #expect(cluster.run(until: { a.core.learner.pendingRequest(to: a.core.peers[0]) != nil }, limit: .seconds(20)))
        a.tables.rows[1]?.hearing.lastHeard = cluster.clock(a)
        cluster.run(.seconds(10))
        #expect(a.learned.isEmpty)
    }

    @Test("a leased or learned broker changes its id without leaving the routes", arguments: modes)
    func withoutGap(mode: GossipMode) {
        let (cluster, a, b, _) = start(mode, at: "ab")
        for _ in 0..<5 {
            cluster.run(.seconds(30))
            cluster.register(1, at: b)
        }
        for id: Int64 in [1, 0, 2] {
            cluster.run(.seconds(3))
            cluster.register(1, at: b, as: replica(id: id, host: 1))
            #expect(!cluster.run(until: { a.held.count + a.learned.count != 1 }, limit: .seconds(8)))
            #expect(a.learned[replica(id: id, host: 1)] != nil)
        }
        cluster.leave(1, at: b, .connectionClosed)
        #expect(cluster.run(until: { a.learned.isEmpty }, limit: .seconds(3)))
    }

    @Test("two brokers that swap their ids are both served", arguments: modes)
    func swapped(mode: GossipMode) {
        let (cluster, a, b, _) = start(mode, at: "ab")
        for node in [a, b] { cluster.register(2, at: node, as: replica(id: 1, host: 2)) }
        cluster.run(.seconds(30))
        cluster.register(1, at: b, as: replica(id: 1, host: 1))
        cluster.register(2, at: b, as: replica(id: 0, host: 2))
        cluster.run(.seconds(17))
        #expect(Set(a.learned.keys) == [replica(id: 1, host: 1), replica(id: 0, host: 2)])
    }

    @Test("routes do not alternate between peers that differ for good", arguments: [0, 15], [1, 2])
    func steady(lag: Int, host: Int) {
        let (cluster, a, b, c) = start(.replicate, at: "")
        for _ in 0..<6 {
            cluster.register(1, at: b)
            cluster.run(.seconds(lag) + .milliseconds(50))
            cluster.register(1, at: c, content: 2, as: replica(id: 0, host: host))
            cluster.run(.seconds(30 - lag))
        }
        #expect(a.learned.count == 1 && a.core.counters.learned == (lag == 0 ? 1 : 2))
    }

    @Test("a killed broker does not return under its former id", arguments: ["ac", "c"], [true, false])
    func formerID(names: String, isFirstHand: Bool) {
        let (cluster, a, b, c) = start(.replicate, at: names)
        let new = replica(id: 1, host: 1)
        c.core.context.settings.mode = .observe
        cluster.run(.seconds(10))
        cluster.register(1, at: isFirstHand ? a : b, as: new)
        cluster.run(.seconds(35))
        if isFirstHand {
            cluster.leave(1, at: a, .connectionClosed)
        } else {
            #expect(Array(a.learned.keys) == [new])
            cluster.input(a) { $0.learnedDied(new, now: cluster.clock(a)) }
        }
        a.learned = [:]
        cluster.input(a) { $0.learnedRemoved(master, now: cluster.clock(a)) }
        #expect(!cluster.run(until: { !a.learned.isEmpty }, limit: .seconds(60)))
        cluster.register(1, at: b, as: new)
        #expect(cluster.run(until: { a.learned[new] != nil }, limit: .seconds(6)))
    }

    @Test("a killed slave does not return as the master that a peer reports only afterwards", arguments: [true, false])
    func formerMaster(isFirstHand: Bool) {
        let (cluster, a, b, c) = start(.replicate, at: "c")
        let slave = replica(id: 1, host: 1)
        cluster.cut = ["a>c", "c>a", "b>c", "c>b"]
        a.learned = [:]
        cluster.restart(a, incarnation: 9, ready: true)
        cluster.run(.seconds(15))
        cluster.register(1, at: isFirstHand ? a : b, as: slave)
        cluster.register(1, at: c)
        cluster.run(.seconds(10))
        if isFirstHand {
            cluster.leave(1, at: a, .connectionClosed)
        } else {
            #expect(Array(a.learned.keys) == [slave])
            cluster.input(a) { $0.learnedDied(slave, now: cluster.clock(a)) }
            a.learned = [:]
        }
        cluster.cut = []
        #expect(!cluster.run(until: { !a.learned.isEmpty }, limit: .seconds(40)))
        cluster.register(1, at: c)
        #expect(cluster.run(until: { a.learned[master] != nil }, limit: .seconds(6)))
    }

    @Test("a refused copy leaves the former one with its evidence", arguments: modes)
    func refusedUpdate(mode: GossipMode) {
        let (cluster, a, b, c) = start(mode, at: "bc")
        #expect(cluster.run(until: { a.learned[master] != nil }, limit: .seconds(10)))
        a.refusesOffers = true
        for node in [b, c] { cluster.register(1, at: node, content: 2) }
        cluster.run(.seconds(10))
        #expect(a.learned[master]?.summary.registrationHash == 1 && a.core.learned.count == 1)
        for node in [b, c] { cluster.leave(1, at: node, .unregistered) }
        #expect(cluster.run(until: { a.learned.isEmpty }, limit: .seconds(2)))
    }

    @Test("a copy is fetched again, once, when no witness has its marks any more", arguments: modes)
    func changedMarks(mode: GossipMode) {
        let (cluster, a, b, c) = start(mode, at: "bc")
        var copies: [Int] = []
        for (atB, atC) in [(0, 0), (7, 0), (7, 7), (7, 8), (0, 0)] as [(UInt64, UInt64)] {
            (b.tables.marks[1], c.tables.marks[1]) = (atB, atC)
            cluster.run(.seconds(10))
            copies.append(a.core.counters.learned)
        }
        #expect(copies == [1, 1, 2, 2, 3])
    }

    @Test("an edited image stays marked when it is handed on, until it is fetched again")
    func edited() {
        let (cluster, a, b, c) = start(.protect, at: "b")
        cluster.restart(a, incarnation: 10)
        cluster.run(.seconds(4))
        #expect(a.learned[master]?.isAsRegistered == true)
        a.learned[master]?.summary.registrationHash = 99
        cluster.cut = ["b>c", "c>b"]
        cluster.restart(c, incarnation: 11)
        cluster.run(.seconds(4))
        cluster.cut = []
        #expect(c.learned[master]?.isAsRegistered == false && c.learned[master]?.summary.registrationHash == 99)
        for _ in 0..<4 {
            cluster.register(1, at: b, counter: 5)
            cluster.run(.seconds(30))
        }
        #expect(c.learned[master]?.isAsRegistered == true)
        cluster.register(1, at: b, content: 2)
        cluster.run(.seconds(6))
        #expect(c.learned[master]?.summary.registrationHash == 2)
    }
}

@Suite("Gossip: probes and heartbeats of learned brokers")
struct GossipLearnedLivenessTests {
    @Test("a numeric probe target is fetched and handed on", arguments: ["10.1.1.1", "broker.example"])
    func target(host: String) throws {
        let (cluster, a, b, c) = start(.replicate, at: "b")
        let target = ProbeEndpoint(Address(host: host, port: 10911), isSecure: true)
        let expected = target.address.isNumeric ? target : nil
        b.tables.rows[1]?.hearing.probeTarget = target
        cluster.run(.seconds(6))
        #expect(try #require(a.learned[master]).probeTarget == expected)
        b.isDown = true
        cluster.restart(c, incarnation: 10)
        cluster.run(.seconds(4))
        #expect(try #require(c.learned[master]).probeTarget == expected)
    }

    @Test(
        "a frame with an invalid target, or a target in version 1, is rejected",
        arguments: [("a.example", 1, 5), ("a:b", 1, 5), ("fe80::1%eth0", 1, 5), ("10.0.0.1", 0, 5), ("10.0.0.1", 1, 1)]
            as [(String, UInt16, UInt8)])
    func invalidTarget(host: String, port: UInt16, version: UInt8) throws {
        let (cluster, a, _, _) = start(.protect)
        var record = a.core.reconciler.record(ofItem: a.core.inspectedItems.items[0], a.tables, now: cluster.clock(a))
        record?.probeTarget = ProbeEndpoint(Address(host: host, port: port), isSecure: false)
        var output = ByteWriter()
        GossipMessage.item(.init(echo: 1, clock: .zero, entries: [ItemEntry(item: 1, record: record)])).encode(
            into: &output)
        var frame = output.array()
        frame[4] = version
        #expect(throws: GossipFormatError.self) { try GossipMessage.decode(frame) }
    }

    @Test("a node reports its own probe answers from a learned broker", arguments: [false, true])
    func signs(hasAnswered: Bool) {
        let (cluster, a, b, _) = start(.replicate, at: "b")
        cluster.run(.seconds(6))
        a.tables.learnedHearing = b.tables.rows[1]?.hearing
        a.tables.learnedHearing?.lastSign = hasAnswered ? cluster.clock(a) : .never
        cluster.input(b) { $0.consult(about: master, doubt: nil, now: cluster.clock(b)) }
        cluster.run(.seconds(1))
        #expect(b.evidence.count == (hasAnswered ? 1 : 0))
    }

    @Test("only a peer's answer confirms its connection to a learned broker", arguments: [false, true])
    func confirmation(isCut: Bool) {
        let (cluster, a, b, _) = start(.replicate, at: "b")
        cluster.run(.seconds(6))
        b.tables.rows[1]?.hearing.lastSign = cluster.clock(b)
        if isCut { cluster.cut = ["b>a"] }
        let askedAt = cluster.clock(a)
        cluster.input(a) { $0.consult(about: master, doubt: .refused, now: askedAt) }
        cluster.run(.seconds(1))
        let confirmed = a.evidence.contains {
            if case .connectionConfirmed(let time) = $0.evidence { time >= askedAt } else { false }
        }
        #expect(a.evidence.first?.evidence == .connection(isOpen: true) && confirmed == !isCut)
    }

    @Test("light heartbeats keep a learned broker that no peer has, and are handed on", arguments: [false, true])
    func heartbeats(unregisters: Bool) {
        let (cluster, a, b, c) = start(.protect, at: "b")
        cluster.restart(a, incarnation: 10)
        for _ in 0..<6 {
            cluster.run(.seconds(30))
            cluster.input(a) { $0.heartbeatReceived(fromLearned: master, now: cluster.clock(a)) }
            cluster.leave(1, at: b, .expired)
        }
        let end = cluster.clock(a) + .seconds(120)
        cluster.restart(c, incarnation: 11)
        // Of two peers with equal first-hand tables, only the one that connects first hands over.
        cluster.run(.milliseconds(2))
        cluster.input(a) { $0.redial(1, now: cluster.clock(a)) }
        cluster.run(.seconds(4))
        #expect(a.learned[master]?.usableUntil == end && c.learned[master]?.originSource == "a")
        cluster.input(a) {
            $0.stoodStill(for: .seconds(4), now: cluster.clock(a))
            $0.heartbeatReceived(fromLearned: master, now: cluster.clock(a))
        }
        #expect(a.learned[master]?.usableUntil == end, "the heartbeat may have waited during the pause")
        if unregisters { cluster.tell(.saidGoodbye(master), b) }
        cluster.run(.seconds(unregisters ? 1 : 118))
        #expect(a.learned.isEmpty && c.learned.isEmpty)
    }

    @Test(
        "after a pause of its clock, a light heartbeat still yields to a later unregistration",
        arguments: [false, true])
    func heartbeatBeforeAPause(unregisters: Bool) {
        let (cluster, a, b, _) = start(.protect, at: "b")
        cluster.restart(a, incarnation: 10)
        cluster.run(.seconds(10))
        cluster.input(a) { $0.heartbeatReceived(fromLearned: master, now: cluster.clock(a)) }
        cluster.run(.seconds(5))
        cluster.freeze(a, for: .seconds(60))
        cluster.leave(1, at: b, .expired)
        if unregisters { cluster.tell(.saidGoodbye(master), b) }
        cluster.freeze(a, for: .seconds(90))
        cluster.run(.seconds(15))
        #expect(a.learned.isEmpty == unregisters)
    }
}
