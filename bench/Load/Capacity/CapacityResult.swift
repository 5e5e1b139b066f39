import Basics

/// What `Capacity` found for one server or cluster, and its wording.
public struct CapacityResult {
    /// One search.
    struct Run {
        /// The largest number of brokers that passed; 0 if the registered brokers alone were too many.
        var brokers = 0
        /// The trial with the smallest number that failed.
        var failed: CapacityTrial?
    }

    let server: String
    let fleet: Fleet
    let bound: Duration
    /// The names of the nodes of a cluster; empty for one server.
    var nodes: [String] = []
    var isStartedHere = false
    var wrongAnswers = WrongAnswers()
    var runs: [Run] = []
    /// Nil until the searches are over.
    var confirmation: Confirmation?
    var wasStillWarming = false
    /// How often the server closed a connection that was in use.
    var reconnections = 0
    var residentBytes: Int?

    /// The number of brokers in each search, but never more than the confirmed number, which is therefore the median.
    public var brokers: Spread { Spread(runs.map { Double(min($0.brokers, confirmed)) }) }

    /// Whether a long run confirmed at least the rate of the registered brokers.
    public var isFound: Bool { confirmed > 0 }

    /// The search with the median result; of an even number, the lower one in the middle.
    var medianRun: Run { runs.sorted { $0.brokers < $1.brokers }.dropFirst((runs.count - 1) / 2).first ?? Run() }

    /// The answer in one sentence.
    public var sentence: String {
        guard let step = confirmation?.passed?.step else {
            return "\(server) did not carry \(fleet.brokers.grouped) \(brokerCondition)\(slowestNode)."
        }
        return "\(server) handles \(isGeneratorLimited ? "at least " : "")\(Capacity.rate(of: confirmed).short) "
            + "\(rateCondition), confirmed in one run of \(Self.text(step.length / .seconds(1))) s\(slowestNode)."
    }

    /// What a reader must know to interpret the sentence.
    public var notes: [String] { confirmationNotes + clusterNotes + failureNotes + doubts }

    /// The rate of each search times the heartbeat period. Result files keep it for programs; people see `asRate`.
    public var figure: LimitFigure {
        let detail = ([sentence] + notes).joined(separator: " ")
        return LimitFigure("capacity: \(brokerCondition)", brokers, "brokers", detail: detail)
    }

    /// The confirmed rate, for the same file; 0 if there is none.
    package var rateFigure: LimitFigure {
        LimitFigure(
            "capacity: confirmed \(rateCondition)", Spread([Capacity.rate(of: confirmed)]), "/s",
            detail: isGeneratorLimited ? GeneratorLoad.warning : "")
    }

    /// Converts a stored `figure` to registrations a second, which is what was measured. Returns other figures as they are.
    static func asRate(_ stored: LimitFigure) -> LimitFigure {
        guard stored.name.hasPrefix("capacity: "), stored.unit == "brokers" else { return stored }
        var figure = stored
        figure.name = stored.name.replacing("brokers of", with: "searches for the rate of registrations of")
            .replacing(" at a \(Capacity.period) s heartbeat", with: "")
        figure.unit = "/s"
        figure.value = Spread(stored.value.values.map { $0 / Double(Capacity.period) })
        // Files of earlier releases have this clause in their sentence.
        figure.detail.replace(/; by extrapolation, that is [0-9,]+ brokers at a 30 s heartbeat/, with: "")
        return figure
    }

    /// The ratio of two servers' confirmed rates.
    public static func ratio(of second: CapacityResult, to first: CapacityResult) -> String {
        guard first.isFound, second.isFound else { return "There is no ratio, because a server has no result." }
        let ratio = "B's confirmed rate is \((Double(second.confirmed) / Double(first.confirmed)).short) times A's."
        if first.isGeneratorLimited || second.isGeneratorLimited {
            return ratio + " The load generator was a limit, so the true ratio may differ."
        }
        guard first.failedLongRuns.isEmpty, second.failedLongRuns.isEmpty else {
            return ratio + " A rate was lowered in large steps, so the true ratio may differ."
        }
        return ratio
    }

    private var confirmed: Int { confirmation?.passed?.step.brokers ?? 0 }
    private var failedLongRuns: [(step: Confirmation.Step, trial: CapacityTrial)] { confirmation?.failed ?? [] }

