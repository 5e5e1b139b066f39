import Basics
import ClusterConfiguration

/// One value of `--site`: a name, and the networks, hosts and addresses there.
package struct SiteRule {
    private enum Member {
        case network(AddressBlock)
        /// Port 0 is any port.
        case address(Address)
    }

    /// The most sites. Each one needs its own clients, and adds a fault for every other site.
    package static let limit = 16

    let name: String
    private var members: [Member] = []

    /// Reads `NAME=NETWORK_OR_ADDRESS,...`.
    package init(_ text: String) throws(ExperimentError) {
        let parts = text.split(separator: "=", maxSplits: 1)
        let words = parts.last?.split { $0 == "," || $0 == ";" || $0.isWhitespace }.map(String.init) ?? []
        guard parts.count == 2, !words.isEmpty else {
            throw ExperimentError("--site \(quoted(text)) is not NAME=NETWORK_OR_ADDRESS, such as east=10.1.0.0/16")
        }
        name = String(parts[0])
        for word in words {
            if let block = AddressBlock(word) {
                members.append(.network(block))
            } else if IPAddress(host: word) != nil {
                members.append(.address(Address(host: word, port: 0)))
            } else if !word.contains("/"), let address = Address(word, defaultPort: 0) {
                members.append(.address(address))
            } else {
                throw ExperimentError(
                    "--site \(name): \(quoted(word)) is neither a network, such as 10.1.0.0/16, nor a host or host:port"
                )
            }
        }
    }

    /// The hosts that are not IP addresses.
    package var hostNames: [String] {
        members.compactMap { member in
            guard case .address(let address) = member, IPAddress(host: address.host) == nil else { return nil }
            return address.host
        }
    }

    /// The site that names an address most exactly: with its port, by its host, or by the smallest network.
    ///
    /// - Parameter resolved: the IP addresses of each host that is a name.
    static func site(of address: Address, resolved: [String: [String]], by rules: [SiteRule]) throws(ExperimentError)
        -> String?
    {
        let hosts = [address.host] + (resolved[address.host] ?? [])
        let ranks = rules.map { $0.exactness(hosts: hosts, port: address.port, resolved) }
        guard let best = ranks.compactMap(\.self).max() else { return nil }
        let names = Set(zip(rules, ranks).filter { $1 == best }.map(\.0.name)).sorted()
        guard names.count == 1 else {
            throw ExperimentError("--site puts \(address) in \(names[0]) and in \(names[1])")
        }
        return names[0]
    }

    private func exactness(hosts: [String], port: UInt16, _ resolved: [String: [String]]) -> Int? {
        func matches(_ host: String) -> Bool {
            let ip = IPAddress(host: host)
            return hosts.contains { ip == nil ? $0 == host : IPAddress(host: $0) == ip }
        }
        return members.compactMap { member -> Int? in
            switch member {
            case .network(let block):
                let prefix = block.description.split(separator: "/").last.flatMap { Int($0) }
                return hosts.contains { block.contains($0) } ? prefix : nil
            case .address(let address):
                guard address.port == port || address.port == 0 else { return nil }
                let rank = address.port == port ? Int.max : Int.max - 2
                if matches(address.host) { return rank }
                // Two names can have one IP address, so a host as it is written is more exact.
                return resolved[address.host]?.contains(where: matches) == true ? rank - 1 : nil
            }
        }.max()
    }
}
