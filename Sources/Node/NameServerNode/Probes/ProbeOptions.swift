import Basics
import FailureDetector
import GossipCore

/// Whether and where a node dials brokers to probe them.
package struct ProbeOptions: Hashable, Sendable {
    /// Whether the node dials brokers at all. Default true.
    package var isEnabled = true
    /// A broker that advertises an address in one of these networks is probed there. Default none: a broker is probed at the
    /// address that its registration came from, so that a registration cannot make the node dial a third party.
    package var advertisedNetworks: [AddressBlock] = []
    /// Silence after which a broker is drained until it answers again, in every gossip mode. At least 5 s. Default nil: never.
    package var drainAfter: Duration?
    /// Probe connections open at the same time. Default 12,000: one for each of 10,000 brokers, and a second one for a fifth.
    package var connectionLimit = 12_000
    /// How many times faster than real time an experiment runs; 1 to 100, default 1. It divides all timeouts of the detector
    /// except `gossip.closeGrace`, which the experiment has already divided, as it has the heartbeat.
    package var timeScale = 1

    /// The defaults above.
    package init() {}

    /// Where a broker is probed; nil for nowhere. The port is always the advertised one.
    ///
    /// - Parameters:
    ///   - advertised: its `brokerAddr`.
    ///   - source: where its registration came from, and whether over TLS; nil if that is not known.
    func target(advertised: String, source: ProbeTarget?) -> ProbeTarget? {
        guard isEnabled, let address = Address(advertised), address.port != 0 else { return nil }
        if isInAdvertisedNetworks(address) { return ProbeTarget(address, isSecure: source?.isSecure ?? false) }
        return source.map { ProbeTarget(Address(host: $0.address.host, port: address.port), isSecure: $0.isSecure) }
    }

    /// The advertised address, if it is a DNS name that may lead into `advertisedNetworks`.
    func nameToResolve(advertised: String) -> Address? {
        guard isEnabled, !advertisedNetworks.isEmpty, let address = Address(advertised) else { return nil }
        return address.isNumeric || address.port == 0 ? nil : address
    }

    func isInAdvertisedNetworks(_ address: Address) -> Bool {
        advertisedNetworks.contains { $0.contains(address.host) }
    }
}

extension FailureDetector {
    /// The detector that the options ask for.
    package init(_ options: NodeOptions) {
        let gossip = options.gossip?.settings
        let mode = gossip?.mode ?? .off
        var timeouts = DetectorTimeouts()
        (timeouts.drain, timeouts.drainsUnlisted) = (options.probes.drainAfter, mode == .protect)
        if let gossip {
            let scaled = min(timeouts.unreachable, gossip.heartbeat * options.probes.timeScale * 34 / 30)
            timeouts.unreachable = max(DetectorTimeouts.shortestUnreachable, gossip.unreachableAfter ?? scaled)
        }
        timeouts.speedUp(by: options.probes.timeScale)
        // Mode observe routes exactly as mode off does.
        if let gossip, mode >= .protect { timeouts.closeGrace = gossip.closeGrace }
        // Without gossip a node probes regularly only if it is to drain silent brokers.
        let isWatching = mode == .observe || timeouts.drain != nil
        let policy: DetectorPolicy =
            options.removesAsStock ? .apache : mode >= .protect ? .protect : isWatching ? .observe : .off
        self.init(policy: policy, timeouts: timeouts, outageShare: gossip?.massShare ?? 50)
    }
}
