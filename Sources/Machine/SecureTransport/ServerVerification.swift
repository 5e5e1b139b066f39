// How a client of the remoting protocol verifies a server, and whether it may sign requests for it.

import COpenSSL
import Platform

/// The part of a client's `TLSContext` that judges servers.
final class ServerVerification {
    fileprivate let hasTrust: Bool
    fileprivate let signsUnverified: Bool
    /// The first certificate of `ClientCredentials.nodeCertificate`.
    private let exact: OpaquePointer?

    /// Loads what the credentials trust into the context, which must keep the result.
    init(_ credentials: ClientCredentials, for context: TLSContext) throws(SecureTransportError) {
        let files = [credentials.authority, credentials.nodeAuthority, credentials.nodeCertificate].compactMap { $0 }
        for file in files { try context.trust(file) }
        var chain: [OpaquePointer] = []
        if let file = credentials.nodeCertificate { chain = try readCertificates(file) }
        chain.dropFirst().forEach(X509_free)
        (hasTrust, signsUnverified, exact) = (!files.isEmpty, credentials.signsUnverified, chain.first)
        // A certificate file usually ends with an intermediate CA, and not with the root.
        X509_STORE_set_flags(SSL_CTX_get_cert_store(context.raw), UInt(X509_V_FLAG_PARTIAL_CHAIN))
        SSL_CTX_set_cert_verify_callback(
            context.raw,
            { store, exact in
                if let exact, X509_cmp(X509_STORE_CTX_get0_cert(store), OpaquePointer(exact)) == 0 { return 1 }
                return X509_verify_cert(store)
            }, UnsafeMutableRawPointer(exact))
        // With SSL_VERIFY_NONE, OpenSSL still verifies and keeps the result, but the handshake goes on.
        let isRequired = hasTrust && !credentials.acceptsUnverified
        SSL_CTX_set_verify(context.raw, isRequired ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, nil)
    }

    deinit { X509_free(exact) }
}

extension TLSEngine {
    /// Sets the host name or IP address that the server's certificate must have. Gossip does not check names.
    func expect(host: String) {
        guard context.verification != nil else { return }
        let parameters = SSL_get0_param(ssl)
        if X509_VERIFY_PARAM_set1_ip_asc(parameters, host) == 1 { return }
        let name = host.hasSuffix(".") ? String(host.dropLast()) : host
        // No name, or an empty one, would turn the check off. No certificate is issued for the reserved name `invalid`.
        if name.isEmpty || X509_VERIFY_PARAM_set1_host(parameters, name, 0) != 1 {
            X509_VERIFY_PARAM_set1_host(parameters, "invalid", 0)
        }
    }

    /// Why OpenSSL has not accepted the peer's certificate.
    var verificationError: String { String(cString: X509_verify_cert_error_string(SSL_get_verify_result(ssl))) }
}

extension SecureStream: VerifyingStream {
    /// A signature can be replayed, so an unverified server gets none.
    package var objectionToSigning: SecureFailure? {
        guard let verification = engine.context.verification, !verification.signsUnverified else { return nil }
        guard verification.hasTrust else { return .unverifiedServer("no CA is given for it") }
        guard SSL_get0_peer_certificate(engine.ssl) != nil else { return .unverifiedServer("it has none") }
        return SSL_get_verify_result(engine.ssl) == X509_V_OK ? nil : .unverifiedServer(engine.verificationError)
    }
}
