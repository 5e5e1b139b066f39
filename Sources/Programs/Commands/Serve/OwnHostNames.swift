/// The short name of this host and its full names.
///
/// They come from /etc/hosts and from the search domains of /etc/resolv.conf. DNS is not asked, because it may be slow or late.
func ownHostNames() -> [String] {
    let name = ownHostName()
    let short = String(name.prefix { $0 != "." })
    let listed = wordsByLine(of: "/etc/hosts").map { $0.dropFirst() }.filter { $0.contains(name) || $0.contains(short) }
    let domains = wordsByLine(of: "/etc/resolv.conf").filter { $0.first == "search" || $0.first == "domain" }
    return [name, short] + listed.joined() + domains.flatMap { $0.dropFirst() }.map { "\(short).\($0)" }
}

private func wordsByLine(of path: String) -> [[String]] {
    let text = String(decoding: (try? readFile(path, limit: 1 << 20)) ?? [], as: UTF8.self)
    return text.split(whereSeparator: \.isNewline).map { line in
        line.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace).map { $0.lowercased() }
    }
}
