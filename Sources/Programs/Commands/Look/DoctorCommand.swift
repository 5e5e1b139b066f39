import Arguments
import Basics
import ClusterConfiguration
import ClusterView
import Doctor
import EventLoop

/// `hearsay doctor`: why a client on this host cannot send.
struct DoctorCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor", abstract: "Find out why a producer on this host cannot send.",
        discussion: """
            Run it where the client runs, with the client's list of NameServers. It checks the list, each NameServer, the \
            route of each topic, and each broker at its advertised address. It ends with what a Java producer would get, \
            and with the cause and the fix of the first failed step. It also works with Apache's NameServer. It sends no \
            message and changes nothing.

            Exits with 0 if no step fails, even if some could not be checked. Exits with 1 if a step fails, and with 2 for \
            wrong usage.

              hearsay doctor Orders -n 'host1:9876;host2:9876'
            """)

    @Argument(help: "The topics to check. Default: none, and all brokers are checked.") var topics: [String] = []
    @Option(
        name: [.customShort("n"), .long],
        help:
            "The NameServers, exactly as the client has them. Default: the environment variable NAMESRV_ADDR, then the nodes that hearsay status would ask."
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
        let (list, loop) = (ClientList(try listText()), try EventLoop())
        // Slow answers are kept, so that they do not count against the timeout.
        _ = BlockingLookup.addresses(of: list.addresses.map(\.host))
        let examination = Examination(
            platform: loop, secured: tls.tls ? try tls.platform(over: loop) : nil, sign: try signing.signer(),
            timeout: timeout.duration)
        var report: DoctorReport?
        examination.run(list, topics: topics) {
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
