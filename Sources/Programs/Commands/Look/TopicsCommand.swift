import Arguments
import ClusterView
import Remoting
import TerminalText

/// `hearsay topics`: each topic with its brokers, queues and clients.
struct TopicsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "topics", abstract: "List the topics with their brokers, queues and clients.",
        discussion: """
            Shows the routes of one node, and the clients of the last hour at all nodes. WRITABLE counts the queues that \
            producers can send to. A topic without a route or without a writable queue is followed by the cause. What is not \
            known is shown as ?, and a minimum as 2+.

            Exits with 0 if the table is complete. Exits with 1 if routes or clients may be missing. Exits with 2 for wrong \
            usage, or if no node lists its topics.

              hearsay topics --config cluster.yaml
              hearsay topics --search order --json
            """)

    @Option(help: "Show only the topics whose names contain this text, in any case.") var search: String?
    @Flag(help: "Include RocketMQ's own topics.") var system = false
    @OptionGroup var clients: PollPeriodOption
    @OptionGroup var admin: AdminOptions

    func run() throws {
        let target = try admin.target(willWiden: true)
        let model = ClusterModel(cluster: "", readings: try target.readings())
        let lists = try target.answers(RemotingCommand(request: RequestCode.getAllTopicListFromNameServer))
        let callers = try target.callers(
            of: nil, system: SystemTopics(of: model), pollPeriod: clients.pollPeriod.duration, withUnasked: false
        ).report
        let source: TopicTable.Source
        do {
            source = try TopicTable.Source(lists: zip(model.nodes, lists).map { ($0.name, $1) }, callers, model)
        } catch {
            throw failUsage(printable("\(error)"))
        }
        var table = TopicTable(.init(text: search ?? "", includesSystem: system), in: source)
        while case let requests = table.nextRequests, !requests.isEmpty {
            table.take(try target.answers(requests, at: [source.position])[0])
        }
        if admin.json { printJSON(table) } else { for line in table.lines(time: localTime) { printLine(line) } }
        for note in table.notes { printError("hearsay: \(printable(note))") }
        try Conclusion(.report, table.hasAllRoutes && callers.isComplete ? .all : .part).exit()
    }
}
