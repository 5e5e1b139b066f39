import ProblemCatalogue

/// Broken parts in one state, with the symptoms that follow from them.
package struct ClusterCause: Hashable, Sendable, Encodable {
    package let state: PartState
    /// See `BrokenPart.names`. Sorted.
    package let parts: [String]
    /// Its level is the worst of its symptoms'.
    package var line: ReportLine
    /// The catalogue's entry that `line.advice` comes from.
    package private(set) var remedy: Statement?
    /// Whether `line` has the words of a symptom, which are more detailed than those of the state.
    let quotesSymptom: Bool

    private static let undecidedHeadline = "the cause of these symptoms is not known yet"

    /// - Parameters:
    ///   - broken: at least one, all with the same `causeKey`.
    ///   - symptoms: the lines that are blamed on them, at least one.
    init(_ broken: [BrokenPart], symptoms: [ReportLine]) {
        let (first, symptoms) = (broken[0], symptoms.sorted { $0.rank < $1.rank })
        (state, parts) = (first.state, Set(broken.flatMap(\.names)).sorted())
        let stating = symptoms.filter { $0.statement.map(first.isStated) == true }
        quotesSymptom = stating.count == 1
        line = quotesSymptom ? stating[0] : Self.line(for: broken, like: symptoms[0])
        remedy = line.statement
        line.lastAddresses = Set(broken.compactMap(\.lastAddress)).sorted {
            ($0.broker, $0.address) < ($1.broker, $1.address)
        }
        line.effects = symptoms.filter { ($0.statement?.problem).map(first.isRepeated) != true }
        line.isDifference = symptoms.allSatisfy(\.isDifference)
        line.sinceMillis = line.sinceMillis ?? symptoms.compactMap(\.sinceMillis).max()
        (line.level, line.rank) = (symptoms[0].level, symptoms[0].rank)
        if [.undecided, .drainedAndStopped].contains(state), line.level != .critical {
            (line.level, line.rank) = (.notice, (line.statement?.problem ?? .missingTopic).rank(at: .notice))
        }
        // If a broker is down for good, the operator can also give up its topics.
        guard [.gone, .silent, .stopped, .drainedAndStopped].contains(state),
            let topics = line.effects.first(where: \.offersWayOut)
        else { return }
        (remedy, line.advice) = (topics.statement, topics.advice)
    }

    private static func line(for broken: [BrokenPart], like worst: ReportLine) -> ReportLine {
        let subjects = Set(broken.compactMap { $0.statement?.values[.subject] }).sorted()
        var statement = broken[0].statement
        if subjects.count > 1 {
            statement = statement.map {
                Statement($0.problem, nil, [.count: "\(subjects.count)", .nodes: $0.values[.nodes]])
            }
        }
        return ReportLine(
            kind: worst.kind, level: worst.level, subject: statement?.values[.subject],
            headline: statement?.sentence ?? undecidedHeadline, members: subjects, advice: statement?.advice ?? "",
            statement: statement, rank: worst.rank, unnamed: subjects.count > 1 ? subjects : [])
    }

    /// Whether one of its parts is this broker, or the broker's name, port, store or link.
    func concerns(_ broker: ReplicaKey) -> Bool { parts.contains { "\($0) ".contains(" \(broker) ") } }

    /// For a verdict: what clients suffer if that is critical, and otherwise the cause.
    var summary: String {
        line.effects.first { $0.level == .critical && $0.rank == line.rank }?.headline ?? line.headline
    }

    private enum CodingKeys: CodingKey {
        case state, parts, level, headline, advice, sinceMillis, effects, lastAddresses
    }

    package func encode(to encoder: any Encoder) throws {
        var members = encoder.container(keyedBy: CodingKeys.self)
        try members.encode(state, forKey: .state)
        try members.encode(parts, forKey: .parts)
        try members.encode(line.level, forKey: .level)
        try members.encode(line.headline, forKey: .headline)
        try members.encode(line.advice, forKey: .advice)
        try members.encodeIfPresent(line.sinceMillis, forKey: .sinceMillis)
        try members.encode(line.effects, forKey: .effects)
        if !line.lastAddresses.isEmpty { try members.encode(line.lastAddresses, forKey: .lastAddresses) }
    }
}

extension BrokenPart {
    /// Whether a symptom says what the state says, about the same nodes.
    fileprivate func isStated(by symptom: Statement) -> Bool {
        guard symptom.problem.family == statement?.problem.family else { return false }
        func names(_ list: String?) -> Set<Substring> { Set((list ?? "").split(separator: ", ")) }
        return ![.cut, .awaited, .refused].contains(state)
            || names(symptom.values[.nodes]) == names(statement?.values[.nodes])
    }

    /// Whether a symptom is only the evidence for the state, and so no effect.
    func isRepeated(by symptom: Problem) -> Bool {
        symptom.family == statement?.problem.family
            || [.gone, .silent, .outOfSight].contains(state) && [.lostBroker, .silentBroker].contains(symptom.kind)
    }
}

extension ReportLine {
    /// Whether its advice has an alternative to bringing the broker back: to delete a topic, or to change its order.
    fileprivate var offersWayOut: Bool {
        guard let statement, statement.problem != .unregisteredTopics else { return false }
        return [.orderedOutage, .orderedTopic].contains(statement.problem)
            || statement.problem.kind == .topicOutage && statement.values[.argument] != nil
    }
}
