import Basics

/// What one kind of traffic did in one repetition.
package struct Interval {
    /// Requests that were due, or sent, in this time.
    package var due = 0
    /// Answers that arrived in this time.
    package var answered = 0
    /// Answers with a wrong code, body or opaque, and requests whose connection the server closed.
    package var wrong = 0
    /// Requests due in this time that had no answer when the run ended; they count as slow as they have waited.
    package var unanswered = 0
    /// How late the generator itself sent at worst, in nanoseconds: it is part of the latencies, and no fault of the server.
    package var lateness: Int64 = 0
    /// How late the generator sent each request, in nanoseconds.
    var sendDelays = Histogram(significantBits: 5)
    /// Of the requests that were due in this time, in nanoseconds.
    package var latencies = Histogram()
}

/// What a whole run did.
package struct RunOutcome {
    /// One for each traffic of the plan, each with one interval for each repetition.
    package var intervals: [[Interval]]
    /// How long each repetition really was, in nanoseconds.
    package var lengths: [Int64]
    /// The server's readings at the repetitions' ends, one more than there are repetitions; nil when its pid is unknown.
    package var usages: [ServerUsage?]
    /// The generator's own CPU time in each repetition, in nanoseconds.
    var generatorTimes: [Int64] = []
    /// How long the generator waited for a core in all repetitions, in nanoseconds.
    var generatorWait: Int64 = 0
    /// How long the generator busy-waited for a request to become due, in nanoseconds.
    var generatorSpin: Int64 = 0
    /// The number of threads whose times are summed up here.
    var generators = 1
    /// For each node of a cluster, its responses and the sum of their latencies; empty for one server.
    var nodeResponses: [(count: Int, nanoseconds: Double)] = []
    /// Whether the server answered SYSTEM_BUSY, or closed a connection.
    var hasRefusals = false
    /// For each repetition, the CPU time of each node of a cluster in nanoseconds; empty for one server.
    var nodeTimes: [[Int64]] = []
    /// Whether the answers to the first traffic were level with its schedule at some time after the first quarter of the
    /// repetitions. That distinguishes a server that pauses from one that is too slow.
    var hasKeptUp = false
    /// This program's CPU quota in cores, if it was used up at some time of the run.
    var throttlingQuota: Double?
    /// The probes that the brokers answered during the repetitions.
    var probes = ProbeAnswers.notListening
    /// Connections that the server closed.
    package var closedConnections = 0
    /// The first few wrong answers and closed connections.
    package var complaints: [LoadError] = []
    /// Whether every lane that sends once was answered to its end.
    package var isComplete = true
    /// Whether so many requests waited that no further ones could be sent.
    package var isOverloaded = false

    /// The server's CPU time in a repetition, in nanoseconds; in a cluster, that of the busiest node.
    package func cpu(_ repetition: Int) -> Double? {
        if let busiest = nodeTimes.dropFirst(repetition).first?.max() { return Double(busiest) }
        guard let before = usages[repetition], let after = usages[repetition + 1] else { return nil }
        return Double(after.cpuNanoseconds - before.cpuNanoseconds)
    }

    /// Answers of all traffics in a repetition.
    package func answered(_ repetition: Int) -> Int { intervals.reduce(0) { $0 + $1[repetition].answered } }

    /// Of the first traffic, in a run of one repetition.
    var rightAnswersPerSecond: Double {
        Double(max(0, intervals[0][0].answered - intervals[0][0].wrong)) / (Double(lengths[0]) / 1e9)
    }

    /// Why responses were wrong or missing, each reason once; empty if all were right.
    var reasons: [String] {
        let isMissing = intervals.joined().contains { $0.unanswered > 0 }
        let seconds = Generator.drainLimit * Int64(lengths.count) / 1_000_000_000
        let missing = "requests had no response \(seconds) s after the end of the run"
        return (complaints.map(\.description) + (isMissing ? [missing] : [])).distinct
    }

    /// Adds what another generator did with its part of the first traffic, in the same time.
    mutating func add(_ other: RunOutcome) {
        for (repetition, part) in other.intervals[0].enumerated() {
            var sum = intervals[0][repetition]
            sum.due += part.due
            sum.answered += part.answered
            sum.wrong += part.wrong
            sum.unanswered += part.unanswered
            sum.lateness = max(sum.lateness, part.lateness)
            sum.latencies.add(part.latencies)
            sum.sendDelays.add(part.sendDelays)
            intervals[0][repetition] = sum
            generatorTimes[repetition] += other.generatorTimes[repetition]
        }
        generatorWait += other.generatorWait
        generatorSpin += other.generatorSpin
        generators += other.generators
        nodeResponses = zip(nodeResponses, other.nodeResponses).map {
            ($0.count + $1.count, $0.nanoseconds + $1.nanoseconds)
        }
        hasKeptUp = hasKeptUp && other.hasKeptUp
        hasRefusals = hasRefusals || other.hasRefusals
        closedConnections += other.closedConnections
        complaints += other.complaints
        isOverloaded = isOverloaded || other.isOverloaded
    }
}

extension Array where Element == String {
    /// The elements in their order, without repetitions.
    var distinct: [String] {
        var seen = Set<String>()
        return filter { seen.insert($0).inserted }
    }
}
