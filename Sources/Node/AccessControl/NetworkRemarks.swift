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
        let advice = line(allowing: [origin], requestClass).map { ". To allow it, \($0.instruction)" }
        return reason(requestClass, origin, subject: subject) + (advice ?? ": see access.\(requestClass).networks")
    }

    func remarkOnDrain(_ origin: RequestOrigin) -> String {
        let hosts = withinLookup(AddressBlock.loopback + nodeHosts)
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
