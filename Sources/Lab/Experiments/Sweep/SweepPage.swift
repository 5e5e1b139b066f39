/// A sweep as one HTML file: for every figure its charts and a table.
package struct SweepPage {
    private let sweep: Sweep
    private let charts: SweepCharts
    private let distortion: (Figure) -> String?

    /// The page; `facts` are driver, seed, program and machine, a phrase each.
    package static func text(
        _ sweep: Sweep, of scenario: Scenario, driver: DriverKind, facts: [String], command: String
    )
        -> String
    {
        text(
            sweep, of: scenario, driver: driver, facts: facts, command: command, remarks: SweepRemarks([([], scenario)])
        ) {
            scenario.distortion(of: $0, driver: driver, environment: facts)
        }
    }

    /// The same with what is known of all points.
    package static func text(
        _ sweep: Sweep, of scenario: Scenario, driver: DriverKind, facts: [String], command: String,
        remarks: SweepRemarks, distortion: @escaping (Figure) -> String?
    ) -> String {
        let page = SweepPage(sweep: sweep, charts: SweepCharts(sweep, of: scenario), distortion: distortion)
        let notes =
            remarks.warnings.map { text -> HTML in "<p class=\"unused\">Warning: \(text).</p>" }
            + remarks.partitions.map { text -> HTML in "<p class=\"note\">\(text)</p>" }
        let main = sweep.mainFigures(of: scenario)
        let changing = page.charts.figures
        let others = Figure.allCases.filter { !changing.contains($0) }.map(\.title).joined(separator: "; ")
        let evidence = EvidenceSection(
            command: command, yaml: scenario.yaml,
            files: [
                (
                    "sweep.csv",
                    "One line for each point, run and arm: a column for each axis, run, arm, one for each figure (empty: does not apply), "
                        + "seed, duration (seconds), and lowerBounds (the figures whose true value is higher, because the run ended first)."
                ),
                ("\(SweepCharts.directory)/", "Each chart as an SVG file."),
                (
                    "sweep.jsonl",
                    "Every run in this directory, one JSON object per line: study (the same for the same scenario, "
                        + "driver, seed and program), point, run, figures by arm."
                ),
            ])
        return HTMLReport.document(
            title: scenario.title,
            """
            <header>
            <p class="eyebrow">Hearsay sweep · <code>\(scenario.name)</code></p>
            <h1>\(scenario.title)</h1>
            <p class="question">\(scenario.question)</p>
            <p>\(sweep.points.count) points with \(sweep.runs) runs each, each with its own seed and fault \
            time. Lines and cells are medians; bands reach from \(Distribution.band(runs: sweep.runs).name). Differences between arms are means \
            of runs with the same seed, with their 95 % interval from \(Difference.minimumRuns) runs on.</p>
            \(notes)<p id="realism">\(scenario.realism(of: sweep.arms, driver: driver))</p>
            <p class="facts">\(facts.joined(separator: " · "))</p>
            </header>
            <main>
            \(main.map(page.section))\(page.tradeOff)\(changing.dropFirst(main.count).map(page.section))<p class="note">Figures that have the same median at every point, or no value: \(others).</p>
            \(evidence.html)</main>
            """
        ).text
    }

    /// A sentence stands for the charts that would show nothing but zeros.
    private func panels(_ all: [Chart]) -> HTML {
        let (drawn, flat) = (all.filter { !$0.isFlat }, all.filter(\.isFlat))
        let place = drawn.isEmpty ? "" : " with \(flat.map(\.title).joined(separator: "; "))"
        let note = HTML.when(!flat.isEmpty, "<p class=\"note\">No arm has a value above 0\(place).</p>")
        guard let first = drawn.first else { return note }
        let legend = Chart.legend(
            sweep.arms, isJoined: first.joinsPoints, hasLowerBounds: drawn.contains(where: \.hasLowerBounds))
        return "\(legend)<div class=\"panels\">\(drawn.map(\.html))</div>\(note)"
    }

    private var tradeOff: HTML {
        let all = charts.tradeOff
        if all.allSatisfy(\.isFlat) { return "" }
        return """
            <section id="trade-off"><h2>Detection time against false removals</h2>
            <p class="note">Vertical axis: \(Figure.falseEvictions.heading). Each point is one value of \(sweep.axes[0].place). Lower and further left is better.</p>
            \(panels(all))</section>

            """
    }

    private func section(_ figure: Figure) -> HTML {
        """
        <section id="\(figure.rawValue)"><h2>\(figure.heading)</h2><p class="note">\(figure.definition)</p>
        \(FigureTable.caveat(distortion(figure)))\(panels(charts.curves(of: figure)))\
        <div class="panels scroll">\(charts.heatMaps(of: figure).map(\.html))</div>\
        \(FigureTable.folded(table(figure), as: "Medians and differences"))</section>

        """
    }

    private func table(_ figure: Figure) -> HTML {
        let heads = sweep.header.map { cell -> HTML in "<th scope=\"col\">\(cell)</th>" }
        let lines = sweep.rows(of: figure).map { row -> HTML in
            "<tr>\(row.map { cell -> HTML in "<td>\(cell)</td>" })</tr>"
        }
        return "<div class=\"scroll\"><table><thead><tr>\(heads)</tr></thead><tbody>\(lines)</tbody></table></div>"
    }
}
