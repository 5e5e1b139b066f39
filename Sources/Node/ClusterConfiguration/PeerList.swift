import Basics

/// The nodes of a cluster as RocketMQ's `namesrvAddr` lists them: `host1:9876;host2:9876`.
package struct PeerList {
    /// In the order given, none twice. The names follow from the addresses, so all nodes agree on them.
    package private(set) var nodes: [(name: String, address: Address)] = []
    /// For messages.
    package let source: String

    private static let usualPort: UInt16 = 9876

    /// Reads the list. An entry without a port has 9876. It refuses more nodes than a cluster may have.
    package init(_ value: SettingOverrides.Value) throws(ConfigurationErrors) {
        source = value.source
        var seen: Set<Address> = []
        for item in value.items() {
            guard let address = Address(item.lowercased(), defaultPort: Self.usualPort) else {
                throw ConfigurationErrors(source, "\(quoted(item)) is not a valid address; write host1:9876;host2:9876")
            }
            if let fault = address.dialingFault(for: "the other nodes") {
                throw ConfigurationErrors(source, "\(quoted(item)) \(fault)")
            }
            if seen.insert(Address(host: String(address.hostWithoutFinalDot), port: address.port)).inserted {
                nodes.append((Self.name(of: address), address))
            }
        }
        if nodes.isEmpty { throw ConfigurationErrors(source, "the list is empty") }
        let limit = ClusterConfiguration.Counts.nodes
        if nodes.count > limit {
            throw ConfigurationErrors(source, "has \(nodes.count) entries; at most \(limit) are allowed")
        }
    }

    /// The same from the words of a command line.
    package init(_ words: [String], source: String) throws(ConfigurationErrors) {
        try self.init(SettingOverrides.Value(text: words.joined(separator: ";"), source: source))
    }

    /// The host, with the port unless that is 9876: `host1`, `10.0.0.1-9886`, `fd00--1`.
    package static func name(of address: Address) -> String {
        let host =
            (address.host.hasPrefix(":") ? "0" : "")
            + address.hostWithoutFinalDot.lowercased().map { $0 == ":" ? "-" : $0 }
        let name = address.port == usualPort ? host : "\(host)-\(address.port)"
        if NameRule.label.allows(name) { return name }
        // Too long, as some names in Kubernetes are.
        let hash = KeyedHash(low: 0, high: 0).hash(Array(name.utf8))
        return "\(name.prefix(48))-\(String(hash >> 32, radix: 16))"
    }

    /// The node that a name, an entry of the list or a host that occurs once stands for.
    package func node(called word: String) -> (name: String, address: Address)? {
        let (word, address) = (word.lowercased(), Address(word.lowercased()))
        let onHost = nodes.filter { $0.address.isSame(as: Address(host: word, port: $0.address.port)) }
        return nodes.first { $0.name == word || $0.address.isSame(as: address) }
            ?? (onHost.count == 1 ? onHost[0] : nil)
    }
}

extension Address {
    fileprivate func isSame(as other: Address?) -> Bool {
        port == other?.port && hostWithoutFinalDot == other?.hostWithoutFinalDot
    }
}
