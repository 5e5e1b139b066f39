import Arguments
import Basics
import ClusterView
import EventLoop
import Glibc
import Platform
import TerminalText

/// `hearsay events`: the event history of all nodes.
struct EventsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "events", abstract: "Show the event history of a cluster.",
        discussion: """
            Every node stores about 10,000 events next to its key-values. This command merges them and prints one line per \
            cause. Each problem that hearsay status shows has an event when it begins and one when it ends.

            A time is an age (90m, 8h), a time of day (03:00, 03:12:44) or a date (2026-12-23, '2026-12-23 03:00'), in the \
            time zone of this host (TZ).

            Exits with 0 if every node returns its events, and with 1 if one does not. Exits with 2 for wrong usage, or if no \
            node does.

              hearsay events --since 02:50 --until 03:20
              hearsay events broker-a --since 1d --until 20h
              hearsay events --node ns-2 --follow
            """)

    @Argument(help: "Show only the events about this broker: its name, or name:id for one replica.") var broker: String?
    @OptionGroup var nodes: TargetOptions
    @Option(help: "Show only the events at this node and about it.") var node: String?
    @Option(help: "The start of the period. Default: one hour before its end.") var since: MomentArgument?
    @Option(help: "The end of the period. Default: now.") var until: MomentArgument?
    @Flag(help: "Keep printing new events, until Ctrl-C.") var follow = false
    @Flag(help: "Print one line per event, instead of one per cause.") var all = false
    @Option(help: "How long to wait for a node.") var timeout = TimeArgument(.seconds(3))
    @Flag(help: "Print JSON. With --follow, print one object per event.") var json = false

    func run() throws {
        guard !follow || until == nil else { throw failUsage("--follow cannot be combined with --until") }
        let target = try ClusterTarget(nodes, timeout: timeout)
        let run = try SurveyRun(target)
        let (start, end) = try period(now: run.loop.wallTime.milliseconds)
        let survey = HistorySurvey(
            run.client, since: WallTime(milliseconds: start),
            until: WallTime(milliseconds: end))
        if follow { return try stream(survey, of: target, on: run.loop) }
        let history = selection(of: run.result { _, finish in survey.next(completion: finish) })
        try checkNode(in: history, of: target)
        // A name without events may be a quiet broker, or no broker at all.
        if let broker, history.events.isEmpty {
            try target.checkKnown(String(broker.prefix { $0 != ":" }), as: .broker)
        }
        let output = EventOutput(nodes: history.nodeNames, listsAll: all, isJSON: json)
        if json {
            printJSON(history)
        } else if history.events.isEmpty, !history.isBlind {
            printLine("no events were recorded in this period")
        } else {
            output.print(history.namedEvents)
        }
        output.report(silent: history.silent)
        try target.exit(with: Conclusion(.report, history.isBlind ? .nothing : history.silent.isEmpty ? .all : .part))
    }

    /// Prints the past events, then new ones until a signal arrives.
    private func stream(_ survey: HistorySurvey, of target: ClusterTarget, on loop: EventLoop) throws {
        var output: EventOutput?
        var failure: (any Error)?
        var isStopped = false
        var timer: (any PlatformTimer)?
        func stop() {
            isStopped = true
            loop.stop()
        }
        func take(_ history: ClusterHistory) throws {
            if let output { return output.follow(history) }
            try checkNode(in: history, of: target)
            output = EventOutput(nodes: history.nodeNames, listsAll: all, isJSON: json)
            output?.print(history.namedEvents)
            output?.report(silent: history.silent)
            if history.isBlind { try Conclusion(.report, .nothing).exit() }
        }
        timer = loop.makeTimer {
            survey.next { history in
                guard !isStopped else { return }
                do {
                    try take(selection(of: history))
                    timer?.start(at: loop.now + .seconds(1))
                } catch {
                    failure = error
                    stop()
                }
            }
        }
        for signal in stopSignals(and: SIGINT, SIGHUP) { loop.onSignal(signal) { stop() } }
        timer?.start(at: loop.now)
        loop.run()
        output?.flush()
        if let failure { throw failure }
    }

    /// A node that was given by its address and does not answer may have any name.
    private func checkNode(in history: ClusterHistory, of target: ClusterTarget) throws {
        guard let node, !history.hasNode(node), history.silent.isEmpty || target.file != nil else { return }
        throw failUsage("there is no node '\(node)'; the nodes are \(enumeration(history.nodeNames))")
    }

    /// The start and the end in milliseconds since 1970.
    private func period(now: Int64) throws -> (start: Int64, end: Int64) {
        let start = since?.milliseconds(now: now)
        // In `--since 23:00 --until 01:00`, the end is the first such time after the start.
        let end = until?.milliseconds(now: now, after: since?.isAge == false ? start : nil) ?? now
        guard (start ?? .min) < end else { throw failUsage("--since must be in the past, and earlier than --until") }
        // The nodes' clocks may be a little ahead.
        return (start ?? end - 3_600_000, end == now ? .max : end)
    }

    private func selection(of history: ClusterHistory) -> ClusterHistory {
        var history = history
        if let broker { history.keep(broker: broker) }
        if let node { history.keep(node: node) }
        return history
    }
}

/// `2026-12-23 03:12:44 +0100`, by this machine's time zone.
func localTime(_ milliseconds: Int64) -> String {
    var seconds = time_t(milliseconds / 1_000)
    var parts = tm()
    localtime_r(&seconds, &parts)
    var buffer = [CChar](repeating: 0, count: 40)
    let length = strftime(&buffer, buffer.count, "%Y-%m-%d %H:%M:%S %z", &parts)
    return String(decoding: buffer[..<length].map { UInt8(bitPattern: $0) }, as: UTF8.self)
}
