import Basics
import Remoting

/// What a broker says of its topics when it registers. A class, so that a body which comes again and again is kept and compared once.
final class RegisteredTable: Hashable, Sendable {
    struct Topic: Hashable, Sendable {
        var name: String
        /// The broker's name is left out.
        var queues: QueueData
    }

    let version: DataVersion
    /// By name, not by their key in the broker's map (protocol.md 2.5 step 10b).
    let topics: [Topic]
    /// The map's keys.
    let keys: Set<String>
    /// nil = not given.
    let filterServers: [String]?
    let mappings: [TopicQueueMapping]

    init(_ body: RegistrationBody) {
        version = body.dataVersion
        let all = body.topics.map { topic in
            let queues = QueueData(
                readQueueNums: topic.readQueueNums, writeQueueNums: topic.writeQueueNums, perm: topic.perm,
                topicSysFlag: topic.topicSysFlag)
            return Topic(name: body.name(of: topic), queues: queues)
        }
        // Under foreign keys a name may stand twice: then the last one counts.
        topics =
            body.hasForeignKeys
            ? all.enumerated().filter { place, topic in !all[(place + 1)...].contains { $0.name == topic.name } }
                .map(\.element) : all
        keys = Set(body.topics.map { body.key(of: $0) })
        filterServers = body.filterServers
        mappings = body.mappingInfos
    }

    /// The table with which an expired broker registers again.
    init(_ broker: ExpiredBroker) {
        (version, filterServers, keys) = (broker.entry.version, broker.entry.filterServers, Set(broker.topics.keys))
        topics = broker.topics.map { Topic(name: $0.key, queues: $0.value) }
        mappings = broker.mappings.map { TopicQueueMapping(topic: $0.key, info: $0.value) }
    }

    static func == (left: RegisteredTable, right: RegisteredTable) -> Bool { left === right }
    func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}

/// A REGISTER_BROKER request (protocol.md 2.4), read.
struct Registration {
    var name: String
    var place: BrokerPlace
    /// 0 is the master.
    var id: Int64
    var haServer: String?
    var zone: String?
    var timeout: Duration
    /// nil marks a broker of 4.x, which differs from false.
    var actingMaster: Bool?
    /// False under Apache's rule, which applies every registration.
    var mayBeOvertaken = false
    /// Whether the node has a copy of another replica of the group with a smaller id.
    var isBehindCopy = false
    var connection: UInt64
    var table: RegisteredTable
    /// When it arrived, by `Hearsay.time`.
    var trueTime = Instant.zero
    /// See `LiveBroker.revivalWindow`.
    var revivalWindow: Duration?

    /// Why a request is refused, before anything is changed.
    enum Refusal: Error { case checksum, unreadable }

    /// RocketMQ's, where a broker names none.
    static let usualTimeout = Duration.seconds(120)

    init(
        _ request: RemotingCommand, on connection: UInt64, at wallTime: WallTime, tables: RegisteredTables
    ) throws(Refusal) {
        // 1.10: a number that does not convert counts as absent.
        let checksum = request["bodyCrc32"].flatMap { Int32($0) } ?? 0
        let isRight = request.body.withUnsafeBytes { checksum == 0 || checksum == Checksum.bodyCRC32($0) }
        guard isRight else { throw .checksum }
        guard let name = request["brokerName"], let address = request["brokerAddr"],
            let cluster = request["clusterName"], let id = request["brokerId"].flatMap({ Int64($0) }),
            let table = tables.read(request, at: wallTime)
        else { throw .unreadable }
        self.name = name
        place = BrokerPlace(cluster: cluster, address: address)
        self.id = id
        haServer = request["haServerAddr"]
        zone = request["__ZONE_NAME"]
        timeout = request["heartbeatTimeoutMillis"].flatMap { Int64($0) }.map { .milliseconds($0) } ?? Self.usualTimeout
        actingMaster = request["enableActingMaster"].map { $0.lowercased() == "true" }
        self.connection = connection
        self.table = table
    }

    /// The registration that a light heartbeat of an expired broker stands for.
    init(_ broker: ExpiredBroker, named name: String, at place: BrokerPlace, on connection: UInt64) {
        (self.name, self.place, self.connection) = (name, place, connection)
        let entry = broker.entry
        (id, haServer, zone, timeout) = (broker.id, entry.haServer, entry.zone, entry.timeout)
        (actingMaster, table, trueTime) = (entry.actingMaster, RegisteredTable(broker), entry.registeredAt)
        revivalWindow = entry.revivalWindow
    }
}

/// The bodies of registrations, read. Brokers send theirs to all nodes, again and again.
package final class RegisteredTables {
    private struct Known {
        var version: Int32
        /// Where digits stand that say nothing to a NameServer, but differ each time; empty for nowhere.
        var unread: Range<Int>
        /// Of what stands in front of them, and behind.
        var front: BodyFingerprint
        var back: BodyFingerprint
        var table: RegisteredTable

        func isSame(_ body: UnsafeRawBufferPointer) -> Bool {
            body.count == front.length + unread.count + back.length
                && BodyFingerprint(UnsafeRawBufferPointer(rebasing: body[..<unread.lowerBound])) == front
                && BodyFingerprint(UnsafeRawBufferPointer(rebasing: body[unread.upperBound...])) == back
                && body[unread].allSatisfy { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
        }
    }

    private var known: [String: Known] = [:]

    /// None yet.
    package init() {}

    /// Nil for a body that cannot be read.
    func read(_ request: RemotingCommand, at wallTime: WallTime) -> RegisteredTable? {
        let sender = "\(request["brokerAddr"] ?? "") \(request["brokerName"] ?? "")"
        if let last = known[sender], last.version == request.version,
            request.body.withUnsafeBytes({ last.isSame($0) })
        {
            return last.table
        }
        let isCompressed = request["compressed"]?.lowercased() == "true"
        let body = request.body.withUnsafeBytes {
            try? RegistrationBody.decode(
                $0, version: request.version, compressed: isCompressed, receivedAt: wallTime)
        }
        guard let body else { return nil }
        let table = RegisteredTable(body)
        // A version without a time gets that of the moment (3.3), so it is another one each time.
        if body.dataVersion.timestamp == wallTime.milliseconds { return table }
        let unread = body.unreadDigits?.place ?? 0..<0
        known[sender] = request.body.withUnsafeBytes { bytes in
            Known(
                version: request.version, unread: unread,
                front: BodyFingerprint(UnsafeRawBufferPointer(rebasing: bytes[..<unread.lowerBound])),
                back: BodyFingerprint(UnsafeRawBufferPointer(rebasing: bytes[unread.upperBound...])), table: table)
        }
        return table
    }
}
