import Basics
import Testing

@testable import GossipCore

@Suite("Gossip: a broker that is silent for everybody is put aside")
struct GossipSilenceTests {
    private static let names = ["a", "b", "c", "d", "e", "f", "g"]

    static func machines(
        _ count: Int, brokers: Int = 1, mode: GossipMode = .protect, seed: UInt64 = 1,
        _ configure: (inout GossipSettings) -> Void = { _ in }
    ) -> BrokerMachines {
        BrokerMachines(
            CoreCluster(Array(names.prefix(count)), mode: mode, seed: seed, configure), count: brokers, seed: seed)
    }

    @Test("a peer that compares, and leaves questions about signs of life unanswered, is not waited for")
    func mutePeer() {
        let machines = Self.machines(3)
        machines.cluster.dropped = ["c \(GossipMessage.Kind.signs.rawValue)"]
        machines.run(.seconds(40))
        machines.powerOff(1)
        machines.run(.seconds(40))
        #expect(machines.isAside(1, at: "a") && machines.isAside(1, at: "b"))
    }

    @Test("power loss: gone everywhere within 36 s, at whatever moment", arguments: [3, 5, 7], 1...3)
    func powerLoss(nodes: Int, seed: Int) throws {
        let machines = Self.machines(nodes, brokers: 5, seed: UInt64(seed))
        machines.run(.seconds(40) + .milliseconds(seed * 4_321))
        machines.powerOff(1)
        machines.run(.seconds(60))
        for node in machines.cluster.nodes {
            let after = try #require(machines.removal(of: 1, at: node.name))
            #expect(after >= .seconds(32) && after <= .seconds(36), "\(node.name): \(after)")
            #expect(node.core.counters.putAside == 1 && node.core.counters.falseRemovals == 0)
        }
        #expect(machines.spells.count == nodes)
        #expect(machines.spells.last?.evidence == "its machine has not answered for 34 s: \(nodes) of \(nodes) nodes")
    }

    /// How a node stands to the broker that is silent for the first node.
    enum Witness: Character, CaseIterable {
        /// It has heard nothing either.
        case silent = "s"
        /// It hears it.
        case hears = "h"
        /// No link to it.
        case unreachable = "u"
        /// It started a moment ago.
        case warming = "w"
        /// The broker never came to it.
        case strange = "n"
        /// It stood still until a moment ago.
        case paused = "p"
        /// It speaks version 2, and heard nothing for as long.
        case old = "o"
        /// It speaks version 2, and hears the heartbeats.
        case oldHears = "O"
    }

    /// By nodes: the first one has heard nothing for 34 s; what the others say, and whether that is enough.
    private static let table: [(String, Bool)] = [
        // Alone, nobody decides.
        ("s", false), ("ss", true), ("su", false), ("sw", false), ("sn", false), ("sp", false), ("so", false),
        ("sh", false),
        // Two of three.
        ("sss", true), ("ssu", true), ("ssw", true), ("ssn", true), ("ssp", true), ("sso", true),
        ("suu", false), ("suw", false), ("snn", false), ("spo", false), ("swn", false),
        // Who hears it has the last word, whoever else does not, and whatever version it speaks.
        ("ssh", false), ("ssO", false), ("shh", false), ("suh", false),
        // Half is no majority.
        ("ssuu", false), ("sssu", true), ("sssh", false),
        ("ssuuu", false), ("sssuu", true), ("sssnw", true), ("ssnwp", false), ("ssssh", false), ("ssssO", false),
        ("ssssuuu", true), ("sssuuuu", false), ("ssssooo", true), ("sssoooo", false),
    ]

    @Test("whose word counts", arguments: table)
    func quorum(_ witnesses: String, isPutAside: Bool) {
        let all = witnesses.map { Witness(rawValue: $0)! }
        let machines = Self.machines(all.count)
        let cluster = machines.cluster
        for (node, witness) in zip(cluster.nodes, all) where witness == .old || witness == .oldHears {
            cluster.withoutSigns.insert(node.name)
        }
        for (node, witness) in zip(cluster.nodes, all) where witness == .strange {
            cluster.leave(1, at: node, .expired)
            machines.cut.insert("\(node.name) 1")
        }
        machines.run(.seconds(40))
        for (node, witness) in zip(cluster.nodes, all) where witness != .hears && witness != .oldHears {
            machines.cut.insert("\(node.name) 1")
        }
        machines.run(.seconds(30))
        for (node, witness) in zip(cluster.nodes, all) {
            switch witness {
            case .unreachable:
                for other in cluster.nodes where other !== node {
                    cluster.cut.formUnion(["\(node.name)>\(other.name)", "\(other.name)>\(node.name)"])
                }
            case .warming: cluster.restart(node, incarnation: 99)
            case .paused:
                cluster.input(node) { $0.stoodStill(for: .seconds(20), now: cluster.clock(node)) }
            default: break
            }
        }
        machines.run(.seconds(20))
        #expect(machines.isAside(1, at: "a") == isPutAside, "\(machines.spells)")
    }

