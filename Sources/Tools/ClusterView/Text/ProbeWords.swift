import NodeReport
import TerminalText

/// Why a node cannot probe a broker, in words (docs/internals/failure-detection.md).
enum ProbeWords {
    /// Nil for a broker that is probed, and for a value that this version does not know.
    static func obstacle(_ probe: ProbeState?) -> String? {
        switch probe {
        case .noAnswer?: "its listen port does not answer at the address that it registers from"
        case .sharedAddress?: "another broker registers from the same address with the same port"
        case .accessControl?: "ACL 1.0 logs each probe, so it is probed only when in doubt or overdue"
        case .closesConnection?: "it closes probe connections without an answer"
        case .rejectsCertificate?: "its TLS rejects the node, with the node's certificate and without one"
        case .disabled?: "probes are turned off"
        default: nil
        }
    }

    /// One line for each reason why brokers are not probed, with the first of those brokers. It names the nodes if another node
    /// has no such reason.
    static func lines(_ model: ClusterModel) -> [String] {
        let reports = model.nodes.flatMap { node in
            node.reading.probes.map { (node: node.name, key: $0.key, obstacle: obstacle($0.value)) }
        }
        var brokers: [String: [ReplicaKey]] = [:]
        for (key, all) in Dictionary(grouping: reports, by: \.key) {
            for obstacle in Set(all.compactMap(\.obstacle)) {
                let nodes = all.filter { $0.obstacle == obstacle }.map(\.node)
                let place = nodes.count < all.count ? "at \(enumeration(nodes)): " : ""
                brokers[place + obstacle, default: []].append(key)
            }
        }
        return brokers.sorted { $0.key < $1.key }.map { obstacle, keys in
            let names = keys.sorted().prefix(namesShown).map { printable("\($0)") }.joined(separator: ", ")
            let more = keys.count > namesShown ? " and \(keys.count - namesShown) more" : ""
            return "not probed: \(names)\(more) (\(obstacle))"
        }
    }

    private static let namesShown = 3
}

extension NodeReading {
    /// `NodeStatus.Broker.probe` of each broker that has one. A port that has stopped answering is a problem of its own.
    var probes: [ReplicaKey: ProbeState] {
        let pairs = status?.brokers.filter { $0.portSilentMillis == nil }.compactMap { broker in
            broker.probe.map { (ReplicaKey(name: broker.name, id: broker.id), $0) }
        }
        return Dictionary(pairs ?? []) { first, _ in first }
    }
}
