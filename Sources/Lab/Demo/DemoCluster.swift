import LocalCluster
import TerminalText

/// The cluster of bench/experiments/consumer-group-cut.yaml at ten times the speed, on free loopback ports.
package struct DemoCluster {
    package static let speed = 10
    static let topic = "Orders", groups = ["broker-a", "broker-b"], queuesPerGroup = 4
    static let consumerGroup = "billing"

    /// They stay reserved while this value lives, so that a killed process can start again.
    private let ports = (0..<9).compactMap { _ in ReservedPort() }

    /// Returns nil if the system has no free ports.
    package init?() { if ports.count < 9 { return nil } }

    /// The command that checks its consumer group.
    package var doctorCommand: String {
        let nodes = [0, 2, 4].map { "\(ports[$0].address)" }.joined(separator: ";")
        return "\(ShellCommand("hearsay doctor", [Self.topic], options: ["--group", Self.consumerGroup, "-n", nodes]))"
    }

    /// Its cluster.yaml.
    package var text: String {
        let (at, queues) = (ports.map { "\"\($0.address)\"" }, Self.queuesPerGroup)
        let topics = "topics: [{name: \(Self.topic), readQueues: \(queues), writeQueues: \(queues)}]"
        return """
            cluster: {name: demo}
            nodes:
              - {name: ns-1, listen: \(at[0]), gossip: \(at[1])}
              - {name: ns-2, listen: \(at[2]), gossip: \(at[3])}
              - {name: ns-3, listen: \(at[4]), gossip: \(at[5])}
            timings: {heartbeat: 3s, scan: 500ms, expiry: 12s}
            gossip: {mode: protect, period: 100ms}
            brokers:
              - {group: broker-a, \(topics), replicas: [{id: 0, listen: \(at[6])}]}
              - {group: broker-b, \(topics), replicas: [{id: 0, listen: \(at[7])}, {id: 1, listen: \(at[8])}]}
            """
    }
}
