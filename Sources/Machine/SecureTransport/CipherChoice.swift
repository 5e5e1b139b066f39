import COpenSSL

/// What a server of the remoting protocol agrees on: RocketMQ's `tls.protocols` and `tls.ciphers`, as Java names them.
public struct CipherChoice: Hashable, Sendable {
    /// Of TLS 1.3, in OpenSSL's words; nil for OpenSSL's choice.
    private var suites: String?
    /// Of TLS 1.2, in OpenSSL's words; nil for OpenSSL's choice.
    private var ciphers: String?
    private var oldest = TLS1_2_VERSION
    private var newest = TLS1_3_VERSION

    /// TLS 1.2 and 1.3 with OpenSSL's choice of ciphers.
    public init() {}

    /// - Parameters:
    ///   - protocols: as `TLSv1.2`. Older ones than that are known, and never served; nil for both that are.
    ///   - ciphers: as `TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256`; nil for OpenSSL's choice.
    /// - Throws: which name nobody knows, or that nothing is left to agree on.
    public init(protocols: [String]?, ciphers names: [String]?) throws(SecureTransportError) {
        var served: Set = [TLS1_2_VERSION, TLS1_3_VERSION]
        if let protocols {
            let known = ["SSLv2Hello", "SSLv3", "TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"]
            if let unknown = protocols.first(where: { !known.contains($0) }) {
                throw Self.refusal("tls.protocols", "'\(unknown)' is not one of \(known.joined(separator: ", "))")
            }
            if !protocols.contains("TLSv1.2") { served.remove(TLS1_2_VERSION) }
            if !protocols.contains("TLSv1.3") { served.remove(TLS1_3_VERSION) }
        }
        if let names {
            let words = try names.map { (name) throws(SecureTransportError) in try Self.openSSLName(of: name) }
            suites = words.filter { $0.hasPrefix("TLS_") }.joined(separator: ":")
            ciphers = words.filter { !$0.hasPrefix("TLS_") }.joined(separator: ":")
            if suites == "" { served.remove(TLS1_3_VERSION) }
            if ciphers == "" { served.remove(TLS1_2_VERSION) }
        }
        guard let oldest = served.min(), let newest = served.max() else {
            throw Self.refusal(
                names == nil ? "tls.protocols" : "tls.ciphers",
                "no usable protocol and cipher remain; TLSv1.2 and TLSv1.3 are supported, each with its own ciphers")
        }
        (self.oldest, self.newest) = (oldest, newest)
    }

    /// Whether no client can use an ECDSA certificate. Every suite of TLS 1.3 allows one.
    package var needsRSA: Bool { newest == TLS1_2_VERSION && ciphers?.split(separator: "-").contains("ECDSA") == false }

    private static func refusal(_ key: String, _ reason: String) -> SecureTransportError {
        SecureTransportError(subject: key, reason: reason)
    }

    /// Of a cipher's name in the standards, which is also Java's.
    private static func openSSLName(of name: String) throws(SecureTransportError) -> String {
        let found = OPENSSL_cipher_name(name).map { String(cString: $0) } ?? "(NONE)"
        guard found != "(NONE)" else {
            throw refusal(
                "tls.ciphers",
                "'\(name)' is not a known cipher; use names such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256")
        }
        return found
    }

    /// Makes a server's context agree on nothing else.
    func apply(to context: OpaquePointer) throws(SecureTransportError) {
        ERR_clear_error()
        guard hearsay_ssl_set_versions(context, oldest, newest) == 1,
            suites.map({ $0.isEmpty || SSL_CTX_set_ciphersuites(context, $0) == 1 }) ?? true,
            ciphers.map({ $0.isEmpty || SSL_CTX_set_cipher_list(context, $0) == 1 }) ?? true
        else { throw Self.refusal("tls.ciphers", OpenSSLErrors.words()) }
    }
}
