import NodeReport
import ProblemCatalogue

/// One thing that is wrong with a cluster and needs somebody's hands, or nearly so.
package struct ClusterFinding: Hashable, Sendable, Encodable {
    /// The general problem.
    package var kind: Problem
    /// That of its problem, unless the circumstances lower it.
    package var level: Problem.Level { didSet { severity = level.severity } }
    package internal(set) var severity: Problem.Level
    /// What it is about: a node's name, `broker-a`, `broker-a:1`.
    package var subject: String
    /// Since when, in milliseconds; nil when nobody knows.
    package var sinceMillis: Int64?
    /// What is wrong, as a sentence without a full stop.
    package var text: String
    /// What to do.
    package var advice: String
    /// Cluster of the broker it is about; nil for nodes.
    package var cluster: String?
    /// The list behind the text: the brokers without an outer address, the broker groups whose ids have changed or that an
    /// ordered topic lacks, the two nodes without a gossip connection, or the topics that clients cannot use. Otherwise nil.
    package var members: [String]?

    /// The index of its cause in `causes`; nil if it has none.
    package var explainedBy: Int?

    var blamed: BrokenPart?
    /// How many more topics there are than `members` names.
    var unnamedMembers = 0
    /// See `NodeFinding.unlisted`.
    var unlisted = 0
    /// Whether the node's finding has a broker or a broker group as its subject.
    var isAboutBroker = false
    var statement: Statement
    var problem: Problem { statement.problem }
    var rank: Int { problem.rank(at: level) }

    /// Whether `hearsay diff` reports the same as a difference between nodes.
    var isDifference: Bool { [.allNodesDown, .nodeDown, .nodeHung, .nodeMisfit].contains(kind) }

    private enum CodingKeys: CodingKey {
        case kind, level, severity, subject, sinceMillis, text, advice, cluster, members, explainedBy
    }

    /// - Parameter noun: `view` or `topic`, which `subject` has before the name.
    init(
        _ statement: Statement, noun: String? = nil, since: Int64? = nil, cluster: String? = nil,
        members: [String]? = nil, blaming blamed: BrokenPart? = nil
    ) {
        self.blamed = blamed
        (kind, level, severity) = (statement.problem.kind, statement.problem.level, statement.problem.level.severity)
        (self.statement, self.cluster, self.members) = (statement, cluster, members)
        subject = [noun, statement.values[.subject]].compactMap { $0 }.joined(separator: " ")
        (sinceMillis, text, advice) = (since, statement.sentence, statement.advice)
    }
}
