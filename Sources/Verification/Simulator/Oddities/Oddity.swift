// What most clusters never meet, and so only a few drawn worlds have (`Trait.isOdd`): strangers at the gossip port, nodes that are
// started wrongly, hands on their files, brokers by the thousand. The first three have a file each, with what must hold then.

import Basics
import GossipCore

/// Something odd that befalls one node.
package enum Oddity: Hashable, Sendable {
    /// Somebody comes to its gossip port who does not belong there.
    case visit(Visit)
    /// It runs with a wrong configuration, for so many nanoseconds.
    case mistake(Mistake, for: Int64)
    /// It is killed, and finds other files when it starts.
    case tampering(Tampering)
    /// Its wall clock goes on by more than deletions are remembered for, and so do those of all other nodes.
    case week
}

/// Draws them.
struct Oddities {
    private let options: ClusterOptions
    private let end: Int64
    private var random: SeededGenerator
    private var faults: [(time: Int64, fault: Fault)] = []

    /// In no order.
    static func drawn(_ options: ClusterOptions, until end: Int64) -> [(time: Int64, fault: Fault)] {
        var oddities = Oddities(options: options, end: end, random: SeededGenerator(seed: options.seed ^ 0x4F44_4453))
        if options.traits.contains(.crowds) { oddities.drawCrowd() }
        if options.traits.contains(.tampering) { oddities.drawTampering() }
        if options.traits.contains(.strangers), options.mode != .off {
            for _ in 0..<8 { oddities.add { .visit($0.pick(Visit.allCases)) } }
        }
        if options.traits.contains(.mistakes), options.mode != .off {
            // Of two nodes of one name alone, neither has a peer.
            let mistakes = Mistake.allCases.filter { $0 != .name || options.nodes > 2 }
            oddities.add { .mistake($0.pick(mistakes), for: Int64($0.below(300_000_000_000))) }
        }
        return oddities.faults.filter { $0.time < end }
    }

    private mutating func moment() -> Int64 { Int64(random.below(Int(end))) }

    private mutating func add(_ oddity: (inout SeededGenerator) -> Oddity) {
        faults.append((moment(), .oddity(oddity(&random), node: random.below(options.nodes))))
    }

    /// Enough for sketches to be worth while, seldom more than one exchange asks about or one frame lists. A node restarts meanwhile.
    private mutating func drawCrowd() {
        let count = random.below(24) > 0 ? random.pick([60, 60, 150, 150, 400]) : random.below(6) > 0 ? 1_100 : 4_400
        let (start, stay) = (moment(), Int64(10_000_000_000 + random.below(90_000_000_000)))
        faults.append((start, .nomad(0, .bring(crowd: count, apart: random.pick([0, 6, 30, count])))))
        faults.append((start + stay / 2, .restart(node: random.below(options.nodes), after: 1_000_000_000)))
        if random.below(2) == 0 { faults.append((start + stay, .nomad(0, .leave(saysGoodbye: random.below(2) == 0)))) }
        faults.append((start + stay, .nomad(0, .bring(crowd: 0, apart: 0))))
    }

    private mutating func drawTampering() {
        for number in 0..<10 {
            let (time, node) = (moment(), random.below(options.nodes))
            let key = "\(Tampering.namespace)/\(random.below(Tampering.keys - 1))"
            let write = random.below(3) == 0 ? OperatorCommand.deleteKeyValue(key) : .putKeyValue(key, "put-\(number)")
            let tampering =
                random.below(2) == 0 ? .edit(key: random.below(Tampering.keys)) : random.pick(Tampering.others)
            // Half of them when a write has just come: it may be in the journal only.
            faults.append((time, .command(write, nodes: 1 << node)))
            faults.append(
                (
                    random.below(2) == 0 ? time + Int64(random.below(40_000_000)) : moment(),
                    .oddity(.tampering(tampering), node: node)
                ))
        }
        if random.below(3) == 0 { add { _ in .week } }
        // More than one frame of writes holds.
        if random.below(10) == 0 { add { _ in .tampering(.add(keys: 1_100)) } }
    }
}
