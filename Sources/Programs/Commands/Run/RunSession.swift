import Basics
import ClusterConfiguration
import ClusterPage
import ClusterView
import Demo
import EventLoop
import Glibc
import LocalCluster
import LocalSystem
import NodeStartup
import Platform
import RemotingTransport

/// One run of `hearsay run`: children, poller and screen on one loop.
final class RunSession {
    /// Between two looks at the nodes, in which time each must answer.
    static let pollInterval = Duration.milliseconds(500)
    /// Between SIGTERM and SIGKILL; stopping stays under the promised 2 s.
    static let stopGrace = Duration.milliseconds(1500)
    /// How long the brokers wait for the nodes.
    static let nodeWait = Duration.seconds(3)

    /// Whether a child ended that should not have.
    private(set) var failed = false

    private let loop: EventLoop
    private let cluster: ClusterConfiguration
    private let command: RunCommand
    private let processes: SwitchedCluster
    private let page: PageServer?
    private let poller: ClusterPoller
    private let screen: ClusterScreen
    private let demo: (story: Story, screen: DemoScreen)?
    private let startedAt: Instant
    private var brokersStarted = false
    private var isStopping = false
    private lazy var durationTimer = loop.makeTimer { [weak self] in self?.stop() }

    /// - Parameters:
    ///   - pages: where the page may be, the first free address wins; none for no page.
    ///   - sign: signs what the screen and the page ask; nil = it is not signed.
    ///   - demo: replaces the usual screen in `hearsay demo`.
    init(
        loop: EventLoop, cluster: ClusterConfiguration, command: RunCommand, pages: [Address], sign: RequestSigner?,
        demo: DemoScreen?
    ) throws(PlatformError) {
        self.loop = loop
        startedAt = loop.now
        self.cluster = cluster
        self.command = command
        try makeDirectories(command.logs)
        var played = cluster
        if command.noBrokers { played.brokers = [] }
        // Each link takes a port and, when it is used, four sockets.
        let brokers = played.brokers.reduce(0) { $0 + $1.replicas.count }
        allowOpenFiles(256 + 5 * cluster.nodes.count * (cluster.nodes.count + brokers))
        processes = try SwitchedCluster(
            platform: loop,
            setting: .init(
                executable: ownExecutable(), file: command.config, cluster: played, logs: command.logs,
                hasLinks: !pages.isEmpty))
        self.demo = demo.map { [processes] in (Story(platform: loop, cluster: processes), $0) }
        page = try Self.page(loop, cluster, self.demo?.story ?? processes, at: pages, sign)
        let client = ClusterClient(
            platform: loop, nodes: cluster.nodes.map { ($0.name, $0.listen) }, timeout: Self.pollInterval, sign: sign)
        poller = ClusterPoller(client, cluster: cluster.name, tellsFirstSight: true)
        screen = ClusterScreen(
            isPlain: command.plain, hint: "Ctrl-C stops everything", firstSummary: loop.now + .seconds(2))
        screen.page = page?.address.map {
            "http://\($0.isEveryAddress ? Address(host: "127.0.0.1", port: $0.port) : $0)/"
        }
    }

    /// Opens the page at the first of these addresses that is free. An only one that is not is an error; of several nobody asked
    /// for, none is needed.
    private static func page(
        _ loop: EventLoop, _ cluster: ClusterConfiguration, _ processes: any PageSwitches, at addresses: [Address],
        _ sign: RequestSigner?
    ) throws(PlatformError) -> PageServer? {
        let command = processes.positions.demo == nil ? "hearsay run" : "hearsay demo"
        var site = PageSite(cluster: cluster.name, server: command) { cluster.nodes.map { ($0.name, $0.listen) } }
        site.interval = pollInterval
        site.sign = sign
        for address in addresses {
            let server = PageServer(platform: loop, site: site, switches: processes)
            do {
                try server.start(at: address)
                return server
            } catch {
                if addresses.count == 1 { throw error }
            }
        }
        return nil
    }

    /// Starts the nodes, the brokers and the screen.
    func start() throws(PlatformError) {
        for signal in stopSignals(and: SIGINT, SIGHUP) { loop.onSignal(signal) { [weak self] in self?.stop() } }
        loop.onSignal(SIGCHLD) { [weak self] in self?.processes.childEnded() }
        processes.onSwitched = { [weak self] in self?.poller.note($0.description) }
        processes.onTrouble = { [weak self] in self?.troubled($0) }
        setenv(ParentWatch.variable, "\(getpid())", 1)
        try processes.startNodes()
        screen.enter()
        poller.onRound = { [weak self] events in self?.show(events) }
        poller.start()
        let pages = cluster.nodes.compactMap { node in node.http.map { "\(node.name) http://\($0)/" } }
        if page == nil, !command.noPage {
            poller.note("the console is off because its default ports are in use; choose another with --page")
        }
        if let address = page?.address { poller.note("cut links and kill processes in a browser: http://\(address)/") }
        if !pages.isEmpty { poller.note("each node's page, metrics and tables: \(pages.joined(separator: ", "))") }
        if let time = command.duration { durationTimer.start(at: loop.now + time.duration) }
    }

    /// Once all nodes answer, or after a while without one of them: brokers can do without, but their first lines would
    /// be about refused connections.
    private func startBrokersWhenNodesAreUp() {
        let everyNodeIsUp = poller.model.nodes.allSatisfy { $0.status != nil }
        guard !brokersStarted, everyNodeIsUp || loop.now - startedAt > Self.nodeWait else { return }
        brokersStarted = true
        do {
            try processes.startBrokers()
        } catch {
            troubled(error.description)
        }
    }

    private func troubled(_ text: String) {
        guard !isStopping else { return }
        failed = true
        guard let demo else { return poller.note(text) }
        lines(of: "hearsay: \(text)").forEach(printError)
        if demo.story.report.step != .ended { stop() }
    }

    private func show(_ events: [ClusterModel.Event]) {
        if isStopping { return }
        startBrokersWhenNodesAreUp()
        guard let demo else { return screen.show(poller.model, events, now: loop.now) }
        demo.story.advance(poller.model)
        demo.screen.show(demo.story.report, page: screen.page)
        if demo.screen.exitsAtEnd, demo.story.report.step == .ended { stop() }
    }

    private func stop() {
        if isStopping { return }
        isStopping = true
        poller.stop()
        screen.leave()
        printLine("stopping \(processes.runningCount) processes")
        page?.stop()
        processes.stop(grace: Self.stopGrace) { [weak self] in
            printLine("all stopped")
            self?.loop.stop()
        }
    }
}
