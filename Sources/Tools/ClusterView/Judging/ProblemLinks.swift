import ProblemCatalogue

/// The topics and the brokers that a line of problems or differences is about. The console links to them.
package struct ProblemLinks: Hashable, Sendable {
    /// Names of each kind. The console shows one fewer, and so knows when there are more.
    private static let limit = 11

    package private(set) var topics: [String] = []
    /// `broker-a` or `broker-a:0`.
    package private(set) var brokers: [String] = []

    init(_ findings: [ClusterFinding]) {
        for finding in findings { add(topics: finding.topics, brokers: finding.brokers) }
    }

    init(_ differences: [ClusterDifference]) {
        for difference in differences {
            let broker = difference.broker.map { difference.subject.hasPrefix("\($0):") ? difference.subject : $0 }
            add(topics: difference.topics, brokers: [broker].compactMap { $0 })
        }
    }

    private mutating func add(topics new: [String], brokers others: [String]) {
        if topics.count < Self.limit { topics = Array(distinct(topics + new.prefix(Self.limit)).prefix(Self.limit)) }
        if brokers.count < Self.limit { brokers = Array(distinct(brokers + others).prefix(Self.limit)) }
    }
}

extension ClusterFinding {
    fileprivate var topics: [String] {
        if statement.values[.topics] != nil { return members ?? [] }
        let isAboutTopic = [.orderedTopic, .missingTopic, .unreadQueues].contains(problem)
        return isAboutTopic ? [statement.values[.subject]].compactMap { $0 } : []
    }

    fileprivate var brokers: [String] {
        if problem == .allBrokersCut { return members ?? [] }
        let isBroker = isAboutBroker || cluster != nil || [.masterless, .routesDiffer].contains(kind)
        return (isBroker ? [subject] : []) + [String].unlisted(statement.values[.brokers] ?? "").names
    }
}
