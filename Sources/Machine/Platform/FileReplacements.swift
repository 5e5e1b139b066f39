/// New contents on their way into the files of a `FileStore`: of each path one is being written, and at most one waits.
///
/// A later content takes the place of the one that waits, and whoever waited for that waits for the later one. A flood of changes costs
/// no flood of copies, and no longer than two writes.
package struct FileReplacements {
    /// What is to be written at once.
    package struct Replacement {
        /// The file's new content.
        package var content: [UInt8]
        /// Whether the old one is kept beside it.
        package var backup: Bool
        /// Who waits for it.
        package var completions: [(PlatformError?) -> Void]
    }

    /// By path under way: what comes next, if anything does.
    private var waiting: [String: Replacement?] = [:]

    /// Nothing to write.
    package init() {}

    /// Takes a content in; answers it if it is to be written now.
    package mutating func add(
        _ path: String, _ content: [UInt8], backup: Bool, _ completion: @escaping (PlatformError?) -> Void
    ) -> Replacement? {
        let replacement = Replacement(content: content, backup: backup, completions: [completion])
        // Taken out and put back, so that the list grows in place.
        guard let underWay = waiting.removeValue(forKey: path) else {
            waiting[path] = .some(nil)
            return replacement
        }
        guard var next = underWay else {
            waiting[path] = .some(replacement)
            return nil
        }
        next.content = content
        next.backup = next.backup || backup
        next.completions.append(completion)
        waiting[path] = .some(next)
        return nil
    }

    /// A path has been written; answers what is to be written there next.
    package mutating func next(_ path: String) -> Replacement? {
        let next = waiting.removeValue(forKey: path) ?? nil
        if next != nil { waiting[path] = .some(nil) }
        return next
    }
}
