// Requests and connections that the node turns away before the core sees them. Each refusal is logged with the peer and the
// reason. Repeats are rate-limited.

import Basics
import GossipCore
import NameServerCore
import Platform
import Remoting
import SecureTransport

/// Why the node closed a connection.
enum ConnectionRefusal {
    /// It sent something that is not a frame of RocketMQ's protocol, or one above a limit.
    case malformed(RemotingError)
    case grpc
    case http
    case plainText
    case tlsDisabled
    case noCertificate
    case tlsFailed(SecureFailure)
    case slowReader

    /// Without a handshake the node does not learn which protocol a TLS client wants.
    private static let grpcHint = ". If it is a gRPC client, give it the address of a proxy instead"

    /// The protocol that these first bytes belong to; nil if it is none that people send to port 9876 by mistake.
    init?(foreignBytes bytes: UnsafeRawBufferPointer) {
        let methods = ["GET ", "POST", "HEAD", "PUT ", "OPTI", "DELE", "PATC", "CONN"]
        if bytes.starts(with: "PRI ".utf8) {
            self = .grpc
        } else if methods.contains(where: { bytes.starts(with: $0.utf8) }) {
            self = .http
        } else if bytes.starts(with: [SecureStream.firstByte, 3]) {
            self = .tlsDisabled
        } else {
            return nil
        }
    }

    func text(_ options: NodeOptions) -> String {
        switch self {
        case .malformed(let error) where error.code == .frameLength:
            "its frame is not within the limit of \(options.frameLimit) bytes (limits.frameBytes): \(error.context)"
        case .malformed(let error): "it sent a frame that cannot be read: \(error)"
        case .grpc:
            "it uses gRPC (HTTP/2). RocketMQ's gRPC clients need the address of a proxy, usually port 8081, not "
                + "of a NameServer"
        case .http:
            "it uses HTTP. Health checks and metrics have their own port (nodes.http, serve --http), and "
                + "RocketMQ's gRPC clients need a proxy"
        case .plainText: "it does not use TLS, and tls.mode (tls.server.mode) is enforcing"
        case .tlsDisabled: "it uses TLS, and tls.mode (tls.server.mode) is disabled" + Self.grpcHint
        case .noCertificate:
            "it uses TLS, and this node has no certificate: set tls.certificate (tls.server.certPath)" + Self.grpcHint
        case .tlsFailed(.noPeerCertificate): "it has no client certificate, and tls.clientCertificates is require"
        case .tlsFailed(.peerCertificate(let reason)):
            "its client certificate is not accepted (\(reason)): it must be issued by tls.authority"
        case .tlsFailed(let failure): failure.sentence
        case .slowReader:
            "it left more than \(options.stream.unsentLimit) bytes of responses unread (limits.unsentBytes)"
        }
    }
}

extension NameServerNode {
    func logRefusal(_ refusal: ConnectionRefusal, of peer: Address) {
        let text = refusal.text(options)
        log.write(
            .warning, "connectionRefused", "closed the connection of \(peer): \(text)",
            ["event": "connectionRefused", "address": "\(peer)"], platform.now,
            about: "\(peer.host) \(text.filter { !$0.isNumber })")
    }

    /// Refuses the request in `header` if it needs a store that the node may not open or that is damaged, and returns whether it did.
    func refusesWithoutStore(_ output: inout ByteWriter) -> Bool {
        // A lost key must not pass for one that is not set, and an export of a part would replace a good backup.
        if keyValues?.damage != nil, !header.isResponse,
            [RequestCode.getKVConfig, RequestCode.getKVListByNamespace, RequestCode.getAllKVConfig].contains(
                header.code)
        {
            refuse("the key-value store of this node is damaged, and no peer has repaired it yet", &output)
            return true
        }
        guard let path = options.forbiddenStore, !header.isResponse else { return false }
        switch header.code {
        case RequestCode.putKVConfig, RequestCode.getKVConfig, RequestCode.deleteKVConfig,
            RequestCode.getKVListByNamespace, RequestCode.getAllKVConfig:
            refuse("key-values are not available: this node may not enter the directory of \(path)", &output)
            return true
        default: return false
        }
    }

    /// Refuses the request in `header` if it is a replicated write that cannot be ordered, and says whether it did.
    func refusesUnorderedWrite(of connection: ClientConnection, _ output: inout ByteWriter) -> Bool {
        // An invalid request gets its own error, because a retry would not help.
        guard header.code == RequestCode.putKVConfig || header.code == RequestCode.deleteKVConfig, !header.isResponse,
            header.field("namespace") != nil, header.field("key") != nil, gossip?.core.replicatesKeyValues == true
        else { return false }
        advance()
        guard gossip?.core.canOrderWrites(at: platform.now) == false else { return false }
        let text =
            "this node was paused and cannot order this write against those of its peers; retry in a few seconds"
        log.write(
            .warning, "writeRefused", "refused a write from \(connection.remoteAddress): \(text)",
            ["event": "writeRefused"], platform.now, about: "")
        refuse(text, &output)
        return true
    }

    private func refuse(_ text: String, _ output: inout ByteWriter) {
        guard !header.isOneway else { return }
        let mark = ResponseFrame.begin(
            &output, code: ResponseCode.systemError, opaque: header.opaque, remark: text)
        ResponseFrame.end(&output, mark)
    }
}
