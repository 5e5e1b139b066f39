import Basics

/// A list of NameServers as RocketMQ's clients read it. They are stricter than Hearsay's commands, each in its own way.
package struct ClientList {
    /// As it was given.
    let text: String
    /// The addresses that its author meant.
    package private(set) var addresses: [Address] = []
    /// The entries as Java splits them; nil for one that it cannot use.
    let forJava: [Address?]
    /// What a client would misread, one sentence each.
    private(set) var faults: [String] = []

    private static let quotes: Set<Character> = ["\"", "'", "“", "”", "‘", "’"]

    package init(_ text: String) {
        self.text = text
        // Java keeps what follows the last slash of a URL, splits at semicolons, and trims nothing.
        let rest =
            text.hasPrefix("http://")
            ? text.split(separator: "/", omittingEmptySubsequences: false).last ?? "" : text[...]
        forJava = rest.split(separator: ";").map { Self.address($0) }
        for word in text.split(whereSeparator: { ";,；，".contains($0) || $0.isWhitespace || Self.quotes.contains($0) }) {
            let bare = word.trimmingPrefix("http://").trimmingPrefix("https://").prefix { $0 != "/" }
            guard let address = Self.address(bare, defaultPort: 9876) else {
                faults.append("'\(word)' is not host:port")
                continue
            }
            if Self.address(bare) == nil { faults.append("'\(word)' has no port, and clients have no default") }
            if !addresses.contains(address) { addresses.append(address) }
        }
        let rules = [
            (addresses.isEmpty && faults.isEmpty, "it is empty"),
            (text.contains { ",；，".contains($0) }, "Java and Go split it only at ASCII semicolons"),
            (
                text.contains(where: \.isWhitespace),
                "Java and Go take a space or a line break for a part of the address"
            ),
            (text.contains(where: Self.quotes.contains), "clients take quotation marks for a part of the address"),
            (
                text.split(separator: ";", omittingEmptySubsequences: false).contains("") && !addresses.isEmpty,
                "an empty entry stops the Go client from starting"
            ),
            (
                text.trimmingPrefix("http://").contains("/"),
                "Java accepts no slash but those of one http:// at the beginning"
            ),
        ]
        faults += rules.filter(\.0).map(\.1)
    }

    private static func address(_ text: Substring, defaultPort: UInt16? = nil) -> Address? {
        guard let address = Address(text, defaultPort: defaultPort), address.port != 0,
            address.host.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-_.:%".contains($0)) })
        else { return nil }
        return address
    }
}
