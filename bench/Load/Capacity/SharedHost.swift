import Glibc

/// Nodes and threads of the load generator that have fewer cores on this host than they can use.
struct SharedHost: Equatable {
    let nodes: Int
    let cores: Int
    /// Whether the nodes are Hearsay's, started here. Only CPU time limits those; any other server may be slow without using a core.
    let isStartedHere: Bool

    /// Returns nil if each node and each thread has a core.
    ///
    /// - Parameter cores: those that they may use without `pinning`.
    init?(nodes: Int, generators: Int, cores: Int, pinning: Pinning?, isStartedHere: Bool) {
        self.cores = pinning.map { Set([$0.server] + Array($0.load..<$0.load + generators)).count } ?? cores
        (self.nodes, self.isStartedHere) = (nodes, isStartedHere)
        if nodes + generators <= self.cores { return nil }
    }

    /// Returns nil also for a server on another host.
    init?(of server: ServerUnderTest, generators: Int, pinning: Pinning?) {
        let local = ([server.address] + server.others).count { (try? Endpoint($0))?.loopbackSource != nil }
        let nodes = max(local, server.processes.count)
        guard nodes > 0 else { return nil }
        // A running server has its own affinity, and is pinned only if its pid is known.
        let known = server.isStartedHere ? [] : server.knownProcesses
        let cores = known.reduce(Pinning.ownCores) { $0.union(Pinning.cores(of: $1)) }.count
        self.init(
            nodes: nodes, generators: generators,
            cores: server.isStartedHere || !known.isEmpty ? cores : sysconf(Int32(_SC_NPROCESSORS_ONLN)),
            pinning: server.process == nil ? nil : pinning, isStartedHere: server.isStartedHere)
    }

    /// Whether the lack of cores can have caused the failure of this trial.
    func explains(_ trial: CapacityTrial) -> Bool {
        !trial.hasWrongAnswers && (isStartedHere || trial.isGeneratorLimited || 2 * trial.busyCores > Double(cores))
    }

    /// For people.
    var text: String {
        "\(nodes == 1 ? "the server" : "\(nodes) nodes") and the load generator share "
            + (cores == 1 ? "one core" : "\(cores) cores")
    }
}
