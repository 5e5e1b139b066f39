import Basics
import CLibuv
import Glibc
import Platform

/// The addresses of a name in the resolver's order, with port 0, or why there are none.
typealias NameAnswer = Result<[SocketAddress], PlatformError>

/// Keeps the answers of slow lookups for the whole process.
///
/// With one silent DNS server every lookup takes 5 s, which is longer than any connect timeout. Connections then use the last
/// answer, and renew it in the background. Nothing is kept while DNS is fast.
enum NameAnswers {
    /// Half of the shortest connect timeout, which is the console's.
    private static let slow = Duration.milliseconds(500)
    /// The age at which a used answer is renewed. It is above the 10 s that a lookup takes to fail.
    static let renewal = Duration.seconds(15)
    /// The age at which an answer is no longer used.
    private static let life = Duration.seconds(600)
    /// Brokers choose some of the names, so their number is limited.
    private static let nameLimit = 1_024
    private static let kept = Locked<[String: (answer: NameAnswer, at: Instant)]>([:])

    static func last(for host: String) -> (answer: NameAnswer, age: Duration)? {
        guard let entry = kept.withLock({ $0[host] }) else { return nil }
        let age = Clock.monotonic() - entry.at
        return age < life ? (entry.answer, age) : nil
    }

    /// Reads the result of a lookup, and keeps it if it was slow. `status` is libuv's.
    static func take(_ list: UnsafeMutablePointer<addrinfo>?, status: Int32, for host: String, since start: Instant)
        -> NameAnswer
    {
        let found =
            list.map { sequence(first: $0) { $0.pointee.ai_next }.compactMap { SocketAddress($0.pointee, port: 0) } }
            ?? []
        let answer: NameAnswer = found.isEmpty ? .failure(failure(of: host, status)) : .success(found)
        let now = Clock.monotonic()
        kept.withLock { kept in
            if kept.count >= nameLimit { kept.removeAll() }
            kept[host] = now - start >= slow ? (answer, now) : nil
        }
        return answer
    }

    private static func failure(of host: String, _ status: Int32) -> PlatformError {
        var error = PlatformError("look up \(host)", status: status == 0 ? UV_EAI_NODATA.rawValue : status)
        error.message = "the DNS lookup failed: \(error.message)"
        return error
    }

    /// Looks a name up on the calling thread.
    static func lookUp(_ host: String) -> NameAnswer {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        let start = Clock.monotonic()
        let error = getaddrinfo(host, nil, &hints, &list) == EAI_AGAIN ? UV_EAI_AGAIN : UV_EAI_NONAME
        defer { if list != nil { freeaddrinfo(list) } }
        return take(list, status: error.rawValue, for: host, since: start)
    }
}
