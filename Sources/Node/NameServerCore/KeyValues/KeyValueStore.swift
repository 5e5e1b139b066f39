import Basics
import NodeReport
import Remoting

/// The key-value configuration: namespace, key, value (protocol.md 2.2, 5.5). The cost of a change does not depend on the size.
struct KeyValueStore {
    /// The namespace that brokers and ordered producers read; key: topic, value: `broker-a:8;broker-b:8`.
    static let orderTopicNamespace = "ORDER_TOPIC_CONFIG"

    private(set) var file: KVConfigFile
    /// Bytes of all namespaces, keys and values.
    private(set) var byteCount = 0
    /// The bytes that the writes waiting for the disk will add to `byteCount`.
    private var reservedBytes = 0
    /// Counts the key-values, and what the writes waiting for the disk will add.
    private var room = KeyValueRoom()
    /// Whether peers copy the key-values, so that each must fit `room`.
    var isCopied = false
    /// The drain marks among the key-values, by broker name.
    private(set) var drains: [String: DrainMark]
    /// The order configuration as brokers get it; nil when the namespace does not exist.
    private(set) var orderTopicBody: OrderTopicBody?
    /// See `NameServer.keyValueDigest`; kept for this hash alone.
    private(set) var digest: (hash: KeyedHash, value: UInt64)?

    private let inPlace = InPlace()

    init(_ file: KVConfigFile) {
        self.file = file
        drains = (file.configTable[DrainMark.namespace] ?? [:]).mapValues(DrainMark.init(value:))
        for (namespace, values) in file.configTable {
            byteCount += namespace.utf8.count
            for (key, value) in values {
                byteCount += key.utf8.count + value.utf8.count
                room.add(.init(namespace: namespace, key: key, from: nil, to: value))
            }
        }
        orderTopicBody = self[Self.orderTopicNamespace].map { OrderTopicBody($0) }
    }

    subscript(namespace: String, key: String) -> String? { file.configTable[namespace]?[key] }

    /// All values of a namespace; nil when it does not exist.
    subscript(namespace: String) -> [String: String]? { file.configTable[namespace] }

    /// By how many bytes `put` would raise `byteCount`; 0 if it would not.
    private func growth(putting value: String?, at key: String, in namespace: String) -> Int {
        let isKnown = file.configTable[namespace] != nil
        let old = self[namespace, key].map { key.utf8.count + $0.utf8.count } ?? 0
        let new = value.map { key.utf8.count + $0.utf8.count } ?? 0
        return max(0, (isKnown ? 0 : namespace.utf8.count) + new - old)
    }

    /// Sets the value, creating the namespace. A nil value creates the namespace and removes the key, because Apache's null value
    /// appears in no answer and does not survive a restart (protocol.md 2.2).
    mutating func put(_ value: String?, at key: String, in namespace: String) {
        if file.configTable[namespace] == nil {
            file.configTable[namespace] = [:]
            byteCount += namespace.utf8.count
            if namespace == Self.orderTopicNamespace { orderTopicBody = OrderTopicBody([:]) }
        }
        if let index = file.configTable[namespace]?.index(forKey: key),
            let old = file.configTable[namespace]?.remove(at: index)
        {
            // The stored key may have other bytes than `key`, because Swift compares strings by Unicode equivalence.
            byteCount -= old.key.utf8.count + old.value.utf8.count
            room.add(.init(namespace: namespace, key: old.key, from: old.value, to: nil))
            if let hash = digest?.hash { digest?.value ^= Self.digest(of: old.value, at: old.key, in: namespace, hash) }
            if namespace == Self.orderTopicNamespace { orderTopicBody?.set(nil, at: old.key) }
        }
        if let value {
            file.configTable[namespace]?[key] = value
            byteCount += key.utf8.count + value.utf8.count
            room.add(.init(namespace: namespace, key: key, from: nil, to: value))
            if let hash = digest?.hash { digest?.value ^= Self.digest(of: value, at: key, in: namespace, hash) }
            if namespace == Self.orderTopicNamespace { orderTopicBody?.set(value, at: key) }
        }
    }

    /// Removes the key; a namespace that becomes empty stays.
    mutating func remove(_ key: String, from namespace: String) {
        if file.configTable[namespace] != nil { put(nil, at: key, in: namespace) }
    }

    // MARK: Digest

    /// Keeps the digest from now on.
    mutating func keepDigest(_ hash: KeyedHash) { digest = (hash, computedDigest(hash)) }

    /// Computes the digest from all keys.
    func computedDigest(_ hash: KeyedHash) -> UInt64 {
        file.configTable.reduce(0) { digest, namespace in
            namespace.value.reduce(digest) { $0 ^ Self.digest(of: $1.value, at: $1.key, in: namespace.key, hash) }
        }
    }

