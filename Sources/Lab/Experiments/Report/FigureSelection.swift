/// The figures of a result as every report divides them: what clients got is shown, and the others are folded away.
package struct FigureSelection {
    private static let ofClients: [Figure] = [.sendsFailed, .consumedTwice, .lateMessages, .longestWait]

    package let clients: [Figure]
    package let others: [Figure]
    /// Why the result lacks figures of clients, one sentence for each reason.
    package let gaps: [String]

    package init(_ result: ExperimentResult) {
        let reason = result.scenario.reasonNotMeasured
        let present = Figure.allCases.filter { result.baseline(of: $0) != nil && reason($0) == nil }
        clients = Self.ofClients.filter(present.contains)
        others = present.filter { !Self.ofClients.contains($0) }
        let absent = Self.ofClients.filter { !present.contains($0) }
        var seen: Set<String?> = []
        gaps = absent.map(reason).filter { seen.insert($0).inserted }.map { why in
            let titles = absent.filter { reason($0) == why }.map { $0.title.lowercased() }.joined(separator: ", ")
            return "Not measured: \(titles)." + (why.map { " That \($0)." } ?? "")
        }
    }
}
