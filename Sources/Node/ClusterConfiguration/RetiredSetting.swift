/// A setting that has no effect. Stored configurations and scenarios may name it, so it is accepted with any value.
package struct RetiredSetting: Sendable {
    /// As in cluster.yaml: `section.key`.
    package let key: String
    /// Why it has no effect, as a clause.
    package let reason: String

    static let all = [
        RetiredSetting(key: "limits.routeCacheBytes", reason: "whole routes are not cached"),
        RetiredSetting(key: "gossip.applyUnregister", reason: "a broker must unregister at every node"),
        RetiredSetting(
            key: "gossip.replicate",
            reason: "modes protect and replicate copy all key-values, and no mode copies write permissions"),
    ]
}

extension YAMLNode {
    /// Takes the retired settings out of a document, and returns each with its line.
    @discardableResult
    package mutating func removeRetiredSettings() -> [(setting: RetiredSetting, line: Int)] {
        RetiredSetting.all.compactMap { setting in
            remove(at: setting.key.split(separator: ".")[...]).map { (setting, $0) }
        }
    }

    /// Removes the key at a path, and returns its line; nil if there is none.
    private mutating func remove(at path: ArraySlice<Substring>) -> Int? {
        guard case .mapping(var entries) = content, let index = entries.firstIndex(where: { $0.key[...] == path.first })
        else { return nil }
        defer { content = .mapping(entries) }
        return path.count > 1 ? entries[index].value.remove(at: path.dropFirst()) : entries.remove(at: index).line
    }
}
