import Remoting

/// The key-value store of one node (protocol.md 2.2, 2.3).
///
/// A write is in force at some moment between its request and its answer, since it must reach the disk first; one whose connection ends
/// before the answer may be in force or not.
package struct KeyValueModel {
    /// The namespace with the order of topics.
    static let orderNamespace = "ORDER_TOPIC_CONFIG"

    /// What something may be at the moment.
    struct Possible<Value: Hashable> {
        private(set) var settled: [Value]
        private(set) var underWay: [Value] = []

        init(_ value: Value) { settled = [value] }

        var all: [Value] { settled + underWay }

        mutating func begin(_ value: Value) { underWay.append(value) }

        /// What began earlier was in force earlier.
        mutating func finish(_ value: Value) {
            if let place = underWay.firstIndex(of: value) { underWay.removeFirst(place + 1) }
            settled = [value]
        }

        mutating func learn(_ value: Value) -> Bool {
            guard all.contains(value) else { return false }
            settled = [value]
            return true
        }
    }

    struct Namespace {
        var exists = Possible(false)
        /// A key with a null value shows nowhere, like a missing one.
        var values: [String: Possible<String?>] = [:]
    }

    private(set) var namespaces: [String: Namespace] = [:]
    /// Nodes copy them from each other: then any value that was ever written somewhere may stand, and any may be missing.
    package var shared: SharedKeyValues?

    /// The order of topics as a broker was rightly told it, if nothing was written since.
    var toldOrder: [UInt8]?

    /// Nothing was ever written.
    package init() {}

    /// A write has arrived, and will be answered once it is on the disk.
    mutating func begin(_ request: RemotingCommand) {
        change(request) {
            $0.begin($1)
        } exists: {
            $0.begin(true)
        }
    }

    /// It was answered with success.
    mutating func finish(_ request: RemotingCommand) {
        change(request) {
            $0.finish($1)
        } exists: {
            $0.finish(true)
        }
    }

    /// To put a key makes its namespace; to take the last one away leaves it there.
    private mutating func change(
        _ request: RemotingCommand, _ body: (inout Possible<String?>, String?) -> Void,
        exists: (inout Possible<Bool>) -> Void
    ) {
        guard let name = request["namespace"], let key = request["key"] else { return }
        toldOrder = nil
        let isPut = request.code == RequestCode.putKVConfig
        guard isPut || namespaces[name] != nil else { return }
        let value = isPut ? request["value"] : nil
        shared?.note(name, key, value)
        var namespace = namespaces[name] ?? Namespace()
        if isPut { exists(&namespace.exists) }
        var possible = namespace.values[key] ?? Possible(nil)
        body(&possible, value)
        namespace.values[key] = possible
        namespaces[name] = namespace
    }

    // MARK: Answers

    /// Whether requests to this node may have left the key with a value.
    func mayHave(_ key: String, in name: String) -> Bool {
        namespaces[name]?.values[key]?.all.contains { $0 != nil } == true
    }

    /// The values that the key may have.
    func possibleValues(at key: String, in name: String) -> [String] {
        shared?.values(at: key, in: name) ?? namespaces[name]?.values[key]?.all.compactMap { $0 } ?? []
    }

    /// Whether a key may have this value; nil is none.
    mutating func allows(_ value: String?, at key: String, in name: String) -> Bool {
        if let shared { return shared.allows(value, at: key, in: name) }
        guard namespaces[name]?.values[key] != nil else { return value == nil }
        return namespaces[name]?.values[key]?.learn(value) ?? false
    }

    /// Why a namespace cannot be as it was shown; nil shows that there is none.
    mutating func complaint(about table: [String: String]?, in name: String) -> String? {
        if let shared {
            let wrong = (table ?? [:]).sorted { $0.key < $1.key }.first {
                !shared.allows($0.value, at: $0.key, in: name)
            }
            return wrong.map { "\(name) has \($0.key) = \($0.value), which nobody ever wrote" }
        }
        guard namespaces[name] != nil else { return table == nil ? nil : "there is no namespace \(name)" }
        guard namespaces[name]?.exists.learn(table != nil) == true else {
            return table == nil ? "there is a namespace \(name)" : "there is no namespace \(name)"
        }
        guard let table else { return nil }
        for key in Set(table.keys).union(namespaces[name]?.values.keys.map { $0 } ?? []).sorted()
        where !allows(table[key], at: key, in: name) {
            let possible = namespaces[name]?.values[key]?.all.map { $0 ?? "nothing" }.joined(separator: " or ")
            return "\(name) has \(key) = \(possible ?? "nothing"), not \(table[key] ?? "nothing")"
        }
        return nil
    }
}

/// Every key-value that was ever written at some node of a cluster whose nodes copy them.
package final class SharedKeyValues {
    private var written: [String: Set<String>] = [:]

    /// None yet.
    package init() {}

    /// A request has written it, or somebody into a file.
    package func note(_ name: String, _ key: String, _ value: String?) {
        if let value { written["\(name)\n\(key)", default: []].insert(value) }
    }

    func values(at key: String, in name: String) -> [String] { written["\(name)\n\(key)"]?.sorted() ?? [] }

    func allows(_ value: String?, at key: String, in name: String) -> Bool {
        value.map { written["\(name)\n\(key)"]?.contains($0) == true } ?? true
    }
}
