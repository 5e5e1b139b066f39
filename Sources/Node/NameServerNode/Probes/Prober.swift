// The failure detector's connections to brokers' listen ports. The detector decides when to dial, send and close.

import Basics
import FailureDetector
import NameServerCore
import Platform
import Remoting
import RemotingTransport
import SecureTransport

/// Carries out `ProbeCommand`s, and reports what comes of them.
final class Prober {
    /// CHECK_CLIENT_CONFIG changes nothing, and a broker answers it from a thread pool that administration cannot block.
    static let request = RemotingCommand(request: RequestCode.checkClientConfig, body: Array("{}".utf8)).encoded(
        as: .json)

    /// Outlives it.
    private unowned let node: NameServerNode
    private var connections: [ProbeID: ProbeConnection] = [:]
    /// The brokers that get the node's certificate first. RocketMQ's default rejects one that it does not know, so the others do not.
    private var shownCertificate: Set<BrokerID> = []
    private var isStopped = false
    /// Reused for every response, so that reading one allocates nothing.
    fileprivate var header = CommandHeader()

    init(node: NameServerNode) { self.node = node }

    func stop() {
        isStopped = true
        for id in connections.keys.sorted(by: { ($0.broker.number, $0.serial) < ($1.broker.number, $1.serial) }) {
            carryOut(.close(id))
        }
    }

    func carryOut(_ command: ProbeCommand) {
        switch command {
        case .dial(let id, let target): dial(id, target)
        case .send(let id): connections[id]?.send()
        case .close(let id): connections.removeValue(forKey: id)?.abandon()
        }
    }

    /// - Parameter isSecondTry: whether the broker has just rejected the other way.
    private func dial(_ id: ProbeID, _ target: ProbeTarget, isSecondTry: Bool = false) {
        let showsCertificate = shownCertificate.contains(id.broker)
        let context = target.isSecure ? node.tls?.clientContext(showsCertificate: showsCertificate) : nil
        guard !isStopped, connections.count < node.options.probes.connectionLimit, context != nil || !target.isSecure
        else {
            return node.detect(.broker(id.broker, .probeEnded(serial: id.serial, .failed)))
        }
        let connection = ProbeConnection(id, to: target, showsCertificate, isSecondTry: isSecondTry, prober: self)
        let timeout = node.core.detector.timeouts.dial
        connections[id] = connection
        connection.stream =
            if let context {
                SecureStream.connect(
                    on: node.platform, to: target.address, timeout: timeout, context: context, handler: connection)
            } else {
                node.platform.connect(to: target.address, timeout: timeout, options: .init(), handler: connection)
            }
    }

    /// Dials the other way at once. The detector learns only that both ways have failed.
    fileprivate func rejected(_ connection: ProbeConnection) {
        let id = connection.id
        guard !connection.isSecondTry, node.tls?.options.files != nil else {
            return report(.probeEnded(serial: id.serial, .rejected), on: id)
        }
        connections[id] = nil
        if connection.showsCertificate {
            shownCertificate.remove(id.broker)
        } else {
            shownCertificate.insert(id.broker)
        }
        node.advance { dial(id, connection.target, isSecondTry: true) }
    }

    fileprivate func report(_ event: BrokerEvent, on id: ProbeID) {
        if case .probeEnded = event { connections[id] = nil }
        node.advance { node.detect(.broker(id.broker, event)) }
    }
}

/// One connection to a listen port.
private final class ProbeConnection: StreamHandler {
    /// Bytes of a response. The longest that a broker sends has a stack trace of about 1 KB in its remark.
    private static let frameLimit = 64 << 10
    private static let accessDenied = "org.apache.rocketmq.acl.common.AclException"

    var stream: (any ByteStream)?
    let id: ProbeID
    let target: ProbeTarget
    let showsCertificate: Bool, isSecondTry: Bool
    /// Nil once the detector has given the connection up.
    private weak var prober: Prober?

    init(_ id: ProbeID, to target: ProbeTarget, _ showsCertificate: Bool, isSecondTry: Bool, prober: Prober) {
        (self.id, self.target, self.prober) = (id, target, prober)
        (self.showsCertificate, self.isSecondTry) = (showsCertificate, isSecondTry)
    }

    func send() { Prober.request.withUnsafeBytes { stream?.write($0) } }

    func abandon() {
        prober = nil
        stream?.close()
    }

    func streamOpened(_ stream: any ByteStream) {
        send()
        prober?.report(.probeOpened(serial: id.serial), on: id)
    }

    func stream(
        _ stream: any ByteStream, received bytes: UnsafeRawBufferPointer, output: inout ByteWriter
    ) -> Consumption {
        do {
            return try Consumption.frames(in: bytes, limit: Self.frameLimit) { frame throws(RemotingError) in
                guard let prober else { return false }
                try prober.header.decode(frame)
                guard prober.header.isResponse else { return true }
                let isDenied = prober.header.remark?.starts(with: Self.accessDenied.utf8) == true
                prober.report(.probeAnswered(serial: id.serial, isAccessDenied: isDenied), on: id)
                return self.prober != nil
            }
        } catch {
            // Something else than a broker listens there, which counts as a port that closes without an answer.
            stream.close()
            return Consumption(consumed: bytes.count)
        }
    }

    func streamClosed(_ stream: any ByteStream, reason: CloseReason) {
        self.stream = nil
        if case .secure(.certificateRefused) = reason {
            prober?.rejected(self)
        } else {
            prober?.report(.probeEnded(serial: id.serial, end(by: reason)), on: id)
        }
    }

    private func end(by reason: CloseReason) -> ProbeEnd {
        switch reason {
        case .system(let error) where error.name == "ECONNREFUSED": .refused
        case .system(let error): ["ECONNRESET", "EPIPE"].contains(error.name) ? .closed : .failed
        case .connectTimeout, .secure(.handshakeTimeout), .slowPeer, .idle: .failed
        case .local, .endOfStream, .secure: .closed
        }
    }
}
