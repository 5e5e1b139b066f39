import ClusterView
import TerminalText

/// The text of a run. With several checks, it has what passed, then each cause once, then the checks that fail, and one verdict.
package struct RunSummary {
    private let reports: [DoctorReport]

    package init(_ reports: [DoctorReport]) { self.reports = reports }

    package func lines(colour: Bool) -> [String] {
        if reports.count == 1 { return reports[0].lines(colour: colour) }
        let (palette, steps) = (Palette(isOn: colour), steps)
        var blocks = [steps.filter { $0.result != .failed }.flatMap { $0.lines(palette) }]
        for report in reports where report.queues?.isEmpty == false {
            blocks.append([plain("Queues of \(report.question.line):")] + report.queueTable.dropFirst())
        }
        blocks += [steps.filter { $0.result == .failed }.flatMap { $0.lines(palette) }, closingLines.map(plain)]
        return Array(blocks.filter { !$0.isEmpty }.joined(separator: [""]))
    }

    private var steps: [Step] {
        Step.Kind.allCases.flatMap { kind -> [Step] in
            [.list, .nameServer, .broker].contains(kind) ? sharedSteps(kind) : joinedSteps(kind)
        }
    }

    /// Producers and groups check different things at a broker. A step that only shows less than another one is left out.
    private func sharedSteps(_ kind: Step.Kind) -> [Step] {
        var seen: Set<Step> = []
        let steps = reports.flatMap(\.steps).filter { $0.kind == kind && seen.insert($0).inserted }
        let bySubject = Dictionary(grouping: steps, by: \.subject)
        return steps.filter { step in
            step.result == .failed
                || !bySubject[step.subject, default: []].contains {
                    $0.result == .failed || $0.text != step.text && $0.text.hasPrefix(step.text)
                }
        }
    }

    /// One step for all topics, or all groups, with the same result. A failure names them all.
    private func joinedSteps(_ kind: Step.Kind) -> [Step] {
        var order: [Step] = []
        var members: [Step: [(name: String, step: Step)]] = [:]
        for report in reports {
            let topic = report.question.topics.first ?? ""
            for step in report.steps where step.kind == kind {
                let pattern = Self.pattern(of: step, topic: topic)
                if members[pattern] == nil { order.append(pattern) }
                members[pattern, default: []].append((kind == .topic ? topic : "\(step.subject) on \(topic)", step))
            }
        }
        return order.map { pattern in
            let all = members[pattern, default: []]
            let names = Set(all.map(\.name)).sorted()
            let isAlike = all.allSatisfy { $0.step.text == all[0].step.text && $0.step.fix == all[0].step.fix }
            var step = isAlike ? all[0].step : pattern
            step.subject = enumeration(step.result == .failed ? names : shortened(names)) + pattern.subject
            return step
        }
    }

    /// The step with TOPIC in place of the topic. Its subject keeps only the NameServers that it is about, if it names any.
    private static func pattern(of step: Step, topic: String) -> Step {
        func general(_ text: String) -> String {
            text.split(separator: " ").map { $0 == topic ? "<TOPIC>" : $0 }.joined(separator: " ")
        }
        var pattern = step
        pattern.subject = step.kind == .topic ? String(step.subject.dropFirst(topic.count)) : ""
        (pattern.text, pattern.fix, pattern.suspect) = (general(step.text), step.fix.map(general), nil)
        return pattern
    }

    private var closingLines: [String] {
        var (critical, incomplete, warnings) = ([String](), [String](), [String]())
        for report in reports {
            if report.clientFails {
                critical.append(report.question.line)
            } else if !report.isComplete {
                incomplete.append(report.question.line)
            } else if !report.isOK {
                warnings.append(report.question.line)
            }
        }
        let verdict =
            if !critical.isEmpty {
                "critical, because clients fail in \(critical.count) of \(reports.count) checks"
            } else if !incomplete.isEmpty {
                "unknown, because routes or offsets could not be read in \(incomplete.count) of \(reports.count) checks"
            } else if !warnings.isEmpty {
                "a warning, because the failed steps do not stop clients"
            } else {
                DoctorReport.allClear(after: reports.flatMap(\.steps))
            }
        var lines = reports.contains { $0.question.group == nil } ? DoctorReport.coverage(of: reports) : []
        if reports.contains(where: { $0.question.group != nil }) { lines.append(DoctorReport.nothingRead) }
        for (title, checks) in [
            ("Checks with a warning", warnings), ("Incomplete checks", incomplete), ("Critical checks", critical),
        ]
        where !checks.isEmpty {
            lines.append("\(title): \(checks.joined(separator: ", "))")
        }
        return lines + ["Verdict: \(verdict)"]
    }
}
