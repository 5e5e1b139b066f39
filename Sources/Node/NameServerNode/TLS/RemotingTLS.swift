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
    private(set) var context: TLSContext?
    private var probeContext: TLSContext?
    /// Whether keys for testing are made on demand, and the RSA key is still missing. A failure ends this, too.
    private var canGenerate = false
    /// A trial doubles the cost of a handshake. After this many, the RSA key is made in the background, which ends the trials.
    private var trialsLeft = 100
    /// What to do when the worker has made the key; empty while none works on it.
    private var waiting: [() -> Void] = []
    private var watch: CertificateWatch?

    /// Loads the files, if any are named.
    ///
    /// - Throws: what is wrong with one of them.
    init(_ options: RemotingTLSOptions, platform: any Platform, log: NodeLog) throws(SecureTransportError) {
        self.options = options
        self.platform = platform
        self.log = log
        guard let files = options.files else {
            // At once, for who may connect must not depend on a file that nobody has looked at.
            if let path = options.authority, options.isForTesting {
                var credentials = generatedCredentials
                credentials.authority = try CredentialFile(reading: path, from: platform.files)
                context = try TLSContext(server: credentials)
                log.certificateGenerated()
            }
            canGenerate = options.isForTesting && context == nil
            return
        }
        let paths = CertificateWatch.Paths(
            certificate: files.certificate, privateKey: files.privateKey, authority: options.authority)
        let contents = try paths.read(from: platform.files)
        context = try Self.load(contents, options)
        watch = CertificateWatch(paths, used: contents, platform: platform, log: log) {
            [weak self] (new) throws(SecureTransportError) in
            self?.context = try Self.load(new, options)
            self?.probeContext = nil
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

    /// Begins to look for changes of the files.
    func start() { watch?.start() }

    func stop() { watch?.stop() }

    /// Whether a TLS connection that begins with these records must wait for `generateKey`.
    func needsKey(for records: UnsafeRawBufferPointer) -> Bool {
        guard canGenerate else { return false }
        guard context?.accepts(hello: records) == true else { return true }
        trialsLeft -= 1
        if trialsLeft == 0 { generateKey {} }
        return false
    }

    /// Makes a certificate for testing on a worker: with an ECDSA key at the first call, and also an RSA key at the second.
    /// Few clients need RSA, and on a busy host that key takes longer than the 3 s that they wait.
    func generateKey(then resume: @escaping () -> Void) {
        waiting.append(resume)
        guard waiting.count == 1 else { return }
        let addsRSA = context != nil
        var credentials = generatedCredentials
        credentials.generatesRSA = addsRSA
        platform.offload { [credentials] in
            Result { () throws(SecureTransportError) in try TLSContext(server: credentials) }
        } completion: { [self] result in
            switch result {
            case .success(let generated):
                context = generated
                canGenerate = !addsRSA
                if addsRSA { log.rsaCertificateGenerated() } else { log.certificateGenerated() }
            case .failure(let error):
                canGenerate = false
                log.certificateRefused(error, isRenewal: false)
            }
            for resume in exchange(&waiting, with: []) { resume() }
        }
    }

    /// What brokers that registered over TLS are probed with; nil if OpenSSL cannot make it. It accepts any certificate, because
    /// a probe carries no secret, and shows the node's own to brokers that ask for one.
    func contextForProbe() -> TLSContext? {
        if let probeContext { return probeContext }
        var credentials = ClientCredentials()
        if let files = options.files,
            let certificate = try? CredentialFile(reading: files.certificate, from: platform.files),
            let privateKey = try? CredentialFile(reading: files.privateKey, from: platform.files)
        {
            credentials.identity = (certificate, privateKey, files.password)
        }
        probeContext = try? TLSContext(client: credentials)
        return probeContext
    }

    /// With a certificate that proves nothing; those of clients are judged all the same.
    private var generatedCredentials: ServerCredentials {
        var credentials = ServerCredentials(identity: .generated)
        credentials.clientCertificates = options.clientCertificates
        credentials.ciphers = options.ciphers
        return credentials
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
