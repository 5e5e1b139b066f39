import Basics
import Glibc

/// A process that the user has named as a running server.
struct ServerProcess {
    let id: pid_t

    /// Connections that test whether a process works for an address. It must use CPU time for three quarters of them.
    private static let trials = 20
    /// Microseconds in which a server accepts a connection, and the kernel adds that to its CPU time.
    private static let trialLength: UInt32 = 10_000

    /// Whether it is a JVM, which compiles for a long time under load.
    var isJava: Bool { name == "java" || TextFile.read("/proc/\(id)/maps", limit: 4 << 20).contains("/libjvm.so") }

    /// Throws unless the process serves this address. Otherwise its CPU time and memory would pass for the server's.
    func check(serves address: Address) throws(LoadError) {
        let (endpoint, ports) = (try Endpoint(address), listeningPorts)
        if endpoint.loopbackSource != nil, ports?.contains(address.port) == true { return }
        // A server in a container or behind a relay listens at another port.
        if ports?.isEmpty != true, try works(for: endpoint) { return }
        let server = descendants.first { $0.listeningPorts?.contains(address.port) == true }
        let advice =
            server.map { "give the pid of its child \($0.id) (\($0.name))" }
            ?? "give the pid that `ss -ltnp` shows for port \(address.port)"
        throw LoadError(.usage, "process \(id) (\(name)) does not serve \(address); \(advice)")
    }

    private var name: String { TextFile.read("/proc/\(id)/comm", limit: 64).filter { $0 >= " " && $0 <= "~" } }

    private var descendants: [ServerProcess] {
        (TextFile.names(in: "/proc/\(id)/task") ?? []).flatMap {
            TextFile.read("/proc/\(id)/task/\($0)/children", limit: 65_536).split(separator: " ")
        }.compactMap { pid_t($0).map(ServerProcess.init) }.flatMap { [$0] + $0.descendants }
    }

    /// Nil if this user may not read the descriptors of the process.
    private var listeningPorts: Set<UInt16>? {
        let targets = (TextFile.names(in: "/proc/\(id)/fd") ?? []).compactMap { name -> String? in
            var bytes = [UInt8](repeating: 0, count: 64)
            let count = bytes.withUnsafeMutableBytes {
                readlink("/proc/\(id)/fd/\(name)", $0.baseAddress!.assumingMemoryBound(to: CChar.self), $0.count)
            }
            return count < 0 ? nil : String(decoding: bytes[..<count], as: UTF8.self)
        }
        guard !targets.isEmpty else { return nil }
        let (sockets, listening) = (Set(targets), "0A")
        let rows = ["tcp", "tcp6"].flatMap { TextFile.read("/proc/\(id)/net/\($0)").split(separator: "\n") }
        return Set(
            rows.compactMap { row in
                let fields = row.split(separator: " ")
                guard fields.count > 9, fields[3] == listening, sockets.contains("socket:[\(fields[9])]") else {
                    return nil
                }
                return UInt16(fields[1].suffix(4), radix: 16)
            })
    }

    private func works(for endpoint: Endpoint) throws(LoadError) -> Bool {
        var busy = 0
        for _ in 0..<Self.trials {
            let before = ServerUsage.read(id)?.cpuNanoseconds
            close(try endpoint.connect(0))
            usleep(Self.trialLength)
            if ServerUsage.read(id)?.cpuNanoseconds != before { busy += 1 }
        }
        return 4 * busy >= 3 * Self.trials
    }
}
