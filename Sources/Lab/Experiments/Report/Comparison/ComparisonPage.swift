import Glibc

/// Results as one page: each beside the first.
struct ComparisonPage {
    private let comparison: ResultComparison
    /// Of the one that is held against A, from 1.
    private let number: Int
    private var name: String { comparison.secondName }
    private var baseline: String { comparison.firstName }
    /// Keeps the ids of its tables apart from those of the others.
    private var suffix: String { number == 1 ? "" : "-\(name)" }

    /// A to Z, then numbers.
    private static func name(_ number: Int) -> String {
        number < 26 ? String(UnicodeScalar(UInt8(65 + number))) : "\(number + 1)"
    }

    /// At least two.
    static func html(_ results: [ExperimentResult]) -> HTML {
        let title = results[0].scenario.title
        let others = Set(results.map(\.scenario.title)).subtracting([title]).sorted().map { text -> HTML in
            "<p class=\"question\">and: \(text)</p>"
        }
        let pages = results.indices.dropFirst().map { number in
            ComparisonPage(
                comparison: ResultComparison(results[0], results[number], names: (name(0), name(number))),
                number: number)
        }
        let parts = pages.map { page -> HTML in
            "\(HTML.when(results.count > 2, "<h2>\(page.name) compared with A</h2>"))\(page.verdicts)\(page.settings)\(page.figures)"
        }
        return HTMLReport.document(
            title: "Compared: \(title)",
            """
            <header>
            <p class="eyebrow">Hearsay experiments, compared</p>
            <h1>\(title)</h1>
            \(others)
            \(findings(pages, of: results[0], namesArms: true))
            \(results.enumerated().map { side(name($0), $1) })
            </header>
            <main>
            \(parts)\(FigureTable(result: results[0]).definitions)</main>
            """)
    }

    /// At least two arms of one result.
    static func html(_ arms: [Arm], of result: ExperimentResult) -> HTML {
        let pages = arms.indices.dropFirst().map { number in
            ComparisonPage(comparison: ResultComparison(arms[0], arms[number], of: result), number: number)
        }
        let parts = pages.map(\.figures)
        return HTMLReport.document(
            title: "Compared: \(result.scenario.title)",
            """
            <header>
            <p class="eyebrow">Hearsay experiment, arms compared</p>
            <h1>\(result.scenario.title)</h1>
            \(findings(pages, of: result, namesArms: false))
            <p>\(result.realism)</p>
            <p class="facts">\(SettingSection.facts(result))</p>
            </header>
            <main>
            \(parts)\(FigureTable(result: result).definitions)</main>
            """)
    }

    /// The first figure of the baseline's answer on every side, and the settings in which the sides differ.
    private static func findings(_ pages: [ComparisonPage], of baseline: ExperimentResult, namesArms: Bool) -> HTML {
        let figure = ExperimentAnswer(baseline).figures.first
        let sentences = pages.flatMap { page in
            page.comparison.rows.filter { $0.figure == figure }.map { row -> HTML in
                let verdict = row.difference.map { $0.isMoreThanChance == nil ? "" : " \($0.sentence)" } ?? ""
                return """
                    <p>\(row.figure.subject)\(namesArms ? " in \(row.arm.rawValue)" : "") was \(row.texts[0]) in \(page.baseline) \
                    and \(row.texts[1]) in \(page.name).\(verdict)</p>
                    """
            }
        }
        let varied = pages.map { page -> HTML in
            let names = page.comparison.settings.map(\.what).filter { $0 != "started" }.joined(separator: ", ")
            return .when(!names.isEmpty, "<p>\(page.name) differs from \(page.baseline) in: \(names).</p>")
        }
        return "<div id=\"findings\">\(sentences)</div>\(varied)"
    }

    private static func side(_ name: String, _ result: ExperimentResult) -> HTML {
        let word: HTML =
            result.scenario.checks.isEmpty
            ? ""
            : "<b class=\"\(ResultComparison.word(result.held))\">\(result.held ? "✓ passed" : result.verdicts.contains(where: \.hasFailed) ? "✗ failed" : "? unknown")</b> · "
        return "<p class=\"side\"><b>\(name)</b> · \(word)\(SettingSection.facts(result)) · \(result.realism)</p>\n"
    }

