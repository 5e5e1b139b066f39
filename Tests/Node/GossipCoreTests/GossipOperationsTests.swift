import Basics
import TestTraits
import Testing

@testable import GossipCore

@Suite("Gossip: operators' writes reach every node")
struct GossipOperationsTests {
    func cluster(
        _ names: [String] = ["a", "b", "c"], seed: UInt64 = 1, _ configure: (inout GossipSettings) -> Void = { _ in }
    ) -> CoreCluster {
        let cluster = CoreCluster(names, mode: .protect, seed: seed) { configure(&$0) }
        cluster.run(.seconds(3))
        return cluster
    }

    private func values(_ cluster: CoreCluster) -> [[String: String]] { cluster.nodes.map(\.tables.keyValues) }

    private func agree(_ cluster: CoreCluster) -> Bool { Set(values(cluster)).count == 1 }

    private func cutOff(_ name: String, _ cluster: CoreCluster) {
        for other in cluster.nodes where other.name != name {
            cluster.cut.formUnion(["\(name)>\(other.name)", "\(other.name)>\(name)"])
        }
    }

    @Test("a put at one node is everywhere at once, and then nothing more is said")
    func put() {
        let cluster = cluster()
        cluster.put("v", at: "k", cluster["b"])
        cluster.run(.milliseconds(100))
        #expect(values(cluster) == Array(repeating: ["n/k": "v"], count: 3))
        #expect(cluster["a"].applied.map(\.node) == ["b"] && cluster["b"].applied.isEmpty)
        let kinds: [GossipMessage.Kind] = [.operations, .operationsRequest]
        let before = kinds.map { cluster.framesByKind[$0.rawValue] }
        cluster.run(.seconds(10))
        #expect(kinds.map { cluster.framesByKind[$0.rawValue] } == before)
    }

    @Test("a put that reached two of three nodes only reaches the third")
    func halfway() {
        let cluster = cluster()
        // mqadmin writes to each node in turn and stops at the first that it cannot reach.
        cluster.put("v", at: "k", cluster["a"])
        cluster.put("v", at: "k", cluster["b"])
        cluster.run(.seconds(2))
        #expect(values(cluster) == Array(repeating: ["n/k": "v"], count: 3))
    }

    @Test("a node that missed the writer hears of it from any node that did not")
    func relayed() {
        let cluster = cluster()
        cluster.cut = ["a>c", "c>a"]
        cluster.put("v", at: "k", cluster["a"])
        cluster.run(.seconds(3))
        #expect(cluster["c"].tables.keyValues == ["n/k": "v"])
    }

    @Test("of a put and a delete the later one counts, whichever side of a cut it was on", arguments: [true, false])
    func partition(deletesLast: Bool) {
        let cluster = cluster()
        cluster.put("v", at: "k", cluster["a"])
        cluster.run(.seconds(1))
        cutOff("c", cluster)
        let (first, last) = deletesLast ? ("a", "c") : ("c", "a")
        cluster.put(deletesLast ? "w" : nil, at: "k", cluster[first])
        cluster.run(.seconds(5))
        cluster.put(deletesLast ? nil : "w", at: "k", cluster[last])
        cluster.run(.seconds(5))
        #expect(!agree(cluster))
        cluster.cut = []
        #expect(cluster.run(until: { agree(cluster) }, limit: .seconds(60)))
        #expect(cluster["b"].tables.keyValues == (deletesLast ? [:] : ["n/k": "w"]))
    }

    /// Whoever waits for the answer wrote it now: a short standstill changes nothing.
    @Test("writes cannot be ordered right after a long pause", arguments: [2, 60])
    func standstill(seconds: Int) {
        let cluster = cluster()
        cluster.run(.seconds(seconds))
        let now = cluster.clock(cluster["c"])
        cluster.input(cluster["c"]) { $0.stoodStill(for: .seconds(seconds + 1), now: now) }
        let canOrder = [0, 4, 6].map { cluster["c"].core.canOrderWrites(at: now + .seconds($0)) }
        #expect(canOrder == [seconds < 10, seconds < 10, true])
    }

