import ProblemCatalogue
import TerminalText

/// The commands that give topics back to masters which have lost their stores.
///
/// Running consumers still have their old offsets. A broker moves such an offset to the end of the new queue, so they skip what
/// it has stored by then. Both ways therefore keep producers away until the consumers have found the empty queues.
package struct StoreRepair {
    package var brokers: [String]
    /// Empty if they are not all known.
    package var topics: [String]
    /// False if no other master has the topics, or if their order or type rules out a spread.
    package var spreads: Bool
    /// The addresses of the groups' slaves, whose stores may still have the messages.
    package var slaves: [String] = []
    /// The brokers' RocketMQ cluster, for `--cluster`.
    package var cluster: String?
    /// The value of `-n`; nil leaves the option out.
    package var nameServers: String?
    /// The same for `mqadmin` alone, which cannot read a cluster.yaml.
    var mqadminServers: String?

    /// More topics get a placeholder.
    private static let topicLimit = 10

    package init(_ brokers: [String], topics: [String], spreads: Bool) {
        (self.brokers, self.topics, self.spreads) = (brokers, topics, spreads)
    }

    /// One line for a shell. It stops at a command that fails, so that the brokers stay drained. It has a
    /// placeholder for the consumer group, so no shell runs it unchanged.
    ///
    /// `mqadmin` exits with 0 when it fails, and a consumer may keep its old offset. So `doctor` decides whether the drain ends.
    package var commands: String {
        let target = nameServers.map { ["-n", $0] } ?? []
        let names =
            (1...Self.topicLimit).contains(topics.count) ? topics.map(ShellCommand.Word.text) : [.placeholder("TOPIC")]
        let (group, servers) = ([("--group", "GROUP")], mqadminServers ?? nameServers)
        var steps = brokers.map {
            ShellCommand("hearsay drain", [$0], options: (spreads ? ["--wait"] : ["--force", "--wait"]) + target)
        }
        if spreads {
            let options = ["--spread"] + (cluster.map { ["--cluster", $0] } ?? []) + target
            steps.append(ShellCommand("hearsay admin topic create", names, options: options, missing: group))
        } else {
            steps.append(.forMaster("mqadmin updateSubGroup", nameServers: servers, missing: [("-g", "GROUP")]))
            steps += names.map { name in
                let sizes = [("-r", "READ"), ("-w", "WRITE")]
                guard case .text(let topic) = name else {
                    return .forMaster("mqadmin updateTopic", nameServers: servers, missing: [("-t", "TOPIC")] + sizes)
                }
                return .forMaster("mqadmin updateTopic", nameServers: servers, options: ["-t", topic], missing: sizes)
            }
            steps.append(ShellCommand("sleep", ["60"]))
        }
        steps += names.map { ShellCommand("hearsay doctor", [$0], options: target, missing: group) }
        steps += brokers.map { ShellCommand("hearsay undrain", [$0], options: target) }
        return steps.map(\.description).joined(separator: " && ")
    }

    /// The value of the catalogue's parameter `deletion`; nil for several groups.
    var deletion: String? {
        brokers.count == 1
            ? "\(ShellCommand.deletingQueues(of: topics, at: brokers[0], nameServers: nameServers))" : nil
    }

    /// The value of the catalogue's parameter `addresses`.
    var slaveList: String { Set(slaves).sorted().listed }

    /// The advice in the words of `hearsay status`. It ends with the commands, so append nothing to it.
    ///
    /// - Parameter offersDeletion: whether it also names the command for topics that were removed on purpose.
    package func advice(_ condition: String, offersDeletion: Bool = false) -> String {
        let text: Problem.Text = spreads ? .repairBySpread(condition) : .repairByHand(condition)
        return text.orDeleteQueues.ending().english(with: [
            .commands: commands, .addresses: slaveList, .deletion: offersDeletion ? deletion ?? "" : "",
        ])
    }
}
