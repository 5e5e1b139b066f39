import Basics
import Platform
import Remoting
import RemotingTransport

/// Why an address has given no answer in RocketMQ's protocol.
package enum PortFailure: Error, Equatable {
    case unknownHost
    /// The connection is refused, or fails at once for another reason.
    case refused(String)
    /// Packets are dropped.
    case silent
    /// It accepts the connection, and sends nothing.
    case hung
    /// It closes the connection without an answer, as a server that enforces TLS does.
    case closed
    case http, grpc, replication, otherProtocol
    case tls(String)
    /// This command cannot verify the certificate. Clients may still accept it.
    case unverified(String)

    init(withTLS error: RemotingCallError) {
        // A client that verifies refuses an expired certificate, whatever name and CA it uses.
        if case .closed(.secure(.unverifiedServer(let reason))) = error, !reason.contains("has expired") {
            self = .unverified(reason)
        } else {
            self = .tls(error.description)
        }
    }

    /// What a connection that has ended without a byte shows.
    init(_ reason: CloseReason, wasOpen: Bool) {
        switch reason {
        case .connectTimeout: self = .silent
        case .secure(let failure): self = .tls(failure.description)
        case .system(let error) where !wasOpen:
            self = error.name.hasPrefix("EAI_") ? .unknownHost : .refused(error.message)
        default: self = .closed
        }
    }

    package var text: String {
        switch self {
        case .unknownHost: "the name does not resolve on this host"
        case .refused(let message): message
        case .silent: "it is silent: the attempt to connect timed out"
        case .hung: "it accepts the connection, but does not answer"
        case .closed:
            "it closes the connection without an answer: it requires TLS, or is another port, such as that for gossip (9877)"
        case .http: "this is an HTTP port, such as that of a console"
        case .grpc: "this is a gRPC port, such as port 8081 of a proxy"
        case .replication: "this is a broker's replication port"
        case .otherProtocol: "it answers in another protocol"
        case .tls(let reason): reason.contains("TLS failed: ") ? reason : "TLS failed: \(reason)"
        case .unverified(let reason): "its TLS certificate cannot be verified (\(reason))"
        }
    }

    /// Nil if the port belongs to another service.
    func fix(for server: String) -> String? {
        switch self {
        case .unknownHost: "correct the name, or the DNS of this host"
        case .refused: "check that the \(server) runs and listens at this port, and that no firewall rejects it"
        case .silent: "check that its host is up, and that firewalls let this host reach the port"
        case .hung:
            "check whether the \(server) is hung or overloaded, and that this is not a broker's replication port (10912)"
        case .closed:
            "check the port; if it is right, turn on TLS in the client (-Dtls.enable=true), and repeat this command with --tls"
        case .tls: "check the port, the TLS mode and the certificates of both sides; the \(server)'s log has the reason"
        case .unverified:
            "use a name or address that the certificate has, and give its CA with --tls-authority; or use --tls-insecure instead"
        case .http, .grpc, .replication, .otherProtocol: nil
        }
    }
}

/// Sends one request in one write to a port of which nothing is known, and classifies the first bytes that come back.
final class FirstContact: StreamHandler {
    typealias Outcome = Result<RemotingCommand, PortFailure>

    private let request: [UInt8]
    private var completion: ((Outcome) -> Void)?
    private var stream: (any ByteStream)?
    private var timer: (any PlatformTimer)?
    private var isOpen = false

    /// Keeps itself alive until it has called back.
    @discardableResult init(
        _ request: RemotingCommand, to address: Address, on platform: any Platform, timeout: Duration,
        completion: @escaping (Outcome) -> Void
    ) {
        (self.request, self.completion) = (request.encoded(as: .json), completion)
        timer = platform.makeTimer { [self] in
            let isResolving = (stream as? any ResolvingStream)?.isResolving == true
            finish(.failure(isOpen ? .hung : isResolving ? .unknownHost : .silent))
        }
        timer?.start(at: platform.now + timeout)
        stream = platform.connect(to: address, timeout: timeout, options: StreamOptions(), handler: self)
    }

    func streamOpened(_ stream: any ByteStream) {
        isOpen = true
        request.withUnsafeBytes { stream.write($0) }
    }

    func stream(_ stream: any ByteStream, received bytes: UnsafeRawBufferPointer, output: inout ByteWriter)
        -> Consumption
    {
        guard let outcome = Self.classify(bytes) else { return Consumption(consumed: 0, needed: bytes.count + 1) }
        finish(outcome)
        return Consumption(consumed: bytes.count)
    }

    func streamClosed(_ stream: any ByteStream, reason: CloseReason) {
        finish(.failure(PortFailure(reason, wasOpen: isOpen)))
    }

    /// Nil if more bytes are needed.
    private static func classify(_ bytes: UnsafeRawBufferPointer) -> Outcome? {
        // A TLS alert.
        if bytes.starts(with: [0x15, 0x03]) { return .failure(.closed) }
        guard bytes.count >= 9 else { return nil }
        if bytes.starts(with: "HTTP/".utf8) { return .failure(.http) }
        // HTTP/2 begins with a frame of settings for stream 0.
        if bytes[3..<9].elementsEqual([4, 0, 0, 0, 0, 0]) { return .failure(.grpc) }
        // The replication port repeats the end of the request.
        if bytes.prefix(8).allSatisfy({ $0 == 0xFF }) { return .failure(.replication) }
        do {
            guard case .frame(let frame) = try Frame.first(in: bytes) else { return nil }
            let answer = try RemotingCommand(decoding: frame)
            return answer.isResponse ? .success(answer) : .failure(.otherProtocol)
        } catch {
            return .failure(.otherProtocol)
        }
    }

    private func finish(_ outcome: Outcome) {
        guard let completion = completion.take() else { return }
        timer.take()?.cancel()
        stream.take()?.close()
        completion(outcome)
    }
}
