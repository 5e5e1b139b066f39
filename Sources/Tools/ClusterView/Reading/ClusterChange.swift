import Basics
import NodeReport
import Remoting

/// A kind of administrative change. It decides whether gossip brings the change to the nodes that a command leaves out.
///
/// The raw values are those of `Introduction.replicates`.
package enum ClusterChange: String, Sendable {
    case drains
    case keyValues = "kv"
    /// Gossip never copies it: a setting, a write permission, the deletion of a topic, or a key-value that is too long.
    case local

    /// The most bytes of a namespace or key, and of a value, that gossip carries. They are those of `WireLimits`.
    private static let longest = (name: 1_024, value: 32_768)

    /// The narrowest kind that covers all of these requests; nil if they only read.
    package init?(_ requests: [RemotingCommand]) {
        let kinds = Set(requests.compactMap(Self.kind))
        guard let any = kinds.first else { return nil }
        self = kinds.count == 1 ? any : kinds == [.drains, .keyValues] ? .keyValues : .local
    }

    private static func kind(of request: RemotingCommand) -> ClusterChange? {
        switch request.code {
        case RequestCode.getKVConfig, RequestCode.getKVListByNamespace, RequestCode.getNameServerConfig: nil
        case RequestCode.putKVConfig, RequestCode.deleteKVConfig:
            isTooLong(request) ? .local : request["namespace"] == DrainMark.namespace ? .drains : .keyValues
        default: .local
        }
    }

    private static func isTooLong(_ request: RemotingCommand) -> Bool {
        [("namespace", longest.name), ("key", longest.name), ("value", longest.value)].contains { field, limit in
            request[field]?.utf8.count ?? 0 > limit
        }
    }

    /// Whether the node reports that it replicates such changes.
    package func isReplicated(by node: Membership.Node) -> Bool {
        node.introduction?.replicates?.contains(rawValue) == true
    }

    /// Whether a node that is down surely gets such a change from its peers when it starts.
    package var reachesDownNodes: Bool { self == .drains }

    /// Whether a node in this gossip mode can replicate such changes.
    package func isReplicated(inMode mode: String?) -> Bool {
        self != .local && (mode == "protect" || mode == "replicate")
    }

    /// Those of the named nodes that gossip will not bring the change to.
    ///
    /// - Parameters:
    ///   - sources: the nodes that have the change, and replicate it.
    ///   - found: the nodes that could be asked, or are surely down.
    package func unreached(_ names: [String], from sources: [Membership.Node], found: [Membership.Node]) -> [String] {
        names.filter { name in
            let node = found.first { $0.introduction?.node ?? $0.name == name }
            let links = sources.compactMap { $0.introduction?.peer(name) }
            if reachesDownNodes, node?.failure != nil, !sources.isEmpty { return false }
            return !links.contains { $0.connected && isReplicated(inMode: $0.mode) }
        }
    }
}

extension RemotingCommand {
    /// The request for all key-values of a namespace.
    package init(listing namespace: String) {
        self.init(request: RequestCode.getKVListByNamespace, fields: ["namespace": namespace])
    }

    /// The form of an administrative request that changes nothing; see `ChangeCheck`.
    package var asCheck: RemotingCommand {
        var check = self
        check["\(ChangeCheck.field)"] = "true"
        switch code {
        case RequestCode.putKVConfig: (check["\(ChangeCheck.subjectField)"], check["key"]) = (self["key"], nil)
        case RequestCode.updateNameServerConfig:
            (check["\(ChangeCheck.subjectField)"], check.body) = (String(decoding: body, as: UTF8.self), [])
        case RequestCode.deleteTopicInNameServer: check["topic"] = nil
        default: (check["key"], check["brokerName"]) = (nil, nil)
        }
        return check
    }
}

extension CallResult {
    /// Whether this answer to a check lets the request itself succeed.
    package var passesCheck: Bool { code == ResponseCode.success || reason == ChangeCheck.missingKeyRemark }
}
