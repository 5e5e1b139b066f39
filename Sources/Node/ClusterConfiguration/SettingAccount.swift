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

    /// Names in one warning. It keeps a line of log readable.
    private static let namesPerWarning = 12

    package init() {}

    /// Adds an entry. If it is applied, it overrides the earlier entries with its key.
    package mutating func add(_ name: String, at place: String, key: String? = nil, _ status: Status = .applied) {
        let key = key ?? name
        if status == .applied { revise { $0.key == key ? .overridden(by: place) : nil } }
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
        }
    }

    /// Where the value in force was given; nil for a default.
    package func place(of key: String) -> String? { entries.last { $0.key == key && $0.status == .applied }?.place }

    /// Sentences that name every entry that is unknown or has no effect. Entries with the same source and reason share one.
    package var warnings: [String] {
        var groups: [[Entry]] = []
        for entry in entries {
            let index = groups.lastIndex { $0[0].status == entry.status && $0[0].source == entry.source }
            if let index, groups[index].count < Self.namesPerWarning {
                groups[index].append(entry)
            } else {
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
