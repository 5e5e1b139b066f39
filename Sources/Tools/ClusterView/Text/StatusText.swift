import NodeReport
import ProblemCatalogue
import TerminalText

extension ClusterStatus {
    /// The text of `hearsay status`: what is wrong, then nodes, peers and brokers, and the verdict as the last line.
    ///
    /// - Parameters:
    ///   - width: tables drop their least important columns to fit, and sentences are wrapped.
    ///   - notes: lines to show below the table of nodes.
    package func lines(colour: Bool, width: Int = .max, notes: [String] = []) -> [String] {
        let palette = Palette(isOn: colour)
        let text = GroupText(palette: palette, width: width)
        let sections = text.sections(judged.attribution.lines)
        var lines: [String] = sections.isEmpty ? [] : sections.dropFirst() + [""]
        lines +=
            nodeTable(palette)
            .fitted(to: width, dropping: ["AGREEMENT", "UP", "GOSSIP", "SOFTWARE", "TOPICS", "ADDRESS"]).lines
        lines += (commits + keys + notes).flatMap { wrapped("  \($0)", to: width, indent: 4) }
        if nodes.contains(where: { !$0.peers.isEmpty }) {
            lines +=
                [""] + peerTable(palette).fitted(to: width, dropping: ["GOSSIP", "ROUND TRIP", "LAST EXCHANGE"]).lines
            lines += peerProblems.flatMap { wrapped("  \($0)", to: width, indent: 4) }
        }
        if nodes.contains(where: \.isUp) {
            lines += [""] + BrokerTable(palette: palette, width: width, splitsColumns: true).lines(model)
        }
        lines += [""] + text.gossip(model) + [text.line(judged)]
        return lines.map(printable)
    }

    /// One line for each list of gossip keys that nodes have.
    private var keys: [String] {
        ClusterComparison.sides(nodes) { $0.gossipKeys?.map { $0.prefix(8) }.joined(separator: ", ") }.map {
            "gossip keys \($0.value): \(enumeration($0.members.map(\.name)))"
        }
    }

    /// One line for each commit that nodes were built from.
    private var commits: [String] {
        ClusterComparison.sides(nodes) { $0.commit }.map {
            "commit \($0.value): \(enumeration($0.members.map(\.name)))"
        }
    }

    /// One line for each peer and problem, with the nodes that report it.
    private var peerProblems: [String] {
        let reports = nodes.flatMap { node in
            node.peers.compactMap { peer in peer.problem.map { (node: node.name, text: "\(peer.name): \($0)") } }
        }
        return ClusterComparison.sides(reports) { $0.text }.map {
            "\(enumeration($0.members.map(\.node))) to \($0.value)"
        }
    }

    private func nodeTable(_ palette: Palette) -> TextTable {
        var table = TextTable([
            .left("NODE"), .left("ADDRESS"), .left("SOFTWARE"), .left("GOSSIP"), .left("STATE"), .right("UP"),
            .right("BROKERS"), .right("TOPICS"), .left("AGREEMENT"),
        ])
        for (node, polled) in zip(nodes, model.nodes) {
            let state = node.isUp ? node.state?.rawValue ?? "up" : polled.reading.failureWord
            let colour: Palette.Colour = !node.isUp ? .red : node.state ?? .ready == .ready ? .green : .yellow
            let numbers = [
                node.uptimeMillis.map(DurationText.short), node.brokers.map { "\($0)" }, node.topics.map { "\($0)" },
            ]
            let names = [node.name, node.address, node.software ?? "-", node.mode ?? "-", palette.paint(state, colour)]
            table.add(names + numbers.map { $0 ?? "-" } + [agreement(of: node, palette)])
        }
        return table
    }

    private func agreement(of node: Node, _ palette: Palette) -> String {
        guard let opponents = node.differsFrom, nodes.count(where: \.isUp) > 1 else { return "-" }
        if opponents.isEmpty { return palette.paint("agrees", .green) }
        return palette.paint("differs from \(opponents.joined(separator: ", "))", .red)
    }

    private func peerTable(_ palette: Palette) -> TextTable {
        var table = TextTable([
            .left("NODE"), .left("PEER"), .left("SESSION"), .right("ROUND TRIP"), .right("LAST EXCHANGE"),
            .left("GOSSIP"), .left("STATE"),
        ])
        let unasked = model.unaskedPeers
        for node in nodes {
            for peer in node.peers {
                table.add([
                    node.name, peer.name,
                    peer.isConnected
                        ? palette.paint("up", .green)
                        : palette.paint(unasked.contains(peer.name) ? "none" : "down", .red),
                    peer.roundTripMicros.map(milliseconds) ?? "-",
                    peer.lastExchangeMillis.map { "\(DurationText.short($0)) ago" } ?? "-", peer.mode ?? "-",
                    peer.state?.rawValue ?? "-",
                ])
            }
        }
        return table
    }

    /// `0.21 ms`.
    private func milliseconds(_ micros: Int64) -> String {
        let hundredths = (micros + 5) / 10
        let fraction = hundredths % 100
        return "\(hundredths / 100).\(fraction < 10 ? "0" : "")\(fraction) ms"
    }
}
