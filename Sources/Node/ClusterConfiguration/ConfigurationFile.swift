import Basics
import Glibc
import LocalSystem
import Platform

/// A YAML file of ours.
package enum ConfigurationFile {
    /// The text of a file of at most 1 MiB, in UTF-8.
    package static func read(_ path: String) throws(ConfigurationErrors) -> [UInt8] {
        do {
            return Array(try readText(path, limit: YAMLLimits.fileBytes).utf8)
        } catch {
            let words = error.name == "EFBIG" ? "larger than 1 MiB" : error.message
            throw ConfigurationErrors(errors: [
                ConfigurationError(file: path, line: nil, message: words.prefix(1).lowercased() + words.dropFirst())
            ])
        }
    }

    /// The file's one document, nil when it holds nothing but comments; `name` is what messages call the file.
    package static func document(in bytes: [UInt8], name: String) throws(ConfigurationErrors) -> YAMLNode? {
        do {
            return try YAMLParser.document(in: bytes)
        } catch {
            throw ConfigurationErrors(errors: [.init(file: name, line: error.line, message: error.message)])
        }
    }

    /// Runs `read`. If it finds faults, a hint on the first stray character in the file precedes them.
    ///
    /// - Parameter prose: the top-level keys whose values are free text, in which any character is right.
    package static func namingStrayCharacters<Value>(
        in bytes: [UInt8], name: String, prose: [String] = [], _ read: () throws(ConfigurationErrors) -> Value
    ) throws(ConfigurationErrors) -> Value {
        do {
            return try read()
        } catch {
            guard let stray = strayCharacter(in: bytes, prose: prose) else { throw error }
            let first = ConfigurationError(file: name, line: stray.line, message: stray.message)
            throw ConfigurationErrors(errors: [first] + error.errors)
        }
    }

    /// What text from web pages and chats brings along and nobody sees, for a file that has faults; nil when there is none of it.
    private static func strayCharacter(in bytes: [UInt8], prose: [String]) -> (line: Int, message: String)? {
        var isProse = false
        for (index, line) in bytes.split(separator: 0x0A, omittingEmptySubsequences: false).enumerated() {
            let content = line.drop { $0 == 0x20 }
            if let first = line.first, first > 0x20 {
                let key = line.prefix { $0 > 0x20 }
                isProse = prose.contains { key.elementsEqual("\($0):".utf8) }
            }
            if isProse || content.first == 0x23 { continue }
            if content.starts(with: "```".utf8) {
                return (index + 1, "``` is a Markdown code fence, not part of the file: remove this line")
            }
            if let hint = punctuationHint(String(decoding: line.prefix { $0 != 0x23 }, as: UTF8.self)) {
                return (index + 1, hint)
            }
            // U+00A0.
            if zip(line, line.dropFirst()).contains(where: { $0 == (0xC2, 0xA0) }) {
                return (
                    index + 1,
                    "this line contains a no-break space, probably copied from a web page: replace it with a "
                        + "normal space"
                )
            }
        }
        return nil
    }

    /// Whether a text is in the form of RocketMQ's namesrv.properties: what comes first in it, remarks left out, is `key=value`.
    package static func isProperties(_ bytes: [UInt8]) -> Bool {
        let lines = bytes.split { $0 == 0x0A || $0 == 0x0D }.map {
            $0.drop { $0 == 0x20 || $0 == 0x09 }
        }
        guard let first = lines.first(where: { $0.first != nil && $0.first != 0x23 && $0.first != 0x21 }) else {
            return false
        }
        let key = first.prefix { $0 != 0x3D && $0 != 0x3A }
        return key.count < first.count && first[key.endIndex] == 0x3D && !key.contains { "{[\"'".utf8.contains($0) }
    }

    /// The folder part of a path: empty, or ending in `/`.
    static func folder(of path: String) -> String {
        path.lastIndex(of: "/").map { String(path[...$0]) } ?? ""
    }

    /// Whether the path has letters that somebody may have meant otherwise:  `$HOME/data`, `"/data"`, `/data # big disk`.
    package static func isDoubtful(_ path: String) -> Bool {
        expandingHome(path).hasPrefix("~") || path.contains { "$%\"'#{<".contains($0) }
    }

    /// The same for all paths that lead to one folder, also through links, whether it is there yet or not.
    static func identity(ofFolder path: String) -> String {
        if let real = realpath(path.isEmpty ? "." : path, nil) {
            defer { free(real) }
            return String(cString: real)
        }
        let parts = path.split(separator: "/")
        guard let last = parts.last else { return path }
        let root = path.hasPrefix("/") ? "/" : ""
        let parent = identity(ofFolder: root + parts.dropLast().joined(separator: "/"))
        switch last {
        case ".": return parent
        case "..": return folder(of: parent).count > 1 ? String(folder(of: parent).dropLast()) : "/"
        default: return parent == "/" ? "/\(last)" : "\(parent)/\(last)"
        }
    }
}

/// Where the paths inside a configuration file start.
struct RelativePaths {
    /// The file's folder: empty or ending in `/`.
    let folder: String
    let log: FaultLog

    /// The path to open; absolute ones stay.
    func resolved(_ text: String) -> String {
        let written = WrittenPath(text, relativeTo: folder)
        if let warning = written.warning { log.remark(nil, "\(text): \(warning)") }
        return written.path
    }
}
