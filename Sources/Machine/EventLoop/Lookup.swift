import Basics
import CLibuv
import Glibc
import Platform

/// One caller's wait for the addresses of a name.
final class Lookup {
    private let query: NameQuery

    /// Starts; `completion` is called once on the loop, unless the lookup is abandoned.
    init(_ host: String, on loop: EventLoop, completion: @escaping (NameAnswer) -> Void) throws(PlatformError) {
        query = try NameQuery.running(for: host, on: loop)
        query.callers.append((self, completion))
    }

    func abandon() { query.remove(self) }
}

/// One name being looked up on a worker thread, for all callers of a loop. It outlasts them, so that `NameAnswers` gets a slow answer.
final class NameQuery {
    /// Above this number, a query without callers is cancelled. It is twice the largest number of nodes.
    private static let queueLimit = 128

    fileprivate var callers: [(lookup: Lookup, completion: (NameAnswer) -> Void)] = []
    private let host: String
    private let start = Clock.monotonic()
    private weak var owner: Resolutions?
    private let request = UnsafeMutablePointer<uv_getaddrinfo_t>.allocate(capacity: 1)

    static func running(for host: String, on loop: EventLoop) throws(PlatformError) -> NameQuery {
        if let query = loop.resolutions.queries[host] { return query }
        return try NameQuery(host, on: loop)
    }

    private init(_ host: String, on loop: EventLoop) throws(PlatformError) {
        self.host = host
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        request.pointee.data = Unmanaged.passRetained(self).toOpaque()
        let status = uv_getaddrinfo(
            loop.uv, request,
            { request, status, answers in
                Unmanaged<NameQuery>.fromOpaque(request!.pointee.data).takeRetainedValue().finished(status, answers)
                uv_freeaddrinfo(answers)
            }, host, nil, &hints)
        guard status == 0 else {
            Unmanaged.passUnretained(self).release()
            throw PlatformError("look up \(host)", status: status)
        }
        owner = loop.resolutions
        owner?.queries[host] = self
    }

    deinit { request.deallocate() }

    fileprivate func remove(_ lookup: Lookup) {
        callers.removeAll { $0.lookup === lookup }
        if callers.isEmpty, let owner, owner.queries.count > Self.queueLimit { cancel() }
    }

    /// Takes the query off the queue, if it has not begun.
    func cancel() {
        leave()
        uv_cancel(UnsafeMutableRawPointer(request).assumingMemoryBound(to: uv_req_t.self))
    }

    private func leave() {
        owner?.queries[host] = nil
        owner = nil
    }

    private func finished(_ status: Int32, _ list: UnsafeMutablePointer<addrinfo>?) {
        guard owner != nil else { return }
        leave()
        let answer = NameAnswers.take(list, status: status, for: host, since: start)
        // One completion may abandon the lookup of another caller.
        while !callers.isEmpty { callers.removeFirst().completion(answer) }
    }
}
