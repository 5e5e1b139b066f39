import ClusterConfiguration

/// A place in a scenario's file, and the values that it is to have in turn.
package struct Variation: Hashable, Sendable {
    /// Keys with dots between; entries of lists count from 1: `faults.1.percent`.
    package var place: String
    /// As they would be written there; at least one, none twice.
    package var values: [String]

    /// The names of the levels that have one, by value.
    private var names: [String: String] = [:]

    /// More than a picture shows.
    static let valueLimit = 100
    /// In characters. A name must fit one line of a chart.
    private static let nameLimit = 50
    /// In characters. A longer value is too wide for a column of a table.
    private static let labelLimit = 24

    init(place: String, values: [String]) { (self.place, self.values) = (place, values) }

    /// Reads `timings.expiry=10s,30s`; nil for anything else. A comma inside brackets or braces belongs to its value.
    ///
    /// A level with a name is `{name: short, value: 10s}`.
    package init?(_ text: String) {
        guard let setting = Scenario.Setting(text) else { return nil }
        var (depth, isQuoted) = (0, false)
        let parts = setting.value.split { letter in
            if letter == "\"", depth > 0 { isQuoted.toggle() }
            if isQuoted { return false }
            if "[{".contains(letter) { depth += 1 } else if "]}".contains(letter) { depth -= 1 }
            return letter == "," && depth <= 0
        }
        self.init(place: setting.key, levels: (depth == 0 ? parts : setting.value.split(separator: ",")).map(tidied))
    }

    /// Nil if a named level lacks its name or value, or shares one with another level.
    private init?(place: String, levels: [String]) {
        self.init(place: place, values: [])
        for level in levels where !level.isEmpty && values.count <= Self.valueLimit {
            if let (name, value) = Self.named(level) {
                guard (1...Self.nameLimit).contains(name.count), !value.isEmpty, !values.contains(value) else {
                    return nil
                }
                names[value] = name
                values.append(value)
            } else if !values.contains(level) {
                values.append(level)
            } else if names[level] != nil {
                return nil
            }
        }
        guard (1...Self.valueLimit).contains(values.count), Set(labels).count == values.count else { return nil }
    }

    private static func named(_ level: String) -> (name: String, value: String)? {
        guard level.hasPrefix("{"), let node = try? ConfigurationFile.document(in: Array(level.utf8), name: ""),
            case .mapping(let entries) = node.content, entries.map(\.key).sorted() == ["name", "value"]
        else { return nil }
        let words = entries.sorted { $0.key < $1.key }.map { tidied(word(of: $0.value)[...]) }
        return (words[0], words[1])
    }

    private static func word(of node: YAMLNode) -> String {
        if case .scalar(let text, _) = node.content { text } else { node.text }
    }

    /// Reads the section `vary`.
    static func all(in node: YAMLNode?, log: FaultLog) -> [Variation] {
        guard let node else { return [] }
        let advice =
            "vary: give a path and 1 to \(valueLimit) values, such as timings.expiry: [30s, 120s]. A level with a name is "
            + "{name: short, value: 30s}; names have at most \(nameLimit) characters, and no name or named value repeats"
        guard case .mapping(let entries) = node.content else {
            log.report(node.line, advice)
            return []
        }
        return entries.compactMap { entry in
            let read: Variation? =
                if case .sequence(let items) = entry.value.content {
                    Variation(place: entry.key, levels: items.map { tidied(word(of: $0)[...]) })
                } else {
                    Variation("\(entry.key)=\(word(of: entry.value))")
                }
            if read == nil { log.report(entry.line, advice) }
            return read
        }
    }

    /// As it is typed after `--vary`.
    package var text: String {
        let levels = values.map { value in
            names[value].map { "{name: \(YAMLNode.scalar($0)), value: \(YAMLNode.scalar(value))}" } ?? value
        }
        return "\(place)=\(levels.joined(separator: ","))"
    }

    var hasNames: Bool { !names.isEmpty }

    /// Nil for a level without a name.
    func name(of value: String) -> String? { names[value] }

    /// What reports call a level: its name, or else its value. A value that is too long for that gets its number, such as `#2`.
    func label(of value: String) -> String {
        names[value] ?? (value.count > Self.labelLimit ? "#\((values.firstIndex(of: value) ?? 0) + 1)" : value)
    }

    var labels: [String] { values.map(label) }

    /// The label of a level, and its value if the label is only a number.
    func caption(of value: String) -> String {
        names[value] == nil && label(of: value) != value ? "\(label(of: value)): \(value)" : label(of: value)
    }

    /// What the labels stand for that are not values, a sentence each.
    package var key: [String] { values.filter { label(of: $0) != $0 }.map { "\(place)=\(label(of: $0)) is \($0)" } }
}

private func tidied(_ text: Substring) -> String { text.split(whereSeparator: \.isWhitespace).joined(separator: " ") }

extension Scenario.Setting {
    /// Reads `timeScale=1`; nil for anything else.
    package init?(_ text: String) {
        let parts = text.split(separator: "=", maxSplits: 1).map(tidied)
        guard parts.count == 2, !parts.contains("") else { return nil }
        self.init(key: parts[0], value: parts[1])
    }

    /// As it is typed.
    package var text: String { "\(key)=\(value)" }
}

extension YAMLNode {
    /// The keys of free text, in which a bracket begins no list.
    private static let textKeys: Set<Substring> = ["title", "question", "value"]

    /// Writes a value at a place. Keys that are missing are added: whether they may stand there is for the reader of the file to say.
    ///
    /// A value in brackets or braces is a list or a mapping.
    mutating func set(_ place: ArraySlice<Substring>, to value: String) throws(ValueFault) {
        let isText = place.last.map(Self.textKeys.contains) == true || place.dropLast() == ["nameserver"]
        guard !isText, value.hasPrefix("[") || value.hasPrefix("{") else {
            return try set(place, content: .scalar(value, quoted: false))
        }
        guard let node = try? ConfigurationFile.document(in: Array(value.utf8), name: "") else {
            throw ValueFault("\(quoted(value)) is not a YAML list or mapping")
        }
        try set(place, content: node.content)
    }

    private mutating func set(_ place: ArraySlice<Substring>, content new: Content) throws(ValueFault) {
        guard let step = place.first else {
            content = new
            return
        }
        switch isNull ? .mapping([]) : content {
        case .mapping(var entries):
            let index = entries.firstIndex { $0.key == step } ?? entries.count
            if index == entries.count { entries.append(YAMLEntry(key: String(step), line: line)) }
            try entries[index].value.set(place.dropFirst(), content: new)
            content = .mapping(entries)
        case .sequence(var items):
            guard let number = Int(step), number >= 1, number <= items.count else {
                throw ValueFault("\(quoted(String(step))) is not an entry of that list; use 1 to \(items.count)")
            }
            try items[number - 1].set(place.dropFirst(), content: new)
            content = .sequence(items)
        case .scalar: throw ValueFault("\(kind) has no \(quoted(String(step))) in it")
        }
    }
}
