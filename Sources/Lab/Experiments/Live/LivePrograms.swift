import Basics

/// How the brokers, Apache's NameServers and the clients of one arm are started, and when each is ready.
///
/// `StandInPrograms` are Hearsay's models, and `RocketMQPrograms` are Apache's own programs.
protocol LivePrograms: AnyObject {
    /// Called once, when the arm's directory exists and nothing runs yet.
    func prepare() throws(ExperimentError)

    /// A NameServer of the arm `apache`. Called before each of its starts.
    func apacheNode(_ node: Int) throws(ExperimentError) -> Launch

    /// A broker that finds the nodes at these addresses. Called before each of its starts.
    func broker(_ broker: Int, nameServers: [Address]) throws(ExperimentError) -> Launch

    /// Starts all clients, at once or one by one.
    func startClients()

    /// What time 0 still waits for, as words after "until"; nil when all clients are ready.
    func awaitedOfClients() -> String?

    /// Starts one client, and records when it runs.
    func startClient(_ client: Int) throws(ExperimentError)

    /// Stops one client, for a fault.
    func stopClient(_ client: Int)

    /// Records the clients' last events, and none after them. Called before the brokers are stopped.
    func stopClients()
}

/// How one process is started.
struct Launch {
    /// From when on a process counts as running.
    enum Readiness: Equatable {
        case atOnce
        /// When its output contains this text.
        case prints(String)
        /// When `ProcessStates.markReady` is called.
        case marked
    }

    var executable: String
    var arguments: [String]
    var readiness = Readiness.atOnce
}
