import TerminalText

/// Findings that have one cause, as one line: "20 broker groups have no master".
public struct ProblemGroup: Hashable, Sendable, Encodable {
    /// The kind of the findings.
    public var kind: ClusterFinding.Kind
    /// Whether an operator must act.
    public var severity: ClusterFinding.Severity
    /// The node, broker, view or topic that the line is about; nil if it is about several `members`.
    public var subject: String?
    /// The cluster of the broker in `subject`; otherwise nil.
    public var cluster: String?
    /// The age of the oldest finding in milliseconds; nil if it is not known.
    public var sinceMillis: Int64?
    /// What is wrong, as a sentence without a full stop.
    public var headline: String
    /// What to do.
    public var advice: String
    /// The list behind the line, never empty: the subjects of the findings (`broker-a`, `broker-a:1`, `topic Orders`), or the
    /// `members` of a single finding that has some. For `noBrokers` it can be the brokers that do not reach the node.
    public var members: [String]

    /// Groups findings and keeps their order.
    ///
    /// Findings about brokers and topics are grouped by kind. A master that is silent or lost is reported in the line of its
    /// masterless group only.
    public static func all(_ findings: [ClusterFinding]) -> [ProblemGroup] {
        let masters = Set(findings.filter { $0.kind == .masterless }.map { "\($0.subject):0" })
        func isCause(_ finding: ClusterFinding) -> Bool {
            [.silentBroker, .lostBroker].contains(finding.kind) && masters.contains(finding.subject)
        }
        let causes = findings.filter(isCause)
        let groups = grouped(findings.filter { !isCause($0) }) { finding in
            finding.isLink || finding.kind.wording(count: 2) != nil ? finding.kind : nil
        }
        return groups.map { group in
            var line = ProblemGroup(group)
            if line.kind == .masterless, group.count == 1, let cause = causes.first {
                line.headline = "broker group \(group[0].subject) has no master: \(cause.text)"
            }
            return line
        }
    }

    private init(_ findings: [ClusterFinding]) {
        let first = findings[0]
        (kind, severity, advice) = (first.kind, first.severity, first.advice)
        sinceMillis = findings.compactMap(\.sinceMillis).max()
        headline = naming(first.subject, in: first.text)
        guard findings.count > 1 else {
            (subject, cluster, members) = (first.subject, first.cluster, first.members ?? [first.subject])
            return
        }
        members = findings.map(\.subject)
        if let wording = kind.wording(count: findings.count) {
            (headline, advice) = wording
        } else {
            headline = linkHeadline(findings.compactMap(\.members))
        }
    }
}

extension ClusterFinding {
    /// Whether it reports two nodes without a gossip connection.
    fileprivate var isLink: Bool { kind == .nodeMisfit && members != nil }
}

extension ClusterFinding.Kind {
    /// The line for several findings of this kind; nil if each finding keeps its own line.
    func wording(count: Int) -> (headline: String, advice: String)? {
        switch self {
        case .nodeDown, .nodeHung, .nodeMisfit, .storage, .noBrokers, .notReady, .oldNodeList, .addressClash,
            .changedBrokerID,
            .unmappedBroker:
            nil
        case .masterless:
            (
                "\(count) broker groups have no master",
                "producers cannot send to them; in each group, start the broker with id 0 or promote a slave"
            )
        case .silentBroker:
            (
                "no node receives heartbeats from \(count) brokers",
                "check the network between these brokers and the nodes, then their processes and logs"
            )
        case .lostBroker:
            (
                "\(count) brokers disappeared without unregistering",
                "check the network between these brokers and the nodes, then their processes and logs"
            )
        case .orderedTopic:
            (
                "\(count) ordered topics list broker groups that are not in their routes",
                "start the missing brokers, or remove them from ORDER_TOPIC_CONFIG; hearsay route TOPIC shows both lists"
            )
        case .actingMaster:
            ("a slave acts as master in \(count) broker groups", "start the broker with id 0 in each group")
        case .drained: ("\(count) broker groups are drained", "after the maintenance, run hearsay undrain for each")
        case .autoDrained:
            (
                "\(count) broker groups are drained automatically: their masters do not answer",
                "check the masters' processes and network; each drain ends with the first answer"
            )
        case .wiped:
            (
                "the write permission of \(count) broker groups is wiped",
                "to restore it, run hearsay admin perm add for each"
            )
        case .missingTopic:
            ("clients keep requesting \(count) topics that have no route", "hearsay route TOPIC shows the cause")
        }
    }
}

/// Collects the items that have the same key, in the order of first appearance. An item without a key stays alone.
func grouped<Item, Key: Hashable>(_ items: [Item], by key: (Item) -> Key?) -> [[Item]] {
    var groups: [[Item]] = []
    var places: [Key: Int] = [:]
    for item in items {
        let key = key(item)
        if let key, let place = places[key] {
            groups[place].append(item)
        } else {
            if let key { places[key] = groups.count }
            groups.append([item])
        }
    }
    return groups
}

/// The text, with the subject in front unless the text names it. Texts that nodes report do not always name it.
func naming(_ subject: String, in text: String) -> String { text.contains(subject) ? text : "\(subject): \(text)" }

/// The line for several pairs of nodes that have no gossip connection.
func linkHeadline(_ pairs: [[String]]) -> String {
    guard let node = pairs.first?.first(where: { name in pairs.allSatisfy { $0.contains(name) } }) else {
        return "\(pairs.count) pairs of nodes have no gossip connection"
    }
    return "\(node) has no gossip connection to \(enumeration(pairs.joined().filter { $0 != node }))"
}
