import NodeReport
import TerminalText

/// Broker × node: how long ago each node heard each broker, or what else it knows.
struct BrokerTable {
    var palette: Palette
    /// Columns of the terminal; on a narrow one the table leaves out what matters least.
    var width = Int.max
    /// Whether nodes that do not fit into `width` continue in a further table below.
    var splitsColumns = false

    /// The table, and what its marks mean when there are any.
    ///
    /// - Parameter limit: rows at most; when there are more, those that need attention come first.
    func lines(_ model: ClusterModel, limit: Int = .max) -> [String] {
        let all = model.brokers
        let calm = all.indices.filter { !all[$0].needsAttention }
        let shown = (all.indices.filter { all[$0].needsAttention } + calm).prefix(limit).sorted()
        let rows = shown.map { all[$0] }
        if rows.isEmpty { return [table([], model, namesClusters: false).lines[0], "  no broker is registered"] }
        let sights = rows.flatMap(\.sights)
        var legend: [String] = []
        if sights.contains(where: \.isProtected) {
            legend.append("k: kept; late at this node, but a peer receives its heartbeats")
        }
        if sights.contains(where: \.isAside) {
            legend.append("x: excluded from routes because it does not answer; see hearsay explain")
        }
        if sights.contains(where: \.isLearned) { legend.append("l: learned from a peer, not registered at this node") }
        if sights.contains(.listed) { legend.append("listed: this NameServer does not report heartbeat times") }
        let table = table(rows, model, namesClusters: all.contains { $0.cluster != all[0].cluster })
        var lines = splitsColumns ? table.blocks(width: width, repeating: 2) : table.lines
        if all.count > rows.count { lines.append("  and \(counted(all.count - rows.count, "more broker"))") }
        return lines
            + (legend + ProbeWords.lines(model) + otherSources(model)).flatMap {
                wrapped("  " + $0, to: width, indent: 4)
            }
    }

    /// As many rows as fit into so many lines, but at least `rows`.
    func lines(_ model: ClusterModel, within height: Int, atLeast rows: Int) -> [String] {
        let lines = lines(model, limit: max(rows, height - 1))
        guard lines.count > height else { return lines }
        return self.lines(model, limit: max(rows, height - 1 - (lines.count - height)))
    }

    private func otherSources(_ model: ClusterModel) -> [String] {
        let sources = model.nodes.flatMap { $0.status?.otherSources ?? [] }.map { ("\($0.name):\($0.id)", $0.text) }
        let all = Dictionary(sources, uniquingKeysWith: min).map { "\($0) \($1)" }.sorted()
        if all.isEmpty { return [] }
        return all.prefix(3) + [(all.count > 3 ? "more brokers do that; " : "") + NodeStatus.OtherSource.advice]
    }

    private func table(_ rows: [ClusterModel.BrokerRow], _ model: ClusterModel, namesClusters: Bool) -> TextTable {
        var columns: [TextTable.Column] = [.left("BROKER"), .right("ID"), .left("ROLE"), .left("ADDRESS")]
        if namesClusters { columns.append(.left("CLUSTER")) }
        var table = TextTable(columns + [.right("TOPICS")] + model.nodes.map { .right($0.name) })
        for row in rows {
            var cells = [row.name, "\(row.id)", row.id == 0 ? "master" : "slave", row.address]
            if namesClusters { cells.append(row.cluster) }
            cells.append(row.topics.map { "\($0)" } ?? "-")
            table.add(cells + row.sights.indices.map { cell(row.sights[$0], isLate: row.isLate(at: $0)) })
        }
        let needsAddress = zip(rows, rows.dropFirst()).contains { ($0.name, $0.id) == ($1.name, $1.id) }
        let optional = ["TOPICS", "ROLE"] + (needsAddress ? [] : ["ADDRESS"]) + (splitsColumns ? [] : ["CLUSTER"])
        return width == .max ? table : table.fitted(to: width, dropping: optional)
    }

    private func cell(_ sight: ReplicaSight, isLate: Bool) -> String {
        switch sight {
        case .unknown: return "?"
        case .missing: return palette.paint("missing", .red)
        case .listed: return "listed"
        case .heard(let age, _): return palette.paint(DurationText.short(age), isLate ? .yellow : .green)
        case .protected(let age, _, _): return palette.paint("\(DurationText.short(age)) k", .yellow)
        case .aside(let age, _): return palette.paint("\(DurationText.short(age)) x", .red)
        case .learned(let age, _, _):
            return palette.paint(age.map { "\(DurationText.short($0)) l" } ?? "l", .yellow)
        }
    }
}

extension ClusterModel.BrokerRow {
    /// Whether a node lacks it, is late, or has it from a peer.
    fileprivate var needsAttention: Bool {
        sights.indices.contains { node in
            switch sights[node] {
            case .missing, .protected, .aside, .learned: true
            case .heard: isLate(at: node)
            case .unknown, .listed: false
            }
        }
    }
}

extension ReplicaSight {
    fileprivate var isProtected: Bool {
        if case .protected = self { return true }
        return false
    }

    fileprivate var isAside: Bool {
        if case .aside = self { return true }
        return false
    }

    fileprivate var isLearned: Bool {
        if case .learned = self { return true }
        return false
    }
}
