/// The figures as one HTML file that needs nothing else: the picture, and the table behind it.
package enum DetectionPage {
    /// - Parameters:
    ///   - summaries: what the table shows.
    ///   - picture: nil = there is none, as after runs on real processes.
    ///   - facts: program, machine and what was run, a phrase each.
    ///   - command: repeats the runs.
    ///   - dataFile: the name of the file with `DetectionPicture.csv`, beside the page.
    package static func page(
        _ summaries: [DetectionSummary], picture: DetectionPicture?, facts: [String], command: String, dataFile: String
    ) -> String {
        let columns =
            "One line for each run. Times are seconds: served is how long routes offered the dead broker, and missing is how "
            + "long live brokers were missing from routes."
        let evidence = EvidenceSection(command: command, yaml: nil, files: [(dataFile, columns)])
        return HTMLReport.document(
            title: "Failure detection",
            """
            <header>
            <p class="eyebrow">Hearsay experiment · <code>detection</code></p>
            <h1>Failure detection</h1>
            <p class="question">How long does a dead broker stay in the routes, and how often is a live broker \
            removed from them?</p>
            <p id="findings">\(findings(summaries))</p>
            <p class="facts">\(facts.joined(separator: " · "))</p>
            </header>
            <main>
            \(picture.map { DetectionDrawing(picture: $0).html } ?? "")\
            \(DetectionRows(summaries: summaries).html)\(evidence.html)</main>
            """
        ).text
    }

    /// The first death of the table, and the runs of all faults in which a live broker was missing.
    private static func findings(_ summaries: [DetectionSummary]) -> String {
        let death = summaries.first { $0.servedMedian != nil }?.fault
        let times = summaries.filter { $0.fault == death }.compactMap { summary in
            summary.servedMedian.map { "\(ReportText.seconds($0)) in \(summary.mode.rawValue)" }
        }
        let removals = Arm.allCases.compactMap { mode -> String? in
            let own = summaries.filter { $0.mode == mode }
            let (missing, runs) = (own.map(\.runsWithMissing).reduce(0, +), own.map(\.runs).reduce(0, +))
            return own.isEmpty ? nil : "\(missing) of \(runs) runs in \(mode.rawValue)"
        }
        let start = death.map {
            "When \($0.title), the dead broker stayed in the routes for a median of \(times.joined(separator: "; ")). "
        }
        return (start ?? "")
            + (removals.isEmpty ? "" : "A live broker was missing in \(removals.joined(separator: "; ")).")
    }
}

/// The table, a row for each fault and mode.
private struct DetectionRows {
    let summaries: [DetectionSummary]

    var html: HTML {
        let hasSends = summaries.contains { $0.sendsFailed != nil }
        let sendGroup: HTML = "<th colspan=\"2\" scope=\"colgroup\">sends in 2 min</th>"
        let sendHeads: HTML = "<th scope=\"col\">failed</th><th scope=\"col\">retried</th>"
        let rows = summaries.enumerated().map { index, summary -> HTML in
            let isFirst = index == 0 || summaries[index - 1].fault != summary.fault
            return """
                <tr id="\(summary.fault.rawValue)-\(summary.mode.rawValue)">\
                <th scope="row">\(isFirst ? summary.fault.title : "")</th><td class="left">\(summary.mode.rawValue)</td>\
                <td>\(summary.runs)</td>\(served(summary))\(missing(summary))\(hasSends ? sends(summary) : "")</tr>

                """
        }
        return """
            <section><h2>All faults</h2>
            <style>.scroll { margin-bottom: .8rem; }</style>
            <div class="scroll"><table id="faults"><thead>
            <tr><td colspan="3"></td><th colspan="3" scope="colgroup">dead broker still in routes</th>\
            <th colspan="4" scope="colgroup">live broker missing from routes</th>\(HTML.when(hasSends, sendGroup))</tr>
            <tr><th scope="col">fault</th><th scope="col" class="left">mode</th><th scope="col">runs</th>\
            <th scope="col">median</th><th scope="col">p95</th><th scope="col">worst</th>\
            <th scope="col">runs</th><th scope="col">worst</th><th scope="col">sum</th><th scope="col">unexcused</th>\
            \(HTML.when(hasSends, sendHeads))</tr></thead><tbody>
            \(rows)</tbody></table></div>
            <p class="facts">Each run is a cluster of three nodes and six brokers. The fault starts at a random time between two \
            heartbeats. A broker is in the routes while any running node names it, and missing while any running node does not. \
            The column unexcused leaves out the time from 35 s after a broker lost contact with all nodes until 3 s after contact \
            returned.</p></section>

            """
    }

    private func served(_ summary: DetectionSummary) -> HTML {
        let values = [summary.servedMedian, summary.servedP95, summary.servedWorst]
        let cells = values.map { value -> HTML in "<td>\(value.map(ReportText.seconds) ?? "–")</td>" }
        return "\(cells)"
    }

    private func missing(_ summary: DetectionSummary) -> HTML {
        let cells = [summary.missingWorst, summary.missingSum].map { value -> HTML in
            "<td>\(ReportText.seconds(value))</td>"
        }
        return """
            <td>\(summary.runsWithMissing)</td>\(cells)\
            <td class="\(summary.missingUnexcused > 0 ? "violated" : "held")">\
            \(ReportText.seconds(summary.missingUnexcused))</td>
            """
    }

    private func sends(_ summary: DetectionSummary) -> HTML {
        let cells = [summary.sendsFailed, summary.sendsRepeated].map { value -> HTML in
            "<td>\(value.map(ReportText.number) ?? "")</td>"
        }
        return "\(cells)"
    }
}
