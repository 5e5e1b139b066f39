// The descriptions of all settings. `hearsay check --dump-settings` prints them, and scripts/reference turns that
// output into docs/settings.md. A new row of `Setting.all` needs an entry here.

import ClusterConfiguration
import NameServerCore

/// The documentation of one setting. The texts are Markdown.
package struct SettingReference {
    private let meaning: String
    /// Describes a default that is not a fixed value. If nil, the default is read from a minimal configuration.
    private let defaultText: String?
    /// The setting's own flag of `hearsay serve`, or empty if it has only `--set`.
    private let flag: String

    private init(_ meaning: String, default defaultText: String? = nil, flag: String = "") {
        (self.meaning, self.defaultText, self.flag) = (meaning, defaultText, flag)
    }

    /// Returns one line per setting, with tabs between key, default, reload, meaning, variable and flag.
    ///
    /// The meaning is empty for a setting that has no entry, and scripts/reference reports that.
    package static func lines() throws -> [String] {
        let minimal = Array("nodes: [{name: a, listen: '127.0.0.1:9876'}]".utf8)
        let cluster = try ClusterConfiguration.parse(bytes: minimal, fileName: "cluster.yaml")
        return Setting.all.map { setting in
            let entry = all[setting.key] ?? SettingReference("")
            let property = NamesrvProperties.settingNames.first { "nameserver.\($0)" == setting.key }
            let value = property.flatMap(NamesrvProperties().value(of:)) ?? setting.value(cluster, cluster.nodes[0])
            let reload = setting.effect == .atOnce ? "yes" : setting.effect == .afterRestart ? "no" : ""
            let hasVariable = Setting.ofNode.contains { $0.key == setting.key }
            let variable = hasVariable ? SettingOverrides.variable(of: setting.key) : ""
            return [setting.key, entry.defaultText ?? "`\(value)`", reload, entry.meaning, variable, entry.flag]
                .joined(separator: "\t")
        }
    }

    private static let all: [String: SettingReference] = [
        "cluster.name": .init("The name in screens and logs, and the default of `gossip.label`"),
        "peers": .init(
            """
            All nodes, as in `namesrvAddr`. Turns gossip on. Not a key of cluster.yaml, and cannot be combined with \
            one
            """, default: "none", flag: "--peers"),
        "nodes.name": .init(
            "The node's unique name, used by `--node` and in logs", default: "required", flag: "--node"),
        "nodes.listen": .init(
            """
            The unique `host:port` for brokers and clients. The host is an IPv4 address, an IPv6 address in brackets \
            or a DNS name. A cluster.yaml must have it, and may not use `0.0.0.0`; without one, the default is `0.0.0.0:9876`
            """, default: "required", flag: "--listen"),
        "nodes.bind": .init(
            """
            Bind the client and gossip ports to this host instead, in containers and behind NAT. `0.0.0.0` means all \
            addresses
            """, flag: "--bind"),
        "nodes.dataDirectory": .init(
            "Directory of `kvConfig.json`, created when first needed. Each node needs its own", default: "data/NAME"),
        "nodes.gossip": .init(
            "`host:port` for the other nodes. Not opened in mode `off`", default: "listen + `gossip.portOffset`"),
        "nodes.gossipMode": .init("The gossip mode of this node only", default: "as `gossip.mode`"),
        "nodes.http": .init(
            "`host:port` for the console, health checks and metrics; may be `0.0.0.0`. The console follows `access.lookup`",
            flag: "--http"),
        "views": .init(
            """
            Up to 16 address views: additional ports that return other broker addresses. Outside cluster.yaml, give \
            the same YAML on one line. A view serves only producers and consumers, unless it has `allow` or \
            `clientsOnly: false`
            """),
        "log.level": .init("`trace`, `debug`, `info`, `notice`, `warning`, `error` or `critical`", flag: "--log-level"),
        "log.format": .init("`text`, or `json` with one object per line", flag: "--log-format"),
        "timings.heartbeat": .init(
            """
            How often brokers are expected to register. Nodes derive gossip and failure detection timeouts from it, \
            and stand-in brokers register at this interval. 10ms to 1h
            """),
        "timings.scan": .init(
            """
            How often Apache's NameServer scans for expired brokers. Hearsay waits for the scan only with `serve \
            --stock-removal`. 10ms to 1h
            """),
        "timings.expiry": .init(
            """
            How long a broker may send no heartbeat, unless it registered its own `heartbeatTimeoutMillis`. 20ms to \
            1d; longer than `heartbeat`, not shorter than `scan`
            """),
        "timings.routePoll": .init("How often Hearsay's own clients pull routes. 10ms to 1h"),
        "limits.connections": .init("Concurrent connections. 1 to 1000000", flag: "--connections"),
        "limits.idleConnection": .init(
            "RocketMQ's `serverChannelMaxIdleTimeSeconds`. Unless it is set, it follows a longer `timings.expiry`. 1s to 1d"
        ),
        "limits.frameBytes": .init("Maximum frame size. 64KiB to 64MiB"),
        "limits.unsentBytes": .init("Unsent responses per client. 1MiB to 1GiB, not less than `frameBytes`"),
        "limits.topics": .init("Topics in the tables. 1 to 10000000"),
        "limits.brokers": .init("Masters and slaves in the tables. 1 to 1000000"),
        "limits.clientLookups": .init(
            "Remembered pairs of connection and topic, for `clients` and `drain --wait`. 64 to 16000000"),
        "gossip.mode": .init(
            """
            `off`, `observe`, `protect` or `replicate`. With a list of peers, or with `gossip.discovery` and no \
            cluster.yaml, the default is `protect`
            """),
        "gossip.portOffset": .init(
            """
            The gossip port is the node's port plus this, unless `nodes.gossip` is set. Must be equal on all nodes. 1 \
            to 30000
            """),
        "gossip.period": .init("How often two nodes compare their tables. 100ms to 1m"),
        "gossip.label": .init(
            "Nodes with a different label are refused, so that clusters do not mix by mistake",
            default: "as `cluster.name`"),
        "gossip.preSharedKeys": .init(
            """
            Files with up to 8 keys in total, one per line. A node connects with the first key and accepts all. \
            Except on loopback, gossip needs keys or certificates
            """, flag: "--gossip-key-file"),
        "gossip.certificate": .init(
            "Instead of keys: a PEM file with this node's certificate. Needs `privateKey` and `authority`"),
        "gossip.privateKey": .init("PEM file with the certificate's key"),
        "gossip.authority": .init(
            "PEM file with the CAs of the nodes' certificates. Its content must be identical on all nodes"),
        "gossip.insecure": .init(
            "Allow plaintext gossip between hosts. Anyone on the network can then read and forge it"),
        "gossip.allow": .init(
            """
            Networks from which peers may connect. In cluster.yaml, `[]` allows all and the key without a value \
            allows none
            """),
        "gossip.discovery": .init(
            "`host:port`: every address of this DNS name is also a peer. It is resolved every 30 s. "
                + "A disconnected peer whose address has left it is forgotten"),
        "gossip.witnesses": .init(
            """
            How many peers must have received a heartbeat to keep a broker. More than 1 protects against one faulty \
            node. 1 to 16, fewer than the nodes
            """),
        "gossip.closeGrace": .init(
            """
            In `protect` and `replicate`, how long a broker has to answer a probe after a closed or refused \
            connection. `0ms` removes it when its connection closes, as RocketMQ does. Up to 30s
            """),
        "gossip.unreachableAfter": .init(
            """
            In `protect` and `replicate`, a broker that answers no node for this long is excluded from routes. 5s to \
            1h. If unset: 34s, or less if `timings.heartbeat` is below 30s
            """),
        "gossip.outageShare": .init(
            """
            If more than this percentage of broker hosts is unreachable, no broker is excluded. 0 to 100 (always \
            exclude)
            """),
        "gossip.gateUnknownTopics": .init(
            """
            Whether a node that may lack brokers answers "name server not ready" instead of "no such topic", so that clients \
            keep their routes. If unset, it does so while it waits for brokers that it knows of. In `protect` and `replicate`, \
            it also does so after its last broker has timed out. In these two modes, `true` adds the node's first start and \
            the time while it is isolated. `false` turns this off
            """, default: "not set"),
        "probes.enabled": .init("Whether nodes connect to brokers to probe them", flag: "--no-probes"),
        "probes.advertisedNetworks": .init(
            """
            A broker that advertises an address in these networks is probed there, not at the source address of its \
            registration. Needed behind NAT or a proxy
            """),
        "probes.drainAfter": .init(
            "Drain a broker that is silent for this long, until it answers. Ordered topics stay writable. 5s to 1h",
            default: "not set"),
        "http.connections": .init(
            "Concurrent connections. At the limit, a new one replaces the longest-idle one. 4 to 10000"),
        "http.eventStreams": .init("How many of them may be event streams. 1 to 1000, not more than `connections`"),
        "http.requestsPerSecond": .init(
            "Per client host, with bursts of four times as many. Excess requests get status 429, except health checks. 1 to 100000"
        ),
        "http.brokerMetrics": .init("Whether `/metrics` has each broker's heartbeat age"),
        "http.hosts": .init(
            """
            Up to 64 host names to accept besides the nodes' own; `*` accepts all. This check stops other websites \
            from reading the port
            """, flag: "--http-host"),
        "tls.mode": .init(
            """
            `disabled`, `permissive` or `enforcing`, as RocketMQ's `tls.server.mode`. With \
            `tls.clientCertificates: require` it is `enforcing`
            """),
        "tls.certificate": .init("PEM file with the node's certificate, followed by intermediate ones"),
        "tls.privateKey": .init("PEM file with the certificate's key"),
        "tls.passwordFile": .init("File whose first line is the key's password"),
        "tls.testMode": .init(
            """
            Without a certificate, generate a self-signed one, as RocketMQ does. If `false`, TLS connections are then \
            closed
            """),
        "tls.clientCertificates": .init(
            """
            Whether clients must present a certificate: `none`, `optional` or `require`. `require` refuses plain \
            connections, and needs `tls.authority`
            """),
        "tls.authority": .init(
            "PEM file with the CAs of the clients' certificates. Without it, `optional` accepts any certificate"),
        "tls.protocols": .init("List of the allowed versions: `TLSv1.2`, `TLSv1.3`. Default: both"),
        "tls.ciphers": .init(
            "List of the allowed cipher suites, by their standard names. A version without a listed suite is turned off. "
                + "Default: OpenSSL's choice"),
        "access.lookup.networks": .init(
            "Networks that may read routes, lists, settings and status, also in the console and `/api`. `[]` allows none"
        ),
        "access.lookup.accounts": .init("Whether those requests must be signed by an account"),
        "access.register.networks": .init(
            "Networks from which brokers may register. Default: private addresses and the nodes' hosts, as far as they "
                + "are in `lookup.networks`"),
        "access.register.accounts": .init(
            "Whether registrations must be signed. Brokers of RocketMQ 4.9 and older never sign them"),
        "access.register.clusters": .init(
            "List of the RocketMQ clusters (`brokerClusterName`) whose brokers may register. Default: all. `[]` allows none"
        ),
        "access.administer.networks": .init(
            """
            Networks that may change key-values, permissions, topics and settings. If only `administer.accounts` is \
            set: 127.0.0.1 and ::1. If neither is set: those for settings, the nodes' hosts for drains, and \
            `register.networks` for the rest
            """, flag: "--allow-admin"),
        "access.administer.accounts": .init("Whether those requests must be signed"),
        "access.accountsFile": .init(
            """
            Accounts in the format of RocketMQ's `plain_acl.yml`: `accessKey`, `secretKey` and `admin`, and \
            optionally Hearsay's `classes` and `networks`. If a changed file is invalid, the old accounts stay. Use \
            `chmod 600`
            """),
        "access.auditLog": .init(
            """
            File with one line per administrative request, and up to 50 refused requests per second. Nodes can share \
            it; rotate it by renaming. Without it the lines go to the log, at any log level, without the values of \
            key-values
            """),
        "nameserver.orderMessageEnable": .init("Put `ORDER_TOPIC_CONFIG` into routes"),
        "nameserver.returnOrderTopicConfigToBroker": .init("Answer registrations with `ORDER_TOPIC_CONFIG`"),
        "nameserver.supportActingMaster": .init("Let a slave act as master in routes when the master is gone"),
        "nameserver.notifyMinBrokerIdChanged": .init("Notify a group's brokers when its smallest id changes"),
        "nameserver.enableTopicList": .init("Serve the lists of a cluster's topics, system topics and unit topics"),
        "nameserver.enableAllTopicList": .init("Serve the list of all topics"),
        "nameserver.deleteTopicWithBrokerRegistration": .init("Drop topics that a broker no longer registers"),
        "nameserver.needWaitForService": .init(
            """
            Refuse all route requests for a while after startup; clients without a route fail meanwhile. In `protect` \
            and `replicate` this ends when the peers have sent their brokers
            """),
        "nameserver.waitSecondsForService": .init("The length of that wait. 0 to 3600"),
        "nameserver.enableShutdownGracefully": .init(
            "At shutdown, keep serving for a while with `/readyz` at 503, for load balancers"),
        "nameserver.shutdownWaitTimeSeconds": .init("The length of that wait. 0 to 3600"),
        "brokers.group": .init("RocketMQ's `brokerName`; a unique name", default: "required"),
        "brokers.cluster": .init("RocketMQ's `brokerClusterName`", default: "`DefaultCluster`"),
        "brokers.autoCreateTopics": .init("Whether sending to an unknown topic creates it", default: "`true`"),
        "brokers.replicas": .init("The group's 1 to 16 brokers", default: "required"),
        "brokers.replicas.id": .init(
            "0 is the master, which every group needs. Slaves have 1 to 2147483647 and copy the master's messages",
            default: "required"),
        "brokers.replicas.listen": .init("`host:port` that the broker listens on and registers", default: "required"),
        "brokers.topics": .init("Up to 10000 topics that are created at startup", default: "none"),
        "brokers.topics.name": .init("1 to 127 letters, digits, `-`, `_`, `%` or vertical bars", default: "required"),
        "brokers.topics.readQueues": .init("1 to 1024", default: "`8`"),
        "brokers.topics.writeQueues": .init("1 to 1024", default: "`8`"),
    ]
}
