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

            A change first reads the nodes, and writes only if there is something to do. With --dry-run it makes the \
            same checks, and prints its plan.

            Exits with 0 if every node succeeded, 1 if a node refused or did not answer, 2 for a usage error or a name \
            that no node knows. A change also exits with 1 if its plan is refused, or if the cluster has a node that \
            gets it neither directly nor by gossip; add --all-nodes.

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
                try admin.read(request, at: admin.target()) { ["value": $0["value"] ?? ""] }
            }
        }

        struct Put: ParsableCommand {
            static let configuration = CommandConfiguration(abstract: "Set the value of a key.")
            @Argument(help: "The namespace, such as ORDER_TOPIC_CONFIG.") var namespace: String
            @Argument(help: "The key.") var key: String
            @Argument(help: "The value.") var value: String
            @Flag(help: "Also write an order of a topic that clients cannot parse.") var force = false
            @OptionGroup var change: ChangeOptions

            func run() throws {
                try ChangeRun.perform(KeyValueUpdate(table: [namespace: [key: value]], isForced: force), change)
            }
        }

        struct Delete: ParsableCommand {
            static let configuration = CommandConfiguration(abstract: "Delete a key.")
            @Argument(help: "The namespace, such as ORDER_TOPIC_CONFIG.") var namespace: String
            @Argument(help: "The key.") var key: String
            @OptionGroup var change: ChangeOptions

            func run() throws { try ChangeRun.perform(KeyDeletion(namespace: namespace, key: key), change) }
        }

        struct List: ParsableCommand {
            static let configuration = CommandConfiguration(abstract: "Print all keys of a namespace.")
            @Argument(help: "The namespace, such as ORDER_TOPIC_CONFIG.") var namespace: String
            @OptionGroup var admin: AdminOptions

            func run() throws {
                try admin.read(RemotingCommand(listing: namespace), at: admin.target()) {
                    try KVTable.decode($0.body)?.table
                }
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
            @OptionGroup var change: ChangeOptions

            func run() throws { try ChangeRun.perform(PermissionChange(broker: broker, grants: false), change) }
        }

        struct Add: ParsableCommand {
            static let configuration = CommandConfiguration(abstract: "Restore a broker's write permission.")
            @Argument(help: "The broker's name.") var broker: String
            @OptionGroup var change: ChangeOptions

            func run() throws { try ChangeRun.perform(PermissionChange(broker: broker, grants: true), change) }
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
                    Delete it at its brokers first. While a running master registers it, the command waits for one more \
                    registration, and refuses if that still has the topic. Without --cluster, it also \
                    refuses if several RocketMQ clusters have the topic, or if it cannot check that.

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
            @Flag(help: "Delete it also if a master registers it, or if several RocketMQ clusters may have it.")
            var force = false
            @OptionGroup var change: ChangeOptions

            func run() throws {
                try checkTopic(topic)
                // A NameServer takes an empty name for all clusters.
                guard cluster != "" else { throw failUsage("--cluster is empty") }
                guard broker != "" else { throw failUsage("--broker is empty") }
                if let broker {
                    try ChangeRun.perform(QueueRemoval(topic: topic, broker: broker, cluster: cluster), change)
                } else {
                    try ChangeRun.perform(TopicDeletion(topic: topic, cluster: cluster, isForced: force), change)
                }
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
                try admin.read(RemotingCommand(request: RequestCode.getNameServerConfig), at: target) { answer in
                    settings(in: answer).filter { key == nil || $0.key == key }
                }
            }
        }

        struct Set: ParsableCommand {
            static let configuration = CommandConfiguration(
                abstract: "Change settings while the nodes run.",
                discussion: """
                    A node that was started with -c stores the change and reports which settings need a restart. A \
                    node with a cluster.yaml loses the change when it stops. It reports which key to set in \
                    the file, and refuses settings that need a restart.
                    """)
            @Argument(help: "One or more key=value pairs.") var settings: [String]
            @OptionGroup var change: ChangeOptions

            func run() throws {
                var text = PropertiesText()
                for setting in settings {
                    let parts = setting.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
                    guard parts.count == 2, !parts[0].trimmed.isEmpty else {
                        throw failUsage("'\(printable(setting))' is not key=value")
                    }
                    text[parts[0].trimmed] = parts[1].trimmed
                }
                try ChangeRun.perform(SettingChange(text: text), change)
            }
        }
    }
}
