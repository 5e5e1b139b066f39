// The drain marks and address views in which nodes differ.

import Basics
import NodeReport
import ProblemCatalogue
import TerminalText

/// The first ten, and how many more there are.
package func shortened(_ words: [String], unlisted: Int = 0) -> [String] {
    words.count <= 11 && unlisted == 0 ? words : words.prefix(10) + ["\(max(0, words.count - 10) + unlisted) more"]
}

extension ClusterComparison {
    /// Drain marks and views in which Hearsay's nodes differ.
    static func routing(_ readings: [NodeReading]) -> [ClusterDifference] {
        let nodes = readings.filter { $0.isUp && $0.status != nil }
        let drained = Set(nodes.flatMap { $0.status?.drained ?? [] }.map(\.name)).sorted()
        let views = Set(nodes.flatMap { $0.status?.views ?? [] }.map(\.name)).sorted()
        return drained.compactMap { name in
            let broker = commandArgument(name)
            return difference(
                .keyValue, "\(DrainMark.namespace)/\(name)", among: nodes,
                Statement(.drainDiffers, name, [.argument: broker])
            ) { $0.drain(of: name).map { $0.isForced ? "drained with --force" : "drained" } ?? "not drained" }
        }
            + views.compactMap { name in
                difference(
                    .configuration, "view \(name)", among: nodes, Statement(.viewDiffers, name)
                ) { $0.views?.first { $0.name == name }?.rules ?? "no such view" }
            }
    }

    private static func difference(
        _ kind: ClusterDifference.Kind, _ subject: String, among nodes: [NodeReading], _ statement: Statement,
        in value: (NodeStatus) -> String
    ) -> ClusterDifference? {
        let sides = sides(nodes) { $0.status.map(value) }
        guard sides.count > 1 else { return nil }
        let text = sides.map { "\(enumeration($0.members.map(\.name))): \($0.value)" }.joined(separator: "; ")
        var difference = ClusterDifference(
            kind, subject, here: sides[0].members.map(\.name), there: sides.dropFirst().flatMap(\.members).map(\.name),
            statement)
        difference.text = text
        return difference
    }
}
