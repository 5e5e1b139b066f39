import Arguments
import Basics
import ClusterView
import EventLoop
import Glibc
import Platform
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
            If the topic has no route or no writable queue, Hearsay's nodes report the cause.

            Exits with 0 if there is a route. Exits with 1 if there is none, or with --all-nodes if the NameServers disagree. \
            Exits with 2 for wrong usage, and with 3 if no NameServer answers.

              hearsay route Orders --namesrv 10.0.0.1:9876,10.0.0.2:9876
              hearsay route Orders --config cluster.yaml --all-nodes
            """)

    @Argument(help: "The topic.") var topic: String
    @OptionGroup var nameServers: NameServerOptions
    @Flag(help: "Also list the queues that producers write to and consumers read from.") var queues = false
    @Flag(help: "Ask every NameServer, and show which ones differ.") var allNodes = false
    @Option(help: "Show the route as the clients of this address view get it.") var view: String?
    @Option(help: "How long to wait for one NameServer.") var timeout = TimeArgument(.seconds(3))
    @Flag(help: "Print JSON.") var json = false

    func run() throws {
        try checkTopic(topic)
        let addresses = try nameServers.addresses()
        guard timeout.duration > .zero else { throw failUsage("--timeout must be above 0") }
        var options = RouteClientOptions()
        options.nameServerTimeout = timeout.duration
        options.connectTimeout = timeout.duration
        options.sign = try nameServers.signing.signer()
        guard view == nil || !allNodes else { throw failUsage("--view cannot be combined with --all-nodes") }
        var printer = RoutePrinter(topic: topic, listsQueues: queues, isJSON: json)
        let admin = AdminOptions(nameServers, timeout: timeout)
        let status: Int32
        if allNodes {
            let survey: RouteSurvey = try wait { platform, finish in
                RouteSurvey.ask(
                    platform: platform, nameServers: addresses, topic: topic, options: options, completion: finish)
            }
            if survey.rows.contains(where: { lacksQueues($0.route) }) {
                printer.causes = try admin.causes(ofTopic: topic)
            }
            status = printer.print(survey)
        } else {
            let (route, nameServer) = try view.map { try ask(admin, inView: $0) } ?? ask(addresses, options)
            if lacksQueues(route) { printer.causes = try admin.causes(ofTopic: topic, inView: view) }
            status = printer.print(route, from: nameServer)
        }
        if !json { for line in printer.causes?.lines ?? [] { printError("hearsay: at \(line)") } }
        if status != 0 { throw ExitCode(status) }
    }

    private typealias Answer = (route: Result<TopicRouteData, RouteClientError>, nameServer: Address)

    /// Whether a NameServer has answered with nothing that a producer could send to.
    private func lacksQueues(_ route: Result<TopicRouteData, RouteClientError>) -> Bool {
        switch route {
        case .success(let route): QueueDerivation.publishQueues(of: topic, in: route).isEmpty
        case .failure(.noRoute): true
        case .failure: false
        }
    }

    /// Runs an event loop until `start` has called back.
    private func wait<Value>(_ start: (any Platform, @escaping (Value) -> Void) -> Void) throws -> Value {
        do {
            let loop = try EventLoop()
            var result: Value?
            start(try nameServers.tls.platform(over: loop)) {
                result = $0
                loop.stop()
            }
            loop.run()
            guard let result else { throw ExitCode(3) }
            return result
        } catch let error as PlatformError {
            throw failUsage(error)
        }
    }

    /// Asks NameServers until one answers.
    private func ask(_ addresses: [Address], _ options: RouteClientOptions) throws -> Answer {
        try wait { platform, finish in
            let client = RouteClient(
                platform: platform, nameServers: addresses, options: options, seed: .random(in: .min ... .max))
            client.route(topic) { result in
                let nameServer = client.currentNameServer
                client.close()
                finish((result, nameServer))
            }
        }
    }

    /// The same for a view. It asks at the main port, which need not be reachable through the view's gateway.
    private func ask(_ admin: AdminOptions, inView view: String) throws -> Answer {
        let request = RemotingCommand(request: RequestCode.getRouteInView, fields: ["topic": topic, "view": view])
        let answers = Array(zip(try nameServers.cluster().nodes.map(\.address), try admin.answers(request)))
        let (address, result) = answers.first { (try? $0.1.get()) != nil } ?? answers[0]
        switch result {
        case .failure(let error): return (.failure(.noNameServer(error, last: address)), address)
        case .success(let answer):
            switch answer.code {
            case ResponseCode.success:
                let route = try? TopicRouteData.decode(answer.body)
                return (route.map { .success($0) } ?? .failure(.malformed("the route", from: address)), address)
            case ResponseCode.topicNotExist: return (.failure(.noRoute(topic: topic)), address)
            case ResponseCode.queryNotFound, ResponseCode.requestCodeNotSupported:
                throw failUsage(printable("\(address): view '\(view)': \(answer.remark ?? "")"))
            default: return (.failure(.code(answer.code, remark: answer.remark ?? "", from: address)), address)
            }
        }
    }
}
