import Basics
import Platform
import Remoting

/// Finds out whether a NameServer accepts a PROXY header. Apache's closes the connection before 5.1.4 (protocol.md 5.7).
///
/// It sends a message that changes nothing: a lookup of the cluster, or the TLS hello of the client. A closed connection alone
/// proves nothing, because a node also closes connections, for example plain ones when it enforces TLS. So the header counts
/// as refused only if the same message is answered without it.
struct HeaderProbe {
    enum Verdict { case accepted, refused, unknown }

    let platform: any Platform
    let target: Address
    /// For each of the two connections, until its first byte.
    let timeout: Duration

    /// Calls back once, on a later turn of the loop.
    func run(_ greeting: ClientGreeting, completion: @escaping (Verdict) -> Void) {
        let message = greeting.tlsHello ?? RemotingCommand(request: RequestCode.getBrokerClusterInfo).encoded()
        send(greeting.header + message) { outcome in
            guard outcome == .closed else { return completion(outcome == .failed ? .unknown : .accepted) }
            send(message) { outcome in
                // A TLS alert is no proof: the reset that follows it may have discarded the same alert a moment ago.
                guard case .answered(let first) = outcome, greeting.tlsHello == nil || first == FrameTap.tlsHandshake
                else { return completion(.unknown) }
                completion(.refused)
            }
        }
    }

    private func send(_ bytes: [UInt8], completion: @escaping (Attempt.Outcome) -> Void) {
        let attempt = Attempt(completion)
        let stream = platform.connect(to: target, timeout: timeout, options: StreamOptions(), handler: attempt)
        bytes.withUnsafeBytes { stream.write($0) }
        attempt.timer = platform.makeTimer { stream.close() }
        attempt.timer?.start(at: platform.now + timeout)
    }
}

/// One connection of a probe, which ends with the first byte of the answer.
private final class Attempt: StreamHandler {
    enum Outcome: Equatable {
        case answered(firstByte: UInt8)
        /// The NameServer closed the connection without an answer.
        case closed
        /// There was no connection, or no answer in time.
        case failed
    }

    var timer: (any PlatformTimer)?
    private var outcome = Outcome.failed
    private let completion: (Outcome) -> Void

    init(_ completion: @escaping (Outcome) -> Void) { self.completion = completion }

    func streamOpened(_ stream: any ByteStream) { outcome = .closed }

    func stream(
        _ stream: any ByteStream, received bytes: UnsafeRawBufferPointer, output: inout ByteWriter
    ) -> Consumption {
        if outcome == .closed, let first = bytes.first { outcome = .answered(firstByte: first) }
        stream.close()
        return Consumption(consumed: bytes.count)
    }

    func streamClosed(_ stream: any ByteStream, reason: CloseReason) {
        timer?.cancel()
        timer = nil
        if case .local = reason, outcome == .closed { outcome = .failed }
        completion(outcome)
    }
}