    @Test("a node that was down during a delete does not bring the key back")
    func restartedWithDeletedKey() {
        let cluster = cluster()
        let c = cluster["c"]
        cluster.put("v", at: "k", c)
        cluster.run(.seconds(1))
        cutOff("c", cluster)
        cluster.put(nil, at: "k", cluster["a"])
        cluster.run(.seconds(20))
        cluster.restart(c, incarnation: 99, ready: true)
        cluster.cut = []
        cluster.run(.seconds(60))
        #expect(values(cluster) == [[:], [:], [:]])
    }

    @Test("stamps survive: after a restart with them an older write of a peer does not come back")
    func restartedWithStamps() {
        let cluster = cluster(["a", "b"])
        let (a, b) = (cluster["a"], cluster["b"])
        cluster.put("old", at: "k", b)
        cluster.run(.seconds(1))
        cutOff("b", cluster)
        cluster.put("new", at: "k", a)
        cluster.restart(a, incarnation: 99, ready: true)
        cluster.cut = []
        cluster.run(.seconds(60))
        #expect(a.tables.keyValues == ["n/k": "new"] && b.tables.keyValues == ["n/k": "new"])
    }

    /// What one node loses of its stamps while it is down, and whether values are all that it needs.
    @Test(
        "the newest value does not give way to an older one because its stamp is lost: both stay until somebody decides",
        arguments: ["new", nil] as [String?])
    func lostStamp(newest: String?) throws {
        let cluster = cluster()
        let a = cluster["a"]
        cluster.put("old", at: "k", a)
        cluster.put("same", at: "l", a)
        cluster.run(.seconds(1))
        cutOff("a", cluster)
        // The last stamps that are left are those of before.
        let kept = a.core.keyValueStamps
        let earlier = try #require(kept)
        cluster.put(newest, at: "k", a)
        a.loseStamps = {
            $0.stamps = earlier
            $0.isDamaged = true
        }
        cluster.restart(a, incarnation: 99, ready: true)
        #expect(a.lostStamps == ["n/k"])
        cluster.cut = []
        cluster.run(.seconds(60))
        var expected = ["n/l": "same"]
        expected["n/k"] = newest
        let old = ["n/k": "old", "n/l": "same"]
        #expect(values(cluster) == [expected, old, old])
        // Nor after another restart, with files that are whole again.
        a.loseStamps = nil
        cluster.restart(a, incarnation: 100, ready: true)
        cluster.run(.seconds(60))
        #expect(values(cluster) == [expected, old, old])
        let shown = a.core.status(tables: a.tables, now: cluster.clock(a)).divergences
        #expect(shown.contains { $0.isReported && $0.text.contains("value has no timestamp") })
        cluster.put("decided", at: "k", cluster["b"])
        cluster.run(.seconds(5))
        #expect(values(cluster) == Array(repeating: ["n/k": "decided", "n/l": "same"], count: 3))
        #expect(a.core.status(tables: a.tables, now: cluster.clock(a)).divergences.isEmpty)
    }

    @Test("a key that has lost its stamp is decided at its own node, also when the clock there is behind")
    func lostStampIsDecided() {
        let cluster = cluster()
        let a = cluster["a"]
        cluster.put("old", at: "k", cluster["b"])
        cluster.run(.seconds(1))
        a.tables.keyValues["n/k"] = "edited"
        a.wallError = .seconds(-3_600)
        cluster.restart(a, incarnation: 99, ready: true)
        cluster.run(.seconds(10))
        #expect(a.lostStamps == ["n/k"])
        cluster.put("decided", at: "k", a)
        cluster.run(.seconds(5))
        #expect(values(cluster) == Array(repeating: ["n/k": "decided"], count: 3))
    }

    @Test("a later write of a peer that came while an own one was on its way to the disk stands")
    func overtaken() {
        let cluster = cluster(["a", "b"])
        let a = cluster["a"]
        var stamps: [UInt64] = []
        cluster.input(a) { core in
            stamps = core.stamps(
                for: [(namespace: "n", key: "k"), (namespace: "n", key: "k")], wallTime: cluster.wallTime(a))
        }
        #expect(stamps[0] < stamps[1])
        cluster.run(.milliseconds(5))
        cluster.put("later", at: "k", cluster["b"])
        cluster.run(.seconds(1))
        a.tables.keyValues["n/k"] = "own"
        cluster.tell(.wrote(.keyValue(namespace: "n", key: "k", value: "own", stamp: stamps[1])), a)
        cluster.run(.seconds(5))
        #expect(values(cluster) == [["n/k": "later"], ["n/k": "later"]])
    }

