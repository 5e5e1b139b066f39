/// The medians of one figure in one arm, over the first axis of a sweep and every combination of the others.
struct HeatMap {
    let figure: Figure
    let arm: Arm
    let axis: Variation
    let rows: [(name: String, values: [FigureValue?])]
    /// The highest value, of all maps that are to be compared.
    let top: Double

    private static let rowHeight = 24.0

    var fileName: String { "\(figure.rawValue)-\(arm.rawValue).svg" }

    var html: HTML {
        let heads = axis.labels.map { value -> HTML in "<th scope=\"col\">\(value)</th>" }
        let lines = rows.map { name, values -> HTML in
            let cells = values.map { value -> HTML in
                "<td \(HTML.heat(value?.number ?? 0, of: top))>\(FigureTable.cell(figure, value))</td>"
            }
            return "<tr><th scope=\"row\">\(name)</th>\(cells)</tr>"
        }
        return """
            <table class="heat"><caption>\(arm.rawValue)</caption><thead><tr><th scope="col">\(axis.place)</th>\(heads)</tr></thead>\
            <tbody>\(lines)</tbody></table>
            """
    }

    /// The same as an SVG file.
    func file(subtitle: String) -> String {
        let texts = [axis.labels] + rows.map { $0.values.map { FigureTable.cell(figure, $0) } }
        let names = [axis.place] + rows.map(\.name)
        let left = 30 + (names.map(SVGFile.width).max() ?? 0)
        let width = 24 + (texts.joined().map(SVGFile.width).max() ?? 0)
        var drawing: HTML = ""
        for (row, name) in names.enumerated() {
            let y = Double(row) * Self.rowHeight
            drawing += "<text x=\"10\" y=\"\(y + 16)\">\(name)</text>"
            for (column, text) in texts[row].enumerated() {
                let x = left + Double(column) * width
                let heat = row == 0 ? 0 : (rows[row - 1].values[column]?.number ?? 0) / max(top, 1e-9) * 0.7
                drawing += """
                    <rect x="\(x)" y="\(y)" width="\(width - 1)" height="\(Self.rowHeight - 1)" fill="var(--bad)" fill-opacity="\(heat)"/>\
                    <text class="ink" x="\(x + width / 2)" y="\(y + 16)" text-anchor="middle">\(text)</text>

                    """
            }
        }
        return SVGFile.text(
            title: "\(arm.rawValue): \(figure.heading)", subtitle: subtitle,
            size: (max(480, left + Double(axis.values.count) * width + 10), Double(names.count) * Self.rowHeight + 10),
            drawing)
    }
}

extension HTML {
    /// The attribute that colours a cell of a heat map.
    static func heat(_ value: Double, of top: Double) -> HTML {
        "style=\"background:rgb(213 94 0/\(value / max(top, 1e-9) * 0.7))\""
    }
}
