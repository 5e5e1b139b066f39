import Basics
import NodeReport
import TerminalText

/// Draws a `ClusterModel` as lines of text: the verdict, nodes, brokers × nodes, what is wrong, what differs, the latest events.
///
/// A pure function of the model, so that tests see exactly what an operator sees.
package struct LiveScreen: Sendable {
    /// Columns of the terminal; what matters least is left out of tables, texts are wrapped, longer lines are cut.
    package var width: Int
    /// Lines of the terminal, of which none is exceeded from 24 on; events take what the rest leaves.
    package var height: Int
    /// Whether to colour ages and states with ANSI sequences.
    package var colour: Bool

    /// Where a browser shows more; nil for nowhere.
    package var page: String?
    /// What Ctrl-C does.
    package var hint = "Ctrl-C stops everything"

    /// A screen of the given size.
    package init(width: Int, height: Int, colour: Bool, page: String? = nil) {
        self.width = width
        self.height = height
        self.colour = colour
        self.page = page
    }

    /// Problems and differences shown at most, of each; the rest is counted.
    static let alarmLimit = 4
    /// Rows of brokers for which there is room before what to do is told.
    static let brokerRows = 4
    /// Events shown even on a low screen.
    static let eventLines = 3
    /// Nodes shown even on a low screen.
    static let nodeRows = 3

    /// The lines, without line feeds.
    package func lines(_ model: ClusterModel) -> [String] {
        let verdict = Verdict(model)
        let place = page.map { ["Cut links and kill processes in a browser: \($0)"] } ?? []
        let text = GroupText(palette: palette, width: width, limit: 1)
        var lines = [header(model)] + place + [text.line(verdict)] + text.gossip(model)
        lines += nodeTable(model, limit: max(Self.nodeRows, height / 6)) + [""]
        // Two blank lines and a title stand between the table and the events.
        let room = height - lines.count - 3 - Self.eventLines
        let alarms = alarms(verdict, within: room - Self.brokerRows - 2)
        lines += BrokerTable(palette: palette, width: width)
            .lines(model, within: room - alarms.count, atLeast: 1)
        lines += [""] + alarms + ["", "EVENTS, UTC"]
        let events = model.eventGroups.suffix(max(Self.eventLines, height - lines.count))
        lines += events.isEmpty ? ["  none yet"] : events.map(line)
        return lines.map { cut(printable($0)) }
    }

    /// A few plain lines for a log: all but the events.
    package func summary(_ model: ClusterModel) -> [String] {
        let verdict = Verdict(model)
        let gossip = GroupText(palette: palette, width: width, limit: Self.alarmLimit).gossip(model)
        let service = verdict.service.isEmpty ? [] : [verdict.service.joined(separator: "; ")]
        return
            ([header(model), verdict.opening(within: width)] + service + gossip + nodeTable(model)
            + BrokerTable(palette: palette).lines(model)
            + alarms(verdict, limit: Self.alarmLimit, hasAdvice: true))
            .map { cut(printable($0)) }
    }

    private func header(_ model: ClusterModel) -> String {
        let up = model.nodes.count { $0.reading.isUp }
        return "Hearsay  \(model.cluster)   \(up) of \(model.nodes.count) nodes up   "
            + "\(model.brokers.count) brokers   \(hint)"
    }

    // MARK: Nodes

    private func nodeTable(_ model: ClusterModel, limit: Int = .max) -> [String] {
        var table = TextTable([
            .left("NODE"), .left("ADDRESS"), .left("STATE"), .left("GOSSIP"), .right("UP"), .right("BROKERS"),
            .right("TOPICS"), .right("REGISTRATIONS/S"), .right("LOOKUPS/S"),
        ])
        // Those that do not answer are seen first where not all can be.
        let broken = model.nodes.indices.filter { !model.nodes[$0].reading.isUp }
        let order = broken + model.nodes.indices.filter { model.nodes[$0].reading.isUp }
        for node in order.prefix(limit).sorted().map({ model.nodes[$0] }) {
            guard node.reading.isUp else {
                table.add([
                    node.name, node.address.description,
                    palette.paint("\(node.reading.failureWord): \(node.error ?? "")", .red),
                ])
                continue
            }
            let rates = [node.registrationsPerSecond, node.lookupsPerSecond].map { node.status == nil ? nil : rate($0) }
            let cells: [String?] = [
                node.name, node.address.description, state(of: node.reading), node.gossip?.modeName,
                node.status.map { DurationText.short($0.uptimeMillis) }, "\(node.reading.replicas.count)",
                node.reading.topicCount?.description,
            ]
            table.add((cells + rates).map { $0 ?? "-" })
        }
        let lines = table.fitted(to: width, dropping: ["ADDRESS", "GOSSIP", "TOPICS"]).lines
        let rest = model.nodes.count - limit
        return rest > 0 ? lines + ["  and \(counted(rest, "more node"))"] : lines
    }

    private func state(of reading: NodeReading) -> String {
        palette.paint(reading.state?.rawValue ?? "up", reading.state ?? .ready == .ready ? .green : .yellow)
    }

    // MARK: Problems and differences

    /// As many as fit: all without their advice are more useful than one with it.
    private func alarms(_ verdict: Verdict, within room: Int) -> [String] {
        for (limit, hasAdvice) in [(Self.alarmLimit, true), (Self.alarmLimit, false), (2, false)] {
            let lines = alarms(verdict, limit: limit, hasAdvice: hasAdvice)
            if lines.count <= room { return lines }
        }
        return alarms(verdict, limit: 1, hasAdvice: false, isWrapped: false)
    }

    private func alarms(_ verdict: Verdict, limit: Int, hasAdvice: Bool, isWrapped: Bool = true) -> [String] {
        let text = GroupText(palette: palette, width: isWrapped ? width : .max, limit: limit, hasDetails: hasAdvice)
        // The screen cuts long lines, and a part of a command must not be pasted.
        let lines = text.sections(verdict.attribution.lines).filter { !$0.isEmpty }.map {
            beginsWithCommand($0) && TextTable.columns($0) > width ? "      (see hearsay status)" : $0
        }
        return lines.isEmpty ? ["DIVERGENCE  " + palette.paint("none", .green)] : lines
    }

    private func line(_ event: EventGroup) -> String {
        let nodes = event.nodes.isEmpty || event.isAboutHeartbeats ? "" : event.nodes.joined(separator: ",") + " "
        return "  \(timeOfDay(event.wallMillis)) \(nodes)\(event.headline)"
    }

    private func rate(_ value: Double) -> String {
        let tenths = Int((value * 10).rounded())
        return tenths >= 1000 ? "\(tenths / 10)" : "\(tenths / 10).\(tenths % 10)"
    }

    private var palette: Palette { Palette(isOn: colour) }

    /// Cuts a line at `width` columns, not counting colour sequences.
    private func cut(_ line: String) -> String {
        guard TextTable.columns(line) > width else { return line }
        var kept = ""
        var columns = 0
        var inSequence = false
        for character in printable(line) {
            if character == "\u{1B}" { inSequence = true }
            if !inSequence {
                if columns == width { break }
                columns += 1
            }
            kept.append(character)
            if inSequence, character.unicodeScalars.first == "m" { inSequence = false }
        }
        return kept + palette.reset
    }
}
