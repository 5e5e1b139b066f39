import Arguments
import ClusterView
import Remoting
import TerminalText

/// `hearsay clients`: who asks for which topics.
struct ClientsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "clients", abstract: "Show which clients look up which topics, and which topics are unused.",
        discussion: """
            Merges the route lookups of the last hour from all nodes. A client can keep looking up a topic that it no longer \
            uses, and a producer that selects its queues by name may never look one up.

            Exits with 0 if the report is complete. Exits with 1 if a node does not report its clients or has reached its \
            limit. Exits with 2 for wrong usage, or if no node reports.

              hearsay clients --config cluster.yaml
              hearsay clients --topic Orders --json
            """)

    @Option(help: "Show only the clients that look up this topic.") var topic: String?
    @OptionGroup var admin: AdminOptions

    func run() throws {
        if let topic { try checkTopic(topic) }
        var request = RemotingCommand(request: RequestCode.getCallers)
        request["topic"] = topic
        let answers: [NodeAnswer<NodeCallers>] = try admin.ask(request)
        let system = SystemTopics(of: ClusterModel(cluster: "", readings: try admin.readings()))
        let report = CallerReport(answers, system: system)
        let isBlind = answers.allSatisfy { $0.content == nil }
        if admin.json {
            printJSON(report)
        } else if !isBlind {
            for line in report.lines { printLine(line) }
        }
        for note in report.notes { printError("hearsay: \(printable(note))") }
        if !report.notes.isEmpty { throw ExitCode(isBlind ? 2 : 1) }
    }
}
