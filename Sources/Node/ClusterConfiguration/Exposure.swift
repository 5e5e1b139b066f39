import AccessControl
import Basics

extension NodeSettings {
    /// What the settings leave open, or close by surprise. Each sentence begins with the place to look at.
    ///
    /// - Parameters:
    ///   - listen: where the node listens, if RocketMQ's keys decide that.
    ///   - file: the place of a setting that was not given.
    package func exposures(listen: Address? = nil, file: String) -> [String] {
        let sockets = cluster.nodes.map { ($0.name, Address(host: $0.bind ?? $0.listen.host, port: $0.listen.port)) }
        let exposed = (listen.map { [(node.name, $0)] } ?? sockets).first { !$0.1.isLoopback }
        let all = portExposures + (exposed.map { accessExposures("node \($0) listens on \($1)") } ?? [])
        return all.map { "\(sources[$0.key] ?? file): \($0.message)" }
    }

    private typealias Exposure = (key: String, message: String)

    private var portExposures: [Exposure] {
        var found: [Exposure] = []
        func add(_ key: String, _ message: String) { found.append((key, message)) }
        if cluster.gossip.insecure, cluster.nodes.contains(where: { $0.gossipMode != .off }) {
            add(
                "gossip.insecure",
                "gossip is not encrypted, because gossip.insecure is true; use gossip.preSharedKeys instead")
        }
        if cluster.access.rules.register.needsAccount {
            add(
                "access.register.accounts",
                "access.register.accounts rejects brokers of RocketMQ 4.9 and older, which never sign "
                    + "registrations: allow them by network instead (access.register.networks)")
        }
        for name in Set(cluster.brokers.map(\.cluster)).sorted() where !cluster.access.rules.admits(cluster: name) {
            add(
                AccessRules.clustersKey,
                "\(AccessRules.clustersKey) does not list \(name), so this file's brokers of that cluster cannot register"
            )
        }
        return found
    }

    private func accessExposures(_ listening: String) -> [Exposure] {
        var found: [Exposure] = []
        func add(_ key: String, _ message: String) { found.append((key + ".networks", "\(key) \(message)")) }
        let rules = cluster.access.rules
        if !rules.sharesAdministration, rules.administer.networks.isLoopback, !rules.register.networks.isLoopback {
            add(
                "access.administer",
                "allows administration only from this host, and \(listening): mqadmin and "
                    + "dashboards on other hosts get code 16, and a topic that deleteTopic removed from the "
                    + "brokers stays in the routes. Without access.administer, topics, key-values and write "
                    + "permissions can be changed from wherever brokers may register")
        }
        if !rules.administer.networks.isLoopback, !rules.administer.needsAccount {
            add(
                "access.administer",
                "is open to \(rules.administer.networks) without accounts, and \(listening): "
                    + "anyone in these networks can wipe permissions, delete topics and change settings")
        }
        if rules.register.networks.blocks.contains(where: AddressBlock.everywhere.contains),
            !rules.register.needsAccount
        {
            let administers = rules.sharesAdministration && cluster.access.accountsFile == nil
            add(
                "access.register",
                "is open to everybody without accounts, and \(listening): anyone who can reach "
                    + "it can register and unregister brokers"
                    + (administers ? ", and change topics, key-values and write permissions" : ""))
        }
        return found
    }
}
