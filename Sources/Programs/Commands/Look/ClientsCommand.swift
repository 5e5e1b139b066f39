import Arguments
import ClusterView
import TerminalText

/// `hearsay clients`: who asks for which topics.
struct ClientsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "clients", abstract: "Show which clients look up which topics, and which topics nobody looks up.",
        discussion: """
            Merges the route lookups of the last hour from the given nodes and those that they list. \
            A client can keep looking up a topic that it no longer \
            uses, and a producer that selects its queues by name may never look one up.

            Exits with 0 if the report is complete. Exits with 1 if a node does not report its clients or has reached its \
            limit. Exits with 2 for wrong usage, or if no node reports.

              hearsay clients --config cluster.yaml
              hearsay clients --topic Orders --json
            """)

    @Option(help: "Show only the clients that look up this topic.") var topic: String?
    @OptionGroup var clients: PollPeriodOption
    @OptionGroup var admin: AdminOptions

    func run() throws {
        if let topic { try checkTopic(topic) }
        let target = try admin.target(willWiden: true)
        let system = SystemTopics(of: ClusterModel(cluster: "", readings: try target.readings()))
        let (report, isAnswered) = try target.callers(
            of: topic, system: system, pollPeriod: clients.pollPeriod.duration)
        if admin.json {
            printJSON(report)
        } else if isAnswered {
            for line in report.lines { printLine(line) }
        }
        for note in report.notes { printError("hearsay: \(printable(note))") }
        try Conclusion(.report, report.isComplete ? .all : isAnswered ? .part : .nothing).exit()
    }
}
