import Basics
import TerminalText

/// The value of the problem catalogue's parameter `argument`.
package func commandArgument(_ name: String) -> String { ShellCommand("", [name]).operands }

extension ShellCommand {
    /// Deletes a group's queues of a topic. Unless there is exactly one topic, it has a placeholder.
    ///
    /// - Parameter nameServers: the value of `-n`; nil leaves the option out.
    static func deletingQueues(of topics: [String], at group: String, nameServers: String? = nil) -> ShellCommand {
        ShellCommand(
            "hearsay admin topic delete", [topics.count == 1 ? .text(topics[0]) : .placeholder("TOPIC")],
            options: ["--broker", group] + (nameServers.map { ["-n", $0] } ?? []))
    }

    /// A command of mqadmin for one master. mqadmin needs `-n` even then.
    ///
    /// - Parameter nameServers: the value of `-n`; nil prints a placeholder.
    static func forMaster(
        _ program: StaticString, nameServers: String?, options: [String] = [], missing: [MissingOption]
    ) -> ShellCommand {
        ShellCommand(
            program, options: (nameServers.map { ["-n", $0] } ?? []) + options,
            missing: (nameServers == nil ? [("-n", "NAMESERVERS")] : []) + [("-b", "MASTER_ADDRESS")] + missing)
    }
}

/// The advice for changing one master's copy of a topic. With `-c`, mqadmin would also create it on all other masters.
/// `updateTopicPerm` is no safer: it resets `order`, and takes the queue counts from any broker of the route.
package func topicUpdate(_ topic: String, nameServers: String?) -> String {
    let command = ShellCommand.forMaster(
        "mqadmin updateTopic", nameServers: nameServers, options: ["-t", topic],
        missing: [("-r", "READ"), ("-w", "WRITE"), ("-p", "PERM")])
    return "\(command) (it resets omitted options, so repeat -o, -u and -s if the topic has them)"
}

extension [NodeReading] {
    /// The value of `-n` for these nodes.
    var addressList: String { map(\.address.description).joined(separator: ";") }
}
