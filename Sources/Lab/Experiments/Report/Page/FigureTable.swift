/// The tables of the page: what clients got, a verdict for each check, and the other figures.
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
                <b>\(checks[index].figure.words(verdict.measured))</b>\(Self.sign(verdict))</span>
                """
            }
            let held = verdicts.allSatisfy(\.held)
            let (style, word) =
                verdicts.isEmpty
                ? ("none", "not checked")
                : held
                    ? ("held", "✓ passed")
                    : ("violated", verdicts.contains(where: \.hasFailed) ? "✗ failed" : "? unknown")
            let note =
                verdicts.compactMap(\.unknown).first ?? result.scenario.reasonNotMeasured(checks[index].figure)
                ?? result.distortion(of: checks[index].figure)
            return """
                <tr><td class="\(style)">\(word)</td>\
                <td class="left"><code>\(checks[index].text)</code><div class="outcomes">\(outcomes)</div>\(Self.caveat(note))</td></tr>

                """
        }
        return """
            <section><h2>Checks</h2>
            <table id="checks"><thead><tr><th scope="col">verdict</th>\
            <th scope="col" class="left">check and measured values</th></tr></thead><tbody>
            \(rows)</tbody></table></section>

            """
    }

    private static func sign(_ verdict: Verdict) -> HTML {
        if verdict.unknown != nil {
            return "<span class=\"sign violated\" title=\"unknown\" aria-label=\"unknown\">?</span>"
        }
        return verdict.held
            ? "<span class=\"sign held\" title=\"passed\" aria-label=\"passed\">✓</span>"
            : "<span class=\"sign violated\" title=\"failed\" aria-label=\"failed\">✗</span>"
    }

    // MARK: Figures

    /// Of several runs: where most lie, and the worst.
    private func spread(_ figure: Figure, _ arm: Arm) -> HTML {
        let runs = result.distribution(of: figure, in: arm)
        let (least, band) = (Self.cell(figure, runs.value(at: 0)), Distribution.band(runs: runs.count))
        let (low, high) = (Self.cell(figure, runs.value(at: band.low)), Self.cell(figure, runs.value(at: band.high)))
        let worst = Self.cell(figure, runs.value(at: 1))
        let beyond = worst == high ? "" : ", worst \(worst)"
        return HTML.when(least != worst, "<div class=\"spread\">\(low) to \(high)\(beyond)</div>")
    }

    /// What clients got, and how to read the cells.
    var clients: HTML {
        let selection = FigureSelection(result)
        if result.scenario.clients.isEmpty {
            return "<p class=\"note\">Times are in scenario time.\(runsNote)\(differenceNote)</p>"
        }
        return """
            <section id="clients"><h2>What clients got</h2>
            \(table("client-figures", selection.clients))
            <p class="note">\(selection.gaps.map { $0 + " " }.joined())Times are in scenario time.\(runsNote)\(differenceNote)</p></section>
            """
    }

    var others: HTML {
        let figures = FigureSelection(result).others
        return Self.folded(table("figures", figures), as: "Other figures (\(figures.count))")
    }

    /// A table that the reader can open; nothing for an empty one.
    static func folded(_ table: HTML, as summary: String) -> HTML {
        HTML.when(!table.text.isEmpty, "<details class=\"folded\"><summary>\(summary)</summary>\(table)</details>")
    }

    /// Why a value cannot be taken as it stands.
    static func caveat(_ text: String?) -> HTML {
        HTML.when(text != nil, "<div class=\"caveat\">\(text ?? "")</div>")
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
            let value = result.distribution(of: figure, in: arm).value(at: 0.5)
            let isBest = best.contains(arm)
            let difference = result.runs.count > 1 ? result.difference(of: figure, in: arm) : nil
            return """
                <td data-arm="\(arm.rawValue)" class="\(value == nil ? "none" : isBest ? "best" : "")"\
                \(HTML.when(isBest, " title=\"best\""))>\(Self.cell(figure, value))\(spread(figure, arm))\
                \(HTML.when(difference != nil, "<div class=\"spread\">Δ \(difference?.text ?? "")</div>"))</td>
                """
        }
        return """
            <tr id="f-\(figure.rawValue)"><th scope="row"><a href="#d-\(figure.rawValue)" \
            title="\(figure.definition)">\(figure.title)</a>\(Self.unit(figure))\
            \(Self.caveat(result.distortion(of: figure)))</th>\(cells)</tr>

            """
    }

    private var differenceNote: String {
        guard arms.count > 1, result.runs.count > 1 else { return "" }
        return " Δ is the mean difference from the first arm with the same seed"
            + (result.runs.count < Difference.minimumRuns
                ? "; its interval takes \(Difference.minimumRuns) runs."
                : ", with its 95 % interval. If such an interval finds an arm worse than another, a dot marks the best ones.")
    }

    private var runsNote: String {
        guard let first = result.runs.first, result.runs.count > 1 else { return "" }
        return
            " Values are medians of \(result.runs.count) runs, each with its own seed and fault time. Below them is the range from "
            + "\(Distribution.band(runs: result.runs.count).name). The timeline shows run \(first.number)."
    }

    /// Long units stand once, beside the figure's name.
    private static func unit(_ figure: Figure) -> HTML {
        figure.unit.suffix.contains("·") ? " <span class=\"unit\">\(figure.unit.suffix)</span>" : ""
    }

    /// What the table says of a value.
    static func cell(_ figure: Figure, _ value: FigureValue?) -> String {
        let text = figure.words(value)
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
