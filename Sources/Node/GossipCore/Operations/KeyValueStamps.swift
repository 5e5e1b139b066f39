import Basics

// Stamps survive a restart in a file of our own; RocketMQ's kvConfig.json stays as it is. A stamp belongs to a value: anybody
// may edit kvConfig.json, and the two files are not written at one instant. A value that is not the one that was stamped has
// lost its stamp, and so has a value that the file does not list at all.

/// The stamps of all key-values and deletions, as they are kept beside the key-value configuration.
package struct KeyValueStamps: Hashable, Sendable {
    struct Entry: Hashable, Sendable {
        /// 0 for a value from before replication. From `HybridClock.highest` on: the stamp was lost, and the rest is the first
        /// that is surely later.
        var stamp: UInt64
        var node: String
        /// Nil for a deletion.
        var valueHash: UInt64?
    }

    fileprivate(set) var entries: [OperationLog.Key: Entry] = [:]
    /// Stamp of the latest deletion that was forgotten.
    fileprivate(set) var forgotten: UInt64 = 0

    /// False at a node that does not replicate. It only keeps the stamps for when it replicates again.
    package var recordsWrites = true

    /// None.
    package init() {}

    /// A write with its stamp; 0 for a peer's value from before replication.
    package mutating func record(namespace: String, key: String, value: String?, stamp: UInt64, node: String) {
        guard recordsWrites else { return }
        let key = OperationLog.Key(namespace: namespace, key: key)
        if let known = entries[key]?.stamp, stamp > 0, known < HybridClock.highest, stamp < known { return }
        let entry = Entry(stamp: stamp, node: node, valueHash: value.map(Self.hash))
        entries[key] = stamp == 0 && value == nil ? nil : entry
    }

    /// The stamp of a key's last write; 0 without one.
    package func stamp(namespace: String, key: String) -> UInt64 {
        let stamp = entries[OperationLog.Key(namespace: namespace, key: key)]?.stamp ?? 0
        return stamp < HybridClock.highest ? stamp : 0
    }

    /// Deletions with this stamp or an older one are remembered no more.
    package mutating func forget(upTo stamp: UInt64) {
        guard stamp > forgotten else { return }
        forgotten = stamp
        entries = entries.filter { $0.value.valueHash != nil || $0.value.stamp > stamp }
    }

    static func hash(_ value: String) -> UInt64 { unkeyed.hash(Array(value.utf8)) }

    // MARK: The file

    private static let magic = "HSTAMPS1"
    private static let unkeyed = KeyedHash(low: 0, high: 0)
    private static let leastEntryBytes = 13

    /// The file of stamps.
    ///
    /// | bytes | meaning |
    /// |---|---|
    /// | 8 | `HSTAMPS1` |
    /// | 8 | stamp of the latest deletion that was forgotten |
    /// | varint | number of entries, by namespace and key |
    /// | 8 | hash of all bytes before: a damaged file is no file |
    ///
    /// An entry: namespace and key (varint length, UTF-8), stamp (8), node (varint length, UTF-8), 0 for a deletion, or 1
    /// and the hash of the value (8). The hash has no key: it protects from accidents.
    package func encoded() -> [UInt8] {
        var output = ByteWriter(capacity: 4_096)
        output.append(utf8: Self.magic)
        output.append(bigEndian: forgotten)
        output.append(varint: UInt64(entries.count))
        for (key, entry) in entries.sorted(by: { $0.key < $1.key }) {
            output.append(text: key.namespace, atMost: .max, "namespace")
            output.append(text: key.key, atMost: .max, "key")
            output.append(bigEndian: entry.stamp)
            output.append(text: entry.node, atMost: WireLimits.nodeBytes, "node")
            output.append(flag: entry.valueHash != nil)
            if let hash = entry.valueHash { output.append(bigEndian: hash) }
        }
        output.append(bigEndian: Self.unkeyed.hash(output.bytes))
        return output.array()
    }

    /// Reads the file.
    ///
    /// - Throws: when it is damaged.
    package init(decoding bytes: [UInt8]) throws(GossipFormatError) {
        let read = bytes.withUnsafeBytes { bytes in
            Result { () throws(GossipFormatError) in try KeyValueStamps(bytes) }
        }
        self = try read.get()
    }

    private init(_ bytes: UnsafeRawBufferPointer) throws(GossipFormatError) {
        guard bytes.count >= 25 else { throw GossipFormatError(.truncated, "file of stamps") }
        let content = UnsafeRawBufferPointer(rebasing: bytes[..<(bytes.count - 8)])
        var end = ByteReader(UnsafeRawBufferPointer(rebasing: bytes[(bytes.count - 8)...]))
        guard content.prefix(8).elementsEqual(Self.magic.utf8),
            try end.readWord("hash") == Self.unkeyed.hash(content)
        else { throw GossipFormatError(.contradiction, "hash of the file of stamps") }
        var reader = ByteReader(UnsafeRawBufferPointer(rebasing: content[8...]))
        forgotten = try reader.readWord("forgotten")
        let count = try reader.readCount(atMost: .max >> 8, of: Self.leastEntryBytes, "entries")
        entries.reserveCapacity(count)
        for _ in 0..<count {
            let key = OperationLog.Key(
                namespace: try reader.readText(atMost: content.count, "namespace"),
                key: try reader.readText(atMost: content.count, "key"))
            entries[key] = Entry(
                stamp: try reader.readWord("stamp"),
                node: try reader.readText(atMost: WireLimits.nodeBytes, "node"),
                valueHash: try reader.readFlag("value") ? try reader.readWord("hash of the value") : nil)
        }
        guard reader.remaining == 0 else { throw GossipFormatError(.trailing, "file of stamps") }
    }
}

