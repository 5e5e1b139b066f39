import GossipCore
import NameServerCore
import Remoting

/// A second copy of the key-values, from which workers write the files: so the loop neither encodes all of them nor, while
/// somebody else reads its own, copies them for a single change.
///
/// Only the one checkpoint that is under way touches it.
final class KeyValueImage: @unchecked Sendable {
    /// The files' contents.
    struct Files: Sendable {
        var keyValues: [UInt8]
        /// `KeyValueRecord.hash` of them.
        var hash: UInt64
        /// Nil when nothing is replicated.
        var stamps: [UInt8]?
    }

    private var file = KVConfigFile()
    private var stamps: KeyValueStamps?

    /// Copies all keys; sharing them would have the loop copy them at its next change.
    init(copying file: KVConfigFile, stamps: KeyValueStamps?) {
        for (namespace, values) in file.configTable {
            self.file.configTable[namespace] = Dictionary(uniqueKeysWithValues: values.map { ($0.key, $0.value) })
        }
        self.stamps = stamps
    }

    /// Takes the journal's next records in.
    func follow(_ journal: [[UInt8]]) -> Files {
        var damaged = false
        for record in journal.lazy.flatMap({ KeyValueRecord.decode($0, damaged: &damaged) }) {
            switch record {
            case .base: break
            case .forgotten(let stamp): stamps?.forget(upTo: stamp)
            case .change(let change):
                // Another node's write may have come in while an older one of this node was being written.
                let known = stamps?.stamp(namespace: change.namespace, key: change.key) ?? 0
                if change.stamp > 0, change.stamp < known { continue }
                file.apply(change)
                stamps?.record(change)
            }
        }
        let content = file.encoded()
        return Files(keyValues: content, hash: KeyValueRecord.hash(of: content), stamps: stamps?.encoded())
    }
}

extension KeyValueStamps {
    /// The stamp of a change that the journal holds.
    mutating func record(_ change: KeyValueChange) {
        record(
            namespace: change.namespace, key: change.key, value: change.value, stamp: change.stamp, node: change.node)
    }
}
