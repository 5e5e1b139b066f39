import Arguments
import Basics
import ClusterView
import NodeReport
import Remoting
import RemotingTransport
import RouteClient
import TerminalText

/// `hearsay route`: where a topic is.
struct RouteCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "route",
        abstract: "Show the route of a topic: its brokers and queues.",
        discussion: """
            Hearsay's nodes report why a topic has no route, or a broker takes no sends. Standard error names \
            each NameServer that answers differently; --all-nodes shows all answers in a table.

            Exits with 0 if there is a route. Exits with 1 if there is none, or with --all-nodes if the NameServers disagree, or \
            one does not answer or is left out. \
            Exits with 2 for wrong usage, and with 3 if no NameServer answers. Without --all-nodes, an error such as \
            "not ready" counts as no answer.

              hearsay route Orders --namesrv 10.0.0.1:9876,10.0.0.2:9876
              hearsay route Orders --config cluster.yaml --all-nodes
            """)

    @Argument(help: "The topic.") var topic: String
    @OptionGroup var nodes: TargetOptions
    @Flag(help: "Also list the queues that producers write to and consumers read from.") var queues = false
    @Option(help: "Show the route as the clients of this address view get it.") var view: String?
    @Option(help: "How long to wait for one NameServer.") var timeout = TimeArgument(.seconds(3))
    @Flag(help: "Print JSON.") var json = false

    func run() throws {
        try checkTopic(topic)
        let target = try ClusterTarget(nodes, timeout: timeout)
        let (survey, explaining) = try survey(target)
        var printer = RoutePrinter(topic: topic, listsQueues: queues, isJSON: json)
        let causes = try target.causes(ofTopic: topic, inView: view, at: explaining)
        if survey.rows.contains(where: { lacksQueues($0.route) })
            || causes.contains(where: { $0.cause == .notWritable })
        {
            printer.causes = causes
        }
        let hindered = causes.filter { $0.obstacles != nil }
        if !hindered.isEmpty { printer.obstacles = Dictionary(hindered.map { ($0.node, $0.obstacles ?? []) }) { $1 } }
        let conclusion = nodes.allNodes ? printer.print(survey) : printer.printOne(of: survey)
        // They explain the route, and are errors only if there is none.
        let hasRoute = survey.rows.contains { (try? $0.route.get()) != nil }
        for line in (printer.causes ?? hindered).lines where !json {
            if hasRoute { printLine("at \(line)") } else { printError("hearsay: at \(line)") }
        }
        for line in causes.advice(topic: topic) where !json { printLine(line) }
        try conclusion.partial(if: nodes.allNodes && !target.leftOut.isEmpty).exit()
    }

    /// Asks every node. A view is asked for at the main port, so its gateway need not be reachable. Also returns
    /// the positions of the nodes that have answered.
    private func survey(_ target: ClusterTarget) throws -> (RouteSurvey, explaining: [Int]) {
        let inView = view.map {
            RemotingCommand(request: RequestCode.getRouteInView, fields: ["topic": topic, "view": $0])
        }
        let (addresses, answers) = (
            target.nodes.map(\.address), try target.answers(inView ?? .init(inspectingRouteOf: topic))
        )
        let answered = zip(addresses, answers).compactMap { address, result in (try? result.get()).map { (address, $0) }
        }
        if let view, let (address, first) = answered.first,
            answered.allSatisfy({
                [ResponseCode.queryNotFound, ResponseCode.requestCodeNotSupported].contains($1.code)
            })
        {
            throw failUsage(printable("\(address): view '\(view)': \(first.remark ?? "")"))
        }
        let routes = zip(addresses, answers).map { address, result in
            result.mapError { RouteClientError.noAnswer($0, from: address) }.flatMap {
                RouteClient.route(in: $0, from: address, topic: topic)
            }
        }
        return (RouteSurvey(addresses, routes), answers.indices.filter { answers[$0].code != nil })
    }

    /// Whether a NameServer has answered with nothing that a producer could send to.
    private func lacksQueues(_ route: Result<TopicRouteData, RouteClientError>) -> Bool {
        switch route {
        case .success(let route): QueueDerivation.publishQueues(of: topic, in: route).isEmpty
        case .failure(.noRoute): true
        case .failure: false
        }
    }
}
