import ProblemCatalogue

/// One open problem of a node, with its start and its subjects.
///
/// The node's status, history and metrics read one list of these. Tools merge the lists of all nodes.
package struct NodeFinding: Codable, Hashable, Sendable {
    /// The problem, its subject, and the parameters that are not made from the lists below.
    package var head: Statement
    /// How long it has lasted; nil only until the node adds it to its list.
    package var sinceMillis: Int64?
    /// The level, if the circumstances make it lower than that of the problem.
    package var reducedLevel: Problem.Level?
    /// The broker group that it is about, the id if it is about one broker, and the RocketMQ cluster if the node knows it.
    package var broker: String?, id: Int64?, cluster: String?
    /// Some of the `topicCount` topics that it affects, sorted.
    package var topics: [String] = []
    package var topicCount = 0
    /// The other list in its sentence, sorted: brokers, the hosts that ask for a missing topic, or a view's clashes.
    package var members: [String] = []
    /// See `TopicReport.Outage`.
    package var unrouted: String?, openedMillis: Int64?
    /// How many other subjects have the same problem, and no finding because the node lists only some; nil for none.
    package var unlisted: Int?

    package init(_ head: Statement, sinceMillis: Int64? = nil, members: [String] = []) {
        (self.head, self.sinceMillis, self.members) = (head, sinceMillis, members)
    }

    /// A finding about a broker group, or with `id` about one broker.
    package init(
        _ problem: Problem, broker: String, id: Int64? = nil, _ values: [Statement.Parameter: String?] = [:],
        sinceMillis: Int64? = nil
    ) {
        self.init(Statement(problem, id.map { "\(broker):\($0)" } ?? broker, values), sinceMillis: sinceMillis)
        (self.broker, self.id) = (broker.isEmpty ? nil : broker, id)
    }

    package var problem: Problem { head.problem }
    package var subject: String { head.values[.subject] ?? "" }
    package var level: Problem.Level { reducedLevel ?? problem.level }

    /// `view` or `topic`, if the subject is one and its name alone does not show that.
    package var noun: String? {
        switch problem {
        case .viewOutage, .unmappedBroker, .addressClash, .changedBrokerID: "view"
        case .orderedTopic, .missingTopic: "topic"
        default: nil
        }
    }

    /// The problem with all its parameters.
    package var statement: Statement {
        var statement = head
        if topicCount > 0 {
            (statement.values[.number], statement.values[.topics]) = ("\(topicCount)", topics.listed(of: topicCount))
        }
        if members.isEmpty { return statement }
        switch problem {
        case .addressClash: statement.values[.detail] = shortened(members).joined(separator: "; ")
        case .missingTopic: statement.values[.addresses] = members.listed
        default: statement.values[.brokers] = members.listed
        }
        return statement
    }

    /// Adds what another node has found about the same subject.
    package func merged(with other: NodeFinding) -> NodeFinding {
        var all = self
        all.head.problem = min(problem, other.problem)
        all.head.values.merge(other.head.values) { own, _ in own }
        all.sinceMillis = [sinceMillis, other.sinceMillis].compactMap { $0 }.max()
        all.reducedLevel = reducedLevel.flatMap { own in other.reducedLevel.map { max(own, $0) } }
        all.cluster = cluster ?? other.cluster
        (all.topics, all.members) = (Set(topics + other.topics).sorted(), Set(members + other.members).sorted())
        all.topicCount = max(topicCount, other.topicCount, all.topics.count)
        all.unrouted = [unrouted, other.unrouted].compactMap { $0 }.min()
        all.unlisted = [unlisted, other.unlisted].compactMap { $0 }.max()
        return all
    }
}

/// The first ten, and how many more there are.
private func shortened(_ words: [String]) -> [String] {
    words.count <= 11 ? words : words.prefix(10) + ["\(words.count - 10) more"]
}

/// A node's findings in JSON. A reader leaves out the problems of later releases.
package struct FindingList: Codable, Hashable, Sendable {
    private struct Entry: Decodable {
        let finding: NodeFinding?

        init(from decoder: any Decoder) { finding = try? NodeFinding(from: decoder) }
    }

    package let items: [NodeFinding]

    init(items: [NodeFinding]) { self.items = items }

    package init(from decoder: any Decoder) throws { items = try [Entry](from: decoder).compactMap(\.finding) }

    package func encode(to encoder: any Encoder) throws { try items.encode(to: encoder) }
}

// MARK: From the facts of a status

extension TopicReport.Outage {
    /// Whether it is a finding as a partial outage. A master that has failed has a finding of its own.
    package var isOfDroppedTopics: Bool { problem.problem == .droppedTopics }

    package var finding: NodeFinding {
        var finding = NodeFinding(
            broker.isEmpty ? .brokerlessTopics : problem.problem ?? .topicOutage, broker: broker,
            sinceMillis: sinceMillis)
        (finding.topics, finding.topicCount) = (topics, count)
        (finding.unrouted, finding.openedMillis) = (unrouted, openedMillis)
        return finding
    }
}

extension NodeStatus.Drain {
    package var finding: NodeFinding {
        NodeFinding(.drained, broker: name, [.unforced: isForced ? nil : "true"], sinceMillis: sinceMillis)
    }
}

extension GroupObstacle {
    package var finding: NodeFinding? { obstacle == .autoDrained ? NodeFinding(.autoDrained, broker: broker) : nil }
}

extension NodeStatus.View {
    /// Its findings, apart from `outage`. A wrong address is not critical while no application uses the view.
    package var faults: [NodeFinding] {
        [(Problem.unmappedBroker, unmapped), (.addressClash, clashes), (.changedBrokerID, changedIDs ?? [])]
            .filter { !$1.isEmpty }.map { problem, members in
                var finding = NodeFinding(Statement(problem, name), members: members.sorted())
                if isAsked == false { finding.reducedLevel = .warning }
                return finding
            }
    }
}

extension NodeStatus.ViewOutage {
    package func finding(view: String) -> NodeFinding {
        var finding = NodeFinding(Statement(.viewOutage, view), sinceMillis: sinceMillis, members: brokers)
        (finding.topics, finding.topicCount) = (topics, count)
        return finding
    }
}

extension NodeStatus.BrokenOrder {
    package var finding: NodeFinding { NodeFinding(Statement(.orderedTopic, topic), members: missing) }
}

extension NodeStatus.MissingTopic {
    package var finding: NodeFinding {
        NodeFinding(Statement(.missingTopic, name), sinceMillis: sinceMillis, members: hosts)
    }
}
