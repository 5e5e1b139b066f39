// The manual and the programs name a setting as `log.format`, and people paste that into cluster.yaml.

extension YAMLNode {
    /// Rewrites `log.format: json` as `log: {format: json}`, and merges it with the rest of that section.
    ///
    /// A setting that is given in both forms then stands twice in its section, which the reader reports with both lines.
    ///
    /// - Parameter deepSection: the one whose keys are split again, as in `access.lookup.networks`. Elsewhere a key may be a name
    ///   or an address that contains dots.
    package mutating func nestDottedKeys(deepSection: String, _ log: FaultLog) {
        guard case .mapping(var sections) = content else { return }
        for index in sections.indices { sections[index].value.removeFromKeys(prefix: sections[index].key + ".") }
        content = .mapping(sections)
        splitKeys(againIn: deepSection, log)
    }

    /// Lets `nodes.http` stand in an entry of `nodes`, and `log.format` in the section `log`.
    private mutating func removeFromKeys(prefix: String) {
        switch content {
        case .mapping(var entries):
            for index in entries.indices where entries[index].key.hasPrefix(prefix) {
                entries[index].key.removeFirst(prefix.count)
            }
            content = .mapping(entries)
        case .sequence(var items):
            for index in items.indices { items[index].removeFromKeys(prefix: prefix) }
            content = .sequence(items)
        default: break
        }
    }

    private mutating func splitKeys(againIn section: String?, _ log: FaultLog) {
        guard case .mapping(let written) = content else { return }
        var entries: [YAMLEntry] = []
        var dotted: [String: [YAMLEntry]] = [:]
        var sections = Set(written.map(\.key))
        for entry in written {
            let parts = entry.key.split(separator: ".", maxSplits: 1).map(String.init)
            guard parts.count == 2 else {
                entries.append(entry)
                continue
            }
            if sections.insert(parts[0]).inserted { entries.append(YAMLEntry(key: parts[0], line: entry.line)) }
            dotted[parts[0], default: []].append(YAMLEntry(key: parts[1], line: entry.line, value: entry.value))
        }
        for index in entries.indices {
            if let inner = dotted.removeValue(forKey: entries[index].key) { entries[index].add(inner, log) }
            if entries[index].key == section { entries[index].value.splitKeys(againIn: nil, log) }
        }
        content = .mapping(entries)
    }
}

extension YAMLEntry {
    fileprivate mutating func add(_ inner: [YAMLEntry], _ log: FaultLog) {
        if value.isNull {
            value.content = .mapping(inner)
        } else if case .mapping(let own) = value.content {
            value.content = .mapping((own + inner).sorted { $0.line < $1.line })
        } else {
            for entry in inner {
                let advice =
                    if case .sequence = value.content {
                        "is a list; write \(quoted(entry.key)) into each of its entries that needs it"
                    } else {
                        "is a single value; remove one of the two"
                    }
                log.report(entry.line, "\(quoted("\(key).\(entry.key)")): \(quoted(key)) on line \(line) \(advice)")
            }
        }
    }
}
