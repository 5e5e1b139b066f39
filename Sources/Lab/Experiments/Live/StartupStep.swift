import Serving

/// A step that a cluster of real processes completes before time 0 of an arm.
enum StartupStep {
    /// All nodes answer.
    case nodes
    /// All nodes list all brokers. With gossip they have also ended their warm-up, and agree.
    case agreement
    /// All clients are ready: see `LivePrograms.awaitedOfClients`.
    case routes

    /// The real time that every step gets beyond what the timings need: a Java NameServer on a busy host starts slowly.
    static let allowance = Duration.seconds(60)
    /// The gossip periods in which nodes dial each other up to three times, and compare their tables.
    private static let meetingPeriods = 10
    /// RocketMQ's default of `waitSecondsForService`.
    private static let defaultServiceWait = 45

    /// The real time after which the step has failed.
    func timeout(in cluster: LiveCluster) -> Duration {
        let timings = cluster.scenario.timings
        switch self {
        case .nodes: return Self.allowance
        case .agreement:
            // A broker whose first registration fails registers again with its next heartbeat.
            let slowest = cluster.scenario.replicas.map { $0.heartbeat ?? timings.heartbeat }.max() ?? .zero
            let registration = Self.allowance + cluster.real(slowest)
            guard cluster.arm.gossips else { return registration }
            let warmUp = ServingTimeouts(
                heartbeat: cluster.real(timings.heartbeat), expiry: cluster.real(timings.expiry)
            ).firstStart
            return registration + warmUp + cluster.gossipPeriod * Self.meetingPeriods
        case .routes: return Self.allowance + Self.serviceWait(of: cluster.scenario) + cluster.real(timings.routePoll)
        }
    }

    /// For how long a new node refuses route lookups. The property is in real seconds at every `timeScale`.
    private static func serviceWait(of scenario: Scenario) -> Duration {
        func value(_ key: String) -> String? { scenario.nodeProperties.first { $0.key == key }?.value }
        guard value("needWaitForService") == "true" else { return .zero }
        return .seconds(value("waitSecondsForService").flatMap { Int($0) } ?? defaultServiceWait)
    }
}
