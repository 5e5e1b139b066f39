import Basics
import ClusterConfiguration
import GossipCore
import NameServerNode
import Platform

/// Finds a running node's entry in the list of peers, when DNS did not show it at the start.
final class PendingEntry {
    /// The settings that follow from the entry.
    static let keys = ["nodes.name", "nodes.listen", "nodes.gossip"]
    /// The time between two rounds of lookups.
    static let retryInterval = Duration.seconds(2)

    private let peers: PeerList
    private let listen: Address
    private var timer: (any PlatformTimer)?
    private var loggedError: String?

    init(peers: PeerList, listen: Address) { (self.peers, self.listen) = (peers, listen) }

    var candidates: [(name: String, address: Address)] { peers.nodes.filter { $0.address.port == listen.port } }

    var notice: String {
        "\(peers.source): DNS does not resolve any entry to this host yet. The node serves, and joins its peers when one "
            + "does. To avoid the wait, name its entry with HEARSAY_NODE (--node, hearsay.node)"
    }

    /// Turns the options of the entry `standIn` into those of a node with the host's name, for which all entries are peers.
    func prepare(_ options: inout NodeOptions, standIn: NodeConfiguration) {
        let name = PeerList.name(of: Address(host: ownHostName(), port: listen.port))
        (options.name, options.listedAddress) = (name, nil)
        if !options.removesAsStock { options.otherNodes = peers.nodes }
        options.gossip?.awaitsName = true
        options.gossip?.settings.node = name
        options.gossip?.settings.peers.append(standIn.name)
        options.gossip?.peers.append(standIn.gossip)
    }

    /// Looks up the candidates until `join` has accepted the name of the entry.
    func search(on platform: any Platform, _ logger: Logger, join: @escaping (String) throws -> Void) {
        let hosts = Set(candidates.map(\.address.host) + (listen.isEveryAddress ? [] : [listen.host]))
        var answers: [String: [String]] = [:]
        for host in hosts.sorted() {
            platform.resolve(Address(host: host, port: listen.port)) { [self] result in
                answers[host] = ((try? result.get()) ?? []).map(\.host)
                guard answers.count == hosts.count, !joins(with: answers, logger, join) else { return }
                timer = platform.makeTimer { [self] in search(on: platform, logger, join: join) }
                timer?.start(at: platform.now + Self.retryInterval)
            }
        }
    }

    private func joins(with answers: [String: [String]], _ logger: Logger, _ join: (String) throws -> Void) -> Bool {
        do {
            guard let entry = try peers.ownEntry(listeningAt: listen, resolve: { _ in answers }) else { return false }
            try join(entry.name)
            logger.notice(
                "DNS now resolves \(entry.address.host) to this host, so this node joins its peers as \(entry.name)",
                metadata: ["event": "dns"])
            return true
        } catch {
            if loggedError != "\(error)" {
                logger.error("this node cannot join its peers: \(error)", metadata: ["event": "dns"])
            }
            loggedError = "\(error)"
            return false
        }
    }
}
