import SecureTransport

/// TLS on the port of brokers and clients (protocol.md 5.6): plain and secured connections share it, told apart by their
/// first byte.
package struct RemotingTLSOptions: Hashable, Sendable {
    /// RocketMQ's `tls.server.mode`.
    package enum Mode: String, Sendable, CaseIterable {
        /// TLS connections are closed.
        case disabled
        /// Both kinds are served. RocketMQ's default, and ours.
        case permissive
        /// Plain connections are closed.
        case enforcing
    }

    /// PEM files by their paths. A certificate and its key belong together: they are looked at again while the node runs, and
    /// taken when both have changed.
    package struct Files: Hashable, Sendable {
        /// The certificate, followed by intermediate ones.
        package var certificate: String
        /// Its key.
        package var privateKey: String
        /// The key's password, if it has one.
        package var password: String?

        /// Two files.
        package init(certificate: String, privateKey: String, password: String? = nil) {
            (self.certificate, self.privateKey, self.password) = (certificate, privateKey, password)
        }
    }

    /// What is served. Default permissive.
    package var mode = Mode.permissive
    /// What the node shows; nil makes a certificate for testing at the first connection that wants one (`isForTesting`), or else
    /// closes TLS connections, as RocketMQ does.
    package var files: Files?
    /// RocketMQ's `tls.test.mode.enable`: without files, a certificate is made that proves nothing. Default true, as RocketMQ's.
    package var isForTesting = true
    /// What clients must show. Default nothing.
    package var clientCertificates = ServerCredentials.ClientCertificates.none
    /// Who must have issued the clients' certificates, a PEM file's path; nil takes any.
    package var authority: String?
    /// What is agreed on with clients. Default: TLS 1.2 and 1.3, with OpenSSL's choice of ciphers.
    package var ciphers = CipherChoice()

    /// RocketMQ's defaults.
    package init() {}
}
