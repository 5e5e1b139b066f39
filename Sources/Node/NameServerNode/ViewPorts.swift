import AccessControl
import Basics
import NameServerCore
import Platform

/// The listener of one address view.
final class ViewPort: ListenerHandler {
    private unowned let node: NameServerNode
    let port: UInt16
    private(set) var listener: (any Listener)?

    init(node: NameServerNode, port: UInt16, options: StreamOptions) throws(PlatformError) {
        self.node = node
        self.port = port
        let address = Address(host: node.options.listen.host, port: port)
        listener = try node.platform.listen(at: address, options: options, handler: self)
    }

    func accept(_ stream: any ByteStream) -> (any StreamHandler)? { node.accept(stream, viewPort: port) }

    func close() {
        listener?.close()
        listener = nil
    }
}

extension NameServerNode {
    /// Puts these views into force. Connections of a port that no view has any more are closed.
    ///
    /// - Throws: if a port cannot be opened; then nothing has changed.
    func use(views: [AddressView]) throws(PlatformError) {
        var streams = options.stream
        streams.connectionLimit = .max
        streams.idleTimeout = listener?.idleTimeout
        var opened: [ViewPort] = []
        do {
            for view in views where !viewPorts.contains(where: { $0.port == view.port }) {
                opened.append(try ViewPort(node: self, port: view.port, options: streams))
            }
        } catch {
            for port in opened { port.close() }
            throw error
        }
        for port in viewPorts where !views.contains(where: { $0.port == port.port }) { port.close() }
        viewPorts = viewPorts.filter { $0.listener != nil } + opened
        core.change(views: views)
        for connection in connections.values { connection.policyChanged() }
    }
}

extension AddressView {
    /// The requests that its port takes; the node's access rules apply as well.
    var classes: RequestClasses {
        var classes = RequestClasses(.lookup)
        if allowsRegistration { classes.insert(RequestClasses(.register)) }
        if allowsAdministration { classes.insert(RequestClasses(.administer)) }
        return classes
    }
}
