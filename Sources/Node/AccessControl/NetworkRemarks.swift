// What a refusal by address says: who is allowed, and the line that allows the refused host too.

import Basics

extension AccessPolicy {
    /// Why the origin is outside the networks of the class, without advice.
    package func reason(_ requestClass: RequestClass, _ origin: RequestOrigin, subject: String? = nil) -> String {
        var allowed = "\(rules[requestClass].networks)"
        if requestClass == .register, rules.register.hasDefaultNetworks {
            let isLimited = !rules.lookup.networks.isEverywhere
            allowed = isLimited ? "the private addresses in access.lookup.networks" : "private addresses and the nodes"
        }
        return "\(subject ?? requestClass.subject) allowed from \(allowed) only, not from \(origin)"
    }

    /// The line that allows these origins and all that the class allows now; nil if no line can.
    package func line(allowing origins: [RequestOrigin], _ requestClass: RequestClass) -> AllowingLine? {
        line(allowing: origins, requestClass, besides: blocks(of: requestClass))
    }

    func remark(_ requestClass: RequestClass, _ origin: RequestOrigin, subject: String? = nil) -> String {
        let pods = requestClass == .register ? ". A pod needs its whole network, because its address changes" : ""
        let advice = line(allowing: [origin], requestClass).map { "\(pods). To allow it, \($0.instruction)" }
        return reason(requestClass, origin, subject: subject) + (advice ?? ": see access.\(requestClass).networks")
    }

    func remarkOnDrain(_ origin: RequestOrigin) -> String {
        if origin.isSidecar {
            return
                "drains are not allowed from \(origin), because a sidecar passes on every pod's requests from there. Run the "
                + "command in a node's pod with -n 127.0.0.1:PORT, or sign it with an admin account (access.accountsFile)"
        }
        let hosts = withinLookup(Networks.local.blocks + nodeHosts.filter { !AddressBlock.sidecars.contains($0) })
        let advice = line(allowing: [origin], .administer, besides: blocks(of: .administer) + hosts).map {
            ". Or, to allow all administration from these hosts and no other, \($0.instruction)"
        }
        return "drains are allowed from the nodes' hosts only, not from \(origin). Run the command on a node's host, "
            + "or sign it with an admin account (access.accountsFile)\(advice ?? "")"
    }

    /// The networks of the class, as a setting would list them.
    func blocks(of requestClass: RequestClass) -> [AddressBlock] {
        let rule = rules[requestClass]
        guard rule.hasDefaultNetworks else { return rule.networks.blocks }
        return withinLookup(rule.networks.blocks + (requestClass == .register ? nodeHosts : []))
    }

    /// Two blocks either have no common address, or one contains the other.
    private func withinLookup(_ blocks: [AddressBlock]) -> [AddressBlock] {
        blocks.flatMap { block in
            rules.lookup.networks.blocks.compactMap { $0.contains(block) ? block : block.contains($0) ? $0 : nil }
        }
    }

    private func line(
        allowing origins: [RequestOrigin], _ requestClass: RequestClass, besides allowed: [AddressBlock]
    ) -> AllowingLine? {
        // That line would let every pod of the mesh administer.
        if requestClass == .administer, origins.contains(where: \.isSidecar) { return nil }
        var blocks: [AddressBlock] = []
        func add(_ block: AddressBlock) {
            if blocks.count < AllowingLine.networkLimit, !blocks.contains(where: { $0.contains(block) }) {
                blocks.append(block)
            }
        }
        for block in allowed { add(block) }
        for host in origins.flatMap(\.hosts) { AddressBlock(host: host).map(add) }
        guard origins.contains(where: Networks(blocks).contain) else { return nil }
        return AllowingLine(
            key: "access.\(requestClass).networks", list: blocks.map(\.description),
            syntax: syntax[requestClass] ?? .yaml)
    }
}

extension AccessRules {
    /// What to set if the default refuses the brokers of a host's own network; nil if it does not.
    ///
    /// - Parameter addresses: those of the host's interfaces, in digits.
    package func notice(forHostWith addresses: [String]) -> String? {
        // Nearly every interface has a link-local address, and no broker uses it.
        let ignored =
            AddressBlock.loopback + AddressBlock.sidecars
            + ["169.254.0.0/16", "fe80::/10"].compactMap { AddressBlock($0) }
        let hosts = addresses.filter { host in !ignored.contains { $0.contains(host) } }
        let hasPrivate = hosts.contains { host in Networks.private.blocks.contains { $0.contains(host) } }
        guard register.hasDefaultNetworks, !hasPrivate, let first = hosts.first else { return nil }
        return
            "this host has the public address \(first) and no private one. By default only private addresses and the "
            + "nodes' hosts may register, so list the brokers' networks in access.register.networks"
    }
}

extension RequestClass {
    /// The beginning of "… an account".
    var noun: String {
        switch self {
        case .lookup: "lookups need"
        case .register: "registrations need"
        case .administer: "administration needs"
        }
    }

    /// The beginning of "… allowed from".
    var subject: String {
        switch self {
        case .lookup: "lookups are"
        case .register: "registrations are"
        case .administer: "administration is"
        }
    }
}
