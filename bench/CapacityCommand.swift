import Arguments
import Load

/// `hearsay-bench capacity`: how many registrations a second a NameServer handles.
struct CapacityCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "capacity",
        abstract: "Find how many registrations a second a NameServer or a cluster handles. Takes a few minutes.",
        discussion: """
            Registers 1,000 brokers (fewer if they have more than 1,000 topics), warms the server up, and searches for \
            the highest rate of unchanged registrations at which the p99 of 1,000 lookups per second stays within \
            --bound. The result is a rate that then passed one long run, or a range if the last rate that failed is \
            far above it. It is "at least" that rate if this host or the load generator was the limit: each node and the \
            generator need a core. It does not show how many brokers a server can serve, because these brokers answer no \
            probes; for that, use `run fleet --gossip protect --brokers N`. \
            The search overloads the server, so do not use a production server. \
            In a cluster, a registration goes to every node and counts when all have answered. Give --server, --gossip \
            or --nodes twice to compare two servers. The exit status is 1 if a response was wrong, the result is \
            inconclusive, or a server is too slow even for one heartbeat of each broker in 30 s.

              hearsay-bench capacity --nodes 3 --gossip protect
              hearsay-bench capacity --server '127.0.0.1:9876;127.0.0.1:9886;127.0.0.1:9896' --tls
              hearsay-bench capacity --server 127.0.0.1:9876 --server hearsay --pin 0,1
            """)

    @Option(
        help: """
            The server: host:port or host:port,pid if it is running, or hearsay or its path to start a node. Separate \
            the nodes of a cluster with ;. Give the option twice to compare two servers or clusters. \
            Default: a Hearsay node started here.
            """)
    var server: [String] = []
    @Option(help: "Process id of the running server on this host; repeat it for each node.") var pid: [Int32] = []
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup(title: "Brokers") var fleet: FleetOptions
    @OptionGroup(title: "Programs") var programs: Programs
    @Option(help: "The limit for the p99 of lookups, in milliseconds.") var bound = 10.0
    @Option(help: "Number of independent searches.") var runs = 5
    @Option(help: "Seconds per trial, up to 5. A search takes about five trials.") var seconds = 1.5
    @Option(help: "Seconds of the run that confirms the result, at least 20. It can miss pauses that are rarer.")
    var confirm = 20.0
    @Option(
        help:
            "Seconds of warm-up; longer while the server is getting faster, and at least 60 for a pid that is Java. 0 means none."
    )
    var warmUp = 10.0
    @Option(help: "Number of load threads, for a server that one thread cannot saturate.") var generators = 1
    @Option(parsing: .upToNextOption, help: "Result files for `compare`, one per server.", completion: .file)
    var json: [String] = []

    func run() throws {
        try exiting {
            let capacity = try capacity
            for file in json { try TextFile.prepare(file) }
            let servers = try cluster.open(targets, pids: pid, programs)
            defer { for server in servers { server.stop() } }
            var reports = servers.map { Report(of: $0) }
            let prefixes = servers.count == 2 ? ["A: ", "B: "] : [""]
            for (prefix, (server, report)) in zip(prefixes, zip(servers, reports)) {
                printText(
                    "\(prefix)server \(server.label) at \(server.address); load average \(MachineFacts.loadAverage)")
                printText(prefix + report.conditions)
            }
            let results = try capacity.measure(servers, progress: printText)
            for (prefix, result) in zip(prefixes, results) {
                printLine("")
                printText(prefix + result.sentence)
                for note in result.notes { printText("  " + note) }
            }
            if results.count == 2 { printText("\n" + CapacityResult.ratio(of: results[1], to: results[0])) }
            for (index, result) in results.enumerated() { reports[index].figures = [result.figure, result.rateFigure] }
            for (report, file) in zip(reports, json) { try report.write(file) }
            if !results.allSatisfy(\.isConclusive) || reports.contains(where: \.hasWrongAnswers) { throw ExitCode(1) }
        }
    }

    private var targets: [String] {
        server.isEmpty ? Array(repeating: "hearsay", count: cluster.describesTwo ? 2 : 1) : server
    }

    private var capacity: Capacity {
        get throws(LoadError) {
            func require(_ isValid: Bool, _ message: String) throws(LoadError) {
                if !isValid { throw LoadError(.usage, message) }
            }
            try require(
                server.count <= 2,
                "expected one or two servers, not \(server.count); give a cluster as --server 'A;B;C'")
            try require(json.isEmpty || json.count == targets.count, "--json takes one file per server")
            try require(fleet.changed == nil, "--changed does not apply: capacity sends unchanged registrations")
            try require(fleet.bystanders ?? 0 == 0, "--bystanders does not apply: use more --brokers")
            try require((0.001...60_000).contains(bound), "--bound \(bound): must be 0.001 to 60,000")
            try require((1...100).contains(runs), "--runs \(runs): must be 1 to 100")
            // With two servers, a longer search or confirmation would let the brokers of the idle server expire.
            try require((0.01...5).contains(seconds), "--seconds \(seconds): must be 0.01 to 5")
            try require(
                (20...(targets.count == 2 ? 50 : 3_600)).contains(confirm),
                "--confirm \(confirm): must be 20 to 3,600, and at most 50 with two servers")
            try require(
                warmUp == 0 || (0.01...600).contains(warmUp), "--warm-up \(warmUp): must be 0, or 0.01 to 600")
            try require((1...256).contains(generators), "--generators \(generators): must be 1 to 256")
            var defaults = Capacity.fleet(topics: fleet.topics ?? 1_000)
            // The check then reports an excessive number of topics, not the zero brokers that follow from it.
            defaults.brokers = max(1, defaults.brokers)
            var capacity = Capacity(try fleet.settings(defaults))
            capacity.bound = .milliseconds(bound)
            capacity.runs = runs
            capacity.length = .seconds(seconds)
            capacity.confirmationLength = .seconds(confirm)
            capacity.warmUp = .seconds(warmUp)
            capacity.generators = generators
            capacity.pinning = try programs.pinning
            return capacity
        }
    }
}
