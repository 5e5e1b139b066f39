/// A further port of a node, whose answers give brokers other addresses than those they advertise.
package struct AddressView: Hashable, Sendable {
    /// Unique among the views of a node.
    package var name: String
    /// Where the node listens for it; the host is that of its main port.
    package var port: UInt16
    /// Outer addresses, by `name:id` or by the advertised address. `name:id` wins.
    package var addresses: [String: Address]
    /// The outer address of all other brokers, with `{name}`, `{id}`, `{host}` and `{port}`; nil omits them.
    package var template: String?
    /// Whether brokers may register through it.
    package var allowsRegistration = false
    /// Whether it takes administrative requests.
    package var allowsAdministration = false
    /// Whether it takes only the requests of RocketMQ's producers and consumers.
    package var clientsOnly = false

    /// A view that only reads.
    package init(name: String, port: UInt16, addresses: [String: Address] = [:], template: String? = nil) {
        (self.name, self.port, self.addresses, self.template) = (name, port, addresses, template)
    }

    /// What clients of this view dial for a broker; nil if there is no such address.
    package func outerAddress(name: String, id: Int64, advertised: String) -> Address? {
        if let address = addresses["\(name):\(id)"] ?? addresses[advertised] { return address }
        guard let template else { return nil }
        let inner = Address(advertised)
        let host = inner.map { $0.host.contains(":") ? "[\($0.host)]" : $0.host }
        let values = ["name": name, "id": "\(id)", "host": host, "port": inner.map { "\($0.port)" }]
        var text = ""
        for (index, part) in template.split(omittingEmptySubsequences: false, whereSeparator: Self.isBrace).enumerated()
        {
            guard let value = index % 2 == 0 ? String(part) : values[String(part)] ?? nil else { return nil }
            text += value
        }
        return Address(text)
    }

    /// Whether the broker's outer address depends on its id, now or when it becomes the master.
    package func mapsByID(name: String, id: Int64, advertised: String) -> Bool {
        if addresses["\(name):\(id)"] != nil || addresses["\(name):0"] != nil { return true }
        return addresses[advertised] == nil
            && outerAddress(name: name, id: 0, advertised: advertised)
                != outerAddress(name: name, id: 1, advertised: advertised)
    }

    private static func isBrace(_ character: Character) -> Bool { character == "{" || character == "}" }

    /// The rules as one line, equal for equal rules. The port is left out: nodes of one host need different ones.
    package var rules: String {
        let entries = addresses.map { "\($0.key) -> \($0.value)" }.sorted() + (template.map { ["default \($0)"] } ?? [])
        let allowed =
            (allowsRegistration ? ["allows register"] : []) + (allowsAdministration ? ["allows administer"] : [])
        return (entries + allowed + (clientsOnly ? ["clients only"] : [])).joined(separator: ", ")
    }

    /// One sentence for each pair of brokers whose outer addresses would lead a client to the wrong one.
    package static func clashes(_ brokers: [(label: String, outer: Address)]) -> [String] {
        var owners: [Address: String] = [:]
        var found: [String] = []
        let sorted = brokers.sorted { $0.label < $1.label }.map {
            (label: $0.label, outer: Address(host: $0.outer.host.lowercased(), port: $0.outer.port))
        }
        for (label, outer) in sorted {
            if let other = owners[outer] {
                found.append("\(other) and \(label) have the same outer address \(outer)")
            } else {
                owners[outer] = label
            }
        }
        for (label, outer) in sorted where outer.port > 2 {
            let vip = Address(host: outer.host, port: outer.port - 2)
            guard let other = owners[vip] else { continue }
            found.append(
                "\(other) has the outer address \(vip), which VIP channel clients dial for \(label) (port - 2)")
        }
        return found
    }
}
