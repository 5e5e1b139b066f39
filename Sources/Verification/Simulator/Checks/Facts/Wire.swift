import Basics
import BrokerAgent
import GossipCore
import Platform
import Remoting
import Serving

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
        /// A peer's last report of a refusal that a node without a registration connection has really had.
        var refusalReportedAt: Int64?
        /// The first such report since the broker's process last ended.
        var killReportedAt: Int64?
        /// When the broker's port last refused or closed a probe while the node had no registration connection.
        var rejectedAt: Int64?
        /// The broker's last registration, and its id there or in a later copy.
        var registeredAt: Int64?, registeredID: Int64?
        fileprivate weak var registration: SimulatedStream?
        /// The last registration that followed a closed connection, and the last bytes before that close.
        var reconnection: (at: Int64, after: Int64)?
        /// The last answer of the broker's port to a probe.
        var answeredAt: Int64?
        /// A peer's last copy of the broker's registration, and the last one that came in a handover.
        var copiedAt: Int64?, handedOverAt: Int64?
        /// The first copy, by which the node has learned the broker.
        var firstCopiedAt: Int64?
        /// The latest start of a silence that came with a copy, and whether a copy came without one.
        var handedOverSilence: Int64?, wasCopiedWithoutSilence = false
        /// Whether a copy since the last answer has named no probe target, or a silent one.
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
    /// Called when `Contact.refusalReportedAt` is set.
    var onRefusalReport: ((SimulatedBroker, SimulatedNode) -> Void)?

    /// By `sender`: the last heartbeat that any node has read. It includes brokers that change their identity.
    private(set) var heartbeats: [String: Int64] = [:]
    /// By node.
    private(set) var received: [Heartbeats]
    /// By broker: when a registration connection that was not idle for the whole timeout last closed, at any node.
    private(set) var closedEarlyAt: [Int: Int64] = [:]
    /// By broker: the latest `Contact.registrationClosedAt` or `rejectedAt`, also of a node that has restarted since.
    private(set) var doubtedAt: [Int: Int64] = [:]
    /// By node, then broker name: the last registration with id 0, and the last one over another connection that was still open then.
    private var masters: [[String: (stream: SimulatedStream, time: Int64, clock: Instant, rivalTime: Int64?)]]
    /// By `KeyedHash.replica`: the brokers whose ports have refused or closed the probe of a node without a registration connection.
    private var refusing: [UInt64: Int] = [:]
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
        received = cluster.nodes.map { _ in Heartbeats() }
        contacts = cluster.nodes.map { _ in [:] }
        masters = cluster.nodes.map { _ in [:] }
        cluster.world.onRead = { [unowned self] in note($0, on: $1) }
        cluster.world.onAnswer = { [unowned self] in noteAnswers(in: $0, on: $1) }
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

    /// When another connection than the present one last registered the group's master at the node. It is later by the time for
    /// which the node's clock has stood still since, because no node can measure that time.
    func rivalRegistration(of name: String, at node: SimulatedNode) -> Int64? { masters[node.index][name]?.rivalTime }

    /// Call when the node's process has ended.
    func forget(_ node: Int) { (contacts[node], received[node], masters[node]) = ([:], Heartbeats(), [:]) }

    private func note(_ bytes: UnsafeRawBufferPointer, on stream: SimulatedStream) {
        guard stream.platform.owner >= 0, !stream.platform.isShadow, !bytes.isEmpty else { return }
        let (node, port) = (
            cluster.nodes[stream.platform.owner], (stream.listener?.address ?? stream.remoteAddress).port
        )
        if port == SimulatedNode.gossipPort {
            let isFromNode = cluster.nodes.contains { $0.address.host == stream.remoteAddress.host }
            return noteGossip(in: bytes, at: node.index, isFromNode: isFromNode)
        }
        if stream.listener != nil, port == node.address.port { return noteRequests(in: bytes, on: stream, at: node) }
        // Another node has answered request 106. The answers of all nodes count together, at their timeout at the latest.
        // They begin no wait at a node that may be refused as a copy.
        if port == node.address.port {
            if node.mistake != .name { node.noteContact(at: node.host.now + ServingTimeouts.answer) }
            return
        }
        guard let broker = brokers[stream.remoteAddress.host] else { return }
        contacts[node.index][broker, default: Contact()].answeredAt = cluster.world.time
        contacts[node.index][broker]?.lacksTarget = false
    }

    private func noteClose(of stream: SimulatedStream) {
        let node = stream.platform.owner
        guard node >= 0, !stream.platform.isShadow, let broker = brokers[stream.remoteAddress.host] else { return }
        let time = cluster.world.time
        if stream.listener == nil, stream.closeReason != .local, stream.closeReason != .connectTimeout,
            contacts[node][broker]?.isRegistrationOpen != true
        {
            for role in cluster.allBrokers[broker].roles { refusing[SimulatedNode.hash.replica(role)] = broker }
            contacts[node][broker, default: Contact()].rejectedAt = time
            doubtedAt[broker] = time
        }
        if contacts[node][broker]?.connection === stream { contacts[node][broker]?.closedAt = time }
        guard contacts[node][broker]?.registration === stream else { return }
        contacts[node][broker]?.registrationClosedAt = time
        doubtedAt[broker] = time
        let idle = time - (contacts[node][broker]?.readAt ?? 0)
        if idle < cluster.allBrokers[broker].timeout.wholeNanoseconds { closedEarlyAt[broker] = time }
    }

    private func noteAnswers(in bytes: UnsafeRawBufferPointer, on stream: SimulatedStream) {
        let node = stream.platform.owner
        guard node >= 0, !stream.platform.isShadow else { return }
        var rest = bytes
        while received[node].awaitsAnswer(on: stream), case .frame(let frame)? = try? Frame.first(in: rest) {
            rest = UnsafeRawBufferPointer(rebasing: rest[frame.length...])
            guard (try? header.decode(frame)) != nil else { continue }
            if header.code == ResponseCode.success, received[node].awaits(header.opaque, on: stream) {
                cluster.nodes[node].noteContact(at: cluster.nodes[node].host.now)
            }
            received[node].answered(header, on: stream)
        }
    }

    private func noteRequests(in bytes: UnsafeRawBufferPointer, on stream: SimulatedStream, at node: SimulatedNode) {
        let (time, sender) = (cluster.world.time, stream.remoteAddress.host)
        var rest = bytes
        while case .frame(let frame)? = try? Frame.first(in: rest), (try? header.decode(frame)) != nil {
            rest = UnsafeRawBufferPointer(rebasing: rest[frame.length...])
            onRequest?(header, node)
            // Others count when they are accepted. A single topic of a broker that the node lacks is no registration.
            if header.code == RequestCode.registerBroker, header.isOneway { node.noteContact(at: node.host.now) }
            if sender == cluster.administrator.host.ip {
                commands["\(header.code) \(header.string("topic") ?? header.string("brokerName") ?? "")"] = time
            }
            if Self.heartbeatCodes.contains(header.code), let name = header.string("brokerName"),
                let address = header.string("brokerAddr")
            {
                heartbeats[Self.sender(name, address)] = time
                received[node.index].read(header, on: stream, usualTimeout: cluster.options.timeout)
            }
            if header.code == RequestCode.registerBroker, header.integer("brokerId") == 0,
                let name = header.string("brokerName")
            {
                let last = masters[node.index][name]
                let isRival = last?.stream !== stream && last?.stream.phase == .open
                let stalled = last.map { time - $0.time - (node.host.now - $0.clock).wholeNanoseconds } ?? 0
                let rival = (isRival ? last?.time : last?.rivalTime).map { $0 + stalled }
                masters[node.index][name] = (stream, time, node.host.now, rival)
            }
            // Gossip can carry an unregistration to every node.
            if header.code == RequestCode.unregisterBroker, let address = header.string("brokerAddr") {
                for index in received.indices { received[index].mayHaveRemoved(address) }
            }
            guard let broker = brokers[sender] else { continue }
            var contact = contacts[node.index][broker] ?? Contact()
            if header.code == RequestCode.registerBroker {
                if contact.registeredAt != nil, contact.closedAt != nil {
                    contact.reconnection = (time, contact.readAt)
                }
                (contact.registeredAt, contact.registration) = (time, stream)
                contact.registeredID = header.integer("brokerId")
            }
            contact.readAt = time
            if !contact.isConnected || contact.connection?.id ?? 0 < stream.id {
                (contact.connection, contact.closedAt) = (stream, nil)
            }
            contacts[node.index][broker] = contact
        }
    }

    private func noteGossip(in bytes: UnsafeRawBufferPointer, at node: Int, isFromNode: Bool) {
        var rest = bytes
        while case .frame(let length)? = try? GossipFrame.first(in: rest) {
            let (frame, kind) = (
                UnsafeRawBufferPointer(rebasing: rest[..<length]), GossipMessage.Kind(rawValue: rest[5])
            )
            rest = UnsafeRawBufferPointer(rebasing: rest[length...])
            if isFromNode, kind == .syn || kind == .synAck, cluster.options.mode >= .protect {
                cluster.nodes[node].noteContact(at: cluster.nodes[node].host.now)
            }
            if kind == .doubts, case .doubts(let doubts)? = try? GossipMessage.decode(frame) {
                for broker in doubts.reports.compactMap({ $0.doubt == .refused ? refusing[$0.replica] : nil }) {
                    contacts[node][broker, default: Contact()].refusalReportedAt = cluster.world.time
                    if contacts[node][broker]?.killReportedAt ?? 0 <= cluster.allBrokers[broker].endedAt ?? .min {
                        contacts[node][broker]?.killReportedAt = cluster.world.time
                    }
                    onRefusalReport?(cluster.allBrokers[broker], cluster.nodes[node])
                }
            }
            guard kind == .item || kind == .handover else { continue }
            for record in (try? GossipMessage.decode(frame))?.copies ?? [] {
                guard let broker = cluster.allBrokers.firstIndex(where: { $0.roles.contains(record.summary.identity) })
                else { continue }
                contacts[node][broker, default: Contact()].copiedAt = cluster.world.time
                if contacts[node][broker]?.isRegistrationOpen == false {
                    contacts[node][broker]?.registeredID = record.summary.identity.id
                }
                if contacts[node][broker]?.firstCopiedAt == nil {
                    contacts[node][broker]?.firstCopiedAt = cluster.world.time
                }
                if kind != .item { contacts[node][broker]?.handedOverAt = cluster.world.time }
                if let silence = record.silence?.wholeNanoseconds {
                    let earlier = contacts[node][broker]?.handedOverSilence ?? .min
                    contacts[node][broker]?.handedOverSilence = max(earlier, cluster.world.time - silence)
                } else {
                    contacts[node][broker]?.wasCopiedWithoutSilence = true
                }
                if record.probeTarget == nil || record.silence != nil { contacts[node][broker]?.lacksTarget = true }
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
        default: []
        }
    }
}