    private static func digest(of value: String, at key: String, in namespace: String, _ hash: KeyedHash) -> UInt64 {
        var item = ByteWriter()
        for text in [namespace, key, value] { text.withBytes { item.append(counted: $0) } }
        return hash.hash(item.bytes)
    }

    // MARK: Requests

    mutating func write(
        putting header: borrowing CommandHeader, _ arrival: Arrival, _ limits: NameServerLimits,
        _ output: inout ByteWriter
    ) throws(RequestError) -> Handled {
        let checkedKey = header.string(ChangeCheck.subjectField)
        guard let namespace = header.string("namespace"), let key = checkedKey ?? header.string("key") else {
            throw RequestError(ChangeCheck.missingKeyRemark)
        }
        let value = header.string("value")
        var change = KeyValueChange(namespace: namespace, key: key, value: value)
        change.makesNamespace = true
        let (growth, isDrain) = (growth(putting: value, at: key, in: namespace), namespace == DrainMark.namespace)
        if !isDrain, growth > 0, byteCount + reservedBytes + growth > limits.keyValueBytes {
            throw RequestError("the limit of \(limits.keyValueBytes) bytes of configuration is reached")
        }
        if isCopied || isDrain, let limit = room.limit(exceededBy: reservation(for: change)) {
            throw RequestError(limit.refusal)
        }
        if checkedKey == nil { return store(change, growth: growth, isDeletion: false, arrival) }
        output.answer(arrival)
        return .done
    }

    func answerValue(_ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter)
        throws(RequestError)
    {
        let namespace = header.string("namespace")
        let key = header.string("key")
        if let namespace, let key, let value = self[namespace, key] {
            return output.answer(arrival, fields: .one("value", value))
        }
        throw RequestError(
            "No config item, Namespace: \(namespace ?? "null") Key: \(key ?? "null")", code: ResponseCode.queryNotFound,
            hasFields: true)
    }

    mutating func write(
        deleting header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter
    ) -> Handled {
        guard let namespace = header.string("namespace"), let key = header.string("key") else {
            output.answer(arrival)
            return .done
        }
        var change = KeyValueChange(namespace: namespace, key: key, value: nil)
        change.makesNamespace = self[namespace] != nil
        return store(change, growth: 0, isDeletion: true, arrival)
    }

    func answerList(_ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter)
        throws(RequestError)
    {
        let namespace = header.string("namespace")
        guard let namespace, let values = self[namespace] else {
            throw RequestError("No config item, Namespace: \(namespace ?? "null")", code: ResponseCode.queryNotFound)
        }
        let mark = output.beginAnswer(arrival)
        KVTable(table: values).encode(.legacy, into: &output)
        ResponseFrame.end(&output, mark)
    }

    // MARK: Writing

    /// Every request goes to disk, even one that changes nothing, as with RocketMQ (protocol.md 5.5). Such a request is also
    /// replicated, because it confirms the value.
    private mutating func store(
        _ change: KeyValueChange, growth: Int, isDeletion: Bool, _ arrival: Arrival
    ) -> Handled {
        let reservation = reservation(for: change)
        reservedBytes += growth
        room.add(reservation)
        return .store(
            KeyValueWrite(
                change: change, isDeletion: isDeletion, arrival: arrival, growth: growth, reservation: reservation))
    }

    private func reservation(for change: KeyValueChange) -> KeyValueRoom.Change {
        let (namespace, key) = (change.namespace, change.key)
        return KeyValueRoom.Change(namespace: namespace, key: key, from: self[namespace, key], to: change.value).growth
    }

    /// `KeyValueChange.replaced` for a write that is about to be stored. All earlier writes must have been applied.
    func replaced(by write: KeyValueWrite) -> UInt64 {
        KeyValueRecord.hash(of: self[write.change.namespace, write.change.key])
    }

    /// Applies a write that is on disk, or drops one that is not.
    mutating func finish(
        _ write: KeyValueWrite, isStored: Bool, _ registry: inout BrokerRegistry, _ directives: inout [Directive]
    ) {
        reservedBytes -= write.growth
        room.subtract(write.reservation)
        guard isStored else { return }
        let (namespace, key) = (write.change.namespace, write.change.key)
        let isChange =
            write.isDeletion
            ? deleteKeyValue(key, from: namespace, &registry)
            : putKeyValue(write.change.value, at: key, in: namespace, &registry)
        let value = self[namespace, key]
        if registry.firstHand != nil {
            directives.append(
                .firstHand(
                    .wrote(.keyValue(namespace: namespace, key: key, value: value, stamp: write.change.stamp))))
        }
        guard isChange else { return }
        if registry.firstHand != nil { directives.append(.firstHand(.administered)) }
        noteChange(of: key, in: namespace, to: value, from: nil, write.arrival, &registry, &directives)
    }

