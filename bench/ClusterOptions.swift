import Arguments
import Load

/// The nodes that a command starts, and whether the load uses TLS.
struct ClusterOptions: ParsableArguments {
    @Option(help: "Start a cluster of so many nodes. Brokers register with all of them.") var nodes: [Int] = []
    @Flag(help: "Send the load over TLS. Any certificate is accepted, and none is presented.") var tls = false
    @OptionGroup var gossip: GossipOption

    /// Whether --nodes or --gossip has different values, which describe two servers.
    var describesTwo: Bool { Set(nodes).count > 1 || Set(gossip.gossip).count > 1 }

    /// The entries of a list in the form of namesrvAddr.
    static func entries(of list: String) -> [String] {
        list.filter { !$0.isWhitespace }.split(separator: ";").map(String.init)
    }

    /// Starts the servers that are given as `hearsay` or as a path, and opens those given as a list of host:port or host:port,pid.
    ///
    /// - Parameter pids: the option `--pid`, for the nodes of the only running server.
    func open(_ servers: [String], pids: [Int32] = [], _ programs: Programs) throws(LoadError) -> [ServerUnderTest] {
        let running = servers.count { !Self.isProgram($0) }
        let started = servers.count - running
        if started == 0, !nodes.isEmpty || !gossip.gossip.isEmpty {
            let option = nodes.isEmpty ? "--gossip" : "--nodes"
            throw LoadError(.usage, "\(option) applies only to nodes that are started here, not to a running --server")
        }
        guard pids.isEmpty || running == 1 else {
            throw LoadError(.usage, "--pid needs --server with one running server or cluster; or write host:port,pid")
        }
        if let wrong = nodes.first(where: { !(1...9).contains($0) }) {
            throw LoadError(.usage, "--nodes \(wrong): must be 1 to 9")
        }
        var setups = Array(zip(try values(nodes, of: "--nodes", for: started), try gossip.modes(for: started)))
        return try servers.map { text throws(LoadError) in
            let server =
                Self.isProgram(text)
                ? try Self.start(
                    text == "hearsay" ? programs.node : Program(text).optimised(), setups.removeFirst(),
                    programs.pinning)
                : try Self.running(text, pids, programs.pinning)
            if tls { server.useTLS() }
            return server
        }
    }

    private static func isProgram(_ text: String) -> Bool {
        text == "hearsay" || (text.contains("/") && !text.contains("://"))
    }

    private static func start(_ program: Program, _ setup: (nodes: Int?, mode: String?), _ pinning: Pinning?)
        throws(LoadError) -> ServerUnderTest
    {
        guard let nodes = setup.nodes else { return try .node(program, gossip: setup.mode, pinning: pinning) }
        return try .cluster(program, nodes: nodes, gossip: setup.mode ?? "off", pinning: pinning)
    }

    private static func running(_ list: String, _ pids: [Int32], _ pinning: Pinning?) throws(LoadError)
        -> ServerUnderTest
    {
        var (addresses, pids) = ([String](), pids)
        for entry in entries(of: list) {
            let parts = entry.split(separator: ",")
            guard let address = parts.first, parts.count <= 2, parts.count == 1 || Int32(parts[1]) != nil else {
                throw LoadError(
                    .usage,
                    "'\(entry)': expected host:port, host:port,pid or the path of a program; separate nodes with ;")
            }
            addresses.append(String(address))
            pids += parts.dropFirst().compactMap { Int32($0) }
        }
        guard !addresses.isEmpty, Set(addresses).count == addresses.count else {
            throw LoadError(.usage, "--server must name each node once, as host:port")
        }
        guard pids.isEmpty || pids.count == addresses.count else {
            throw LoadError(.usage, "give one --pid for each of the \(addresses.count) servers, or none")
        }
        // Nothing is pinned before all processes are accepted.
        let unpinned = try ServerUnderTest.running(at: addresses, processes: pids, pinning: nil)
        for pid in unpinned.knownProcesses { try refuseUnoptimised(process: pid) }
        let server = pinning == nil ? unpinned : try .running(at: addresses, processes: pids, pinning: pinning)
        server.onLeftovers = { writeLine(2, "hearsay-bench: \($0)") }
        Interruption.catchSignals()
        return server
    }
}
