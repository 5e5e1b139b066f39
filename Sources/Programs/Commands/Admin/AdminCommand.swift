import Arguments
import Basics
import ClusterView
import NodeStartup
import Remoting
import TerminalText

/// `hearsay admin`: what mqadmin does to NameServers, at all of them at once and without a JVM.
struct AdminCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "admin",
        abstract: "Create and delete topics; manage key-values, write permissions and settings.",
        discussion: """
            Each command is sent to all given nodes at the same time, and prints the result of each. It also works \
            with Apache's NameServers. By default a node accepts changes to key-values, permissions and topics from \
            every address that may register brokers, and changes to settings only from its own host (access.administer \
            in cluster.yaml).

            Exits with 0 if every node succeeded, 1 if a node refused or did not answer, 2 for a usage error. A change \
            also exits with 1 if the cluster has a node that gets it neither directly nor by gossip; add --all-nodes.

              hearsay admin kv put ORDER_TOPIC_CONFIG orders broker-a:8 --config cluster.yaml
              hearsay admin perm wipe broker-a --namesrv '10.0.0.1:9876;10.0.0.2:9876'
              hearsay admin config set waitSecondsForService=10 --namesrv 127.0.0.1:9876
            """,
        subcommands: [KeyValues.self, Permissions.self, Topics.self, Settings.self])

    /// `mqadmin updateKvConfig`, `deleteKvConfig`.
    struct KeyValues: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "kv", abstract: "Read and change key-values.",
            subcommands: [Get.self, Put.self, Delete.self, List.self, Export.self, Import.self])

        struct Get: ParsableCommand {
            static let configuration = CommandConfiguration(abstract: "Print the value of a key.")
            @Argument(help: "The namespace, such as ORDER_TOPIC_CONFIG.") var namespace: String
            @Argument(help: "The key.") var key: String
            @OptionGroup var admin: AdminOptions

            func run() throws {
                let request = RemotingCommand(
                    request: RequestCode.getKVConfig, fields: ["namespace": namespace, "key": key])
                let target = try admin.target()
                try admin.send(request, to: target) { ["value": $0["value"] ?? ""] }
            }
        }

        struct Put: ParsableCommand {
            static let configuration = CommandConfiguration(abstract: "Set the value of a key.")
            @Argument(help: "The namespace, such as ORDER_TOPIC_CONFIG.") var namespace: String
            @Argument(help: "The key.") var key: String
            @Argument(help: "The value.") var value: String
            @OptionGroup var admin: AdminOptions

            func run() throws {
                let target = try admin.target()
                try admin.send(
                    RemotingCommand(
                        request: RequestCode.putKVConfig,
                        fields: ["namespace": namespace, "key": key, "value": value]), to: target)
            }
        }

        struct Delete: ParsableCommand {
            static let configuration = CommandConfiguration(abstract: "Delete a key.")
            @Argument(help: "The namespace, such as ORDER_TOPIC_CONFIG.") var namespace: String
            @Argument(help: "The key.") var key: String
            @OptionGroup var admin: AdminOptions

            func run() throws {
                let target = try admin.target()
                try target.checkKnown(namespace: namespace)
                try admin.send(
                    RemotingCommand(
                        request: RequestCode.deleteKVConfig, fields: ["namespace": namespace, "key": key]), to: target)
            }
        }

        struct List: ParsableCommand {
            static let configuration = CommandConfiguration(abstract: "Print all keys of a namespace.")
            @Argument(help: "The namespace, such as ORDER_TOPIC_CONFIG.") var namespace: String
            @OptionGroup var admin: AdminOptions

            func run() throws {
                let request = RemotingCommand(
                    request: RequestCode.getKVListByNamespace, fields: ["namespace": namespace])
                let target = try admin.target()
                try admin.send(request, to: target) { try KVTable.decode($0.body)?.table }
            }
        }
    }

    /// `mqadmin wipeWritePerm`, `addWritePerm`.
    struct Permissions: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "perm", abstract: "Remove or restore a broker's write permission.",
            subcommands: [Wipe.self, Add.self])

        struct Wipe: ParsableCommand {
            static let configuration = CommandConfiguration(
                abstract:
                    "Remove the write permission from a broker's topics until they change. For maintenance, use drain.")
            @Argument(help: "The broker's name.") var broker: String
            @OptionGroup var admin: AdminOptions

            func run() throws {
                let target = try admin.target()
                try target.checkKnown(broker, as: .broker)
                try admin.send(
                    RemotingCommand(request: RequestCode.wipeWritePermOfBroker, fields: ["brokerName": broker]),
                    to: target
                ) { ["topics": $0["wipeTopicCount"] ?? "?"] }
            }
        }

        struct Add: ParsableCommand {
            static let configuration = CommandConfiguration(abstract: "Restore a broker's write permission.")
            @Argument(help: "The broker's name.") var broker: String
            @OptionGroup var admin: AdminOptions

            func run() throws {
                let target = try admin.target()
                try target.checkKnownOrRemembered(broker: broker)
                try admin.send(
                    RemotingCommand(request: RequestCode.addWritePermOfBroker, fields: ["brokerName": broker]),
                    to: target
                ) { ["topics": $0["addTopicCount"] ?? "?"] }
            }
        }
    }

    /// Creation at the brokers, and the NameServers' part of `mqadmin deleteTopic`.
    struct Topics: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "topic", abstract: "Create and delete topics.",
            subcommands: [TopicCreateCommand.self, Delete.self])

        struct Delete: ParsableCommand {
            static let configuration = CommandConfiguration(
                abstract: "Delete a topic from the routes.",
                discussion: """
                    Delete it at its brokers first. Otherwise it returns with their next registration. Without --cluster, \
                    the command refuses if several RocketMQ clusters have the topic, or if it cannot check that.

                    With --broker, it deletes only the queues that routes still list on a broker group whose master no \
                    longer has the topic. That cannot be undone, and nothing then warns of a lost store. It changes no \
                    node and exits with 1 if a node is left out, does not answer or refuses. A node refuses if the master \
                    may still have the topic. Apache's NameServer and Hearsay 0.10.0 cannot delete such queues.
                    """)
            @Argument(help: "The topic.") var topic: String
            @Option(parsing: .list, help: "Delete it only from the brokers of this RocketMQ cluster.") var cluster:
                String?
            @Option(
                parsing: .list, help: "Delete only this broker group's queues, if its master no longer has the topic.")
            var broker: String?
            @Flag(help: "Delete it also if several RocketMQ clusters may have it.") var force = false
            @OptionGroup var admin: AdminOptions

            func run() throws {
                try checkTopic(topic)
                // A NameServer takes an empty name for all clusters.
                guard cluster != "" else { throw failUsage("--cluster is empty") }
                guard broker != "" else { throw failUsage("--broker is empty") }
                let target = try admin.target()
                if let cluster { try target.checkKnown(cluster, as: .cluster) }
                if let broker { return try admin.deleteQueues(of: topic, at: broker, in: cluster, target) }
                if cluster == nil, !force { try target.checkOneClusterHas(topic) }
                var request = RemotingCommand(request: RequestCode.deleteTopicInNameServer, fields: ["topic": topic])
                request["clusterName"] = cluster
                // Not a fault: what is to be gone is gone.
                for notice in try target.unknown([topic], .topic) {
                    printError("hearsay: deleting it although \(printable(notice))")
                }
                let masters = try target.lastMasters(of: topic, in: cluster)
                if !masters.isEmpty {
                    let warning =
                        "\(topic) was last registered by \(enumeration(shortened(masters))). It returns with the next "
                        + "registration unless it is deleted there too, for example with mqadmin deleteTopic"
                    printError("hearsay: warning: \(printable(warning))")
                }
                try admin.send(request, to: target)
            }
        }
    }

    /// `mqadmin getNamesrvConfig`, `updateNamesrvConfig`.
    struct Settings: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "config", abstract: "Read and change the nodes' RocketMQ settings.",
            subcommands: [Get.self, Set.self])

        struct Get: ParsableCommand {
            static let configuration = CommandConfiguration(abstract: "Print the current settings.")
            @Argument(help: "Print only this setting. Default: all.") var key: String?
            @OptionGroup var admin: AdminOptions

            func run() throws {
                let target = try admin.target()
                if let key { try target.checkKnown(key, as: .setting) }
                try admin.send(RemotingCommand(request: RequestCode.getNameServerConfig), to: target) { answer in
                    settings(in: answer).filter { key == nil || $0.key == key }
                }
            }
        }

        struct Set: ParsableCommand {
            static let configuration = CommandConfiguration(
                abstract: "Change settings while the nodes run.",
                discussion: """
                    A node that was started with -c stores the change and reports which settings need a restart. A \
                    node with a cluster.yaml loses the change when it stops or reloads. It reports which key to set in \
                    the file, and refuses settings that need a restart.
                    """)
            @Argument(help: "One or more key=value pairs.") var settings: [String]
            @OptionGroup var admin: AdminOptions

            func run() throws {
                var text = PropertiesText()
                for setting in settings {
                    let parts = setting.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
                    guard parts.count == 2, !parts[0].trimmed.isEmpty else {
                        throw failUsage("'\(printable(setting))' is not key=value")
                    }
                    text[parts[0].trimmed] = parts[1].trimmed
                }
                let target = try admin.target()
                try target.checkKnown(text.entries.map(\.key), as: .setting)
                try admin.send(
                    RemotingCommand(request: RequestCode.updateNameServerConfig, body: text.escaped()), to: target)
            }
        }
    }
}
