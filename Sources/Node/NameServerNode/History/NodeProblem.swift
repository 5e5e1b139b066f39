import Basics
import GossipCore
import NameServerCore
import NodeReport
import Platform
import ProblemCatalogue
import Serving

/// Finds the problems that one node can observe, as events for its history.
///
/// Other findings are covered by other events: a node that is down by `stopped`, `crashed` and `started`, and nodes that do not
/// match by `diverged`, `healed`, `peerDown`, `peerUp` and `configured`. An automatic drain has `autoDrained` and
/// `autoUndrained`, and a node that is not ready has `state`.
enum NodeProblem {
    /// Clients choose the names of missing topics, so only so many are recorded at a time.
    private static let missingTopicLimit = 100

    /// A current problem. It is found at every check but recorded once, so it is worded only then.
    struct Found {
        let topic: HistoryEntry.Topic
        private let statement: () -> Statement

        /// `broker`, `id` and `subject` distinguish it from others of its kind.
        init(
            _ problem: Problem, _ name: @escaping @autoclosure () -> String?,
            _ values: @escaping @autoclosure () -> [Statement.Parameter: String?] = [:], broker: String = "",
            id: Int64? = nil, subject: String = ""
        ) {
            topic = HistoryEntry.Topic(cause: problem.kind.rawValue, broker: broker, id: id, subject: subject)
            statement = { Statement(problem, name(), values()) }
        }

        /// The event for its beginning.
        var entry: HistoryEntry {
            let statement = statement()
            return HistoryEntry(
                kind: .problemBegan, topic: topic, text: statement.sentence, parameters: statement.parameters)
        }
    }

    /// The event for the beginning of a pause of the node's process.
    static func pause(of node: NameServerNode) -> HistoryEntry { Found(.nodeHung, node.name).entry }

    /// The current problems of the node itself.
    static func ofNode(_ node: NameServerNode) -> [Found] {
        ReadinessReport(node).problems.compactMap(\.statement).filter { $0.problem.kind != .notReady }.map {
            Found($0.problem, $0.values[.subject], $0.values)
        }
            + node.findings.current.map { statement, _ in
                let subject = statement.values[.subject]
                return Found(
                    statement.problem, subject, statement.values, subject: subject == node.name ? "" : subject ?? "")
            }
    }

    /// The peers that a node has never exchanged with, for no known reason. `peerDown` covers only those that were connected.
    static func ofPeers(_ peers: [GossipFigures.Peer], of node: String) -> [Found] {
        peers.filter { !$0.isConnected && $0.exchanges == 0 && $0.divergences.isEmpty }.map {
            Found(.noLink, node, [.nodes: $0.name], subject: $0.name)
        }
    }

    /// The current problems of brokers, and the missing topics.
    static func ofBrokers(_ tables: borrowing NameServer, now: Instant, wallTime: WallTime) -> [Found] {
        var found = tables.masterlessGroups.filter {
            $0.why != .readOnly && !tables.isStoppedAsPlanned($0.name, at: wallTime)
        }.map {
            Found($0.why == .lost ? .masterless : .actingMaster, $0.name, broker: $0.name)
        }
        let (node, isInMinority) = (tables.name, tables.isInMinority)
        // A master that has failed is a problem of its own.
        let dropped = tables.partialOutages(now: now, wallTime: wallTime).filter {
            $0.problem.problem == .droppedTopics
        }
        found += (tables.topicOutages(now: now, wallTime: wallTime) + dropped).map {
            Found(
                $0.broker.isEmpty ? .brokerlessTopics : $0.problem.problem ?? .topicOutage, $0.broker,
                [
                    .number: "\($0.count)", .topics: $0.topics.listed(of: $0.count),
                    .nodes: isInMinority || $0.problem.problem == .unregisteredTopics ? node : nil,
                ], broker: $0.broker)
        }
        found += tables.viewOutages(now: now).map { view, outage in
            Found(.viewOutage, view, outage.statement(view: view).values, subject: view)
        }
        found += tables.silentBrokers(now: now).map {
            Found(.silentAtNode, $0.label, [.seconds: $1.inSeconds], broker: $0.name, id: $0.id)
        }
        let (silent, unprobed) = tables.portProblems(now: now)
        found += silent.map { Found(.silentPort, $0.label, broker: $0.name, id: $0.id) }
        // One firewall usually hides all brokers, so they are one problem.
        if let first = unprobed.first {
            found.append(Found(.unprobedBroker, first.label, [.count: unprobed.count > 1 ? "\(unprobed.count)" : nil]))
        }
        found += tables.lostBrokers(at: wallTime).map { Found(.lostBroker, $0.label, broker: $0.name, id: $0.id) }
        for name in tables.drainedBrokers {
            let isForced = tables.isDrainForced(name)
            found.append(Found(.drained, name, [.unforced: isForced ? nil : "true"], broker: name))
        }
        found += tables.missingTopicNames(now: now).prefix(missingTopicLimit).map {
            Found(.missingTopic, $0, subject: $0)
        }
        return found
    }

