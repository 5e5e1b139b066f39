extension SurveyReport {
    /// The table as a heat map in one HTML file. `facts` are seed, program and machine, a phrase each.
    package func page(of cluster: Scenario, facts: [String], command: String) -> String {
        let harmless = faults.filter { $0.harm == 0 }.map { row -> HTML in "<li>\(link(row))</li>" }
        let evidence = EvidenceSection(
            command: command, yaml: cluster.yaml,
            files: [
                ("faults/", "A scenario file for each fault."),
                ("survey.csv", "One line for each fault, run and arm, with what clients got."),
                ("survey.jsonl", "Every finished run in this directory, from which a survey resumes."),
            ])
        return HTMLReport.document(
            title: "Survey of \(name)",
            """
            <header>
            <p class="eyebrow">Hearsay survey · <code>\(name)</code></p>
            <h1>Which faults hurt this cluster?</h1>
            <p id="findings">\(answer)</p>
            <p class="note">\(legend) A stronger colour is more harm.</p>
            </header>
            <main>
            \(HTML.when(!harmful.isEmpty, heatMap))
            <p id="realism">\(realism)</p>\(notes.map { note -> HTML in "<p class=\"note\">\(note)</p>" })
            <p class="facts">\(facts.joined(separator: " · "))</p>
            <p>Each fault links to its scenario file. This repeats one with a timeline:</p>
            <pre>\(repetition(in: ""))</pre>
            \(HTML.when(!harmless.isEmpty, "<h2>Faults that harm nobody</h2><ul>\(harmless)</ul>"))
            \(evidence.html)</main>
            """
        ).text
    }

    private func link(_ row: Row) -> HTML {
        "<a href=\"\(row.file)\">\(row.title)</a>\(row.length.map { " for \($0)" } ?? "")"
    }

    private var heatMap: HTML {
        let tops = figures.map { figure in
            faults.flatMap(\.figures.values).compactMap { $0[figure.rawValue]?.mean }.max()
        }
        let rows = harmful.map { row -> HTML in
            let cells = zip(figures, tops).flatMap { figure, top in
                arms.map { arm -> HTML in
                    guard let value = row.figures[arm]?[figure.rawValue] else { return "<td>–</td>" }
                    let colour = HTML.heat(value.mean, of: top ?? 0)
                    let kind = arm == arms[0] ? "baseline" : value.verdict?.rawValue ?? ""
                    return "<td class=\"\(kind)\" \(colour)>\(value.text)</td>"
                }
            }
            return "<tr><th scope=\"row\">\(link(row))</th>\(cells)</tr>\n"
        }
        let titles = figures.map { figure -> HTML in "<th colspan=\"\(arms.count)\">\(figure.heading)</th>" }
        let heads = figures.flatMap { _ in arms.map { arm -> HTML in "<th scope=\"col\">\(arm)</th>" } }
        return """
            <div class="scroll"><table class="heat survey"><thead><tr><td></td>\(titles)</tr>
            <tr><th scope="col">Fault, worst first</th>\(heads)</tr></thead><tbody>\(rows)</tbody></table></div>
            """
    }
}
