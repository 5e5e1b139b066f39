// The self-signed certificates of RocketMQ's test mode. An ECDSA key takes no time to make, and RocketMQ's clients accept it.
// An RSA key takes up to a second of CPU time, so it is made only when it is needed.

import Basics
import COpenSSL

/// A key and a certificate that is signed with it. Sendable because neither is changed.
private final class SelfSigned: @unchecked Sendable {
    let key: OpaquePointer
    let certificate: OpaquePointer

    /// Takes ownership of the key. Nil if OpenSSL has failed to make the key or the certificate.
    init?(key: OpaquePointer?) {
        guard let key, let certificate = hearsay_self_signed(key) else {
            EVP_PKEY_free(key)
            return nil
        }
        (self.key, self.certificate) = (key, certificate)
    }

    deinit {
        X509_free(certificate)
        EVP_PKEY_free(key)
    }
}

/// The RSA certificate for clients that cannot use ECDSA. The first of them makes it, on the thread of its handshake.
final class RSAFallback: Sendable {
    private let identity = Locked<SelfSigned?>(nil)

    var hasKey: Bool { identity.withLock { $0 != nil } }

    /// Adds the certificate to one connection, because the shared context must not change. False if that fails.
    fileprivate func add(to ssl: OpaquePointer?) -> Bool {
        let rsa = identity.withLock { identity in
            if identity == nil { identity = SelfSigned(key: hearsay_generate_rsa_key()) }
            return identity
        }
        guard let rsa else { return false }
        return SSL_use_cert_and_key(ssl, rsa.certificate, rsa.key, nil, 1) == 1
    }
}

extension TLSContext {
    /// Whether a client's handshake has made an RSA key.
    var hasFallbackKey: Bool { rsaFallback?.hasKey == true }

    /// Makes the key that the ciphers need. Called once, by `init`.
    func showGenerated(for ciphers: CipherChoice) throws(SecureTransportError) {
        let key = ciphers.needsRSA ? hearsay_generate_rsa_key() : hearsay_generate_ecdsa_key()
        guard let own = SelfSigned(key: key),
            withExtendedLifetime(own, { SSL_CTX_use_cert_and_key(raw, own.certificate, own.key, nil, 1) }) == 1
        else { throw SecureTransportError(subject: "a certificate for testing", reason: OpenSSLErrors.words()) }
        if ciphers.needsRSA { return }
        let fallback = RSAFallback()
        rsaFallback = fallback
        SSL_CTX_set_cert_cb(
            raw,
            { ssl, fallback in
                if hearsay_ssl_can_use_ecdsa(ssl) == 1 { return 1 }
                return Unmanaged<RSAFallback>.fromOpaque(fallback!).takeUnretainedValue().add(to: ssl) ? 1 : 0
            }, Unmanaged.passUnretained(fallback).toOpaque())
    }
}