    private var verdicts: HTML {
        if comparison.verdicts.isEmpty {
            return "<p id=\"verdicts\(suffix)\" class=\"answer\">All common checks have the same verdict.</p>\n"
        }
        let rows = comparison.verdicts.map { verdict -> HTML in
            """
            <tr><td class="left"><code>\(verdict.check)</code></td><td class="left">\(verdict.arm.rawValue)</td>\
            \(cell(verdict.first, verdict.isUnknown))\(cell(verdict.second, verdict.isUnknown))</tr>

            """
        }
        return """
            <h2>Checks with different verdicts</h2>
            <table id="verdicts\(suffix)"><thead><tr><th scope="col">check</th><th scope="col" class="left">arm</th>\
            <th scope="col" class="left">A</th><th scope="col" class="left">\(name)</th></tr></thead><tbody>
            \(rows)</tbody></table>

            """
    }

    private func cell(_ held: Bool, _ isUnknown: Bool) -> HTML {
        "<td class=\"left \(ResultComparison.word(held))\">\(held ? "✓ passed" : isUnknown ? "? unknown" : "✗ failed")</td>"
    }

    private var settings: HTML {
        if comparison.settings.isEmpty { return "" }
        let rows = comparison.settings.map { setting -> HTML in
            "<tr><th scope=\"row\">\(setting.what)</th><td class=\"left wrap\">\(setting.first)</td><td class=\"left wrap\">\(setting.second)</td></tr>\n"
        }
        return """
            <h2>Different settings</h2>
            <table id="settings\(suffix)"><thead><tr><th scope="col">setting</th><th scope="col" class="left">A</th>\
            <th scope="col" class="left">\(name)</th></tr></thead><tbody>
            \(rows)</tbody></table>

            """
    }

    private var figures: HTML {
        if comparison.rows.isEmpty { return "<p>The results have no arm in common.</p>\n" }
        let differing = Set(comparison.rows.filter { !$0.looksEqual }.map(\.figure))
        let equal = comparison.rows.filter { !differing.contains($0.figure) }
        return """
            <h2>Figures: \(name) and \(baseline)</h2>
            \(table("figures", comparison.rows.filter { differing.contains($0.figure) }))\
            \(FigureTable.folded(table("equal-figures", equal), as: "Figures that are equal in both (\(Set(equal.map(\.figure)).count))"))
            <p class="note">The bars are logarithmic: a quarter at the left end, four times at the right. \
            \(comparison.method)\(HTML.when(comparison.rows.contains { $0.differs == false }, " ≈ means that the interval includes 0."))</p>

            """
    }

    private func table(_ id: String, _ shown: [ResultComparison.Row]) -> HTML {
        if shown.isEmpty { return "" }
        var rows: HTML = ""
        var last: Figure?
        for row in shown {
            let head: HTML =
                row.figure == last
                ? "<th></th>"
                : """
                <th scope="row"><a href="#d-\(row.figure.rawValue)" title="\(row.figure.definition)">\(row.figure.title)</a>\
                \(FigureTable.caveat(row.distortion))</th>
                """
            rows += """
                <tr class="\(row.figure == last ? "more" : "")" data-figure="\(row.figure.rawValue)" data-arm="\(row.arm.rawValue)">\
                \(head)<td class="left">\(row.arm.rawValue)</td><td>\(row.texts[0])</td>\
                <td>\(row.texts[1])</td><td class="\(row.first == row.second ? "none" : "")">\(row.ratioText)</td>\
                <td class="left">\(bar(row))</td><td>\(row.difference?.text ?? "–")</td></tr>

                """
            last = row.figure
        }
        return """
            <div class="scroll"><table id="\(id)\(suffix)"><thead><tr><th scope="col">figure</th><th scope="col" class="left">arm</th>\
            <th scope="col">\(baseline)</th><th scope="col">\(name)</th><th scope="col">ratio</th><th scope="col" class="left">less, more</th>\
            <th scope="col">difference</th>\
            </tr></thead><tbody>
            \(rows)</tbody></table></div>
            """
    }

    /// A bar from the middle: to the left when B has less than A.
    private func bar(_ row: ResultComparison.Row) -> HTML {
        guard let ratio = row.ratio, ratio != 1 else { return "" }
        let part = ratio <= 0 ? -1 : max(-1, min(1, log2(ratio) / 2))
        let (left, width) = part < 0 ? (50 + part * 50, -part * 50) : (50, part * 50)
        return """
            <svg width="120" height="12" role="img" aria-label="\(row.ratioText)">\
            <line class="grid" x1="50%" x2="50%" y1="0" y2="12"/>\
            <rect class="\(part < 0 ? "less" : "more")" x="\(left)%" width="\(width)%" y="2" height="8"/></svg>
            """
    }
}
