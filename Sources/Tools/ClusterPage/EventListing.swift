import Basics
import ClusterView
import NodeReport
import Remoting

/// The lines of `/page/events`: the nodes' history, and what only the page's own polling has seen.
struct EventListing {
    /// Events requested from each node: the most that a node returns at once.
    static let eventLimit = 1_000
    /// Lines in one response, the latest ones.
    static let lineLimit = 300
    /// The polled lines that no node records. Polled differences are left out: their time is when the page first saw them.
    private static let polledKinds: [EventKind] = [.note, .nodeUp, .nodeDown]

    /// Oldest first.
    private var lines: [EventGroup] = []
    private var isCut = false
    /// Why a node's history is missing, one sentence for each.
    private var notes: [String] = []

    /// - Parameters:
    ///   - answers: the responses to GET_HISTORY.
    ///   - polled: `ClusterModel.eventGroups`.
    ///   - since: the start of the time range, in milliseconds since 1970.
    init(_ answers: [(node: String, answer: CallResult)], polled: [EventGroup], since: Int64) {
        var histories: [(node: String, events: [NodeEvent])] = []
        var start = since
        for answer in answers.map({ NodeAnswer<NodeHistory>($0.node, $0.answer) }) {
            if let problem = answer.problem { notes.append("\(answer.node): \(problem)") }
            guard let events = answer.content?.events else { continue }
            histories.append((answer.node, events))
            // Before the first event of a truncated history, the lines would lack that node.
            if events.count >= Self.eventLimit { (start, isCut) = (max(start, events[0].wallMillis), true) }
        }
        let recorded = ClusterHistory(histories).groups
        let all = (recorded + polled.filter { Self.polledKinds.contains($0.kind) }).enumerated()
            .sorted { ($0.element.wallMillis, $0.offset) < ($1.element.wallMillis, $1.offset) }
            .map(\.element).filter { $0.lastWallMillis >= start }
        isCut = isCut || all.count > Self.lineLimit
        lines = all.suffix(Self.lineLimit)
    }

    var json: [UInt8] {
        JSONWriter.object { json in
            json.member("isCut", isCut)
            json.member("notes", notes)
            json.member("events", lines) { Self.add($1, to: &$0) }
        }
    }

    private static func add(_ line: EventGroup, to json: inout JSONWriter) {
        // The headlines about heartbeats name their nodes already.
        let needsNodes = !line.nodes.isEmpty && !line.isAboutHeartbeats
        json.object { json in
            json.member("wallMillis", line.wallMillis)
            json.member("kind", line.kind.rawValue)
            json.member("cause", line.cause?.rawValue)
            json.member("phase", line.phase.rawValue)
            json.member("nodes", line.nodes)
            json.member("headline", (needsNodes ? "\(line.nodes.joined(separator: ", ")): " : "") + line.headline)
            json.member("subject", line.subject)
            json.member("count", line.members.count)
            let addresses = line.members.count > 1 ? line.addresses : nil
            let members = line.members.prefix(LineEncoder.memberLimit)
            json.member("members", members.map { name in addresses?[name].map { "\(name) (\($0))" } ?? name })
            json.member("parameters", encoding: line.parameters)
        }
    }
}
