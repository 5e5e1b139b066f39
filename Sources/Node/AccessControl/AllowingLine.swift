import Basics

/// A line of configuration that sets a list of the section `access`. Operators paste it.
package struct AllowingLine: Hashable, Sendable {
    /// Where the setting must be written to take effect.
    package enum Syntax: Sendable {
        case yaml, properties, variable, flag
    }

    /// The most networks that one setting may list. They are searched for each new connection.
    package static let networkLimit = 64

    let key: String
    let list: [String]
    let syntax: Syntax

    /// The line itself.
    package var text: String {
        switch syntax {
        // In a YAML list, a word with a colon needs quotes.
        case .yaml: "\(key): [\(list.map { $0.contains(":") ? "\"\($0)\"" : $0 }.joined(separator: ", "))]"
        case .properties: "hearsay.\(key)=\(list.joined(separator: ","))"
        case .variable:
            "HEARSAY_\(String(key.uppercased().map { $0 == "." ? "_" : $0 }))=\(list.joined(separator: ","))"
        case .flag: "--set \(key)=\(list.joined(separator: ","))"
        }
    }

    /// What to do, with the line at the end.
    var instruction: String {
        switch syntax {
        case .yaml: "set this in every node's cluster.yaml, and reload: \(text)"
        case .properties: "set this in every node's properties file, and reload: \(text)"
        case .variable, .flag: "restart every node with: \(text)"
        }
    }
}
