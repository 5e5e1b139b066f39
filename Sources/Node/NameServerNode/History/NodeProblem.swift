import Basics
import GossipCore
import NameServerCore
import Platform

/// A problem that one node can observe. The raw values are those of the findings of `hearsay status`.
///
/// Other findings are covered by other events: a node that is down by `stopped`, `crashed` and `started`, and nodes that do not
/// match by `diverged`, `healed`, `peerDown`, `peerUp` and `configured`. An automatic drain has `autoDrained` and
/// `autoUndrained`, and a node that is not ready has `state`.
enum NodeProblem: String {
    case nodeHung, nodeMisfit, storage, noBrokers
    case masterless, silentBroker, lostBroker, addressClash, changedBrokerID, unmappedBroker, orderedTopic
    case actingMaster, drained, wiped, missingTopic

    static let began = "problemBegan"
    static let ended = "problemEnded"
    /// The problem is no longer reported, although it was not fixed.
    static let closed = "problemClosed"

    /// Clients choose the names of missing topics, so only so many are recorded at a time.
    private static let missingTopicLimit = 100

    /// The event for the beginning of this problem.
    func entry(_ text: String, broker: String = "", id: Int64? = nil, subject: String = "") -> HistoryEntry {
        HistoryEntry(
            kind: Self.began, topic: .init(cause: rawValue, broker: broker, id: id, subject: subject), text: text)
    }

    /// The current problems of the node itself.
    static func ofNode(_ node: NameServerNode) -> [HistoryEntry] {
        let kinds: [String: NodeProblem] = ["storage": .storage, "noBrokers": .noBrokers, "shutOut": .nodeMisfit]
        return ReadinessReport(node).problems.compactMap { kinds[$0.reason]?.entry($0.text) }
    }

    /// The peers that this node has never exchanged with, for no known reason. `peerDown` covers only those that were connected.
    static func ofPeers(_ peers: [GossipFigures.Peer]) -> [HistoryEntry] {
        peers.filter { !$0.isConnected && $0.exchanges == 0 && $0.divergences.isEmpty }.map {
            nodeMisfit.entry("this node cannot open a gossip connection to \($0.name)", subject: $0.name)
        }
    }

    /// The current problems of brokers, and the missing topics.
    static func ofBrokers(_ tables: borrowing NameServer, now: Instant, wallTime: WallTime) -> [HistoryEntry] {
        var found: [HistoryEntry] = []
        for (name, why) in tables.masterlessGroups where why != .readOnly {
            found.append(
                why == .lost
                    ? masterless.entry("broker group \(name) has no master", broker: name)
                    : actingMaster.entry("a slave acts as master in broker group \(name)", broker: name))
        }
        for (broker, silence) in tables.silentBrokers(now: now) {
            let text = "no heartbeat from \(broker.label) for \(silence.wholeMilliseconds / 1_000) s"
            found.append(silentBroker.entry(text, broker: broker.name, id: broker.id))
        }
        for broker in tables.lostBrokers(at: wallTime) {
            found.append(
                lostBroker.entry(
                    "\(broker.label) disappeared without unregistering", broker: broker.name, id: broker.id))
        }
        found += tables.drainedBrokers.map { drained.entry("\($0) is drained", broker: $0) }
        found += tables.missingTopicNames(now: now).prefix(missingTopicLimit).map {
            missingTopic.entry("clients keep requesting topic \($0), which has no route", subject: $0)
        }
        return found
    }

    /// The current problems of routes. They are expensive to find, and change only with the tables or the views.
    static func ofRoutes(_ tables: borrowing NameServer) -> [HistoryEntry] {
        func list(_ names: [String]) -> String {
            names.prefix(5).joined(separator: ", ") + (names.count > 5 ? " and \(names.count - 5) more" : "")
        }
        var found = tables.wipedBrokers.map { wiped.entry("the write permission of \($0) is wiped", broker: $0) }
        for (view, unmapped, clashes) in tables.viewFaults {
            if !unmapped.isEmpty {
                let text = "view \(view.name) has no outer address for \(list(unmapped))"
                found.append(unmappedBroker.entry(text, subject: view.name))
            }
            if !clashes.isEmpty {
                found.append(addressClash.entry("in view \(view.name), \(list(clashes))", subject: view.name))
            }
        }
        for (view, groups) in tables.viewsWithChangedIDs where !groups.isEmpty {
            let text = "view \(view) maps \(list(groups)) by broker id, but the ids have changed"
            found.append(changedBrokerID.entry(text, subject: view))
        }
        for (topic, missing) in tables.brokenOrders {
            let text = "the order of topic \(topic) lists \(list(missing)), which its route lacks"
            found.append(orderedTopic.entry(text, subject: topic))
        }
        return found
    }

    /// The event for a problem that is no longer found. `isInherited` means that it was last found before the node restarted.
    func end(
        of topic: HistoryEntry.Topic, isInherited: Bool, _ tables: borrowing NameServer, peers: [GossipFigures.Peer]
    ) -> HistoryEntry {
        let (name, id, subject) = (topic.broker, topic.id ?? 0, topic.subject)
        func ended(_ text: String) -> HistoryEntry { HistoryEntry(kind: Self.ended, topic: topic, text: text) }
        func closed(_ text: String) -> HistoryEntry { HistoryEntry(kind: Self.closed, topic: topic, text: text) }
        switch self {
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
        case .silentBroker:
            if tables.isRegistered(name, id: id) { return ended("\(name):\(id) sends heartbeats again") }
            return closed("\(name):\(id) was removed, and its heartbeats have not resumed")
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
        }
    }
}