    @Test("a cut of 30 s to all nodes: nothing happens", arguments: 1...10)
    func shortCut(seed: Int) {
        let machines = Self.machines(3, brokers: 2, seed: UInt64(seed))
        machines.run(.seconds(35) + .milliseconds(seed * 1_733))
        machines.cut = ["a 1", "b 1", "c 1"]
        machines.run(.seconds(30))
        machines.cut = []
        machines.run(.seconds(60))
        #expect(machines.spells.isEmpty)
    }

    @Test("a longer one: back within 3 s of its end, at every node, also where the cut goes on")
    func longCut() throws {
        let machines = Self.machines(3, brokers: 2)
        machines.run(.seconds(40))
        machines.cut = ["a 1", "b 1", "c 1"]
        machines.run(.seconds(50))
        #expect(machines.spells.count == 3)
        let end = machines.cluster.now
        machines.cut = ["a 1"]
        machines.run(.seconds(40))
        #expect(machines.spells.count == 3)
        for spell in machines.spells {
            let until = try #require(spell.until)
            #expect(until - end <= .seconds(3), "\(spell)")
        }
        #expect(machines.spells.first { $0.node == "a" }?.cause == "b hears its machine")
        for node in machines.cluster.nodes {
            let counters = node.core.counters
            #expect(counters.putAside == 1 && counters.broughtBack == 1 && counters.falseRemovals == 1)
        }
    }

    /// Its connection to one node closed, and a peer's word holds it there.
    @Test("gone as soon where only peers had a connection to it")
    func heldElsewhere() throws {
        let machines = Self.machines(3, brokers: 3)
        machines.run(.seconds(40))
        let (cluster, c) = (machines.cluster, machines.cluster["c"])
        machines.cut = ["c 1"]
        c.tables.rows[1]?.hearing.signs = nil
        cluster.disconnect(1, at: c)
        machines.run(.seconds(35))
        #expect(c.held[1] != nil)
        machines.powerOff(1)
        machines.run(.seconds(40))
        for name in ["a", "b", "c"] {
            let after = try #require(machines.removal(of: 1, at: name))
            #expect(after <= .seconds(36), "\(name)")
        }
    }

    @Test(
        "mode replicate: where it was served by hearsay it goes as soon, and comes back with the first node that hears it"
    )
    func learned() throws {
        let machines = Self.machines(3, brokers: 3, mode: .replicate)
        let (cluster, c) = (machines.cluster, machines.cluster["c"])
        machines.cut = ["c 1"]
        cluster.leave(1, at: c, .connectionClosed)
        machines.run(.seconds(100))
        #expect(c.learned.count == 1)
        machines.powerOff(1)
        machines.run(.seconds(30))
        #expect(c.learned.count == 1)
        machines.run(.seconds(7))
        #expect(c.learned.isEmpty && machines.spells.count == 2)
        machines.run(.seconds(20))
        #expect(c.learned.isEmpty)
        machines[1].isPowered = true
        machines.run(.seconds(8))
        #expect(c.learned.count == 1 && !machines.spells.contains { $0.until == nil })
    }

    @Test("mode observe tells it once, and does nothing")
    func observe() {
        let machines = Self.machines(3, mode: .observe)
        machines.run(.seconds(40))
        machines.powerOff(1)
        machines.run(.seconds(70))
        #expect(machines.spells.isEmpty)
        for node in machines.cluster.nodes {
            let told = node.events.filter { $0.kind == .absent }
            #expect(told.count == 1 && told[0].level == .warning && told[0].replica == CoreCluster.identity(1))
            #expect(told.first?.text.contains("its machine has not answered for 34 s: 3 of 3 nodes") ?? false)
        }
    }

    @Test("nothing is asked while all is well")
    func rest() {
        let machines = Self.machines(3, brokers: 5)
        machines.run(.seconds(200))
        #expect(machines.cluster.framesByKind[GossipMessage.Kind.signsRequest.rawValue] == nil)
        #expect(machines.questions.isEmpty && machines.spells.isEmpty)
    }

    @Test("a node that stood still takes nobody for dead whom it did not hear meanwhile")
    func ownStandstill() {
        let machines = Self.machines(3, brokers: 3)
        machines.run(.seconds(40))
        // For a, all are silent; for the others only broker 1, which is cut off for 25 s.
        machines.paused = ["a"]
        machines.cluster["a"].isDown = true
        machines.run(.seconds(40))
        machines.cut = ["a 1", "b 1", "c 1"]
        machines.run(.seconds(12))
        let a = machines.cluster["a"]
        machines.paused = []
        a.isDown = false
        machines.cluster.input(a) { $0.stoodStill(for: .seconds(52), now: machines.cluster.clock(a)) }
        machines.run(.seconds(13))
        machines.cut = []
        machines.run(.seconds(60))
        #expect(machines.spells.isEmpty)
    }

