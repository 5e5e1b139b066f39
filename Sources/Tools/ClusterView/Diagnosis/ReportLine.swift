import ProblemCatalogue

/// A problem, a difference or a cause, as far as a screen shows it.
package struct ReportLine: Hashable, Sendable, Encodable {
    /// The `kind` of its entry in `problemGroups` or `differenceGroups`.
    package var kind: String
    package var level: Problem.Level
    package var subject: String?
    package var sinceMillis: Int64?
    package var headline: String
    package var members: [String]
    package var advice: String
    /// The headline's entry in the catalogue; nil for the line that introduces undecided symptoms.
    package var statement: Statement?
    /// Lines with a lower rank come first.
    package var rank: Int
    /// The members that the headline does not name.
    var unnamed: [String] = []
    /// See `ProblemGroup.unlisted`.
    var unlisted = 0
    /// Those of a cause's brokers that no node lists any more, sorted.
    var lastAddresses: [BrokenPart.LastAddress] = []
    var isDifference = false
    /// Empty unless it is a cause.
    package var effects: [ReportLine] = []

    private enum CodingKeys: CodingKey { case kind, level, subject, sinceMillis, headline, members }
}

extension ReportLine {
    init(_ group: ProblemGroup) {
        self.init(
            kind: group.kind.rawValue, level: group.level, subject: group.subject, sinceMillis: group.sinceMillis,
            headline: group.headline, members: group.members, advice: group.advice, statement: group.statement,
            rank: group.rank)
        unlisted = group.unlisted
        let values = group.statement.values
        if values[.count] != nil || group.kind == .noBrokers && members.count > 1
            || values[.topics] != nil && members.count > 3
        {
            listMembers()
        }
    }

    init(_ group: DifferenceGroup) {
        self.init(
            kind: group.kind.rawValue, level: group.level, subject: group.subject, sinceMillis: group.sinceMillis,
            headline: group.headline, members: group.members, advice: group.advice, statement: group.statement,
            rank: group.rank, isDifference: true)
        if group.subject == nil { listMembers() }
    }

    /// A member that is a pair of nodes has an "and" of its own.
    private mutating func listMembers() {
        unnamed = statement?.problem == .noLink ? members.map { "(\($0))" } : members
    }
}