    /// The current problems of routes. They are expensive to find, and change only with the tables or the views.
    static func ofRoutes(_ tables: borrowing NameServer) -> [Found] {
        var found = tables.wipedBrokers.map { Found(.wiped, $0, broker: $0) }
        func add(_ problem: Problem, _ subject: String, _ name: Statement.Parameter, _ value: String) {
            if !value.isEmpty { found.append(Found(problem, subject, [name: value], subject: subject)) }
        }
        for (view, unmapped, clashes) in tables.viewFaults {
            add(.unmappedBroker, view.name, .brokers, unmapped.listed)
            add(.addressClash, view.name, .detail, clashes.prefix(5).joined(separator: "; "))
        }
        for (view, groups) in tables.viewsWithChangedIDs { add(.changedBrokerID, view, .brokers, groups.listed) }
        for (topic, missing) in tables.brokenOrders { add(.orderedTopic, topic, .brokers, missing.listed) }
        return found
    }

    /// The event for a problem that is no longer found. `isInherited` means that it was last found before the node restarted.
    static func end(
        of topic: HistoryEntry.Topic, isInherited: Bool, _ tables: borrowing NameServer, peers: [GossipFigures.Peer]
    ) -> HistoryEntry {
        let (name, id, subject) = (topic.broker, topic.id ?? 0, topic.subject)
        func ended(_ text: String) -> HistoryEntry { HistoryEntry(kind: .problemEnded, topic: topic, text: text) }
        func closed(_ text: String) -> HistoryEntry { HistoryEntry(kind: .problemClosed, topic: topic, text: text) }
        switch topic.problem {
        case .nodeHung: return ended("this node runs again")
        case .nodeMisfit where !subject.isEmpty:
            if peers.contains(where: { $0.name == subject && $0.isConnected }) {
                return ended("this node has a gossip connection to \(subject) now")
            }
            return closed("\(subject) is no longer reported as never connected")
        case .nodeMisfit: return ended("this node is no longer rejected by all its peers")
        case .storage: return ended("this node can write to its disk again")
        case .noBrokers: return ended("this node is no longer the only one without brokers")
        case .masterless, .actingMaster:
            if tables.serves(name, id: 0) { return ended("broker group \(name) has a master again") }
            return closed("broker group \(name) was removed or has changed its role, and its master has not returned")
        case .topicOutage where name.isEmpty:
            if tables.content != .empty { return ended("this node has a broker now") }
            return closed("clients no longer ask this node, which still has no broker")
        case .topicOutage:
            if tables.serves(name, id: 0) { return ended("no topic in use fails because of \(name) any more") }
            return closed("no topic in use depends on \(name) any more, and its master has not returned")
        case .viewOutage: return ended("no topic in use fails because view \(subject) lacks an outer address any more")
        case .oldNodeList: return ended("this node no longer lacks its peers")
        case .sharedAddress: return ended("\(subject) is no longer advertised by several brokers")
        case .refusedBroker: return ended("the registrations of \(subject) are no longer refused")
        case .refusedClient: return ended("no request of \(subject) has been refused for a minute")
        case .connectionLimit: return ended("this node no longer closes connections at its limit")
        case .missingController: return ended("the controller of this node is no longer missing")
        case .certificate: return ended("this node has a new certificate")
        case .unreadQueues: return ended("topic \(subject) no longer has more write queues than read queues")
        case .silentBroker:
            if tables.isRegistered(name, id: id) { return ended("\(name):\(id) sends heartbeats again") }
            return closed("\(name):\(id) was removed, and its heartbeats have not resumed")
        case .unprobedBroker: return ended("no broker is left that has never answered a probe")
        case .silentPort:
            if tables.serves(name, id: id) { return ended("the port of \(name):\(id) answers again") }
            return closed("\(name):\(id) has left the routes, and its port has not answered again")
        case .lostBroker:
            if tables.serves(name, id: id) { return ended("\(name):\(id) has returned") }
            return closed("\(name):\(id) has not returned, and is no longer reported as lost")
        case .addressClash: return ended("the outer addresses of view \(subject) no longer clash")
        case .changedBrokerID:
            if isInherited {
                return closed("this node has restarted, and no longer knows which ids changed in view \(subject)")
            }
            return ended("view \(subject) no longer serves a broker by an id that has changed")
        case .unmappedBroker: return ended("view \(subject) no longer lacks an outer address")
        case .orderedTopic:
            if tables.hasRoute(subject) { return ended("the order of topic \(subject) matches its route again") }
            return closed("the ordered topic \(subject) no longer has a route")
        case .drained: return ended("\(name) is no longer drained")
        case .wiped: return ended("the write permission of \(name) is no longer wiped")
        case .missingTopic:
            if tables.hasRoute(subject) { return ended("topic \(subject) has a route now") }
            return closed("clients no longer keep requesting topic \(subject), which still has no route")
        default:
            return ended(
                "\([name, subject].first { !$0.isEmpty } ?? "this node") no longer has the problem \(topic.cause)")
        }
    }
}

extension HistoryEntry.Topic {
    /// The kind of problem; nil if a later release has recorded it.
    var problem: Problem? { Problem(rawValue: cause) }
}
