import Basics
import ClusterConfiguration
import EventLoop
import Glibc

/// A node's own name in cluster.yaml, when DNS does not resolve it at the start.
///
/// The name says at which addresses the node may listen, so the node opens no port before it resolves.
struct LateName {
    private let host: String
    /// It may still be running.
    private let firstLookup: BlockingLookup
    let notice: String

    /// Nil if the name resolves, or if the node binds to something else. A name in `nodes.bind` or `bindAddress` must resolve at once.
    init?(of source: NodeSource) {
        let node = source.settings.node
        host = node.listen.host
        guard source.rocketMQ == nil, node.bind == nil else { return nil }
        firstLookup = BlockingLookup(host)
        guard firstLookup.addresses(within: BlockingLookup.timeout)?.isEmpty != false else { return nil }
        notice =
            "DNS does not resolve \(host) yet, so \(node.name) waits and opens no port. Check the spelling. "
            + "To start at once, set nodes.bind to an address of this host, or to 0.0.0.0 for all of them"
    }

    /// Blocks until the name resolves, however long a lookup takes. The event loop replaces these signal handlers afterwards.
    func wait(_ logger: Logger, service: ServiceManager?, parent: pid_t?) {
        for number in stopSignals(and: SIGINT) { signal(number) { _ in _exit(0) } }
        for number in [SIGHUP, SIGUSR1, SIGUSR2] { signal(number, SIG_IGN) }
        logger.warning(notice, metadata: ["event": "dns"])
        var lookup = firstLookup
        while true {
            service?.reportWaiting(notice)
            if let parent, getppid() != parent { _exit(0) }
            guard let found = lookup.addresses(within: PendingEntry.retryInterval) else { continue }
            if !found.isEmpty { break }
            sleep(UInt32(PendingEntry.retryInterval.components.seconds))
            lookup = BlockingLookup(host)
        }
        logger.notice("DNS now resolves \(host)", metadata: ["event": "dns"])
    }
}
