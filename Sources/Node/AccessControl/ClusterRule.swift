// The rule `access.register.clusters`. It keeps out brokers that have a wrong `namesrvAddr`. A broker states its cluster itself, so
// the rule is no protection against an attacker.

import Basics
import Remoting

extension AccessRules {
    package static let clustersKey = "access.register.clusters"
    /// The most names that `clusters` may list. They are searched for each heartbeat.
    package static let clusterLimit = 256

    /// Whether the brokers of this RocketMQ cluster may register.
    package func admits(cluster: String) -> Bool { clusters?.contains(cluster) ?? true }

    /// Whether the request names a cluster that may register. It allocates nothing.
    package func admitsCluster(of header: borrowing CommandHeader) -> Bool {
        guard let name = header.field("clusterName") else { return false }
        for cluster in clusters ?? [] where cluster.utf8.elementsEqual(name) { return true }
        return clusters == nil
    }
}

extension AccessPolicy {
    /// The longest name that a message quotes in full, in bytes. The sender chooses it.
    private static let quotedBytes = 255

    /// Why a broker of this cluster is refused, without advice.
    package func reason(cluster: String) -> String {
        let name = String(decoding: cluster.utf8.prefix(Self.quotedBytes), as: UTF8.self)
        return "the RocketMQ cluster '\(name)' is not in \(AccessRules.clustersKey)"
    }

    /// The line that allows this cluster and all that are listed; nil if the list is full, or a name would need quotes.
    package func line(allowing cluster: String) -> AllowingLine? {
        let names = ((rules.clusters ?? []) + [cluster]).sorted()
        guard names.count <= AccessRules.clusterLimit, names.allSatisfy(Self.isPlain) else { return nil }
        return AllowingLine(key: AccessRules.clustersKey, list: names, syntax: clusterSyntax)
    }

    func remark(cluster: String) -> String {
        let advice = line(allowing: cluster).map { ". To allow its cluster, \($0.instruction)" }
        return "\(reason(cluster: cluster)). Check the broker's namesrvAddr and brokerClusterName\(advice ?? "")"
    }

    /// Whether YAML and a shell both read the name as it is.
    private static func isPlain(_ name: String) -> Bool {
        (1...quotedBytes).contains(name.utf8.count) && name.first != "-" && name.lowercased() != "null"
            && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) }
    }
}
