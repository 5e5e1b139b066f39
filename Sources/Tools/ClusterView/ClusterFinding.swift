import ProblemCatalogue

/// One thing that is wrong with a cluster and needs somebody's hands, or nearly so.
public struct ClusterFinding: Hashable, Sendable, Encodable {
    /// Of which kind it is.
    public enum Kind: String, Hashable, Sendable, Comparable, CaseIterable, Encodable {
        /// A node cannot be reached.
        case nodeDown
        /// A node takes connections and answers nothing.
        case nodeHung
        /// A node is up, and another one does not compare with it: its key, label or certificate does not fit.
        case nodeMisfit
        /// A node cannot write to its disk.
        case storage
        /// Brokers register with a node's peers, and none with the node.
        case noBrokers
        /// A node waits for a broker or for `needWaitForService`, or is isolated.
        case notReady
        /// A node has another list of nodes than the one that was asked.
        case oldNodeList
        /// Nobody can write to a broker group, though its topics are there for that.
        case masterless
        /// A broker stands in the tables, and no node hears it any more.
        case silentBroker
        /// A broker left without a goodbye and has not come back.
        case lostBroker
        /// Outer addresses of a view lead clients to the wrong broker.
        case addressClash
        /// A view maps a group by broker id, and an election has moved an id to another broker.
        case changedBrokerID
        /// A view has no outer address for a broker.
        case unmappedBroker
        /// The `orderTopicConf` of a topic lists a broker group that is not in the topic's route.
        case orderedTopic
        /// A slave acts as its group's master, as it was told to.
        case actingMaster
        /// A broker is drained.
        case drained
        /// A broker is drained because its master is silent (`probes.drainAfter`).
        case autoDrained
        /// A broker's write permission is wiped.
        case wiped
        /// A topic without a route is asked for again and again.
        case missingTopic
        /// A broker registers, but its port has stopped answering probes.
        case silentPort
        /// A broker has never answered a probe.
        case unprobedBroker

        /// Whether the first is the graver one.
        public static func < (left: Kind, right: Kind) -> Bool { left.problem < right.problem }

        /// Its entry in the catalogue.
        package var problem: Problem {
            switch self {
            case .nodeDown: .nodeDown
            case .nodeHung: .nodeHung
            case .nodeMisfit: .nodeMisfit
            case .storage: .storage
            case .noBrokers: .noBrokers
            case .notReady: .notReady
            case .oldNodeList: .oldNodeList
            case .masterless: .masterless
            case .silentBroker: .silentBroker
            case .lostBroker: .lostBroker
            case .addressClash: .addressClash
            case .changedBrokerID: .changedBrokerID
            case .unmappedBroker: .unmappedBroker
            case .orderedTopic: .orderedTopic
            case .actingMaster: .actingMaster
            case .drained: .drained
            case .autoDrained: .autoDrained
            case .wiped: .wiped
            case .silentPort: .silentPort
            case .unprobedBroker: .unprobedBroker
            case .missingTopic: .missingTopic
            }
        }
    }

    /// Whether somebody must do something.
    public enum Severity: String, Hashable, Sendable, Encodable {
        /// Somebody must.
        case critical
        /// Everything goes as it should in such a case.
        case notice
    }

    /// Of which kind it is.
    public var kind: Kind
    /// How grave it is.
    public var severity = Severity.critical
    /// What it is about: a node's name, `broker-a`, `broker-a:1`.
    public var subject: String
    /// Since when, in milliseconds; nil when nobody knows.
    public var sinceMillis: Int64?
    /// What is wrong, as a sentence without a full stop.
    public var text: String
    /// What to do.
    public var advice: String
    /// Cluster of the broker it is about; nil for nodes.
    public var cluster: String?
    /// The list behind the text: the brokers without an outer address, the broker groups whose ids have changed or that an
    /// ordered topic lacks, or the two nodes without a gossip connection. Otherwise nil.
    public var members: [String]?

    var statement: Statement
    var problem: Problem { statement.problem }

    /// Whether `hearsay diff` reports the same as a difference between nodes.
    var isDifference: Bool { [.nodeDown, .nodeHung, .nodeMisfit].contains(kind) }

    private enum CodingKeys: CodingKey { case kind, severity, subject, sinceMillis, text, advice, cluster, members }

    /// - Parameter noun: `view` or `topic`, which `subject` has before the name.
    init(
        _ statement: Statement, noun: String? = nil, since: Int64? = nil, cluster: String? = nil,
        members: [String]? = nil
    ) {
        let general = statement.problem.kind
        guard let kind = Kind.allCases.first(where: { $0.problem == general }) else {
            preconditionFailure("\(general) needs a ClusterFinding.Kind")
        }
        (self.kind, self.statement, self.cluster, self.members) = (kind, statement, cluster, members)
        severity = statement.problem.severity == .notice ? .notice : .critical
        subject = [noun, statement.values[.subject]].compactMap { $0 }.joined(separator: " ")
        (sinceMillis, text, advice) = (since, statement.sentence, statement.advice)
    }
}
