import Basics

extension Address {
    /// Nil if a client cannot connect to it. Java splits at the last colon, so an IPv6 address needs no brackets.
    package init?(asInJava text: Substring, defaultPort: UInt16? = nil) {
        var found = Address(text, defaultPort: defaultPort)
        if found == nil, let colon = text.lastIndex(of: ":"),
            IPAddress(host: String(text[..<colon])) != nil
        {
            found = Address("[\(text[..<colon])]\(text[colon...])")
        }
        guard let found, found.port != 0,
            found.host.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-_.:%".contains($0)) })
        else { return nil }
        self = found
    }
}
