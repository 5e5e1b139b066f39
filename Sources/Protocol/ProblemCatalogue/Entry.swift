extension Problem: Comparable {
    /// How much a problem harms clients.
    package enum Level: String, Comparable, CaseIterable, Sendable, Codable {
        /// It is planned, or passes by itself.
        case notice
        /// Redundancy is lost, or something needs repair.
        case warning
        /// Clients fail now.
        case critical

        package static func < (left: Level, right: Level) -> Bool { left.height < right.height }

        fileprivate var height: Int { self == .notice ? 0 : self == .warning ? 1 : 2 }
        /// The value of the JSON field `severity`, which is older than warnings.
        package var severity: Level { self == .notice ? .notice : .critical }
    }

    /// One template in both languages of the console.
    package struct Text: Sendable {
        package let english: String
        package let chinese: String

        init(_ english: String, _ chinese: String) { (self.english, self.chinese) = (english, chinese) }
    }

    /// What the catalogue has for a problem. A text that is nil is that of `kind`.
    struct Entry {
        var kind: Problem?
        var level = Level.warning
        var alert: String?
        var metricLabel: String?
        var sentence: Text
        var advice: Text?
        var several: Text?
        var adviceForSeveral: Text?
    }

    /// The general problem of which this is a case, or itself. JSON and the history show its name.
    package var kind: Problem { entry.kind ?? self }
    package var level: Level { entry.level }
    /// The rule of deploy/monitoring that fires if the problem lasts.
    package var alert: String? { entry.alert }
    /// The label `problem` of the metric `hearsay_broker_problem`.
    package var metricLabel: String { entry.metricLabel ?? rawValue }

    /// The texts for one subject.
    package var one: (sentence: Text, advice: Text) {
        guard let advice = entry.advice ?? kind.entry.advice else { preconditionFailure("\(self) has no advice") }
        return (entry.sentence, advice)
    }

    /// The texts for `{count}` subjects; nil if each subject keeps its own line.
    package var several: (sentence: Text, advice: Text)? {
        entry.several.map { ($0, entry.adviceForSeveral ?? one.advice) } ?? entry.kind?.several
    }

    /// The problem whose texts `several` has. Only problems with the same one can share a line.
    package var family: Problem { entry.several == nil ? kind : self }

    /// 0 for the problem that harms clients most.
    package var rank: Int { Self.ranks[self, default: 0] }

    /// The position of a line in a report.
    package func rank(at level: Level) -> Int { (2 - level.height) * Self.ranks.count + rank }

    private static let ranks = Dictionary(uniqueKeysWithValues: zip(allCases, 0...))

    /// Whether the first harms clients more.
    package static func < (left: Problem, right: Problem) -> Bool { left.rank < right.rank }
}
