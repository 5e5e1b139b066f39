// The journal of the key-value configuration: what has changed since kvConfig.json was written last, one record after the
// other. A record that a crash has torn, or that is damaged, is left out, and all others count.

import Basics
import Remoting

/// One key's new state, as the journal keeps it.
package struct KeyValueChange: Hashable, Sendable {
    /// The key's namespace.
    package var namespace: String
    /// The key.
    package var key: String
    /// Nil deletes it.
    package var value: String?
    /// Whether a namespace that does not exist is made although there is no value.
    package var makesNamespace = false
    /// `KeyValueRecord.hash` of what the key held before, so that a value that somebody else put into kvConfig.json is
    /// told from one that the journal knows.
    package var replaced: UInt64 = 0
    /// The gossip layer's stamp of the write; 0 without one.
    package var stamp: UInt64 = 0
    /// The node that took the write.
    package var node = ""

    /// A change without a stamp.
    package init(namespace: String, key: String, value: String?) {
        self.namespace = namespace
        self.key = key
        self.value = value
    }

    struct Key: Hashable, Comparable {
        var namespace: String
        var key: String
        static func < (left: Key, right: Key) -> Bool { (left.namespace, left.key) < (right.namespace, right.key) }
    }

    var place: Key { Key(namespace: namespace, key: key) }
}

extension KVConfigFile {
    /// Brings a key into its new state.
    package mutating func apply(_ change: KeyValueChange) {
        if change.value != nil || change.makesNamespace {
            configTable[change.namespace, default: [:]][change.key] = change.value
        } else {
            configTable[change.namespace]?[change.key] = nil
        }
    }
}

/// One record of the journal.
///
/// | bytes | meaning |
/// |---|---|
/// | 4 | `KVR1` |
/// | 4 | length of the content |
/// | 8 | hash of the content, without a key: it protects from accidents |
/// | | content: 1 for its kind, then by kind |
///
/// Base and forgotten: one word (8). Change: `replaced` (8), `stamp` (8), then node, namespace, key and value (varint length,
/// UTF-8; a deletion has no value).
package enum KeyValueRecord: Hashable, Sendable {
    /// `hash` of the kvConfig.json that the records change; 0 for no file.
    case base(UInt64)
    /// Deletions with this stamp or an older one are remembered no more.
    case forgotten(UInt64)
    /// A key was written.
    case change(KeyValueChange)

    private enum Kind: UInt8 {
        case base, forgotten, value, deletion, hidden
    }

    /// `KVR1`.
    private static let mark: UInt32 = 0x4B56_5231
    private static let headerBytes = 16
    private static let unkeyed = KeyedHash(low: 0, high: 0)

    /// Names the content of a file; never 0.
    package static func hash(of bytes: [UInt8]) -> UInt64 { max(1, unkeyed.hash(bytes)) }

    /// Names a value; 0 for none.
    static func hash(of value: String?) -> UInt64 { value.map { max(1, $0.withBytes(unkeyed.hash)) } ?? 0 }

    /// Appends the record.
    func encode(into output: inout ByteWriter) {
        let start = output.count
        output.append(bigEndian: Self.mark)
        output.append(bigEndian: UInt32(0))
        output.append(bigEndian: UInt64(0))
        switch self {
        case .base(let hash): output.append(Kind.base, hash)
        case .forgotten(let stamp): output.append(Kind.forgotten, stamp)
        case .change(let change):
            let kind: Kind = change.value != nil ? .value : change.makesNamespace ? .hidden : .deletion
            output.append(kind, change.replaced)
            output.append(bigEndian: change.stamp)
            for text in [change.node, change.namespace, change.key, change.value ?? ""] {
                output.append(varint: UInt64(text.utf8.count))
                output.append(utf8: text)
            }
        }
        let content = UnsafeRawBufferPointer(rebasing: output.bytes[(start + Self.headerBytes)...])
        let hash = Self.unkeyed.hash(content)
        output.patch(bigEndian: UInt32(content.count), at: start + 4)
        output.patch(bigEndian: hash, at: start + 8)
    }

    /// All whole records, in order.
    ///
    /// - Parameter damaged: set when something between two records was left out; what is torn at the end is no damage.
    package static func decode(_ journal: [UInt8], damaged: inout Bool) -> [KeyValueRecord] {
        journal.withUnsafeBytes { bytes in
            var records: [KeyValueRecord] = []
            var (offset, hasSkipped) = (0, false)
            while offset < bytes.count {
                if let (record, length) = first(in: UnsafeRawBufferPointer(rebasing: bytes[offset...])) {
                    records.append(record)
                    damaged = damaged || hasSkipped
                    hasSkipped = false
                    offset += length
                } else {
                    hasSkipped = true
                    offset += 1
                }
            }
            return records
        }
    }

    private static func first(in bytes: UnsafeRawBufferPointer) -> (KeyValueRecord, length: Int)? {
        var header = ByteReader(bytes)
        guard header.readInteger(UInt32.self) == mark, let length = header.readInteger(UInt32.self),
            let hash = header.readInteger(UInt64.self),
            let content = header.readBytes(Int(length)), unkeyed.hash(content) == hash
        else { return nil }
        var reader = ByteReader(content)
        return record(&reader).map { ($0, headerBytes + content.count) }
    }

    private static func record(_ reader: inout ByteReader) -> KeyValueRecord? {
        guard let kind = reader.readInteger(UInt8.self).flatMap(Kind.init), let word = reader.readInteger(UInt64.self)
        else { return nil }
        switch kind {
        case .base: return .base(word)
        case .forgotten: return .forgotten(word)
        case .value, .deletion, .hidden:
            guard let stamp = reader.readInteger(UInt64.self), let node = reader.readText(),
                let namespace = reader.readText(), let key = reader.readText(), let value = reader.readText()
            else { return nil }
            var change = KeyValueChange(namespace: namespace, key: key, value: kind == .value ? value : nil)
            (change.makesNamespace, change.replaced) = (kind == .hidden, word)
            (change.stamp, change.node) = (stamp, node)
            return .change(change)
        }
    }
}

extension ByteWriter {
    fileprivate mutating func append(_ kind: some RawRepresentable<UInt8>, _ word: UInt64) {
        append(kind.rawValue)
        append(bigEndian: word)
    }
}

extension ByteReader {
    fileprivate mutating func readText() -> String? {
        guard let count = try? readVarint(), count <= UInt64(remaining) else { return nil }
        return readBytes(Int(count)).map { String(decoding: $0, as: UTF8.self) }
    }
}
