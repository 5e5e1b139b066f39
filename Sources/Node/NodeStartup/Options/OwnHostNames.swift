import HTTPServer
import LocalSystem

/// The short and full names of this host and of the `configured` hosts.
///
/// They come from /etc/hosts and from the search domains of /etc/resolv.conf. DNS is not asked, because it may be slow or late.
func ownHostNames(configured: [String]) -> [String] {
    let name = ownHostName()
    let short = String(name.prefix { $0 != "." })
    let listed = wordsByLine(of: "/etc/hosts").map { $0.dropFirst() }.filter { $0.contains(name) || $0.contains(short) }
    let domains = wordsByLine(of: "/etc/resolv.conf").filter { $0.first == "search" || $0.first == "domain" }
    return qualifiedNames(of: [name, short] + configured, searchDomains: domains.flatMap { $0.dropFirst() })
        + qualifiedNames(of: Array(listed.joined()), searchDomains: [])
}

private func wordsByLine(of path: String) -> [[String]] {
    let text = String(decoding: (try? readFile(path, limit: 1 << 20)) ?? [], as: UTF8.self)
    return text.split(whereSeparator: \.isNewline).map { line in
        line.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace).map { $0.lowercased() }
    }
}