    /// Logs the change of a key. The change of a drain mark is logged as an event of its broker.
    private func noteChange(
        of key: String, in namespace: String, to value: String?, from origin: String?, _ arrival: Arrival,
        _ registry: inout BrokerRegistry, _ directives: inout [Directive]
    ) {
        let cause = origin.map { ", replicated from \($0)" } ?? " by request"
        guard namespace == DrainMark.namespace else {
            let key = "\(namespace)/\(key)"
            let facts: EventFacts =
                value == nil ? .keyDeleted(key: key, origin: origin) : .keySet(key: key, origin: origin)
            let text = "configuration \(key) \(value == nil ? "deleted" : "set")\(cause)"
            return registry.events.note(.keyValueChanged, nil, facts, text, arrival, &directives)
        }
        let verb = drains[key].map { $0.isForced ? "drained with --force" : "drained" } ?? "undrained"
        let first = registry.tables.sortedLive(named: key).first.map { registry.tables.identity(of: $0) }
        let facts: EventFacts =
            drains[key].map { .drained(group: key, isForced: $0.isForced, origin: origin) }
            ?? .undrained(group: key, origin: origin)
        registry.events.note(.keyValueChanged, first, facts, "\(key) \(verb)\(cause)", arrival, &directives)
    }

    // MARK: Requested or replicated

    /// Sets a key (protocol.md 2.2). Returns whether its value has changed.
    private mutating func putKeyValue(
        _ value: String?, at key: String, in namespace: String, _ registry: inout BrokerRegistry
    ) -> Bool {
        let old = self[namespace, key]
        put(value, at: key, in: namespace)
        return followKeyValue(namespace, key, from: old, to: value, &registry)
    }

    /// Deletes a key (protocol.md 2.2). Returns whether it existed.
    private mutating func deleteKeyValue(_ key: String, from namespace: String, _ registry: inout BrokerRegistry)
        -> Bool
    {
        let old = self[namespace, key]
        remove(key, from: namespace)
        return followKeyValue(namespace, key, from: old, to: nil, &registry)
    }

    private mutating func followKeyValue(
        _ namespace: String, _ key: String, from old: String?, to new: String?, _ registry: inout BrokerRegistry
    ) -> Bool {
        // Compares bytes, because equivalent Unicode strings can have different digests.
        if let old, let new, old.utf8.elementsEqual(new.utf8) { return false }
        if old == nil, new == nil { return false }
        if namespace == DrainMark.namespace {
            drains[key] = new.map(DrainMark.init(value:))
            registry.routingChanged(ofGroup: key)
            if new != nil {
                registry.events.stopped.forget(group: key)
                registry.events.lost.drained(key)
            }
        }
        // The topic's routes show its order configuration.
        if namespace == Self.orderTopicNamespace { registry.routingChanged(ofTopic: key) }
        return true
    }

    // MARK: Writes of other nodes

    /// How many keys of one batch get their own event. For the rest only the number is logged.
    private static let namedKeys = 16

    /// Applies the writes of other nodes. A write that changes no value logs no event.
    mutating func applyKeyValues(
        _ writes: [KVOperation], now: Instant, wallTime: WallTime, _ registry: inout BrokerRegistry,
        directives: inout [Directive]
    ) {
        let arrival = Arrival(now: now, wallTime: wallTime)
        var changed = 0
        var kept: [KeyValueChange] = []
        for write in writes {
            let (namespace, key) = (write.namespace, write.key)
            var change = KeyValueChange(namespace: namespace, key: key, value: write.value)
            (change.stamp, change.node) = (write.hlc, write.node)
            change.replaced = KeyValueRecord.hash(of: self[namespace, key])
            let isChange =
                write.value == nil
                ? deleteKeyValue(key, from: namespace, &registry)
                : putKeyValue(write.value, at: key, in: namespace, &registry)
            // A new stamp must be stored even if the value is unchanged.
            if isChange || write.hlc > 0 { kept.append(change) }
            guard isChange else { continue }
            changed += 1
            if changed <= Self.namedKeys {
                noteChange(
                    of: key, in: namespace, to: write.value, from: write.node, arrival, &registry,
                    &directives)
            }
        }
        if changed > Self.namedKeys {
            registry.events.note(
                .keyValueChanged, nil, .moreKeys(count: changed - Self.namedKeys),
                "\(changed - Self.namedKeys) more configuration keys replicated", arrival,
                &directives)
        }
        if !kept.isEmpty { directives.append(.keep(kept)) }
        if changed > 0, registry.firstHand != nil { directives.append(.firstHand(.administered)) }
    }
}
