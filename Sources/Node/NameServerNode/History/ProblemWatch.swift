import Basics
import GossipCore
import NameServerCore
import NodeReport
import Platform
import ProblemCatalogue

/// Compares a node's findings with those that its history has recorded, and returns the events for the changes.
struct ProblemWatch {
    private static let settling = Duration.milliseconds(Waits.settlingMillis)
    private static let connecting = Duration.milliseconds(Waits.connectingMillis)

    private let startedAt: Instant
    /// The problems that have begun and not ended, with their parameters.
    private var open: [HistoryEntry.Topic: [String: String]] = [:]
    /// Those of them that began before the restart, and have not been found since.
    private var inherited: Set<HistoryEntry.Topic> = []
    /// The text of the last `configured` event, by setting.
    private var settings: [String: String] = [:]
    /// The nodes and views that `settings` describes; nil before the first check. Describing a view sorts all its addresses.
    private var described: (nodes: [Address], views: [AddressView])?
    /// The problems of the last check, in the order in which they were found.
    private var lastFound: [HistoryEntry.Topic] = []
    /// When each problem was first found that has not lasted long enough to be recorded.
    private var young: [HistoryEntry.Topic: Instant] = [:]
    /// The groups whose master was removed or excluded since the last check.
    private var leftByMaster: Set<String> = []

    /// Continues with the problems that were open when the log ended.
    init(continuing log: HistoryLog, at now: Instant) {
        startedAt = now
        for entry in log.entries(ofKindsStartingWith: ["problem", EventKind.configured.rawValue]) {
            switch entry.kind {
            case .configured: settings[entry.topic.subject] = entry.text
            case .problemBegan: open[entry.topic] = entry.parameters
            default: open[entry.topic] = nil
            }
        }
        inherited = Set(open.keys)
    }

    /// Notes a change of the tables.
    mutating func take(_ event: TableEvent) {
        guard let broker = event.broker, broker.id == 0 else { return }
        switch event.kind {
        case .expired, .connectionClosed, .unregistered, .putAside, .learnedDropped: leftByMaster.insert(broker.name)
        default: break
        }
    }

    /// The events for what has changed since the last call.
    mutating func changes(at node: NameServerNode) -> [HistoryEntry] {
        let now = node.platform.now
        let all = node.findings.all(mayLag: true).filter { NodeProblem.isRecorded($0.problem) }.map {
            (topic: HistoryEntry.Topic($0, at: node.name), finding: $0)
        }
        // Anybody can be refused, so a stranger begins no entry. A refusal that was an alarm stays open while it lasts.
        let current = all.filter {
            $0.topic.problem != .refusedBroker || $0.finding.level != .notice || open[$0.topic] != nil
        }
        var changes = settingChanges(at: node)
        defer { leftByMaster = [] }
        // Nearly every check finds what the last one has found.
        let isAsBefore = inherited.isEmpty && current.elementsEqual(lastFound) { $0.topic == $1 }
        if isAsBefore, young.allSatisfy({ now - $0.value < delay(of: $0.key) }) { return changes }
        lastFound = current.map(\.topic)
        let found = Set(lastFound)
        let peers = node.inspectGossip { $0.figures(now: now).peers } ?? []
        inherited.subtract(found)
        for topic in Set(open.keys).subtracting(found).sorted() {
            // The tables are empty after a restart, which does not mean that the problems of brokers have ended.
            let isAboutTables = topic.problem != .storage
            if inherited.contains(topic), isAboutTables, now - startedAt < Self.settling { continue }
            let parameters = open.removeValue(forKey: topic) ?? [:]
            let isInherited = inherited.remove(topic) != nil
            guard topic.problem != nil else { continue }
            var end = node.inspectTables { NodeProblem.end(of: topic, isInherited: isInherited, $0, peers: peers) }
            end.parameters = parameters
            changes.append(end)
        }
        young = young.filter { found.contains($0.key) }
        for problem in current where open[problem.topic] == nil {
            let since = young.removeValue(forKey: problem.topic) ?? now
            if now - since < delay(of: problem.topic) {
                young[problem.topic] = since
            } else {
                let entry = NodeProblem.beginning(of: problem.finding, at: node.name)
                open[entry.topic] = entry.parameters
                changes.append(entry)
            }
        }
        return changes
    }

    /// How long a problem must last to be one. A slave may register before its master, and peers need time to connect.
    private func delay(of topic: HistoryEntry.Topic) -> Duration {
        switch topic.problem {
        case .masterless where !leftByMaster.contains(topic.broker): Self.settling
        case .nodeMisfit where !topic.subject.isEmpty: Self.connecting
        case .unprobedBroker: Self.connecting
        default: .zero
        }
    }

    /// A node cannot know that its list of nodes or its views differ from those of its peers, so it records when they change.
    private mutating func settingChanges(at node: NameServerNode) -> [HistoryEntry] {
        let (nodes, views) = (node.gossip?.options.nodes.map(\.address) ?? [], node.inspectTables { $0.views })
        if described?.nodes == nodes, described?.views == views { return [] }
        defer { described = (nodes, views) }
        var current: [String: String] = [:]
        var facts: [String: EventFacts] = [:]
        if !nodes.isEmpty {
            let addresses = nodes.map(\.description).sorted().joined(separator: ", ")
            (current["nodes"], facts["nodes"]) = ("the list of nodes is \(addresses)", .nodeList(addresses: addresses))
        }
        for name in settings.keys where name.hasPrefix("view ") {
            current[name] = "\(name) was removed"
            facts[name] = .viewRemoved(view: String(name.dropFirst("view ".count)))
        }
        for view in views {
            let key = "view \(view.name)"
            current[key] = settings[key]
            if described?.views.contains(view) == true { continue }
            let rules = String(view.rules.prefix(1_000))
            (current[key], facts[key]) = ("\(key) has the rules \(rules)", .viewRules(view: view.name, rules: rules))
        }
        let changed = current.filter { settings[$0.key] != $0.value }.sorted { $0.key < $1.key }
        settings = current
        return changed.map {
            HistoryEntry(
                kind: .configured, topic: .init(subject: $0.key), text: $0.value,
                parameters: facts[$0.key]?.parameters ?? [:])
        }
    }
}
