import Basics
import CAssets
import EventLoop
import Glibc
import LocalCluster
import Platform

/// Apache's brokers and NameServers, and RocketMQ's Java client in `LabClient.java`, each in its own JVM.
final class RocketMQPrograms: LivePrograms {
    private unowned let run: LiveRun
    private let installation: RocketMQInstallation
    private var warmUp: ClientWarmUp
    /// The clients that are still to start, with their earliest times.
    private var unstarted: [(client: Int, time: Instant)] = []
    /// Of the started clients, in the order of their start.
    private var logs: [(client: Int, log: ClientLog)] = []
    private lazy var timer = run.loop.makeTimer { [weak self] in self?.advance() }

    /// Between two readings of the clients' lines. A line gets the time at which it is read.
    private static let interval = Duration.milliseconds(20)

    /// A broker that moves changes the cluster.
    private var commands: RocketMQCommands {
        RocketMQCommands(installation: installation, cluster: run.cluster, launcher: run.setting.executable)
    }

    init(_ installation: RocketMQInstallation, in run: LiveRun) {
        (self.installation, self.run, warmUp) = (installation, run, ClientWarmUp(run.scenario))
    }

    func prepare() throws(ExperimentError) {
        if run.scenario.clients.isEmpty { return }
        try WorkDirectory.make(commands.classes)
        try WorkDirectory.write(String(cString: hearsay_lab_client()), to: commands.clientSource)
        let (arguments, log) = (BoundChild.arguments(commands.compilation), "\(run.cluster.directory)/javac.log")
        guard try WorkDirectory.run(commands.launcher, arguments, output: log, until: run.stopRequest) else {
            throw ExperimentError(
                "javac cannot compile the client with RocketMQ \(installation.versions.rocketMQ); "
                    + "it needs all jars of a release from 4.9 on. \(WorkDirectory.lastLines(of: log))")
        }
    }

    // MARK: Servers

    func apacheNode(_ node: Int) throws(ExperimentError) -> Launch {
        _ = try makeHome(ofServer: .node(node))
        return commands.nameServer(node)
    }

    func broker(_ broker: Int, nameServers: [Address]) throws(ExperimentError) -> Launch {
        // After its first start, the broker maintains the list of topics itself.
        if let home = try makeHome(ofServer: .broker(broker)) {
            try WorkDirectory.make("\(home)/store/config")
            try WorkDirectory.write(commands.topics(broker), to: "\(home)/store/config/topics.json")
        }
        try WorkDirectory.write(
            commands.brokerProperties(broker, nameServers: nameServers), to: commands.brokerFile(broker))
        return commands.broker(broker)
    }

    /// Returns the directory if it is new.
    private func makeHome(ofServer party: Party) throws(ExperimentError) -> String? {
        let home = commands.home(of: party)
        guard access(home, F_OK) != 0 else { return nil }
        try WorkDirectory.make("\(home)/conf")
        for name in RocketMQCommands.logbackFiles {
            try WorkDirectory.write(RocketMQCommands.logback, to: "\(home)/conf/\(name)")
        }
        return home
    }

    // MARK: Clients

    func startClients() {
        unstarted = run.scenario.clientPhases(seed: run.setting.seed).map { ($0.client, run.loop.now + $0.phase) }
        timer.start(at: run.loop.now)
    }

    func awaitedOfClients() -> String? {
        guard let next = unstarted.first else { return warmUp.awaited(at: run.loop.now) }
        return logs.last.flatMap { warmUp.awaited(of: $0.client) }
            ?? "it is the turn of \(run.scenario.clients[next.client].name) to start"
    }

    func startClient(_ client: Int) throws(ExperimentError) {
        try WorkDirectory.make(commands.home(of: .client(client)))
        logs.append((client, ClientLog(path: commands.events(client), of: run.scenario)))
        try run.launch(.client(client), commands.client(client))
    }

    func stopClient(_ client: Int) {
        preconditionFailure("a fault that stops a real client is an obstacle")
    }

    func stopClients() {
        timer.cancel()
        try? readLogs()
        (logs, unstarted) = ([], [])
    }

    private func advance() {
        timer.start(at: run.loop.now + Self.interval)
        do {
            try readLogs()
            // Cold JVMs that start together fail their first sends for about 10 s.
            guard let next = unstarted.first, next.time <= run.loop.now,
                logs.last.flatMap({ warmUp.awaited(of: $0.client) }) == nil
            else { return }
            try startClient(unstarted.removeFirst().client)
        } catch {
            run.fail(error.description)
        }
    }

    private func readLogs() throws(ExperimentError) {
        for (client, log) in logs {
            for event in try log.newEvents() {
                run.states.markReady(.client(client))
                warmUp.take(event.kind, at: run.loop.now)
                run.record(event.kind)
            }
        }
    }
}
