import Basics
import Glibc
import Remoting

/// An experiment's result as files of one directory:
///
/// - `results.json`: `format` (2), `experiment`, `held`, `driver`, `seed`, `startedAt`, `environment`, `verdicts` (a check's
///   number from 1 and text, arm, value, whether it held, and any `isLowerBound` and `unknown`), `arms` (each with its `figures`,
///   null where it has none, any `lowerBounds`, and how many `events` its history has), and the whole `scenario` with its file's text, `yaml`. Durations are seconds of scenario
///   time.
/// - `history-ARM.jsonl`: an arm's events in the order of time, one JSON object a line: `time`, `event`, and what the event
///   needs. Nodes, brokers, clients and faults stand by name; a fault's is its number, or `3/2` for the second time of one
///   that repeats.
/// - `runs.csv`, where there were several runs: a line for each run, arm and figure, with no value where it does not apply; the same
///   stands under `runs` in results.json.
/// - `scenario.yaml`, the file as it was written, `report.html`, `answer.svg`, and `timeline-ARM.svg`.
package enum ResultFiles {
    /// What a results.json may hold: a hundred times what the largest scenario gives.
    static let maximumResultBytes = 16 << 20
    /// What a history may hold: some five million events, about what fits into memory beside their report.
    static let maximumHistoryBytes = 512 << 20

    static let resultName = "results.json"
    static let reportName = "report.html"
    static let runsName = "runs.csv"
    static let chartName = "answer.svg"
    /// The copy of the scenario.
    package static let scenarioName = "scenario.yaml"
    static func historyName(_ arm: Arm) -> String { "history-\(arm.rawValue).jsonl" }
    static func timelineName(_ arm: Arm) -> String { "timeline-\(arm.rawValue).svg" }

    /// Writes all files, and makes the directory where it is missing. An earlier result moves to `earlier/N` there.
    ///
    /// - Throws: with the file's path and what the system said.
    package static func write(_ result: ExperimentResult, into directory: String) throws(ExperimentError) {
        _ = try publish(result, in: directory)
    }

    /// Like `write`, and returns where the earlier result is now.
    package static func publish(_ result: ExperimentResult, in directory: String) throws(ExperimentError) -> String? {
        let (names, timeline) = (PartyNames(result.scenario), TimelineSection(result))
        var files: [OutputFiles.File] = []
        for arm in result.arms {
            files.append((historyName(arm.arm), { lines(of: arm.history, names) }))
            files.append((timelineName(arm.arm), { Array(TimelineFile(timeline, arm: arm.arm).text.utf8) }))
        }
        if let chart = ExperimentAnswer(result).chartFile { files.append((chartName, { Array(chart.utf8) })) }
        if !result.runs.isEmpty { files.append((runsName, { Array(table(result.runs).utf8) })) }
        if let yaml = result.scenario.yaml { files.append((scenarioName, { Array(yaml.utf8) })) }
        files.append((reportName, { Array(HTMLReport.page(result, timeline).utf8) }))
        files.append((resultName, { ResultRecord(result).text }))
        return try OutputFiles.publish(files, in: directory, superseding: allNames)
    }

    /// Moves the directory's result aside, so that it cannot be taken for that of a run that fails.
    package static func moveAside(in directory: String) throws(ExperimentError) {
        _ = try OutputFiles.publish([], in: directory, superseding: allNames + [scenarioName])
    }

    private static var allNames: [String] {
        [resultName, reportName, runsName, chartName] + Arm.allCases.map(historyName) + Arm.allCases.map(timelineName)
    }

    /// Whether the directory has a result of more than one run.
    package static func hasSeveralRuns(in directory: String) -> Bool {
        let record = try? ResultRecord(contents(of: directory + "/" + resultName, atMost: maximumResultBytes))
        return record?.runs?.count ?? 0 > 1
    }

    private static func lines(of history: [HistoryEvent], _ names: PartyNames) -> [UInt8] {
        var lines = ByteWriter(capacity: 1 << 20)
        for event in history {
            HistoryLine(event, names).append(to: &lines)
            lines.append(UInt8(ascii: "\n"))
        }
        return lines.array()
    }

    private static func table(_ runs: [ExperimentRun]) -> String {
        var text = "run,seed,delay,arm,figure,value,isLowerBound\n"
        for run in runs {
            let (start, all) = ("\(run.number),\(run.seed),\(run.delay.inSeconds)", run.values)
            for arm in Arm.allCases {
                guard let values = all[arm] else { continue }
                for figure in Figure.allCases {
                    let cells = values[figure].map { "\($0.number),\($0.isLowerBound ? 1 : 0)" } ?? ","
                    text += "\(start),\(arm.rawValue),\(figure.rawValue),\(cells)\n"
                }
            }
        }
        return text
    }

    /// Reads what `write` wrote.
    ///
    /// - Parameter directory: the directory, or the path of the results.json in it.
    /// - Throws: with file and reason, and in a history the line, when something is missing, too large, or not as `write` writes it.
    package static func read(_ directory: String) throws(ExperimentError) -> ExperimentResult {
        var directory = directory
        if directory.hasSuffix("/" + resultName) { directory.removeLast(resultName.utf8.count + 1) }
        if directory == resultName { directory = "." }
        let path = directory + "/" + resultName
        let bytes = try contents(of: path, atMost: maximumResultBytes)
        var result: ExperimentResult
        let record: ResultRecord
        do {
            record = try ResultRecord(bytes)
            result = try record.result()
        } catch {
            throw ExperimentError("\(path): \(error)")
        }
        let names = PartyNames(result.scenario)
        for index in result.arms.indices {
            let path = directory + "/" + historyName(result.arms[index].arm)
            let (history, count) = (try history(at: path, names), record.arms[index].events)
            guard history.count == count else {
                throw ExperimentError(
                    "\(path):\(history.count + 1): \(history.count) events, but \(resultName) says \(count)")
            }
            result.arms[index].history = history
        }
        if record.format == 1 { result.renameOffToStock() }
        return result
    }

    private static func line(of offset: Int, in bytes: [UInt8]) -> Int {
        1 + bytes[..<offset].count { $0 == UInt8(ascii: "\n") }
    }

    private static func history(at path: String, _ names: PartyNames) throws(ExperimentError) -> [HistoryEvent] {
        let bytes = try contents(of: path, atMost: maximumHistoryBytes)
        var events: [HistoryEvent] = []
        var start = 0
        while start < bytes.count {
            let end = bytes[start...].firstIndex(of: UInt8(ascii: "\n")) ?? bytes.count
            do {
                events.append(try bytes[start..<end].decoded(HistoryLine.self).told(names))
            } catch {
                throw ExperimentError("\(path):\(events.count + 1): \(error)")
            }
            start = end + 1
        }
        return events
    }

    static func contents(of path: String, atMost limit: Int) throws(ExperimentError) -> [UInt8] {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw ExperimentError("cannot open \(path): \(String(cString: strerror(errno)))") }
        defer { close(descriptor) }
        var bytes: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 1 << 16)
        while true {
            let count = chunk.withUnsafeMutableBytes { Glibc.read(descriptor, $0.baseAddress, $0.count) }
            if count == 0 { break }
            if count < 0 {
                if errno == EINTR { continue }
                throw ExperimentError("cannot read \(path): \(String(cString: strerror(errno)))")
            }
            bytes.append(contentsOf: chunk[..<count])
            if bytes.count > limit { throw ExperimentError("\(path) is larger than \(limit) bytes") }
        }
        guard let offset = KVConfigFile.firstInvalidByte(in: bytes) else { return bytes }
        throw ExperimentError("\(path):\(line(of: offset, in: bytes)): invalid UTF-8")
    }
}
