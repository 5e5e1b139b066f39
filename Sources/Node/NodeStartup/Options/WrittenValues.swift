import Basics
import Glibc
import TerminalText

/// An address of an option or a variable, which messages call `source`.
package func writtenAddress(
    _ text: String, _ source: String, defaultPort: UInt16? = nil
) throws(ConfigurationFailure) -> Address {
    guard let address = Address(text.trimmed, defaultPort: defaultPort), isHost(address.host) else {
        throw ConfigurationFailure(
            "\(source) '\(printable(text))' is not a valid host:port; example: 127.0.0.1:9876")
    }
    return address
}

/// Whether a text can be an address in digits or a name: quotes, remarks and paths cannot.
package func isHost(_ text: String) -> Bool {
    !text.isEmpty && text.utf8.allSatisfy { isalnum(Int32($0)) != 0 && $0 < 0x80 || "-_.:%*".utf8.contains($0) }
}

/// The cluster.yaml that is meant where none is named: that of this folder, or where packages put it.
package func usualClusterFile() -> String? {
    ["cluster.yaml", "/etc/hearsay/cluster.yaml"].first { access($0, R_OK) == 0 }
}

extension StringProtocol {
    /// Without what Java's `trim` takes off: everything up to U+0020 at both ends.
    package var trimmed: String {
        let scalars = unicodeScalars
        guard let first = scalars.firstIndex(where: { $0.value > 0x20 }),
            let last = scalars.lastIndex(where: { $0.value > 0x20 })
        else { return "" }
        return String(String.UnicodeScalarView(scalars[first...last]))
    }
}
