import TerminalText

extension SurveyReport {
    /// The advice, and the table as a heat map, in one HTML file. `facts` are seed, program and machine, a phrase each.
    package func page(of cluster: Scenario, facts: [String], command: String) -> String {
        let evidence = EvidenceSection(
            command: command, yaml: cluster.yaml,
            files: [
                ("faults/", "A scenario file for each fault, and for the cluster before and after a step."),
                ("survey.csv", "One line for each fault, run and arm, with what clients got."),
                ("survey.jsonl", "Every finished run in this directory, from which a survey resumes."),
            ])
        let assumptions = routes.assumptions.map { text -> HTML in "<li>\(text)</li>" }
        return HTMLReport.document(
            title: "Survey of \(name)",
            """
            <header>
            <p class="eyebrow">Hearsay survey · \(routes.summary)</p>
            <h1>Which faults hurt this cluster?</h1>
            <p id="findings"><b>\(headline { $0.title + ($0.length.map { " for \($0)" } ?? "") })</b></p>
            <p>\(routes.answer) \(answer)</p>
            <p id="varied">Each fault was simulated under \(enumeration(armNames)). The present set-up is \(present.surveyName). \(coverage ?? "")</p>
            </header>
            <main>
            \(adviceSection)\(routeSection)
            \(HTML.when(routes.machineWarning != nil, "<p>\(routes.machineWarning ?? "")</p>"))
            \(HTML.when(!assumptions.isEmpty, "<h2>Assumptions</h2><ul>\(assumptions)</ul>"))
            \(simulationSection)
            <p class="facts">\(facts.joined(separator: " · "))</p>
            \(evidence.html)</main>
            """
        ).text
    }

    private var adviceSection: HTML {
        let steps = advice.map { step -> HTML in
            """
            <li><p><b>\(step.title)</b> \(step.condition ?? "")</p>\(HTML.when(step.command != nil, "<pre>\(step.command ?? "")</pre>"))
            <p>Effect: \(step.effect)</p><p>Price: \(step.price)</p></li>
            """
        }
        return
            "<h2>What to change</h2><ol id=\"advice\">\(steps)</ol>\(adviceNotes.map { note -> HTML in "<p>\(note)</p>" })"
    }

    private var routeSection: HTML {
        let points = routes.singlePoints.map { point -> HTML in
            let (short, all) = (listed(point.topics), enumeration(point.topics))
            let folded: HTML = "<details><summary>\(short)</summary>\(all)</details>"
            return
                "<dt>\(point.kind.rawValue) \(point.name)</dt><dd>\(HTML.when(short == all, "\(all)"))\(HTML.when(short != all, folded))</dd>"
        }
        return .when(!points.isEmpty, "<h2>Topics that one death stops</h2><dl class=\"setting\">\(points)</dl>")
    }

    private var simulationSection: HTML {
        guard let repetition = repetition(in: "") else { return "" }
        let harmless = faults.filter { $0.harm == 0 }.map { row -> HTML in
            "<li>\(link(row)), \(counted(row.runs, "run"))</li>"
        }
        return """
            <h2>What the simulation shows</h2>
            \(HTML.when(!harmful.isEmpty, "<p class=\"note\">\(method) A stronger colour is more harm.</p>\(heatMap)"))
            <p id="realism">\(realism)</p>\(notes.map { note -> HTML in "<p class=\"note\">\(note)</p>" })
            <p>Each fault links to its scenario file. This repeats one with a timeline:</p>
            <pre>\(repetition)</pre>
            \(HTML.when(!harmless.isEmpty, "<h2>Faults that harmed no simulated client</h2><ul>\(harmless)</ul>"))
            """
    }

    private func link(_ row: SurveyRow) -> HTML {
        let also = HTML.when(!row.also.isEmpty, " <small>(also \(row.also.joined(separator: ", ")))</small>")
        return "<a href=\"\(row.file)\">\(row.title)</a>\(row.length.map { " for \($0)" } ?? "")\(also)"
    }

    private var heatMap: HTML {
        let tops = figures.map { figure in
            faults.flatMap(\.figures.values).compactMap { $0[figure.rawValue]?.mean }.max()
        }
        let rows = harmful.map { row -> HTML in
            let cells = zip(figures, tops).flatMap { figure, top in
                zip(arms, armNames).map { arm, name -> HTML in
                    let title: HTML = "data-title=\"\(figure.heading), \(name)\""
                    guard let value = row.figures[arm]?[figure.rawValue] else { return "<td \(title)>–</td>" }
                    let colour = HTML.heat(value.mean, of: top ?? 0)
                    let kind = arm == arms[0] ? "baseline" : value.mark?.rawValue ?? ""
                    return "<td class=\"\(kind)\" \(colour) \(title)>\(row.text(of: figure, in: arm))</td>"
                }
            }
            return "<tr><th scope=\"row\">\(link(row))</th><td>\(row.runs)</td><td>\(row.sends)</td>\(cells)</tr>\n"
        }
        let titles = figures.map { figure -> HTML in "<th colspan=\"\(arms.count)\">\(figure.heading)</th>" }
        let heads = figures.flatMap { _ in armNames.map { arm -> HTML in "<th scope=\"col\">\(arm)</th>" } }
        return """
            <div class="scroll"><table class="heat survey"><thead><tr><td colspan="3"></td>\(titles)</tr>
            <tr><th scope="col">Fault, worst first</th><th scope="col">Runs</th><th scope="col">Sends</th>
            \(heads)</tr></thead><tbody>\(rows)</tbody></table></div>
            """
    }
}
