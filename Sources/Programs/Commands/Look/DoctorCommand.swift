import Arguments
import Basics
import ClusterConfiguration
import ClusterView
import Doctor
import EventLoop
import Glibc
import LocalSystem
import Platform

/// `hearsay doctor`: why a client on this host cannot send, or receives nothing.
struct DoctorCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor", abstract: "Find out why a producer cannot send, or a consumer gets nothing.",
        discussion: """
            Run it where the client runs, with the client's list of NameServers. It checks the list, each NameServer, the \
            route of each topic, and each broker at its advertised address. Each failed step is followed by its fix. \
            It also works with Apache's NameServer. Without --send it writes nothing, and so has to guess whether a \
            master takes sends.

            With --group, it checks the same path for reading. Then it checks the group's settings, members, \
            subscriptions and listeners, and shows each queue's owner and lag. A queue is stuck if its next message is \
            older than 120 s and its offset does not move for 30 s, so the command may wait that long. Check several \
            groups with --checks: each run can occupy four of a broker's admin threads.

            Exits with 1 if a step fails, or if a route or a group's offsets could not be read. Other steps that could not be \
            checked leave 0. Exits with 2 for wrong usage or a file that cannot be read or written.

              hearsay doctor Orders -n 'host1:9876;host2:9876'
              hearsay doctor Orders --group billing
              hearsay doctor --checks doctor.checks --send --metrics doctor.prom
            """)

    @Argument(help: "The topics to check. Default: none, and all brokers are checked.") var topics: [String] = []
    @Option(help: "Check this consumer group instead of a producer. It needs exactly one topic.") var group: String?
    @Flag(
        help:
            "Send a small message to each writable master of a producer's check, and let the answer decide. A slow or busy master gets a second one. It goes to the topic that has the broker's or its cluster's name, never to yours."
    )
    var send = false
    @Option(help: "Check the lines of this file together. Each is TOPIC, or TOPIC GROUP.", completion: .file)
    var checks: String?
    @Option(
        help:
            "Also write the results to this file, atomically, for node_exporter's textfile collector. The next run continues its counts. A file with other content is refused.",
        completion: .file)
    var metrics: String?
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
    @Flag(help: "Print JSON; with --checks, one line for each check.") var json = false

    func run() throws {
        guard timeout.duration > .zero else { throw failUsage("--timeout must be above 0") }
        guard namesrv.isEmpty || config == nil else {
            throw failUsage("--namesrv and --config cannot be used together")
        }
        let (questions, (text, file)) = (try questions(), try nameServers())
        let (list, security) = (ClientList(text), try ConnectionSecurity(tls, signing, file: file))
        var results = DoctorMetrics(after: try previousMetrics())
        let (reports, time): ([DoctorReport], WallTime) = try onNewLoop { loop, done in
            let secured =
                security.usesTLS ? (try security.nameServers(over: loop), try security.brokers(over: loop)) : nil
            let names = NameWait(on: loop)
            Examination(
                platform: loop, secured: secured, sign: security.sign, timeout: timeout.duration, lookUp: names.lookUp,
                sends: send
            ).run(
                list, questions, fullDisks: results.fullDisks, unready: results.unready,
                onWait: { if !json { printError($0) } }, completion: { done(($0, loop.wallTime)) })
        }
        if !json { RunSummary(reports).lines(colour: Colours.areWanted).forEach(printLine) }
        for report in reports {
            if json { printJSON(report) }
            if metrics != nil { results.add(report, at: time) }
        }
        if let metrics {
            do {
                try DurableFile(metrics, readers: .everybody).replace(with: Array(results.text.utf8), backup: false)
            } catch {
                throw failUsage("--metrics: \(error)")
            }
        }
        let coverage: Conclusion.Coverage = reports.allSatisfy(\.isComplete) ? .all : .part
        try Conclusion(.task, coverage, hasFault: !reports.allSatisfy(\.isOK)).exit()
    }

    /// Runs a loop until the task has called back.
    private func onNewLoop<Value>(_ task: (EventLoop, @escaping (Value) -> Void) throws -> Void) throws -> Value {
        let loop = try EventLoop()
        var value: Value?
        try task(loop) {
            value = .some($0)
            loop.stop()
        }
        loop.run()
        guard let value else { preconditionFailure("the loop ended before its task") }
        return value
    }

    private func questions() throws -> [Question] {
        if let checks {
            guard topics.isEmpty, group == nil else {
                throw failUsage("--checks cannot be used with a topic or --group")
            }
            do {
                return try CheckList(readText(checks, limit: CheckList.byteLimit)).questions
            } catch {
                throw failUsage(error is CheckList.Fault ? "\(checks): \(error)" : "--checks: \(error)")
            }
        }
        guard let group else { return [.producer(of: topics)] }
        guard topics.count == 1 else {
            throw failUsage("--group needs exactly one topic, as in: hearsay doctor Orders --group billing")
        }
        return [.group(group, reading: topics[0])]
    }

    private func previousMetrics() throws -> [UInt8] {
        guard let metrics else { return [] }
        // The rename would replace a device or a link itself.
        var status = stat()
        guard !metrics.isEmpty, !metrics.hasSuffix("/"),
            lstat(metrics, &status) != 0 || status.st_mode & S_IFMT == S_IFREG
        else {
            throw failUsage("--metrics needs the name of a regular file, such as doctor.prom")
        }
        guard status.st_size > 0 else { return [] }
        let content: [UInt8]
        do {
            content = try DurableFile(metrics).read(limit: DoctorMetrics.byteLimit) ?? []
        } catch {
            throw failUsage("--metrics: cannot check that doctor has written the file: \(error)")
        }
        guard DoctorMetrics.mayReplace(content) else {
            throw failUsage(
                "--metrics: doctor has not written \(metrics), and does not replace it; name another file, or remove this one"
            )
        }
        return content
    }

    /// The list as a client would have it, and the cluster.yaml that it comes from.
    private func nameServers() throws -> (list: String, file: ClusterConfiguration?) {
        if !namesrv.isEmpty { return (namesrv.joined(separator: ";"), nil) }
        if config == nil, let list = environment("NAMESRV_ADDR"), !list.isEmpty { return (list, nil) }
        let named = try config.map(NamedNodes.init(file:)) ?? NamedNodes.found()
        return (named.nodes.map(\.address.description).joined(separator: ";"), named.file)
    }
}
