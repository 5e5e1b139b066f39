import Basics
import Platform
import SecureTransport

/// The certificate in use on the remoting port, and its renewal.
final class RemotingTLS {
    /// As given.
    let options: RemotingTLSOptions

    private let platform: any Platform
    private let log: NodeLog
    /// What a new connection is secured with; nil while there is no certificate.
    private var context: TLSContext?
    /// For outgoing connections, by whether they show the certificate.
    private var clientContexts: [Bool: TLSContext] = [:]
    /// Whether the node uses a certificate for testing, and has had no TLS client yet.
    private var awaitsFirstClient = false
    private var watch: CertificateWatch?

    /// Loads the files, if any are named.
    ///
    /// - Throws: what is wrong with one of them.
    init(_ options: RemotingTLSOptions, platform: any Platform, log: NodeLog) throws(SecureTransportError) {
        self.options = options
        self.platform = platform
        self.log = log
        guard let files = options.files else {
            awaitsFirstClient = options.isForTesting
            // A faulty authority file must abort startup, and no client should wait for an RSA key that all of them need.
            if options.isForTesting, options.authority != nil || options.ciphers.needsRSA { context = try generate() }
            return
        }
        let paths = CertificateWatch.Paths(
            certificate: files.certificate, privateKey: files.privateKey, authority: options.authority)
        let contents = try paths.read(from: platform.files)
        context = try Self.load(contents, options)
        watch = CertificateWatch(paths, used: contents, platform: platform, log: log) {
            [weak self] (new) throws(SecureTransportError) in
            self?.context = try Self.load(new, options)
            self?.clientContexts = [:]
        }
    }

    /// Nil in mode disabled.
    static func made(
        _ options: RemotingTLSOptions?, platform: any Platform, log: NodeLog
    ) throws(PlatformError) -> RemotingTLS? {
        guard let options, options.mode != .disabled else { return nil }
        do throws(SecureTransportError) {
            return try RemotingTLS(options, platform: platform, log: log)
        } catch {
            throw PlatformError(operation: error.subject, name: "TLS", message: error.reason)
        }
    }

    /// When the certificate in use expires; nil if it is a generated one.
    var expiry: WallTime? { context?.expiry }

    /// See `CertificateWatch.refusedSince`.
    var refusedSince: Instant? { watch?.refusedSince }

    /// Begins to look for changes of the files.
    func start() { watch?.start() }

    func stop() { watch?.stop() }

    /// What a new connection is secured with; nil if there is no certificate. The one for testing is made at the first call,
    /// so that a node without TLS clients does not spend time and memory on OpenSSL.
    func contextForClient() -> TLSContext? {
        guard awaitsFirstClient else { return context }
        awaitsFirstClient = false
        do throws(SecureTransportError) {
            if context == nil { context = try generate() }
            log.certificateGenerated()
        } catch {
            log.certificateRefused(error, isRenewal: false)
        }
        return context
    }

    /// What probes and requests to other nodes are secured with; nil if OpenSSL cannot make it. It accepts any certificate, because
    /// a probe carries no secret. Requests to other nodes are signed only if this node's certificate file or authority verifies them.
    ///
    /// - Parameter showsCertificate: whether a server that asks for a certificate gets the node's.
    func clientContext(showsCertificate: Bool) -> TLSContext? {
        if let context = clientContexts[showsCertificate] { return context }
        var credentials = ClientCredentials()
        if showsCertificate, let files = options.files,
            let certificate = try? CredentialFile(reading: files.certificate, from: platform.files),
            let privateKey = try? CredentialFile(reading: files.privateKey, from: platform.files)
        {
            credentials.identity = (certificate, privateKey, files.password)
            credentials.nodeCertificate = certificate
            credentials.nodeAuthority = options.authority.flatMap {
                try? CredentialFile(reading: $0, from: platform.files)
            }
            credentials.acceptsUnverified = true
        }
        clientContexts[showsCertificate] = try? TLSContext(client: credentials)
        return clientContexts[showsCertificate]
    }

    /// With a certificate that proves nothing; those of clients are judged all the same.
    private func generate() throws(SecureTransportError) -> TLSContext {
        var credentials = ServerCredentials(identity: .generated)
        credentials.clientCertificates = options.clientCertificates
        credentials.ciphers = options.ciphers
        if let path = options.authority {
            credentials.authority = try CredentialFile(reading: path, from: platform.files)
        }
        let context = try TLSContext(server: credentials)
        context.onFallbackKey = log.rsaCertificateGenerated
        return context
    }

    private static func load(
        _ contents: CertificateWatch.Contents, _ options: RemotingTLSOptions
    ) throws(SecureTransportError) -> TLSContext {
        guard let files = options.files else { preconditionFailure("no files to load") }
        var credentials = ServerCredentials(
            identity: .files(
                certificate: CredentialFile(name: files.certificate, bytes: contents.certificate),
                privateKey: CredentialFile(name: files.privateKey, bytes: contents.privateKey),
                password: files.password))
        credentials.clientCertificates = options.clientCertificates
        credentials.ciphers = options.ciphers
        credentials.authority = options.authority.map { CredentialFile(name: $0, bytes: contents.authority) }
        return try TLSContext(server: credentials)
    }
}
