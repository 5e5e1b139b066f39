import Basics
import GossipCore
import Platform

/// Keeps gossip's contacts in line with the addresses of `gossip.discovery`. A failed lookup changes nothing.
final class PeerDiscovery {
    /// The time until the next lookup after a failure, or after a peer has connected from an unknown address.
    private static let retryInterval = Duration.seconds(2)

    private unowned let shell: GossipShell
    private let name: Address
    /// The contacts in use, by address.
    private var contacts: [Address: Int] = [:]
    /// The contacts whose addresses have left DNS. New addresses take their numbers.
    private var retired: [Int] = []
    private var nextLookup = Instant.distantFuture
    private var isStopped = false
    private lazy var timer = shell.node.platform.makeTimer { [weak self] in self?.lookUp() }

    /// How many nodes DNS has named last, this one included. A node may have one address of each family.
    private(set) var nodeCount = 0

    init(_ name: Address, for shell: GossipShell) { (self.name, self.shell) = (name, shell) }

    /// The discovered hosts in order, each with the name of its node if that has answered.
    var nodes: [(host: String, name: String?)] {
        contacts.sorted { $0.key.host < $1.key.host }.map { ($0.key.host, shell.core.name(at: $0.value)) }
    }

    func lookUp() {
        nextLookup = shell.now + shell.options.discoveryInterval
        timer.start(at: nextLookup)
        shell.node.platform.resolve(name) { [weak self] result in
            guard let self, !isStopped else { return }
            switch result {
            case .success(let found): take(found)
            case .failure(let error):
                shell.node.log.discoveryFailed(name, error, now: shell.now)
                lookUpSoon()
            }
        }
    }

    func stop() {
        isStopped = true
        timer.cancel()
    }

    /// A peer has connected from this host.
    func connected(from host: String) { if contacts[Address(host: host, port: name.port)] == nil { lookUpSoon() } }

    private func lookUpSoon() {
        nextLookup = min(nextLookup, shell.now + Self.retryInterval)
        timer.start(at: nextLookup)
    }

    private func take(_ found: [Address]) {
        let ipv6 = found.count { $0.host.contains(":") }
        nodeCount = max(ipv6, found.count - ipv6)
        for (address, contact) in contacts.sorted(by: { $0.value < $1.value }) where !found.contains(address) {
            guard shell.core.retire(contact) else { continue }
            contacts[address] = nil
            retired.append(contact)
        }
        for peer in shell.core.forgetPeersWithoutContact(now: shell.now) {
            shell.node.log.logger.info(
                "\(peer) is no longer a peer: it is disconnected, and gossip.discovery has no address of it",
                metadata: ["event": "discovery", "peer": peer])
        }
        for address in found where contacts[address] == nil {
            guard let contact = shell.addContact(address, reusing: retired) else { continue }
            contacts[address] = contact
            retired.removeAll { $0 == contact }
        }
    }
}
