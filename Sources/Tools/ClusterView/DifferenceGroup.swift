import TerminalText

/// Differences that have one cause, as one line: "ns-2 receives no heartbeats from 60 brokers".
public struct DifferenceGroup: Hashable, Sendable, Encodable {
    /// The most severe kind among the differences. `late` and `missing` brokers with the same cause share a line.
    public var kind: ClusterDifference.Kind
    /// Why the nodes in `there` lack the brokers; nil unless `kind` is `late` or `missing`.
    public var cause: ClusterDifference.Cause?
    /// What the line is about (`broker-a:0`, `Orders on broker-a`); nil if it is about several `members`.
    public var subject: String?
    /// The nodes that have the members.
    public var here: [String]
    /// The affected nodes: those that lack the members, or that have other values.
    public var there: [String]
    /// The age of the oldest difference in milliseconds; nil if it is not known.
    public var sinceMillis: Int64?
    /// What differs, as a sentence without a full stop.
    public var headline: String
    /// What to do.
    public var advice: String
    /// The list behind the line, never empty: the subjects of the differences.
    public var members: [String]

    /// Up to so many differences in topics or key-values keep their own lines, because each has its own command to fix it.
    private static let separateLimit = 3

    private struct Key: Hashable {
        var kind: ClusterDifference.Kind?
        var cause: ClusterDifference.Cause?
        var there: [String] = []
    }

    /// Groups differences by cause and affected nodes, and keeps their order.
    public static func all(_ differences: [ClusterDifference]) -> [DifferenceGroup] {
        partition(differences).map(DifferenceGroup.init)
    }

    /// Whether the problem is a node that has no brokers because it receives none of these heartbeats.
    func explains(_ problem: ProblemGroup) -> Bool {
        problem.kind == .noBrokers && cause == .noHeartbeats && there == [problem.subject ?? ""]
    }

    /// The differences of each line.
    static func partition(_ differences: [ClusterDifference]) -> [[ClusterDifference]] {
        let groups = grouped(differences) { difference -> Key? in
            if let cause = difference.cause { return Key(cause: cause, there: difference.there) }
            if difference.kind == .link { return Key(kind: .link) }
            let isAboutData = difference.broker != nil || difference.kind == .keyValue
            return isAboutData ? Key(kind: difference.kind, there: difference.there) : nil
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
        cause = first.cause
        subject = isSingle ? first.subject : nil
        here = distinct(differences.flatMap(\.here))
        there = distinct(differences.flatMap(\.there))
        sinceMillis = differences.compactMap(\.sinceMillis).max()
        members = distinct(differences.map(\.subject))
        (headline, advice) = (naming(first.subject, in: first.text), first.advice)
        if let cause {
            headline = cause.headline(nodes: there, brokers: subject ?? "\(members.count) brokers")
            if !isSingle { advice = cause.advice(nodes: enumeration(there)) }
        } else if kind == .link, !isSingle {
            headline = linkHeadline(differences.map { $0.here + $0.there })
        } else if !isSingle {
            headline =
                kind == .duplicateID
                ? "\(members.count) broker ids are registered from more than one address"
                : "\(enumeration(there)) \(there.count == 1 ? "differs" : "differ") from \(enumeration(here)) in "
                    + kind.what(count: members.count)
            advice = "hearsay diff --all shows each difference and how to fix it"
        }
    }
}

extension ClusterDifference.Cause {
    /// - Parameter brokers: `broker-a:0`, or `60 brokers`.
    func headline(nodes: [String], brokers: String) -> String {
        let (names, isOne) = (enumeration(nodes), nodes.count == 1)
        return switch self {
        case .noHeartbeats: "\(names) \(isOne ? "receives" : "receive") no heartbeats from \(brokers)"
        case .justStarted:
            "\(names) \(isOne ? "has just started and waits" : "have just started and wait") for \(brokers)"
        case .unregistered: "\(brokers) unregistered at \(names) only"
        case .refused: "\(names) refused the registration of \(brokers)"
        case .brokerSilent: "\(brokers) stopped sending heartbeats, and only \(names) removed the registration"
        }
    }

    fileprivate func advice(nodes: String) -> String {
        switch self {
        case .noHeartbeats:
            "check the network from these brokers to \(nodes), and that their namesrvAddr lists \(nodes)"
        case .justStarted: "wait for their next registration (30 s)"
        case .unregistered: "if they were stopped on purpose, the other nodes remove them after their timeout"
        case .refused: "the log of \(nodes) gives the reason"
        case .brokerSilent: "check that these brokers are running; the other nodes remove them after their timeout"
        }
    }
}

extension ClusterDifference.Kind {
    /// What several differences of this kind are about.
    fileprivate func what(count: Int) -> String {
        switch self {
        case .keyValue: "\(count) key-values"
        case .permission: "\(count) permissions"
        case .topic, .residue: "\(count) sets of topics"
        default: "\(count) registrations"
        }
    }
}

/// The names without repetitions, in their order.
func distinct(_ names: [String]) -> [String] {
    var seen: Set<String> = []
    return names.filter { seen.insert($0).inserted }
}
