import Basics
import ClusterConfiguration
import Glibc
import LocalSystem
import NameServerNode
import Platform
import Remoting
import TerminalText

/// The configuration of RocketMQ's stand-alone controller, from a properties file that has `enableControllerInNamesrv=true`.
package struct ControllerFile {
    private let file: PropertiesFile
    private var text: PropertiesText { file.text }

    package init(_ file: PropertiesFile) { self.file = file }

    private var usesJRaft: Bool { text["controllerType"]?.trimmed == "jRaft" }

    /// Whether the controller reads this key from `controller.conf`.
    static func reads(_ key: String) -> Bool {
        key.hasPrefix("controller") || key.hasPrefix("jRaft")
            || [
                "electMasterMaxRetryCount", "enableElectUncleanMaster", "isProcessReadEvent", "mappedFileSize",
                "notifyBrokerRoleChanged", "scanInactiveMasterInterval",
            ].contains(key)
    }

    /// Where this host's controller listens; nil if the file does not name that.
    var address: Address? {
        if usesJRaft { return text["jRaftServerId"].flatMap { Self.address(in: $0.trimmed[...]) } }
        guard let id = text["controllerDLegerSelfId"]?.trimmed else { return nil }
        let own = namesListed(in: text["controllerDLegerPeers"] ?? "").first { $0.hasPrefix("\(id)-") }
        return own.flatMap { Address(String($0.dropFirst(id.count + 1))) }
    }

    /// The ports of all controllers: `n0-host1:9877;n1-host2:9877` for DLedger, `host1:9880,host2:9880` for jRaft.
    package var ports: Set<UInt16> {
        let lists = ["controllerDLegerPeers", "jRaftInitConf", "jRaftControllerRPCAddr"].compactMap { text[$0] }
        return Set(lists.flatMap { namesListed(in: $0) }.compactMap { UInt16($0.split(separator: ":").last ?? "") })
    }

    /// Throws if the node would open a port of a controller on its host. The controller could not start then, and the node would
    /// answer its own check of it.
    func checkPorts(of options: NodeOptions) throws {
        let own: [(port: UInt16?, name: String, fix: String)] =
            [
                (options.listen.port, "the node's port", "change listenPort"),
                (
                    options.gossip?.listen.port, "the gossip port",
                    "set gossip.portOffset on every node, as in HEARSAY_GOSSIP_PORT_OFFSET=10"
                ), (options.http?.listen.port, "the HTTP port", "change nodes.http or --http"),
            ] + options.views.map { ($0.port, "the port of view '\($0.name)'", "change it in views") }
        for key in usesJRaft ? ["jRaftServerId", "jRaftInitConf", "jRaftControllerRPCAddr"] : ["controllerDLegerPeers"]
        {
            for port in localPorts(in: key) {
                guard let clash = own.first(where: { $0.port == port }) else { continue }
                throw ConfigurationFailure(
                    "\(file.place(of: key)): RocketMQ's controller uses port \(port), which is also \(clash.name): \(clash.fix)"
                )
            }
        }
    }

    /// The ports that a list has for this controller's host; all of its ports if it does not name that host.
    private func localPorts(in key: String) -> [UInt16] {
        let listed = namesListed(in: text[key] ?? "").compactMap { entry in
            Self.address(in: usesJRaft ? entry[...] : entry.drop { $0 != "-" }.dropFirst())
        }
        let local = listed.filter { $0.host == address?.host }
        return (local.isEmpty ? listed : local).map(\.port)
    }

    /// For jRaft, an index and a priority may follow the port.
    private static func address(in entry: Substring) -> Address? {
        let parts = entry.split(separator: ":", omittingEmptySubsequences: false)
        return (0...2).lazy.compactMap { Address(parts.dropLast($0).joined(separator: ":")) }.first
    }

    /// Writes `controller.conf` into a directory, unless there is one. Returns what to tell the operator.
    ///
    /// It is a copy without `configStorePath`, because a controller would store its own `listenPort` in the node's file.
    ///
    /// - Parameter directory: empty, or ending in `/`.
    package func write(into directory: String) -> [String] {
        let (path, content) = (directory + "controller.conf", file.bytes(without: "configStorePath"))
        let command = ShellCommand("sh \"$ROCKETMQ_HOME/bin/mqcontroller\"", options: ["-c", absolutePath(path)])
        let start =
            "When Apache's NameServer has stopped, start its controller as the same user; it keeps its port and its data:\n  \(command)"
        if let present = try? readFile(path, limit: 1 << 20) {
            let other =
                "\(path) exists with different content; it was not changed. If it is not this controller's, "
                + "move it away and repeat the command"
            return [Self.settings(in: present) == Self.settings(in: content) ? "\(path) is up to date" : other, start]
        }
        do {
            // The file may have passwords.
            var status = stat()
            try writeNewFile(
                path, content, mode: stat(file.path, &status) == 0 ? status.st_mode & 0o644 | 0o600 : 0o600)
            return ["wrote \(path)", start]
        } catch {
            return ["\(error); copy \(file.path) there yourself, without configStorePath", start]
        }
    }

    /// What a controller reads. The migration adds Hearsay's keys to the node's file after the copy was made.
    private static func settings(in bytes: [UInt8]) -> Set<PropertiesText.Entry>? {
        (try? PropertiesText(decoding: bytes)).map {
            Set($0.entries.filter { !$0.key.hasPrefix(SettingOverrides.propertyPrefix) })
        }
    }
}
