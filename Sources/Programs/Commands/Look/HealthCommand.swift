import Arguments
import Basics
import ClusterView
import Glibc

/// `hearsay health`: whether a node on this host is alive, for container health checks.
struct HealthCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "health", abstract: "Check that the node on this host is alive; for container health checks.",
        discussion: """
            Finds the nodes that run on this host; those of another user by their configuration, or at port 9876. \
            Connects to each, closes its own side, and waits for the \
            node to close the other. No request is sent, so this works with any port, TLS mode and access rule. For \
            readiness, use /readyz.

            Exits with 0 if all nodes are alive. Exits with 1 if one is not, or if no node is running.
            """)

    @Option(name: [.customShort("n"), .long], parsing: .list, help: "Check these nodes instead: host or host:port.")
    var namesrv: String?
    @Option(help: "How long to wait for a node.") var timeout = TimeArgument(.seconds(3))

    func run() throws {
        guard timeout.duration >= .milliseconds(1) else { throw failUsage("--timeout must be above 0") }
        let nodes = try namesrv.map { try nameServersListed(in: $0, "--namesrv") } ?? LocalNodes.addresses()
        var alive = 0
        if nodes.isEmpty { printError("hearsay: no node was found on this host; name one with --namesrv") }
        for node in nodes {
            let fault = fault(of: node)
            printLine("\(node): \(fault ?? "alive")")
            if fault == nil { alive += 1 }
        }
        try Conclusion(.task, covered: alive, of: nodes.count).exit()
    }

    /// nil if the node's event loop runs. The kernel accepts connections for a node that hangs, but only the node closes them.
    private func fault(of node: Address) -> String? {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var first: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(node.host, "\(node.port)", &hints, &first) == 0, let first else { return "unknown host" }
        defer { freeaddrinfo(first) }
        var fault: String?
        for target in sequence(first: first, next: { $0.pointee.ai_next }) {
            fault = self.fault(at: target.pointee)
            if fault == nil { break }
        }
        return fault
    }

    private func fault(at target: addrinfo) -> String? {
        let descriptor = socket(target.ai_family, target.ai_socktype | Int32(SOCK_NONBLOCK.rawValue), 0)
        guard descriptor >= 0 else { return String(cString: strerror(errno)) }
        defer { close(descriptor) }
        let milliseconds = Int32(clamping: timeout.duration.wholeMilliseconds)
        func wait(for event: Int32) -> Bool {
            var wanted = pollfd(fd: descriptor, events: Int16(event), revents: 0)
            return poll(&wanted, 1, milliseconds) == 1
        }
        let late = "no response within \(milliseconds) ms"
        guard connect(descriptor, target.ai_addr, target.ai_addrlen) == 0 || errno == EINPROGRESS else {
            return String(cString: strerror(errno))
        }
        guard wait(for: POLLOUT) else { return late }
        var (error, size) = (Int32(0), socklen_t(MemoryLayout<Int32>.size))
        getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &error, &size)
        guard error == 0 else { return String(cString: strerror(error)) }
        shutdown(descriptor, Int32(SHUT_WR))
        return wait(for: POLLIN) ? nil : late
    }
}
