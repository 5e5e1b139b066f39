/// The figures of a result as every report divides them: what clients got is shown, and the others are folded away.
package struct FigureSelection {
    package let clients: [Figure]
    package let others: [Figure]
    /// Why the result lacks figures of clients, one sentence for each reason; none if there were no clients.
    package let gaps: [String]

    package init(_ result: ExperimentResult) {
        let reason = result.scenario.reasonNotMeasured
        let present = Figure.allCases.filter { result.baseline(of: $0) != nil && reason($0) == nil }
        clients = Figure.ofClients.filter(present.contains)
        others = present.filter { !Figure.ofClients.contains($0) }
        gaps = result.scenario.clients.isEmpty ? [] : Self.gaps(in: result.scenario, present: present)
    }

    static func gaps(in scenario: Scenario, present: [Figure]) -> [String] {
        let reason = scenario.reasonNotMeasured
        let absent = Figure.ofClients.filter { !present.contains($0) }
        var seen: Set<String?> = []
        return absent.map(reason).filter { seen.insert($0).inserted }.map { why in
            let titles = absent.filter { reason($0) == why }.map { $0.title.lowercased() }.joined(separator: ", ")
            return "Not measured: \(titles)." + (why.map { " That \($0)." } ?? "")
        }
    }
}

extension Figure {
    /// What clients got.
    static let ofClients: [Figure] = [.sendsFailed, .consumedTwice, .lateMessages, .longestWait]
}

extension Scenario {
    /// Those of `Figure.ofClients` that it can measure.
    package var clientFigures: [Figure] { Figure.ofClients.filter { reasonNotMeasured($0) == nil } }
}
