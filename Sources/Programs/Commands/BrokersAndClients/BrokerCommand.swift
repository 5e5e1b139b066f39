import Arguments
import Basics
import BrokerAgent
import ClusterConfiguration
import EventLoop
import Glibc
import NodeStartup
import Platform
import Remoting
import TerminalText

/// `hearsay broker`: one stand-in broker.
struct BrokerCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "broker", abstract: "Run one stand-in broker, which keeps messages in memory only.",
        discussion: """
            For demonstrations and experiments: real RocketMQ clients can use it, but it stores nothing on disk. It \
            registers with all NameServers, and a slave copies its master's messages. Configure it as a replica from a \
            cluster.yaml (--config, --group, --id), or with options:

              hearsay broker --name broker-a --listen 127.0.0.1:10911 --namesrv 127.0.0.1:9876,127.0.0.1:9886
            """)

    @Option(
        help: """
            A cluster.yaml; needs --group. Default with --group: cluster.yaml in the current directory, then in \
            /etc/hearsay.
            """,
        completion: .file)
    var config: String?
    @Option(help: "The broker group in the cluster.yaml.") var group: String?
    @Option(help: "The broker id: 0 for the master, above 0 for a slave.") var id: Int64 = 0
    @Option(help: "Without --config: the broker's name.") var name: String?
    @Option(help: "Without --config: the RocketMQ cluster it belongs to.") var cluster = "DefaultCluster"
    @Option(help: "Listen on this host:port and register it; port 0 picks a free port.") var listen: String?
    @Option(help: "Register this host:port instead of the listen address.") var advertise: String?
    @Option(
        name: [.customShort("n"), .long], parsing: .list,
        help: "NameServers: host:port, separated by commas or semicolons. NAMESRV_ADDR is not read.")
    var namesrv: String?
    @Option(help: "Time between registrations. Default: from the cluster.yaml, or 30s.") var heartbeat: TimeArgument?
    @Option(help: "Time between additional lightweight heartbeats (code 904). Default: none.") var lightHeartbeat:
        TimeArgument?
    @Option(help: "Heartbeat timeout to register with the NameServers. Default: their own, 120s.")
    var expiry: TimeArgument?
    @Flag(help: "Allow acting as master, like RocketMQ's enableSlaveActingMaster.") var actingMaster = false
    @Option(help: "Imitate the network behavior of RocketMQ 4 or 5 brokers.") var release = 5
    @Option(name: .customLong("topic"), help: "A topic to create at startup: name, or name:readQueues:writeQueues.")
    var topics: [String] = []
    @Flag(help: "Do not create unknown topics when a message is sent to them.") var noAutoCreate = false
    @Option(help: "Random seed. Default: a new one each time.") var seed: UInt64?
    @OptionGroup var tls: TLSClientOptions
    @OptionGroup var signing: SigningOptions
    @Flag(help: "Print JSON, one object per line.") var json = false
    @Flag(help: ArgumentHelp("Exit when the parent process exits.", visibility: .hidden))
    var exitWithParent = false
    @Option(help: ArgumentHelp("The timeScale of the experiment, 1 to 100.", visibility: .hidden))
    var timeScale: TimeScale?

    func run() throws {
        var options = try options()
        let security = try ConnectionSecurity(tls, signing)
        options.sign = security.sign
        let printer = BrokerPrinter(isJSON: json)
        ProgramOutput.neverWait { printer.lost($0) }
        do {
            let loop = try EventLoop()
            let platform = try security.platform(over: loop, nameServers: options.nameServers, serves: true)
            let broker = try StandInBroker(platform: platform, options: options)
            broker.onEvent = { printer.print($0) }
            var isStopping = false
            let stop = {
                if isStopping { return }
                isStopping = true
                printer.stopping()
                broker.stop {
                    printer.stopped(broker.counters)
                    loop.stop()
                }
            }
            for signal in stopSignals(and: SIGINT) { loop.onSignal(signal, stop) }
            let watch = exitWithParent ? ParentWatch(platform: loop, onGone: stop) : nil
            watch?.start()
            printer.started(broker.identity, nameServers: options.nameServers)
            broker.start()
            loop.run()
        } catch let error as PlatformError {
            throw failUsage(error)
        }
    }

    private func options() throws -> StandInBroker.Options {
        var options: StandInBroker.Options
        if let config = config ?? (group == nil ? nil : usualClusterFile()) {
            options = try configured(config)
        } else {
            guard group == nil else { throw failUsage("--group needs --config") }
            guard let name, let listen else { throw failUsage("give --config and --group, or --name and --listen") }
            let identity = BrokerIdentity(
                cluster: cluster, name: name, brokerID: id, address: try address(listen, "--listen"))
            options = StandInBroker.Options(identity: identity, nameServers: [], seed: chosenSeed)
        }
        guard id >= 0, id <= Int64(Int32.max) else { throw failUsage("--id \(id) must be 0 to \(Int32.max)") }
        if let listen {
            options.listenAddress = try address(listen, "--listen")
            options.identity.address = try address(listen, "--listen")
        }
        if let advertise {
            options.listenAddress = options.listenAddress ?? options.identity.address
            options.identity.address = try address(advertise, "--advertise")
        }
        if let namesrv { options.nameServers = try nameServersListed(in: namesrv, "--namesrv") }
        options.identity.heartbeatTimeout = try period(expiry, "--expiry")
        options.identity.enableActingMaster = actingMaster
        guard let generation = BrokerRelease(rawValue: release) else {
            throw failUsage("--release \(release) must be 4 or 5")
        }
        guard generation == .v5 || !actingMaster else { throw failUsage("--acting-master needs --release 5") }
        options.identity.release = generation
        options.timings = RegistrationTimings(
            release: generation, period: try period(heartbeat, "--heartbeat") ?? options.timings.period,
            heartbeatPeriod: try period(lightHeartbeat, "--light-heartbeat"))
        if let timeScale { options.timings.speedUp(by: timeScale.factor) }
        options.topics += try topics.flatMap { namesListed(in: $0) }.map(topic)
        if noAutoCreate { options.autoCreateTopics = false }
        return options
    }

    private func configured(_ path: String) throws -> StandInBroker.Options {
        guard name == nil else { throw failUsage("--config and --name cannot be used together") }
        let configuration = try ClusterConfiguration.loadOrExit(path: path)
        guard !configuration.brokers.isEmpty else {
            throw failUsage(
                "\(path) has no brokers: add a brokers section, or give --name, --listen and --namesrv instead "
                    + "of --config"
            )
        }
        let names = configuration.brokers.map(\.name).joined(separator: ", ")
        guard let group else { throw failUsage("--config needs --group: one of \(names)") }
        guard let settings = configuration.brokerGroup(named: group) else {
            throw failUsage("no broker group '\(group)' in \(path); there are: \(names)")
        }
        guard let replica = settings.replica(id: id) else {
            throw failUsage("no replica \(id) in group \(group) of \(path)")
        }
        let identity = BrokerIdentity(
            cluster: settings.cluster, name: settings.name, brokerID: id, address: replica.listen)
        var options = StandInBroker.Options(
            identity: identity, nameServers: configuration.nodes.map(\.listen), seed: chosenSeed)
        options.timings = .scaled(to: configuration.timings.heartbeat)
        options.autoCreateTopics = settings.autoCreateTopics
        options.topics = settings.topics.map {
            TopicConfig($0.name, readQueues: Int32($0.readQueues), writeQueues: Int32($0.writeQueues))
        }
        return options
    }

    private var chosenSeed: UInt64 { seed ?? .random(in: .min ... .max) }

    private func period(_ time: TimeArgument?, _ option: String) throws -> Duration? {
        guard let time else { return nil }
        guard (.milliseconds(10) ... .seconds(86_400)).contains(time.duration) else {
            throw failUsage("\(option) \(time.defaultValueDescription) must be 10ms to 24h")
        }
        return time.duration
    }

    private func topic(_ text: String) throws -> TopicConfig {
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        let queues = parts.dropFirst().map { Int32($0) ?? 0 }
        guard parts.count <= 3, !parts[0].isEmpty, queues.allSatisfy({ (1...1_024).contains($0) }) else {
            throw failUsage("--topic '\(text)' is not name or name:readQueues:writeQueues, each 1 to 1024")
        }
        return TopicConfig(String(parts[0]), readQueues: queues.first ?? 8, writeQueues: queues.last ?? 8)
    }
}
