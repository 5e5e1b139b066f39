import Arguments
import Basics
import ClusterView
import EventLoop
import Remoting

/// `hearsay drain BROKER`: stops sending producers to a broker.
struct DrainCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drain", abstract: "Stop routing producers to a broker, until hearsay undrain.",
        discussion: """
            The broker's queues lose the write permission in every route, including those of new topics. This survives \
            registrations and restarts. Consumers continue to read. Retries and delayed messages still arrive at the \
            broker.

            Exits with 0 if every node of the cluster has the change or will receive it by gossip, 1 if not, 2 for a usage error or \
            if no node knows the broker.

              hearsay drain broker-a --dry-run --config cluster.yaml
              hearsay drain broker-a --wait --namesrv '10.0.0.1:9876;10.0.0.2:9876'
            """)

    @Argument(help: "The broker's name.") var broker: String
    @Flag(help: "Also drain topics that have no other writable broker. Sends to them will fail.") var force = false
    @OptionGroup var options: DrainOptions

    func run() throws { try options.write(DrainMark(since: try EventLoop().wallTime, isForced: force), for: broker) }
}

/// `hearsay undrain BROKER`.
struct UndrainCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "undrain", abstract: "Route producers to a drained broker again.",
        discussion: "The exit status is the same as for hearsay drain.")

    @Argument(help: "The broker's name.") var broker: String
    @OptionGroup var options: DrainOptions

    func run() throws { try options.write(nil, for: broker) }
}

/// What `drain` and `undrain` have in common.
struct DrainOptions: ParsableArguments {
    @Flag(help: "Wait until the clients of all nodes have fetched the new routes.") var wait = false
    @OptionGroup var clients: PollPeriodOption
    @OptionGroup var change: ChangeOptions

    /// - Parameter mark: nil ends the drain.
    func write(_ mark: DrainMark?, for broker: String) throws {
        guard !change.dryRun || !wait else { throw failUsage("--dry-run and --wait cannot be used together") }
        let drain = try DrainChange(broker: broker, mark: mark, pollPeriod: wait ? clients.pollPeriod.duration : nil)
        try ChangeRun.perform(drain, change, willWiden: wait && !change.admin.nodes.allNodes)
    }
}
