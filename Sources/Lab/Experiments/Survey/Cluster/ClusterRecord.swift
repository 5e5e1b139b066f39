import FoundationEssentials
import Glibc

/// All that a survey read of a running cluster. It is saved beside the model, which has only a part of the topics and does not
/// say which of them may be spread, so that a survey of the unchanged model gives the same report.
package struct ClusterRecord: Codable {
    package static let fileName = "surveyed-cluster.json"
    /// About a million topics.
    private static let sizeLimit = 128 << 20

    let name: String, placement: Placement
    /// See `RunningCluster.gossip`.
    let gossip: Arm?
    let omissions: [String], notes: [String]
    /// The options with which a command reaches the cluster.
    package let options: [String]

    init(_ cluster: RunningCluster, options: [String]) {
        (name, placement, gossip) = (cluster.name, cluster.placement, cluster.gossip)
        (omissions, notes, self.options) = (cluster.omissions, cluster.notes, options)
    }

    /// Nil unless the file is a model that a survey has saved, and nobody has edited.
    init?(ofModel bytes: [UInt8], at path: String) throws(ExperimentError) {
        guard path.split(separator: "/").last == ResultFiles.scenarioName[...] else { return nil }
        let own = String(path.dropLast(ResultFiles.scenarioName.count)) + Self.fileName
        guard access(own, F_OK) == 0 else { return nil }
        let saved = try ResultFiles.contents(of: own, atMost: Self.sizeLimit)
        guard let record = try? saved.decoded(Self.self), record.placement.isValid else {
            throw ExperimentError("\(own) is damaged; survey the cluster again, or a copy of \(path) with another name")
        }
        guard ScenarioDraft(record).yaml.utf8.elementsEqual(bytes) else { return nil }
        self = record
    }

    /// The content of the file.
    package var text: String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        guard let data = try? encoder.encode(self) else { preconditionFailure("texts and integers always encode") }
        return String(decoding: data, as: UTF8.self) + "\n"
    }
}

extension Placement {
    fileprivate var isValid: Bool {
        !topics.isEmpty && groups.allSatisfy { !$0.replicas.isEmpty }
            && topics.allSatisfy { topic in
                !topic.groups.isEmpty && topic.groups.allSatisfy(groups.indices.contains)
                    && (0...Int(Int32.max)).contains(topic.queues)
            }
    }
}
