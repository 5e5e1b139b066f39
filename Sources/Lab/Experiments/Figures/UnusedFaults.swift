extension ExperimentResult {
    /// Why the figures may not mean what they seem to, a sentence each.
    package var warnings: [String] {
        let stalled = overloadedArms.map(\.rawValue).joined(separator: ", ")
        let advice =
            scenario.realPrograms != nil
            ? "use a less busy host, or fewer brokers and clients"
            : "\(scenario.timeScale > 1 ? "lower timeScale" : "use a less busy host"), or use --driver simulated"
        let overload = "\(StallWatch.note) in \(stalled), so sends may have failed for that reason; \(advice)"
        return scenario.warnings + unusedFaults + (stalled.isEmpty ? [] : [overload])
    }

    var overloadedArms: [Arm] {
        arms.filter {
            $0.history.contains { if case .note(let text) = $0.kind { text.hasPrefix(StallWatch.note) } else { false } }
        }.map(\.arm)
    }

    /// A sentence for each fault that no client could feel: that they came through it well says nothing then.
    ///
    /// Of several runs it is said of the first, whose histories are kept.
    package var unusedFaults: [String] {
        let stories = arms.map { ClientStory.all(in: $0.history, of: scenario) }
        // Histories of format 1 need not say whom clients asked.
        guard stories.joined().contains(where: { !$0.asked.isEmpty }) else { return [] }
        var settled = Set(scenario.faults.filter { fault in stories.contains { isUsed(fault, $0) } }.map(\.number))
        return scenario.faults.filter { settled.insert($0.number).inserted }.map { fault in
            "fault \(fault.number) (\(fault.text)) affected no client"
                + (runs.first.map { " in run \($0.number)" } ?? "")
                + ": no client used that node, broker or link"
        }
    }

    private func isUsed(_ planned: PlannedFault, _ stories: [ClientStory]) -> Bool {
        let time = planned.start.inSeconds...max(planned.start, planned.end ?? scenario.duration).inSeconds
        return stories.enumerated().contains { client, story in
            let used = Set(
                [.client(client)] + story.nodes(during: time).map(Party.node)
                    + scenario.holders(for: client).map(Party.broker))
            switch planned.fault {
            case .cut(let links), .delay(let links, _, _), .loss(let links, _), .duplicate(let links, _),
                .bandwidth(let links, _), .reset(let links), .halfOpen(let links), .reject(let links):
                return links.contains { link in
                    let ends = [link.from, link.to].count(where: used.contains)
                    // What its node hears from any other may reach it.
                    return if case (.node, .node) = (link.from, link.to) { ends > 0 } else { ends == 2 }
                }
            case .kill(let parties, _), .stop(let parties), .powerLoss(let parties), .pause(let parties),
                .clockJump(let parties, _), .clockDrift(let parties, _):
                return !used.isDisjoint(with: parties)
            default: return true
            }
        }
    }
}
