import Arguments
import Load

/// `hearsay-bench sweep`: one workload along an axis, as a curve.
struct SweepCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sweep",
        abstract: "Measure one workload over rates, topics, brokers or connections, and draw the curve.",
        discussion: """
            Writes WORKLOAD-AXIS.svg, .csv and .json after each point. Earlier files move to earlier/N. Without --values, rates range from 1 % of the \
            capacity to above it. The exit status is 1 if a response was wrong, or was missing below saturation.

              hearsay-bench sweep hit
              hearsay-bench sweep heartbeat --over topics --values 10,100,1000,10000
            """)

    @Argument(help: "The workload, unless --file is given.") var workload: Workload?
    @Option(help: "A custom workload file (see bench/workloads).", completion: .file) var file: String?
    @Option(help: "The parameter to vary.") var over = Curve.Axis.rate
    @Option(help: "Integers, separated by commas. Default: a typical range.") var values: String?
    @OptionGroup(title: "Server") var target: ServerOptions
    @OptionGroup(title: "Brokers") var fleet: FleetOptions
    @OptionGroup(title: "Pace") var pace: PaceOptions
    @Option(name: [.customShort("o"), .long], help: "The output directory.", completion: .directory) var output =
        "."

    /// Of the capacity.
    private static let shares = [0.01, 0.03, 0.1, 0.25, 0.5, 0.7, 0.9, 1.2]

    /// What one cold server is sent.
    private struct Step {
        /// On the axis; nil where that is the rate.
        var value: Int?
        var settings: WorkloadSettings
        var paces: [Session.Pace]
    }

    func run() throws {
        try exiting {
            let written = try file.map {
                try WorkloadFile.read($0, topics: over == .topics ? Fleet.topicLimit : fleet.topics)
            }
            guard let workload = workload ?? written?.workload, self.workload == nil || file == nil else {
                throw LoadError(.usage, "name a workload, or a --file")
            }
            let steps = try steps(of: workload, written?.settings ?? WorkloadSettings(fleet: workload.usualFleet))
            let stem = "\(workload.rawValue)-\(over.rawValue)"
            try TextFile.prepare("\(output)/\(stem).json")
            var curve = Curve(
                over == .rate ? workload.title(steps[0].settings) : "\(workload.rawValue), by \(over.rawValue)",
                over: over)
            var report = Report(of: nil)
            var table = MeasurementTable()
            var earlier: String?
            for step in steps {
                Activity.begin(workload.rawValue + (step.value.map { ", \($0) \(over.rawValue)" } ?? ""))
                let server = try target.open()
                defer { server.stop() }
                if report.measurements.isEmpty {
                    report = Report(of: server)
                    curve.server = report.server
                    printText(report.conditions)
                }
                let plan = workload.plan(step.settings, for: [server], pinning: try target.programs.pinning)
                try pace.session(server, target.programs).measure(plan, at: step.paces) {
                    measured throws(LoadError) in
                    var found = measured.measurement
                    if over == .connections { found.name += ", \(found.connections) connections" }
                    table.print(found)
                    report.measurements.append(found)
                    curve.points.append((step.value.map(Double.init) ?? found.pace, found))
                    let files = [
                        (stem + ".csv", curve.csv), (stem + ".svg", curve.svg), (stem + ".json", try report.json()),
                    ]
                    if curve.points.count == 1 {
                        earlier = try TextFile.publish(files, in: output)
                    } else {
                        for (name, text) in files { try TextFile.write("\(output)/\(name)", text) }
                    }
                }
            }
            if let earlier { printLine("the earlier result is now in \(earlier)") }
            printLine("\(output)/\(stem).svg")
            if report.hasWrongAnswers { throw ExitCode(1) }
            try pace.checkBound(report.measurements)
        }
    }

    private func steps(of workload: Workload, _ defaults: WorkloadSettings) throws -> [Step] {
        func varying(_ option: WritableKeyPath<FleetOptions, Int?>, usually: [Int]) throws -> [Step] {
            try (numbers() ?? usually).map { value in
                var options = fleet
                options[keyPath: option] = value
                return Step(value: value, settings: try options.settings(defaults), paces: [try pace.pace])
            }
        }
        switch over {
        case .rate:
            guard case .share = try pace.pace, pace.share == nil else {
                throw LoadError(.usage, "a sweep over rates takes them from --values")
            }
            let paces = try numbers()?.map { Session.Pace.rate(Double($0)) } ?? Self.shares.map { .share($0) }
            return [Step(settings: try fleet.settings(defaults), paces: paces)]
        case .topics: return try varying(\.topics, usually: [10, 100, 1_000, 10_000])
        case .brokers: return try varying(\.brokers, usually: [2, 10, 100, 1_000])
        case .connections:
            guard workload.isOfClients else {
                throw LoadError(
                    .usage, "\(workload.rawValue) uses one connection per broker: use --over brokers")
            }
            return try varying(\.clients, usually: [1, 8, 64, 512])
        }
    }

    /// In ascending order.
    private func numbers() throws(LoadError) -> [Int]? {
        guard let values else { return nil }
        let numbers = values.split { $0 == "," || $0.isWhitespace }.map { Int($0) ?? 0 }
        guard !numbers.isEmpty, numbers.allSatisfy((1...10_000_000).contains) else {
            throw LoadError(.usage, "--values '\(values)': expected integers from 1 to 10000000, separated by commas")
        }
        return Set(numbers).sorted()
    }
}

extension Curve.Axis: ExpressibleByArgument {}
