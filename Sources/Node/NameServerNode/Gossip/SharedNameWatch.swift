import Basics
import Platform
import ProblemCatalogue

/// Finds out whether the only entry in a gossiping node's list of nodes is a DNS name for several hosts.
///
/// Clients can use such a name for all nodes. As a list of peers it stands for one node, so each node would gossip with nobody.
final class SharedNameWatch {
    /// As for `gossip.discovery`. The other nodes may enter DNS after this one has started.
    private static let interval = Duration.seconds(30)

    private unowned let node: NameServerNode
    private var found: (statement: Statement, since: Instant)?
    private var isStopped = false
    private lazy var timer = node.platform.makeTimer { [unowned self] in lookUp() }

    init(node: NameServerNode) { self.node = node }

    var problem: (statement: Statement, since: Duration?)? {
        onlyEntry == nil ? nil : found.map { ($0.statement, node.platform.now - $0.since) }
    }

    /// Nil if the node has other ways to peers, or its entry is no name.
    private var onlyEntry: Address? {
        guard let gossip = node.gossip, gossip.discovery == nil, node.serving.listed.nodes.isEmpty,
            gossip.options.nodes.count == 1
        else { return nil }
        return node.listedAddress.flatMap { $0.isNumeric || $0.isLoopback ? nil : $0 }
    }

    func start() { if onlyEntry != nil { lookUp() } }

    func stop() {
        isStopped = true
        timer.cancel()
    }

    private func lookUp() {
        timer.start(at: node.platform.now + Self.interval)
        guard let entry = onlyEntry else { return }
        node.platform.resolve(entry) { [weak self] result in
            guard let self, !isStopped, case .success(let addresses) = result else { return }
            take(otherHosts(among: addresses), of: entry)
        }
    }

    private func take(_ others: [String], of entry: Address) {
        guard !others.isEmpty else {
            found = nil
            return
        }
        let statement = Statement(.noPeers, node.name, [.host: entry.host, .addresses: others.listed])
        if found == nil {
            node.log.logger.warning("\(statement.sentence). To do: \(statement.advice)", metadata: ["event": "noPeers"])
        }
        found = (statement, found?.since ?? node.platform.now)
    }

    /// One address of each family may be this node's behind a NAT, so a family counts only if it has several.
    private func otherHosts(among addresses: [Address]) -> [String] {
        let listen = node.options.listen
        let own = node.options.hostAddresses() + [listen.host]
        return [false, true].flatMap { isIPv6 -> [String] in
            // Several nodes of one host may listen at loopback addresses.
            let family = addresses.filter { $0.host.contains(":") == isIPv6 && (listen.isLoopback || !$0.isLoopback) }
            return family.count > 1 ? family.map(\.host).filter { !own.contains($0) } : []
        }
    }
}
