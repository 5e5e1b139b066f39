/// How long a state must last until the history and the tools report it as a problem.
package enum Waits {
    /// For all brokers to register: one and a half of RocketMQ's registration periods.
    package static let settlingMillis: Int64 = 45_000
    /// For two nodes to connect: three times the longest wait between two attempts.
    package static let connectingMillis: Int64 = 15_000
    /// For an operator to give a changed setting to all nodes.
    package static let settingChangeMillis: Int64 = 60_000
}
