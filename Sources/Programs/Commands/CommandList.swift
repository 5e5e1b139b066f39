import Arguments

/// The command line of `hearsay` and of `hearsay-lab`. Each subcommand has a file of its own, with argument parsing and printing only.
///
/// - Parameters:
///   - simulate: the command itself in `hearsay-lab`; in `hearsay`, a command that executes `hearsay-lab`.
///   - experiment: the same for `experiment`.
package func commandList(
    simulate: any ParsableCommand.Type, experiment: any ParsableCommand.Type
) -> CommandConfiguration {
    CommandConfiguration(
        commandName: "hearsay",
        abstract: "A NameServer cluster for Apache RocketMQ.",
        discussion: """
            Brokers and clients of RocketMQ 4.x and 5.x use it unchanged: give them the addresses of all nodes, for \
            example namesrvAddr=host1:9876;host2:9876;host3:9876.

              hearsay admin topic create Orders   creates a topic on every master
              hearsay experiment survey -n host1  simulates which faults hurt your cluster
              hearsay-bench                       measures the throughput of any NameServer
            """,
        version: softwareVersion,
        groupedSubcommands: [
            CommandGroup(
                name: "Run",
                subcommands: [
                    DemoCommand.self, ServeCommand.self, InitCommand.self, CheckCommand.self, ReloadCommand.self,
                    VersionCommand.self,
                ]),
            CommandGroup(
                name: "Inspect",
                subcommands: [
                    StatusCommand.self, DoctorCommand.self, HealthCommand.self, RouteCommand.self, DiffCommand.self,
                    ExplainCommand.self,
                    EventsCommand.self, TopicsCommand.self, ClientsCommand.self,
                ]),
            CommandGroup(name: "Administer", subcommands: [DrainCommand.self, UndrainCommand.self, AdminCommand.self]),
            CommandGroup(name: "Migrate", subcommands: [ShadowCommand.self, RecordCommand.self, ReplayCommand.self]),
            CommandGroup(
                name: "Test",
                subcommands: [
                    RunCommand.self, BrokerCommand.self, ProduceCommand.self, ConsumeCommand.self, experiment,
                ]),
            // Apart from `experiment`, for which users mistake it.
            CommandGroup(name: "Develop", subcommands: [simulate]),
        ], otherWords: mqadmin.merging(labCommands) { first, _ in first })
}

/// RocketMQ's words for what the commands do.
private let mqadmin = [
    "mqnamesrv": "serve", "start": "serve", "topicRoute": "route", "clusterList": "status",
    "getNamesrvConfig": "admin config get", "updateNamesrvConfig": "admin config set",
    "updateKvConfig": "admin kv put", "deleteKvConfig": "admin kv delete", "wipeWritePerm": "admin perm wipe",
    "addWritePerm": "admin perm add", "deleteTopic": "admin topic delete", "sendMessage": "produce",
    "consumeMessage": "consume", "topicList": "topics", "updateTopic": "admin topic create",
]

/// `hearsay` does not contain the commands below `experiment`, so it cannot find them by itself.
private let labCommands = ["survey", "sweep", "agree", "detection", "compare"].map { ($0, "experiment \($0)") }

/// The summaries of the lab's commands. Help and completions need them also when `hearsay-lab` is not built.
package enum LabAbstract {
    package static let simulate =
        "Simulate a cluster under random faults and check its safety invariants."
    package static let experiment =
        "Run a fault scenario with and without gossip, or survey which faults hurt a cluster."
}

/// `hearsay version`, as other programs have it.
struct VersionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "version", abstract: "Show the version and the commit of this build.")

    func run() {
        printLine(softwareVersion)
        if let knownCommit { printLine("commit \(knownCommit)") }
    }
}

/// nil unless `make` built the program, optimised, in a clone of the repository.
let knownCommit = programCommit == "unknown" ? nil : programCommit
