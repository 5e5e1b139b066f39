// One node: the NameServer core behind a listening socket.
//
//   stream ──bytes──▶ ClientConnection ──frame──▶ NameServer.handle ──▶ answer bytes, directives
//                                                        ▲                        │
//                    scan timer, closed connections ─────┘               advance ◀┘
//
// Everything runs on the platform's one thread. The core decides; this shell only carries.

import AccessControl
import Basics
import FailureDetector
import GossipCore
import NameServerCore
import NodeReport
import Platform
import Remoting
import RemotingTransport
import Serving

/// A NameServer node on a platform.
package final class NameServerNode {
    /// Where the node listens, with the port the system chose.
    package var address: Address { listener?.address ?? options.listen }

    /// Hears what brokers are to be told unasked (905), and which of them; for checks.
    package var onNotice: ((_ addresses: [String], RemotingCommand) -> Void)?

    let platform: any Platform
    let options: NodeOptions
    /// As in `options`, until `join` changes them.
    var name: String
    var listedAddress: Address?

    /// The tables, and the answer to every request.
    var core: NameServer
    /// The header of the request that is being served. All connections reuse it.
    var header = CommandHeader()
    /// A pointer, because a crash report reads it from a signal handler.
    let underWay: UnsafeMutablePointer<RequestUnderWay>
    let classes = RequestClassTable()
    var latency = RequestLatency()
    /// What the core has asked for, until `advance` carries it out.
    var directives: [Directive] = []
    /// The directives that `advance` has taken from there, the next one last.
    var due: [Directive] = []

    private(set) var shutdownPhase = ShutdownPhase.running

    /// Nil in mode disabled.
    var tls: RemotingTLS?
    /// Who may do what.
    let access: NodeAccess
    private(set) lazy var hosts = NodeHosts(node: self)
    private(set) lazy var refusedBrokers = RefusedBrokers(node: self)

    /// Large registrations on their way.
    private(set) lazy var registrations = RegistrationQueue(node: self)

    let log: NodeLog
    let notifier: MinBrokerNotifier
    var listener: (any Listener)?
    var viewPorts: [ViewPort] = []
    var connections: [UInt64: ClientConnection] = [:]
    var room: ConnectionRoom
    /// From when on it is told again that connections were closed for want of room.
    var tellsOfDisplacedAt = Instant.zero
    /// What `listener` was last told of the settings.
    var idleSeconds: Int32
    private(set) var gossip: GossipShell?
    /// Nil when key-values are kept in memory only.
    private(set) var keyValues: KeyValueKeeper?
    /// Nil when the node remembers nothing but its last events.
    private(set) var history: HistoryKeeper?
    private(set) lazy var serving = ServingShell(node: self)
    private(set) var http: HTTPShell?
    /// Connections of brokers, clients and tools so far.
    var connectionCounts = ConnectionCounts()
    private(set) lazy var findings = NodeFindings(node: self)
    private(set) lazy var settingsInForce = SettingsInForce(node: self)
    /// Nil unless the last reload by signal has failed.
    var refusedReload: FailedReload?
    /// The reloaded settings that are in force only after a restart.
    package var keysAwaitingRestart: [String] = []
    private(set) lazy var pauses = PauseDetector(node: self)
    private lazy var removalTimer = RemovalTimer(node: self) {
        $0.core.removeDue(
            now: $0.platform.now, wallTime: $0.platform.wallTime, directives: &$0.directives)
    }
    /// A timer of its own, because it also runs under Apache's rule.
    private lazy var imageTimer = RemovalTimer(node: self) {
        $0.core.expireImageTopics(now: $0.platform.now, &$0.directives)
    }
    private(set) lazy var prober = Prober(node: self)
    private(set) lazy var probeTargets = ProbeTargets(node: self)
    private lazy var scanTimer = platform.makeTimer { [unowned self] in scan() }
    private lazy var shutdownTimer = platform.makeTimer { [unowned self] in shutdownPhaseEnded() }
    private var onStopped: (() -> Void)?
    private var answeringLimit = Instant.zero
    private var answered = 0

    /// Reads the KV file and prepares the tables; `start` opens the port.
    ///
    /// - Throws: as `NodeOptions.judgeFiles` does.
    package init(platform: any Platform, options: NodeOptions, logger: Logger) throws(PlatformError) {
        self.platform = platform
        self.options = options
        (name, listedAddress) = (options.name, options.listedAddress)
        let log = NodeLog(logger: logger)
        self.log = log
        tls = try RemotingTLS.made(options.tls, platform: platform, log: log)
        access = try NodeAccess(options.access, node: options.name, platform: platform, log: log)
        notifier = MinBrokerNotifier(platform: platform)
        idleSeconds = options.properties.serverChannelMaxIdleTimeSeconds
        room = ConnectionRoom(limit: options.stream.connectionLimit, newcomerLimit: options.newcomerLimit)
        let path = options.properties.kvConfigPath
        var files =
            path.isEmpty
            ? nil
            : try KeyValueFiles(
                path, limit: options.kvFileLimit, allowsDamage: options.hasCopyingPeers, on: platform, log)
        core = NameServer(
            name: options.name, software: options.software, properties: options.properties, limits: options.limits,
            kv: files?.found.file ?? KVConfigFile(), detector: FailureDetector(options), startedAt: platform.now)
        underWay = .allocate(capacity: 1)
        underWay.initialize(to: RequestUnderWay())
        core.commit = options.commit
        core.change(clusters: options.access.rules.clusters)
        if let gossip = options.gossip { prepare(gossip, &files) }
        if let history = options.history { self.history = HistoryKeeper(node: self, history) }
        let stamps = gossip?.core.keyValueStamps ?? files?.unsavedStamps(on: platform, log)
        if let files { keyValues = KeyValueKeeper(node: self, files, stamps: stamps) }
    }

    private func prepare(_ options: GossipOptions, _ files: inout KeyValueFiles?) {
        let settings = options.settings
        guard settings.mode != .off else { return }
        core.trackFirstHand(hash: settings.hash, heartbeat: settings.heartbeat)
        gossip = GossipShell(node: self, platform: platform, options: options, log: log)
        if settings.mode >= .protect, let gossip {
            core.limitKeyValuesAsPeersDo()
            files?.restoreStamps(to: gossip, on: platform, log)
        }
        if files?.damage != nil {
            gossip?.core.repairKeyValues()
        } else if files?.isAbsent ?? true {
            gossip?.core.copyKeyValuesAtStart()
        }
        advance { directives.append(.firstHand(.administered)) }
    }

    deinit { underWay.deallocate() }

    /// Opens the port and starts the scan.
    package func start() throws(PlatformError) {
        var streams = options.stream
        // `room` decides whom there is none for.
        streams.connectionLimit = .max
        listener = try platform.listen(at: options.listen, options: streams, handler: self)
        try use(views: options.views)
        tls?.start()
        access.onHostsChanged = { [unowned self] in for connection in connections.values { connection.policyChanged() }
        }
        access.onAccountsChanged = { [unowned self] in
            refusedBrokers.rulesChanged()
            settingsInForce.update()
        }
        settingsInForce.update()
        access.start()
        hosts.refresh()
        scanTimer.start(at: platform.now + options.scanInterval)
        findings.start()
        pauses.start()
        try gossip?.start()
        if let options = options.http { http = try HTTPShell(node: self, options: options) }
        if case .plaintext(beyondLoopback: true) = options.gossip?.security { log.gossipInsecure() }
        history?.start()
        log.started(at: address, http: httpAddress)
        serving.start()
    }

    /// Stops accepting, answers what is in flight within `shutdownDeadline`, brings kvConfig.json up to date, and calls back.
    ///
    /// With RocketMQ's `enableShutdownGracefully`, the node first goes on as ever for `shutdownWaitTimeSeconds` and only says that
    /// it is not ready, so that balancers and Kubernetes send nobody any more.
    ///
    /// RocketMQ's NameServer answers newer clients GO_AWAY (1500) meanwhile (protocol.md 1.13). They then dial the address that they
    /// have anew, which leads back here, and take the second GO_AWAY for a failure, until the node is gone. What makes them go on
    /// to the next address is that their connection closes: so nothing but the end moves them, and no request fails before.
    package func shutdown(completion: @escaping () -> Void) {
        guard shutdownPhase == .running else { return }
        onStopped = completion
        let properties = core.properties
        let wait = properties.enableShutdownGracefully ? Duration.seconds(properties.shutdownWaitTimeSeconds) : .zero
        log.stopping(wait: wait, deadline: options.shutdownDeadline)
        serving.handle(.stop)
        advanceShutdown(to: .leaving, for: wait)
    }

    /// The steps of a shutdown, each with its own time limit.
    enum ShutdownPhase: Int {
        case running
        /// As running, but not ready.
        case leaving
        /// Not listening; requests that have reached this machine are still answered.
        case answering
        /// Connections close as soon as nothing of them waits.
        case draining
        case stopped
    }

    /// Whether the tables are kept up.
    private var isKeepingTables: Bool { shutdownPhase.rawValue <= ShutdownPhase.leaving.rawValue }

    /// How long requests already on their way are still read after the port has closed.
    private static let answeringTime = Duration.milliseconds(100)

    /// And how long at most while more of them keep arriving: below the time `hearsay run` gives its children.
    private static let longestAnswering = Duration.seconds(1)

    /// Whether requests came since the last look, or wait for the disk with others behind them.
    private var isStillAnswering: Bool {
        let before = answered
        answered = core.counters.requests
        guard platform.now < answeringLimit else { return false }
        return answered != before || connections.values.contains { $0.isWaiting }
    }

    private func advanceShutdown(to phase: ShutdownPhase, for duration: Duration) {
        shutdownPhase = phase
        shutdownTimer.start(at: platform.now + duration)
    }

    private func shutdownPhaseEnded() {
        switch shutdownPhase {
        case .running, .stopped: break
        case .leaving:
            scanTimer.cancel()
            pauses.stop()
            findings.stop()
            removalTimer.stop()
            imageTimer.stop()
            prober.stop()
            probeTargets.stop()
            serving.stop()
            tls?.stop()
            access.stop()
            hosts.stop()
            gossip?.stop()
            listener?.close()
            for port in viewPorts { port.close() }
            answeringLimit = platform.now + Self.longestAnswering
            answered = core.counters.requests
            advanceShutdown(to: .answering, for: Self.answeringTime)
        case .answering:
            if isStillAnswering { return advanceShutdown(to: .answering, for: Self.answeringTime) }
            advanceShutdown(to: .draining, for: options.shutdownDeadline)
            for id in connections.keys.sorted() { connections[id]?.drain() }
            if connections.isEmpty { stopped() }
        case .draining:
            for id in connections.keys.sorted() { connections[id]?.abandon() }
            stopped()
        }
    }

    private func stopped() {
        guard shutdownPhase != .stopped else { return }
        shutdownPhase = .stopped
        shutdownTimer.cancel()
        notifier.close()
        http?.stop()
        access.audit.flush()
        let completion = onStopped
        onStopped = nil
        let closeKeyValues = { [keyValues] in keyValues?.close { completion?() } ?? completion?() ?? () }
        history?.close(completion: closeKeyValues) ?? closeKeyValues()
    }

    private func scan() {
        advance {
            if pauses.hasBacklog { return scanTimer.start(at: platform.now) }
            core.scan(now: platform.now, wallTime: platform.wallTime, directives: &directives)
            scanTimer.start(at: platform.now + options.scanInterval)
        }
    }

    /// The one way into the cores. It detects a pause, runs `input`, carries out all that the cores then ask for, and sets the
    /// timers. Only requests go to the tables directly, and come here if they leave directives. Lookups and repeated heartbeats do not.
    ///
    /// - Returns: whether the response that was just written to `connection` must wait for the disk.
    @discardableResult
    func advance(for connection: ClientConnection? = nil, _ input: () -> Void = {}) -> Bool {
        pauses.check()
        input()
        let waits = carryOutDirectives(for: connection)
        if isKeepingTables {
            removalTimer.schedule(after: core.nextDeadline)
            imageTimer.schedule(after: core.nextImageDeadline)
        }
        if keyValues?.damage != nil, gossip?.core.isRepairingKeyValues == false { keyValues?.repaired() }
        gossip?.schedule()
        return waits
    }

    /// Answers Hearsay's own requests, but for GET_NODE_STATUS, for which it prepares the core. Returns whether an answer was written.
    func answerStatus(to origin: RequestOrigin, _ output: inout ByteWriter) -> Bool {
        func respond(_ body: (inout ByteWriter) -> Void) -> Bool {
            let mark = ResponseFrame.begin(
                &output, code: ResponseCode.success, opaque: header.opaque, remark: nil, fields: .absent)
            body(&output)
            ResponseFrame.end(&output, mark)
            return true
        }
        /// The answer for a feature that is turned off. The core would count it as a failed request.
        func respondThatItIsOff() -> Bool {
            let (code, opaque) = (header.code, header.opaque)
            let mark = ResponseFrame.begin(
                &output, code: ResponseCode.requestCodeNotSupported, opaque: opaque,
                remark: " request type \(code) not supported")
            ResponseFrame.end(&output, mark)
            return true
        }
        switch header.code {
        case RequestCode.getNodeStatus:
            core.warnings = ReadinessReport(self).problems
            core.scanTopics(now: platform.now, wallTime: platform.wallTime)
            core.reportedFindings = (findings.all(), findings.own)
            core.sharedSettings = settingsInForce.report(to: origin)
        case RequestCode.getAllKVConfig:
            return respond { $0.append(KVConfigFile(configTable: core.keyValueTable).encoded()) }
        case RequestCode.getHistory:
            let question = HistoryLog.Question { header.integer($0) }
            if let history { return respond { $0.appendObject { history.log.encode(question, to: &$0) } } }
            return respondThatItIsOff()
        case RequestCode.getGossipStatus where header.field("introduce") != nil:
            return respond { $0.appendObject { encodeIntroduction(to: &$0) } }
        case RequestCode.getGossipStatus:
            if let gossip { return respond { $0.appendObject { gossip.encodeStatus(to: &$0) } } }
            return respondThatItIsOff()
        default: break
        }
        return false
    }

    /// Where the node listens for peers; nil in mode off.
    package var gossipAddress: Address? { gossip?.address }

    /// Where the node answers HTTP; nil without it.
    package var httpAddress: Address? { http?.address }

    /// What the node is doing; stays where it is as long as the node.
    package var requestUnderWay: UnsafePointer<RequestUnderWay> { UnsafePointer(underWay) }

    /// Looks at the tables, for checks; nothing may be kept of them.
    package func inspectTables<Result>(_ body: (borrowing NameServer) -> Result) -> Result { body(core) }

    /// How many registrations went to another thread, for checks.
    package var inspectedLargeRegistrations: Int { registrations.count }

    /// For checks: one page of `/api/topics`.
    package func inspectTopics(prefix: String, after: String?, limit: Int) -> [UInt8] {
        JSONWriter.object(.standard) {
            core.encodeTopics(prefix: prefix, after: after, limit: limit, to: &$0)
        }
    }

    /// Looks at the gossip core, for checks; nil in mode off.
    package func inspectGossip<Result>(_ body: (borrowing Gossip) -> Result) -> Result? {
        guard let gossip else { return nil }
        return body(gossip.core)
    }

    func connectionClosed(_ connection: ClientConnection) {
        connections[connection.id] = nil
        if let place = connection.place { room.left(place) }
        if shutdownPhase.rawValue >= ShutdownPhase.draining.rawValue {
            // We hang up, not the brokers: no table is asked any more, and no line should say that they left.
            if connections.isEmpty { stopped() }
            return
        }
        advance {
            core.connectionClosed(
                connection.id, now: platform.now, wallTime: platform.wallTime, directives: &directives)
        }
    }
}
