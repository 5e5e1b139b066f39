import Basics

/// What `Capacity` found for one server or cluster, and its wording.
package struct CapacityResult {
    /// One search.
    struct Run {
        /// The largest number of brokers that passed; 0 if the registered brokers alone were too many.
        var brokers = 0
        /// The trial with the smallest number that failed.
        var failed: CapacityTrial?
    }

    /// What kept the rate from being higher.
    private enum Limit: Equatable {
        case server, generator
        case host(SharedHost)
        case quota(cores: Double)
    }

    /// The result is a range if the last rate that failed is more than this multiple of the confirmed one.
    private static let precision = 1.25

    let server: String
    let fleet: Fleet
    let bound: Duration
    /// The names of the nodes of a cluster; empty for one server.
    var nodes: [String] = []
    /// Nil if the nodes and the generator had a core each.
    var sharedHost: SharedHost?
    var wrongAnswers = WrongAnswers()
    var runs: [Run] = []
    /// Nil until the searches are over.
    var confirmation: Confirmation?
    var wasStillWarming = false
    /// How often the server closed a connection that was in use.
    var reconnections = 0

    /// The number of brokers in each search, but never more than the confirmed number, which is therefore the median.
    package var brokers: Spread { Spread(runs.map { Double(min($0.brokers, confirmed)) }) }

    /// Whether a long run confirmed at least the rate of the registered brokers.
    package var isFound: Bool { confirmed > 0 }

    /// Whether the result is an answer.
    package var isConclusive: Bool { isFound && !isInconclusive }

    /// The search with the median result; of an even number, the lower one in the middle.
    var medianRun: Run { runs.sorted { $0.brokers < $1.brokers }.dropFirst((runs.count - 1) / 2).first ?? Run() }

    /// What is known about the server's rate. Only a failure that was the server's own is an upper bound.
    var bounds: Bounds {
        let low = Capacity.rate(of: confirmed)
        guard limit == .server else { return Bounds(low: isInconclusive ? 0 : low, high: .infinity) }
        let failed = Capacity.rate(of: failedLongRuns.last?.step.brokers ?? max(confirmed, fleet.brokers))
        return Bounds(low: low, high: failed > low * Self.precision ? failed : low)
    }

    /// The answer in one sentence.
    package var sentence: String {
        guard bounds.isKnown else {
            return "\(server) has an inconclusive result: \(unconfirmedSearches)\(slowestNode)."
        }
        guard let step = confirmation?.passed?.step else {
            return "\(server) did not carry \(fleet.brokers.grouped) \(brokerCondition)\(slowestNode)."
        }
        let verb = isInconclusive ? "has an inconclusive result: it handles" : "handles"
        return
            "\(server) \(verb) \(bounds.text) \(rateCondition), \(isRange ? "the lower rate " : "")confirmed in one run of "
            + "\(Self.text(step.length / .seconds(1))) s\(slowestNode)."
    }

    /// The cost of a registration, what limited the rate, and anything unusual.
    package var notes: [String] { [costNote, limitNote].compactMap { $0 } + doubts }

    /// The rate of each search times the heartbeat period. Result files keep it for programs; people see `asRate`.
    package var figure: LimitFigure {
        let detail = ([sentence] + notes).joined(separator: " ")
        var figure = LimitFigure("capacity: \(brokerCondition)", brokers, "brokers", detail: detail)
        figure.bounds = Bounds(low: bounds.low * Double(Capacity.period), high: bounds.high * Double(Capacity.period))
        return figure
    }

    /// The confirmed rate, for the same file; 0 if there is none.
    package var rateFigure: LimitFigure {
        var figure = LimitFigure(
            "capacity: confirmed \(rateCondition)", Spread([Capacity.rate(of: confirmed)]), "/s",
            detail: limit == .server ? "" : GeneratorLoad.warning)
        figure.bounds = bounds
        return figure
    }

    /// Converts a stored `figure` to registrations a second, which is what was measured. Returns other figures as they are.
    static func asRate(_ stored: LimitFigure) -> LimitFigure {
        guard stored.name.hasPrefix("capacity: "), stored.unit == "brokers" else { return stored }
        var figure = stored
        figure.name = stored.name.replacing("brokers of", with: "searches for the rate of registrations of")
            .replacing(" at a \(Capacity.period) s heartbeat", with: "")
        figure.unit = "/s"
        figure.bounds = stored.bounds?.divided(by: Bounds(low: Double(Capacity.period), high: Double(Capacity.period)))
        figure.value = Spread(stored.value.values.map { $0 / Double(Capacity.period) })
        // Files of earlier releases have this clause in their sentence.
        figure.detail.replace(/; by extrapolation, that is [0-9,]+ brokers at a 30 s heartbeat/, with: "")
        return figure
    }

    /// The ratio of two servers' rates.
    package static func ratio(of second: CapacityResult, to first: CapacityResult) -> String {
        guard [first, second].allSatisfy({ $0.bounds.low > 0 }) else {
            return "There is no ratio, because a server has no result."
        }
        let ratio = second.bounds.divided(by: first.bounds)
        guard ratio.isKnown else { return "There is no ratio, because neither server reached its own limit." }
        return "B's rate is \(ratio.text) times A's."
    }

    private var confirmed: Int { confirmation?.passed?.step.brokers ?? 0 }
    private var failedLongRuns: [(step: Confirmation.Step, trial: CapacityTrial)] { confirmation?.failed ?? [] }
    private var isRange: Bool { bounds.high.isFinite && bounds.high > bounds.low }

    /// The cause of the failures that decided the result: the last long run, or else most of the searches.
    private var limit: Limit {
        let failures = failedLongRuns.last.map { [$0.trial] } ?? runs.compactMap(\.failed)
        let quotas = failures.compactMap(\.throttlingQuota)
        if 2 * quotas.count > failures.count { return .quota(cores: quotas[0]) }
        if let sharedHost, 2 * failures.count(where: sharedHost.explains) > failures.count { return .host(sharedHost) }
        return 2 * failures.count(where: \.isGeneratorLimited) > failures.count ? .generator : .server
    }

    /// Whether no long run confirmed even half of what the searches found, and that is not a measured limit of the server.
    private var isInconclusive: Bool {
        guard isFound else { return limit != .server }
        return 2 * confirmed < medianRun.brokers && (limit != .server || confirmed == fleet.brokers)
    }

    private var unconfirmedSearches: String {
        guard medianRun.brokers > 0 else { return "most searches found no rate" }
        return "no long run confirmed even half of the \(Capacity.rate(of: medianRun.brokers).short) registrations a "
            + "second that the searches found"
    }

    /// The mean latency of each node in the run that passed, or else in the last that failed.
    private var nodeLatencies: [(node: String, milliseconds: Double)] {
        let trial = confirmation?.passed?.trial ?? failedLongRuns.last?.trial ?? medianRun.failed
        return zip(nodes, trial?.nodeMilliseconds ?? []).map { ($0, $1) }
    }

    private var slowestNode: String {
        nodeLatencies.max { $0.milliseconds < $1.milliseconds }.map { "; the slowest node was \($0.node)" } ?? ""
    }

    private var costNote: String? {
        guard bounds.isKnown, let trial = confirmation?.passed?.trial, let serverTime = trial.serverMicroseconds,
            let generatorTime = trial.generatorMicroseconds
        else { return nil }
        return
            "CPU time per registration, with lookups and without probes: \(nodes.isEmpty ? "server" : "busiest node") "
            + "\(serverTime.short) µs, load generator \(generatorTime.short) µs."
    }

    private var limitNote: String? {
        let idleHost = "Repeat the run on an idle host."
        switch limit {
        case .host(let host):
            let advice =
                "Every node handles every registration, so measure one node with a core of its own (--pin 0,1)."
            return "This host is the limit: \(host.text). " + (isInconclusive ? idleHost : advice)
        case .quota(let cores):
            return "The benchmark and any node that it started were throttled by \(CPUQuota.text(cores)). "
                + "Raise the CPU limit of the container or cgroup."
        case .generator:
            return "The load generator was the limit: it lacked CPU time, or sent late. "
                + (isInconclusive ? idleHost : "Use idle cores (--pin), more --generators, or another host.")
        case .server:
            return serverFailure
        }
    }

    private var serverFailure: String? {
        guard let (step, trial) = failedLongRuns.last else {
            guard let failure = medianRun.failed?.failure else { return nil }
            if isFound { return "In a short trial at a higher rate, \(failure)." }
            let advice = wrongAnswers.count == 0 ? " Try fewer --brokers or a higher --bound." : ""
            return "With these brokers, \(failure).\(advice)"
        }
        let cause = " Short trials passed, so the server or its host probably pauses from time to time."
        return "\(Capacity.rate(of: step.brokers).short) registrations a second failed in a run of "
            + "\(Self.text(step.length / .seconds(1))) s: \(trial.failure ?? "")."
            + (isConclusive || trial.hasWrongAnswers ? "" : cause)
    }

    private var doubts: [String] {
        var notes: [String] = []
        if wrongAnswers.count > 0 { notes.append("Responses in all runs: \(wrongAnswers.text).") }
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
