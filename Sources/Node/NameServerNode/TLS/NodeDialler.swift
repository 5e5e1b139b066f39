import Basics
import Platform
import SecureTransport

/// Connects a node to the client port of other nodes. A node that accepts only TLS assumes the same of them.
///
/// It decides for each connection, because a reload can change the TLS mode and the certificate.
final class NodeDialler: ForwardingPlatform {
    let base: any Platform
    /// A weak reference would make every retain and release of the node slower.
    private unowned let node: NameServerNode

    init(of node: NameServerNode) { (base, self.node) = (node.platform, node) }

    func connect(to address: Address, timeout: Duration, options: StreamOptions, handler: any StreamHandler)
        -> any ByteStream
    {
        var platform = base
        if let tls = node.tls, tls.options.mode == .enforcing, let context = tls.clientContext(showsCertificate: true) {
            platform = SecuredPlatform(base, client: context)
        }
        return platform.connect(to: address, timeout: timeout, options: options, handler: handler)
    }
}
