/// What the points of a sweep need said beside their figures. Each point is a scenario of its own, with its own sides and warnings.
package struct SweepRemarks {
    /// The sides of the partitions, a sentence each.
    package let partitions: [String]
    package let warnings: [String]

    /// More sentences of one kind would bury the table.
    private static let limit = 6

    /// - Parameter name: what the report calls a point.
    package init(_ grid: [(point: [Scenario.Setting], scenario: Scenario)], name: ([Scenario.Setting]) -> String) {
        /// Each sentence once. It names the first point that has it, unless all points have it.
        func collect(_ sentences: (Scenario) -> [String]) -> [String] {
            let all = grid.map { sentences($0.scenario) }
            var seen: Set<String> = []
            let found = zip(grid, all).flatMap { place, own in
                own.filter { seen.insert($0).inserted }.map { sentence in
                    all.allSatisfy { $0.contains(sentence) } ? sentence : "\(name(place.point)): \(sentence)"
                }
            }
            return found.prefix(Self.limit) + (found.count > Self.limit ? ["and \(found.count - Self.limit) more"] : [])
        }
        var firsts: [[Scenario.Setting]: Scenario] = [:]
        var moved: [Int: [Int]] = [:]
        for (point, scenario) in grid {
            let otherAxes = point.filter { $0.key != ScenarioKey.nodes.rawValue }
            let first = firsts[otherAxes] ?? scenario
            firsts[otherAxes] = first
            for fault in scenario.faults(cuttingOtherwiseThan: first) {
                moved[fault, default: []].append(scenario.nodes.count)
            }
        }
        partitions = collect(\.partitions)
        warnings =
            collect(\.warnings)
            + moved.sorted { $0.key < $1.key }.map { fault, sizes in
                "fault \(fault) cuts other links of brokers and clients with \(Set(sizes).sorted().map(String.init).joined(separator: ", ")) "
                    + "nodes than with \(grid[0].scenario.nodes.count), so a difference may not come from the number of nodes"
            }
    }
}
