import Basics
import TestTraits
import Testing

@testable import GossipCore

@Suite("Operations: last writer wins, whatever the order")
struct OperationLogTests {
    private static let wall = WallTime(milliseconds: 2_000_000_000_000)
    private static let now = HybridClock.reading(wall)

    private func put(_ value: String?, _ stamp: UInt64, _ node: String = "a", key: String = "k") -> KVOperation {
        KVOperation(namespace: "n", key: key, value: value, hlc: stamp, node: node)
    }

    /// A few writes of a few keys, with stamps that collide and values from before replication.
    private func operations(_ random: inout SeededGenerator) -> [KVOperation] {
        (0..<Int.random(in: 1...12, using: &random)).map { _ in
            let stamp = UInt64.random(in: 0...4, using: &random)
            let isDeletion = stamp > 0 && Int.random(in: 0..<3, using: &random) == 0
            // Of one stamp and node there are two values as well: a forged one, or a wall clock put back.
            return put(
                isDeletion ? nil : ["x", "y", "z"].randomElement(using: &random)!,
                stamp == 0 ? 0 : Self.now + stamp, ["a", "b", "c"].randomElement(using: &random)!,
                key: ["k", "l"].randomElement(using: &random)!)
        }
    }

    private func registers(_ operations: some Sequence<KVOperation>) -> [OperationLog.Key: KeyValueRegister] {
        var log = OperationLog()
        for operation in operations { _ = log.join(operation, at: Self.wall) }
        return Dictionary(uniqueKeysWithValues: log.sortedKeys.map { ($0, log[$0]!) })
    }

    @Test("registers are the same for every order and any repetition", arguments: 0..<400 as Range<UInt64>)
    func permuted(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let operations = operations(&random)
        let expected = registers(operations)
        for _ in 0..<6 {
            var replay = operations.shuffled(using: &random)
            for _ in 0..<Int.random(in: 0...5, using: &random) {
                replay.insert(
                    operations.randomElement(using: &random)!, at: Int.random(in: 0...replay.count, using: &random))
            }
            #expect(registers(replay) == expected, "seed \(seed): \(replay)")
        }
    }

    @Test("join is commutative, associative and idempotent", arguments: 0..<400 as Range<UInt64>)
    func lattice(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let all = (0..<3).map { _ in
            operations(&random).map { KeyValueRegister($0) }.reduce(KeyValueRegister(put("x", 0))) { joined($0, $1) }
        }
        let (a, b, c) = (all[0], all[1], all[2])
        #expect(joined(a, b) == joined(b, a))
        #expect(joined(joined(a, b), c) == joined(a, joined(b, c)))
        #expect(joined(a, a) == a)
        #expect(joined(joined(a, b), b) == joined(a, b))
    }

    private func joined(_ left: KeyValueRegister, _ right: KeyValueRegister) -> KeyValueRegister {
        var left = left
        left.join(right)
        return left
    }

    @Test(
        "what one log tells makes another one equal, by any number of frames", .slow, arguments: 0..<60 as Range<UInt64>
    )
    func told(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var (from, to) = (OperationLog(), OperationLog())
        for operation in operations(&random) { _ = to.join(operation, at: Self.wall) }
        for number in 0..<200 {
            let value = String(repeating: "v", count: Int.random(in: 0...3_000, using: &random))
            _ = from.join(put(value, Self.now + UInt64(number), key: "k\(number % 80)"), at: Self.wall)
        }
        for operation in operations(&random) { _ = from.join(operation, at: Self.wall) }
        var (cursor, frames) = (UInt64(0), 0)
        while true {
            let part = from.operations(after: cursor)
            if part.keyValues.isEmpty { break }
            #expect(frame(.operations(part)).count <= WireLimits.frameBytes)
            for operation in part.keyValues { _ = to.join(operation, at: Self.wall) }
            cursor = part.nextCursor
            frames += 1
        }
        for key in from.sortedKeys {
            #expect(joined(to[key]!, from[key]!) == to[key], "seed \(seed): \(key)")
        }
        #expect(from.operations(after: cursor).keyValues.isEmpty)
        _ = from.join(put("new", Self.now + 1_000, key: "k1"), at: Self.wall)
        #expect(from.operations(after: cursor).keyValues.count == 1)
    }

