import Basics
import ClusterView
import NameServerCore
import NodeReport
import Remoting
import TerminalText

/// What an administrative command can be about. NameServers say yes to any name of it, and do nothing for those that they do not
/// know: so they are asked before.
enum AdministeredName: String {
    case broker, cluster, topic, setting

    fileprivate var request: RemotingCommand {
        switch self {
        case .broker, .cluster: RemotingCommand(request: RequestCode.getBrokerClusterInfo)
        case .topic: RemotingCommand(request: RequestCode.getAllTopicListFromNameServer)
        case .setting: RemotingCommand(request: RequestCode.getNameServerConfig)
        }
    }

    /// Nil when the answer is none.
    fileprivate func names(in answer: RemotingCommand) throws -> [String]? {
        switch self {
        case .broker: return try ClusterInfo.decode(answer.body).map { Array($0.brokerAddrTable.keys) }
        case .cluster: return try ClusterInfo.decode(answer.body).map { Array($0.clusterAddrTable.keys) }
        case .topic: return try TopicList.decode(answer.body)?.topicList
        case .setting:
            // Paths that are not set are left out of the answer.
            let unset = NamesrvProperties.settingNames.filter { NamesrvProperties().value(of: $0) == nil }
            return Array(settings(in: answer).keys) + unset
        }
    }
}

extension ClusterTarget {
    /// A sentence for each of the names that no node knows; none when no node tells what it knows.
    func unknown(_ names: [String], _ kind: AdministeredName) throws -> [String] {
        var known: Set<String> = []
        var isTold = false
        for case .success(let answer) in try answers(kind.request) where answer.code == ResponseCode.success {
            guard let names = try? kind.names(in: answer) else { continue }
            known.formUnion(names)
            isTold = true
        }
        guard isTold else { return [] }
        return names.filter { !known.contains($0) }.map { name in
            let hint = nearestName(to: name, among: known.sorted()).map { "; did you mean '\($0)'?" } ?? ""
            return "no node knows a \(kind.rawValue) '\(name)'\(hint)"
        }
    }

    /// Ends with exit status 2 when no node knows one of the names.
    func checkKnown(_ names: String..., as kind: AdministeredName) throws { try checkKnown(names, as: kind) }

    /// The same for a namespace of key-values. Nodes do not list them, but say whether they have one.
    func checkKnown(namespace: String) throws {
        let codes = try answers(RemotingCommand(listing: namespace)).map(\.code)
        guard codes.allSatisfy({ $0 == ResponseCode.queryNotFound }) else { return }
        throw failUsage("no node knows a namespace '\(printable(namespace))'")
    }

    /// The same for a broker, which may also be one that has left.
    func checkKnownOrRemembered(broker: String) throws {
        guard let unknown = try unknown([broker], .broker).first else { return }
        let drains: [NodeAnswer<NodeDrain>] = try ask(
            .init(request: RequestCode.getDrain, fields: ["brokerName": broker]))
        if !drains.contains(where: { $0.content?.isRemembered == true }) { throw failUsage(printable(unknown)) }
    }

    /// The same for a list.
    func checkKnown(_ names: [String], as kind: AdministeredName) throws {
        let unknown = try unknown(names, kind)
        guard let last = unknown.last else { return }
        for line in unknown.dropLast() { printError("hearsay: \(line)") }
        throw failUsage(last)
    }
}

/// The answer to 319: `key=value` lines as they are. Nothing in it is escaped, so it is no properties text.
func settings(in answer: RemotingCommand) -> [String: String] {
    let lines = String(decoding: answer.body, as: UTF8.self).split(separator: "\n")
    return lines.reduce(into: [:]) { settings, line in
        let parts = line.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        settings[String(parts[0])] = parts.count > 1 ? String(parts[1]) : ""
    }
}
