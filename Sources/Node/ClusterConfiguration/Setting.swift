import AccessControl
import Basics

/// One setting. The table `all` serves cluster.yaml, flags, variables, `hearsay.*` properties, `check` and reloads.
package struct Setting: Sendable {
    /// How a value is written outside of YAML.
    enum Form {
        case value, list, path, paths
    }

    /// As in cluster.yaml: `section.key`.
    package let key: String
    /// What a changed value takes to count.
    package let effect: ConfigurationChange.Effect
    let form: Form
    /// The value in force for one node, as text.
    package let value: @Sendable (ClusterConfiguration, NodeConfiguration) -> String

    private init(
        _ key: String, _ effect: ConfigurationChange.Effect, _ form: Form = .value,
        _ value: @escaping @Sendable (ClusterConfiguration, NodeConfiguration) -> String
    ) {
        (self.key, self.effect, self.form, self.value) = (key, effect, form, value)
    }

    /// Those that concern a node: all but the ones of stand-in brokers and clients.
    package static let ofNode = all.filter { !$0.key.hasPrefix("brokers.") && $0.key != "timings.routePoll" }

    /// Whether all nodes should have the same value, so that `hearsay status` compares it.
    ///
    /// A node's own are its entry in the list of nodes, the names of its host and the paths of its files. The list of nodes and
    /// the views have their own comparisons.
    package var isShared: Bool {
        !(key.hasPrefix("nodes.") || form == .path || form == .paths || ["http.hosts", "peers", "views"].contains(key))
    }

    /// The same text for all lists with the same items, whatever their order.
    package func normalized(_ value: String) -> String {
        guard form == .list, value.hasPrefix("[") else { return value }
        return Self.list(Set(value.dropFirst().dropLast().split(separator: ", ")).sorted()) { String($0) }
    }

    /// Every key of the file once (`ClusterConfiguration.knownKeys`), and `peers`.
    package static let all: [Setting] =
        clusterRows + timingRows + limitRows + gossipRows + probeRows + httpRows + tlsRows + accessRows + nameServerRows
        + brokerRows

    // The keys below `nodes` are about the node itself. What the file says of the others is the value of `peers`.
    private static let clusterRows: [Setting] = [
        Setting("cluster.name", .elsewhere) { cluster, _ in cluster.name },
        Setting("peers", .atOnce, .list) { cluster, own in
            list(cluster.nodes.filter { $0.name != own.name }) { node in
                "\(node.name) at \(node.listen) gossip \(node.gossipMode == .off ? "off" : "\(node.gossip)")"
            }
        },
        Setting("nodes.name", .afterRestart) { $1.name },
        Setting("nodes.listen", .afterRestart) { "\($1.listen)" },
        Setting("nodes.bind", .afterRestart) { text($1.bind) },
        Setting("nodes.dataDirectory", .afterRestart, .path) { $1.dataDirectory },
        Setting("nodes.gossip", .afterRestart) { "\($1.gossip)" },
        Setting("nodes.gossipMode", .afterRestart) { $1.gossipMode.rawValue },
        Setting("nodes.http", .afterRestart) { text($1.http) },
        Setting("views", .atOnce) { cluster, node in
            list(cluster.views.map { $0.view(at: node) }) { "\($0.name) at port \($0.port) (\($0.rules))" }
        },
        Setting("log.level", .atOnce) { cluster, _ in cluster.log.level.rawValue },
        Setting("log.format", .afterRestart) { cluster, _ in cluster.log.format.rawValue },
    ]

    private static let timingRows: [Setting] = [
        // Nodes that gossip judge each other's silence by the first three.
        Setting("timings.heartbeat", .afterRestart) { cluster, _ in cluster.timings.heartbeat.text },
        Setting("timings.scan", .afterRestart) { cluster, _ in cluster.timings.scan.text },
        Setting("timings.expiry", .afterRestart) { cluster, _ in cluster.timings.expiry.text },
        Setting("timings.routePoll", .elsewhere) { cluster, _ in cluster.timings.routePoll.text },
    ]

    private static let limitRows: [Setting] = [
        Setting("limits.connections", .afterRestart) { cluster, _ in "\(cluster.limits.connections)" },
        Setting("limits.idleConnection", .atOnce) { cluster, _ in cluster.limits.idleConnection.text },
        Setting("limits.frameBytes", .afterRestart) { cluster, _ in ByteSize.text(cluster.limits.frameBytes) },
        Setting("limits.unsentBytes", .afterRestart) { cluster, _ in ByteSize.text(cluster.limits.unsentBytes) },
        Setting("limits.topics", .atOnce) { cluster, _ in "\(cluster.limits.topics)" },
        Setting("limits.brokers", .atOnce) { cluster, _ in "\(cluster.limits.brokers)" },
        Setting("limits.clientLookups", .atOnce) { cluster, _ in "\(cluster.limits.clientLookups)" },
    ]

    private static let gossipRows: [Setting] = [
        Setting("gossip.mode", .afterRestart) { $1.gossipMode.rawValue },
        Setting("gossip.portOffset", .afterRestart) { cluster, _ in "\(cluster.gossip.portOffset)" },
        Setting("gossip.period", .afterRestart) { cluster, _ in cluster.gossip.period.text },
        Setting("gossip.label", .afterRestart) { cluster, _ in cluster.gossip.label },
        Setting("gossip.preSharedKeys", .atOnce, .paths) { cluster, _ in
            if case .preSharedKeys(let paths) = cluster.gossip.security { list(paths) { $0 } } else { "[]" }
        },
        Setting("gossip.certificate", .afterRestart, .path) { cluster, _ in
            text(cluster.gossip.certificates?.certificate)
        },
        Setting("gossip.privateKey", .afterRestart, .path) { cluster, _ in text(cluster.gossip.certificates?.privateKey)
        },
        Setting("gossip.authority", .afterRestart, .path) { cluster, _ in text(cluster.gossip.certificates?.authority)
        },
        Setting("gossip.insecure", .afterRestart) { cluster, _ in "\(cluster.gossip.insecure)" },
        Setting("gossip.allow", .atOnce, .list) { cluster, _ in
            cluster.gossip.allowsNobody ? "nobody" : list(cluster.gossip.allow) { "\($0)" }
        },
        Setting("gossip.discovery", .afterRestart) { cluster, _ in text(cluster.gossip.discovery) },
        Setting("gossip.witnesses", .afterRestart) { cluster, _ in "\(cluster.gossip.witnesses)" },
        Setting("gossip.closeGrace", .afterRestart) { cluster, _ in cluster.gossip.closeGrace.text },
        Setting("gossip.unreachableAfter", .afterRestart) { cluster, _ in text(cluster.gossip.unreachableAfter?.text) },
        Setting("gossip.outageShare", .afterRestart) { cluster, _ in "\(cluster.gossip.outageShare)" },
        Setting("gossip.gateUnknownTopics", .afterRestart) { cluster, _ in
            cluster.gossip.gateUnknownTopics ? "true" : cluster.gossip.gatesAfterRestart ? "not set" : "false"
        },
    ]

    private static let probeRows: [Setting] = [
        Setting("probes.enabled", .afterRestart) { cluster, _ in "\(cluster.probes.enabled)" },
        Setting("probes.advertisedNetworks", .afterRestart, .list) { cluster, _ in
            list(cluster.probes.advertisedNetworks) { "\($0)" }
        },
        Setting("probes.drainAfter", .afterRestart) { cluster, _ in text(cluster.probes.drainAfter?.text) },
    ]

    private static let httpRows: [Setting] = [
        Setting("http.connections", .afterRestart) { cluster, _ in "\(cluster.http.connections)" },
        Setting("http.eventStreams", .afterRestart) { cluster, _ in "\(cluster.http.eventStreams)" },
        Setting("http.requestsPerSecond", .afterRestart) { cluster, _ in "\(cluster.http.requestsPerSecond)" },
        Setting("http.brokerMetrics", .atOnce) { cluster, _ in "\(cluster.http.brokerMetrics)" },
        Setting("http.hosts", .atOnce, .list) { cluster, _ in list(cluster.http.hosts) { $0 } },
    ]

    private static let tlsRows: [Setting] = [
        Setting("tls.mode", .atOnce) { cluster, _ in cluster.tls.mode.rawValue },
        Setting("tls.certificate", .atOnce, .path) { cluster, _ in text(cluster.tls.files?.certificate) },
        Setting("tls.privateKey", .atOnce, .path) { cluster, _ in text(cluster.tls.files?.privateKey) },
        Setting("tls.passwordFile", .atOnce, .path) { cluster, _ in text(cluster.tls.files?.passwordFile) },
        Setting("tls.testMode", .atOnce) { cluster, _ in "\(cluster.tls.testMode)" },
        Setting("tls.clientCertificates", .atOnce) { cluster, _ in cluster.tls.clientCertificates.rawValue },
        Setting("tls.authority", .atOnce, .path) { cluster, _ in text(cluster.tls.authority) },
        Setting("tls.protocols", .atOnce, .list) { cluster, _ in text(cluster.tls.protocols.map { list($0) { $0 } }) },
        Setting("tls.ciphers", .atOnce, .list) { cluster, _ in text(cluster.tls.ciphers.map { list($0) { $0 } }) },
    ]

    private static let registerClusters = Setting(AccessRules.clustersKey, .atOnce, .list) { cluster, _ in
        text(cluster.access.rules.clusters.map { list($0) { $0 } })
    }

    private static let accessRows: [Setting] =
        RequestClass.allCases.flatMap { requestClass in
            [
                Setting("access.\(requestClass).networks", .atOnce, .list) { cluster, _ in
                    let rules = cluster.access.rules
                    if requestClass == .administer, rules.sharesAdministration { return "null" }
                    if rules[requestClass].hasDefaultNetworks { return "null" }
                    return list(rules[requestClass].networks.blocks) { "\($0)" }
                },
                Setting("access.\(requestClass).accounts", .atOnce) { cluster, _ in
                    "\(cluster.access.rules[requestClass].needsAccount)"
                },
            ] + (requestClass == .register ? [registerClusters] : [])
        } + [
            Setting("access.accountsFile", .atOnce, .path) { cluster, _ in text(cluster.access.accountsFile) },
            Setting("access.auditLog", .atOnce, .path) { cluster, _ in text(cluster.access.auditLog) },
        ]

    // Of all of them: what is left out has RocketMQ's default.
    private static let nameServerRows: [Setting] = NameServerProperty.Key.allCases.map { key in
        Setting("nameserver.\(key.rawValue)", .atOnce) { cluster, _ in
            text(cluster.nameServerProperties.last { $0.name == key.rawValue }?.value)
        }
    }

    // Brokers read them when they start.
    private static let brokerRows: [Setting] = [
        Setting("brokers.group", .elsewhere) { cluster, _ in list(cluster.brokers) { $0.name } },
        Setting("brokers.cluster", .elsewhere) { cluster, _ in list(cluster.brokers) { $0.cluster } },
        Setting("brokers.autoCreateTopics", .elsewhere) { cluster, _ in
            list(cluster.brokers) { "\($0.autoCreateTopics)" }
        },
        Setting("brokers.replicas", .elsewhere) { cluster, _ in list(cluster.brokers) { "\($0.replicas.count)" } },
        Setting("brokers.topics", .elsewhere) { cluster, _ in list(cluster.brokers) { "\($0.topics.count)" } },
        Setting("brokers.replicas.id", .elsewhere) { cluster, _ in
            list(cluster.brokers.flatMap(\.replicas)) { "\($0.id)" }
        },
        Setting("brokers.replicas.listen", .elsewhere) { cluster, _ in
            list(cluster.brokers.flatMap(\.replicas)) { "\($0.listen)" }
        },
        Setting("brokers.topics.name", .elsewhere) { cluster, _ in list(cluster.brokers.flatMap(\.topics)) { $0.name }
        },
        Setting("brokers.topics.readQueues", .elsewhere) { cluster, _ in
            list(cluster.brokers.flatMap(\.topics)) { "\($0.readQueues)" }
        },
        Setting("brokers.topics.writeQueues", .elsewhere) { cluster, _ in
            list(cluster.brokers.flatMap(\.topics)) { "\($0.writeQueues)" }
        },
    ]

    private static func text(_ value: (some CustomStringConvertible)?) -> String { value?.description ?? "null" }

    private static func list<Item>(_ items: [Item], _ word: (Item) -> String) -> String {
        "[\(items.map(word).joined(separator: ", "))]"
    }
}

extension GossipConfiguration {
    fileprivate var certificates: Certificates? {
        if case .certificates(let certificates) = security { certificates } else { nil }
    }
}
