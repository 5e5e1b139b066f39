import Arguments
import Basics
import ClusterConfiguration
import ClusterPage
import EventLoop
import Glibc
import LocalSystem
import NameServerCore
import NameServerNode
import NodeStartup

/// `hearsay serve`: one node.
struct ServeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "serve", abstract: "Run one NameServer node.",
        discussion: """
            Configure it with a cluster.yaml (--config and --node), with a RocketMQ namesrv.properties (-c), or not at \
            all. The defaults are 0.0.0.0:9876, expiry 120 s, and the key-value file \
            ~/namesrv/kvConfig.json.

            Without a cluster.yaml, --peers and --gossip-key-file turn gossip on. Every setting can also be given as \
            an environment variable (HEARSAY_GOSSIP_MODE) or in the properties file (hearsay.gossip.mode). Flags \
            override variables, and variables override files; hearsay check prints the result.

            If lookups need an account (access.lookup.accounts), give --access-key and --secret-key-file so that the \
            node and its console (--http) can query the other nodes.

            hearsay reload, or SIGHUP, reloads the configuration and logs the settings that need a restart; if the configuration is \
            invalid, nothing changes. On SIGTERM or SIGINT the node answers the requests in flight and exits with 0. \
            A SIGINT that is ignored at the start, as in the background of a script, stays ignored. \
            On SIGQUIT, SIGUSR1 or SIGUSR2 it logs its state and keeps running.
            """)

    @Option(
        help: """
            A cluster.yaml; needs --node. Default with --node: cluster.yaml in the current directory, then in \
            /etc/hearsay.
            """,
        completion: .file)
    var config: String?
    @Option(help: "This node's name in the cluster.yaml, or its entry in --peers if that cannot be detected.")
    var node: String?
    @OptionGroup var settings: SettingOptions
    @Option(
        name: [.customShort("c"), .customLong("configFile")], help: "A RocketMQ namesrv.properties.", completion: .file)
    var configFile: String?
    @Flag(
        name: [.customShort("p"), .customLong("printConfigItem")],
        help: "Print all RocketMQ properties, except secrets, and exit.")
    var printConfigItem = false
    @Option(
        name: [.customShort("n"), .customLong("namesrvAddr")],
        help: "Accepted for compatibility with mqnamesrv; has no effect.")
    var namesrvAddr: String?
    @Option(help: "Listen on this host:port instead; port 0 picks a free port.") var listen: String?
    @Option(
        help: ArgumentHelp(
            "Bind to this local address; the advertised address stays as configured.",
            discussion:
                "Applies to the client and gossip ports. Use it when the configured host is not a local address, "
                + "as in containers and behind NAT. 0.0.0.0 means all addresses.",
            valueName: "host"))
    var bind: String?
    @Option(
        help: "Maximum number of connections from brokers, clients and tools. Default: limits.connections, 20000."
    )
    var connections: Int?
    @Option(help: "Serve HTTP (console, health, metrics, tables) on this host:port; port 0 picks a free port.")
    var http: String?
    @Option(
        name: .customLong("http-host"),
        help: "A host name to accept in HTTP requests, besides IP addresses and localhost; * accepts all.")
    var httpHosts: [String] = []
    @Option(
        help: ArgumentHelp(
            "Also allow all administration, including settings, from this network.",
            discussion:
                "A network such as 10.0.0.0/8, or a single address. May be repeated. By default, settings can be "
                + "changed only from 127.0.0.1 and ::1; topics, key-values and write permissions from wherever brokers may "
                + "register.",
            valueName: "network"))
    var allowAdmin: [String] = []
    @Flag(
        help: ArgumentHelp(
            "Remove brokers exactly as Apache's NameServer does.",
            discussion:
                "A broker is removed as soon as its connection closes, or at the first scan after its timeout. "
                + "For comparisons; cannot be used in the gossip modes protect and replicate."))
    var stockRemoval = false
    @Flag(help: "Never connect to brokers to probe them; same as probes.enabled: false.") var noProbes = false
    // For the requests to the other nodes.
    @OptionGroup var signing: SigningOptions
    @Option(help: "The minimum log level.") var logLevel: LogLevel?
    @Option(help: "The log format.") var logFormat: LogFormat?
    @Option(
        name: .customLong("detour"),
        help: ArgumentHelp(
            "ADDRESS=OTHER: connect to OTHER instead of ADDRESS.", visibility: .hidden))
    var detours: [String] = []
    @Option(help: ArgumentHelp("The timeScale of the experiment, 1 to 100.", visibility: .hidden))
    var timeScale: TimeScale?
    @Option(
        name: .customLong("broker-group"),
        help: ArgumentHelp("One of all the broker groups that hearsay run starts.", visibility: .hidden))
    var brokerGroups: [String] = []
    @Flag(help: ArgumentHelp("Exit when the parent process exits.", visibility: .hidden))
    var exitWithParent = false
    @Flag(help: ArgumentHelp("Ignore unknown arguments, as RocketMQ's mqnamesrv does.", visibility: .hidden))
    var asMqnamesrv = false
    @Option(
        help: ArgumentHelp("No effect; for watchdogs that look for Apache's NameServer in ps.", visibility: .hidden))
    var inPlaceOf: String?
    @Argument(help: .hidden) var words: [String] = []

    func validate() throws {
        if let word = words.first, !asMqnamesrv { throw ValidationError("Unexpected argument '\(word)'") }
    }

    func run() throws {
        Heap.shareAmongThreads()
        ProgramOutput.neverWait()
        // Whoever rotates logs sends them, and the node may just be starting.
        for number in [SIGUSR1, SIGUSR2, SIGHUP] { signal(number, SIG_IGN) }
        CrashReport.answerQuit()
        let service = ServiceManager()
        let flags: NodeFlags
        let configuration: ServeConfiguration
        do {
            flags = try nodeFlags()
            configuration = try ServeConfiguration.read(flags)
        } catch let errors as ConfigurationErrors {
            service?.reportFailure("\(errors)")
            lines(of: "\(errors)").forEach(printError)
            throw ExitCode(2)
        } catch let failure as ConfigurationFailure {
            service?.reportFailure("\(failure)")
            throw failUsage(failure)
        }
        if let configFile { printLine("load config properties file OK, \(configFile)") }
        if printConfigItem {
            for notice in configuration.notices { printError("hearsay: \(notice)") }
            writeAll(1, configuration.options.properties.textWithoutSecrets)
            return
        }
        var process = NodeProcess(flags, configuration, service: service, output: ServeOutput())
        process.page = { ClusterPage(of: $0) }
        process.signer = try signing.signer()
        process.detours = try routes()
        do {
            try process.run()
        } catch {
            throw failUsage(error)
        }
    }
}