    @Test("a peer's value without a stamp changes nothing, unless it is copied to a node without a store")
    func contested() {
        var log = OperationLog()
        let key = OperationLog.Key(namespace: "n", key: "k")
        #expect(log.join(put("x", 0, "a"), at: Self.wall) == .contested && log.count == 0)
        let copies = [log.copy(put("x", 0, "a")), log.copy(put("y", 0, "b"))]
        #expect(copies == [true, false])
        #expect(log.join(put("x", 0, "b"), at: Self.wall) == .known)
        #expect(log.join(put("y", 0, "c"), at: Self.wall) == .contested)
        #expect(log.operations(after: 0).keyValues == [put("x", 0, "a")])
        #expect(log.join(put("z", 1), at: Self.wall) == .adopted)
        #expect(log.join(put("y", 0, "c"), at: Self.wall) == .known && log[key]?.value == "z")
    }

    @Test("deletions are kept for seven days; what is older than a forgotten one is quarantined")
    func tombstones() {
        var log = OperationLog()
        #expect(log.join(put("x", Self.now), at: Self.wall) == .adopted)
        #expect(log.join(put(nil, Self.now + 5), at: Self.wall) == .adopted)
        let day: Int64 = 86_400_000
        #expect(log.forgetOldDeletions(at: WallTime(milliseconds: Self.wall.milliseconds + 7 * day)) == nil)
        #expect(log.join(put("x", Self.now + 1), at: Self.wall) == .known)
        let later = WallTime(milliseconds: Self.wall.milliseconds + 7 * day + 1)
        #expect(log.forgetOldDeletions(at: later) == Self.now + 5)
        #expect(log.count == 0 && log.room == KeyValueRoom() && log.deletions == (0, 0))
        // A node that was away for eight days comes back with what was deleted meanwhile, and with a newer key.
        #expect(log.join(put("x", Self.now + 1), at: later) == .quarantined)
        #expect(log.join(put("x", 0), at: later) == .contested)
        #expect(log.join(put(nil, Self.now + 1), at: later) == .known)
        #expect(log.join(put("y", Self.now + 6, key: "other"), at: later) == .adopted)
        #expect(log.sortedKeys.map(\.key) == ["other"])
    }

    @Test(
        "the deletions of four full stores are remembered; then the older half is forgotten, and older writes are quarantined",
        .slow, arguments: [(nameBytes: 8, fitting: 4 * 65_536), (nameBytes: 1_024, fitting: 4 * 8_192)])
    func tooManyTombstones(nameBytes: Int, fitting: Int) {
        var log = OperationLog()
        // The namespace and the node have one byte each.
        func key(_ number: Int) -> String {
            "\(1_000_000 + number)" + String(repeating: "k", count: max(0, nameBytes - 9))
        }
        func delete(_ number: Int) -> OperationLog.Outcome {
            log.join(put(nil, Self.now + UInt64(number), key: key(number)), at: Self.wall)
        }
        #expect((0..<fitting).allSatisfy { delete($0) == .adopted })
        #expect(log.deletions.count == fitting && log.forgotten == 0)
        #expect(delete(fitting) == .adopted)
        #expect(log.deletions.count == fitting / 2 && log.count == fitting / 2)
        #expect(log.forgetOldDeletions(at: Self.wall) == Self.now + UInt64(fitting / 2))
        #expect(log.join(put("x", Self.now - 1, key: key(0)), at: Self.wall) == .quarantined)
        #expect(delete(0) == .known, "a forgotten deletion does not go round the nodes again")
    }

    @Test("a deletion expires after its own seven days, also if an older one arrived after it")
    func expiryOfSeveral() {
        var log = OperationLog()
        let stamps = [2_000, 1_000, 3_000].map { Self.now + UInt64($0) << 16 }
        for stamp in stamps { _ = log.join(put(nil, stamp, key: "k\(stamp)"), at: Self.wall) }
        let forgotten = ([1_000, 1_001, 2_000, 2_001, 3_001] as [Int64]).map {
            log.forgetOldDeletions(at: WallTime(milliseconds: Self.wall.milliseconds + 7 * 86_400_000 + $0))
        }
        #expect(forgotten == [nil, stamps[1], nil, stamps[0], stamps[2]] && log.count == 0)
    }

