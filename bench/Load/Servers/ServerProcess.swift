import Basics
import Glibc

/// A process that the user has named as a running server.
struct ServerProcess {
    /// A listening TCP socket.
    private struct Listener {
        /// The 4 or 16 bytes of its IP address.
        let host: [UInt8]
        let port: UInt16

        /// - Parameter field: `0100007F:2694`, as in /proc/net/tcp. Each 32 bits of the address are in the host's byte order.
        init?(_ field: Substring) {
            let parts = field.split(separator: ":")
            guard parts.count == 2, let port = UInt16(parts[1], radix: 16) else { return nil }
            let bytes = stride(from: 0, to: parts[0].count, by: 8).flatMap { start in
                withUnsafeBytes(of: UInt32(parts[0].dropFirst(start).prefix(8), radix: 16) ?? 0) { [UInt8]($0) }
            }
            // Java listens at an IPv4 address with an IPv6 socket.
            let isMapped = bytes.starts(with: [UInt8](repeating: 0, count: 10) + [0xFF, 0xFF])
            (host, self.port) = (isMapped ? Array(bytes.suffix(4)) : bytes, port)
        }
    }

    let id: pid_t

    /// Whether it is a JVM, which compiles for a long time under load.
    var isJava: Bool { name == "java" || TextFile.read("/proc/\(id)/maps", limit: 4 << 20).contains("/libjvm.so") }

    /// Finds the process to measure: this one or the descendant that listens at the address.
    ///
    /// - Returns: a sentence for the result, unless this process itself listens there.
    /// - Throws: if it cannot be a server, because it listens nowhere.
    func server(at address: Address) throws(LoadError) -> (id: pid_t, remark: String?) {
        let (endpoint, subject) = (try Endpoint(address), "process \(id) (\(name))")
        if listens(at: endpoint) { return (id, nil) }
        if let child = descendants.first(where: { $0.listens(at: endpoint) }) {
            return (
                child.id,
                "\(subject) does not listen at \(address), so its child \(child.id) (\(child.name)) is measured"
            )
        }
        let listeners = listeners
        if listeners?.isEmpty == true {
            throw LoadError(
                .usage,
                "\(subject) does not serve \(address); give the pid that `ss -ltnp` shows for port \(address.port)")
        }
        // A server in a container or behind a relay may listen at another port, and so does any other server.
        let reason = listeners == nil ? "does not show its sockets to this user" : "does not listen at \(address)"
        return (id, "WARNING: \(subject) \(reason), so its CPU time and memory may not be the server's")
    }

    private var name: String { TextFile.read("/proc/\(id)/comm", limit: 64).filter { $0 >= " " && $0 <= "~" } }

    private var descendants: [ServerProcess] {
        (TextFile.names(in: "/proc/\(id)/task") ?? []).flatMap {
            TextFile.read("/proc/\(id)/task/\($0)/children", limit: 65_536).split(separator: " ")
        }.compactMap { pid_t($0).map(ServerProcess.init) }.flatMap { [$0] + $0.descendants }
    }

    /// Of a container with its own network, only the port is compared, because its addresses may be translated.
    private func listens(at endpoint: Endpoint) -> Bool {
        let hosts = (listeners ?? []).filter { $0.port == endpoint.address.port }.map(\.host)
        guard Self.link("/proc/\(id)/ns/net") == Self.link("/proc/self/ns/net") else { return !hosts.isEmpty }
        return hosts.contains { host in host == endpoint.hostBytes || host.allSatisfy { $0 == 0 } && endpoint.isLocal }
    }

    /// Nil if this user may not read the descriptors of the process.
    private var listeners: [Listener]? {
        let targets = (TextFile.names(in: "/proc/\(id)/fd") ?? []).compactMap { Self.link("/proc/\(id)/fd/\($0)") }
        guard !targets.isEmpty else { return nil }
        let (sockets, listening) = (Set(targets), "0A")
        let rows = ["tcp", "tcp6"].flatMap { TextFile.read("/proc/\(id)/net/\($0)").split(separator: "\n") }
        return rows.compactMap { row in
            let fields = row.split(separator: " ")
            guard fields.count > 9, fields[3] == listening, sockets.contains("socket:[\(fields[9])]") else {
                return nil
            }
            return Listener(fields[1])
        }
    }

    /// The beginning of a link's target.
    private static func link(_ path: String) -> String? {
        var bytes = [UInt8](repeating: 0, count: 64)
        let count = bytes.withUnsafeMutableBytes {
            readlink(path, $0.baseAddress!.assumingMemoryBound(to: CChar.self), $0.count)
        }
        return count < 0 ? nil : String(decoding: bytes[..<count], as: UTF8.self)
    }
}
