import Basics
import Glibc
import Platform
import Supervisor

/// A server that is measured: one that runs already, or one started here and ended with `stop`.
package final class ServerUnderTest {
    /// Where it listens.
    package let address: Address
    /// For people and files.
    package private(set) var label: String
    /// Its process; nil when unknown, then there is neither CPU nor memory in the results.
    package private(set) var process: pid_t?
    /// From the start of the process to the first answer; nil for a server that ran already.
    package let startMilliseconds: Double?

    /// The other nodes, if it is a cluster, and the processes of all nodes as far as they are known.
    package private(set) var others: [Address] = []
    private(set) var processes: [pid_t] = []
    /// Whether the load uses TLS.
    package private(set) var usesTLS = false

    /// Whether it is one server without TLS.
    package var isPlain: Bool { others.isEmpty && !usesTLS }

    /// Whether this program started it.
    var isStartedHere: Bool { folder != nil }

    /// Whether the process of a node is a JVM.
    var isJava: Bool { !isStartedHere && knownProcesses.contains { ServerProcess(id: $0).isJava } }

    /// See `Report.serverCPUQuota`.
    package var cpuQuota: Double? { isStartedHere ? nil : knownProcesses.compactMap { CPUQuota(of: $0)?.cores }.min() }

    /// One for each node, or none.
    package var knownProcesses: [pid_t] { processes.isEmpty ? process.map { [$0] } ?? [] : processes }

    /// See `Report.processRemarks`.
    package private(set) var processRemarks: [String] = []

    /// Gets a sentence for each node that may keep brokers of the benchmark.
    package var onLeftovers: (String) -> Void = { _ in }

    /// Sends the load over TLS, and says so in the label.
    package func useTLS() { (usesTLS, label) = (true, label + ", TLS") }

    /// Empty once they were ended: their pids may belong to others then.
    private var children: [ChildProcess]
    private let folder: String?

    /// How long a server started here may take until it answers.
    private static let startLimit = Duration.seconds(10)

    /// How long a node with a peer may refuse lookups after its start.
    private static let handoverLimit = Duration.seconds(120)

    /// Nothing is left behind when this program is interrupted.
    private static let endsWithUs = "--exit-with-parent"

    private init(
        address: Address, label: String, process: pid_t?, startMilliseconds: Double?, children: [ChildProcess],
        folder: String?
    ) {
        self.address = address
        self.label = label
        self.process = process
        self.startMilliseconds = startMilliseconds
        self.children = children
        self.folder = folder
    }

    /// A server that runs already, Apache's or any other.
    package static func running(
        at text: String, process: pid_t?, pinning: Pinning? = nil
    ) throws(LoadError) -> ServerUnderTest {
        guard let address = Address(text) else { throw LoadError(.usage, "'\(text)' is not a valid host:port") }
        if let process, ServerUsage.read(process) == nil {
            throw LoadError(.usage, "process \(process) does not exist, or this user may not inspect it")
        }
        let found = try process.map { id throws(LoadError) in try ServerProcess(id: id).server(at: address) }
        if let found, let pinning { try Pinning.pin(process: found.id, to: pinning.server) }
        let server = ServerUnderTest(
            address: address, label: text, process: found?.id, startMilliseconds: nil, children: [], folder: nil)
        if let remark = found?.remark { server.processRemarks = [remark] }
        return server
    }

    /// The nodes of a cluster that runs already, with the process of each or of none.
    package static func running(at texts: [String], processes: [pid_t], pinning: Pinning?) throws(LoadError)
        -> ServerUnderTest
    {
        var nodes: [ServerUnderTest] = []
        for (index, text) in texts.enumerated() {
            nodes.append(try running(at: text, process: processes.dropFirst(index).first, pinning: pinning))
        }
        let cluster = ServerUnderTest(
            address: nodes[0].address, label: texts.joined(separator: ";"), process: nodes[0].process,
            startMilliseconds: nil, children: [], folder: nil)
        (cluster.others, cluster.processes) = (nodes.dropFirst().map(\.address), nodes.compactMap(\.process))
        cluster.processRemarks = nodes.flatMap(\.processRemarks)
        return cluster
    }

    /// A cluster of our own nodes on free loopback ports. With `pinning`, all share the server's core.
    package static func cluster(_ program: Program, nodes count: Int, gossip: String, pinning: Pinning?)
        throws(LoadError) -> ServerUnderTest
    {
        try onFreePorts { () throws(LoadError) in
            let folder = try temporaryFolder()
            let file = "\(folder)/cluster.yaml"
            var addresses: [Address] = []
            for _ in 0..<count { addresses.append(try freeAddress()) }
            // It ends the nodes and removes the folder if one of them does not start.
            let cluster = ServerUnderTest(
                address: addresses[0], label: "hearsay, \(count) \(count == 1 ? "node" : "nodes"), gossip \(gossip)",
                process: nil, startMilliseconds: nil, children: [], folder: folder)
            try TextFile.write(file, try Self.cluster(addresses, gossip, folder))
            for number in 1...count {
                let arguments = ["serve", "--config", file, "--node", "ns-\(number)", Self.endsWithUs]
                cluster.children.append(try start(program, arguments, pinning?.server, "\(folder)/ns-\(number).log"))
            }
            for (index, address) in addresses.enumerated() {
                guard StartProbe.firstAnswer(of: address, since: monotonicTime(), limit: startLimit) != nil,
                    StartProbe.servesLookups(address, within: handoverLimit)
                else {
                    throw LoadError(
                        .noAnswer,
                        "start \(program.path): no answer; its output: \(TextFile.read("\(folder)/ns-\(index + 1).log", limit: 2_000))"
                    )
                }
            }
            (cluster.others, cluster.processes) = (Array(addresses.dropFirst()), cluster.children.map(\.processID))
            cluster.process = cluster.processes.first
            return cluster
        }
    }

    /// A generator that loads all nodes.
    func generator(_ plan: Plan) throws(LoadError) -> Generator {
        try Generator(plan, to: address, others: others, usesTLS: usesTLS)
    }

    /// Our own node on a free loopback port.
    ///
    /// - Parameter gossip: nil runs `serve --listen`; otherwise the node runs with this mode of gossip beside one peer that
    ///   hears no broker.
    package static func node(
        _ program: Program, gossip: String? = nil, pinning: Pinning? = nil
    ) throws(LoadError) -> ServerUnderTest {
        try onFreePorts { () throws(LoadError) in try startNode(program, gossip, pinning) }
    }

    private static func startNode(
        _ program: Program, _ gossip: String?, _ pinning: Pinning?
    ) throws(LoadError) -> ServerUnderTest {
        let folder = try temporaryFolder()
        let address = try freeAddress()
        // In the account's usual directory it would find the brokers of the run before, and wait for them.
        let properties = "\(folder)/node.properties"
        try TextFile.write(properties, "kvConfigPath=\(folder)/kvConfig.json\n")
        var arguments = [
            "serve", "-c", properties, "--listen", address.description, "--log-level", "warning", Self.endsWithUs,
        ]
        var children: [ChildProcess] = []
        if let gossip {
            let peer = try freeAddress()
            let file = "\(folder)/cluster.yaml"
            try TextFile.write(file, try cluster([address, peer], gossip, folder))
            children.append(
                try start(
                    program, ["serve", "--config", file, "--node", "ns-2", Self.endsWithUs], pinning?.load,
                    "\(folder)/ns-2.log"))
            arguments = ["serve", "--config", file, "--node", "ns-1", Self.endsWithUs]
        }
        let server = try started(
            program, arguments, address, label: gossip.map { "hearsay, gossip \($0)" } ?? "hearsay", pinning, children,
            folder)
        guard gossip == nil || StartProbe.servesLookups(address, within: handoverLimit) else {
            throw LoadError(.noAnswer, "start \(program.path): it still refuses lookups after \(handoverLimit)")
        }
        return server
    }

    /// A plain C server of bench/LimitServer.
    ///
    /// - Parameter body: what a canned answer carries; nil computes checksums instead.
    package static func limit(
        _ program: Program, canned body: [UInt8]?, pinning: Pinning? = nil
    ) throws(LoadError) -> ServerUnderTest {
        try onFreePorts { () throws(LoadError) in try startLimitServer(program, body, pinning) }
    }

    private static func startLimitServer(
        _ program: Program, _ body: [UInt8]?, _ pinning: Pinning?
    ) throws(LoadError) -> ServerUnderTest {
        let folder = try temporaryFolder()
        let address = try freeAddress()
        var arguments = [body == nil ? "heartbeat" : "canned", address.host, "\(address.port)"]
        if let body {
            try TextFile.write("\(folder)/body", body)
            arguments.append("\(folder)/body")
        }
        return try started(
            program, arguments, address, label: body == nil ? "C, checksum" : "C, canned answer", pinning, [], folder)
    }

    /// What the server has used so far.
    package func usage() -> ServerUsage? { process.flatMap(ServerUsage.read) }

    /// Unregisters the plan's brokers, and deletes the topics that it has looked up. Call it before their connections
    /// close: otherwise a Hearsay node reports them as crashed for an hour, and gossip keeps them into the next workload.
    func unregisterBrokers(of plan: Plan) {
        guard !plan.cleanup.isEmpty else { return }
        var cleanup = Plan(plan.name, book: plan.book, preparation: [plan.cleanup])
        // One refusal must not stop the other requests.
        cleanup.checksAnswers = false
        cleanup.isInterruptible = false
        // A node that hangs must not delay the others for long: `docker stop` kills this program after 10 s.
        if !others.isEmpty { cleanup.preparationLimit = Generator.drainLimit }
        func failure(at nodes: [Address]) -> LoadError? {
            do {
                var generator = try Generator(cleanup, to: nodes[0], others: Array(nodes[1...]), usesTLS: usesTLS)
                try generator.getReady()
                return nil
            } catch {
                return error
            }
        }
        // All nodes get it at once, so that none learns a broker back from a peer. If one fails, the others still need it.
        if !others.isEmpty, failure(at: [address] + others) == nil { return }
        for node in [address] + others {
            // The measurement is valid even if this fails. A single server that is gone has been reported already.
            guard let error = failure(at: [node]), !others.isEmpty || error.kind == .noAnswer else { continue }
            onLeftovers("\(node) may keep the benchmark's brokers until they time out: \(error)")
        }
    }

    /// Ends what was started here, waits for it, and removes what it wrote.
    package func stop() {
        Self.end(children)
        children = []
        if let folder { TextFile.removeFolder(folder) }
    }

    private static func end(_ children: [ChildProcess]) {
        for child in children { child.signal(SIGKILL) }
        for child in children {
            var status: Int32 = 0
            waitpid(child.processID, &status, 0)
        }
    }

    deinit { stop() }

    // MARK: Starting

    /// How often other ports are tried.
    private static let portAttempts = 5

    /// Between the moment when a port was free and that when the server opens it, another program may take it.
    private static func onFreePorts(
        _ start: () throws(LoadError) -> ServerUnderTest
    ) throws(LoadError) -> ServerUnderTest {
        for _ in 1..<portAttempts {
            do throws(LoadError) {
                return try start()
            } catch {
                guard "\(error)".contains("address already in use") else { throw error }
            }
        }
        return try start()
    }

    private static func started(
        _ program: Program, _ arguments: [String], _ address: Address, label: String, _ pinning: Pinning?,
        _ others: [ChildProcess], _ folder: String
    ) throws(LoadError) -> ServerUnderTest {
        let log = "\(folder)/server.log"
        let begin = monotonicTime()
        let child: ChildProcess
        do throws(LoadError) {
            child = try start(program, arguments, pinning?.server, log)
        } catch {
            end(others)
            TextFile.removeFolder(folder)
            throw error
        }
        guard let elapsed = StartProbe.firstAnswer(of: address, since: begin, limit: startLimit) else {
            end(others + [child])
            let output = TextFile.read(log, limit: 2_000)
            TextFile.removeFolder(folder)
            throw LoadError(.noAnswer, "start \(program.path): no answer; its output: \(output)")
        }
        return ServerUnderTest(
            address: address, label: label, process: child.processID, startMilliseconds: Double(elapsed) / 1e6,
            children: others + [child], folder: folder)
    }

    private static func start(
        _ program: Program, _ arguments: [String], _ core: Int?, _ log: String
    ) throws(LoadError) -> ChildProcess {
        let child: ChildProcess
        do throws(PlatformError) {
            child = try ChildProcess.start(name: "server", executable: program.path, arguments: arguments, output: log)
        } catch {
            throw LoadError(.machine, error.description)
        }
        do throws(LoadError) {
            if let core { try Pinning.pin(process: child.processID, to: core) }
        } catch {
            end([child])
            throw error
        }
        return child
    }

    private static func cluster(_ nodes: [Address], _ mode: String, _ folder: String) throws(LoadError) -> String {
        var text = "cluster:\n  name: bench\nnodes:\n"
        for (index, address) in nodes.enumerated() {
            let gossip = try freeAddress()
            text += "  - name: ns-\(index + 1)\n    listen: \(address)\n"
            text += "    dataDirectory: \(folder)/ns-\(index + 1)\n    gossip: \(gossip)\n"
        }
        return text + "gossip:\n  mode: \(mode)\n"
    }

    private static func temporaryFolder() throws(LoadError) -> String {
        var template = Array("/tmp/hearsay-bench-XXXXXX".utf8CString)
        guard mkdtemp(&template) != nil else {
            throw LoadError(.machine, "make a directory in /tmp: \(String(cString: strerror(errno)))")
        }
        return String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    /// A loopback port that was free a moment ago.
    package static func freeAddress() throws(LoadError) -> Address {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(descriptor) }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let status = withUnsafeMutablePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, length) == 0 ? getsockname(descriptor, $0, &length) : -1
            }
        }
        guard status == 0 else {
            throw LoadError(.machine, "find a free port: \(String(cString: strerror(errno)))")
        }
        return Address(host: "127.0.0.1", port: UInt16(bigEndian: address.sin_port))
    }
}
