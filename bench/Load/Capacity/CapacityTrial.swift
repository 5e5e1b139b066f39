import Basics

/// The verdict on one trial: heartbeats at a fixed rate, with lookups beside them.
struct CapacityTrial {
    /// Why the trial failed; nil if it passed.
    var failure: String?
    /// Whether the trial failed while the generator could not keep its schedule. The failure then proves nothing about the server.
    var isGeneratorLimited = false
    /// Whether a response was wrong.
    var hasWrongAnswers = false
    /// See `RunOutcome.throttlingQuota`. It is nil if a response was wrong, which no quota explains.
    var throttlingQuota: Double?
    /// The cores that the generator and the nodes with a known pid used, on average.
    var busyCores = 0.0
    /// The p99 of the lookups.
    var lookupMilliseconds = 0.0
    /// The server's CPU time per heartbeat, in microseconds, including the lookups; nil if its pid is unknown.
    var serverMicroseconds: Double?
    /// The same for the generator.
    var generatorMicroseconds: Double?
    /// The mean latency of the responses of each node of a cluster; empty for one server.
    var nodeMilliseconds: [Double] = []

    /// A late generator also reads late, but that does not explain a p99 of this many times its send delay and the bound.
    private static let unexplainedFactor: Int64 = 4
}

extension CapacityTrial {
    /// Judges a run of one repetition, whose first traffic is the heartbeats and whose second is the lookups.
    init(_ outcome: RunOutcome, bound: Duration) {
        let (heartbeats, lookups) = (outcome.intervals[0][0], outcome.intervals[1][0])
        let p99 = lookups.latencies.quantile(0.99)
        lookupMilliseconds = Double(p99) / 1e6
        nodeMilliseconds = outcome.nodeResponses.map {
            $0.count > 0 ? $0.nanoseconds / 1e6 / Double($0.count) : .infinity
        }
        let wrong = heartbeats.wrong + lookups.wrong
        let unanswered = heartbeats.unanswered + lookups.unanswered
        let delay = max(heartbeats.sendDelays.quantile(0.99), lookups.sendDelays.quantile(0.99))
        hasWrongAnswers = wrong > 0
        throttlingQuota = hasWrongAnswers ? nil : outcome.throttlingQuota
        var isServersFault = wrong > 0
        if wrong > 0 {
            failure = "\(wrong.grouped) responses were wrong: \(outcome.complaints.first?.description ?? "unknown")"
        } else if Measurement.fallsShort(due: heartbeats.due, answered: heartbeats.answered, inFlight: 2) {
            // The tolerance covers the heartbeats that are in flight when the trial ends.
            failure =
                "only \(heartbeats.answered.grouped) of \(heartbeats.due.grouped) heartbeats were answered in time"
        } else if unanswered > 0 {
            failure = "\(unanswered.grouped) requests received no response"
        } else if p99 > bound.wholeNanoseconds {
            failure = "lookup p99 was \(lookupMilliseconds.short) ms"
            isServersFault = p99 > Self.unexplainedFactor * max(delay, bound.wholeNanoseconds)
        }
        let generatorTime = Double(outcome.generatorTimes[0])
        let serverTime = outcome.nodeTimes.first.map { Double($0.reduce(0, +)) } ?? outcome.cpu(0) ?? 0
        busyCores = (generatorTime + serverTime) / Double(outcome.lengths[0])
        let isBusy = outcome.generatorLoad.isLimit
        isGeneratorLimited = failure != nil && !isServersFault && (isBusy || delay > bound.wholeNanoseconds / 2)
        guard heartbeats.answered > 0 else { return }
        serverMicroseconds = outcome.cpu(0).map { $0 / 1_000 / Double(heartbeats.answered) }
        generatorMicroseconds = generatorTime / 1_000 / Double(heartbeats.answered)
    }
}
