import Arguments
import Basics
import ClusterView
import EventLoop
import Glibc
import LocalSystem
import Migration
import Platform
import TerminalText

/// `hearsay shadow`: whether one NameServer may take another's place.
struct ShadowCommand: LongRunningCommand {
    static let configuration = CommandConfiguration(
        commandName: "shadow", abstract: "Compare the responses of two NameServers and report lasting differences.",
        discussion: """
            Use this during a migration, while brokers register with both NameServers, to see when clients can be \
            switched. It reads what clients and admin tools read: broker groups, clusters, the topic list, \
            key-values, and every topic's route in both JSON formats (that of 4.9 and 5.3 clients, and that of \
            C++ and Go clients). Order is ignored. It changes nothing, works with Apache's NameServer and with \
            Hearsay, and limits its request rate (--rate).

            A difference is reported when it lasts longer than a broker's heartbeat interval (--settle).

            Exits with 0 if they are equal, 1 if they differ or the comparison is incomplete, 2 for a usage error or \
            if one does not answer.

              hearsay shadow --reference 10.0.0.1:9876 --candidate 10.0.0.7:9876
              hearsay shadow --reference 10.0.0.1:9876 --candidate 10.0.0.7:9876 --every 1m --duration 24h
            """)

    @Option(help: "The trusted NameServer: host or host:port (default port 9876).") var reference: String
    @Option(help: "The NameServer that will replace it.") var candidate: String
    @Option(help: "Repeat the comparison at this interval. Default: compare once.") var every: TimeArgument?
    @Option(help: "With --every: stop after this time. Default: at Ctrl-C.") var duration: TimeArgument?
    @Option(help: "How long a difference must last before it is reported.")
    var settle = TimeArgument(ShadowOptions.defaultSettle)
    @Option(help: "Requests per second to each NameServer.") var rate = ShadowOptions.defaultRate
    @Option(parsing: .list, help: "Topics whose routes are compared: all, none, or names separated by commas.")
    var topics = "all"
    @Option(
        name: .customLong("namespace"),
        help: "A namespace to compare besides ORDER_TOPIC_CONFIG and those that Hearsay has; may be repeated.")
    var namespaces: [String] = []
    @Flag(help: "Also report responses with equal values but different bytes.") var bytes = false
    @Option(help: "How long to wait for a response.") var timeout = TimeArgument(.seconds(3))
    @OptionGroup var tls: TLSClientOptions
    @OptionGroup var signing: SigningOptions
    @Flag(help: "Print JSON: one report per line, after each comparison and at the end.") var json = false
    @Flag(help: "Do not print progress on standard error.") var quiet = false

    func run() throws {
        let options = try options()
        let (reference, candidate) = (
            try nameServer(reference, "--reference"), try nameServer(candidate, "--candidate")
        )
        guard reference != candidate else { throw failUsage("--reference and --candidate are the same") }
        let report = try report(reference, candidate, options)
        if json {
            printJSON(report)
        } else {
            for line in ShadowTable(colour: Colours.areWanted).lines(report) { printLine(line) }
        }
        try report.conclusion.exit()
    }

    private func report(_ reference: Address, _ candidate: Address, _ options: ShadowOptions) throws -> ShadowReport {
        let loop: EventLoop
        do {
            loop = try EventLoop()
        } catch {
            throw failUsage(error)
        }
        let security = try ConnectionSecurity(tls, signing)
        var options = options
        options.sign = security.sign
        var report: ShadowReport?
        let shadow = Shadow(
            platform: try security.nameServers(over: loop), reference: reference, candidate: candidate, options: options
        ) {
            report = $0
            loop.stop()
        }
        let progress = ProgressLine(platform: loop) { [unowned shadow] elapsed in words(shadow.progress, elapsed) }
        // Read once, the report itself says all of it.
        if every != nil {
            shadow.onLine = { line in
                let line = "\(utcTimestamp()) \(line)"
                if json || quiet { printError(line) } else { progress.note(line) }
            }
        }
        if json { shadow.onReading = { printJSON($0) } }
        for signal in stopSignals(and: SIGINT) { loop.onSignal(signal) { [unowned shadow] in shadow.stop() } }
        // In a file, a line a second for a day would hide what matters.
        let showsProgress = !quiet && !json && isatty(2) == 1
        if showsProgress { progress.start() }
        shadow.start()
        loop.run()
        if showsProgress { progress.stop() }
        // The loop ends when the report is there, above.
        guard let report else { preconditionFailure("the comparison ended without a report") }
        return report
    }

    private func words(_ progress: Shadow.Progress, _ elapsed: Duration) -> String {
        var words = "\(DurationText.short(elapsed.wholeMilliseconds)): reading \(progress.readings + 1)"
        if progress.topics > 0 { words += ", \(progress.compared) of \(progress.topics) topics" }
        words += ", \(progress.lasting) lasting, \(progress.unsettled) unsettled"
        return words + (progress.failure.map { ", \($0)" } ?? "")
    }

    private func options() throws -> ShadowOptions {
        var options = ShadowOptions()
        guard rate >= 1, rate <= 100_000 else { throw failUsage("--rate must be 1 to 100000 requests per second") }
        guard timeout.duration > .zero else { throw failUsage("--timeout must be above 0") }
        if let every {
            guard every.duration >= .milliseconds(100) else { throw failUsage("--every must be at least 100ms") }
        }
        if duration != nil, every == nil { throw failUsage("--duration needs --every") }
        options.rate = rate
        options.settle = settle.duration
        options.every = every?.duration
        options.duration = duration?.duration
        options.timeout = timeout.duration
        options.comparesBytes = bytes
        options.namespaces += namespaces.flatMap { namesListed(in: $0) }.filter { $0 != ShadowOptions.orderNamespace }
        switch topics {
        case "all": break
        case "none": options.topics = .none
        default: options.topics = .named(try topicsListed(in: topics))
        }
        return options
    }
}
