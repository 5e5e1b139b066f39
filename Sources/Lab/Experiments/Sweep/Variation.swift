import ClusterConfiguration

/// A place in a scenario's file, and the values that it is to have in turn.
package struct Variation: Hashable, Sendable {
    /// Keys with dots between; entries of lists count from 1: `faults.1.percent`.
    package var place: String
    /// As they would be written there; at least one, none twice.
    package var values: [String]

    /// More than a picture shows.
    static let valueLimit = 100

    init(place: String, values: [String]) { (self.place, self.values) = (place, values) }

    /// Reads `timings.expiry=10s,30s`; nil for anything else. A comma inside brackets or braces belongs to its value.
    package init?(_ text: String) {
        guard let setting = Scenario.Setting(text) else { return nil }
        var seen: Set<String> = []
        place = setting.key
        var depth = 0
        let parts = setting.value.split { letter in
            if "[{".contains(letter) { depth += 1 } else if "]}".contains(letter) { depth -= 1 }
            return letter == "," && depth <= 0
        }
        values = (depth == 0 ? parts : setting.value.split(separator: ",")).map(tidied).filter {
            !$0.isEmpty && seen.insert($0).inserted
        }
        guard (1...Self.valueLimit).contains(values.count) else { return nil }
    }

    /// Reads the section `vary`.
    static func all(in node: YAMLNode?, log: FaultLog) -> [Variation] {
        guard let node else { return [] }
        let advice = "vary: give a path and 1 to \(valueLimit) values, such as timings.expiry: [30s, 120s]"
        guard case .mapping(let entries) = node.content else {
            log.report(node.line, advice)
            return []
        }
        return entries.compactMap { entry in
            let items = if case .sequence(let items) = entry.value.content { items } else { [entry.value] }
            let words = items.map { item -> String in
                if case .scalar(let text, _) = item.content { text } else { item.text }
            }
            if let read = Variation("\(entry.key)=\(words.joined(separator: ","))") {
                return read
            }
            log.report(entry.line, advice)
            return nil
        }
    }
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
