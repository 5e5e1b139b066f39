import AccessControl
import Basics
import Platform

/// Keeps the access policy's list of the nodes' addresses current. The default rules trust those hosts.
///
/// The addresses come from the list of nodes, from `gossip.discovery`, and from the peers that have proved to have the gossip
/// key or a certificate. The last cover a pod whose new address is not in DNS yet.
final class NodeHosts {
    /// As for `gossip.discovery`.
    private static let interval = Duration.seconds(30)
    /// Applies while a name has no address, as that of a container that has not started.
    private static let retryInterval = Duration.seconds(5)

    private unowned let node: NameServerNode
    /// By host name.
    private var resolved: [String: [String]] = [:]
    /// Names are looked up one at a time, so that a slow DNS server occupies only one worker thread.
    private var waiting: ArraySlice<Address> = []
    private var isLookingUp = false
    private var isStopped = false
    private lazy var timer = node.platform.makeTimer { [unowned self] in refresh() }

    init(node: NameServerNode) { self.node = node }

    private var listed: [Address] {
        node.serving.listed.nodes.map(\.address)
            + [node.listedAddress, node.gossip?.options.discovery].compactMap { $0 }
    }

    /// With accounts, `SettingsInForce` needs the addresses too.
    private var isNeeded: Bool {
        !isStopped && (node.access.policy.rules.trustsNodes || node.access.policy.accounts != nil)
    }

    /// Reads the interfaces, and looks all names up again.
    func refresh() {
        guard isNeeded else { return }
        let names = listed.filter { !$0.isNumeric }
        resolved = resolved.filter { entry in names.contains { $0.host == entry.key } }
        waiting = names[...]
        update()
        if !isLookingUp { lookUpNext() }
    }

    func stop() {
        isStopped = true
        timer.cancel()
    }

    /// Passes the known addresses to the policy.
    func update() {
        guard isNeeded else { return }
        func blocks(_ hosts: [String]) -> [AddressBlock] {
            Set(hosts).subtracting(["0.0.0.0", "::"]).sorted().compactMap(AddressBlock.init(host:))
        }
        let own = node.options.hostAddresses()
        var hosts = listed.flatMap { resolved[$0.host] ?? [$0.host] } + (node.gossip?.authenticatedHosts ?? [])
        // Debian gives a host's own name a loopback address. A suggested line must still allow this host at the other nodes.
        let ownName = node.listedAddress.flatMap { $0.isLoopback ? nil : resolved[$0.host] }
        if ownName?.allSatisfy({ Address(host: $0, port: 0).isLoopback }) == true {
            hosts += own.filter { !$0.contains("%") }
        }
        node.access.trust(nodes: blocks(hosts), own: blocks(own))
    }

    private func lookUpNext() {
        guard let name = waiting.popFirst() else {
            let isComplete = listed.allSatisfy { $0.isNumeric || resolved[$0.host] != nil }
            return timer.start(at: node.platform.now + (isComplete ? Self.interval : Self.retryInterval))
        }
        isLookingUp = true
        node.platform.resolve(name) { [weak self] result in
            guard let self, !isStopped else { return }
            isLookingUp = false
            switch result {
            case .success(let addresses): resolved[name.host] = addresses.map(\.host)
            // A failure of DNS must not lock a node's host out. But the address of a deleted name may go to another host.
            case .failure(let error): if error.name != "EAI_AGAIN" { resolved[name.host] = nil }
            }
            update()
            lookUpNext()
        }
    }
}
