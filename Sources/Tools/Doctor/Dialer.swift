import Basics
import ClusterView
import Platform
import Remoting
import RemotingTransport

/// Sends requests with the TLS mode and the credentials of the client.
package struct Dialer {
    /// Waits for DNS, so that later connections need not, and calls back with whether it has answered.
    package typealias NameLookup = (Address, _ timeout: Duration, @escaping (Bool) -> Void) -> Void

    /// Addresses that are asked at the same time, each on up to four connections. An ordinary user may open 1,024 files.
    static let batchSize = 240
    /// Requests that wait at one server at the same time. They share one timeout, and a broker's queue locks wait behind them.
    private static let turnSize = 64

    let platform: any Platform
    /// The same platform with TLS; nil without TLS.
    let secured: (any Platform)?
    let sign: RequestSigner?
    package var timeout: Duration
    let lookUp: NameLookup

    /// - Parameter lookUp: without it, the time of each lookup counts against `timeout`.
    package init(
        platform: any Platform, secured: (any Platform)?, sign: RequestSigner?, timeout: Duration,
        lookUp: NameLookup? = nil
    ) {
        (self.platform, self.secured, self.sign, self.timeout) = (platform, secured, sign, timeout)
        self.lookUp = lookUp ?? { _, _, done in done(true) }
    }

    /// Sends a request to a port of which nothing is known: padded, and first without TLS, so that it is harmless at any port.
    package func greet(
        _ address: Address, with request: RemotingCommand,
        _ done: @escaping (Result<RemotingCommand, PortFailure>) -> Void
    ) {
        var first = request.harmlessAtAnyPort
        // A signature can be replayed, so one that is meant for TLS does not leave without it.
        if secured == nil { sign?(&first) } else { first.announceTLS() }
        lookUp(address, timeout) { [first] isAnswered in
            guard isAnswered else { return done(.failure(.unknownHost)) }
            FirstContact(first, to: address, on: platform, timeout: timeout) { outcome in
                if case .failure(let failure) = outcome, failure != .closed { return done(outcome) }
                guard secured != nil else { return done(outcome) }
                ask(address, [request.harmlessAtAnyPort]) { done($0[0].mapError(PortFailure.init(withTLS:))) }
            }
        }
    }

    /// Sends the requests at once on a new connection, and closes it. The port must have answered a greeting.
    package func ask(_ address: Address, _ requests: [RemotingCommand], _ done: @escaping ([CallResult]) -> Void) {
        var options = RemotingConnectionOptions()
        (options.connectTimeout, options.sign) = (timeout, sign)
        let connection = RemotingConnection(platform: secured ?? platform, address: address, options: options)
        let finish: ([CallResult]) -> Void = {
            connection.close()
            done($0)
        }
        gather(requests, finish) { connection.call($0, timeout: timeout, completion: $1) }
    }

    /// Like `ask`, for any number of requests.
    func askInTurn(_ address: Address, _ requests: [RemotingCommand], _ done: @escaping ([CallResult]) -> Void) {
        Self.inTurns(requests, send: { ask(address, $0, $1) }, then: done)
    }

    /// Sends a few requests at a time. After a turn without any answer, the rest fail without being sent.
    static func inTurns(
        _ requests: [RemotingCommand], send: @escaping ([RemotingCommand], @escaping ([CallResult]) -> Void) -> Void,
        then done: @escaping ([CallResult]) -> Void
    ) {
        func proceed(after found: [CallResult]) {
            let rest = requests[found.count...]
            if rest.isEmpty { return done(found) }
            send(Array(rest.prefix(turnSize))) { results in
                proceed(after: found + (results.allSatisfy { $0.code == nil } ? rest.map { _ in results[0] } : results))
            }
        }
        proceed(after: [])
    }

    /// Returns one list of results for each list of requests.
    func askInTurn(_ address: Address, lists: [[RemotingCommand]], _ done: @escaping ([[CallResult]]) -> Void) {
        askInTurn(address, Array(lists.joined())) { results in
            var rest = results[...]
            done(lists.map { $0.map { _ in rest.removeFirst() } })
        }
    }

    func wait(until instant: Instant, _ done: @escaping () -> Void) {
        var timer: (any PlatformTimer)?
        timer = platform.makeTimer {
            timer.take()?.cancel()
            done()
        }
        timer?.start(at: instant)
    }

    /// A client that can also send Hearsay's own requests to a NameServer. The caller closes it.
    func client(of address: Address) -> ClusterClient {
        ClusterClient(platform: secured ?? platform, nodes: [("\(address)", address)], timeout: timeout, sign: sign)
    }
}

/// Like `gather`, with at most `Dialer.batchSize` tasks at a time.
package func inBatches<Input, Output>(
    _ inputs: [Input], start: @escaping (Input, @escaping (Output) -> Void) -> Void,
    then done: @escaping ([Output]) -> Void
) {
    func proceed(after found: [Output]) {
        if found.count == inputs.count { return done(found) }
        gather(inputs[found.count...].prefix(Dialer.batchSize), { proceed(after: found + $0) }, start: start)
    }
    proceed(after: [])
}
