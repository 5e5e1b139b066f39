import Basics
import Platform
import Remoting
import RemotingTransport

/// The connection of RocketMQ's Java client to one address, as `NettyRemotingClient` of 5.x keeps it.
///
/// All calls share one attempt to connect, and wait for its end whatever their own timeouts are. A call that times out closes
/// the connection, which fails the other calls on it at once.
final class JavaConnection {
    typealias Answer = Result<RemotingCommand, RemotingCallError>

    private struct Call {
        var request: RemotingCommand
        var deadline: Instant
        var completion: (Answer) -> Void
    }

    /// `connectTimeoutMillis`.
    private static let connectTimeout = Duration.seconds(3)
    /// A real timeout starts a moment after its send was due, so it ends after a send that is due exactly one timeout later.
    /// This keeps that order in virtual time.
    private static let moment = Duration.microseconds(1)

    private let platform: any Platform
    private let connection: RemotingConnection
    private var awaitingConnect: [Call] = []
    private var hasOpened = false

    var address: Address { connection.address }
    var isOpen: Bool { connection.isOpen }
    /// Called with each request that the other side sends.
    var onRequest: ((RemotingCommand) -> Void)? {
        get { connection.onRequest }
        set { connection.onRequest = newValue }
    }

    init(platform: any Platform, address: Address) {
        self.platform = platform
        var options = RemotingConnectionOptions()
        options.connectTimeout = Self.connectTimeout + Self.moment
        connection = RemotingConnection(platform: platform, address: address, options: options)
        connection.onOpen = { [weak self] in self?.connectEnded(nil) }
        connection.onClose = { [weak self] reason in
            guard let self else { return }
            // If it was open, the waiting calls are retries, which have begun the next attempt to connect.
            if hasOpened { hasOpened = false } else { connectEnded(reason) }
        }
    }

    /// Calls back exactly once.
    func call(_ request: RemotingCommand, timeout: Duration, completion: @escaping (Answer) -> Void) {
        let call = Call(request: request, deadline: platform.now + timeout, completion: completion)
        if isOpen { return transmit(call) }
        awaitingConnect.append(call)
        connection.connectIfNeeded()
    }

    /// Answers a request of the other side.
    func answer(_ response: RemotingCommand) { connection.answer(response) }

    /// Fails all calls.
    func close() {
        connection.close()
        connectEnded(.local)
    }

    private func connectEnded(_ failure: CloseReason?) {
        hasOpened = failure == nil
        let calls = awaitingConnect
        awaitingConnect = []
        for call in calls {
            if let failure { call.completion(.failure(.closed(failure))) } else { transmit(call) }
        }
    }

    private func transmit(_ call: Call) {
        let left = call.deadline - platform.now
        guard left > .zero else { return call.completion(.failure(.timeout)) }
        connection.call(call.request, timeout: left + Self.moment, completion: call.completion)
    }
}