    @Test("a full log takes no new key of a peer, but every other write, and what is in the tables already")
    func fullOfKeys() {
        var log = OperationLog()
        func join(_ value: String?, _ key: String, in namespace: String = "n") -> OperationLog.Outcome {
            let stamp = Self.now + log.lastSequence
            return log.join(
                KVOperation(namespace: namespace, key: key, value: value, hlc: stamp, node: "b"), at: Self.wall)
        }
        #expect(join(nil, "never") == .adopted && join("1", "broker-a", in: DrainMark.namespace) == .adopted)
        #expect((0..<65_536).allSatisfy { join("v", "k\($0)") == .adopted })
        #expect([join("v", "new"), join("v", "never")] == [.noRoom(.keys), .noRoom(.keys)])
        #expect([join("longer", "k0"), join(nil, "unknown")] == [.adopted, .adopted])
        #expect(join("1", "broker-b", in: DrainMark.namespace) == .adopted)
        log.record(put("v", Self.now, key: "own"))
        #expect([join(nil, "k0"), join("v", "new")] == [.adopted, .noRoom(.keys)])
        #expect([join(nil, "k1"), join("v", "new")] == [.adopted, .adopted])
    }

    @Test("a key that is written in two Unicode forms leaves nothing counted")
    func equivalentKeys() {
        var log = OperationLog()
        log.record(put("x", Self.now, key: "\u{E9}"))
        log.record(put(nil, Self.now + 1, key: "e\u{301}"))
        #expect(log.room == KeyValueRoom() && log.deletions == (1, 5))
    }

    @Test("a write that no node can have made is refused")
    func impossibleWrites() {
        var log = OperationLog()
        for stamp in [HybridClock.highest, .max] {
            #expect(log.join(put("x", stamp, key: "k0"), at: Self.wall) == .refused)
        }
        #expect(log.join(put(nil, 0, key: "k0"), at: Self.wall) == .refused)
    }

    private func restored(
        _ log: inout OperationLog, _ values: [String: String], _ stamps: KeyValueStamps,
        _ change: (inout KeptStamps) -> Void
    ) -> [String] {
        var kept = KeptStamps()
        (kept.stamps, kept.hasAllValues) = (stamps, true)
        change(&kept)
        return log.restore(["n": values], node: "a", stamps: kept, at: Self.wall).lost.map(\.key)
    }

    @Test("stamps survive in their file; a value that is another one now has none")
    func stampFile() throws {
        var log = OperationLog()
        let operations = [
            put("x", Self.now + 1), put("y", Self.now + 2, "b", key: "l"), put(nil, Self.now + 3, key: "m"),
            put("old", 0, key: "o"),
        ]
        for operation in operations { log.record(operation) }
        log.restore(forgotten: 77)
        let stamps = try KeyValueStamps(decoding: log.stamps.encoded())
        #expect(stamps == log.stamps)
        var again = OperationLog()
        #expect(restored(&again, ["k": "x", "l": "edited", "o": "old"], stamps) { _ in } == ["l"])
        func register(_ key: String) -> KeyValueRegister? { again[OperationLog.Key(namespace: "n", key: key)] }
        #expect(register("k") == KeyValueRegister(operations[0]))
        #expect(register("l") == KeyValueRegister(put("edited", 0, key: "l")))
        #expect(register("m") == KeyValueRegister(operations[2]))
        #expect(register("o") == KeyValueRegister(operations[3]))
        #expect(again.forgotten == 77)
        // What was lost is lost for the next life, too, and unknown to programs that pass over stamps above the highest.
        #expect(again.stamps.entries.values.filter { $0.stamp >= HybridClock.highest }.count == 1)
        var third = OperationLog()
        #expect(restored(&third, ["k": "x", "l": "edited", "o": "old"], again.stamps) { _ in } == [])
        #expect(third.lost == again.lost)
    }

    @Test("a value without a stamp that has changed again gives way to no write before that start")
    func lostTwice() {
        var (first, second, emptied) = (OperationLog(), OperationLog(), OperationLog())
        #expect(restored(&first, ["k": "x"], KeyValueStamps()) { _ in } == ["k"])
        var kept = KeptStamps()
        kept.stamps = first.stamps
        let later = WallTime(milliseconds: Self.wall.milliseconds + 2_000)
        _ = second.restore(["n": ["k": "newest"]], node: "a", stamps: kept, at: later)
        let between = put("older", Self.now + (1_000 << 16), "b")
        #expect(first.join(between, at: later) == .adopted && second.join(between, at: later) == .contested)
        // Without kvConfig.json, nothing of the value is left to protect.
        _ = emptied.restore([:], node: "a", stamps: kept, at: later)
        #expect(emptied.lost.isEmpty)
    }

