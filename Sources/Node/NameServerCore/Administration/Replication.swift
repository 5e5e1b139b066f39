import Basics
import Remoting

// What administrators wrote at other nodes, as the gossip layer brings it: it takes the ways of the requests (100, 102, 205,
// 327), but nobody waits for an answer, and it is not told on as a write of this node.

extension NameServer {
    /// Keys that are named each in an event of its own; of further ones only the number is told.
    private static let namedKeys = 16

    /// Writes what was written elsewhere; what is so already costs nothing. A value that exceeds the limit of the
    /// configuration is left out, with an event.
    public mutating func applyKeyValues(
        _ writes: [KVOperation], now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) {
        let arrival = Arrival(now: now, wallTime: wallTime)
        var changed = 0
        var kept: [KeyValueChange] = []
        for write in writes {
            let (namespace, key) = (write.namespace, write.key)
            if let value = write.value,
                keyValues.byteCount(putting: value, at: key, in: namespace) > limits.keyValueBytes
            {
                registry.events.note(
                    .refused, nil,
                    "configuration \(namespace)/\(key) of \(write.node) not replicated: the limit of \(limits.keyValueBytes) bytes "
                        + "is reached", arrival, &directives)
                continue
            }
            var change = KeyValueChange(namespace: namespace, key: key, value: write.value)
            (change.stamp, change.node) = (write.hlc, write.node)
            change.replaced = KeyValueRecord.hash(of: keyValues[namespace, key])
            let isChange =
                write.value == nil
                ? deleteKeyValue(key, from: namespace) : putKeyValue(write.value, at: key, in: namespace)
            // A new stamp of an old value is to be remembered, too.
            if isChange || write.hlc > 0 { kept.append(change) }
            guard isChange else { continue }
            changed += 1
            if changed <= Self.namedKeys {
                noteChange(
                    of: key, in: namespace, to: write.value, ", replicated from \(write.node)", arrival, &directives)
            }
        }
        if changed > Self.namedKeys {
            registry.events.note(
                .keyValueChanged, nil, "\(changed - Self.namedKeys) more configuration keys replicated", arrival,
                &directives)
        }
        if !kept.isEmpty { directives.append(.keep(kept)) }
        if changed > 0, registry.firstHand != nil { directives.append(.firstHand(.administered)) }
    }

    /// All key-values: namespace, key, value.
    public var keyValueTable: [String: [String: String]] { keyValues.file.configTable }
}
