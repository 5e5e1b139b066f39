// TLS as RocketMQ's programs use it on their own port (protocol.md 5.6): the server has a certificate, clients may have one, and
// whom to trust is optional on both sides. Nodes among themselves use `Credentials`, which always prove both sides.

import COpenSSL

/// What a server of the remoting protocol shows, and what it asks of its clients.
public struct ServerCredentials: Sendable {
    /// What it shows.
    public enum Identity: Sendable {
        /// A certificate (followed by intermediate ones), and its key with the key's password if it has one. All in PEM.
        case files(certificate: CredentialFile, privateKey: CredentialFile, password: String?)
        /// A new key and a certificate that nobody vouches for, as in RocketMQ's test mode: hides what is sent, proves nothing.
        /// The first client that cannot use ECDSA blocks its loop while an RSA key is made.
        case generated
    }

    /// Whether clients show a certificate: RocketMQ's `tls.server.need.client.auth`.
    public enum ClientCertificates: String, Sendable, CaseIterable {
        /// They are not asked.
        case none
        /// They are asked, and may have none.
        case optional
        /// Without one there is no connection.
        case require
    }

    /// What it shows.
    public var identity: Identity
    /// What it asks for. Default: nothing.
    public var clientCertificates = ClientCertificates.none
    /// Who must have issued the clients' certificates; nil takes any, as RocketMQ does with `tls.server.authClient=false`.
    public var authority: CredentialFile?
    /// What it agrees on. Default: TLS 1.2 and 1.3, with OpenSSL's choice of ciphers.
    public var ciphers = CipherChoice()

    /// Whether, without an `authority`, every certificate of a client is rejected. A broker in RocketMQ's test mode does that.
    package var trustsNobody = false

    /// A server that asks its clients for nothing.
    public init(identity: Identity) { self.identity = identity }
}

/// What a client of the remoting protocol shows, and whom it trusts.
public struct ClientCredentials: Sendable {
    /// Who must have issued the server's certificate, which must also have the dialled host name or IP address. Nil connects
    /// to any server, as RocketMQ does with `tls.client.authServer=false`, and leaves it unverified.
    public var authority: CredentialFile?
    /// Whether requests to an unverified server are signed. Default false, because that server could replay the signature.
    public var signsUnverified = false
    /// A cluster's `tls.certificate`. Its first certificate is trusted at any address, also when it has expired, because one
    /// certificate may serve all nodes. The others count as authorities.
    package var nodeCertificate: CredentialFile?
    /// A cluster's `tls.authority`, which is trusted in addition to `authority`.
    package var nodeAuthority: CredentialFile?
    /// Whether a server that fails verification is still used, as an unverified one. Default false.
    package var acceptsUnverified = false
    /// The client's own certificate and key, for servers that ask; nil shows none.
    public var identity: (certificate: CredentialFile, privateKey: CredentialFile, password: String?)?

    /// A client that verifies no server and has no certificate.
    public init() {}
}

extension TLSContext {
    /// A server's side of the remoting port: TLS 1.2 and 1.3.
    ///
    /// - Throws: what is wrong with one of the files; or OpenSSL's words when no key can be made.
    public convenience init(server credentials: ServerCredentials) throws(SecureTransportError) {
        try self.init(side: .server, oldest: TLS1_2_VERSION)
        try credentials.ciphers.apply(to: raw)
        SSL_CTX_set_alpn_select_cb(
            raw,
            { ssl, _, _, offered, length, _ in
                Transit.of(ssl!).pointee.note(protocols: UnsafeBufferPointer(start: offered, count: Int(length)))
                return SSL_TLSEXT_ERR_NOACK
            }, nil)
        switch credentials.identity {
        case .files(let certificate, let privateKey, let password):
            try show(certificate, privateKey, password: password, allowsShortKeys: true)
        case .generated: try showGenerated(for: credentials.ciphers)
        }
        let demand =
            switch credentials.clientCertificates {
            case .none: SSL_VERIFY_NONE
            case .optional: SSL_VERIFY_PEER
            case .require: SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT
            }
        if let authority = credentials.authority {
            try trust(authority)
        } else if !credentials.trustsNobody {
            SSL_CTX_set_cert_verify_callback(raw, { _, _ in 1 }, nil)
        }
        SSL_CTX_set_verify(raw, demand, nil)
    }

    /// A client's side of the remoting port: TLS 1.2 and 1.3.
    ///
    /// - Throws: what is wrong with one of the files.
    public convenience init(client credentials: ClientCredentials) throws(SecureTransportError) {
        try self.init(side: .client, oldest: TLS1_2_VERSION)
        if let (certificate, privateKey, password) = credentials.identity {
            try show(certificate, privateKey, password: password, allowsShortKeys: true)
        }
        verification = try ServerVerification(credentials, for: self)
    }
}
