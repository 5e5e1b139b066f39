import Basics
import RouteClient

/// A list of NameServers as RocketMQ's clients read it. They are stricter than Hearsay's commands, each in its own way.
package struct ClientList {
    /// As it was given.
    let text: String
    /// The addresses that its author meant.
    package private(set) var addresses: [Address] = []
    /// The entries as Java splits them; nil for one that it cannot use.
    let forJava: [Address?]
    /// What a client would misread, one sentence each.
    private var faults: [String] = []
    private var hasBareName = false

    private static let quotes: Set<Character> = ["\"", "'", "“", "”", "‘", "’"]

    package init(_ text: String) {
        self.text = text
        // Java keeps what follows the last slash of a URL, splits at semicolons, and trims nothing.
        let rest =
            text.hasPrefix("http://")
            ? text.split(separator: "/", omittingEmptySubsequences: false).last ?? "" : text[...]
        var entries = rest.split(separator: ";", omittingEmptySubsequences: false)
        while entries.last == "" { entries.removeLast() }
        forJava = entries.map { Address(asInJava: $0) }
        for word in text.split(whereSeparator: { ";,；，".contains($0) || $0.isWhitespace || Self.quotes.contains($0) }) {
            let bare = word.trimmingPrefix("http://").trimmingPrefix("https://").prefix { $0 != "/" }
            guard let address = Address(asInJava: bare, defaultPort: 9876) else {
                faults.append("'\(word)' is not host:port")
                continue
            }
            if Address(asInJava: bare) == nil { faults.append("'\(word)' has no port, and clients have no default") }
            if !address.isNumeric, bare.startIndex == word.startIndex { hasBareName = true }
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
            (entries.contains(""), "Java takes an empty entry for an address"),
            (
                text.split(separator: ";", omittingEmptySubsequences: false).contains("") && !addresses.isEmpty,
                "an empty entry stops the Go client from starting"
            ),
            (rest.contains("/"), "Java accepts a slash only in a list that begins with http://"),
            (
                text.hasPrefix("http://") && rest != text.trimmingPrefix("http://"),
                "Java reads only what follows the last slash: '\(rest)'"
            ),
        ]
        faults += rules.filter(\.0).map(\.1)
    }

    /// The addresses in the form that the Go client needs. Nil if it accepts Java's form, which has no `http://`.
    package static func forGo(_ addresses: [Address]) -> String? {
        addresses.allSatisfy(\.isNumeric) ? nil : addresses.map { "http://\($0)" }.joined(separator: ";")
    }

    /// It fails only for what stops Java. The rules of other clients are remarks.
    var verdict: Verdict {
        let forGo = Self.forGo(addresses)
        if forJava.isEmpty || forJava.contains(nil) {
            let meant =
                addresses.isEmpty ? "host1:9876;host2:9876" : addresses.map(\.description).joined(separator: ";")
            return .failed(
                faults.isEmpty ? "Java cannot read it" : faults.joined(separator: "; "),
                fix: "write it as \(meant)" + (forGo.map { " for Java, or as \($0) for Go" } ?? ""))
        }
        let remarks = faults + (hasBareName ? ["the Go client starts only with http:// before each host name"] : [])
        return .ok(remarks.isEmpty ? "it is well formed" : "Java accepts it").remarking(remarks)
    }
}
