import Arguments
import Basics
import ClusterConfiguration
import ClusterView
import Doctor
import EventLoop

/// `hearsay doctor`: why a client on this host cannot send, or receives nothing.
struct DoctorCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor", abstract: "Find out why a producer cannot send, or a consumer gets nothing.",
        discussion: """
            Run it where the client runs, with the client's list of NameServers. It checks the list, each NameServer, the \
            route of each topic, and each broker at its advertised address. Each failed step is followed by its fix. \
            It also works with Apache's NameServer. It changes nothing and sends no message, so it cannot check rights, \
            the store or replication; hearsay produce tries a send.

            With --group, it checks the same path for reading. Then it checks the group's settings, members, \
            subscriptions and listeners, and shows each queue's owner and lag. A fault of the group must show in two \
            samples 5 s apart.

            Exits with 0 if no step fails, even if some could not be checked. Exits with 1 if a step fails, and with 2 for \
            wrong usage.

              hearsay doctor Orders -n 'host1:9876;host2:9876'
              hearsay doctor Orders --group billing
            """)

    @Argument(help: "The topics to check. Default: none, and all brokers are checked.") var topics: [String] = []
    @Option(help: "Check this consumer group instead of a producer. It needs exactly one topic.") var group: String?
    @Option(
        name: [.customShort("n"), .long],
        help:
            "The NameServers, exactly as the client has them, or a /rocketmq/nsaddr URL. Default: the environment variable NAMESRV_ADDR, then the nodes that hearsay status would ask."
    )
    var namesrv: [String] = []
    @Option(help: "Take the NameServers from this cluster.yaml.", completion: .file) var config: String?
    @OptionGroup var tls: TLSClientOptions
    @OptionGroup var signing: SigningOptions
    @Option(help: "How long to wait for a NameServer or a broker.") var timeout = TimeArgument(.seconds(3))
    @Flag(help: "Print JSON.") var json = false

    func run() throws {
        guard timeout.duration > .zero else { throw failUsage("--timeout must be above 0") }
        guard namesrv.isEmpty || config == nil else {
            throw failUsage("--namesrv and --config cannot be used together")
        }
        guard group == nil || topics.count == 1 else {
            throw failUsage("--group needs exactly one topic, as in: hearsay doctor Orders --group billing")
        }
        let question = group.map { Question.group($0, reading: topics[0]) } ?? .producer(of: topics)
        let (list, loop) = (ClientList(try listText()), try EventLoop())
        // Slow answers are kept, so that they do not count against the timeout.
        _ = BlockingLookup.addresses(of: list.addresses.map(\.host))
        let examination = Examination(
            platform: loop, secured: tls.tls ? try tls.platform(over: loop) : nil, sign: try signing.signer(),
            timeout: timeout.duration)
        var report: DoctorReport?
        examination.run(list, question) {
            report = $0
            loop.stop()
        }
        if report == nil { loop.run() }
        guard let report else { preconditionFailure("the examination ended without a report") }
        if json { printJSON(report) } else { for line in report.lines(colour: Colours.areWanted) { printLine(line) } }
        if !report.isOK { throw ExitCode(1) }
    }

    private func listText() throws -> String {
        if !namesrv.isEmpty { return namesrv.joined(separator: ";") }
        if config == nil, let list = environment("NAMESRV_ADDR"), !list.isEmpty { return list }
        return try (config.map(NamedNodes.init(file:)) ?? NamedNodes.found()).nodes.map(\.address.description).joined(
            separator: ";")
    }
}