    @Test(
        "which stamps are lost with a damaged file, a key that somebody deleted and a configuration that is not whole")
    func lost() {
        var log = OperationLog()
        log.record(put("x", Self.now + 1))
        log.record(put("y", Self.now + 2, key: "l"))
        func keys(_ values: [String: String], _ change: (inout KeptStamps) -> Void = { _ in }) -> [String] {
            var again = OperationLog()
            return restored(&again, values, log.stamps, change)
        }
        #expect(keys(["k": "x", "l": "y", "m": "z"]) == ["m"])
        // A peer's value from before replication is listed with the stamp 0.
        log.record(put("z", 0, key: "m"))
        #expect(keys(["k": "x", "l": "y", "m": "z"]) == [])
        log = OperationLog()
        log.record(put("x", Self.now + 1))
        log.record(put("y", Self.now + 2, key: "l"))
        #expect(keys(["k": "x"]) == ["l"])
        #expect(keys(["k": "x"]) { $0.hasAllValues = false } == [])
        let all = keys(["k": "x", "l": "y"]) {
            $0.stamps = KeyValueStamps()
            $0.isDamaged = true
        }
        #expect(all == ["k", "l"])
    }

    @Test("a file of stamps as the first release wrote it keeps its meaning, and its bytes") func firstFormat() throws {
        let digits =
            "485354414d505331000000000000000003014e04676f6e6501a29fcb25510000046e732d3100014e016b01a29fcb255d0000046e"
            + "732d3101eb4e524339166ce8124f524445525f544f5049435f434f4e464947015401a29fcb25450000046e732d3101b144ba13c8f6"
            + "f7374086062f2e1dd6ef"
        let file = stride(from: 0, to: digits.count, by: 2).compactMap {
            UInt8(digits.dropFirst($0).prefix(2), radix: 16)
        }
        var kept = KeptStamps()
        (kept.stamps, kept.hasAllValues) = (try KeyValueStamps(decoding: file), true)
        #expect(kept.stamps.encoded() == file)
        var log = OperationLog()
        let values = ["N": ["k": "v2"], "ORDER_TOPIC_CONFIG": ["T": "broker-a:8"]]
        let (highest, lost) = log.restore(values, node: "ns-1", stamps: kept, at: Self.wall)
        #expect(highest == 0x01a2_9fcb_255d_0000 && lost.isEmpty)
        #expect(
            log.sortedKeys.map(\.key) == ["gone", "k", "T"] && log.sortedKeys.allSatisfy { log[$0]?.stamp ?? 0 > 0 })
    }

    @Test("a damaged or shortened file of stamps is none")
    func damaged() {
        var log = OperationLog()
        log.record(put("x", Self.now + 1))
        let file = log.stamps.encoded()
        for length in 0..<file.count { expectRefused(Array(file[..<length])) }
        for position in file.indices {
            var damaged = file
            damaged[position] ^= 0x10
            expectRefused(damaged)
        }
    }

    private func expectRefused(_ file: [UInt8]) {
        #expect(throws: GossipFormatError.self) { try KeyValueStamps(decoding: file) }
    }
}

@Suite("The hybrid clock")
struct HybridClockTests {
    private let wall = WallTime(milliseconds: 1_000_000)

    @Test("stamps rise, also while the wall clock stands or goes back")
    func rises() {
        var clock = HybridClock()
        var last: UInt64 = 0
        for milliseconds in [1_000, 1_000, 1_005, 900, -7, 1_005, 2_000] as [Int64] {
            let stamp = clock.stamp(at: WallTime(milliseconds: milliseconds))
            #expect(stamp > last)
            last = stamp
        }
        #expect(last == 2_000 << 16)
    }

    @Test("a stamp from a minute ahead or less is followed, a later one is not")
    func bounded() {
        var clock = HybridClock()
        let bound = UInt64(1_060_000) << 16
        #expect(clock.observe(bound, at: wall) == true)
        #expect(clock.stamp(at: wall) == bound + 1)
        #expect(clock.observe((UInt64(1_060_001) << 16) + 1, at: wall) == false)
        #expect(clock.stamp(at: wall) == bound + 2)
    }

    @Test("a write is later than what it replaces, and drags no other write along")
    func replaces() {
        var clock = HybridClock()
        let far = UInt64(9_000_000) << 16
        #expect(clock.stamp(at: wall, after: far) == far + 1)
        #expect(clock.stamp(at: wall) == UInt64(1_000_000) << 16 + 1)
    }
}