    @Test("a value without a stamp stays where it is and is reported, until somebody writes the key")
    func unstamped() {
        let cluster = CoreCluster(["a", "b", "c"], mode: .protect)
        cluster["a"].tables.keyValues = ["n/k": "v", "n/l": "w"]
        cluster["b"].tables.keyValues = ["n/l": "w"]
        for node in cluster.nodes { cluster.restore(node) }
        cluster.run(.seconds(30))
        #expect(values(cluster) == [["n/k": "v", "n/l": "w"], ["n/l": "w"], [:]])
        func named(at node: CoreNode) -> [String] {
            node.core.status(tables: node.tables, now: cluster.clock(node)).divergences
                .filter { $0.isReported && $0.text.contains("has no timestamp") }.map { String($0.text.prefix(9)) }
                .sorted()
        }
        #expect(cluster.nodes.map(named) == [[], ["a has n/k"], ["a has n/k", "a has n/l", "b has n/l"]])
        cluster.put("new", at: "k", cluster["c"])
        cluster.put(nil, at: "l", cluster["c"])
        cluster.run(.seconds(5))
        #expect(values(cluster) == Array(repeating: ["n/k": "new"], count: 3))
        #expect(cluster.nodes.flatMap(named).isEmpty)
    }

    @Test("two different values from before replication change nothing and are reported, until somebody writes the key")
    func contested() throws {
        let cluster = CoreCluster(["a", "b"], mode: .replicate)
        let long = String(repeating: "x", count: 1_000) + "\n"
        cluster["a"].tables.keyValues = ["n/k": "1"]
        cluster["b"].tables.keyValues = ["n/k": long]
        for node in cluster.nodes { cluster.restore(node) }
        cluster.run(.seconds(30))
        #expect(values(cluster) == [["n/k": "1"], ["n/k": long]])
        for node in cluster.nodes {
            let found = node.core.status(tables: node.tables, now: cluster.clock(node)).divergences.filter {
                $0.kind == .keyValue && $0.isReported && $0.text.hasPrefix("n/k is set here and different at ")
                    && !$0.text.contains("xxx")
            }
            let divergence = try #require(found.first, "\(node.name)")
            #expect(found.count == 1 && divergence.text.utf8.count < 300)
        }
        cluster.put("2", at: "k", cluster["b"])
        cluster.run(.seconds(5))
        #expect(values(cluster) == [["n/k": "2"], ["n/k": "2"]])
        for node in cluster.nodes {
            #expect(node.core.status(tables: node.tables, now: cluster.clock(node)).divergences.isEmpty)
        }
    }

    @Test("after more than seven days away deleted keys are shown, and not taken over")
    func quarantine() {
        let cluster = cluster(["a", "b"])
        let (a, b) = (cluster["a"], cluster["b"])
        cluster.put("v", at: "k", b)
        cluster.run(.seconds(2))
        cutOff("b", cluster)
        cluster.put(nil, at: "k", a)
        // Eight days pass at once: nothing happens on the way.
        for node in cluster.nodes { node.wallError = .seconds(8 * 86_400) }
        cluster.run(.seconds(60))
        #expect(a.core.writes.operations.count == 0)
        cluster.put("w", at: "l", b)
        cluster.cut = []
        cluster.run(.seconds(60))
        #expect(a.tables.keyValues == ["n/l": "w"])
        #expect(b.tables.keyValues == ["n/k": "v", "n/l": "w"])
        let shown = a.core.status(tables: a.tables, now: cluster.clock(a)).divergences
        #expect(shown.contains { $0.kind == .keyValue && $0.isReported && $0.text.contains("b has n/k, which") })
        cluster.put(nil, at: "k", b)
        cluster.run(.seconds(5))
        #expect(agree(cluster))
        #expect(a.core.status(tables: a.tables, now: cluster.clock(a)).divergences.isEmpty)
    }

