/// The tables of the page: a verdict for each check, and arm by arm every figure.
struct FigureTable {
    let result: ExperimentResult

    private var arms: [Arm] { result.arms.map(\.arm) }
    private var armHeads: [HTML] { arms.map { "<th scope=\"col\">\($0.rawValue)</th>" } }

    // MARK: Checks

    var checks: HTML {
        let checks = result.scenario.checks
        if checks.isEmpty { return "" }
        let rows = checks.indices.map { index -> HTML in
            let verdicts = result.verdicts.filter { $0.check == index }
            let outcomes = verdicts.map { verdict -> HTML in
                """
                <span data-arm="\(verdict.arm.rawValue)">\(verdict.arm.rawValue) \
                <b>\(checks[index].figure.text(verdict.value))</b>\(Self.sign(verdict.held))</span>
                """
            }
            let held = verdicts.allSatisfy(\.held)
            return """
                <tr><td class="\(held ? "held" : "violated")">\(held ? "✓ held" : "✗ violated")</td>\
                <td class="left"><code>\(checks[index].text)</code><div class="outcomes">\(outcomes)</div></td></tr>

                """
        }
        return """
            <section><h2>Checks</h2>
            <table id="checks"><thead><tr><th scope="col">verdict</th>\
            <th scope="col" class="left">check and measured values</th></tr></thead><tbody>
            \(rows)</tbody></table></section>

            """
    }

    static func sign(_ held: Bool) -> HTML {
        held
            ? "<span class=\"sign held\" title=\"held\" aria-label=\"held\">✓</span>"
            : "<span class=\"sign violated\" title=\"violated\" aria-label=\"violated\">✗</span>"
    }

    // MARK: Figures

    /// Figures that at least one run has.
    private var figures: [Figure] {
        Figure.allCases.filter { figure in
            arms.contains { result.distribution(of: figure, in: $0).quantile(0) != nil }
        }
    }

    /// Of several runs: where nine of ten lie, and the worst.
    private func spread(_ figure: Figure, _ arm: Arm) -> HTML {
        let runs = result.distribution(of: figure, in: arm)
        let least = Self.cell(figure, runs.quantile(0))
        let (low, high) = (Self.cell(figure, runs.quantile(0.05)), Self.cell(figure, runs.quantile(0.95)))
        let worst = Self.cell(figure, runs.worst)
        let beyond = worst == high ? "" : ", worst \(worst)"
        return HTML.when(least != worst, "<div class=\"spread\">\(low) to \(high)\(beyond)</div>")
    }

    var figureTable: HTML {
        let equal = figures.filter(result.isEqualInAllArms)
        let missing = Figure.allCases.filter { !figures.contains($0) }.map(\.title)
        return """
            <section><h2>Figures</h2>
            \(table("figures", figures.filter { !equal.contains($0) }))\
            \(Self.folded(table("equal-figures", equal), count: equal.count, in: "all arms"))
            <p class="note">Times are in scenario time.\(runsNote)\(bestNote)\
            \(missing.isEmpty ? "" : " No arm has a value for: \(missing.joined(separator: ", ")).")</p></section>

            """
    }

    /// A table of `count` equal figures, which the reader can open.
    static func folded(_ table: HTML, count: Int, in sides: String) -> HTML {
        let subject = count == 1 ? "1 figure is" : "\(count) figures are"
        return HTML.when(
            count > 0, "<details class=\"equal\"><summary>\(subject) equal in \(sides)</summary>\(table)</details>")
    }

    private func table(_ id: String, _ figures: [Figure]) -> HTML {
        if figures.isEmpty { return "" }
        return """
            <div class="scroll"><table id="\(id)"><thead><tr><th scope="col">figure</th>\(armHeads)</tr></thead><tbody>
            \(figures.map(row))</tbody></table></div>
            """
    }

    private func row(_ figure: Figure) -> HTML {
        let best = result.bestArms(figure)
        let cells = arms.map { arm -> HTML in
            let value = result.distribution(of: figure, in: arm).median
            let isBest = best.contains(arm)
            return """
                <td data-arm="\(arm.rawValue)" class="\(value == nil ? "none" : isBest ? "best" : "")"\
                \(HTML.when(isBest, " title=\"best\""))>\(Self.cell(figure, value))\(spread(figure, arm))</td>
                """
        }
        return """
            <tr id="f-\(figure.rawValue)"><th scope="row"><a href="#d-\(figure.rawValue)" \
            title="\(figure.definition)">\(figure.title)</a>\(Self.unit(figure))</th>\(cells)</tr>

            """
    }

    private var bestNote: String {
        guard arms.count > 1 else { return "" }
        return result.runs.count < 5
            ? " No arm is marked as best, because it takes 5 runs (--runs) to tell a difference from noise."
            : " A dot marks the best arms where a rank test at 1 % finds the others worse."
    }

    private var runsNote: String {
        guard let first = result.runs.first else { return "" }
        return
            " Values are medians of \(result.runs.count) runs, each with its own seed and fault time. Below them are the 5th to "
            + "95th percentile, and the worst run if it is beyond that. The timeline shows run \(first.number)."
    }

    /// Long units stand once, beside the figure's name.
    private static func unit(_ figure: Figure) -> HTML {
        figure.unit.suffix.contains("·") ? " <span class=\"unit\">\(figure.unit.suffix)</span>" : ""
    }

    /// What the table says of a value.
    static func cell(_ figure: Figure, _ value: Double?) -> String {
        let text = figure.text(value)
        let suffix = figure.unit.suffix
        return suffix.contains("·") && text.hasSuffix(suffix) ? String(text.dropLast(suffix.count)) : text
    }

    var definitions: HTML {
        let entries = Figure.allCases.map { figure -> HTML in
            "<div id=\"d-\(figure.rawValue)\"><dt>\(figure.title)</dt><dd>\(figure.definition)</dd></div>\n"
        }
        return "<h2>Definitions</h2>\n<dl>\n\(entries)</dl>\n"
    }
}
