import Basics
import ClusterConfiguration
import Glibc
import NameServerCore
import Platform
import Remoting
import TerminalText

/// The configuration of RocketMQ's stand-alone controller, from a properties file that has `enableControllerInNamesrv=true`.
struct ControllerFile {
    /// Every key that is neither the NameServer's nor Hearsay's, and the one that NameServer and controller share.
    private var text = PropertiesText()

    init(_ properties: PropertiesText) {
        for entry in properties.entries where !entry.key.hasPrefix(SettingOverrides.propertyPrefix) {
            let isShared = entry.key == "scanNotActiveBrokerInterval"
            if isShared || !NamesrvProperties.hasSetting(entry.key), !entry.key.hasPrefix("tls.") {
                text[entry.key] = entry.value
            }
        }
    }

    /// The ports of all controllers: `n0-host1:9877;n1-host2:9877` for DLedger, `host1:9880,host2:9880` for jRaft.
    var ports: Set<UInt16> {
        let lists = ["controllerDLegerPeers", "jRaftInitConf", "jRaftControllerRPCAddr"].compactMap { text[$0] }
        return Set(lists.flatMap { namesListed(in: $0) }.compactMap { UInt16($0.split(separator: ":").last ?? "") })
    }

    /// Writes `controller.conf` into a directory, unless there is one. Returns what to tell the operator.
    ///
    /// - Parameter directory: empty, or ending in `/`.
    func write(into directory: String) -> [String] {
        let (path, content) = (directory + "controller.conf", text.escaped())
        let command = "sh \"$ROCKETMQ_HOME/bin/mqcontroller\" -c \(shellWord(absolutePath(path)))"
        let start = "Start RocketMQ's controller as a separate process; it keeps its port and its data:\n  \(command)"
        if let present = try? readFile(path, limit: 1 << 20) {
            return [
                present == content
                    ? "\(path) is up to date" : "\(path) exists with different content; it was not changed", start,
            ]
        }
        do {
            try writeNewFile(path, content)
            return ["wrote \(path)", start]
        } catch {
            return ["\(error); it would contain:", String(decoding: content, as: UTF8.self), start]
        }
    }
}
