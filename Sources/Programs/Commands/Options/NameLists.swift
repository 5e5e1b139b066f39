import Basics
import ClusterView
import Glibc
import TerminalText

// Lists of names and addresses as people type and paste them: `a,b`, `a; b`, `a b`. Whatever takes several words in one reads
// them here; no topic, broker, host or cipher has one of these letters in its name.

/// The names, none twice, in their order.
package func namesListed(in text: some StringProtocol) -> [String] {
    var seen: Set<String> = []
    let words = text.split(whereSeparator: { (letter: Character) in
        letter == "," || letter == ";" || letter.isWhitespace
    })
    return words.map { String($0) }.filter { seen.insert($0).inserted }
}

/// NameServers; one without a port has the usual one.
///
/// - Parameter source: what messages call the list.
func nameServersListed(in text: String, _ source: String) throws -> [Address] {
    try namesListed(in: text).map { try nameServer($0, source) }
}

/// One NameServer.
func nameServer(_ text: String, _ source: String) throws -> Address {
    let address = try address(text, source, defaultPort: 9876)
    guard address.port != 0 else {
        throw failUsage("\(source) '\(printable(text))' has port 0, which cannot be connected to")
    }
    return address
}

/// An address of an option or a variable, which messages call `source`; else exit status 2.
func address(_ text: String, _ source: String, defaultPort: UInt16? = nil) throws -> Address {
    guard let address = Address(text.trimmed, defaultPort: defaultPort), isHost(address.host) else {
        throw failUsage("\(source) '\(printable(text))' is not a valid host:port; example: 127.0.0.1:9876")
    }
    return address
}

/// Whether a text can be an address in digits or a name: quotes, remarks and paths cannot.
func isHost(_ text: String) -> Bool {
    !text.isEmpty && text.utf8.allSatisfy { isalnum(Int32($0)) != 0 && $0 < 0x80 || "-_.:%*".utf8.contains($0) }
}

/// The cluster.yaml that is meant where none is named: that of this folder, or where packages put it.
func usualClusterFile() -> String? {
    ["cluster.yaml", "/etc/hearsay/cluster.yaml"].first { access($0, R_OK) == 0 }
}

extension StringProtocol {
    /// Without what Java's `trim` takes off: everything up to U+0020 at both ends.
    var trimmed: String {
        let scalars = unicodeScalars
        guard let first = scalars.firstIndex(where: { $0.value > 0x20 }),
            let last = scalars.lastIndex(where: { $0.value > 0x20 })
        else { return "" }
        return String(String.UnicodeScalarView(scalars[first...last]))
    }
}
