import Arguments
import Load

/// The server that is measured: one that runs already, or our node.
struct ServerOptions: ParsableArguments {
    @Option(help: "A running NameServer, host:port, instead of a node started here.") var server: String?
    @Option(help: "Process id of the running server on this host, to measure its CPU time and memory.") var pid: Int32?
    @OptionGroup var gossip: GossipOption
    @OptionGroup var programs: Programs

    /// Starts the node, or looks at the server that runs.
    func open() throws(LoadError) -> ServerUnderTest {
        let gossip = try gossip.mode
        guard let server else {
            if pid != nil { throw LoadError(.usage, "--pid needs --server") }
            return try .node(try programs.node, gossip: gossip, pinning: try programs.pinning)
        }
        if gossip != nil {
            throw LoadError(.usage, "--gossip and --server cannot be used together: --gossip starts its own node")
        }
        return try .running(at: server, process: pid, pinning: try programs.pinning)
    }
}

/// The gossip mode of the nodes that a command starts.
struct GossipOption: ParsableArguments {
    @Option(help: "Start the node with a peer in this gossip mode: off, observe, protect or replicate.")
    var gossip: String?

    /// Nil for a node without a peer.
    var mode: String? {
        get throws(LoadError) {
            guard let gossip, !["off", "observe", "protect", "replicate"].contains(gossip) else { return gossip }
            throw LoadError(.usage, "--gossip \(gossip): expected off, observe, protect or replicate")
        }
    }
}

/// How long and at which pace.
struct PaceOptions: ParsableArguments {
    @Option(help: "Requests per second, sent whether or not responses arrive.") var rate: Double?
    @Option(help: "Without --rate: the fraction of the capacity to use.") var share = 0.5
    @Option(help: "Use a closed loop with this many requests in flight per connection.") var closed: Int?
    @Flag(help: "Find the highest rate whose p99 stays within --bound, and measure at that rate.") var knee = false
    @Option(help: "The p99 limit for --knee, in milliseconds.") var bound = 5.0
    @Option(help: "Repetitions.") var repetitions = 5
    @Option(help: "Seconds per repetition.") var seconds = 1.0
    @Option(help: "Seconds of warm-up before the first repetition.") var warmUp = 0.5
    @Option(help: "Number of load threads, for a server that one thread cannot saturate; they share the connections.")
    var generators = 1
    @Flag(help: "Do not measure the load generator's own limit.") var noCeiling = false

    func session(_ server: ServerUnderTest, _ programs: Programs) throws(LoadError) -> Session {
        guard (1...256).contains(generators) else {
            throw LoadError(.usage, "--generators \(generators): must be 1 to 256")
        }
        var session = Session(server: server, phases: try phases)
        (session.generators, session.pinning) = (generators, try programs.pinning)
        if !noCeiling { session.limitServer = try programs.limitServer }
        return session
    }

    var phases: Phases {
        get throws(LoadError) {
            guard repetitions > 0, repetitions <= 1_000, seconds > 0, seconds <= 3_600, warmUp >= 0, warmUp <= 3_600
            else {
                throw LoadError(.usage, "invalid values: \(repetitions) repetitions of \(seconds) s after \(warmUp) s")
            }
            return Phases(warmUp: .seconds(warmUp), repetitions: repetitions, length: .seconds(seconds))
        }
    }

    var pace: Session.Pace {
        get throws(LoadError) {
            if [rate != nil, closed != nil, knee].filter({ $0 }).count > 1 {
                throw LoadError(.usage, "use only one of --rate, --closed and --knee")
            }
            if knee {
                guard bound > 0 else { throw LoadError(.usage, "--bound \(bound): must be above 0") }
                return .knee(bound: .milliseconds(bound))
            }
            if let closed {
                guard (1...1_000).contains(closed) else {
                    throw LoadError(.usage, "--closed \(closed): must be 1 to 1,000")
                }
                return .closed(depth: closed)
            }
            guard let rate else {
                guard share > 0, share <= 2 else {
                    throw LoadError(.usage, "--share \(share): must be above 0 and at most 2")
                }
                return .share(share)
            }
            guard rate > 0, rate <= 10_000_000 else {
                throw LoadError(.usage, "--rate \(rate): must be above 0 and at most 10,000,000")
            }
            return .rate(rate)
        }
    }
}
