import Arguments
import Basics
import ClusterView
import EventLoop
import Platform

/// `hearsay diff`: who lacks what, since when, and what to do.
struct DiffCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "diff", abstract: "Show how the nodes of a cluster differ, since when, and what to do.",
        discussion: """
            Compares the brokers, addresses, topics, queues, permissions and key-values of all nodes, and adds the divergences \
            that gossip reports. It also works without gossip and with Apache's NameServers; of their key-values, it \
            compares ORDER_TOPIC_CONFIG and the namespaces that a Hearsay node has. A difference is reported only if it is found in three readings, so a registration \
            in progress does not count.

            Each row is one cause. HERE lists the nodes that have the item; THERE lists those that lack it or have another value.

            Exits with 0 if the nodes agree, or differ only in queues that their master no longer registers; that is a notice. \
            Exits with 1 if they differ otherwise, a node does not answer or lacks its controller, or not everything could be \
            compared. Exits with 2 for wrong usage, or if no node answers.

              hearsay diff --config cluster.yaml
              hearsay diff --namesrv '10.0.0.1:9876;10.0.0.2:9876' --topics Orders,Payments --json
            """)

    @OptionGroup var nodes: TargetOptions
    @Option(parsing: .list, help: "Topics whose routes are compared: all, none, or names separated by commas.")
    var topics = "all"
    @Option(help: "With --topics all, the maximum number of topics to compare. Default: no limit.") var topicLimit: Int?
    @Option(help: "Time between two readings.") var settle = TimeArgument(.seconds(2))
    @Option(help: "How long to wait for a node.") var timeout = TimeArgument(.seconds(3))
    @Flag(help: "Print one row per difference, instead of one per cause.") var all = false
    @Flag(help: "Print JSON.") var json = false

    func run() throws {
        let selection = try selection()
        let target = try ClusterTarget(nodes, timeout: timeout)
        let run = try SurveyRun(target)
        var search: DifferenceSearch?
        let report: DifferenceReport = run.result { client, finish in
            search = DifferenceSearch(client, topics: selection, settle: settle.duration, completion: finish)
            search?.start()
        }
        if json {
            printJSON(report)
        } else {
            var table = DifferenceTable(width: Terminal()?.size.columns, colour: Colours.areWanted)
            table.listsAll = all
            for line in table.lines(report) { printLine(line) }
        }
        try target.exit(with: report.conclusion)
    }

    private func selection() throws -> TopicSelection {
        let topicLimit = topicLimit ?? .max
        guard topicLimit > 0 else { throw failUsage("--topic-limit must be above 0") }
        switch topics {
        case "all": return .all(limit: topicLimit)
        case "none": return .none
        default: return .named(try topicsListed(in: topics))
        }
    }
}
