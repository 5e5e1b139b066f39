import Basics
import FailureDetector
import NameServerCore
import Platform

/// Decides where each broker is probed, and reports that to the failure detector.
///
/// A node dials only where a registration came from, at this node or at a peer, or inside `advertisedNetworks`.
final class ProbeTargets {
    /// Between two lookups of a name whose broker does not answer. The DNS record of a new pod may lag behind its registration.
    private static let lookupInterval = Duration.seconds(10)

    /// It outlives this object.
    private unowned let node: NameServerNode
    private var addresses: [BrokerID: Address] = [:]
    private var brokers: [Address: Set<BrokerID>] = [:]
    /// The brokers that advertise a DNS name, with its last address inside `advertisedNetworks`.
    private var names: [BrokerID: (name: ProbeTarget, resolved: ProbeTarget?)] = [:]
    /// Names are looked up one at a time, so that a slow DNS server occupies only one worker thread.
    private var waiting: ArraySlice<BrokerID> = []
    private var isLookingUp = false
    private lazy var timer = node.platform.makeTimer { [weak self] in self?.lookUpAgain() }

    init(node: NameServerNode) { self.node = node }

    /// The host at which each broker is probed.
    var hosts: [BrokerID: String] { addresses.mapValues(\.host) }

    func stop() {
        (names, waiting) = ([:], [])
        timer.cancel()
    }

    /// A broker registers over a new connection.
    func connected(_ broker: BrokerID, advertised: String, over connection: ClientConnection) {
        // A DNS name always differs from the source, so it shows nothing.
        let host = Address(advertised).flatMap {
            node.options.probes.isInAdvertisedNetworks($0) ? nil : IPAddress(host: $0.host)
        }
        let isOther = host != nil && host != IPAddress(host: connection.clientHost)
        node.core.otherSources[broker] = isOther ? connection.clientHost : nil
        // This is never an address from a PROXY header, which anybody can write.
        let source = ProbeTarget(connection.remoteAddress, isSecure: connection.isSecure)
        node.detect(.broker(broker, .connected(choose(for: broker, advertised: advertised, source: source))))
        lookUpNext()
    }

    /// A broker is learned. Its witness may report no target.
    func learned(_ broker: BrokerID, advertised: String, witnessed: ProbeTarget?) {
        node.detect(.broker(broker, .target(choose(for: broker, advertised: advertised, source: witnessed))))
        lookUpNext()
    }

    /// A broker has left the registry.
    func forget(_ broker: BrokerID) {
        node.core.otherSources[broker] = nil
        if names.removeValue(forKey: broker) != nil { waiting.removeAll { $0 == broker } }
        setAddress(nil, of: broker)
    }

    private func choose(for broker: BrokerID, advertised: String, source: ProbeTarget?) -> ProbeTarget? {
        let options = node.options.probes
        var target = options.target(advertised: advertised, source: source)
        if let address = options.nameToResolve(advertised: advertised) {
            let name = ProbeTarget(address, isSecure: source?.isSecure ?? false)
            if names[broker]?.name != name { names[broker] = (name, nil) }
            if !waiting.contains(broker) { waiting.append(broker) }
            target = names[broker]?.resolved ?? target
        }
        setAddress(target?.address, of: broker)
        return target
    }

    /// Notes where a broker is probed, and reports the brokers that share an address.
    private func setAddress(_ address: Address?, of broker: BrokerID) {
        let old = addresses[broker]
        guard address != old else { return }
        addresses[broker] = address
        if let old {
            brokers[old]?.remove(broker)
            if brokers[old]?.count == 1, let last = brokers[old]?.first { report(last, isShared: false) }
            if brokers[old]?.isEmpty == true { brokers[old] = nil }
        }
        guard let address else { return }
        if brokers[address]?.count == 1, let other = brokers[address]?.first { report(other, isShared: true) }
        report(broker, isShared: brokers[address] != nil)
        brokers[address, default: []].insert(broker)
    }

    private func report(_ broker: BrokerID, isShared: Bool) { node.detect(.broker(broker, .targetShared(isShared))) }

    // MARK: DNS names

    private func lookUpNext() {
        guard !isLookingUp, let broker = waiting.popFirst(), let name = names[broker]?.name
        else { return }
        isLookingUp = true
        node.platform.resolve(name.address) { [weak self] result in
            guard let self else { return }
            isLookingUp = false
            if case .success(let found) = result, names[broker]?.name == name {
                resolved(broker, to: found, isSecure: name.isSecure)
            }
            if waiting.isEmpty, !names.isEmpty { timer.start(at: node.platform.now + Self.lookupInterval) }
            lookUpNext()
        }
    }

    private func resolved(_ broker: BrokerID, to found: [Address], isSecure: Bool) {
        guard let address = found.first(where: node.options.probes.isInAdvertisedNetworks) else { return }
        let target = ProbeTarget(address, isSecure: isSecure)
        names[broker]?.resolved = target
        node.advance {
            setAddress(address, of: broker)
            node.detect(.broker(broker, .target(target)))
        }
    }

    private func lookUpAgain() {
        if waiting.isEmpty {
            let unanswered = names.keys.filter { node.core.detector.report($0)?.probe != .probed }
            waiting += unanswered.sorted { $0.number < $1.number }
        }
        if !names.isEmpty { timer.start(at: node.platform.now + Self.lookupInterval) }
        lookUpNext()
    }
}
