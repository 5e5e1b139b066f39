import Basics
import Platform
import SecureTransport

/// What secures a node's gossip. Certificates expire: when their files have changed, new connections use the new ones.
final class GossipTLS {
    /// For peers that dial this node.
    private(set) var server: TLSContext
    /// For those that it dials.
    private(set) var client: TLSContext
    private var watch: CertificateWatch?

    /// Nil for plaintext.
    init?(_ options: GossipOptions, platform: any Platform, log: NodeLog) {
        guard case .tls(let server, let client) = options.security else { return nil }
        (self.server, self.client) = (server, client)
        guard let files = options.certificates else { return }
        let paths = CertificateWatch.Paths(
            certificate: files.certificate.name, privateKey: files.privateKey.name, authority: files.authority.name)
        let used = CertificateWatch.Contents(
            certificate: files.certificate.bytes, privateKey: files.privateKey.bytes, authority: files.authority.bytes)
        watch = CertificateWatch(paths, used: used, platform: platform, log: log) {
            [weak self] (new) throws(SecureTransportError) in
            var renewed = files
            renewed.certificate.bytes = new.certificate
            renewed.privateKey.bytes = new.privateKey
            renewed.authority.bytes = new.authority
            let server = try TLSContext(side: .server, credentials: .certificates(renewed))
            let client = try TLSContext(side: .client, credentials: .certificates(renewed))
            if let self { (self.server, self.client) = (server, client) }
        }
    }

    /// New connections use these credentials.
    func use(_ security: GossipOptions.Security) {
        if case .tls(let server, let client) = security { (self.server, self.client) = (server, client) }
    }

    /// See `CertificateWatch.refusedSince`.
    var refusedSince: Instant? { watch?.refusedSince }

    func start() { watch?.start() }
    func stop() { watch?.stop() }
}
