import NodeReport
import ProblemCatalogue

/// One thing in which nodes of a cluster differ, with what to do about it.
package struct ClusterDifference: Hashable, Sendable, Encodable {
    /// Of which kind it is, the gravest first.
    package enum Kind: String, Hashable, Sendable, Comparable, CaseIterable, Encodable {
        /// `there` does not answer.
        case unreachable
        /// `here` has the broker and `there` lacks it.
        case missing
        /// `here` hears the broker and `there` has not for long.
        case late
        /// `here` and `there` both answer, and their gossip has had no session for long.
        case link
        /// One broker name and id with several addresses: two brokers that claim it, or one that has moved.
        case duplicateID
        /// `here` has topics of the broker that `there` lacks.
        case topic
        /// Both have it, with other numbers of queues or another cluster.
        case content
        /// Both have it, with other permissions.
        case permission
        /// `there` keeps topics that the broker has dropped.
        case residue
        /// Another value in the KV store.
        case keyValue
        /// The same content under another version; clients see no difference.
        case versionOnly
        /// Clocks that do not run as clocks do.
        case clock
        /// Settings that must be the same.
        case configuration
        /// A kind of a node newer than this program.
        case other

        /// Whether the first is the graver one.
        package static func < (left: Kind, right: Kind) -> Bool { left.rank < right.rank }

        private var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }
    }

    /// Why nodes lack a broker, or receive its heartbeats late.
    package enum Cause: String, Hashable, Sendable, CaseIterable, Encodable {
        /// The broker's heartbeats reach other nodes, but not these.
        case noHeartbeats
        /// The nodes have just started, and the broker has not registered with them yet.
        case justStarted
        /// The broker unregistered at these nodes only.
        case unregistered
        /// The nodes refused its registration.
        case refused
        /// The broker sends no heartbeats to any node, and the other nodes have not removed it yet.
        case brokerSilent
    }

    /// What makes two findings the same one.
    package struct Key: Hashable, Sendable, Comparable {
        /// Its kind.
        package var kind: Kind
        /// What it is about.
        package var subject: String

        /// By kind, then by subject.
        package static func < (left: Key, right: Key) -> Bool {
            (left.kind, left.subject) < (right.kind, right.subject)
        }

        /// A late broker is dropped in the end: the same difference gone worse, not one healed and another one.
        var sibling: Key? {
            switch kind {
            case .late: Key(kind: .missing, subject: subject)
            case .missing: Key(kind: .late, subject: subject)
            default: nil
            }
        }
    }

    /// Of which kind it is.
    package var kind: Kind
    /// What it is about: `broker-a:0`, `Orders on broker-a`, `ORDER_TOPIC_CONFIG/Orders`, a node's name.
    package var subject: String
    /// The broker group it is about; nil when it is about none.
    package var broker: String?
    /// Nodes on the one side, which have it; in the order of the cluster.
    package var here: [String] = []
    /// Nodes on the other side, which lack it or say otherwise; in the order of the cluster.
    package var there: [String] = []
    /// Since when, in milliseconds; nil when nobody knows.
    package var sinceMillis: Int64?
    /// What differs.
    package var text: String
    /// What to do.
    package var advice: String
    /// The topics it is about, sorted; empty when it is about none.
    package var topics: [String] = []
    /// Whether the nodes themselves report it to each other.
    package var isReportedByNodes = false
    /// The cause of a `missing` or `late` broker; nil for other kinds.
    package var cause: Cause?
    /// Its entry in the catalogue; nil if `kind` or `cause` selects that.
    var statement: Statement?
    /// Why `broker` takes no sends at the nodes where it is read-only or omitted, if they all give one reason.
    var obstacle: SendObstacle?
    var blamed: BrokenPart?
    /// The index of its cause in `causes`; nil if it has none.
    package var explainedBy: Int?

    private enum CodingKeys: CodingKey {
        case kind, subject, broker, here, there, sinceMillis, text, advice, topics, isReportedByNodes, cause,
            explainedBy
    }

    /// Whether it is about the nodes' configuration or gossip connection, and therefore also a finding.
    var isMisfit: Bool { broker == nil && [.configuration, .link, .duplicateID].contains(kind) }

    /// See `Key`.
    package var key: Key { Key(kind: kind, subject: subject) }
}

