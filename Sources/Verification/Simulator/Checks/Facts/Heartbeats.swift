import Basics
import Remoting

/// The registrations and light heartbeats that one node has read, and which registrations it has acknowledged.
struct Heartbeats {
    /// A broker that the node may list. Times are true times, in nanoseconds.
    struct Entry {
        let broker: ReplicaIdentity
        /// `Wire.sender`.
        let sender: String
        let timeout: Int64
        /// The last heartbeat that the node must have counted.
        fileprivate(set) var heardAt: Int64
        /// The connection of its registration; nil if the node may have ignored or removed that.
        fileprivate weak var connection: SimulatedStream?

        /// Whether Apache's rule certainly lists it.
        func isListed(at time: Int64) -> Bool { connection?.phase == .open && time < heardAt + timeout / 1_000 * 999 }
    }

    /// By the address, which several brokers can have.
    private(set) var entries: [String: [Entry]] = [:]
    /// By `Wire.sender`: the last heartbeat, whether the node has counted it or not.
    private(set) var lastRead: [String: Int64] = [:]
    /// By the connection, then by the number of the request.
    private var unanswered: [UInt64: [Int32: Entry]] = [:]
    /// By a name and an id: the addresses that have claimed them. A node acknowledges the loser's registration, and ignores it.
    private var claims: [String: Set<String>] = [:]
    /// By `Wire.sender`: the newest connection that it has registered over. The same may happen to a registration over an older one.
    private var newest: [String: SimulatedStream] = [:]

    func awaitsAnswer(on stream: SimulatedStream) -> Bool { unanswered[stream.id] != nil }

    /// Takes a registration or a light heartbeat.
    mutating func read(_ header: borrowing CommandHeader, on stream: SimulatedStream, usualTimeout: Duration) {
        guard let cluster = header.string("clusterName"), let name = header.string("brokerName"),
            let address = header.string("brokerAddr")
        else { return }
        let time = stream.world.time
        lastRead[Wire.sender(name, address)] = time
        guard header.code == RequestCode.registerBroker else {
            let index = entries[address]?.firstIndex { $0.broker.name == name && $0.broker.cluster == cluster }
            if let index, entries[address]?[index].isListed(at: time) == true {
                entries[address]?[index].heardAt = time
            }
            return
        }
        let timeout = header.int32("heartbeatTimeoutMillis").map { Duration.milliseconds($0) } ?? usualTimeout
        let entry = Entry(
            broker: ReplicaIdentity(
                cluster: cluster, name: name, id: header.integer("brokerId") ?? 0, address: address),
            sender: Wire.sender(name, address), timeout: timeout.wholeNanoseconds, heardAt: time)
        claims[place(of: entry), default: []].insert(address)
        if newest[entry.sender].map({ $0.id < stream.id || $0.phase != .open }) != false {
            newest[entry.sender] = stream
        }
        if !header.isOneway { unanswered[stream.id, default: [:]][header.opaque] = entry }
        // Until the answer, either this registration or the earlier one holds.
        mayHaveRemoved(address)
        if entries[address]?.contains(where: { $0.broker == entry.broker && $0.timeout == entry.timeout }) != true {
            entries[address, default: []].append(entry)
        }
    }

    /// Whether an answer with this number is that to a registration.
    func awaits(_ opaque: Int32, on stream: SimulatedStream) -> Bool { unanswered[stream.id]?[opaque] != nil }

    mutating func answered(_ header: borrowing CommandHeader, on stream: SimulatedStream) {
        guard var entry = unanswered[stream.id]?.removeValue(forKey: header.opaque) else { return }
        if unanswered[stream.id]?.isEmpty == true { unanswered[stream.id] = nil }
        guard header.code == ResponseCode.success, claims[place(of: entry)]?.count == 1, newest[entry.sender] === stream
        else { return }
        entry.connection = stream
        entries[entry.broker.address]?.removeAll {
            $0.sender == entry.sender && $0.broker.cluster == entry.broker.cluster
        }
        entries[entry.broker.address, default: []].append(entry)
    }

    /// From now on it is not certain that the node lists a broker at this address.
    mutating func mayHaveRemoved(_ address: String) {
        for index in entries[address]?.indices ?? 0..<0 { entries[address]?[index].connection = nil }
    }

    private func place(of entry: Entry) -> String { "\(entry.broker.name):\(entry.broker.id)" }
}

extension Heartbeats.Entry {
    /// A broker that the node has from a peer, with its last heartbeat at any node. A process that has ended may not have passed
    /// on what it had read, so it counts only if no other has read a heartbeat.
    init(learned broker: ReplicaIdentity, timeout: Int64, wire: Wire) {
        let sender = Wire.sender(broker.name, broker.address)
        let heardAt = wire.received.compactMap { $0.lastRead[sender] }.max() ?? wire.heartbeats[sender] ?? 0
        self.init(broker: broker, sender: sender, timeout: timeout, heardAt: heardAt)
    }
}
