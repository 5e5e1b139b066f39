import Basics
import EventLoop
import Glibc
import Platform
import Remoting
import RemotingTransport
import SecureTransport

/// Answers and counts probes, with or without TLS, until it is released.
///
/// Each broker has its own port, because a node does not probe brokers that share an address. The ports have their own thread,
/// so they also answer while the load generator connects or measures another server.
final class ProbeResponder {
    /// A listener of `EventLoop` has a socket and a reserve descriptor.
    static let filesPerPort = 2

    /// The `host:port` of each broker.
    let addresses: [String]
    private let mailbox: Mailbox<LoopTask>
    private let thread: BackgroundThread
    private let state: SharedState

    /// Returns when all ports are open. The thread runs on `core`, or on any core if that is nil.
    init(ports: Int, host: String, core: Int?) throws(LoadError) {
        let state = SharedState()
        let thread = try BackgroundThread {
            do {
                if let core { try Pinning.pinThisThread(to: core) }
                try Self.serve(ports: ports, host: host, state)
            } catch {
                state.start.withLock { $0 = .failure(LoadError(.machine, "\(error)")) }
            }
        }
        (addresses, mailbox) = try state.waitForStart()
        (self.thread, self.state) = (thread, state)
    }

    deinit {
        mailbox.send { $0.stop() }
        thread.join()
    }

    /// What the brokers have answered since `resetCounts`.
    var answers: ProbeAnswers {
        let (brokers, answers) = state.counts.withLock { ($0.brokers.count, $0.answers) }
        return ProbeAnswers(listeningBrokers: addresses.count, answeringBrokers: brokers, answers: answers)
    }

    /// Call it before the brokers register with another server.
    func resetCounts() { state.counts.withLock { $0 = ([], 0) } }

    private static func serve(ports: Int, host: String, _ state: SharedState) throws {
        let context = try TLSContext(server: ServerCredentials(identity: .generated))
        let loop = try EventLoop()
        // A stopped loop must run too, to release the ports that were opened before an error.
        defer { loop.run() }
        do {
            let addresses = try (0..<ports).map { broker in
                let handler = SharedPortListener(on: loop, context: context, handler: ProbedPort(broker, state))
                return try loop.listen(at: Address(host: host, port: 0), options: .init(), handler: handler).address
                    .description
            }
            let mailbox = loop.mailbox
            state.start.withLock { $0 = .success((addresses, mailbox)) }
        } catch {
            loop.stop()
            throw error
        }
    }
}

/// What the responder's thread reports to its owner.
private final class SharedState: Sendable {
    typealias Started = (addresses: [String], mailbox: Mailbox<LoopTask>)

    let start = Locked<Result<Started, LoadError>?>(nil)
    let counts = Locked<(brokers: Set<Int>, answers: Int)>(([], 0))

    func waitForStart() throws(LoadError) -> Started {
        while true {
            if let result = start.withLock({ $0 }) { return try result.get() }
            usleep(1_000)
        }
    }
}

/// The port of one broker, and the handler of all its connections.
private final class ProbedPort: ListenerHandler, StreamHandler {
    private let broker: Int
    private let state: SharedState

    init(_ broker: Int, _ state: SharedState) { (self.broker, self.state) = (broker, state) }

    func accept(_ stream: any ByteStream) -> (any StreamHandler)? { self }
    func streamOpened(_ stream: any ByteStream) {}
    func streamClosed(_ stream: any ByteStream, reason: CloseReason) {}

    func stream(
        _ stream: any ByteStream, received bytes: UnsafeRawBufferPointer, output: inout ByteWriter
    ) -> Consumption {
        do {
            return try Consumption.frames(in: bytes) { frame throws(RemotingError) in
                answer(try RemotingCommand(decoding: frame), into: &output)
                return true
            }
        } catch {
            stream.close()
            return Consumption(consumed: bytes.count)
        }
    }

    /// Other requests are refused, so that a client that finds this broker in a route does not take a send for stored.
    private func answer(_ request: RemotingCommand, into output: inout ByteWriter) {
        let isProbe = request.code == RequestCode.checkClientConfig
        let code = isProbe ? ResponseCode.success : ResponseCode.requestCodeNotSupported
        RemotingCommand.response(to: request, code: code).encode(into: &output)
        guard isProbe else { return }
        state.counts.withLock { [broker] in
            $0.brokers.insert(broker)
            $0.answers += 1
        }
    }
}
