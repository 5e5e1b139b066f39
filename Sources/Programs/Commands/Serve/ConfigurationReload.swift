import Basics
import ClusterConfiguration
import NameServerCore
import NameServerNode
import Platform
import SecureTransport

/// Reads a running node's configuration again and says what came of it.
final class ConfigurationReload {
    private let command: ServeCommand
    private let server: NameServerNode
    private let logger: Logger
    /// What the node was started with: what needs a restart is compared with it.
    private let started: ServeConfiguration
    /// What was last taken over.
    private var current: ServeConfiguration

    init(_ command: ServeCommand, _ server: NameServerNode, started: ServeConfiguration, logger: Logger) {
        self.command = command
        self.server = server
        self.logger = logger
        self.started = started
        current = started
    }

    /// Takes over what can change while the node runs, or nothing at all.
    func run() {
        do {
            let new = try ServeConfiguration.read(command)
            if let file = command.configFile { try Self.check(file) }
            let changes = changes(to: new)
            try server.reconfigure(new.options, level: new.level)
            current = new
            for notice in new.notices { logger.warning(notice, metadata: ["event": "reload"]) }
            report(changes)
        } catch let errors as ConfigurationErrors {
            refused(errors.errors.map(\.description))
        } catch {
            refused(["\(error)"])
        }
    }

    /// At start, RocketMQ's own file may hold values that mean nothing, as with RocketMQ; now an operator waits for an answer.
    private static func check(_ file: String) throws {
        let properties = try PropertiesFile(named: file)
        guard let (key, fault) = NamesrvProperties.faults(in: properties.text).first else { return }
        throw ConfigurationFailure("\(properties.place(of: key)): \(fault)")
    }

    private struct Change {
        var key: String
        var old: String
        var new: String
        var needsRestart: Bool
    }

    private func changes(to new: ServeConfiguration) -> [Change] {
        var changes: [Change] = []
        if let cluster = new.cluster, let old = current.cluster, let first = started.cluster {
            let fresh = ConfigurationChange.between(old.file, cluster.file, node: cluster.node)
            let standing = ConfigurationChange.between(first.file, cluster.file, node: cluster.node)
            changes = (fresh.filter { $0.effect == .atOnce } + standing.filter { $0.effect == .afterRestart }).map {
                Change(key: $0.key, old: $0.old, new: $0.new, needsRestart: $0.effect == .afterRestart)
            }
            compareSecrets(new, &changes)
        } else if current.options.tls != new.options.tls {
            changes.append(Change(key: "tls.*", old: "", new: "", needsRestart: false))
        }
        // What the file says beside what is in force: requests may have changed it since.
        let seen = Set(changes.map(\.key))
        for change in server.settings.changes(to: new.options.properties) where change.effect != .none {
            let key =
                new.cluster == nil
                ? change.name : NameServerProperty.key(of: change.name) ?? "nameserver.\(change.name)"
            // The same under cluster.yaml's own keys.
            if seen.contains(key) || (new.cluster != nil && change.effect == .afterRestart) { continue }
            changes.append(
                Change(key: key, old: change.old, new: change.new, needsRestart: change.effect == .afterRestart))
        }
        return changes
    }

    /// Gossip's secrets count by what they are, not by their files' names. Nodes hash what they compare with a key derived from the secret,
    /// so that another one cannot count while they compare.
    private func compareSecrets(_ new: ServeConfiguration, _ changes: inout [Change]) {
        guard let old = started.options.gossip, let new = new.options.gossip else { return }
        func note(_ key: String, _ before: String, _ now: String) {
            changes.removeAll { $0.key == key }
            if before != now { changes.append(Change(key: key, old: before, new: now, needsRestart: true)) }
        }
        if let before = old.keyring, let keys = new.keyring { note("gossip.preSharedKeys", before.ids, keys.ids) }
        if let before = old.certificates?.authority, let authority = new.certificates?.authority,
            before.bytes != authority.bytes
        {
            note("gossip.authority", "\(before.name) as at the start", authority.name)
        }
    }

    private func report(_ changes: [Change]) {
        for change in changes {
            logger.log(
                level: change.needsRestart ? .warning : .notice,
                change.needsRestart ? "a changed key needs a restart" : "a changed key is in force",
                metadata: ["event": "reload", "key": "\(change.key)", "from": "\(change.old)", "to": "\(change.new)"])
        }
        let waiting = changes.count { $0.needsRestart }
        logger.notice(
            "configuration read anew",
            metadata: ["event": "reload", "changed": "\(changes.count - waiting)", "restart": "\(waiting)"])
    }

    private func refused(_ faults: [String]) {
        for fault in faults { logger.error("\(fault)", metadata: ["event": "reload"]) }
        logger.error("the configuration cannot be used; nothing has changed", metadata: ["event": "reload"])
    }
}

extension Keyring {
    /// What logs call the keys, the first one first.
    fileprivate var ids: String { "[\(([primary] + secondaries).map(\.id).joined(separator: ", "))]" }
}
