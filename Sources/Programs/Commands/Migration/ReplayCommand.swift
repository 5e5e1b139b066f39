import Arguments
import Basics
import EventLoop
import Glibc
import LocalSystem
import Migration
import Platform
import TerminalText

/// `hearsay replay`: tells a recording again to a NameServer, and compares the answers.
struct ReplayCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replay", abstract: "Replay recorded traffic to a NameServer and compare its responses.",
        discussion: """
            Sends the requests from a hearsay record file over the same number of connections and in the same order. \
            Each request waits for the responses that preceded it in the recording. Responses are compared by code, \
            fields and body content. The comparison ignores opaque, version, remarks, the order of lists, and a \
            NameServer's information about itself.

            Recorded signatures are masked; use --access-key to sign the requests again. Replay changes the \
            NameServer's tables, so it refuses one that has brokers or key-values, or does not list them. \
            If the recorded NameServer already knew brokers, --skip \
            31s ignores the responses until all of them have registered again.

            Exits with 0 if all responses match, 1 if one differs or is missing, 2 for a usage error, an invalid \
            recording, or a NameServer that is unreachable or not empty.

              hearsay replay monday.recording --to 127.0.0.1:9876 --speed max --skip 31s
            """)

    /// How many times as fast as recorded.
    enum Speed: ExpressibleByArgument {
        case times(Double)
        case max

        init?(argument: String) {
            if argument == "max" {
                self = .max
            } else {
                guard let times = Double(argument), times >= 0.01, times <= 1_000 else { return nil }
                self = .times(times)
            }
        }

        var defaultValueDescription: String {
            switch self {
            case .times(let times): oneDecimal(times)
            case .max: "max"
            }
        }
    }

    @Argument(help: "The recording.", completion: .file) var file: String
    @Option(help: "The NameServer: host or host:port (default port 9876).") var to: String
    @Option(help: "Speed factor, 0.01 to 1000, or max for no delays.")
    var speed = Speed.times(1)
    @Option(help: "Do not compare responses from this initial part of the recording.")
    var skip = TimeArgument(.zero)
    @Option(help: "How long to wait for a response.") var timeout = TimeArgument(.seconds(3))
    @Flag(help: "Replay also to a NameServer that is not known to be empty.") var force = false
    @OptionGroup var tls: TLSClientOptions
    @OptionGroup var signing: SigningOptions
    @Flag(help: "Print JSON.") var json = false
    @Flag(help: "Do not print progress on standard error.") var quiet = false

    func run() throws {
        let target = try nameServer(to, "--to")
        guard timeout.duration > .zero else { throw failUsage("--timeout must be above 0") }
        var options = ReplayOptions()
        if case .times(let times) = speed { options.speed = times } else { options.speed = nil }
        options.timeout = timeout.duration
        options.skip = skip.duration
        let security = try ConnectionSecurity(tls, signing)
        options.sign = security.sign
        allowOpenFiles(65_536)
        let report = try report(target, options, security)
        if json {
            printJSON(report)
        } else {
            for line in report.lines(colour: Colours.areWanted) { printLine(line) }
        }
        try report.conclusion.exit()
    }

    /// The namespaces whose key-values the recording changes; nil for a pipe, which can be read only once.
    private func recordedNamespaces() throws -> Set<String>? {
        var status = stat()
        guard stat(file, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
        var reader = try RecordingReader(RecordingFile(reading: file))
        return reader.changedNamespaces()
    }

    private func report(_ target: Address, _ options: ReplayOptions, _ security: ConnectionSecurity) throws
        -> ReplayReport
    {
        do {
            let reader = try RecordingReader(RecordingFile(reading: file))
            let server = ReplayTarget(
                address: target, security: security, timeout: options.timeout, recordedNamespaces: recordedNamespaces)
            if !force, let obstacle = try server.obstacle() { throw failUsage(printable(obstacle)) }
            let loop = try EventLoop()
            var report: ReplayReport?
            let replay = Replay(
                platform: try security.nameServers(over: loop), target: target,
                reader: reader, options: options
            ) {
                report = $0
                loop.stop()
            }
            let progress = ProgressLine(platform: loop) { [unowned replay] elapsed in
                let (now, passed) = (replay.progress, DurationText.short(elapsed.wholeMilliseconds))
                return "\(passed): \(now.sent) requests sent, \(now.mismatches) mismatches, "
                    + "at \(DurationText.short(Int64(now.microseconds / 1_000))) of the recording"
            }
            for signal in stopSignals(and: SIGINT) { loop.onSignal(signal) { [unowned replay] in replay.stop() } }
            let showsProgress = !quiet && !json && isatty(2) == 1
            if showsProgress { progress.start() }
            replay.start()
            loop.run()
            if showsProgress { progress.stop() }
            // The loop ends when the report is there, above.
            guard let report else { preconditionFailure("the replay ended without a report") }
            return report
        } catch let error as PlatformError {
            throw failUsage(error)
        } catch let error as RecordingError {
            throw failUsage("\(file): \(error.reason)")
        }
    }
}
