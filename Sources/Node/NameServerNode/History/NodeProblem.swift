import Basics
import GossipCore
import NameServerCore
import NodeReport
import ProblemCatalogue
import Serving

/// The events with which a node's history records its findings.
enum NodeProblem {
    /// Whether the history has `problemBegan` for such a finding. The others have events of their own, such as `putAside`,
    /// `diverged`, `autoDrained` and `state`.
    static func isRecorded(_ problem: Problem) -> Bool {
        switch problem {
        case .excludedBroker, .contested, .contestedSlave, .noHeartbeats, .autoDrained: false
        default: problem.kind != .notReady
        }
    }

    /// The event for the beginning of a finding.
    static func beginning(of finding: NodeFinding, at node: String) -> HistoryEntry {
        let statement = finding.statement
        return HistoryEntry(
            kind: .problemBegan, topic: .init(finding, at: node), text: statement.sentence,
            parameters: statement.parameters)
    }

    /// The event for the beginning of a pause of the node's process.
    static func pause(of node: NameServerNode) -> HistoryEntry {
        beginning(of: NodeFinding(Statement(.nodeHung, node.name)), at: node.name)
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
        case .topicOutage where tables.isDrainForced(name):
            return closed("\(name) is drained with --force, which ends the alarm. Sends to its topics still fail")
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
        case .reloadFailed: return ended("this node has loaded its configuration without an error")
        case .awaitsRestart: return ended("no setting of this node waits for a restart any more")
        case .certificate: return ended("this node has a new certificate")
        case .sharedTopic: return ended("the RocketMQ clusters \(subject) no longer share a topic in use")
        case .unreadQueues: return ended("topic \(subject) no longer has more write queues than read queues")
        case .silentBroker:
            if tables.isRegistered(name, id: id) { return ended("\(name):\(id) sends heartbeats again") }
            return closed("\(name):\(id) was removed, and its heartbeats have not resumed")
        case .unprobedBroker: return ended("no broker is left that has never answered a probe")
        case .silentPort:
            if tables.serves(name, id: id) { return ended("the port of \(name):\(id) answers again") }
            return closed("\(name):\(id) has left the routes, and its port has not answered again")
        case .lostBroker, .absentMaster:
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
            if tables.hasBrokenOrder(subject) {
                return closed(
                    "the order of topic \(subject) still lists a missing broker, as those of many other topics do")
            }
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
