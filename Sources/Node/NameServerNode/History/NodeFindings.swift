import Basics
import FailureDetector
import NameServerCore
import NodeReport
import Platform
import ProblemCatalogue
import SecureTransport

/// Finds the problems that do not follow from the tables, and gives the node's one list of findings.
final class NodeFindings {
    private struct Refusal {
        var statement: Statement
        var first: Instant
        var last: Instant
    }

    /// How long a refusal or a closed connection is reported. Brokers register at least once a minute.
    private static let memory = Duration.seconds(62)
    /// A client is reported once it has been refused for so long. One failed start makes several lookups within seconds.
    private static let clientPersistence = Duration.seconds(15)
    /// Anybody can send requests, so only so many refused brokers are kept, and as many clients.
    private static let refusalLimit = 100
    /// How many days before its expiry a certificate is reported.
    private static let certificateDays: Int64 = 14
    /// The pause between two steps of the topic scan. A step takes about 1 ms, so a pass leaves most of the time to requests.
    private static let scanPause = Duration.milliseconds(5)

    private unowned let node: NameServerNode
    /// By `name:id`.
    private var refusals: [String: Refusal] = [:]
    /// By host.
    private var refusedClients: [String: Refusal] = [:]
    private var list = OpenFindings()
    private var topicFile: TopicFile?
    private var controller: ControllerWatch?
    private lazy var sharedName = SharedNameWatch(node: node)
    private var displacement: (statement: Statement, first: Instant, last: Instant)?
    private lazy var scanTimer = node.platform.makeTimer { [unowned self] in scanTopics() }

    init(node: NameServerNode) { self.node = node }

    func start() {
        if node.options.remembersBrokers, !node.options.properties.kvConfigPath.isEmpty {
            topicFile = TopicFile(of: node)
        }
        if node.options.properties.enableControllerInNamesrv {
            controller = ControllerWatch(at: node.options.controller, on: node.platform)
            controller?.start()
        }
        sharedName.start()
    }

    func stop() {
        node.core.scanTopics(now: node.platform.now, wallTime: node.platform.wallTime)
        topicFile?.update(isLast: true)
        scanTimer.cancel()
        controller?.stop()
        sharedName.stop()
    }

    /// Called once a second.
    func watchTopics() {
        for id in node.core.watchTopics(now: node.platform.now) {
            node.advance { node.detect(.broker(id, .portExpected)) }
        }
        scanTopics()
        node.core.renewTopicSummary(now: node.platform.now, wallTime: node.platform.wallTime)
    }

    /// Continues by itself until the scan is complete.
    private func scanTopics() {
        if node.core.scanTopics(now: node.platform.now, wallTime: node.platform.wallTime) {
            scanTimer.start(at: node.platform.now + Self.scanPause)
        } else {
            topicFile?.update()
        }
    }

    /// All open findings. The status, the history and the metrics read nothing else.
    ///
    /// - Parameter mayLag: the findings about wipes and views may be some seconds old, as for the check that runs once a second.
    func all(mayLag: Bool = false) -> [NodeFinding] { list.update(at: node, own: own, mayLag: mayLag) }

    /// The findings that follow from no member of the node's status. Add a new one here.
    var own: [NodeFinding] {
        node.refusedBrokers.findings + current.map { NodeFinding($0, sinceMillis: $1?.wholeMilliseconds) }
    }

    private var current: [(statement: Statement, since: Duration?)] {
        let now = node.platform.now
        var found: [(statement: Statement, since: Duration?)] = []
        // A broker that is refused only once has not kept trying.
        for (list, persistence) in [(refusals, Duration.zero), (refusedClients, Self.clientPersistence)] {
            for (_, refusal) in list.sorted(by: { $0.key < $1.key })
            where refusal.last - refusal.first > persistence && now - refusal.last < Self.memory {
                found.append((refusal.statement, now - refusal.first))
            }
        }
        if let (statement, first, last) = displacement, now - last < Self.memory {
            found.append((statement, now - first))
        }
        if let missing = controller?.problem(of: node.name) { found.append(missing) }
        if let lone = sharedName.problem { found.append(lone) }
        if !node.keysAwaitingRestart.isEmpty {
            found.append((Statement(.awaitsRestart, node.name, [.detail: node.keysAwaitingRestart.listed]), nil))
        }
        if let (statement, since) = node.failedReload { found.append((statement, since)) }
        return found
            + (sharedAddresses + expiringCertificates + node.inspectTables { $0.unreadQueues }).map { ($0, nil) }
    }

