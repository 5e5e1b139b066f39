import Basics

/// Where a request came from.
package struct RequestOrigin: Hashable, Sendable, CustomStringConvertible {
    /// What a PROXY header in front of the connection says (protocol.md 5.7). Anybody can send one.
    package enum Forwarding: Hashable, Sendable {
        /// There was none.
        case direct
        /// The source it names; nil when it names none.
        case proxied(Address?)
    }

    /// The other end of the connection.
    package var peer: Address
    /// Whether the peer speaks for somebody else.
    package var forwarding: Forwarding

    /// Whether the peer's address is the one that it dialled, as it is for programs on the node's own host.
    package var isOwnHost = false
    /// The address that the peer dialled. A program that dials it from 127.0.0.1 or ::1 also counts as coming from there.
    package var dialled: Address?
    /// The classes that the port it came through takes at all.
    package var portClasses = RequestClasses.all
    /// Whether that port takes only the requests of RocketMQ's producers and consumers.
    package var isClientsOnly = false

    /// Puts the two together.
    package init(peer: Address, forwarding: Forwarding = .direct) {
        self.peer = peer
        self.forwarding = forwarding
    }

    /// The hosts that `Networks` must contain: the peer, and the source that it names.
    var hosts: [String] {
        guard case .proxied(let source?) = forwarding else { return [peer.host] }
        return [peer.host, source.host]
    }

    /// Whether it is an address from which Istio's sidecar passes on the connections of other pods.
    var isSidecar: Bool { hosts.contains { host in AddressBlock.sidecars.contains { $0.contains(host) } } }

    /// `10.1.2.3`, `10.1.2.3 through 10.0.0.1`.
    package var description: String {
        switch forwarding {
        case .direct: peer.host
        case .proxied(let source): "\(source?.host ?? "an unknown address") through \(peer.host)"
        }
    }
}

extension AddressBlock {
    static let sidecars = ["127.0.0.6/32", "::6/128"].compactMap { AddressBlock($0) }
}

/// A list of networks, and whether a request from somewhere is from one of them.
package struct Networks: Hashable, Sendable, CustomStringConvertible {
    /// None of them means from nowhere.
    package let blocks: [AddressBlock]
    /// Whether nothing is kept out.
    package let isEverywhere: Bool

    /// Whether 127.0.0.1 in the list also stands for a peer that comes from the address that it dialled.
    let matchesOwnHost: Bool

    /// Takes blocks.
    package init(_ blocks: [AddressBlock], matchesOwnHost: Bool = true) {
        (self.blocks, self.matchesOwnHost) = (blocks, matchesOwnHost)
        isEverywhere = AddressBlock.everywhere.allSatisfy { blocks.contains($0) }
    }

    /// From anywhere, also from what has no address in digits.
    package static let everywhere = Networks(AddressBlock.everywhere)
    /// From this machine.
    package static let loopback = Networks(AddressBlock.loopback)
    /// The only sources that show a program of this host. Sidecars pass on the connections of others from the rest of loopback,
    /// and rootless containers from the host's own address.
    package static let local = Networks(
        ["127.0.0.1/32", "::1/128"].compactMap { AddressBlock($0) }, matchesOwnHost: false)
    /// Loopback, the private (RFC 1918, 4193), shared (RFC 6598) and link-local ranges, and two ranges that are not routed on
    /// the internet and that some clusters use for pods.
    package static let `private` = Networks(
        AddressBlock.loopback
            + [
                "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "169.254.0.0/16", "198.18.0.0/15",
                "240.0.0.0/4", "fc00::/7", "fe80::/10",
            ].compactMap { AddressBlock($0) })

    /// Whether nothing but this machine is let in.
    package var isLoopback: Bool {
        blocks.allSatisfy { block in AddressBlock.loopback.contains { $0.contains(block) } }
    }

    /// Whether the peer, and behind a proxy its source too, is in one of the networks.
    ///
    /// Both count, so that neither can somebody pass for local with a PROXY header of his own, nor does a proxy on this machine
    /// make everybody local. A proxied source that is not known is in no network but everywhere.
    package func contain(_ origin: RequestOrigin) -> Bool {
        if isEverywhere { return true }
        guard contains(origin.peer) || containsOtherName(of: origin) else { return false }
        switch origin.forwarding {
        case .direct: return true
        case .proxied(let source): return source.map(contains) ?? false
        }
    }

    /// A program of this host may come from 127.0.0.1 or from the host's address, and a list need not name both.
    private func containsOtherName(of origin: RequestOrigin) -> Bool {
        guard matchesOwnHost else { return false }
        if origin.isOwnHost { return contains(Address(host: "127.0.0.1", port: 0)) }
        return origin.dialled.map { contains($0) && Self.local.contains(origin.peer) } ?? false
    }

    private func contains(_ address: Address) -> Bool {
        guard let numeric = IPAddress(host: address.host) else { return false }
        return blocks.contains { $0.contains(numeric) }
    }

    /// `127.0.0.0/8, ::1/128`, the first four of them; `nowhere` for none.
    package var description: String {
        let shown = blocks.prefix(4).map(\.description).joined(separator: ", ")
        let rest = blocks.count - 4
        return blocks.isEmpty ? "nowhere" : shown + (rest > 0 ? " and \(rest) more" : "")
    }
}
