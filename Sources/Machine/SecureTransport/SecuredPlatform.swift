import Basics
import Platform

/// A platform whose outgoing connections speak TLS, and whose ports take TLS beside plain connections.
///
/// Gives a client or a server of any protocol TLS without its knowing: hand it this platform instead.
public final class SecuredPlatform: ForwardingPlatform {
    /// What carries the connections, plain.
    public let base: any Platform
    private var client: TLSContext
    private var credentials: ClientCredentials?
    private let server: TLSContext?
    /// For addresses that the caller has resolved itself: the host name that the server's certificate must have.
    package var hostNames: [Address: String] = [:]

    /// - Parameters:
    ///   - client: of the client's side.
    ///   - credentials: what `client` was made of. When the files of its certificate and key have both changed, connections show the new
    ///     one; nil shows the same for ever.
    ///   - server: of the server's side; nil leaves ports as they are.
    public init(
        _ base: any Platform, client: TLSContext, renewedFrom credentials: ClientCredentials? = nil,
        server: TLSContext? = nil
    ) {
        precondition(client.side == .client, "a server's context to dial with")
        (self.base, self.client, self.credentials, self.server) = (base, client, credentials, server)
    }

    /// Connects and shakes hands; the handler hears `streamOpened` after that.
    public func connect(
        to address: Address, timeout: Duration, options: StreamOptions, handler: any StreamHandler
    ) -> any ByteStream {
        renewClient()
        renewNodeCertificate()
        return SecureStream.connect(
            on: base, to: address, host: hostNames[address] ?? address.host, timeout: timeout, options: options,
            context: client, handler: handler)
    }

    /// Certificates expire while programs run. Files that cannot be used, as those half written, are tried again with the next
    /// connection.
    private func renewClient() {
        guard var renewed = credentials, let old = renewed.identity,
            let certificate = try? CredentialFile(reading: old.certificate.name, from: base.files),
            let privateKey = try? CredentialFile(reading: old.privateKey.name, from: base.files),
            certificate.bytes != old.certificate.bytes, privateKey.bytes != old.privateKey.bytes
        else { return }
        renewed.identity = (certificate, privateKey, old.password)
        if let context = try? TLSContext(client: renewed) { (client, credentials) = (context, renewed) }
    }

    /// Nodes reload their certificate, so a command that runs for long must trust the new one.
    private func renewNodeCertificate() {
        guard var renewed = credentials, let old = renewed.nodeCertificate,
            let certificate = try? CredentialFile(reading: old.name, from: base.files), certificate.bytes != old.bytes
        else { return }
        renewed.nodeCertificate = certificate
        if let context = try? TLSContext(client: renewed) { (client, credentials) = (context, renewed) }
    }

    /// Listens for plain and TLS connections, or for plain ones only.
    public func listen(
        at address: Address, options: StreamOptions, handler: any ListenerHandler
    ) throws(PlatformError) -> any Listener {
        let shared = server.map { SharedPortListener(on: base, context: $0, handler: handler) }
        return try base.listen(at: address, options: options, handler: shared ?? handler)
    }
}
