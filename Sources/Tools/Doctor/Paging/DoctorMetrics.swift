import Basics

/// The file of `--metrics`, in Prometheus's text format.
///
/// Runs differ in length, so an alert cannot count them by time. Each file therefore continues the counts of the one before.
/// Every series has the topic and the group, so that node_exporter can merge the files of several commands.
package struct DoctorMetrics {
    /// Of the previous file. A check takes about 4 KB.
    package static let byteLimit = 64 << 20

    private static let step = "hearsay_doctor_step"
    private static let failures = "hearsay_doctor_consecutive_failures"
    private static let time = "hearsay_doctor_last_run_timestamp_seconds"
    private static let verdict = "hearsay_doctor_client_failures"
    private static let unanswered = "hearsay_doctor_unanswered"
    private static let lag = "hearsay_doctor_lag_messages"
    private static let age = "hearsay_doctor_oldest_message_age_seconds"
    private static let families = [
        (verdict, "The number of runs in a row in which the producer could not send, or the group did not consume."),
        (lag, "The messages that the group has not consumed, on the masters that answered."),
        (age, "How long the oldest of them has waited."),
        (unanswered, "1 for a step that was not checked because a request was refused, ignored or not sent."),
        (step, "1 for the result of the step in the last run, and 0 for the other results."),
        (failures, "The number of runs in a row in which the step has failed."),
        (time, "When the last check ended, in seconds since 1970."),
    ]
    /// Begins the line of a mark. It is a comment, because a series about a broker would clash with another command's file.
    private static let diskPrefix = "# Full disk: "
    /// Begins a line with the number of runs and the address.
    private static let unreadyPrefix = "# Runs not ready: "
    /// The worst is first.
    private static let results: [(outcome: Step.Outcome, label: String)] = [
        (.failed, "failed"), (.notChecked, "notChecked"), (.ok, "passed"),
    ]

    /// Both are by series: the name with its labels.
    private var previous: [String: UInt32] = [:], values: [String: Int64] = [:]
    /// Those of the previous run, until a report is added.
    package private(set) var fullDisks: FullDisks, unready: UnreadyServers

    /// Whether a file is empty, or has only what some release of `doctor` writes.
    package static func mayReplace(_ file: [UInt8]) -> Bool {
        let family = "hearsay_doctor_"
        let starts = [family, "# HELP \(family)", "# TYPE \(family)", diskPrefix, unreadyPrefix]
        return (file.isEmpty || file.starts(with: starts[1].utf8))
            && file.split(separator: 0x0A).allSatisfy { line in starts.contains { line.starts(with: $0.utf8) } }
    }

    /// - Parameter file: that of the last run. Lines that cannot be read are ignored.
    package init(after file: [UInt8]) {
        let lines = file.split(separator: 0x0A)
        let marks = lines.filter { $0.starts(with: Self.diskPrefix.utf8) }.map { $0.dropFirst(Self.diskPrefix.count) }
        fullDisks = FullDisks(marks: Set(marks.map { String(decoding: $0, as: UTF8.self) }))
        var runs: [String: Int] = [:]
        for line in lines where line.starts(with: Self.unreadyPrefix.utf8) {
            let words = String(decoding: line.dropFirst(Self.unreadyPrefix.count), as: UTF8.self).split(separator: " ")
            if words.count == 2, let count = UInt32(words[0]) { runs[String(words[1])] = Int(count) }
        }
        unready = UnreadyServers(runs: runs)
        for line in lines where line.starts(with: Self.failures.utf8) || line.starts(with: Self.verdict.utf8) {
            guard let space = line.lastIndex(of: 0x20) else { continue }
            let count = UInt32(String(decoding: line[(space + 1)...], as: UTF8.self))
            previous[String(decoding: line[..<space], as: UTF8.self)] = count
        }
    }

    package mutating func add(_ report: DoctorReport, at time: WallTime) {
        (fullDisks, unready) = (report.path.fullDisks, report.path.unready)
        for part in report.byTopic {
            let (topic, group) = (part.question.topics.first ?? "", part.question.group ?? "")
            let check = "topic=\(Self.quoted(topic)),group=\(Self.quoted(group))"
            values["\(Self.time){\(check)}"] = time.milliseconds / 1_000
            values["\(Self.lag){\(check)}"] = part.group?.lag
            values["\(Self.age){\(check)}"] = part.group?.oldestAge
            // Alerts name this label, because a target's label `group` replaces the consumer group.
            let line = "\(check),check=\(Self.quoted(group.isEmpty ? topic : "\(topic) \(group)"))"
            count("\(Self.verdict){\(line)}", fails: part.clientFails, atLeast: part.unreadyRuns ?? 0)
            for step in part.steps where step.isUnanswered && !step.isSlave {
                values["\(Self.unanswered){\(line),step=\"\(step.kind.rawValue)\"}"] = 1
            }
            for (name, outcome) in Self.outcomes(in: part) {
                let labels = "\(check),step=\"\(name)\""
                for result in Self.results {
                    values["\(Self.step){\(labels),result=\"\(result.label)\"}"] = result.outcome == outcome ? 1 : 0
                }
                count("\(Self.failures){\(labels)}", fails: outcome == .failed)
            }
        }
    }

    /// - Parameter least: the runs in which clients have failed, as has only now become clear.
    private mutating func count(_ series: String, fails: Bool, atLeast least: Int = 0) {
        values[series] = fails ? max(Int64(previous[series] ?? 0) + 1, Int64(least)) : 0
    }

    package var text: String {
        let families = Self.families.map { name, help in
            "# HELP \(name) \(help)\n# TYPE \(name) gauge\n"
                + values.filter { $0.key.hasPrefix(name) }.map { "\($0) \($1)\n" }.sorted().joined()
        }
        let servers = unready.runs.map { "\(Self.unreadyPrefix)\($1) \(plain($0))\n" }.sorted()
        return (families + servers + fullDisks.marks.sorted().map { "\(Self.diskPrefix)\($0)\n" }).joined()
    }

    /// The worst outcome of each kind of step. A step that the run has not reached is not checked.
    private static func outcomes(in report: DoctorReport) -> [String: Step.Outcome] {
        var kinds: [Step.Kind] = [.nameServer, .broker]
        if report.question.group != nil { kinds = Step.Kind.allCases }
        var steps = Dictionary(grouping: report.steps) { $0.isSlave ? "slave" : $0.kind.rawValue }
        for kind in kinds where steps[kind.rawValue] == nil { steps[kind.rawValue] = [] }
        return steps.mapValues { results.map(\.outcome).first(where: $0.map(\.result).contains) ?? .notChecked }
    }

    private static func quoted(_ text: String) -> String {
        let escapes: [Unicode.Scalar: String] = ["\\": #"\\"#, "\"": #"\""#, "\n": #"\n"#]
        return "\"" + text.unicodeScalars.map { escapes[$0] ?? String($0) }.joined() + "\""
    }
}
