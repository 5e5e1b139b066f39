import Basics
import ClusterConfiguration
import EventLoop
import Glibc
import LocalSystem
import NameServerCore
import NameServerNode
import Platform
import RemotingTransport

/// The program's side of a `NodeProcess`: its standard streams and its crash report.
package protocol NodeProcessOutput {
    func makeLogger(node: String, format: LogFormat, level: LogLevel) -> Logger
    /// The node exists, and has opened no port yet.
    func willStart(_ server: NameServerNode)
    /// The node listens, and the event loop is about to run.
    func didStart(_ server: NameServerNode)
    /// The node has answered its last request.
    func didStop()
}

/// One node as a process: the order of its start, its signals, and its reports to systemd.
package struct NodeProcess {
    /// Makes the console, which lies in a higher layer.
    package var page: (@Sendable (NodePageSite) -> any NodePage)?
    /// Signs the requests to the other nodes.
    package var signer: RequestSigner?
    /// The node connects to the value instead of the key.
    package var detours: [Address: Address] = [:]

    private let flags: NodeFlags
    private let configuration: ServeConfiguration
    private let service: ServiceManager?
    private let output: any NodeProcessOutput

    package init(
        _ flags: NodeFlags, _ configuration: ServeConfiguration, service: ServiceManager?,
        output: any NodeProcessOutput
    ) {
        (self.flags, self.configuration, self.service, self.output) = (flags, configuration, service, output)
    }

    /// Starts the node, and returns when it has been stopped. Throws if it cannot start.
    package func run() throws(StartFailure) {
        do {
            try serve()
        } catch {
            let reason = (error as? PlatformError).map(configuration.explained) ?? "\(error)"
            service?.reportFailure(reason)
            throw StartFailure(description: reason)
        }
    }

    package struct StartFailure: Error, CustomStringConvertible {
        package let description: String
    }

    private func serve() throws {
        var options = configuration.options
        let source = configuration.source
        source.pendingEntry?.prepare(&options, standIn: source.settings.node)
        options.http?.page = page
        options.http?.pageSigner = signer
        options.signer = signer
        options.hostAddresses = { interfaceAddresses() }
        options.allBrokerGroups = Set(flags.brokerGroups)
        let shortage = options.keepWithin(openFiles: allowOpenFiles(options.openFiles))
        let logger = output.makeLogger(node: options.name, format: configuration.format, level: configuration.level)
        for notice in configuration.notices { logger.warning(notice, metadata: ["event": "settings"]) }
        if options.listen.host == source.settings.node.listen.host {
            LateName(of: source)?.wait(logger, service: service, parent: flags.exitWithParent ? getppid() : nil)
        }
        let loop = try EventLoop()
        if let bytes = MemoryLimit.streamBytes { loop.ownedBytesLimit = min(loop.ownedBytesLimit, bytes) }
        loop.onWarning = { logger.warning($0) }
        try options.lockStore(isOwn: configuration.hasOwnStore, logger)
        try options.judgeFiles(on: loop)
        let server = try NameServerNode(platform: routed(loop), options: options, logger: logger)
        output.willStart(server)
        let stop = {
            server.shutdown {
                loop.stop()
                output.didStop()
            }
        }
        for signal in stopSignals(and: SIGINT) { loop.onSignal(signal, stop) }
        var reload = ConfigurationReload(flags, server, started: configuration, on: loop, logger: logger)
        var socket = ReloadSocket(node: options.name)
        loop.onSignal(SIGHUP) { if let socket { socket.answer(reload.run) } else { _ = reload.run() } }
        for number in [SIGUSR1, SIGUSR2] {
            loop.onSignal(number) { logger.notice("still serving", metadata: server.figures(now: loop.now)) }
        }
        try server.start()
        let listening = "listening at \(server.address)"
        service?.reportReady(source.pendingEntry?.notice ?? listening, on: loop)
        source.pendingEntry?.search(on: loop, logger) { name in
            let joined = try ServeConfiguration.read(flags, running: name)
            server.join(joined.options)
            reload = ConfigurationReload(flags, server, started: joined, on: loop, logger: logger)
            socket = ReloadSocket(node: name)
            service?.report(listening)
        }
        if let shortage { logger.warning(shortage) }
        if let hint = configuration.gossipHint { logger.info("\(hint)", metadata: ["event": "gossipOff"]) }
        if let hint = configuration.httpHint { logger.info("\(hint)", metadata: ["event": "httpOff"]) }
        let watch = flags.exitWithParent ? ParentWatch(platform: loop, onGone: stop) : nil
        watch?.start()
        output.didStart(server)
        withExtendedLifetime((watch, Heap(trimmingOn: loop))) { loop.run() }
    }

    private func routed(_ loop: EventLoop) -> any Platform {
        detours.isEmpty ? loop : RoutedPlatform(loop) { [detours] in detours[$0] ?? $0 }
    }
}

extension NameServerNode {
    /// What the node has and has done, for a line of log.
    fileprivate func figures(now: Instant) -> Logger.Metadata {
        inspectTables { tables in
            let (figures, counters) = (tables.figures(now: now), tables.counters)
            return [
                "event": "state", "brokers": "\(figures.brokers)", "topics": "\(figures.topics)",
                "pending": "\(figures.pendingRegistrations)", "requests": "\(counters.requests)",
                "lookups": "\(counters.lookups)", "registrations": "\(counters.registrations)",
            ]
        }
    }
}
