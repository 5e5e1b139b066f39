/// What became of every line, variable, option and flag that the operator wrote for a node.
///
/// It holds names and places but no values, so it can be printed without revealing a secret.
package struct SettingAccount {
    package enum Status: Hashable {
        case applied
        /// The place of the entry that is used instead.
        case overridden(by: String)
        /// The reason, as a clause.
        case withoutEffect(String)
        /// The hint is a clause, such as `did you mean listenPort?`.
        case unknown(hint: String?)

        /// The status of an empty value.
        package static let empty = withoutEffect("an empty value means not set")

        /// As `check` prints it.
        package var text: String {
            switch self {
            case .applied: "applied"
            case .overridden(let place): "overridden by \(place)"
            case .withoutEffect: "without effect"
            case .unknown: "unknown"
            }
        }
    }

    package struct Entry {
        /// `namesrv.properties:3`, `HEARSAY_PEERS` or `--set`.
        package let place: String
        /// As written.
        package let name: String
        /// The setting that it stands for. Of the entries with the same key, at most one is applied.
        package let key: String
        package fileprivate(set) var status: Status
    }

    /// From the weakest source to the strongest.
    package private(set) var entries: [Entry] = []
    /// By key, the index of the applied entry.
    private var applied: [String: Int] = [:]

    /// Names in one warning. It keeps a line of log readable.
    private static let namesPerWarning = 12
    /// How often a name of one source is reported. A script that appends to a file at every start repeats it without end.
    private static let repetitions = 10

    package init() {}

    /// Adds an entry. If it is applied, it overrides the earlier entries with its key.
    package mutating func add(_ name: String, at place: String, key: String? = nil, _ status: Status = .applied) {
        let key = key ?? name
        if status == .applied, let earlier = applied.updateValue(entries.count, forKey: key) {
            entries[earlier].status = .overridden(by: place)
        }
        entries.append(Entry(place: place, name: withoutValue(name), key: key, status: status))
    }

    /// Adds the entries of a stronger source.
    package mutating func add(_ other: SettingAccount) {
        for entry in other.entries { add(entry.name, at: entry.place, key: entry.key, entry.status) }
    }

    /// Changes the status of each applied entry for which `status` returns one.
    package mutating func revise(_ status: (Entry) -> Status?) {
        for index in entries.indices where entries[index].status == .applied {
            entries[index].status = status(entries[index]) ?? .applied
            if entries[index].status != .applied { applied[entries[index].key] = nil }
        }
    }

    /// Where the value in force was given; nil for a default.
    package func place(of key: String) -> String? { applied[key].map { entries[$0].place } }

    /// The entries in their order, but of a name that a source repeats, only the last ones and the applied one.
    ///
    /// - Returns: each with the number of entries with its name that are omitted before it.
    package var reported: [(entry: Entry, omitted: Int)] {
        let repeated = Dictionary(grouping: entries.indices) { [String(entries[$0].source), entries[$0].name] }
        let kept = repeated.values.flatMap { all -> [(index: Int, omitted: Int)] in
            let shown = all.dropLast(Self.repetitions).filter { entries[$0].status == .applied }
            return (shown + all.suffix(Self.repetitions)).enumerated().map {
                ($1, $0 == shown.count ? max(0, all.count - shown.count - Self.repetitions) : 0)
            }
        }
        return kept.sorted { $0.index < $1.index }.map { (entries[$0.index], $0.omitted) }
    }

    /// Sentences that name every entry that is unknown or has no effect. Entries with the same source and reason share one.
    package var warnings: [String] {
        var (groups, latest) = ([[Entry]](), [Substring: [Status: Int]]())
        for (entry, _) in reported {
            if let index = latest[entry.source]?[entry.status], groups[index].count < Self.namesPerWarning {
                groups[index].append(entry)
            } else {
                latest[entry.source, default: [:]][entry.status] = groups.count
                groups.append([entry])
            }
        }
        return groups.compactMap(Self.warning).map(withPunctuationHint)
    }

    private static func warning(_ group: [Entry]) -> String? {
        let (first, isOne) = (group[0], group.count == 1)
        let names = group.map(\.name).joined(separator: ", ")
        let subject = names == first.place ? names : "\(isOne ? first.place[...] : first.source): \(names)"
        switch first.status {
        case .applied, .overridden: return nil
        case .withoutEffect(let reason): return "\(subject) \(isOne ? "has" : "have") no effect: \(reason)"
        case .unknown(let hint):
            let verdict = isOne ? "is not a known setting and is ignored" : "are not known settings and are ignored"
            return "\(subject) \(verdict)\(hint.map { "; \($0)" } ?? "")"
        }
    }
}

extension SettingAccount.Entry {
    /// The place without its line number.
    fileprivate var source: Substring {
        guard let colon = place.lastIndex(of: ":"), Int(place[colon...].dropFirst()) != nil else { return place[...] }
        return place[..<colon]
    }
}
