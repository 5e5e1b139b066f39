/// Why a secured stream ended for the sake of its security. The text says what an operator can do about it.
public enum SecureFailure: Error, Hashable, Sendable {
    /// What arrived is no TLS.
    case notTLS
    /// The handshake was not done within `SecureOptions.handshakeTimeout`.
    case handshakeTimeout
    /// The peer sent more than `SecureOptions.handshakeLimit` bytes before the handshake was done.
    case handshakeTooLong
    /// The peer closed the connection during the handshake and gave no reason.
    case peerLeft
    /// The peer, who dialled us, offered keys that are none of ours; their ids, in hexadecimal, are safe to show.
    case unknownKey([String])
    /// The peer, who dialled us, offered no key at all.
    case noKeyOffered
    /// The peer, whom we dialled, does not know our key, whose id is this.
    case keyRefused(String)
    /// We have keys, and the peer answered with a certificate.
    case certificateInsteadOfKey
    /// The peer showed no certificate.
    case noPeerCertificate
    /// We do not accept the peer's certificate, for this reason.
    case peerCertificate(String)
    /// A client of the remoting protocol cannot verify the server's certificate, for this reason.
    case unverifiedServer(String)
    /// The peer does not accept our certificate, for this reason.
    case certificateRefused(String)
    /// The peer speaks only versions of TLS that we do not.
    case version
    /// Bytes after the handshake were damaged, injected or out of order.
    case damaged
    /// The connection ended without the peer saying so under TLS: bytes may be missing at the end.
    case truncated
    /// The handler left more than `SecureOptions.plaintextLimit` bytes unread, or asked for a frame larger than that.
    case tooMuchUnread
    /// Anything else, in OpenSSL's words.
    case failed(String)
}

/// A stream whose server may be unverified.
package protocol VerifyingStream {
    /// Why requests on this open stream must not be signed; nil if they may be.
    var objectionToSigning: SecureFailure? { get }
}

extension SecureFailure {
    /// Whether the two sides answered each other and do not fit together: the peer is up, and trying again does not help.
    public var isRefusal: Bool {
        switch self {
        case .notTLS, .unknownKey, .noKeyOffered, .keyRefused, .certificateInsteadOfKey, .noPeerCertificate,
            .peerCertificate, .unverifiedServer, .certificateRefused, .version:
            true
        // A proxy, or a kernel, may have answered for a peer that is down.
        case .handshakeTimeout, .handshakeTooLong, .peerLeft, .damaged, .truncated, .tooMuchUnread, .failed: false
        }
    }
}

extension SecureFailure: CustomStringConvertible {
    /// One clause for a log line: what happened, and what to do. Never shows a key.
    public var description: String {
        switch self {
        case .notTLS:
            "the peer does not use TLS: configure keys or certificates (and remove `insecure`) on both nodes, "
                + "and check the port"
        case .handshakeTimeout: "the TLS handshake timed out: the peer accepts connections but does not answer"
        case .handshakeTooLong: "the peer sent too many bytes before the TLS handshake was done"
        case .peerLeft: "the peer closed the connection during the TLS handshake: see its log for the reason"
        case .unknownKey(let ids):
            "this node does not have the peer's key \(ids.joined(separator: ", ")); put the same preSharedKeys "
                + "file on both nodes"
        case .noKeyOffered:
            "the peer offered no pre-shared key: give both nodes preSharedKeys, or both a certificate"
        case .keyRefused(let id):
            "the peer does not have this node's key \(id); put the same preSharedKeys file on both nodes"
        case .certificateInsteadOfKey:
            "the peer uses a certificate and this node uses pre-shared keys: configure the same method on both nodes"
        case .noPeerCertificate:
            "the peer presented no certificate: give both nodes certificate, privateKey and authority, or both "
                + "preSharedKeys"
        case .peerCertificate(let reason):
            "the peer's certificate is not accepted (\(reason)): it must be issued by a CA in this node's authority file"
        case .unverifiedServer(let reason):
            "the server's TLS certificate cannot be verified (\(reason)): it must have the name or address that you "
                + "use, and its CA must be in --tls-authority; or use --tls-insecure instead"
        case .certificateRefused(let reason):
            "the peer does not accept this node's certificate (\(reason)): it must be issued by a CA in the "
                + "peer's authority file"
        case .version:
            "no common TLS version: the peer offers only versions that are too old, or that tls.protocols excludes"
        case .damaged: "data was corrupted or modified in transit"
        case .truncated: "the connection ended without a TLS close notification"
        case .tooMuchUnread: "the peer sent a frame that is too large"
        case .failed(let words): "TLS failed: \(words)"
        }
    }

    /// The description for a reader who does not know yet that it is about TLS.
    package var sentence: String { if case .failed = self { description } else { "TLS failed: \(description)" } }
}
