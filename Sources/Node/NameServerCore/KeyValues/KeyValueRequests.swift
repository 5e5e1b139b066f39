import Basics
import Remoting

// PUT_KV_CONFIG (100), GET_KV_CONFIG (101), DELETE_KV_CONFIG (102), GET_KVLIST_BY_NAMESPACE (219): protocol.md 2.2, 2.3.

/// A request to set or delete a key, which is not in force before it is on disk.
public struct KeyValueWrite: Sendable {
    /// What is to be on disk.
    public var change: KeyValueChange
    let isDeletion: Bool
    let arrival: Arrival
    /// By how many bytes it adds to the store.
    let growth: Int
}

extension NameServer {
    mutating func putKeyValue(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter
    ) -> Handled {
        guard let namespace = header.string("namespace"), let key = header.string("key") else {
            fail("namespace or key is null", arrival, &output)
            return .done
        }
        let value = header.string("value")
        let size = keyValues.byteCount(putting: value ?? "", at: key, in: namespace)
        guard size + keyValues.reservedBytes <= limits.keyValueBytes else {
            fail("the limit of \(limits.keyValueBytes) bytes of configuration is reached", arrival, &output)
            return .done
        }
        var change = KeyValueChange(namespace: namespace, key: key, value: value)
        change.makesNamespace = true
        return store(change, growth: max(0, size - keyValues.byteCount), isDeletion: false, arrival)
    }

    mutating func getKeyValue(_ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter) {
        let namespace = header.string("namespace")
        let key = header.string("key")
        if let namespace, let key, let value = keyValues[namespace, key] {
            return output.answer(arrival, fields: .one("value", value))
        }
        requestCounters.errors += 1
        output.answer(
            arrival, code: ResponseCode.queryNotFound,
            remark: "No config item, Namespace: \(namespace ?? "null") Key: \(key ?? "null")", fields: .empty)
    }

    mutating func deleteKeyValue(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter
    ) -> Handled {
        guard let namespace = header.string("namespace"), let key = header.string("key") else {
            output.answer(arrival)
            return .done
        }
        var change = KeyValueChange(namespace: namespace, key: key, value: nil)
        change.makesNamespace = keyValues[namespace] != nil
        return store(change, growth: 0, isDeletion: true, arrival)
    }

    mutating func keyValueList(_ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter) {
        let namespace = header.string("namespace")
        guard let namespace, let values = keyValues[namespace] else {
            requestCounters.errors += 1
            return output.answer(
                arrival, code: ResponseCode.queryNotFound,
                remark: "No config item, Namespace: \(namespace ?? "null")")
        }
        let mark = output.beginAnswer(arrival)
        KVTable(table: values).encode(.legacy, into: &output)
        ResponseFrame.end(&output, mark)
    }

    // MARK: Writing

    /// Every request goes to disk, also one that changes nothing, as with RocketMQ (5.5). To other nodes such a request is a
    /// write as well: it says that the value is right.
    private mutating func store(
        _ change: KeyValueChange, growth: Int, isDeletion: Bool, _ arrival: Arrival
    ) -> Handled {
        keyValues.reservedBytes += growth
        return .store(KeyValueWrite(change: change, isDeletion: isDeletion, arrival: arrival, growth: growth))
    }

    /// `KeyValueChange.replaced` for a write that is about to go to the disk, when all before it are in force.
    public func replaced(by write: KeyValueWrite) -> UInt64 {
        KeyValueRecord.hash(of: keyValues[write.change.namespace, write.change.key])
    }

    /// Puts a write that is on disk into force, or refuses it, and writes its answer to `output`.
    ///
    /// - Parameter refusal: why it is not on disk; nil when it is.
    public mutating func finish(
        _ write: KeyValueWrite, refusal: String? = nil, output: inout ByteWriter, directives: inout [Directive]
    ) {
        let (start, errors) = (output.count, requestCounters.errors)
        keyValues.reservedBytes -= write.growth
        if let refusal {
            fail(refusal, write.arrival, &output)
        } else {
            putIntoForce(write, &directives)
            output.answer(write.arrival)
        }
        requests.add(
            write.isDeletion ? RequestCode.deleteKVConfig : RequestCode.putKVConfig,
            hasFailed: requestCounters.errors != errors)
        checkAnswer(from: start, write.arrival, &output)
    }

    private mutating func putIntoForce(_ write: KeyValueWrite, _ directives: inout [Directive]) {
        let (namespace, key) = (write.change.namespace, write.change.key)
        let isChange =
            write.isDeletion
            ? deleteKeyValue(key, from: namespace) : putKeyValue(write.change.value, at: key, in: namespace)
        let value = keyValues[namespace, key]
        if registry.firstHand != nil {
            directives.append(
                .firstHand(
                    .wrote(.keyValue(namespace: namespace, key: key, value: value, stamp: write.change.stamp))))
        }
        guard isChange else { return }
        if registry.firstHand != nil { directives.append(.firstHand(.administered)) }
        noteChange(of: key, in: namespace, to: value, " by request", write.arrival, &directives)
    }

    /// Records the change of a key. That of a drain mark is an event of its broker.
    mutating func noteChange(
        of key: String, in namespace: String, to value: String?, _ cause: String, _ arrival: Arrival,
        _ directives: inout [Directive]
    ) {
        guard namespace == DrainMark.namespace else {
            let text = "configuration \(namespace)/\(key) \(value == nil ? "deleted" : "set")\(cause)"
            return registry.events.note(.keyValueChanged, nil, text, arrival, &directives)
        }
        let verb = drains[key].map { $0.isForced ? "drained with --force" : "drained" } ?? "undrained"
        let first = registry.tables.sortedLive(named: key).first.map {
            registry.tables.identity(of: LiveID(number: UInt32($0)))
        }
        registry.events.note(.keyValueChanged, first, "\(key) \(verb)\(cause)", arrival, &directives)
    }

    // MARK: Requested or replicated

    /// Sets a key (2.2); says whether it had another value.
    mutating func putKeyValue(_ value: String?, at key: String, in namespace: String) -> Bool {
        let old = keyValues[namespace, key]
        keyValues.put(value, at: key, in: namespace)
        return followKeyValue(namespace, key, from: old, to: value)
    }

    /// Deletes a key (2.2); says whether it was there.
    mutating func deleteKeyValue(_ key: String, from namespace: String) -> Bool {
        let old = keyValues[namespace, key]
        keyValues.remove(key, from: namespace)
        return followKeyValue(namespace, key, from: old, to: nil)
    }

    private mutating func followKeyValue(
        _ namespace: String, _ key: String, from old: String?, to new: String?
    ) -> Bool {
        // By bytes: texts that only look alike are others to the digest.
        if let old, let new, old.utf8.elementsEqual(new.utf8) { return false }
        if old == nil, new == nil { return false }
        if namespace == DrainMark.namespace {
            drains[key] = new.map(DrainMark.init(value:))
            _ = registry.tables.tick()
            cache.removeAll()
        }
        // The topic's routes show its order configuration.
        if namespace == KeyValueStore.orderTopicNamespace,
            let topic = key.withBytes({ registry.tables.topic(named: $0) })
        {
            registry.tables.topics[topic.index].changedAt = registry.tables.tick()
        }
        return true
    }
}
