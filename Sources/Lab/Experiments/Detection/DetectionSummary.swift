/// What came of all runs of one fault in one mode. Times are seconds.
package struct DetectionSummary: Hashable, Sendable, Codable {
    /// Where they ran.
    package var driver: DriverKind
    /// How the nodes ran.
    package var mode: Arm
    /// After how long a silence RocketMQ's rule removes a broker.
    package var timeout: Int
    /// How often brokers registered.
    package var heartbeat: Int
    /// What happened.
    package var fault: DetectionFault
    /// How often.
    package var runs: Int
    /// How long after its death a broker was still in a running node's routes; nil when nobody died.
    package var servedMedian: Double?
    /// Of 100 deaths, 95 were served no longer.
    package var servedP95: Double?
    /// The longest of all.
    package var servedWorst: Double?
    /// Runs in which a living broker was missing from a running node's routes.
    package var runsWithMissing: Int
    /// The longest that one broker was missing in one run.
    package var missingWorst: Double
    /// Over all brokers and runs.
    package var missingSum: Double
    /// Of this sum, what no silence of more than 35 s excuses.
    package var missingUnexcused: Double
    /// Messages given up in the two minutes after a death, of each run on average; nil when nobody sent.
    package var sendsFailed: Double?
    /// Those taken only at a second or later try.
    package var sendsRepeated: Double?

    /// One summary for each fault, mode and timeout, in this order.
    package static func of(_ records: [DetectionRecord]) -> [DetectionSummary] {
        var groups: [Group: [DetectionRecord]] = [:]
        for record in records { groups[Group(record), default: []].append(record) }
        return groups.sorted { $0.key.place.lexicographicallyPrecedes($1.key.place) }.map { DetectionSummary($0.value) }
    }

    private struct Group: Hashable {
        /// By what groups are told apart, and in which order they come.
        let place: [Int]

        init(_ record: DetectionRecord) {
            place = [
                DetectionFault.allCases.firstIndex(of: record.fault)!, Arm.allCases.firstIndex(of: record.mode)!,
                record.timeout, record.heartbeat, DriverKind.allCases.firstIndex(of: record.driver)!,
            ]
        }
    }

    /// At least one record, all of one group.
    private init(_ records: [DetectionRecord]) {
        let first = records[0]
        (driver, mode, fault, runs) = (first.driver, first.mode, first.fault, records.count)
        (timeout, heartbeat) = (first.timeout, first.heartbeat)
        let served = Distribution(records.flatMap(\.served))
        (servedMedian, servedP95, servedWorst) = (served.median, served.quantile(0.95), served.worst)
        runsWithMissing = records.count { !$0.missing.isEmpty }
        missingWorst = records.flatMap(\.missing).max() ?? 0
        missingSum = records.reduce(0) { $0 + $1.missing.reduce(0, +) }
        missingUnexcused = records.reduce(0) { $0 + $1.unexcused }
        let failed = records.compactMap(\.sendsFailed)
        let repeated = records.compactMap(\.sendsRepeated)
        guard !failed.isEmpty else { return }
        sendsFailed = Double(failed.reduce(0, +)) / Double(failed.count)
        sendsRepeated = Double(repeated.reduce(0, +)) / Double(failed.count)
    }
}
