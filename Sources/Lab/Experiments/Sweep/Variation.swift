import ClusterConfiguration

/// A place in a scenario's file, and the values that it is to have in turn.
public struct Variation: Hashable, Sendable {
    /// Keys with dots between; entries of lists count from 1: `faults.1.percent`.
    public var place: String
    /// As they would be written there; at least one, none twice.
    public var values: [String]

    /// More than a picture shows.
    static let valueLimit = 100

    /// Reads `timings.expiry=10s,30s`; nil for anything else.
    public init?(_ text: String) {
        guard let setting = Scenario.Setting(text) else { return nil }
        var seen: Set<String> = []
        place = setting.key
        values = setting.value.split(separator: ",").map(tidied).filter { !$0.isEmpty && seen.insert($0).inserted }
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
            let words = items.compactMap { item -> String? in
                if case .scalar(let text, _) = item.content { text } else { nil }
            }
            if words.count == items.count, let read = Variation("\(entry.key)=\(words.joined(separator: ","))") {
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
    public init?(_ text: String) {
        let parts = text.split(separator: "=", maxSplits: 1).map(tidied)
        guard parts.count == 2, !parts.contains("") else { return nil }
        self.init(key: parts[0], value: parts[1])
    }

    /// As it is typed.
    public var text: String { "\(key)=\(value)" }
}

extension YAMLNode {
    /// Writes a value at a place. Keys that are missing are added: whether they may stand there is for the reader of the file to say.
    mutating func set(_ place: ArraySlice<Substring>, to value: String) throws(ValueFault) {
        guard let step = place.first else {
            content = .scalar(value, quoted: false)
            return
        }
        switch isNull ? .mapping([]) : content {
        case .mapping(var entries):
            let index = entries.firstIndex { $0.key == step } ?? entries.count
            if index == entries.count { entries.append(YAMLEntry(key: String(step), line: line)) }
            try entries[index].value.set(place.dropFirst(), to: value)
            content = .mapping(entries)
        case .sequence(var items):
            guard let number = Int(step), number >= 1, number <= items.count else {
                throw ValueFault("\(quoted(String(step))) is not an entry of that list; use 1 to \(items.count)")
            }
            try items[number - 1].set(place.dropFirst(), to: value)
            content = .sequence(items)
        case .scalar: throw ValueFault("\(kind) has no \(quoted(String(step))) in it")
        }
    }
}
