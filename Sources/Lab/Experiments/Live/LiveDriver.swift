import Basics
import EventLoop
import Glibc

/// Runs an arm on real processes of this machine, with proxies between them that make their links as bad as told.
///
/// Needs no privileges. Processes: `hearsay serve` for each node, `hearsay broker` for each replica; the clients run in this
/// process. With a `RocketMQInstallation`, brokers and clients are Apache's instead. SIGINT, SIGTERM and SIGHUP end everything
/// within two seconds, and a killed runner's processes end themselves.
package final class LiveDriver: ExperimentDriver {
    private var setting: LiveSetting
    /// Taken by the first arm, and kept for the others.
    private var claim: WorkDirectory.Claim?

    /// - Parameters:
    ///   - executable: the path of `hearsay`.
    ///   - workDirectory: where files and outputs of each arm go, in a directory of its own that is emptied first. While
    ///     another driver uses it, this one takes the same name with `-2`, `-3` and so on.
    ///   - seed: decides what chance decides here; processes keep their own clocks, so no two runs are alike.
    ///   - apacheCommand: for a shell: how an Apache NameServer is started, with `{port}` (or `%p`) and `{config}`, a
    ///     properties file with port and scan interval, filled in. Nil = there is none.
    ///   - usesNamespaces: each party in a network namespace of its own; root only.
    ///   - routeInterval: see `SimulatedDriver`.
    package init(
        executable: String, workDirectory: String, seed: UInt64, apacheCommand: String?, usesNamespaces: Bool,
        routeInterval: Duration? = nil
    ) {
        setting = LiveSetting(
            executable: executable, workDirectory: WorkDirectory.absolute(workDirectory), seed: seed,
            apacheCommand: apacheCommand,
            usesNamespaces: usesNamespaces, routeInterval: routeInterval)
    }

    /// Takes the brokers, the clients and the arm `apache` from this installation, if there is one. That needs namespaces.
    package var rocketMQ: RocketMQInstallation? {
        get { setting.rocketMQ }
        set { setting.rocketMQ = newValue }
    }

    /// Gets a line every ten seconds until time 0, which says what the start waits for.
    package var onStatus: (String) -> Void {
        get { setting.onStatus }
        set { setting.onStatus = newValue }
    }

    /// See `ExperimentDriver`. Blocks until the arm has ended and nothing of it is left; takes SIGINT, SIGTERM, SIGHUP and
    /// SIGCHLD over meanwhile.
    package func run(
        _ arm: Arm, of scenario: Scenario, onEvent: @escaping (HistoryEvent) -> Void
    ) throws(ExperimentError) {
        if let obstacle = obstacles(to: scenario).first { throw ExperimentError(obstacle) }
        allowOpenFiles()
        if claim == nil { claim = try WorkDirectory.Claim(setting.workDirectory) }
        setting.workDirectory = claim?.path ?? setting.workDirectory
        let request = StopRequest()
        let failure: String?
        do {
            let loop = try EventLoop()
            let run = LiveRun(loop, setting, arm, scenario, request, onEvent)
            run.start()
            loop.run()
            failure = run.failure
        } catch {
            failure = "\(error)"
        }
        request.end()
        if request.hasCome { throw .interrupted }
        if let failure { throw ExperimentError(failure) }
    }

    /// Removes the files and outputs of its arms.
    func removeWorkDirectory() { if let claim { WorkDirectory.remove(claim.path) } }

    /// Every proxy needs descriptors of its own; as many as the system lets us.
    private func allowOpenFiles() {
        var limit = rlimit()
        let files = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
        guard getrlimit(files, &limit) == 0 else { return }
        limit.rlim_cur = limit.rlim_max
        setrlimit(files, &limit)
    }

    /// See `ExperimentDriver`; also what is to be installed.
    package func obstacles(to scenario: Scenario) -> [String] { setting.obstacles(to: scenario) }

    /// See `ExperimentDriver`: what proxies cannot do.
    package func shortcomings(of scenario: Scenario) -> [String] { setting.shortcomings(of: scenario) }
}

/// What a driver was told.
struct LiveSetting {
    let executable: String
    var workDirectory: String
    let seed: UInt64
    let apacheCommand: String?
    let usesNamespaces: Bool
    var routeInterval: Duration?
    var rocketMQ: RocketMQInstallation?
    var onStatus: (String) -> Void = { _ in }
}
