import Basics
import BrokerAgent
import GossipCore
import Remoting

/// What each node has read from its sockets. It never looks at what a node has made of that. All times are true times.
final class Wire {
    /// What the running process of one node has read from or about one broker.
    struct Contact {
        /// The broker's last bytes on a registration connection, and the newest such connection.
        var readAt: Int64 = 0
        fileprivate weak var connection: SimulatedStream?
        /// When the node learned that this connection has closed; nil until then.
        var closedAt: Int64?
        /// When the connection of a last registration last closed.
        var registrationClosedAt: Int64 = 0
        /// Whether its registration connection closed within a second after the node's probe over it, and its port has not answered since.
        var isClosedByQuestion = false
        /// When a probe was last refused, or its connection reset, while a firewall rejected the node's packets.
        var rejectedAt: Int64?
        /// The broker's last registration.
        var registeredAt: Int64?
        fileprivate weak var registration: SimulatedStream?
        /// The last registration that followed a closed connection, and the last bytes before that close.
        var reconnection: (at: Int64, after: Int64)?
        /// The last answer of the broker's port to a probe.
        var answeredAt: Int64?
        /// A peer's last copy of the broker's registration, and the last one that came in a handover.
        var copiedAt: Int64?, handedOverAt: Int64?
        /// Whether a copy since the last answer has named no probe target.
        fileprivate var lacksTarget = false

        /// The broker's last bytes on any connection.
        var sign: Int64 { max(readAt, answeredAt ?? 0) }
        /// Whether the connection of the broker's last registration is open. A broker of 5.x also dials for other requests.
        var isRegistrationOpen: Bool { registration?.phase == .open }
        var isConnected: Bool { connection?.phase == .open }
        /// Whether the node has read that the broker's port works: in an answer, or in its peers' copies.
        var knowsPort: Bool { !lacksTarget && (answeredAt != nil || copiedAt != nil) }
    }

    /// Called with each request that a node has read.
    var onRequest: ((borrowing CommandHeader, SimulatedNode) -> Void)?

    /// By `sender`: the last heartbeat that any node has read. It includes brokers that change their identity.
    private(set) var heartbeats: [String: Int64] = [:]
    private static let heartbeatCodes = [
        RequestCode.registerBroker, RequestCode.brokerHeartbeat, RequestCode.queryDataVersion,
    ]

    static func sender(_ name: String, _ address: String) -> String { name + " " + address }

    private unowned let cluster: Cluster
    /// The brokers' numbers by their hosts.
    private let brokers: [String: Int]
    /// By node, then broker.
    private var contacts: [[Int: Contact]]
    /// The operator's requests, by their code and their broker or topic.
    private var commands: [String: Int64] = [:]
    private var header = CommandHeader()

    init(_ cluster: Cluster) {
        self.cluster = cluster
        brokers = Dictionary(uniqueKeysWithValues: cluster.allBrokers.map { ($0.host.ip, $0.index) })
        contacts = cluster.nodes.map { _ in [:] }
        cluster.world.onRead = { [unowned self] in note($0, on: $1) }
        cluster.world.onClose = { [unowned self] in noteClose(of: $0) }
    }

    subscript(node: SimulatedNode, broker: SimulatedBroker) -> Contact {
        contacts[node.index][broker.index] ?? Contact()
    }

    /// When any node last read the command, or one like it. After a pause or a cut that is long after it was sent.
    func arrival(of command: OperatorCommand) -> Int64? {
        let request = command.request
        return commands["\(request.code) \(request["topic"] ?? request["brokerName"] ?? "")"]
    }

    /// Whether a firewall has just rejected a node, and some node has lost the broker's registration connection by no question of its own.
    func isRejectedAfterClose(_ broker: SimulatedBroker) -> Bool {
        let all = cluster.nodes.filter { $0.node != nil }.map { self[$0, broker] }
        return all.contains {
            $0.rejectedAt.map { cluster.world.time - $0 < IntendedDifference.recovery.wholeNanoseconds } == true
        }
            && all.contains { !$0.isRegistrationOpen && !$0.isClosedByQuestion }
    }

    /// Call when the node's process has ended.
    func forget(_ node: Int) { contacts[node] = [:] }

