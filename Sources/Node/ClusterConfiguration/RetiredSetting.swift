/// A setting that has no effect. Stored configurations and scenarios may name it, so it is accepted with any value.
package struct RetiredSetting: Sendable {
    /// As in cluster.yaml: `section.key`.
    let key: String
    /// One word of the key's list; nil if the whole key is retired.
    var word: String?
    /// Why it has no effect, as a clause.
    package let reason: String

    static let all = [
        RetiredSetting(key: "limits.routeCacheBytes", reason: "whole routes are not cached"),
        RetiredSetting(key: "gossip.applyUnregister", reason: "a broker must unregister at every node"),
        RetiredSetting(
            key: "gossip.replicate", word: "perm",
            reason: "write permissions are not replicated; change them at every node, or use hearsay drain"),
    ]

    /// For messages.
    package var name: String { word.map { "\(key).\($0)" } ?? key }
}

extension YAMLNode {
    /// Takes the retired settings out of a document, and returns each with its line.
    @discardableResult
    package mutating func removeRetiredSettings() -> [(setting: RetiredSetting, line: Int)] {
        RetiredSetting.all.compactMap { setting in
            remove(setting.word, at: setting.key.split(separator: ".")[...]).map { (setting, $0) }
        }
    }

    /// Removes the key at a path, or only a word of its list. Returns the line of that key if anything was removed.
    private mutating func remove(_ word: String?, at path: ArraySlice<Substring>) -> Int? {
        guard case .mapping(var entries) = content, let index = entries.firstIndex(where: { $0.key[...] == path.first })
        else { return nil }
        defer { content = .mapping(entries) }
        if path.count > 1 { return entries[index].value.remove(word, at: path.dropFirst()) }
        guard let word else { return entries.remove(at: index).line }
        guard case .sequence(let items) = entries[index].value.content else { return nil }
        let kept = items.filter { if case .scalar(word, _) = $0.content { false } else { true } }
        entries[index].value.content = .sequence(kept)
        return kept.count < items.count ? entries[index].line : nil
    }
}
