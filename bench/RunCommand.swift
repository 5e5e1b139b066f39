import Arguments
import Load

/// `hearsay-bench run`: workloads on one server.
struct RunCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run",
        abstract: "Measure workloads on one server or a cluster: throughput, CPU time, latency and wrong answers.",
        discussion: """
            The load is an open loop: requests are sent on schedule whether or not responses arrive, and latency is \
            measured from the scheduled time. The rate is --rate, or half of the measured capacity. The table shows \
            the median, lowest and highest of the repetitions, but the latencies in the row median are those of all \
            requests. CPU US is the server's CPU time per response, and LOAD US is the load generator's. A rate that the \
            load generator may have limited is marked with *. In a cluster, a broker's request goes to every node and counts \
            when all have answered, lookups are spread over the nodes, and CPU US is that of the busiest node. The exit \
            status is 1 if a response was wrong or missing, or p99 is above --bound.

            If all servers are on loopback, the brokers of fleet and idle answer probes. Each result reports whether \
            its brokers did.
            """)

    /// What can be measured.
    enum Kind: String, CaseIterable, ExpressibleByArgument {
        case heartbeat, changed, light, version, hit, miss, list, mix, churn, fleet, visible, storm, idle
    }

    @Argument(help: "The workloads. Default: a quick set of all.") var workloads: [Kind] = []
    @OptionGroup(title: "Server") var target: ServerOptions
    @OptionGroup(title: "Brokers") var fleet: FleetOptions
    @OptionGroup(title: "Pace") var pace: PaceOptions
    @Option(help: "Number of connections for the workload `idle`; 0 means as many as possible. Default: 1000.")
    var idle: Int?
    @Option(help: "Adds a broker to the workload `fleet` that gets so many new topics each second, from 0.1 to 10000.")
    var newTopics: Double?
    @Option(help: "A custom workload file (example: workloads/busy-day.yaml); may be repeated.", completion: .file)
    var file: [String] = []
    @Option(help: "Write all results to this file as JSON.", completion: .file) var json: String?
    @Option(help: "Write each workload's latency distribution to this directory as .hgrm.", completion: .directory)
    var hgrm: String?

    func run() throws {
        try exiting {
            var steps = try steps
            if let newTopics {
                guard WorkloadSettings.newTopicRange.contains(newTopics) else {
                    throw LoadError(.usage, "--new-topics \(WorkloadSettings.newTopicRequirement)")
                }
                guard steps.contains(where: { $0.kind == .fleet }) else {
                    throw LoadError(.usage, "--new-topics needs the workload fleet")
                }
                for index in steps.indices { steps[index].settings.newTopics = newTopics }
            }
            for step in steps where Workload(rawValue: step.kind.rawValue) == nil {
                try target.requirePlain(for: "the workload \(step.kind)")
            }
            if idle != nil, !steps.contains(where: { $0.kind == .idle }) {
                throw LoadError(.usage, "--idle needs the workload idle")
            }
            _ = try pace.pace
            for path in [json, hgrm.map { $0 + "/.hgrm" }] { try TextFile.prepare(path) }
            let server = try target.open()
            defer { server.stop() }
            var report = Report(of: server)
            printLine("server \(server.label) at \(server.address); load average \(report.machine.loadAverage)")
            printText(report.conditions)
            if let start = server.startMilliseconds { printLine("start to first answer: \(tenths(start)) ms") }
            let session = try pace.session(server, target.programs)
            var table = MeasurementTable()
            for step in steps {
                Activity.begin(step.kind.rawValue)
                switch step.kind {
                case .storm:
                    report.figures += try StormRun(step.settings.fleet, target, repetitions: pace.repetitions).figures()
                case .visible:
                    report.figures += try Visibility(step.settings).figures(server, session.phases)
                case .idle:
                    report.figures += try idleFigures(session)
                default:
                    guard let workload = Workload(rawValue: step.kind.rawValue) else { continue }
                    let plan = workload.plan(step.settings, for: [server], pinning: session.pinning)
                    let measured = try session.measure(plan, try pace.pace)
                    report.measurements.append(measured.measurement)
                    if let hgrm {
                        try TextFile.write(
                            "\(hgrm)/\(step.kind.rawValue)-\(report.measurements.count).hgrm", measured.hgrm())
                    }
                    table.print(measured.measurement)
                }
                // After each, since the next one may end the server.
                if let json { try report.write(json) }
            }
            printFigures(report.figures.map(\.withoutGoal))
            if report.hasWrongAnswers || report.measurements.contains(where: { $0.wrong > 0 }) { throw ExitCode(1) }
            try pace.checkBound(report.measurements)
        }
    }

    private struct Step {
        let kind: Kind
        var settings: WorkloadSettings
    }

    private var steps: [Step] {
        get throws(LoadError) {
            guard workloads.isEmpty, file.isEmpty else {
                var steps: [Step] = []
                for path in file {
                    let written = try WorkloadFile.read(path, topics: fleet.topics)
                    guard let kind = Kind(rawValue: written.workload.rawValue) else {
                        preconditionFailure("\(written.workload) cannot be run")
                    }
                    steps.append(Step(kind: kind, settings: try fleet.settings(written.settings)))
                }
                for kind in workloads { steps.append(Step(kind: kind, settings: try settings(kind))) }
                return steps
            }
            var steps = [Step(kind: .heartbeat, settings: try fleet.settings(Fleet(topics: 100)))]
            for kind in Kind.allCases where target.isPlain || Workload(rawValue: kind.rawValue) != nil {
                steps.append(Step(kind: kind, settings: try settings(kind)))
            }
            return steps
        }
    }

    private func settings(_ kind: Kind) throws(LoadError) -> WorkloadSettings {
        switch kind {
        case .storm: try fleet.settings(Fleet(brokers: 100, topics: 1_000, spread: 10))
        case .idle: try fleet.settings(Fleet(brokers: 2, topics: 2, spread: 2))
        default: try fleet.settings(Workload(rawValue: kind.rawValue)?.usualFleet ?? Fleet())
        }
    }

    private func idleFigures(_ session: Session) throws -> [LimitFigure] {
        let idle = idle ?? 1_000
        var connections = IdleConnections(count: idle > 0 ? idle : IdleConnections.limit)
        connections.form = try settings(.idle).fleet
        // A node that has served other workloads would put the connections into memory that those have left free.
        let fresh = target.server.isEmpty ? try target.open() : nil
        defer { fresh?.stop() }
        return try connections.run(fresh ?? session.server).figures
    }
}
