import Basics
import ClusterConfiguration
import EventLoop
import Platform

/// The platform of a node whose host in cluster.yaml does not resolve at the start.
///
/// The ports of that name listen on all addresses. Once it resolves to this host, they accept connections only at its addresses.
final class LateNamePlatform: ForwardingPlatform {
    let base: any Platform
    private let host: String
    private let logger: Logger
    /// Empty until the name resolves to this host.
    private var own: [String] = []
    private lazy var timer = base.makeTimer { [weak self] in self?.lookUp() }

    /// What to report if the node listens at its listed name, and that does not resolve; otherwise nil.
    ///
    /// A name in `nodes.bind` or `bindAddress` is a restriction, so it must resolve at the start.
    static func notice(for source: NodeSource) -> String? {
        let node = source.settings.node
        let host = node.listen.host
        guard source.rocketMQ == nil, node.bind == nil, BlockingLookup.addresses(of: [host])[host] == [] else {
            return nil
        }
        return
            "DNS does not resolve \(host) yet, so \(node.name) listens on all addresses until it resolves to this host. "
            + "To choose one address, set nodes.bind"
    }

    /// Nil if the node does not need it.
    init?(_ base: any Platform, for source: NodeSource, listen: Address, _ logger: Logger) {
        guard listen.host == source.settings.node.listen.host, let notice = Self.notice(for: source) else { return nil }
        (self.base, host, self.logger) = (base, listen.host, logger)
        logger.warning(notice, metadata: ["event": "dns"])
        lookUp()
    }

    func listen(at address: Address, options: StreamOptions, handler: any ListenerHandler) throws(PlatformError)
        -> any Listener
    {
        guard address.host == host else { return try base.listen(at: address, options: options, handler: handler) }
        let every = Address(host: "0.0.0.0", port: address.port)
        return try base.listen(at: every, options: options, handler: Filter(self, handler))
    }

    private func lookUp() {
        base.resolve(Address(host: host, port: 0)) { [weak self] result in
            guard let self else { return }
            let local = interfaceAddresses()
            own = ((try? result.get()) ?? []).filter { $0.isLoopback || local.contains($0.host) }.map(\.host)
            if own.isEmpty { return timer.start(at: now + PendingEntry.retryInterval) }
            logger.notice(
                "DNS now resolves \(host), so this node accepts connections only at \(own.joined(separator: ", "))",
                metadata: ["event": "dns"])
        }
    }

    private final class Filter: ListenerHandler {
        private let platform: LateNamePlatform
        private let handler: any ListenerHandler

        init(_ platform: LateNamePlatform, _ handler: any ListenerHandler) {
            (self.platform, self.handler) = (platform, handler)
        }

        func accept(_ stream: any ByteStream) -> (any StreamHandler)? {
            platform.own.isEmpty || platform.own.contains(stream.localAddress?.host ?? "")
                ? handler.accept(stream) : nil
        }
    }
}