extension ClusterDifference {
    /// A difference that the catalogue words. The two sides become the parameters `others` and `nodes`.
    init(
        _ kind: Kind, _ subject: String, broker: String? = nil, here: [String] = [], there: [String],
        since: Int64? = nil, isReported: Bool = false, _ statement: Statement
    ) {
        var statement = statement
        statement.values.merge([.nodes: there.listed, .others: here.listed]) { $1 }
        self.init(
            kind: kind, subject: subject, broker: broker, here: here, there: there, sinceMillis: since,
            text: statement.sentence, advice: statement.advice, isReportedByNodes: isReported, statement: statement)
    }

    var problem: Problem { statement?.problem ?? cause?.problem ?? kind.problem }
}

extension ClusterDifference.Kind {
    var problem: Problem {
        switch self {
        case .unreachable: .nodeDown
        case .missing, .late: .missing
        case .link: .noLink
        case .topic, .residue: .topic
        case .configuration: .nodeMisfit
        case .duplicateID: .duplicateID
        case .content: .content
        case .permission: .permission
        case .keyValue: .keyValue
        case .versionOnly: .versionOnly
        case .clock: .clock
        case .other: .other
        }
    }
}

extension ClusterDifference.Cause {
    var problem: Problem {
        switch self {
        case .noHeartbeats: .noHeartbeats
        case .justStarted: .justStarted
        case .unregistered: .unregistered
        case .refused: .refused
        case .brokerSilent: .brokerSilent
        }
    }

    /// - Parameter brokers: `broker-a:0`, or `60 brokers`.
    func headline(nodes: [String], brokers: String) -> String {
        Statement(problem, brokers, [.nodes: nodes.listed]).sentence
    }
}

/// What `hearsay diff` has found.
package struct DifferenceReport: Sendable, Encodable {
    /// A node that was asked.
    package struct Node: Sendable, Encodable, Hashable {
        /// Its name.
        package var name: String
        /// Where it was asked.
        package var address: String
        /// Its software, when known.
        package var software: String?
        /// Its gossip mode, when it has one.
        package var mode: String?
        /// Why it said nothing; nil when it answered.
        package var error: String?
    }

    /// All nodes, in the order of the cluster.
    package var nodes: [Node]
    /// Brokers that any node lists.
    package var comparedBrokers: Int
    /// Topics whose routes were compared.
    package var comparedTopics: Int
    /// What lasted over all readings, the gravest first.
    package var differences: [ClusterDifference]
    /// What is wrong besides, the gravest first.
    package var findings: [ClusterFinding] = []
    /// What could not be compared, one sentence each.
    package var notes: [String]
    /// Topics that were asked for by name and that no node knows.
    package var unknownTopics: [String] = []
    /// True if something that was to be compared was not, as `notes` explains; otherwise nil.
    package var incomplete: Bool?

    /// `differences`, with those that are alike in one line.
    package var differenceGroups: [DifferenceGroup] { attribution.differenceGroups }
    /// `findings`, likewise.
    package var problemGroups: [ProblemGroup] { attribution.problemGroups }

    var attribution: Attribution { Attribution(findings, differences, showsMisfits: true) }

    /// Whether no node answered, so that nothing is known.
    package var isBlind: Bool { nodes.allSatisfy { $0.error != nil } }

    /// Whether a node's controller does not run. A migration goes on when `diff` passes, so this must fail it.
    var lacksController: Bool { findings.contains { $0.kind == .missingController } }

    /// A node that does not answer is one of the differences.
    package var conclusion: Conclusion {
        Conclusion(.report, isBlind ? .nothing : .all, hasFault: !differences.isEmpty || lacksController)
            .partial(if: !unknownTopics.isEmpty || incomplete != nil)
    }
}

extension DifferenceReport {
    private enum CodingKeys: CodingKey {
        case nodes, comparedBrokers, comparedTopics, differences, differenceGroups, findings, problemGroups, notes
        case unknownTopics, incomplete, causes
    }

    /// Writes the stored properties and the groups.
    package func encode(to encoder: any Encoder) throws {
        var members = encoder.container(keyedBy: CodingKeys.self)
        let attribution = attribution
        try members.encode(attribution.causes, forKey: .causes)
        try members.encode(nodes, forKey: .nodes)
        try members.encode(comparedBrokers, forKey: .comparedBrokers)
        try members.encode(comparedTopics, forKey: .comparedTopics)
        try members.encode(attribution.differences, forKey: .differences)
        try members.encode(attribution.differenceGroups, forKey: .differenceGroups)
        try members.encode(attribution.findings, forKey: .findings)
        try members.encode(attribution.problemGroups, forKey: .problemGroups)
        try members.encode(notes, forKey: .notes)
        try members.encode(unknownTopics, forKey: .unknownTopics)
        try members.encodeIfPresent(incomplete, forKey: .incomplete)
    }
}