/// What a running node writes to the standard streams.
private struct ServeOutput: NodeProcessOutput {
    func makeLogger(node: String, format: LogFormat, level: LogLevel) -> Logger {
        ProgramOutput.neverWait { format.line(.linesLost($0), node: node, time: utcTimestamp()) }
        let logger = Logger(
            node: node, format: format, logLevel: level, timestamp: { utcTimestamp() }, write: { writeAll(2, $0) })
        // In the log's format, because a node's standard error may be read as JSON.
        if let unoptimisedNotice { logger.warning(unoptimisedNotice, metadata: ["event": "build"]) }
        return logger
    }

    func willStart(_ server: NameServerNode) {
        CrashReport.watch(
            code: server.requestUnderWay.pointer(to: \.code)!,
            connection: server.requestUnderWay.pointer(to: \.connection)!)
    }

    func didStart(_ server: NameServerNode) {
        printLine("The Name Server boot success. serializeType=JSON, address \(server.address)")
        if let http = server.httpAddress {
            printLine("http://\(http)/ shows the cluster in a browser; /api lists health, metrics and tables")
        }
    }

    func didStop() { endProgram(atTheLatestIn: 3) }
}

extension ServeCommand {
    private func nodeFlags() throws -> NodeFlags {
        guard listen == nil || bind == nil else {
            throw ConfigurationFailure("--bind and --listen cannot be used together")
        }
        var flags = NodeFlags(software: softwareVersion, commit: knownCommit)
        flags.listen = try listen.map { try address($0, "--listen") }
        flags.bind = try bind.map { try hostName($0, "--bind") }
        // The nodes of `hearsay run` and of experiments are described by their file alone.
        flags.overrides = try settings.overrides(readsEnvironment: !exitWithParent)
        flags.http = try http.map { try address($0, "--http") }
        (flags.config, flags.node, flags.configFile) = (config, node, configFile)
        (flags.connections, flags.httpHosts, flags.allowAdmin) = (connections, httpHosts, allowAdmin)
        (flags.stockRemoval, flags.noProbes, flags.exitWithParent) = (stockRemoval, noProbes, exitWithParent)
        (flags.logLevel, flags.logFormat) = (logLevel, logFormat)
        (flags.timeScale, flags.brokerGroups) = (timeScale?.factor ?? 1, brokerGroups)
        (flags.namesrvAddr, flags.words) = (namesrvAddr, words)
        return flags
    }

    /// The detours that `hearsay run` makes.
    private func routes() throws -> [Address: Address] {
        var routes: [Address: Address] = [:]
        for detour in detours {
            let parts = detour.split(separator: "=", maxSplits: 1).map { Address($0) }
            guard parts.count == 2, let from = parts[0], let to = parts[1] else {
                throw failUsage("--detour '\(detour)' must be host:port=host:port")
            }
            routes[from] = to
        }
        return routes
    }
}

extension LogLevel: ExpressibleByArgument {}
extension LogFormat: ExpressibleByArgument {}