    /// Cuts, restarts, pauses and dead machines at random. Whoever is put aside was heard by nobody who could say so.
    @Test("no broker is put aside that a node hears which answers", arguments: 1...12)
    func model(seed: Int) {
        var random = SeededGenerator(seed: UInt64(seed))
        let count = [3, 3, 4, 5][seed % 4]
        let machines = Self.machines(count, brokers: 8, seed: UInt64(seed)) { $0.massShare = 100 }
        let cluster = machines.cluster
        machines.run(.seconds(40))
        /// Since when each pair of nodes has been joined for certain.
        var joined: [String: Instant] = [:]
        var life: UInt64 = 100
        for _ in 0..<40 {
            let node = cluster.nodes.randomElement(using: &random)!
            let other = cluster.nodes.randomElement(using: &random)!
            let broker = Int.random(in: 1...8, using: &random)
            switch Int.random(in: 0..<12, using: &random) {
            case 0...3: machines.cut.insert("\(node.name) \(broker)")
            case 4: for node in cluster.nodes { machines.cut.insert("\(node.name) \(broker)") }
            case 5...6: machines.cut = machines.cut.filter { _ in Bool.random(using: &random) }
            case 7: cluster.cut.formUnion(["\(node.name)>\(other.name)", "\(other.name)>\(node.name)"])
            case 8: cluster.cut = []
            case 9:
                life += 1
                cluster.restart(node, incarnation: life)
                for pair in joined.keys where pair.contains(node.name) { joined[pair] = nil }
            case 10:
                cluster.input(node) { $0.stoodStill(for: .seconds(5), now: cluster.clock(node)) }
            default: if machines[broker].isPowered, random.next().isMultiple(of: 3) { machines.powerOff(broker) }
            }
            for _ in 0..<Int.random(in: 1...120, using: &random) {
                let known = machines.spells.count
                machines.run(BrokerMachines.step)
                for a in cluster.nodes {
                    for b in cluster.nodes where a !== b {
                        let isJoined =
                            !cluster.cut.contains("\(a.name)>\(b.name)")
                            && a.core.peers.contains { $0.name == b.name && $0.isWitness }
                        joined["\(a.name)\(b.name)"] = isJoined ? joined["\(a.name)\(b.name)"] ?? cluster.now : nil
                    }
                }
                for spell in machines.spells[known...] {
                    for other in cluster.nodes {
                        let since = other.name == spell.node ? Instant.zero : joined[spell.node + other.name]
                        guard let since, cluster.now - since > .seconds(5),
                            other.tables.rows[UInt32(spell.broker)] != nil
                        else { continue }
                        let heard = machines.heard["\(other.name) \(spell.broker)"] ?? .zero
                        #expect(
                            spell.from - heard > .milliseconds(33_500), "seed \(seed): \(spell), heard by \(other.name)"
                        )
                    }
                }
            }
        }
        // All is well again: then the next one that dies is gone everywhere in time.
        machines.cut = []
        cluster.cut = []
        machines.run(.seconds(100))
        guard let broker = (1...8).first(where: { machines[$0].isPowered }) else { return }
        machines.powerOff(broker)
        machines.run(.seconds(36))
        #expect(cluster.nodes.allSatisfy { machines.isAside(broker, at: $0.name) }, "seed \(seed)")
    }
}

@Suite("Quorum: a majority of the nodes, and nobody against it")
struct QuorumTests {
    /// All words of up to five nodes: silent, hearing, or without a say.
    @Test("by definition", arguments: 1...5)
    func all(nodes: Int) {
        let now = Instant(nanoseconds: 100)
        let kinds = [
            Word(heardUntil: .zero, silentFrom: now), Word(heardUntil: now + .seconds(1)), Word(heardUntil: .zero),
        ]
        for number in 0..<Int(3 ** nodes) {
            var (rest, words, silent, hears) = (number, [Word](), 0, false)
            for _ in 0..<nodes {
                words.append(kinds[rest % 3])
                if rest % 3 == 0 { silent += 1 }
                if rest % 3 == 1 { hears = true }
                rest /= 3
            }
            let isGone = Quorum.goneAt(words, of: nodes).map { $0 <= now } ?? false
            #expect(isGone == (!hears && silent >= 2 && silent * 2 > nodes), "\(words)")
        }
    }

    @Test("a silence that a peer reports is never longer than the true one", arguments: 1...200 as ClosedRange<UInt64>)
    func silence(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        let end: Int64 = 300_000_000_000
        let peer = DriftingClock(generator: &random, end: end)
        let own = DriftingClock(generator: &random, end: end)
        let from = Int64.random(in: 0...end / 2, using: &random)
        let answered = Int64.random(in: from...end, using: &random)
        let reported = SilenceBound.reported(since: peer.reading(at: from), now: peer.reading(at: answered))
        let least = try #require(SilenceBound(reported: reported)).least
        #expect(least <= own.reading(at: answered) - own.reading(at: from))
        #expect(least.wholeNanoseconds >= (answered - from) / 1_000 * 997 - 2_000_000)
    }
}

private func ** (base: Int, power: Int) -> Int { (0..<power).reduce(1) { result, _ in result * base } }
infix operator ** : MultiplicationPrecedence
