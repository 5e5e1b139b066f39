import Basics
import NameServerCore

/// What `Capacity` found for one server, and its wording.
public struct CapacityResult {
    /// One search.
    struct Run {
        /// The largest number of brokers that passed; 0 if the registered brokers alone were too many.
        var brokers = 0
        /// The trial with that number.
        var passed: CapacityTrial?
        /// The trial with the smallest number that failed.
        var failed: CapacityTrial?
    }

    let server: String
    let fleet: Fleet
    let bound: Duration
    var runs: [Run] = []
    var wasStillWarming = false
    /// How often the server closed a connection that was in use.
    var reconnections = 0
    var residentBytes: Int?

    /// The number of brokers in each run.
    public var brokers: Spread { Spread(runs.map { Double($0.brokers) }) }

    /// Whether the server carried at least the registered brokers, in more than half of the runs.
    public var isFound: Bool { 2 * runs.count { $0.brokers > 0 } > runs.count }

    /// The answer in one sentence.
    public var sentence: String {
        guard isFound else {
            return "\(server) did not carry \(fleet.brokers.grouped) \(condition) "
                + "(\(runs.count { $0.brokers == 0 }) of \(runCount) failed)."
        }
        let range = runs.count > 1 ? "\(Int(brokers.lowest).grouped) to \(Int(brokers.highest).grouped) in " : ""
        let atLeast = 2 * generatorLimitedRuns > runs.count ? "at least " : ""
        return "\(server) carries \(atLeast)\(median.grouped) \(condition) (\(range)\(runCount))."
    }

    /// What a reader must know to interpret the sentence.
    public var notes: [String] {
        var notes: [String] = []
        if isFound, median > fleet.brokers { notes.append(extrapolation) }
        let accepted = NameServerLimits().brokers
        if server == "hearsay", median > accepted {
            notes.append("A node accepts \(accepted.grouped) brokers unless you raise the setting limits.brokers.")
        }
        // The median run is the one that the sentence reports.
        let typical = runs.sorted { $0.brokers < $1.brokers }.dropFirst((runs.count - 1) / 2).first
        if let failure = typical?.failed?.failure {
            notes.append(isFound ? "With more brokers, \(failure)." : "With these brokers, \(failure).")
        }
        if generatorLimitedRuns > 0 {
            notes.append(
                "The load generator was the limit in \(generatorLimitedRuns) of \(runCount): it lacked CPU time or sent "
                    + "late. The server may carry more. Use idle cores (--pin), more --generators, or another host.")
        } else if !isFound {
            notes.append("Try fewer --brokers or a higher --bound.")
        }
        if reconnections > 0 {
            let times = reconnections == 1 ? "once" : "\(reconnections) times"
            notes.append("The benchmark reconnected \(times) after a connection closed. That can lower the result.")
        }
        if wasStillWarming { notes.append("The server was still getting faster. Use a longer --warm-up.") }
        let serverTime = Spread(runs.compactMap { $0.passed?.serverMicroseconds })
        let generatorTime = Spread(runs.compactMap { $0.passed?.generatorMicroseconds })
        if !serverTime.values.isEmpty {
            notes.append(
                "CPU time per heartbeat, including the lookups: server \(serverTime.median.short) µs, "
                    + "load generator \(generatorTime.median.short) µs.")
        }
        return notes
    }

    /// The result for a file that `compare` reads.
    public var figure: LimitFigure {
        LimitFigure("capacity: \(condition)", brokers, "brokers", detail: notes.joined(separator: " "))
    }

    /// The ratio of two servers' medians, and the range of the ratios of the runs that were measured next to each other.
    public static func ratio(of second: CapacityResult, to first: CapacityResult) -> String {
        guard first.isFound, second.isFound else { return "There is no ratio, because a server has no result." }
        let pairs = Spread(Spread.ratios(second.brokers, to: first.brokers).values.filter { $0.isFinite && $0 > 0 })
        let range =
            pairs.values.count > 1
            ? " (\(pairs.lowest.short) to \(pairs.highest.short) in \(pairs.values.count) pairs of runs)" : ""
        let doubt =
            first.generatorLimitedRuns + second.generatorLimitedRuns > 0
            ? " The load generator limited some runs, so the true ratio may differ." : ""
        return
            "B carries \((Double(second.median) / Double(first.median)).short) times as many brokers as A\(range).\(doubt)"
    }

    private var median: Int { Int(brokers.median) }
    private var generatorLimitedRuns: Int { runs.count { $0.failed?.isGeneratorLimited == true } }
    private var runCount: String { runs.count == 1 ? "1 run" : "\(runs.count) runs" }

    private var condition: String {
        let milliseconds = bound / .milliseconds(1)
        let limit = milliseconds == milliseconds.rounded() ? Int(milliseconds).grouped : milliseconds.short
        return
            "brokers of \(fleet.topics.grouped) topics at a \(Capacity.period) s heartbeat, with lookup p99 under \(limit) ms"
    }

    private var extrapolation: String {
        let rate = Double(median) / Double(Capacity.period)
        let factor = Double(median) / Double(fleet.brokers)
        let memory = residentBytes.map { " (\((Double($0) / 1_048_576).short) MiB resident)" } ?? ""
        return
            "Extrapolated from \(rate.short) heartbeats per second: \(fleet.brokers.grouped) registered brokers sent "
            + "them \(factor.short) times as often. Memory\(memory), connections and the server's limit on brokers were "
            + "tested only for these \(fleet.brokers.grouped)."
    }
}