    // MARK: Refused brokers and clients

    /// A limit has refused a registration.
    private func refused(_ name: String, id: Int64, host: String, because reason: String) {
        let label = "\(String(decoding: name.utf8.prefix(200), as: UTF8.self)):\(id)"
        let statement = Statement(
            .refusedBroker, label, [.host: String(host.prefix(200)), .detail: String(reason.prefix(300))])
        Self.note(statement, as: label, in: &refusals, now: node.platform.now)
    }

    /// An access rule has refused a lookup, or a connection was closed for lack of TLS.
    func refused(client host: String, because reason: String) {
        let statement = Statement(.refusedClient, host, [.detail: reason])
        Self.note(statement, as: host, in: &refusedClients, now: node.platform.now)
    }

    private static func note(_ statement: Statement, as key: String, in list: inout [String: Refusal], now: Instant) {
        if list[key] == nil, list.count >= refusalLimit {
            list = list.filter { now - $0.value.last < memory }
            guard list.count < refusalLimit else { return }
        }
        let first = list[key].flatMap { now - $0.last < memory ? $0.first : nil }
        list[key] = Refusal(statement: statement, first: first ?? now, last: now)
    }

    func take(_ event: TableEvent) {
        guard let broker = event.broker else { return }
        list.remember(clusterOf: broker)
        if event.kind == .registered {
            refusals[broker.label] = nil
        } else if case .registrationRefused(let remark)? = event.facts {
            refused(broker.name, id: broker.id, host: broker.address, because: remark)
        }
    }

    // MARK: Connections

    /// A connection was closed to make room. Finds the host with the most connections, in a sample if there are many.
    func displaced() {
        var counts: [String: Int] = [:]
        for connection in node.connections.values.prefix(4_096) {
            counts[connection.remoteAddress.host, default: 0] += 1
        }
        guard let host = counts.max(by: { ($0.value, $0.key) < ($1.value, $1.key) })?.key else { return }
        let (now, count) = (node.platform.now, node.connections.values.count { $0.remoteAddress.host == host })
        let first = displacement.flatMap { now - $0.last < Self.memory ? $0.first : nil }
        displacement = (Statement(.connectionLimit, node.name, [.host: host, .number: "\(count)"]), first ?? now, now)
    }

    /// Brokers on one host may follow each other at an address, so they count only while both send heartbeats.
    private var sharedAddresses: [Statement] {
        node.inspectTables { $0.brokersAtOneAddress }.compactMap { brokers in
            let hosts = Set(brokers.compactMap { node.connections[$0.connection]?.remoteAddress.host })
            let labels = Set(brokers.map(\.broker.label))
            guard hosts.count > 1 || brokers.count(where: \.overlaps) > 1, labels.count > 1 else { return nil }
            return Statement(.sharedAddress, brokers[0].broker.address, [.brokers: labels.sorted().listed])
        }
    }

    // MARK: Certificates

    /// When the certificates in use expire, by the name of their port.
    var certificates: [(port: String, expiry: WallTime)] {
        [("remoting", node.tls?.expiry), ("gossip", node.gossip?.certificateExpiry)].compactMap { port, expiry in
            expiry.map { (port, $0) }
        }
    }

    private var expiringCertificates: [Statement] {
        guard let (port, expiry) = certificates.min(by: { $0.expiry < $1.expiry }) else { return [] }
        let rest = expiry.milliseconds - node.platform.wallTime.milliseconds
        let days = rest / 86_400_000 + 1
        guard days <= Self.certificateDays else { return [] }
        return [
            Statement(
                .certificate, node.name,
                rest > 0 ? [.detail: port, .number: "\(days)"] : [.detail: port, .expired: "true"])
        ]
    }
}
