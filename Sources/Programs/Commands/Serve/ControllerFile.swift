import Basics
import ClusterConfiguration
import Glibc
import Platform
import Remoting
import TerminalText

/// The configuration of RocketMQ's stand-alone controller, from a properties file that has `enableControllerInNamesrv=true`.
struct ControllerFile {
    private let file: PropertiesFile
    private var text: PropertiesText { file.text }

    init(_ file: PropertiesFile) { self.file = file }

    private var usesJRaft: Bool { text["controllerType"]?.trimmed == "jRaft" }

    /// The keys that `address` reads.
    var addressKeys: [String] {
        ["controllerType"] + (usesJRaft ? ["jRaftServerId"] : ["controllerDLegerSelfId", "controllerDLegerPeers"])
    }

    /// Where this host's controller listens; nil if the file does not name that.
    var address: Address? {
        if usesJRaft {
            // An index and a priority may follow the port.
            let parts = text["jRaftServerId"]?.trimmed.split(separator: ":") ?? []
            return (0...2).lazy.compactMap { Address(parts.dropLast($0).joined(separator: ":")) }.first
        }
        guard let id = text["controllerDLegerSelfId"]?.trimmed else { return nil }
        let own = namesListed(in: text["controllerDLegerPeers"] ?? "").first { $0.hasPrefix("\(id)-") }
        return own.flatMap { Address(String($0.dropFirst(id.count + 1))) }
    }

    /// The ports of all controllers: `n0-host1:9877;n1-host2:9877` for DLedger, `host1:9880,host2:9880` for jRaft.
    var ports: Set<UInt16> {
        let lists = ["controllerDLegerPeers", "jRaftInitConf", "jRaftControllerRPCAddr"].compactMap { text[$0] }
        return Set(lists.flatMap { namesListed(in: $0) }.compactMap { UInt16($0.split(separator: ":").last ?? "") })
    }

    /// Writes `controller.conf` into a directory, unless there is one. Returns what to tell the operator.
    ///
    /// It is a copy without `configStorePath`, because a controller would store its own `listenPort` in the node's file.
    ///
    /// - Parameter directory: empty, or ending in `/`.
    func write(into directory: String) -> [String] {
        let (path, content) = (directory + "controller.conf", file.bytes(without: "configStorePath"))
        let command = "sh \"$ROCKETMQ_HOME/bin/mqcontroller\" -c \(shellWord(absolutePath(path)))"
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
