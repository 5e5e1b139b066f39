extension Figure {
    /// A remark if the two results come from releases that define the figure differently; otherwise nil.
    func redefinition(between first: ExperimentResult, _ second: ExperimentResult) -> String? {
        guard let one = first.release, let other = second.release else { return nil }
        let isChanged = lastReleasesOfOldDefinitions(in: first.scenario).contains {
            $0.lexicographicallyPrecedes(one) != $0.lexicographicallyPrecedes(other)
        }
        let names = [one, other].map { $0.map(String.init).joined(separator: ".") }
        return isChanged ? "not comparable: its definition differs between \(names[0]) and \(names[1])" : nil
    }

    private func lastReleasesOfOldDefinitions(in scenario: Scenario) -> [[Int]] {
        switch self {
        case .deadServed: [[0, 1, 0]]
        case .timeToConverge: [[0, 8, 0]] + (scenario.tableItems.isEmpty ? [] : [[0, 9, 0]])
        default: []
        }
    }
}

extension ExperimentResult {
    /// The version in `hearsay 0.9.0, commit 8dc1396`.
    fileprivate var release: [Int]? {
        let words = environment.first?.split { $0 == " " || $0 == "," } ?? []
        let numbers = words.dropFirst().first?.split(separator: ".").compactMap { Int($0) }
        return words.first == "hearsay" && numbers?.count == 3 ? numbers : nil
    }
}
