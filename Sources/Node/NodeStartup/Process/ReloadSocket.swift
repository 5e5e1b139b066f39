// How `hearsay reload` finds a node and gets its verdict. SIGHUP asks for the reload, so the kernel decides who may. The verdict
// returns over an abstract Unix socket, which needs neither a port nor a writable directory, and which another sandbox can reach
// although it cannot see the node in /proc.

import Glibc
import LocalSystem

/// What came of a reload.
package struct ReloadVerdict {
    package let isApplied: Bool
    /// The changes, or the errors.
    package let lines: [String]
}

/// A node's socket. Nobody watches it: a command connects before it sends the signal.
final class ReloadSocket {
    private let descriptor: Int32

    /// Nil if the system has no such sockets. SIGHUP then works without a verdict.
    init?(node: String) {
        // The random part keeps others from taking the name first.
        let random = String(UInt64.random(in: 0...UInt64.max), radix: 16)
        let name = Array("\(ReloadTarget.prefix)\(random)-\(ReloadTarget.shortened(node))".utf8)
        guard let descriptor = unixSocket(name, { bind($0, $1, $2) == 0 && listen($0, SOMAXCONN) == 0 }) else {
            return nil
        }
        self.descriptor = descriptor
    }

    deinit { close(descriptor) }

    /// Reloads, and sends the verdict to the commands that were waiting before that. Its lines can quote a secret, so only root
    /// and the node's user get them.
    func answer(_ reload: () -> ReloadVerdict) {
        // Each descriptor is open during the reload, so those whose command has gone are closed at once.
        var (waiting, byte) = ([Int32](), UInt8(0))
        while case let connection = accept(descriptor, nil, nil), connection >= 0 {
            if recv(connection, &byte, 1, Int32(MSG_DONTWAIT)) < 0 {
                waiting.append(connection)
            } else {
                close(connection)
            }
        }
        let verdict = reload()
        for connection in waiting {
            let isTrusted = [0, geteuid()].contains(peer(of: connection)?.user)
            let lines = isTrusted ? verdict.lines : ["the node's log has the details"]
            let bytes = Array(
                ([verdict.isApplied ? ReloadTarget.applied : "refused"] + lines).joined(separator: "\n").utf8)
            _ = send(connection, bytes, bytes.count, Int32(MSG_DONTWAIT | MSG_NOSIGNAL))
            close(connection)
        }
    }
}

/// A node of this host, with an open connection for its verdict.
package final class ReloadTarget {
    fileprivate static let prefix = "hearsay-node-", applied = "applied"

    /// Its name, shortened.
    package let name: String
    package let process: pid_t
    private let descriptor: Int32

    /// The part of a node's name that fits the name of a socket.
    package static func shortened(_ name: String) -> String { String(decoding: name.utf8.prefix(64), as: UTF8.self) }

    /// The nodes in this network namespace whose processes can be named from here.
    package static var all: [ReloadTarget] {
        let table = String(decoding: (try? readFile("/proc/self/net/unix", limit: 64 << 20)) ?? [], as: UTF8.self)
        let names = table.split(separator: "\n").compactMap {
            $0.split(separator: " @", maxSplits: 1).dropFirst().first
        }
        return Set(names.filter { $0.hasPrefix(prefix) }).compactMap(ReloadTarget.init).sorted {
            $0.process < $1.process
        }
    }

    private init?(socket name: Substring) {
        guard let descriptor = unixSocket(Array(name.utf8), { connect($0, $1, $2) == 0 }) else { return nil }
        guard let process = peer(of: descriptor)?.process, process > 0 else {
            close(descriptor)
            return nil
        }
        (self.descriptor, self.process) = (descriptor, process)
        self.name = String(name.dropFirst(Self.prefix.count).drop { $0 != "-" }.dropFirst())
    }

    deinit { close(descriptor) }

    /// Waits for the verdict on a SIGHUP that was sent after `all`; nil if none comes.
    package func verdict(withinSeconds seconds: Int32) -> ReloadVerdict? {
        var wanted = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        var (bytes, buffer) = ([UInt8](), [UInt8](repeating: 0, count: 1 << 16))
        while poll(&wanted, 1, seconds * 1_000) == 1, case let count = read(descriptor, &buffer, buffer.count),
            count > 0
        {
            bytes += buffer[..<count]
        }
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
        return lines.first.map { ReloadVerdict(isApplied: $0 == Self.applied, lines: Array(lines.dropFirst())) }
    }
}

/// A new socket that does not block, after `use` has bound or connected it to an abstract name; nil if that has failed.
private func unixSocket(_ name: [UInt8], _ use: (Int32, UnsafePointer<sockaddr>, socklen_t) -> Bool) -> Int32? {
    var address = sockaddr_un()
    guard name.count < MemoryLayout.size(ofValue: address.sun_path) else { return nil }
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: [0] + name) }
    let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
    guard descriptor >= 0 else { return nil }
    let length = socklen_t(MemoryLayout<sa_family_t>.size + 1 + name.count)
    let isUsable = withUnsafeBytes(of: &address) {
        use(descriptor, $0.baseAddress!.assumingMemoryBound(to: sockaddr.self), length)
    }
    if !isUsable { close(descriptor) }
    return isUsable ? descriptor : nil
}

/// The other end of a connection, as the kernel knows it. Glibc's `ucred` is not visible from Swift.
private func peer(of descriptor: Int32) -> (process: pid_t, user: uid_t)? {
    var credentials: (process: pid_t, user: uid_t, group: gid_t) = (0, 0, 0)
    var size = socklen_t(MemoryLayout.size(ofValue: credentials))
    guard getsockopt(descriptor, SOL_SOCKET, SO_PEERCRED, &credentials, &size) == 0 else { return nil }
    return (credentials.process, credentials.user)
}