    /// Whether the failure that decided the result was the generator's.
    private var isGeneratorLimited: Bool {
        if let last = failedLongRuns.last { return last.trial.isGeneratorLimited }
        return 2 * runs.count { $0.failed?.isGeneratorLimited == true } > runs.count
    }

    /// The mean latency of each node in the run that passed, or else in the last that failed.
    private var nodeLatencies: [(node: String, milliseconds: Double)] {
        let trial = confirmation?.passed?.trial ?? failedLongRuns.last?.trial ?? medianRun.failed
        return zip(nodes, trial?.nodeMilliseconds ?? []).map { ($0, $1) }
    }

    private var slowestNode: String {
        nodeLatencies.max { $0.milliseconds < $1.milliseconds }.map { "; the slowest node was \($0.node)" } ?? ""
    }

    private var clusterNotes: [String] {
        guard !nodes.isEmpty else { return [] }
        let latencies = nodeLatencies.map { "\($0.node) \($0.milliseconds.short) ms" }.joined(separator: ", ")
        let sharing = "The nodes and the load generator shared this host. Nodes on separate hosts may handle more."
        return ["Each registration went to all nodes, and counts once. Mean latency: \(latencies)."]
            + (isStartedHere ? [sharing] : [])
    }

    private var confirmationNotes: [String] {
        guard let trial = confirmation?.passed?.trial else { return [] }
        var notes = ["In that run, lookup p99 was \(trial.lookupMilliseconds.short) ms."]
        if let serverTime = trial.serverMicroseconds, let generatorTime = trial.generatorMicroseconds {
            notes.append(
                "CPU time per registration, including the lookups: \(nodes.isEmpty ? "server" : "busiest node") "
                    + "\(serverTime.short) µs, "
                    + "load generator \(generatorTime.short) µs.")
        }
        if confirmed > fleet.brokers {
            let memory = residentBytes.map { " (\((Double($0) / 1_048_576).short) MiB resident)" } ?? ""
            notes.append(
                "\(fleet.brokers.grouped) brokers registered, more often than real ones. "
                    + "Memory\(memory), connections and the server's limit on brokers were tested only for these.")
        }
        return notes
    }

    private var failureNotes: [String] {
        guard failedLongRuns.isEmpty else {
            return failedLongRuns.map { step, trial in
                "\(Capacity.rate(of: step.brokers).short) registrations a second failed in a run of "
                    + "\(Self.text(step.length / .seconds(1))) s: \(trial.failure ?? "")."
            }
        }
        guard let failure = medianRun.failed?.failure else { return [] }
        return [isFound ? "In a short trial at a higher rate, \(failure)." : "With these brokers, \(failure)."]
    }

    private var doubts: [String] {
        var notes: [String] = []
        if wrongAnswers.count > 0 { notes.append("Responses in all runs: \(wrongAnswers.text).") }
        if isGeneratorLimited {
            notes.append(
                "The load generator was the limit: it lacked CPU time, needed more of it than the server, or sent late. "
                    + "The server may handle more. Use idle cores (--pin), more --generators, or another host.")
        } else if !isFound, wrongAnswers.count == 0 {
            notes.append(
                failedLongRuns.isEmpty
                    ? "Try fewer --brokers or a higher --bound."
                    : "Short trials passed, so the server or its host probably pauses from time to time.")
        }
        if reconnections > 0 {
            let times = reconnections == 1 ? "once" : "\(reconnections) times"
            notes.append("The benchmark reconnected \(times) after a connection closed. That can lower the result.")
        }
        if wasStillWarming { notes.append("The server was still getting faster. Use a longer --warm-up.") }
        return notes
    }

    private var latencyCondition: String { "with lookup p99 under \(Self.text(bound / .milliseconds(1))) ms" }

    private var rateCondition: String {
        "registrations a second (\(fleet.topics.grouped) unchanged topics each) \(latencyCondition)"
    }

    private var brokerCondition: String {
        "brokers of \(fleet.topics.grouped) topics at a \(Capacity.period) s heartbeat, \(latencyCondition)"
    }

    private static func text(_ number: Double) -> String {
        number == number.rounded() ? Int(number).grouped : number.short
    }
}
