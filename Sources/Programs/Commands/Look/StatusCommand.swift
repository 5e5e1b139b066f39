import Arguments
import Basics
import ClusterConfiguration
import ClusterView
import LocalSystem
import Platform
import ProblemCatalogue

/// `hearsay status`: all nodes of a cluster at once.
struct StatusCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show the nodes, peers and brokers of a cluster, and what is wrong.",
        discussion: """
            Asks all nodes at the same time. It also works with Apache's NameServers, which list their brokers but report no \
            heartbeat times.

            Above the tables, each problem has one line per cause and says what to do. The last line is the verdict. A problem \
            is critical if clients fail now, a warning if redundancy is lost or something needs repair, and otherwise a notice.

            Exits with 1 if a problem is critical, a node does not answer or the nodes differ, and with --strict also for \
            any other warning. With --fail-on, only the level counts. Exits with 2 for wrong usage, or if no node answers.

              hearsay status --config cluster.yaml
              hearsay status --watch
              hearsay status --fail-on critical
              hearsay status --namesrv '10.0.0.1:9876;10.0.0.2:9876' --json
            """)

    @OptionGroup var nodes: TargetOptions
    @Option(help: "How long to wait for a node.") var timeout = TimeArgument(.seconds(3))
    @Flag(help: "Exit with 1 for any warning too.") var strict =
        false
    @Option(help: "Exit with 1 only for a problem of this level or a worse one. For a pager, use critical.") var failOn:
        Problem.Level?
    @Flag(help: "Update the screen every second, until Ctrl-C.") var watch = false
    @Flag(help: "Print JSON.") var json = false

    func run() throws {
        guard !watch || !json && !strict && failOn == nil else {
            throw failUsage("--watch cannot be combined with --json, --strict or --fail-on")
        }
        guard !strict || failOn == nil else {
            throw failUsage("--strict means --fail-on warning; give only one of them")
        }
        let target = try ClusterTarget(nodes, timeout: timeout)
        if watch { return try StatusWatch(target, wantsAllNodes: nodes.allNodes).run() }
        var model = try SurveyRun(target).model(of: target.file?.name ?? "")
        model.leaveOut(target.leftOut, wereWanted: nodes.allNodes)
        let status = ClusterStatus(model)
        if json {
            printJSON(status)
        } else {
            let pages = target.pages(of: Set(status.nodes.filter(\.isUp).map(\.name)))
            for line in status.lines(colour: Colours.areWanted, width: Terminal()?.size.columns ?? 80, notes: pages) {
                printLine(line)
            }
        }
        try (failOn.map(status.conclusion(failingOn:)) ?? (strict ? status.strictConclusion : status.conclusion)).exit()
    }
}

extension Problem.Level: ExpressibleByArgument {}

extension ClusterTarget {
    /// Where these nodes of a cluster.yaml answer HTTP, a line each.
    fileprivate func pages(of names: Set<String>) -> [String] {
        (file?.nodes ?? []).filter { names.contains($0.name) }.compactMap { node in
            guard let http = node.http else { return nil }
            return
                "web console of \(node.name): http://\(http.isEveryAddress ? Address(host: node.listen.host, port: http.port) : http)/"
        }
    }
}

/// Whether to colour standard output.
enum Colours {
    /// On a terminal, unless NO_COLOR is set (no-color.org).
    static var areWanted: Bool { Terminal() != nil && (environment("NO_COLOR") ?? "").isEmpty }
}
