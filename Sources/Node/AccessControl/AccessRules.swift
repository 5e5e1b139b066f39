import Basics

/// Who may send which class of requests.
package struct AccessRules: Hashable, Sendable {
    /// What one class asks for.
    package struct Rule: Hashable, Sendable {
        /// From where.
        package var networks: Networks { didSet { hasDefaultNetworks = false } }
        /// Whether nobody has set `networks`. `AccessPolicy` then limits them to those of lookups.
        package private(set) var hasDefaultNetworks = false
        /// Whether a request must be signed by an account that has the class.
        package var needsAccount: Bool

        /// Puts the two together.
        package init(networks: Networks, needsAccount: Bool = false) {
            (self.networks, self.needsAccount) = (networks, needsAccount)
        }

        fileprivate init(byDefault networks: Networks) {
            (self.networks, needsAccount, hasDefaultNetworks) = (networks, false, true)
        }
    }

    /// Default: anybody, as with RocketMQ's.
    package var lookup = Rule(networks: .everywhere)
    /// Default: private addresses and the nodes' hosts.
    package var register = Rule(byDefault: .private)
    /// The RocketMQ clusters whose brokers may register, sorted. Default nil: all.
    package var clusters: [String]?
    /// Default: 127.0.0.1 and ::1 only; and, until somebody sets this, `sharesAdministration`.
    package var administer = Rule(byDefault: .local) { didSet { sharesAdministration = false } }
    /// Whether topics, key-values and write permissions may also be administered from wherever registrations are taken: who can
    /// register and unregister brokers can do as much harm. Settings are for `administer` alone: RocketMQ's lets anybody change
    /// them, which cost it CVE-2023-37582. Drains outlast every restart, so they need a node's host or an account. True unless
    /// `administer` was set.
    package private(set) var sharesAdministration = true

    /// The defaults above.
    package init() {}

    /// RocketMQ's own: everybody may do everything.
    package static var open: AccessRules {
        var rules = AccessRules()
        rules.register.networks = .everywhere
        rules.administer.networks = .everywhere
        return rules
    }

    /// Lets more networks administer, settings too, besides all that is allowed already.
    package mutating func allowAdministration(from blocks: [AddressBlock]) {
        let shares = sharesAdministration
        let matchesOwnHost = administer.networks.matchesOwnHost || blocks.contains { $0.contains("127.0.0.1") }
        administer.networks = Networks(administer.networks.blocks + blocks, matchesOwnHost: matchesOwnHost)
        sharesAdministration = shares
    }

    /// The rule of a class.
    package subscript(requestClass: RequestClass) -> Rule {
        get {
            switch requestClass {
            case .lookup: lookup
            case .register: register
            case .administer: administer
            }
        }
        set {
            switch requestClass {
            case .lookup: lookup = newValue
            case .register: register = newValue
            case .administer: administer = newValue
            }
        }
    }

    /// Whether any rule depends on the nodes' addresses.
    package var trustsNodes: Bool { register.hasDefaultNetworks || sharesAdministration }

    /// Whether any class asks for accounts.
    package var needAccounts: Bool { RequestClass.allCases.contains { self[$0].needsAccount } }
}
