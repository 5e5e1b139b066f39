import Basics
import CLibuv
import Glibc
import Platform

extension SocketAddress {
    /// Addresses to listen at; a name is looked up at once, blocking.
    static func toListen(at address: Address) throws(PlatformError) -> SocketAddress {
        if let numeric = SocketAddress(numeric: address) { return numeric }
        let kept = (try? NameAnswers.last(for: address.host)?.answer.get()).map(NameAnswer.success)
        switch kept ?? NameAnswers.lookUp(address.host) {
        case .success(let found): return found[0].with(port: address.port)
        case .failure(let error): throw PlatformError(operation: error.operation, name: "EAI", message: error.message)
        }
    }

    /// Our end of a connected stream.
    static func local(of tcp: UnsafeMutablePointer<uv_tcp_t>) -> SocketAddress? {
        var storage = sockaddr_storage()
        var length = Int32(MemoryLayout<sockaddr_storage>.size)
        let status = withUnsafeMutableBytes(of: &storage) {
            uv_tcp_getsockname(tcp, $0.baseAddress!.assumingMemoryBound(to: sockaddr.self), &length)
        }
        return status == 0 ? SocketAddress(storage) : nil
    }

    /// Our end of a bound socket.
    static func local(of descriptor: Int32) -> SocketAddress? {
        var storage = sockaddr_storage()
        var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
        let status = withUnsafeMutableBytes(of: &storage) {
            getsockname(descriptor, $0.baseAddress!.assumingMemoryBound(to: sockaddr.self), &length)
        }
        return status == 0 ? SocketAddress(storage) : nil
    }
}

/// Makes a socket that listens; errors name the address. The port may be in TIME_WAIT, but not in use.
///
/// 0.0.0.0 is every address, as in Java, and so takes in those of IPv6 where there are any.
func makeListeningSocket(at address: Address, backlog: Int32) throws(PlatformError) -> Int32 {
    if address.host == "0.0.0.0",
        let both = try? listeningSocket(at: Address(host: "::", port: address.port), backlog, takesBoth: true)
    {
        return both
    }
    return try listeningSocket(at: address, backlog, takesBoth: false)
}

private func listeningSocket(
    at address: Address, _ backlog: Int32, takesBoth: Bool
) throws(PlatformError) -> Int32 {
    let target = try SocketAddress.toListen(at: address)
    let kind = Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue)
    let descriptor = socket(target.family, kind, 0)
    let size = socklen_t(MemoryLayout<Int32>.size)
    var yes: Int32 = 1
    var no: Int32 = 0
    guard descriptor >= 0, setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &yes, size) == 0,
        !takesBoth || setsockopt(descriptor, Int32(IPPROTO_IPV6), IPV6_V6ONLY, &no, size) == 0,
        target.withSockaddr({ bind(descriptor, $0, $1) }) == 0,
        Glibc.listen(descriptor, backlog) == 0
    else {
        let error = PlatformError("listen on \(address)")
        if descriptor >= 0 { Glibc.close(descriptor) }
        throw error
    }
    return descriptor
}
