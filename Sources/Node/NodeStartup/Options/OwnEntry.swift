import Basics
import ClusterConfiguration
import EventLoop
import Glibc

// How a node finds itself in a list that is the same on every host.

extension PeerList {
    /// The one entry with the node's port and an address of this host.
    ///
    /// Names are looked up only if neither an address in digits nor the host's own name is listed: in containers the names of
    /// nodes often do not resolve yet.
    ///
    /// - Parameter listen: where the node listens. Unless that is every address, the entry must lead to it.
    /// - Returns: nil if it may be one of the names that do not resolve yet.
    func ownEntry(
        listeningAt listen: Address, resolve: ([String]) -> [String: [String]] = { BlockingLookup.addresses(of: $0) }
    ) throws -> (name: String, address: Address)? {
        let candidates = nodes.filter { $0.address.port == listen.port }
        let own = listen.isEveryAddress ? interfaceAddresses() : resolve([listen.host])[listen.host] ?? []
        func isOwn(_ numeric: String) -> Bool {
            own.contains(numeric) || listen.isEveryAddress && Address(host: numeric, port: 0).isLoopback
        }
        var found = candidates.filter { _, address in
            if address.hostWithoutFinalDot == listen.hostWithoutFinalDot.lowercased() { return true }
            if address.isNumeric { return addresses(of: address.host).contains(where: isOwn) }
            return listen.isEveryAddress && isOwnName(address.hostWithoutFinalDot)
        }
        if found.count != 1 {
            let answers = resolve(candidates.map(\.address.host))
            let resolved = candidates.filter { answers[$0.address.host]?.contains(where: isOwn) == true }
            if resolved.isEmpty, answers.values.contains([]) { return nil }
            if !resolved.isEmpty { found = resolved }
        }
        if found.count == 1 { return found[0] }
        let problem =
            candidates.isEmpty
            ? "no entry has this node's port \(listen.port): correct the list or listenPort"
            : found.isEmpty
                ? "no entry is an address of this node, which listens on \(listen): add it to the list"
                    + (candidates.allSatisfy(\.address.isNumeric) ? "" : ", correct its DNS record")
                : "\(found.map(\.address.description).joined(separator: " and ")) all resolve to this host: "
                    + "set bindAddress"
        throw ConfigurationFailure(
            "\(source): \(problem), or name this node's entry with HEARSAY_NODE (--node, hearsay.node), as in \(nodes[0].address)"
        )
    }
}

/// The name of this host, in lower case.
package func ownHostName() -> String {
    var name = [CChar](repeating: 0, count: 256)
    guard gethostname(&name, name.count - 1) == 0 else { return "localhost" }
    return String(decoding: name.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self).lowercased()
}

/// Whether it is the host's name, with or without a domain.
private func isOwnName(_ host: String) -> Bool {
    let own = ownHostName()
    return host == own || host.hasPrefix(own + ".") || own.hasPrefix(host + ".")
}

/// The addresses of a host in digits, in their shortest form. Blocks while a name is looked up.
private func addresses(of host: String) -> [String] { BlockingLookup.addresses(of: [host])[host] ?? [] }

/// The addresses of this host in digits.
package func interfaceAddresses() -> [String] {
    var first: UnsafeMutablePointer<ifaddrs>?
    guard getifaddrs(&first) == 0, let first else { return [] }
    defer { freeifaddrs(first) }
    return sequence(first: first) { $0.pointee.ifa_next }.compactMap { digits(of: $0.pointee.ifa_addr) }
}

private func digits(of address: UnsafeMutablePointer<sockaddr>?) -> String? {
    guard let address, [AF_INET, AF_INET6].contains(Int32(address.pointee.sa_family)) else { return nil }
    let size = address.pointee.sa_family == AF_INET ? MemoryLayout<sockaddr_in>.size : MemoryLayout<sockaddr_in6>.size
    var text = [CChar](repeating: 0, count: 128)
    guard getnameinfo(address, socklen_t(size), &text, socklen_t(text.count), nil, 0, NI_NUMERICHOST) == 0 else {
        return nil
    }
    return String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
}