    @Test("a node whose wall clock is an hour ahead is reported, and its writes give way to later ones elsewhere")
    func clockAhead() {
        let cluster = cluster()
        cluster["c"].wallError = .seconds(3_600)
        cluster.put("v", at: "k", cluster["c"])
        cluster.run(.seconds(2))
        #expect(agree(cluster))
        let a = cluster["a"]
        let shown = a.core.status(tables: a.tables, now: cluster.clock(a)).divergences
        #expect(shown.contains { $0.kind == .clock && $0.text.contains("made at c") })
        cluster.put("w", at: "k", a)
        cluster.put("x", at: "l", a)
        cluster.run(.seconds(2))
        #expect(values(cluster) == Array(repeating: ["n/k": "w", "n/l": "x"], count: 3))
        #expect(a.core.writes.clock.last >> 16 == UInt64(cluster.wallTime(a).milliseconds) - 2_000)
    }

    @Test(
        "random writes at random nodes behind random cuts end in agreement", .slow, arguments: 0..<25 as Range<UInt64>)
    func converges(seed: UInt64) {
        let cluster = cluster(["a", "b", "c", "d"], seed: seed)
        var random = SeededGenerator(seed: seed)
        cluster.lossPerMille = 20
        cluster.repeatPerMille = 50
        for _ in 0..<60 {
            let node = cluster.nodes.randomElement(using: &random)!
            switch Int.random(in: 0..<8, using: &random) {
            case 0: cutOff(node.name, cluster)
            case 1: cluster.cut = []
            case 2: cluster.restart(node, incarnation: random.next(), ready: true)
            case 3: cluster.put(nil, at: "k\(Int.random(in: 0..<4, using: &random))", node)
            default:
                cluster.put(
                    "v\(Int.random(in: 0..<9, using: &random))", at: "k\(Int.random(in: 0..<4, using: &random))", node)
            }
            cluster.run(.milliseconds(Int.random(in: 0...3_000, using: &random)))
        }
        cluster.cut = []
        cluster.lossPerMille = 0
        #expect(cluster.run(until: { agree(cluster) }, limit: .seconds(120)), "seed \(seed): \(values(cluster))")
    }

    @Test(
        "permissions are never copied, and key-values from mode protect on",
        arguments: [GossipMode.observe, .protect, .replicate])
    func byMode(mode: GossipMode) {
        let cluster = CoreCluster(["a", "b"], mode: mode)
        for node in cluster.nodes { cluster.register(1, at: node) }
        cluster.run(.seconds(3))
        cluster.put("v", at: "k", cluster["a"])
        cluster.wipe(1, at: cluster["a"])
        cluster.run(.seconds(20))
        #expect(cluster["b"].tables.keyValues == (mode == .observe ? [:] : ["n/k": "v"]))
        #expect(cluster["b"].tables.wiped.isEmpty)
        #expect(cluster.nodes.allSatisfy { ($0.core.keyValueStamps == nil) == (mode == .observe) })
        let kinds = cluster["b"].core.status(tables: cluster["b"].tables, now: cluster.clock(cluster["b"]))
            .divergences.map(\.kind)
        #expect(kinds == (mode == .observe ? [.permission, .keyValue] : [.permission]))
    }

    @Test("a node in mode protect takes nothing from one in mode observe, and gives it nothing")
    func mixed() {
        let cluster = CoreCluster(["a", "b"], mode: .protect) { if $0.node == "b" { $0.mode = .observe } }
        cluster.run(.seconds(3))
        cluster.put("v", at: "k", cluster["a"])
        cluster.put("w", at: "l", cluster["b"])
        cluster.run(.seconds(20))
        #expect(values(cluster) == [["n/k": "v"], ["n/l": "w"]])
    }

    @Test("a peer's permissions are not applied, and do not keep its later key-values away")
    func permissionsOfAPeer() throws {
        let cluster = cluster(["a", "b"])
        let a = cluster["a"]
        let link = try #require(a.core.peers[0].link)
        cluster.dropped = ["a \(GossipMessage.Kind.operationsRequest.rawValue)"]
        let wipe = PermissionOperation(brokerName: "broker-1", grants: false, hlc: 1, node: "b", registrationHash: 1)
        let put = KVOperation(namespace: "n", key: "k", value: "v", hlc: 2, node: "b")
        cluster.hand(.hint(.init()), to: a, on: link)
        cluster.hand(.operations(.init(nextCursor: 1, keyValues: [], permissions: [wipe])), to: a, on: link)
        cluster.hand(.operations(.init(nextCursor: 2, keyValues: [put], permissions: [])), to: a, on: link)
        #expect(a.tables.keyValues == ["n/k": "v"] && a.tables.wiped.isEmpty)
    }
}
