import Arguments
import Load

/// `hearsay-bench pair`: two servers in alternation.
struct PairCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pair",
        abstract: "Measure two servers alternately on the same cores, and compare them pairwise.",
        discussion: """
            Give each server as host:port or host:port,pid if it is running, or as hearsay or its path to start a \
            node. Separate the nodes of a cluster with ;. Give --gossip or --nodes twice for a different value in A and \
            B. Each workload first warms each server up at full speed, for ten times --seconds but at most 10 s, and \
            longer while the server is getting faster. A pid that is Java gets at least a minute. If the rounds of a running \
            server get faster, all rounds are repeated, up to three times. Save the results with --json A.json B.json for \
            `compare` and `plot`. The exit status is 1 if a response was wrong or missing, or the last rounds still got faster.

            What gossip costs three nodes with 1,000 brokers:

              hearsay-bench pair hearsay hearsay --nodes 3 --gossip off --gossip protect \\
                --workload fleet --rate 2000 --seconds 10
            """)

    @Argument(help: "The two servers.") var servers: [String]
    @Option(help: "The workloads.") var workload: [Workload] = [.heartbeat, .hit]
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup(title: "Brokers") var fleet: FleetOptions
    @OptionGroup(title: "Programs") var programs: Programs
    @Option(help: "Requests per second. Default: a closed loop with --depth.") var rate: Double?
    @Option(help: "Requests in flight per connection.") var depth = 4
    @Option(help: "Pairs.") var rounds = 5
    @Option(help: "Seconds per run.") var seconds = 1.0
    @Option(parsing: .upToNextOption, help: "The two result files to write.", completion: .file) var json: [String] = []

    func run() throws {
        try exiting {
            guard servers.count == 2 else { throw LoadError(.usage, "expected two servers, not \(servers.count)") }
            guard json.isEmpty || json.count == 2 else { throw LoadError(.usage, "--json takes two files") }
            guard rounds > 0, seconds > 0, depth > 0 else {
                throw LoadError(.usage, "rounds, seconds and depth must be above 0")
            }
            if let rate, !Rate.isValid(rate) { throw LoadError(.usage, "--rate \(rate): \(Rate.requirement)") }
            for file in json { try TextFile.prepare(file) }
            let opened = try cluster.open(servers, programs)
            defer { for server in opened { server.stop() } }
            if let pinning = try programs.pinning { try pinning.pinLoad() }
            var reports = opened.map { Report(of: $0) }
            printText(
                "A: \(reports[0].server)   B: \(reports[1].server)   load average \(reports[0].machine.loadAverage)")
            printText("A: \(reports[0].conditions)   B: \(reports[1].conditions)")
            var alternation = Alternation(rounds: rounds, length: .seconds(seconds))
            alternation.warmUp = .seconds(min(10, 10 * seconds))
            for workload in workload {
                Activity.begin(workload.rawValue)
                let settings = try fleet.settings(
                    workload == .fleet ? workload.usualFleet : Fleet(spread: workload == .hit ? 2 : 1))
                let pacing = rate.map { Pacing.open(perSecond: $0) } ?? .closed(depth: depth)
                let plan = workload.plan(settings, for: opened, pinning: try programs.pinning).paced(pacing)
                let results = try alternation.run([Arm("A", opened[0], plan), Arm("B", opened[1], plan)])
                for index in 0..<2 { reports[index].measurements.append(results[index].measurement) }
                let comparison = Comparison(results[0].measurement, results[1].measurement, isPaired: true)
                for line in comparison.lines { printText(line) }
                // After each workload, because the next one may end a server.
                for (report, file) in zip(reports, json) { try report.write(file) }
            }
            if reports.flatMap(\.measurements).contains(where: { $0.wrong > 0 || $0.wasCold }) { throw ExitCode(1) }
        }
    }
}

extension Workload: ExpressibleByArgument {}
