import Basics
import Platform
import SecureTransport

/// Looks at the files of a certificate while the node runs, so that a renewed one counts before the old one has expired.
final class CertificateWatch {
    typealias Contents = CertificateChanges.Contents

    /// PEM files by their paths.
    struct Paths {
        var certificate: String
        var privateKey: String
        var authority: String?

        func read(from store: any FileStore) throws(SecureTransportError) -> Contents {
            Contents(
                certificate: try CredentialFile(reading: certificate, from: store).bytes,
                privateKey: try CredentialFile(reading: privateKey, from: store).bytes,
                authority: try authority.map { (path) throws(SecureTransportError) in
                    try CredentialFile(reading: path, from: store).bytes
                } ?? [])
        }
    }

    /// How often the files are looked at. RocketMQ does it twice a second.
    static let interval: Duration = .milliseconds(500)

    /// Since when the files have had a content that cannot be used; nil if they can.
    private(set) var refusedSince: Instant?

    private let paths: Paths
    private let platform: any Platform
    private let log: NodeLog
    private let use: (Contents) throws(SecureTransportError) -> Void
    private var changes: CertificateChanges
    private lazy var timer = platform.makeTimer { [weak self] in self?.look() }

    /// - Parameters:
    ///   - used: what the files held when they were last loaded.
    ///   - use: loads what they hold now, for the connections to come; when it throws, the old certificate stays in use.
    init(
        _ paths: Paths, used: Contents, platform: any Platform, log: NodeLog,
        use: @escaping (Contents) throws(SecureTransportError) -> Void
    ) {
        (self.paths, self.platform, self.log, self.use) = (paths, platform, log, use)
        changes = CertificateChanges(used: used)
    }

    func start() { timer.start(at: platform.now + Self.interval) }

    func stop() { timer.cancel() }

    private func look() {
        start()
        // A file that is being replaced may be missing for a moment.
        guard let found = try? paths.read(from: platform.files) else { return }
        defer { refusedSince = changes.isRefused(found) ? refusedSince ?? platform.now : nil }
        guard let wanted = changes.wanted(found) else { return }
        do throws(SecureTransportError) {
            try use(wanted)
            changes.loaded(wanted)
            log.certificateRenewed(certificate: paths.certificate, privateKey: paths.privateKey)
        } catch {
            changes.failed(wanted)
            log.certificateRefused(error, isRenewal: true)
        }
    }
}
