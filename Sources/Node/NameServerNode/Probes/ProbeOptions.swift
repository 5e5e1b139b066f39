import Basics
import FailureDetector
import GossipCore

/// Whether and where a node dials brokers to probe them.
public struct ProbeOptions: Hashable, Sendable {
    /// Whether the node dials brokers at all. Default true.
    public var isEnabled = true
    /// A broker that advertises an address in one of these networks is probed there. Default none: a broker is probed at the
    /// address that its registration came from, so that a registration cannot make the node dial a third party.
    public var advertisedNetworks: [AddressBlock] = []
    /// Silence after which a broker is drained until it answers again, in every gossip mode. At least 5 s. Default nil: never.
    public var drainAfter: Duration?
    /// Probe connections open at the same time. Default 12,000: one for each of 10,000 brokers, and a second one for a fifth.
    public var connectionLimit = 12_000

    /// The defaults above.
    public init() {}

    /// Where a broker is probed; nil for nowhere.
    ///
    /// - Parameters:
    ///   - advertised: its `brokerAddr`.
    ///   - source: the other end of its registration connection. Never an address from a PROXY header, which anybody can write.
    ///   - isSecure: whether it registered over TLS.
    func target(advertised: String, source: Address, isSecure: Bool) -> ProbeTarget? {
        guard isEnabled, var address = Address(advertised), address.port != 0 else { return nil }
        if !advertisedNetworks.contains(where: { $0.contains(address.host) }) { address.host = source.host }
        return ProbeTarget(address, isSecure: isSecure)
    }
}

extension FailureDetector {
    /// The detector that the options ask for.
    init(_ options: NodeOptions) {
        let gossip = options.gossip?.settings
        let mode = gossip?.mode ?? .off
        var timeouts = DetectorTimeouts()
        timeouts.drain = options.probes.drainAfter
        if let gossip {
            let scaled = min(timeouts.unreachable, gossip.heartbeat * 34 / 30)
            timeouts.unreachable = max(DetectorTimeouts.shortestUnreachable, gossip.unreachableAfter ?? scaled)
            // Mode observe routes exactly as mode off does.
            if mode >= .protect { timeouts.closeGrace = gossip.closeGrace }
        }
        // Without gossip a node probes regularly only if it is to drain silent brokers.
        let isWatching = mode == .observe || timeouts.drain != nil
        let policy: DetectorPolicy =
            options.removesAsStock ? .apache : mode >= .protect ? .protect : isWatching ? .observe : .off
        self.init(policy: policy, timeouts: timeouts, outageShare: gossip?.massShare ?? 50)
    }
}
