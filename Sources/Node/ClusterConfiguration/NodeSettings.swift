import Basics

/// The settings of one node: a cluster.yaml or a list of nodes, with the overrides applied.
///
/// Overrides are put into the YAML tree before it is read, so they are validated exactly as the file is.
package struct NodeSettings {
    /// The whole cluster, as this node sees it.
    package let cluster: ClusterConfiguration
    /// The node itself.
    package let node: NodeConfiguration
    /// Where each key was given, such as `cluster.yaml:3` or `HEARSAY_PEERS`. Other keys have their defaults.
    package let sources: [String: String]
    /// The keys of the cluster.yaml, before any override.
    package let fileAccount: SettingAccount

    /// The node of that name in a cluster.yaml.
    package init(file path: String, node name: String, overrides: SettingOverrides) throws(ConfigurationErrors) {
        if let peers = overrides["peers"] {
            throw ConfigurationErrors(
                peers.source, "a list of peers cannot be combined with \(path), which lists the nodes")
        }
        let bytes = try ConfigurationFile.read(path)
        var names: [String] = []
        if name != name.lowercased() {
            // `hearsay init` names each node after its host, in lower case.
            names = (try? ClusterConfiguration.load(path: path, overrides: overrides))?.nodes.map(\.name) ?? []
        }
        let found = !names.contains(name) && names.contains(name.lowercased()) ? name.lowercased() : name
        try self.init(bytes: bytes, fileName: path, node: found, overrides) { _, _ in }
    }

    /// One of the listed nodes, without a file.
    ///
    /// - Parameter source: of the list, which makes `protect` the default mode. nil for a node that is alone.
    package init(
        nodes: [(name: String, address: Address)], source: String?, node name: String, overrides: SettingOverrides
    ) throws(ConfigurationErrors) {
        try self.init(bytes: [], fileName: "settings", node: name, overrides) { document, log in
            let line = log.line(for: source ?? "default")
            func scalar(_ text: String) -> YAMLNode { YAMLNode(content: .scalar(text, quoted: true), line: line) }
            let items = nodes.map { node in
                var item = YAMLNode(content: .mapping([]), line: line)
                item.set(["name"], to: scalar(node.name))
                item.set(["listen"], to: scalar(node.address.description))
                return item
            }
            var root = YAMLNode(content: .mapping([]), line: line)
            root.set(["nodes"], to: YAMLNode(content: .sequence(items), line: line))
            if source != nil { root.set(["gossip", "mode"], to: scalar("protect")) }
            document = root
        }
    }

    private init(
        bytes: [UInt8], fileName: String, node name: String, _ overrides: SettingOverrides,
        prepare: (inout YAMLNode?, FaultLog) -> Void
    ) throws(ConfigurationErrors) {
        var sources: [String: String] = [:]
        var account: SettingAccount?
        cluster = try ClusterConfiguration.parse(bytes: bytes, fileName: fileName) { document, log in
            account = document?.account(ofNode: name, log)
            prepare(&document, log)
            document?.apply(overrides, ofNode: name, log)
            for setting in Setting.ofNode {
                let path = setting.key.split(separator: ".").map(String.init)
                sources[setting.key] = document?.line(of: path == ["peers"] ? ["nodes"] : path, ofNode: name).map(
                    log.source)
            }
        }
        guard let node = cluster.node(named: name) else {
            let names = cluster.nodes.map(\.name)
            let hint = nearestName(to: name, among: names).map { "; did you mean '\($0)'?" } ?? ""
            throw ConfigurationErrors(
                "hearsay", "\(fileName) has no node \(quoted(name)); it has \(names.joined(separator: ", "))\(hint)")
        }
        self.node = node
        fileAccount = account ?? SettingAccount()
        if cluster.tls.authority == nil, cluster.tls.clientCertificates != .none,
            let empty = overrides.account.entries.last(where: { $0.key == "tls.authority" })
        {
            throw ConfigurationErrors(
                empty.place, "tls.authority is empty, so any client certificate would be accepted: name the CA's file")
        }
        sources["nodes.name"] = overrides["nodes.name"]?.source ?? sources["nodes.name"]
        sources["gossip.mode"] = sources["nodes.gossipMode"] ?? sources["gossip.mode"]
        self.sources = sources
    }
}

extension ClusterConfiguration {
    /// Reads a file with those overrides that concern all nodes.
    package static func load(path: String, overrides: SettingOverrides) throws(ConfigurationErrors)
        -> ClusterConfiguration
    {
        try parse(bytes: try ConfigurationFile.read(path), fileName: path) { $0?.apply(overrides, ofNode: nil, $1) }
    }
}

extension YAMLNode {
    /// One entry for each key. The reader refuses unknown and repeated keys, so none is missed. The other nodes count as `nodes`.
    fileprivate func account(ofNode name: String, _ log: FaultLog) -> SettingAccount {
        let keys = ["nodes", "brokers", "timings.routePoll"] + Setting.ofNode.map(\.key).filter { $0 != "nodes.name" }
        let found = keys.compactMap { key in
            line(of: key.split(separator: ".").map(String.init), ofNode: name).map { (line: $0, key: key) }
        }
        var account = SettingAccount()
        for (line, key) in found.sorted(by: <) { account.add(key, at: log.source(of: line)) }
        var rest = self
        for (retired, line) in rest.removeRetiredSettings() {
            account.add(retired.key, at: log.source(of: line), .withoutEffect(retired.reason))
        }
        return account
    }

    fileprivate mutating func apply(_ overrides: SettingOverrides, ofNode name: String?, _ log: FaultLog) {
        for setting in Setting.ofNode where !["peers", "nodes.name"].contains(setting.key) {
            guard let value = overrides[setting.key] else { continue }
            let path = setting.key.split(separator: ".").map(String.init)
            set(path, to: value.node(setting.form, line: log.line(for: value.source)), ofNode: name)
        }
    }

    /// Sets the value at a path of keys, and adds the mappings that are missing. In a list the path leads into the entry with
    /// this `name`. Anything else that is in the way stays, for the reader to report.
    fileprivate mutating func set(_ path: [String], to value: YAMLNode, ofNode name: String? = nil) {
        guard let key = path.first else {
            self = value
            return
        }
        if isNull { content = .mapping([]) }
        switch content {
        case .scalar: break
        case .sequence(var items):
            guard let index = items.firstIndex(where: { $0.isNode(name) }) else { return }
            items[index].set(path, to: value)
            content = .sequence(items)
        case .mapping(var entries):
            let index = entries.firstIndex { $0.key == key } ?? entries.count
            if index == entries.count { entries.append(YAMLEntry(key: key, line: value.line)) }
            if path.count == 1 { entries[index].line = value.line }
            entries[index].value.set(Array(path.dropFirst()), to: value, ofNode: name)
            content = .mapping(entries)
        }
    }

    /// The line of the key at such a path; nil if there is none.
    fileprivate func line(of path: [String], ofNode name: String) -> Int? {
        switch content {
        case .scalar: return nil
        case .sequence(let items): return items.first { $0.isNode(name) }?.line(of: path, ofNode: name)
        case .mapping(let entries):
            guard let entry = entries.first(where: { $0.key == path.first }) else { return nil }
            return path.count == 1 ? entry.line : entry.value.line(of: Array(path.dropFirst()), ofNode: name)
        }
    }

    private func isNode(_ name: String?) -> Bool {
        guard case .mapping(let entries) = content,
            case .scalar(let text, _)? = entries.first(where: { $0.key == "name" })?.value.content
        else { return false }
        return text == name
    }
}
