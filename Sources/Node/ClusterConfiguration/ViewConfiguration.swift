import AccessControl
import Basics

/// One entry of `views`: a further port of every node, with other broker addresses in its answers.
package struct ViewConfiguration: Hashable, Sendable {
    /// Its `port` is 0 if `portOffset` is given.
    private var view: AddressView
    private var portOffset = 0

    /// Whether the port takes only the requests of RocketMQ's producers and consumers.
    package var clientsOnly: Bool { view.clientsOnly }

    /// The view as one node serves it.
    package func view(at node: NodeConfiguration) -> AddressView {
        var view = view
        if view.port == 0 { view.port = UInt16(clamping: Int(node.listen.port) + portOffset) }
        return view
    }

    enum Key: String, SectionKey {
        case name, port, portOffset, addresses, `default`, allow, clientsOnly
        static let section = "views"
    }

    private static let limit = 16

    /// Reads the list, each view with the line of its port. A text in place of the list, as from a variable, is read as YAML.
    static func read(_ root: MappingReader<RootKey>, nodes: [NodeConfiguration]) -> [Located<ViewConfiguration>] {
        var readers: [MappingReader<Key>] = []
        if case .scalar(let text, _)? = root.node(.views)?.content {
            do {
                var document = try YAMLParser.document(in: Array(text.utf8))
                document?.move(to: root.line(of: .views))
                let entry = document.map { YAMLEntry(key: RootKey.views.rawValue, line: $0.line, value: $0) }
                let outer = YAMLNode(content: .mapping(entry.map { [$0] } ?? []), line: root.line)
                readers = MappingReader<RootKey>(outer, line: root.line, log: root.log).list(.views, limit: limit)
            } catch {
                root.report(.views, error.message)
            }
        } else {
            readers = root.list(.views, limit: limit)
        }
        return readers.compactMap { reader in
            ViewConfiguration(reader, nodes: nodes).map {
                Located(value: $0, line: reader.line(of: reader.isGiven(.port) ? .port : .portOffset))
            }
        }
    }

    private init?(_ reader: MappingReader<Key>, nodes: [NodeConfiguration]) {
        let name = reader.requiredName(.name)
        view = AddressView(name: name?.value ?? "", port: 0, addresses: Self.addresses(reader))
        view.template = Self.template(reader)
        let allowed: [RequestClass] = reader.choices(.allow, limit: RequestClass.allCases.count)
        (view.allowsRegistration, view.allowsAdministration) = (
            allowed.contains(.register), allowed.contains(.administer)
        )
        view.clientsOnly = reader.boolean(.clientsOnly, default: allowed.isEmpty)
        if view.clientsOnly, view.allowsRegistration || view.allowsAdministration {
            reader.report(.allow, "cannot be combined with clientsOnly; use a second view for brokers and tools")
        }
        view.port = UInt16(reader.integer(.port, in: 1...65_535, default: 0))
        let highest = nodes.map { Int($0.listen.port) }.max() ?? 0
        portOffset = reader.integer(.portOffset, in: 1...max(1, 65_535 - highest), default: 0)
        if reader.isGiven(.port) == reader.isGiven(.portOffset) {
            reader.report(.port, "give either port, or portOffset (relative to each node's own port)")
            return nil
        }
        if !reader.isGiven(.addresses), !reader.isGiven(.default), !reader.hasUnknownKeys {
            reader.report(.addresses, "give addresses or default; without them the view has no brokers")
        }
        for clash in AddressView.clashes(view.addresses.map { ($0.key, $0.value) }) {
            reader.report(.addresses, clash)
        }
        if name == nil || view.port == 0 && portOffset == 0 { return nil }
    }

    private static func addresses(_ reader: MappingReader<Key>) -> [String: Address] {
        guard let node = reader.node(.addresses) else { return [:] }
        guard case .mapping(let entries) = node.content else {
            reader.report(.addresses, "must be a mapping such as {\"broker-a:0\": \"host:port\"}, not \(node.kind)")
            return [:]
        }
        var addresses: [String: Address] = [:]
        for entry in entries {
            func report(_ fault: String) { reader.log.report(entry.line, "views.addresses: \(fault)") }
            guard let colon = entry.key.lastIndex(of: ":"), Int64(entry.key[colon...].dropFirst()) != nil else {
                report("\(quoted(entry.key)) is neither name:id, as in broker-a:0, nor an advertised host:port")
                continue
            }
            guard case .scalar(let text, _) = entry.value.content, let address = Address(text) else {
                report("\(entry.value.kind) is not a valid address; write host:port")
                continue
            }
            if let fault = address.dialingFault(for: "clients") { report("\(quoted(text)) \(fault)") }
            if addresses.updateValue(address, forKey: entry.key) != nil {
                report("\(quoted(entry.key)) is given twice")
            }
        }
        return addresses
    }

    private static func template(_ reader: MappingReader<Key>) -> String? {
        guard reader.isGiven(.default), let text = reader.text(.default) else { return nil }
        let example = AddressView(name: "", port: 0, template: text).outerAddress(
            name: "broker", id: 0, advertised: "10.0.0.1:10911")
        let isBalanced = text.count { $0 == "{" } == text.count { $0 == "}" }
        guard isBalanced, let example, example.dialingFault(for: "clients") == nil else {
            reader.report(
                .default,
                "\(quoted(text)) does not expand to a valid host:port; it may use {name}, {id}, {host} and {port}")
            return nil
        }
        return text
    }
}

extension YAMLNode {
    /// Puts the node and everything in it on one line.
    fileprivate mutating func move(to line: Int) {
        self.line = line
        switch content {
        case .scalar: break
        case .sequence(var items):
            for index in items.indices { items[index].move(to: line) }
            content = .sequence(items)
        case .mapping(var entries):
            for index in entries.indices {
                entries[index].line = line
                entries[index].value.move(to: line)
            }
            content = .mapping(entries)
        }
    }
}