/// What is left of the stamps at a start.
package struct KeptStamps: Sendable {
    /// Those that were found. A value that they do not list may have been written at any time before this start.
    package var stamps = KeyValueStamps()
    /// The file was damaged: the stamps are from elsewhere, some may be old and some missing.
    package var isDamaged = false
    /// The key-value configuration is whole: a key that has a stamp and no value was deleted.
    package var hasAllValues = false

    /// None.
    package init() {}
}

extension OperationLog {
    /// What is to be kept.
    var stamps: KeyValueStamps {
        var stamps = KeyValueStamps()
        stamps.forgotten = forgotten
        for key in sortedKeys {
            guard let register = self[key] else { continue }
            stamps.entries[key] = KeyValueStamps.Entry(
                stamp: register.stamp, node: register.node, valueHash: register.value.map(KeyValueStamps.hash))
        }
        for (key, bound) in lost {
            // Programs that know nothing of lost stamps pass over what is above the highest one.
            stamps.entries[key] = KeyValueStamps.Entry(
                stamp: HybridClock.highest | bound, node: "",
                valueHash: self[key]?.value.map(KeyValueStamps.hash))
        }
        return stamps
    }

    /// What the tables hold at the start, with the stamps that were kept.
    ///
    /// - Returns: the highest stamp, and the keys that are found without a stamp for the first time, in order.
    mutating func restore(
        _ values: [String: [String: String]], node: String, stamps kept: KeptStamps, at wall: WallTime
    ) -> (highest: UInt64, lost: [Key]) {
        let stamps = kept.stamps
        restore(forgotten: stamps.forgotten)
        var highest: UInt64 = 0
        var lost: [(key: Key, bound: UInt64?)] = []
        for (key, entry) in stamps.entries.sorted(by: { $0.key < $1.key }) {
            let value = values[key.namespace]?[key.key]
            let isLost = entry.stamp >= HybridClock.highest
            if value.map(KeyValueStamps.hash) != entry.valueHash {
                guard value != nil || kept.hasAllValues else { continue }
                highest = max(highest, isLost ? 0 : entry.stamp)
                lost.append((key, nil))
            } else if isLost {
                lost.append((key, entry.stamp & (HybridClock.highest - 1)))
            } else {
                highest = max(highest, entry.stamp)
                record(
                    KVOperation(
                        namespace: key.namespace, key: key.key, value: value, hlc: entry.stamp, node: entry.node))
            }
        }
        for (namespace, pairs) in values.sorted(by: { $0.key < $1.key }) {
            for (name, value) in pairs.sorted(by: { $0.key < $1.key }) {
                let key = Key(namespace: namespace, key: name)
                guard self[key] == nil else { continue }
                record(KVOperation(namespace: namespace, key: name, value: value, hlc: 0, node: node))
                if stamps.entries[key] == nil { lost.append((key, nil)) }
            }
        }
        let now = max(HybridClock.reading(wall), highest) + 1
        for (key, bound) in lost { restore(lost: key, before: bound ?? now) }
        return (highest, lost.filter { $0.bound == nil }.map(\.key).sorted())
    }
}
