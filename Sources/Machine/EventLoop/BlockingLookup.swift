import Basics
import Glibc

/// Looks up several names at once, for a program that runs no loop yet.
package final class BlockingLookup {
    /// Long enough for the resolver to give up on one silent server (5 s), and to ask the next.
    package static let timeout = Duration.seconds(6)

    private let host: String
    private let answer = Locked<NameAnswer?>(nil)

    /// The addresses of each host in digits, as `Platform.resolve` chooses them. A host without a timely answer has none.
    package static func addresses(of hosts: [String], within limit: Duration = timeout) -> [String: [String]] {
        let (lookups, deadline) = (Set(hosts).map { BlockingLookup($0) }, Clock.monotonic() + limit)
        var result: [String: [String]] = [:]
        for lookup in lookups {
            result[lookup.host] = lookup.addresses(within: deadline - Clock.monotonic()) ?? []
        }
        return result
    }

    /// Waits for the answer. Nil if it has not come yet; a later call can still get it.
    package func addresses(within limit: Duration) -> [String]? {
        let deadline = Clock.monotonic() + limit
        while answer.withLock({ $0 == nil }), Clock.monotonic() < deadline { usleep(1_000) }
        return answer.withLock { $0 }.map { Resolution.chosen(((try? $0.get()) ?? []).map(\.address)).map(\.host) }
    }

    /// Starts a lookup. A name gets its own thread, because a lookup cannot be interrupted.
    package init(_ host: String) {
        self.host = host
        if Address(host: host, port: 0).isNumeric || !startThread() { run() }
    }

    private func startThread() -> Bool {
        var thread = pthread_t()
        let status = pthread_create(
            &thread, nil,
            {
                Unmanaged<BlockingLookup>.fromOpaque($0!).takeRetainedValue().run()
                return nil
            }, Unmanaged.passRetained(self).toOpaque())
        if status == 0 { pthread_detach(thread) } else { Unmanaged.passUnretained(self).release() }
        return status == 0
    }

    private func run() {
        let found = NameAnswers.lookUp(host)
        answer.withLock { $0 = found }
    }
}
