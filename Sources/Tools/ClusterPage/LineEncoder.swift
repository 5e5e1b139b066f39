import Basics
import ClusterView
import NameServerCore
import ProblemCatalogue
import Remoting

/// Writes problems, differences and events that are grouped by cause. The page builds its Chinese texts from these fields.
enum LineEncoder {
    /// Members listed for one line. Further ones are only counted.
    static let memberLimit = 200

    /// - Parameter now: the current time on the stream's clock, in milliseconds.
    static func add(_ line: ProblemGroup, now: Int64, to json: inout JSONWriter) {
        json.object { json in
            json.member("kind", line.kind.rawValue)
            json.member("severity", line.severity.rawValue)
            json.member("since", line.sinceMillis.map { now - $0 })
            json.member("advice", line.advice)
            json.member("level", line.level.rawValue)
            json.member("rank", line.rank)
            json.member("explainedBy", line.explainedBy)
            line.statement.encode(to: &json)
            add(line.links, to: &json)
            add(line.headline, line.subject, line.members, line.statement, to: &json)
        }
    }

    /// - Parameter now: the current time on the stream's clock, in milliseconds.
    static func add(_ line: DifferenceGroup, now: Int64, to json: inout JSONWriter) {
        json.object { json in
            json.member("kind", line.kind.rawValue)
            json.member("cause", line.cause?.rawValue)
            json.member("here", line.here)
            json.member("there", line.there)
            json.member("since", line.sinceMillis.map { now - $0 })
            json.member("advice", line.advice)
            json.member("level", line.level.rawValue)
            json.member("rank", line.rank)
            json.member("explainedBy", line.explainedBy)
            line.statement.encode(to: &json)
            add(line.links, to: &json)
            add(line.headline, line.subject, line.members, line.statement, to: &json)
        }
    }

    /// - Parameter now: the current time on the stream's clock, in milliseconds.
    static func add(_ cause: ClusterCause, now: Int64, to json: inout JSONWriter) {
        json.object { json in
            json.member("state", cause.state.rawValue)
            json.member("parts", Array(cause.parts.prefix(memberLimit)))
            json.member("advice", cause.line.advice)
            if let remedy = cause.remedy { json.member("remedy") { remedy.encode(to: &$0) } }
            addMembers(of: cause.line, now: now, to: &json)
            json.member("effects", cause.line.effects.prefix(memberLimit)) { json, effect in
                json.object { json in
                    json.member("kind", effect.kind)
                    addMembers(of: effect, now: now, to: &json)
                }
            }
        }
    }

    private static func addMembers(of line: ReportLine, now: Int64, to json: inout JSONWriter) {
        json.member("since", line.sinceMillis.map { now - $0 })
        json.member("level", line.level.rawValue)
        json.member("rank", line.rank)
        line.statement?.encode(to: &json)
        add(line.headline, line.subject, line.members, line.statement, to: &json)
    }

    /// The catalogue's Chinese templates for kinds.js: `{problem: {one: [sentence, advice], several: [sentence, advice]}}`.
    static let chineseTemplates = JSONWriter.object { json in
        for problem in Problem.allCases {
            json.key(problem.rawValue)
            json.object { json in
                json.member("one", [problem.one.sentence.chinese, problem.one.advice.chinese])
                if let several = problem.several {
                    json.member("several", [several.sentence.chinese, several.advice.chinese])
                }
            }
        }
    }

    private static func add(_ links: ProblemLinks, to json: inout JSONWriter) {
        if !links.topics.isEmpty { json.member("topics", links.topics) }
        if !links.brokers.isEmpty { json.member("brokers", links.brokers) }
    }

    private static func add(
        _ headline: String, _ subject: String?, _ members: [String], _ statement: Statement?, to json: inout JSONWriter
    ) {
        // The members of a single finding about topics are those topics, of which a node names only some.
        let topics = subject != nil && statement?.values[.topics] != nil ? statement?.values[.number] : nil
        // A node also lists only some of its broken ordered topics.
        let unlisted = statement?.problem == .orderedTopic ? statement?.values[.count] : nil
        json.member("headline", headline)
        json.member("subject", subject)
        json.member("count", max(members.count, (topics ?? unlisted).flatMap { Int($0) } ?? 0))
        json.member("members", Array(members.prefix(memberLimit)))
    }
}
