import Basics
import ClusterConfiguration
import Glibc
import GossipCore
import NameServerCore
import NameServerNode
import Platform
import SecureTransport

/// Reads a running node's configuration again and says what came of it.
final class ConfigurationReload {
    private let command: NodeFlags
    private let server: NameServerNode
    private let platform: any Platform
    private let logger: Logger
    /// What the node was started with: what needs a restart is compared with it.
    private let started: ServeConfiguration
    /// What was last taken over.
    private var current: ServeConfiguration

    init(
        _ command: NodeFlags, _ server: NameServerNode, started: ServeConfiguration, on platform: any Platform,
        logger: Logger
    ) {
        self.command = command
        (self.server, self.platform) = (server, platform)
        self.logger = logger
        self.started = started
        current = started
    }

    /// Takes over what can change while the node runs, or nothing at all.
    func run() -> ReloadVerdict {
        do {
            let new = try ServeConfiguration.read(command, running: started.options.name)
            if let file = command.configFile { try Self.check(file) }
            try new.options.judgeFiles(on: platform, openStore: started.options.properties.kvConfigPath)
            var options = new.options
            if !storesRequestsInFile {
                options.properties.keepUnchanged(since: current.options.properties, asIn: server.settings)
            }
            let changes = changes(to: new, properties: options.properties)
            try server.reconfigure(options, level: new.level)
            server.keysAwaitingRestart = changes.filter(\.needsRestart).map(\.key)
            current = new
            for notice in new.notices { logger.warning(notice, metadata: ["event": "reload"]) }
            return report(changes, notices: new.notices)
        } catch let errors as ConfigurationErrors {
            let place = errors.errors.first.map { "\($0.file)\($0.line.map { ":\($0)" } ?? "")" }
            return refused(errors.errors.map(\.description), at: place)
        } catch let error as PlatformError {
            return refused([current.explained(error)])
        } catch {
            return refused(["\(error)"])
        }
    }

    /// Whether request 318 rewrites the configuration file. Any other value in it is then an edit.
    private var storesRequestsInFile: Bool {
        var (file, store) = (stat(), stat())
        return stat(command.configFile ?? "", &file) == 0 && stat(server.settings.configStorePath, &store) == 0
            && (file.st_dev, file.st_ino) == (store.st_dev, store.st_ino)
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

    private func changes(to new: ServeConfiguration, properties: NamesrvProperties) -> [Change] {
        let fresh = ConfigurationChange.between(current.source.settings, new.source.settings)
        let standing = ConfigurationChange.between(started.source.settings, new.source.settings)
        var changes = (fresh.filter { $0.effect == .atOnce } + standing.filter { $0.effect == .afterRestart }).map {
            Change(key: $0.key, old: $0.old, new: $0.new, needsRestart: $0.effect == .afterRestart)
        }
        compareGossip(new, &changes)
        let isRocketMQs = new.source.rocketMQ != nil
        if isRocketMQs {
            // It follows from listenPort, which is reported below.
            changes.removeAll { $0.key == "nodes.listen" }
            if current.options.tls != new.options.tls, !changes.contains(where: { $0.key.hasPrefix("tls.") }) {
                changes.append(Change(key: "tls.*", old: "", new: "", needsRestart: false))
            }
        }
        // What the file says beside what is in force: requests may have changed it since.
        let seen = Set(changes.map(\.key))
        for change in server.settings.changes(to: properties) where change.effect != .none {
            let key = NameServerProperty.key(of: change.name) ?? "nameserver.\(change.name)"
            // The same under cluster.yaml's own keys.
            if seen.contains(key) || (!isRocketMQs && change.effect == .afterRestart) { continue }
            changes.append(
                Change(
                    key: isRocketMQs ? change.name : key, old: change.old, new: change.new,
                    needsRestart: change.effect == .afterRestart))
        }
        return changes
    }

    /// Gossip's secrets count by their content, not by their files' names. Turning gossip or its keys on or off needs a restart.
    private func compareGossip(_ new: ServeConfiguration, _ changes: inout [Change]) {
        func note(_ key: String, _ before: String, _ now: String, needsRestart: Bool) {
            changes.removeAll { $0.key == key }
            if before != now { changes.append(Change(key: key, old: before, new: now, needsRestart: needsRestart)) }
        }
        let (first, last, next) = (started.options.gossip, current.options.gossip, new.options.gossip)
        if (first == nil) != (next == nil), let index = changes.firstIndex(where: { $0.key == "peers" }) {
            changes[index].needsRestart = true
        }
        let rotates = first?.keyring != nil && next?.keyring != nil && first?.settings.label == next?.settings.label
        note(
            "gossip.preSharedKeys", (rotates ? last : first)?.keyring?.ids ?? "[]", next?.keyring?.ids ?? "[]",
            needsRestart: !rotates)
        if let before = first?.certificates?.authority, let authority = next?.certificates?.authority,
            before.bytes != authority.bytes
        {
            note("gossip.authority", "\(before.name) as read at startup", authority.name, needsRestart: true)
        }
    }

    private func report(_ changes: [Change], notices: [String]) -> ReloadVerdict {
        for change in changes {
            logger.log(
                level: change.needsRestart ? .warning : .notice,
                change.needsRestart ? "a changed setting needs a restart" : "a changed setting was applied",
                metadata: ["event": "reload", "key": "\(change.key)", "from": "\(change.old)", "to": "\(change.new)"])
        }
        let waiting = changes.count { $0.needsRestart }
        logger.notice(
            "configuration reloaded",
            metadata: ["event": "reload", "changed": "\(changes.count - waiting)", "restart": "\(waiting)"])
        let lines = changes.map { change in
            let values = change.old == change.new ? "" : ": \(change.old) -> \(change.new)"
            return "\(change.needsRestart ? "needs a restart" : "applied"): \(change.key)\(values)"
        }
        return ReloadVerdict(
            isApplied: true, lines: (lines.isEmpty ? ["no key has changed"] : lines.sorted()) + notices)
    }

    private func refused(_ faults: [String], at place: String? = nil) -> ReloadVerdict {
        server.reloadFailed(at: place)
        for fault in faults { logger.error("\(fault)", metadata: ["event": "reload"]) }
        logger.error("the configuration is invalid; nothing has changed", metadata: ["event": "reload"])
        return ReloadVerdict(isApplied: false, lines: faults)
    }
}

extension Keyring {
    /// What logs call the keys, the first one first.
    fileprivate var ids: String { "[\(all.map(\.id).joined(separator: ", "))]" }
}
