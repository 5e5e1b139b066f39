import Basics
import Remoting

/// The key-value configuration: namespace, key, value (protocol.md 2.2, 5.5). A change costs the same whatever there is.
struct KeyValueStore {
    /// The namespace that brokers and ordered producers read; key: topic, value: `broker-a:8;broker-b:8`.
    static let orderTopicNamespace = "ORDER_TOPIC_CONFIG"

    private(set) var file: KVConfigFile
    /// Bytes of all namespaces, keys and values.
    private(set) var byteCount = 0
    /// By how many bytes the writes that are on their way to the disk will add to them.
    var reservedBytes = 0
    /// The order configuration as brokers get it; nil when the namespace does not exist.
    private(set) var orderTopicBody: OrderTopicBody?
    /// See `NameServer.keyValueDigest`; kept for this hash alone.
    private(set) var digest: (hash: KeyedHash, value: UInt64)?

    private let inPlace = InPlace()

    init(_ file: KVConfigFile) {
        self.file = file
        for (namespace, values) in file.configTable {
            byteCount += namespace.utf8.count
            for (key, value) in values { byteCount += key.utf8.count + value.utf8.count }
        }
        orderTopicBody = self[Self.orderTopicNamespace].map { OrderTopicBody($0) }
    }

    subscript(namespace: String, key: String) -> String? { file.configTable[namespace]?[key] }

    /// All values of a namespace; nil when it does not exist.
    subscript(namespace: String) -> [String: String]? { file.configTable[namespace] }

    /// How many bytes the store would have after `put`.
    func byteCount(putting value: String, at key: String, in namespace: String) -> Int {
        let isKnown = file.configTable[namespace] != nil
        let old = self[namespace, key].map { key.utf8.count + $0.utf8.count } ?? 0
        return byteCount - old + (isKnown ? 0 : namespace.utf8.count) + key.utf8.count + value.utf8.count
    }

    /// Sets the value, creating the namespace. A null value only creates the namespace and hides what was there: it shows
    /// nowhere and does not survive a restart (2.2).
    mutating func put(_ value: String?, at key: String, in namespace: String) {
        if file.configTable[namespace] == nil {
            file.configTable[namespace] = [:]
            byteCount += namespace.utf8.count
            if namespace == Self.orderTopicNamespace { orderTopicBody = OrderTopicBody([:]) }
        }
        if let index = file.configTable[namespace]?.index(forKey: key),
            let old = file.configTable[namespace]?.remove(at: index)
        {
            // Its key may be written in other bytes, which Swift takes for the same text.
            byteCount -= old.key.utf8.count + old.value.utf8.count
            if let hash = digest?.hash { digest?.value ^= Self.digest(of: old.value, at: old.key, in: namespace, hash) }
            if namespace == Self.orderTopicNamespace { orderTopicBody?.set(nil, at: old.key) }
        }
        if let value {
            file.configTable[namespace]?[key] = value
            byteCount += key.utf8.count + value.utf8.count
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

    /// Walks over all keys.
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
}