    private func note(_ bytes: UnsafeRawBufferPointer, on stream: SimulatedStream) {
        guard stream.platform.owner >= 0, !stream.platform.isShadow, !bytes.isEmpty else { return }
        let (node, port) = (
            cluster.nodes[stream.platform.owner], (stream.listener?.address ?? stream.remoteAddress).port
        )
        if port == SimulatedNode.gossipPort { return noteCopies(in: bytes, at: node.index) }
        if stream.listener != nil, port == node.address.port { return noteRequests(in: bytes, on: stream, at: node) }
        guard let broker = brokers[stream.remoteAddress.host] else { return }
        contacts[node.index][broker, default: Contact()].answeredAt = cluster.world.time
        contacts[node.index][broker]?.lacksTarget = false
        contacts[node.index][broker]?.isClosedByQuestion = false
    }

    private func noteClose(of stream: SimulatedStream) {
        let node = stream.platform.owner
        guard node >= 0, !stream.platform.isShadow, let broker = brokers[stream.remoteAddress.host] else { return }
        let time = cluster.world.time
        if cluster.world.link(from: stream.platform.host, to: cluster.allBrokers[broker].host).rejections > 0 {
            contacts[node][broker, default: Contact()].rejectedAt = time
        }
        if contacts[node][broker]?.connection === stream { contacts[node][broker]?.closedAt = time }
        guard contacts[node][broker]?.registration === stream else { return }
        contacts[node][broker]?.registrationClosedAt = time
        // The node cannot measure a pause in which its clock has stopped too.
        let sinceQuestion = stream.askedAt.map { stream.platform.host.now - $0 }
        contacts[node][broker]?.isClosedByQuestion = sinceQuestion.map { $0 < .seconds(1) } ?? false
    }

    private func noteRequests(in bytes: UnsafeRawBufferPointer, on stream: SimulatedStream, at node: SimulatedNode) {
        let (time, sender) = (cluster.world.time, stream.remoteAddress.host)
        var rest = bytes
        while case .frame(let frame)? = try? Frame.first(in: rest), (try? header.decode(frame)) != nil {
            rest = UnsafeRawBufferPointer(rebasing: rest[frame.length...])
            onRequest?(header, node)
            if sender == cluster.administrator.host.ip {
                commands["\(header.code) \(header.string("topic") ?? header.string("brokerName") ?? "")"] = time
            }
            if Self.heartbeatCodes.contains(header.code), let name = header.string("brokerName"),
                let address = header.string("brokerAddr")
            {
                heartbeats[Self.sender(name, address)] = time
            }
            guard let broker = brokers[sender] else { continue }
            var contact = contacts[node.index][broker] ?? Contact()
            if header.code == RequestCode.registerBroker {
                if contact.registeredAt != nil, contact.closedAt != nil {
                    contact.reconnection = (time, contact.readAt)
                }
                (contact.registeredAt, contact.registration, contact.isClosedByQuestion) = (time, stream, false)
            }
            contact.readAt = time
            if !contact.isConnected || contact.connection?.id ?? 0 < stream.id {
                (contact.connection, contact.closedAt) = (stream, nil)
            }
            contacts[node.index][broker] = contact
        }
    }

    private func noteCopies(in bytes: UnsafeRawBufferPointer, at node: Int) {
        var rest = bytes
        while case .frame(let length)? = try? GossipFrame.first(in: rest) {
            let (frame, kind) = (
                UnsafeRawBufferPointer(rebasing: rest[..<length]), GossipMessage.Kind(rawValue: rest[5])
            )
            rest = UnsafeRawBufferPointer(rebasing: rest[length...])
            guard kind == .item || kind == .handover || kind == .snapshotChunk else { continue }
            for record in (try? GossipMessage.decode(frame))?.copies ?? [] {
                guard let broker = cluster.allBrokers.firstIndex(where: { $0.roles.contains(record.summary.identity) })
                else { continue }
                contacts[node][broker, default: Contact()].copiedAt = cluster.world.time
                if kind != .item { contacts[node][broker]?.handedOverAt = cluster.world.time }
                if record.probeTarget == nil { contacts[node][broker]?.lacksTarget = true }
            }
        }
    }
}

extension GossipMessage {
    /// The brokers that the receiver can learn from it.
    var copies: [ReplicaRecord] {
        switch self {
        case .item(let answer) where answer.image != nil: answer.entries.compactMap(\.record)
        case .handover(let answer): answer.entries.map(\.record)
        case .snapshotChunk(let chunk): chunk.entries.map(\.record)
        default: []
        }
    }
}
