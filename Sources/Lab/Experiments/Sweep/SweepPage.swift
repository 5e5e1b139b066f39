import ClusterConfiguration
import TerminalText

/// A sweep as one HTML file: the question, the fault, the answer and its chart, then the axes, and each figure folded.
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
            sweep, of: scenario, driver: driver, facts: facts, command: command,
            remarks: SweepRemarks([([], scenario)], name: sweep.name(of:))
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
        let warnings = remarks.warnings.map { text -> HTML in "<p class=\"unused\">Warning: \(text).</p>" }
        let partitions = remarks.partitions.map { text -> HTML in "<p class=\"note\">\(text)</p>" }
        let answer = SweepAnswer(sweep, of: scenario)
        let lead = answer.lead
        let findings = ((lead.map { [$0.text] } ?? []) + answer.doubts).map { text -> HTML in "<p>\(text)</p>" }
        let (changing, mainCount) = (page.charts.figures, sweep.mainFigures(of: scenario).count)
        let sections = changing.map { page.section($0, answer) }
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
        let title = "\(scenario.name): the effect of \(enumeration(sweep.axes.map(\.place)))"
        return HTMLReport.document(
            title: title,
            """
            <header>
            <p class="eyebrow">Hearsay sweep</p>
            <h1>\(title)</h1>
            <p class="question">\(scenario.question)</p>
            \(page.faults(of: scenario))
            <div id="findings">\(findings)</div>
            \(lead.map { page.leadChart($0.ranking) } ?? HTML(""))
            \(page.axes)\(warnings)
            </header>
            <main>
            \(Array(sections.prefix(mainCount)))\(page.tradeOff)\(Array(sections.dropFirst(mainCount)))<p class="note">Figures that have the same median at every point, or no value: \(others).</p>
            <h2>Setup</h2>
            <p>\(counted(sweep.points.count, "point")) with \(counted(sweep.runs, "run")) each, each with its own seed and fault \
            time. Lines, bars and cells are medians; bands reach from \(Distribution.band(runs: sweep.runs).name). Differences between arms \
            and between levels are means of runs with the same seed, with their 95 % interval from \(Difference.minimumRuns) runs on.</p>
            \(partitions)<p id="realism">\(scenario.realism(of: sweep.arms, driver: driver))</p>
            <p class="facts">\(facts.joined(separator: " · "))</p>
            \(evidence.html)</main>
            """
        ).text
    }

    /// Further faults are only counted. The scenario's file has all.
    private static let faultLimit = 3

    /// The question and the faults can name a value that the sweep has replaced, so it also says what the sweep varies.
    private func faults(of scenario: Scenario) -> HTML {
        var seen: Set<Int> = []
        let texts = scenario.faults.filter { seen.insert($0.number).inserted }.map(\.text)
        let rest = texts.count > Self.faultLimit ? ["\(texts.count - Self.faultLimit) more"] : []
        let faults = texts.isEmpty ? "none" : (texts.prefix(Self.faultLimit) + rest).joined(separator: "; ")
        return
            "<p id=\"fault\"><b>\(texts.count > 1 ? "Faults" : "Fault"):</b> \(faults). The sweep varies \(enumeration(sweep.axes.map(\.place))).</p>"
    }

    /// The chart of the ranking's figure that has its highest level.
    private func leadChart(_ ranking: LevelRanking) -> HTML {
        let (curves, bars) = (charts.curves(of: ranking.figure), charts.bars(of: ranking.figure))
        let row = charts.row(of: (ranking.highest ?? ranking.levels[0]).point)
        let file = charts.fileName(ranking.figure.rawValue, row: row)
        if row < bars.count, !bars[row].isFlat { return "<div id=\"lead\">\(linked(bars[row].html, to: file))</div>" }
        guard row < curves.count, !curves[row].isFlat else { return "" }
        let legend = Chart.legend(
            sweep.arms, isJoined: curves[row].joinsPoints, hasLowerBounds: curves[row].hasLowerBounds)
        return "<div id=\"lead\">\(legend)\(linked(curves[row].html, to: file))</div>"
    }

    /// What was varied.
    private var axes: HTML {
        let rows = sweep.axes.map { axis -> HTML in
            let levels = zip(axis.labels, axis.values).map { label, value -> HTML in
                "<div><b>\(label)</b> \(HTML.when(label != value, "<code>\(value)</code>"))</div>"
            }
            let plain: HTML = "\(axis.values.joined(separator: ", "))"
            return "<dt>\(axis.place)</dt><dd>\(axis.key.isEmpty ? [plain] : levels)</dd>\n"
        }
        let arms = sweep.arms.map { arm -> HTML in "<div><b>\(arm.rawValue)</b> \(arm.meaning)</div>" }
        return "<h3>What was varied</h3><dl class=\"setting\" id=\"varied\">\(rows)<dt>arms</dt><dd>\(arms)</dd></dl>\n"
    }

    private func linked(_ chart: HTML, to file: String) -> HTML {
        .figure(chart, file: "\(SweepCharts.directory)/\(file)")
    }

    /// A sentence stands for the charts that would show nothing but zeros.
    private func panels(_ all: [(title: String, drawing: HTML?)], stem: String) -> HTML {
        let drawn = all.indices.compactMap { row in
            all[row].drawing.map { linked($0, to: charts.fileName(stem, row: row)) }
        }
        let flat = all.filter { $0.drawing == nil }.map(\.title)
        let place = drawn.isEmpty ? "" : " with \(flat.joined(separator: "; "))"
        let rest: HTML =
            "<p class=\"note\">These are the first \(all.count) combinations of the other axes; \(charts.omittedRows) more are only in the tables.</p>"
        return """
            \(HTML.when(!drawn.isEmpty, "<div class=\"panels\">\(drawn)</div>"))\
            \(HTML.when(!flat.isEmpty, "<p class=\"note\">No arm has a value above 0\(place).</p>"))\
            \(HTML.when(!all.isEmpty && charts.omittedRows > 0, rest))
            """
    }

    private func curves(_ all: [Chart], stem: String) -> HTML {
        let drawn = all.filter { !$0.isFlat }
        let legend = drawn.first.map {
            Chart.legend(sweep.arms, isJoined: $0.joinsPoints, hasLowerBounds: drawn.contains(where: \.hasLowerBounds))
        }
        return "\(legend ?? HTML(""))\(panels(all.map { ($0.title, $0.isFlat ? nil : $0.html) }, stem: stem))"
    }

    private var tradeOff: HTML {
        let all = charts.tradeOff
        if all.allSatisfy(\.isFlat) { return "" }
        return """
            <details class="figure" id="trade-off"><summary><h2>Detection time against false removals</h2></summary>
            <p class="note">Vertical axis: \(Figure.falseEvictions.heading). Each point is one value of \(sweep.axes[0].place). Lower and further left is better.</p>
            \(curves(all, stem: SweepCharts.tradeOffName))</details>

            """
    }

    private func section(_ figure: Figure, _ answer: SweepAnswer) -> HTML {
        let isAnswer = answer.figures.contains(figure)
        let findings = isAnswer ? answer.paragraphs(of: figure).map { text -> HTML in "<p>\(text)</p>" } : []
        let ranking: HTML =
            isAnswer
            ? "<div class=\"ranking\">\(table(["arm", "level", "median", "place"], answer.rankingRows(of: figure)))</div>"
            : ""
        let bars = panels(charts.bars(of: figure).map { ($0.title, $0.isFlat ? nil : $0.html) }, stem: figure.rawValue)
        let levels = sweep.levelTables(of: figure).map { baseline, rows -> HTML in
            let table = table(sweep.axes.map(\.place) + sweep.arms.map(\.rawValue), rows)
            return """
                <details class="folded levels"><summary>Mean differences from \(baseline)</summary>\(table)</details>
                """
        }
        return """
            <details class="figure" id="\(figure.rawValue)"><summary><h2>\(figure.heading)</h2></summary><p class="note">\(figure.definition)</p>\(findings)\(ranking)
            \(FigureTable.caveat(distortion(figure)))\(curves(charts.curves(of: figure), stem: figure.rawValue))\(bars)\
            <div class="panels">\(charts.heatMaps(of: figure).map { linked($0.html, to: $0.fileName) })</div>\(levels)\
            \(FigureTable.folded(table(sweep.header, sweep.rows(of: figure)), as: "Medians and differences between arms"))</details>

            """
    }

    private func table(_ header: [String], _ rows: [[String]]) -> HTML {
        let heads = header.map { cell -> HTML in "<th scope=\"col\">\(cell)</th>" }
        let lines = rows.map { row -> HTML in "<tr>\(row.map { cell -> HTML in "<td>\(cell)</td>" })</tr>" }
        return "<div class=\"scroll\"><table><thead><tr>\(heads)</tr></thead><tbody>\(lines)</tbody></table></div>"
    }
}
