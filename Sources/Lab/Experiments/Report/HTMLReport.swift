import CAssets

/// The report as one HTML file that needs nothing else: no network, no library. Every browser of the last two years shows it.
package enum HTMLReport {
    /// The page of one result.
    package static func page(_ result: ExperimentResult) -> String { page(result, TimelineSection(result)) }

    static func page(_ result: ExperimentResult, _ timeline: TimelineSection) -> String {
        let table = FigureTable(result: result)
        let warnings = result.warnings.map { text -> HTML in "\n<p class=\"unused\">Warning: \(text).</p>" }
        let notes = result.scenario.shortcomings.map { text -> HTML in "\n<p class=\"note\">Note: \(text).</p>" }
        let partitions = result.scenario.partitions.map { text -> HTML in "\n<p class=\"note\">\(text)</p>" }
        return document(
            title: result.scenario.title,
            """
            <header>
            <p class="eyebrow">Hearsay experiment · <code>\(result.scenario.name)</code></p>
            <h1>\(result.scenario.title)</h1>
            <p class="question">\(result.scenario.question)</p>\(changes(result))
            \(ExperimentAnswer(result).html)\(partitions)
            \(table.clients)
            <p id="realism">\(result.realism)</p>
            <p class="facts">\(SettingSection.facts(result))</p>\(warnings)\(notes)
            \(answer(result))
            </header>
            <main>
            \(table.checks)\(table.others)\
            \(timeline.html)\(SettingSection(result: result).html)\
            \(EvidenceSection(result).html)\(table.definitions)</main>
            """
        ).text
    }

    /// The page of two or more results, figure by figure. Their order matters: ratios are to the first.
    package static func comparison(_ results: [ExperimentResult]) -> String { ComparisonPage.html(results).text }

    /// The page that compares arms of one result with the first of them.
    package static func comparison(of arms: [Arm], in result: ExperimentResult) -> String {
        ComparisonPage.html(arms, of: result).text
    }

    /// The same of two.
    package static func comparison(_ a: ExperimentResult, _ b: ExperimentResult) -> String { comparison([a, b]) }

    /// `--set` can make the scenario's own words untrue.
    private static func changes(_ result: ExperimentResult) -> HTML {
        guard let command = result.command, let options = command.firstRange(of: " --set ") else { return "" }
        return """
            <p id="varied">The title and the question describe the file as it was written. This run changed it with \
            <code>\(String(command[options.lowerBound...].dropFirst()))</code>.</p>
            """
    }

    private static func answer(_ result: ExperimentResult) -> HTML {
        if result.scenario.checks.isEmpty { return "<p id=\"answer\" class=\"answer\">The scenario has no checks.</p>" }
        let checks = Set(result.verdicts.map(\.check)).count
        if checks == 0 {
            return "<p id=\"answer\" class=\"answer violated\">? Unknown: no check applies to the arms that ran.</p>"
        }
        let violated = Set(result.verdicts.filter(\.hasFailed).map(\.check)).count
        if violated == 0, !result.held {
            let unknown = Set(result.verdicts.filter { !$0.held }.map(\.check)).count
            return
                "<p id=\"answer\" class=\"answer violated\">? Unknown: \(unknown) of \(checks) \(checks == 1 ? "check" : "checks").</p>"
        }
        if violated == 0 {
            return
                "<p id=\"answer\" class=\"answer held\">✓ Passed: \(checks == 1 ? "the check" : "all \(checks) checks")\(checks < result.scenario.checks.count ? " that this run can judge" : "").</p>"
        }
        return
            "<p id=\"answer\" class=\"answer violated\">✗ Failed: \(violated) of \(checks) \(checks == 1 ? "check" : "checks").</p>"
    }

    static func document(title: String, _ body: HTML) -> HTML {
        """
        <!DOCTYPE html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <link rel="icon" href="data:,">
        <title>\(title)</title>
        <style>
        \(HTML(trusted: String(cString: hearsay_report_style())))
        </style>
        </head>
        <body>
        \(body)
        <script>
        \(HTML(trusted: String(cString: hearsay_report_script())))
        </script>
        </body>
        </html>

        """
    }
}
