import NodeReport
import ProblemCatalogue

/// Differences that have one cause, as one line: "ns-2 receives no heartbeats from 60 brokers".
package struct DifferenceGroup: Hashable, Sendable, Encodable {
    /// The most severe kind among the differences. `late` and `missing` brokers with the same cause share a line.
    package var kind: ClusterDifference.Kind
    /// Why the nodes in `there` lack the brokers; nil unless `kind` is `late` or `missing`.
    package var cause: ClusterDifference.Cause?
    /// What the line is about (`broker-a:0`, `Orders on broker-a`); nil if it is about several `members`.
    package var subject: String?
    /// The nodes that have the members.
    package var here: [String]
    /// The affected nodes: those that lack the members, or that have other values.
    package var there: [String]
    /// The age of the oldest difference in milliseconds; nil if it is not known.
    package var sinceMillis: Int64?
    /// What differs, as a sentence without a full stop.
    package var headline: String
    /// What to do.
    package var advice: String
    /// The list behind the line, never empty: the subjects of the differences.
    package var members: [String]
    /// The line's entry in the catalogue, with its parameters.
    package var statement: Statement
    package var level: Problem.Level
    package let links: ProblemLinks
    /// The index of its cause in `causes`; nil if it has none.
    package var explainedBy: Int?
    /// That of the first difference. The others have the same cause.
    var blamed: BrokenPart?

    /// Lines with a lower rank come first.
    package var rank: Int { statement.problem.rank(at: level) }

    private enum CodingKeys: CodingKey {
        case kind, level, cause, subject, here, there, sinceMillis, headline, advice, members, explainedBy
    }

    /// Up to so many differences in topics or key-values keep their own lines, because each has its own command to fix it.
    private static let separateLimit = 3

    private struct Key: Hashable {
        var kind: ClusterDifference.Kind?
        var problem: Problem?
        var there: [String] = []
        var cause: BrokenPart.CauseKey?
    }

    /// Groups differences by cause and affected nodes. Those that harm clients most come first.
    package static func all(_ differences: [ClusterDifference]) -> [DifferenceGroup] {
        partition(differences).map(DifferenceGroup.init).sorted { $0.statement.problem < $1.statement.problem }
    }

    /// The differences of each line.
    static func partition(_ differences: [ClusterDifference]) -> [[ClusterDifference]] {
        let groups = grouped(differences) { difference -> Key? in
            let cause = difference.blamed?.causeKey
            if difference.cause != nil {
                return Key(problem: difference.problem, there: difference.there, cause: cause)
            }
            if difference.kind == .link { return Key(kind: .link, cause: cause) }
            let isAboutData = difference.broker != nil || difference.kind == .keyValue
            return isAboutData
                ? Key(kind: difference.kind, problem: difference.problem, there: difference.there, cause: cause) : nil
        }
        return groups.flatMap { group in
            group[0].cause != nil || group[0].kind == .link || group.count > separateLimit
                ? [group] : group.map { [$0] }
        }
    }

    init(_ differences: [ClusterDifference]) {
        let first = differences[0]
        let isSingle = differences.count == 1
        kind = differences.map(\.kind).min() ?? first.kind
        (cause, level, blamed) = (first.cause, first.problem.level, first.blamed)
        subject = isSingle ? first.subject : nil
        here = distinct(differences.flatMap(\.here))
        there = distinct(differences.flatMap(\.there))
        sinceMillis = differences.compactMap(\.sinceMillis).max()
        members = distinct(differences.map(\.subject))
        links = ProblemLinks(differences)
        let isWhole = [ClusterComparison.wholeStore, ClusterComparison.allPermissions].contains(first.subject)
        statement = Statement(
            first.problem, isWhole ? nil : subject,
            [.nodes: there.listed, .others: here.listed, .count: isSingle ? nil : "\(members.count)"])
        if isSingle, first.obstacle == .cutOff { statement.values[.brokers] = first.broker }
        if isSingle, let own = first.statement { statement = own }
        if !isSingle, kind == .link { statement = linkStatement(differences.map { $0.here + $0.there }) }
        // A single comparison has details that the catalogue lacks: the values, and the command that fixes them.
        let hasDetails =
            isSingle && cause == nil && first.statement?.sentence != first.text && kind != .versionOnly && !isWhole
        headline = hasDetails ? naming(first.subject, in: first.text) : statement.sentence
        advice = isSingle && level != .notice ? first.advice : statement.advice
    }
}

/// The names without repetitions, in their order.
func distinct(_ names: [String]) -> [String] {
    var seen: Set<String> = []
    return names.filter { seen.insert($0).inserted }
}
