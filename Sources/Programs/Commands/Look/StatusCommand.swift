import Arguments
import Basics
import ClusterConfiguration
import ClusterView
import EventLoop
import Platform

/// `hearsay status`: all nodes of a cluster at once.
struct StatusCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show the nodes, peers and brokers of a cluster, and what is wrong.",
        discussion: """
            Asks all nodes at the same time. It also works with Apache's NameServers, which list their brokers but report no \
            heartbeat times.

            Below the tables, each problem has one line per cause and says what to do. The last line is the verdict.

            Exits with 0 if all nodes answer and agree. Exits with 1 if a node does not answer or the nodes differ, and with \
            --strict also for any other problem. Exits with 2 for wrong usage, or if no node answers.

              hearsay status --config cluster.yaml
              hearsay status --watch
              hearsay status --namesrv '10.0.0.1:9876;10.0.0.2:9876' --json
            """)

    @OptionGroup var nameServers: NameServerOptions
    @Option(help: "How long to wait for a node.") var timeout = TimeArgument(.seconds(3))
    @Flag(help: "Exit with 1 for any problem, even if all nodes answer and agree.") var strict = false
    @Flag(help: "Update the screen every second, until Ctrl-C.") var watch = false
    @Flag(help: "Print JSON.") var json = false

    func run() throws {
        let (cluster, nodes) = try nameServers.cluster()
        if watch {
            guard !json, !strict else { throw failUsage("--watch cannot be combined with --json or --strict") }
            return try StatusWatch(cluster, nodes, nameServers).run()
        }
        let survey = try SurveyRun(nodes: nodes, nameServers, timeout: timeout)
        let status = survey.status(of: cluster)
        if json {
            printJSON(status)
        } else {
            let pages = try nameServers.pages(of: Set(status.nodes.filter(\.isUp).map(\.name)))
            for line in status.lines(colour: Colours.areWanted, width: Terminal()?.size.columns ?? 80, notes: pages) {
                printLine(line)
            }
        }
        let exitStatus = strict ? status.strictExitStatus : status.exitStatus
        if exitStatus != 0 { throw ExitCode(exitStatus) }
    }
}

extension NameServerOptions {
    /// Where these nodes of a cluster.yaml answer HTTP, a line each.
    func pages(of names: Set<String>) throws -> [String] {
        guard let clusterFile else { return [] }
        let nodes = try ClusterConfiguration.loadOrExit(path: clusterFile, isOnlyAsked: true).nodes.filter {
            names.contains($0.name)
        }
        return nodes.compactMap { node in
            guard let http = node.http else { return nil }
            return
                "web console of \(node.name): http://\(http.isEveryAddress ? Address(host: node.listen.host, port: http.port) : http)/"
        }
    }

    /// The cluster's label, and its nodes with their names; nodes given by address are called by it.
    func cluster() throws -> (label: String, nodes: [(name: String, address: Address)]) {
        if let clusterFile {
            let cluster = try ClusterConfiguration.loadOrExit(path: clusterFile, isOnlyAsked: true)
            return (cluster.name, cluster.nodes.map { ($0.name, $0.listen) })
        }
        var seen: Set<Address> = []
        let nodes = try addresses().filter { seen.insert($0).inserted }.map { ("\($0)", $0) }
        return ("", nodes)
    }
}

/// One survey on a loop of its own.
struct SurveyRun {
    let loop: EventLoop
    let survey: ClusterSurvey
    private let platform: any Platform
    private let options: SurveyOptions

    init(
        nodes: [(name: String, address: Address)], _ nameServers: NameServerOptions, timeout: TimeArgument
    ) throws {
        guard timeout.duration > .zero else { throw failUsage("--timeout must be above 0") }
        var options = SurveyOptions()
        options.timeout = timeout.duration
        options.sign = try nameServers.signing.signer()
        do {
            loop = try EventLoop()
        } catch {
            throw failUsage(error)
        }
        platform = try nameServers.tls.platform(over: loop)
        self.options = options
        survey = ClusterSurvey(platform: platform, nodes: nodes, options: options)
    }

    /// A survey of the nodes' events in a period, on this loop.
    func history(of nodes: [(name: String, address: Address)], since: WallTime, until: WallTime) -> HistorySurvey {
        HistorySurvey(platform: platform, nodes: nodes, since: since, until: until, options: options)
    }

    /// Time between two readings of nodes that differ, and how often they are read at the most: what is on its way from a broker
    /// to one of them is no difference.
    private static let settling = (pause: Duration.milliseconds(600), readings: 4)

    /// What the nodes say, asked again while they differ.
    func status(of cluster: String) -> ClusterStatus {
        var timer: (any PlatformTimer)?
        defer { timer?.cancel() }
        return result { survey, finish in
            func read(_ left: Int, after earlier: ClusterStatus?) {
                survey.read(includesTopics: false) { readings in
                    let status = ClusterStatus(cluster: cluster, readings, after: earlier)
                    guard status.mayBeUnderWay, left > 1 else { return finish(status) }
                    timer = loop.makeTimer { read(left - 1, after: status) }
                    timer?.start(at: loop.now + Self.settling.pause)
                }
            }
            read(Self.settling.readings, after: nil)
        }
    }

    /// Runs the loop until `ask` has finished with a value.
    func result<Value>(_ ask: (ClusterSurvey, @escaping (Value) -> Void) -> Void) -> Value {
        var value: Value?
        ask(survey) { [survey, loop] in
            value = $0
            survey.close()
            loop.stop()
        }
        loop.run()
        // The loop ends when it is stopped, above.
        guard let value else { preconditionFailure("the survey ended without a result") }
        return value
    }
}

/// Whether to colour standard output.
enum Colours {
    /// On a terminal, unless NO_COLOR is set (no-color.org).
    static var areWanted: Bool { Terminal() != nil && (environment("NO_COLOR") ?? "").isEmpty }
}
