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
                events.note(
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
            events.note(
                .keyValueChanged, nil, "\(changed - Self.namedKeys) more configuration keys replicated", arrival,
                &directives)
        }
        if !kept.isEmpty { directives.append(.keep(kept)) }
        if changed > 0, firstHand != nil { directives.append(.firstHand(.administered)) }
    }

    /// Wipes or grants a group's write permission, as done at another node. Nothing happens when the group is neither
    /// first-hand nor learned.
    ///
    /// - Parameter origin: the node that took the request, for the event.
    public mutating func applyWritePermission(
        broker: String, grants: Bool, origin: String, now: Instant, wallTime: WallTime,
        directives: inout [Directive]
    ) {
        _ = setWritePermission(
            of: broker, grants: grants, "replicated from \(origin)", Arrival(now: now, wallTime: wallTime), &directives)
    }

    /// All key-values: namespace, key, value.
    public var keyValueTable: [String: [String: String]] { keyValues.file.configTable }

    /// What a change of the group's write permission belongs to: a hash of the registration that its topics come from,
    /// DataVersion included. Equal on two nodes that heard the same registration. Nil without such a registration, and
    /// without tracking.
    public func permissionBasis(ofGroup name: String) -> UInt64? {
        guard let firstHand else { return nil }
        let registration: (hash: UInt64, version: RegistrationVersion)
        let group = name.withBytes { ShownGroup(firstHand: tables.group(named: $0), learned: hearsay.group(named: $0)) }
        if let live = group.firstHand.flatMap({ firstHand.topicSource(of: $0, tables) }) {
            let version = tables.live[live.index].dataVersion
            registration = (
                firstHand.images[live.index].registrationHash,
                RegistrationVersion(
                    stateVersion: version.stateVersion, timestamp: version.timestamp, counter: version.counter)
            )
        } else if let learned = contributor(to: group) {
            registration = (hearsay[learned].learnedHash, hearsay[learned].replica.summary.version)
        } else {
            return nil
        }
        var bytes = ByteWriter(capacity: 32)
        bytes.append(bigEndian: registration.hash)
        bytes.append(bigEndian: registration.version.stateVersion)
        bytes.append(bigEndian: registration.version.timestamp)
        bytes.append(bigEndian: registration.version.counter ?? .min)
        return firstHand.hash.hash(bytes.bytes)
    }
}
