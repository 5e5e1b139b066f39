import ProblemCatalogue

/// Findings of one kind, as one line: "20 broker groups have no master".
package struct ProblemGroup: Hashable, Sendable, Encodable {
    /// The kind of the findings.
    package var kind: Problem
    package var level: Problem.Level
    package var severity: Problem.Level
    /// The node, broker, view or topic that the line is about; nil if it is about several `members`.
    package var subject: String?
    /// The cluster of the broker in `subject`; otherwise nil.
    package var cluster: String?
    /// The age of the oldest finding in milliseconds; nil if it is not known.
    package var sinceMillis: Int64?
    /// What is wrong, as a sentence without a full stop.
    package var headline: String
    /// What to do.
    package var advice: String
    /// The list behind the line, never empty: the subjects of the findings (`broker-a`, `broker-a:1`, `topic Orders`), or the
    /// `members` of a single finding that has some. For `noBrokers` it can be the brokers that do not reach the node.
    package var members: [String]
    /// The headline's entry in the catalogue, with its parameters.
    package var statement: Statement
    package let links: ProblemLinks
    /// The index of its cause in `causes`; nil if it has none.
    package var explainedBy: Int?
    /// That of the first finding. The others have the same cause.
    var blamed: BrokenPart?
    /// How many more subjects there are than `members` names.
    var unlisted = 0

    private enum CodingKeys: CodingKey {
        case kind, level, severity, subject, cluster, sinceMillis, headline, advice, members, explainedBy
    }

    /// Lines with a lower rank come first.
    package var rank: Int { statement.problem.rank(at: level) }

    private struct Key: Hashable {
        var family: Problem
        var level: Problem.Level
        var nodes: String?
        var cause: BrokenPart.CauseKey?
    }

    /// Groups the findings about brokers and topics that have the same advice and the same cause, and keeps their order.
    package static func all(_ findings: [ClusterFinding]) -> [ProblemGroup] {
        grouped(findings) { finding -> Key? in
            if finding.problem.several == nil { return nil }
            let nodes = finding.problem.namesNodesOfSeveral ? finding.statement.values[.nodes] : nil
            return Key(
                family: finding.problem.family, level: finding.level, nodes: nodes, cause: finding.blamed?.causeKey)
        }.map(ProblemGroup.init)
    }

    private init(_ findings: [ClusterFinding]) {
        let first = findings[0]
        (kind, level, severity, statement) = (first.kind, first.level, first.severity, first.statement)
        (headline, advice, blamed) = (first.text, first.advice, first.blamed)
        sinceMillis = findings.compactMap(\.sinceMillis).max()
        links = ProblemLinks(findings)
        unlisted = findings.map(\.unlisted).reduce(0, +)
        guard findings.count + unlisted > 1 else {
            (subject, cluster, members) = (first.subject, first.cluster, first.members ?? [first.subject])
            return
        }
        members = findings.map(\.subject)
        statement =
            first.problem == .noLink
            ? linkStatement(findings.compactMap(\.members))
            : Statement(first.problem, nil, [.count: "\(findings.count + unlisted)"])
        if first.problem.namesNodesOfSeveral {
            statement.values[.nodes] = first.statement.values[.nodes]
        }
        if first.kind == .refusedBroker {
            statement.values[.detail] = first.statement.values[.detail]
            statement.values[.setting] = findings.lazy.compactMap { $0.statement.values[.setting] }.first
        }
        if first.statement.values[.topics] != nil {
            let topics = Set(findings.flatMap { $0.members ?? [] }).sorted()
            let unnamed = findings.map(\.unnamedMembers).reduce(0, +)
            statement.values[.topics] = topics.listed(of: topics.count + unnamed, naming: 10)
            if topics.count > 1 { statement.values[.number] = "\(topics.count + unnamed)" }
        }
        (headline, advice) = (statement.sentence, statement.advice)
    }
}

extension Problem {
    /// Whether a line of several findings names their nodes, which must then be the same. Pairs of nodes have `linkStatement`.
    fileprivate var namesNodesOfSeveral: Bool {
        [
            .missingTopic, .cutOffTopics, .unansweringMaster, .drained, .autoDrained, .wiped, .refusedBroker,
            .refusedCluster,
        ].contains(
            self)
    }
}

/// Collects the items that have the same key, in the order of first appearance. An item without a key stays alone.
package func grouped<Item, Key: Hashable>(_ items: [Item], by key: (Item) -> Key?) -> [[Item]] {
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
func linkStatement(_ pairs: [[String]]) -> Statement {
    guard let node = pairs.first?.first(where: { name in pairs.allSatisfy { $0.contains(name) } }) else {
        return Statement(.noLink, nil, [.count: "\(pairs.count)"])
    }
    return Statement(.noLink, node, [.nodes: pairs.joined().filter { $0 != node }.listed])
}
