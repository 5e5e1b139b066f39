import Basics

/// The listen ports of a plan's brokers, or the reason why they have none.
enum BrokerPorts {
    case open(ProbeResponder)
    /// The reason is nil for a workload whose brokers never listen.
    case closed(reason: String?)

    /// Open files for everything but connections and ports: event loops, standard streams and result files.
    private static let otherFiles = 64

    /// Opens a port for each broker if all nodes are on loopback, and the ports leave enough open files for the load.
    ///
    /// Otherwise the workload runs without them: a benchmark must not open ports to the network.
    ///
    /// - Parameters:
    ///   - servers: those that get the load, one at a time.
    ///   - connections: the most that the load opens to one node.
    init(brokers: Int, for servers: [ServerUnderTest], connections: Int, pinning: Pinning?) {
        let sources = Set(servers.flatMap { [$0.address] + $0.others }.map { (try? Endpoint($0))?.loopbackSource })
        guard sources.count == 1, case let host?? = sources.first else {
            self = .closed(
                reason: sources.contains(nil) ? "a server is not on loopback" : "the servers mix IPv4 and IPv6")
            return
        }
        let nodes = 1 + (servers.map(\.others.count).max() ?? 0)
        // A single node may have a peer, which probes the brokers that it has learned.
        let files = brokers * (ProbeResponder.filesPerPort + max(2, nodes)) + connections * nodes + Self.otherFiles
        guard files <= DescriptorLimit.raised else {
            self = .closed(
                reason: "that needs \(files.grouped) open files, and ulimit -Hn is \(DescriptorLimit.raised.grouped)")
            return
        }
        do {
            self = .open(try ProbeResponder(ports: brokers, host: host, core: pinning?.load))
        } catch {
            self = .closed(reason: error.description)
        }
    }

    /// Nil if the ports are closed.
    var responder: ProbeResponder? { if case .open(let responder) = self { responder } else { nil } }

    /// What the brokers have answered so far.
    var answers: ProbeAnswers {
        switch self {
        case .open(let responder): responder.answers
        case .closed(let reason): ProbeAnswers(reason: reason)
        }
    }
}
