import AccessControl
import Basics

/// Who may send what to the nodes, and where it is written down.
package struct AccessConfiguration: Hashable, Sendable {
    /// Default: as in `AccessRules`.
    package var rules = AccessRules()
    /// The file of accounts (`AccountsFile`); this module does not open it. Nil, the default, for no accounts.
    package var accountsFile: String?
    /// The file of administrative requests; nil, the default, for the nodes' logs.
    package var auditLog: String?

    /// The defaults above.
    package init() {}

    enum Key: String, SectionKey {
        case lookup, register, administer, accountsFile, auditLog
        static let section = "access"
    }

    enum RuleKey: String, SectionKey {
        case networks, accounts
        static let section = "access.administer"
    }

    enum RegisterKey: String, SectionKey {
        case networks, accounts, clusters
        static let section = "access.register"
    }
}

extension AccessConfiguration {
    /// `files` turns paths of the file into paths to open.
    init(_ reader: MappingReader<Key>, files: RelativePaths) {
        self.init()
        accountsFile = reader.optionalPath(.accountsFile).map(files.resolved)
        auditLog = reader.optionalPath(.auditLog).map(files.resolved)
        func read<Inner>(
            _ requestClass: RequestClass, _ section: MappingReader<Inner>, _ networks: Inner, _ accounts: Inner
        ) {
            var rule = rules[requestClass]
            rule.needsAccount = section.boolean(accounts, default: rule.needsAccount)
            if let blocks = section.allowedBlocks(networks, limit: AllowingLine.networkLimit) {
                rule.networks = Networks(blocks)
            }
            if rule.needsAccount, !reader.isGiven(.accountsFile) {
                section.report(accounts, "true needs access.accountsFile, which lists the accounts")
            }
            rules[requestClass] = rule
        }
        read(.lookup, reader.mapping(.lookup, of: RuleKey.self, section: "access.lookup"), .networks, .accounts)
        let register = reader.mapping(.register, of: RegisterKey.self)
        read(.register, register, .networks, .accounts)
        rules.clusters = Self.clusters(register)
        // Who wrote something about administration means just that.
        let administer = reader.mapping(.administer, of: RuleKey.self)
        if !administer.keys.isEmpty { read(.administer, administer, .networks, .accounts) }
    }

    /// A key without entries allows no cluster, as one for networks allows no host.
    private static func clusters(_ reader: MappingReader<RegisterKey>) -> [String]? {
        guard reader.keys.contains(.clusters) else { return nil }
        if !reader.isGiven(.clusters) {
            reader.remark(
                .clusters, "has no entries, so no broker may register; list RocketMQ clusters, or remove the key")
        }
        return reader.values(.clusters, limit: AccessRules.clusterLimit) { (text) throws(ValueFault) in
            if text.contains("*") {
                throw ValueFault("is a pattern; list each name, or remove the key to allow all clusters")
            }
            guard !text.isEmpty, !text.contains(where: { $0.isWhitespace || $0 == "," || $0 == ";" }) else {
                throw ValueFault("is not one name; list each brokerClusterName by itself, as in [Shop, Payments]")
            }
            return text
        }.sorted()
    }
}

extension MappingReader {
    /// The blocks of addresses that `key` allows; nil if the key is absent.
    ///
    /// A key with nothing behind it allows nobody, as `[]` does. Its entries were commented out, or a template had none.
    func allowedBlocks(_ key: Key, limit: Int) -> [AddressBlock]? {
        guard keys.contains(key) else { return nil }
        if node(key) == nil { remark(key, "has no entries, so it allows nobody; list networks, or remove the key") }
        return addressBlocks(key, limit: limit)
    }

    /// The blocks of addresses listed under `key`.
    func addressBlocks(_ key: Key, limit: Int) -> [AddressBlock] {
        values(key, limit: limit) { (text) throws(ValueFault) in
            guard let block = AddressBlock(networkOrHost: text) else {
                throw ValueFault(
                    "is not a valid network; write address/prefix with no bits set beyond the prefix, as in "
                        + "10.0.0.0/8, fd00::/8 or 10.0.0.5/32")
            }
            return block
        }
    }
}

extension AddressBlock {
    /// A block as files and options write it, or a single address in digits.
    package init?(networkOrHost text: String) {
        let block = AddressBlock(text) ?? AddressBlock(text + (text.contains(":") ? "/128" : "/32"))
        guard let block else { return nil }
        self = block
    }
}
