// The manual and the programs name a setting as `log.format`, and people paste that into cluster.yaml.

extension YAMLNode {
    /// The parts of the longest key, such as `access.lookup.networks`.
    private static let deepestKey = 3

    /// Rewrites `log.format: json` as `log: {format: json}`, and merges it with the rest of that section.
    ///
    /// A setting that is given in both forms then stands twice in its section, which the reader reports with both lines.
    /// Lists are left as they are: the keys in a view are addresses, which contain dots.
    package mutating func nestDottedKeys(_ log: FaultLog) { nestDottedKeys(levels: Self.deepestKey - 1, log) }

    private mutating func nestDottedKeys(levels: Int, _ log: FaultLog) {
        guard levels > 0, case .mapping(let written) = content else { return }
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
            entries[index].value.nestDottedKeys(levels: levels - 1, log)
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
