import ClusterView
import TerminalText

/// What a survey knows before it simulates: the topics that one death stops, and which of them may be spread.
package struct RouteFindings: Encodable {
    /// In the directory of the results. It has `topicsToSpread`, one on each line.
    package static let listName = "topics-to-spread.txt"

    let summary: String
    let singlePoints: [SinglePoint]
    let sharedMachines: [SharedMachine]
    package let topicsToSpread: [String]
    /// What to read before the command. Nil if there is nothing to spread.
    let condition: String?
    /// The dry run for one topic, because each needs its own decision.
    let command: String?
    /// Where spreading is no remedy, a sentence each.
    let limits: [String]
    let assumptions: [String]

    /// - Parameter options: those with which a command reaches the cluster.
    package init(_ cluster: SurveyedCluster, options: [String], folder: String) {
        let placement = cluster.placement
        let (masters, slaves) = (placement.groups.count, placement.groups.reduce(0) { $0 + $1.replicas.count - 1 })
        summary =
            "\(cluster.scenario.name): \(counted(placement.nodes.count, "node")), \(counted(masters, "master")), "
            + "\(counted(slaves, "slave")), \(counted(placement.topics.count, "topic")), "
            + "\(counted(max(1, placement.sites.count), "site"))."
        (singlePoints, assumptions) = (placement.singlePoints, cluster.assumptions)
        sharedMachines = placement.sharedMachines
        let curable = Set(singlePoints.filter(\.hasSurvivor).flatMap(\.topics))
        let fixed = placement.topics.filter { !$0.maySpread && curable.contains($0.name) }.map(\.name)
        topicsToSpread = curable.subtracting(fixed).sorted()
        command = topicsToSpread.first.map {
            "\(ShellCommand("hearsay admin topic create", [$0], options: SpreadAdvice.options + options))"
        }
        let types = placement.hidesFIFO ? "Apache's routes do not show a topic's type, so it may be FIFO. " : ""
        let list = topicsToSpread.count > 1 ? "The candidates are in \(folder)/\(Self.listName). " : ""
        condition =
            topicsToSpread.isEmpty
            ? nil : "Spread a topic \(SpreadAdvice.condition). \(types)\(list)This checks one, and changes nothing:"
        let remedy =
            "Do not spread topics that have one write queue, or are ordered, FIFO, static or invalid: \(listed(fixed)). "
            + "Give each of their masters \(SpreadAdvice.alternative)."
        limits =
            singlePoints.filter { !$0.hasSurvivor }.map {
                "No master survives \($0.kind.rawValue) \($0.name); only a new broker elsewhere can help."
            } + (fixed.isEmpty ? [] : [remedy])
    }

    var answer: String {
        let count = Set(singlePoints.flatMap(\.topics)).count
        return (count == 0 ? "No topic" : counted(count, "topic"))
            + " \(count > 1 ? "stop" : "stops") taking sends when one master, machine or site dies."
    }

    /// One sentence for all of `sharedMachines`; nil if there is none.
    var machineWarning: String? {
        guard !sharedMachines.isEmpty else { return nil }
        let places = sharedMachines.map { "\($0.name) (\($0.groups.joined(separator: ", ")))" }
        return
            "One machine has all replicas of a group, so its death makes their messages unreadable: \(listed(places))."
    }

    /// For the terminal.
    var lines: [String] {
        var lines = [summary, "", "What routes show"] + paragraph(answer)
        lines += singlePoints.flatMap { paragraph("  \($0.kind.rawValue) \($0.name): \(listed($0.topics))") }
        lines += machineWarning.map(paragraph) ?? []
        if let condition, let command { lines += paragraph(condition) + ["    " + command] }
        lines += limits.flatMap(paragraph)
        if !assumptions.isEmpty { lines += ["", "Assumptions"] + assumptions.flatMap(paragraph) }
        return lines
    }
}

/// A text below a heading in the terminal.
func paragraph(_ text: String) -> [String] {
    wrapped("  " + text, to: 120, indent: 4 + text.prefix { $0 == " " }.count)
}
