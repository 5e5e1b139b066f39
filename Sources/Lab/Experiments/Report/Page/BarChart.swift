/// One figure as a horizontal bar for each arm, over a linear axis that begins at zero, as SVG.
///
/// Every text has a line or a column of its own, so no label can cover another, however long and many they are.
struct BarChart {
    struct Bar {
        var arm: Arm
        var runs: Distribution
        /// Stands below the bar.
        var note: String?
    }

    var title: String
    var figure: Figure
    /// The highest value, of all charts that are to be compared.
    var top: Double
    /// The bars of a group stand below its label, which may be empty.
    var groups: [(label: String, bars: [Bar])]
    /// What the notes of the bars mean.
    var key = ""

    /// In pixels. The page's chart must stay legible on a phone.
    private static let (pageWidth, fileWidth, margin, rowHeight) = (400.0, 560.0, 10.0, 18.0)

    private var bars: [Bar] { groups.flatMap(\.bars) }

    /// Whether it would show nothing but zeros.
    var isFlat: Bool { bars.allSatisfy { $0.runs.values.last ?? 0 == 0 } }

    var html: HTML {
        let (drawing, height) = drawing(width: Self.pageWidth, title: title)
        return """
            <svg width="\(Self.pageWidth)" height="\(height)" viewBox="0 0 \(Self.pageWidth) \(height)" role="img" \
            aria-label="\(title): \(description)">\(drawing)</svg>
            """
    }

    /// The same as an SVG file.
    func file(title: String, subtitle: String) -> String {
        let (drawing, height) = drawing(width: Self.fileWidth, title: self.title == title ? "" : self.title)
        return SVGFile.text(title: title, subtitle: subtitle, size: (Self.fileWidth, height), drawing)
    }

    /// For who cannot see it.
    private var description: String {
        groups.map { label, bars in
            (label.isEmpty ? "" : label + ": ")
                + bars.map { "\($0.arm.rawValue) \(median(of: $0))" }.joined(separator: ", ")
        }.joined(separator: "; ")
    }

    private func median(of bar: Bar) -> String { FigureTable.cell(figure, bar.runs.value(at: 0.5)) }

    private func drawing(width: Double, title: String) -> (drawing: HTML, height: Double) {
        let (ticks, hasRuns) = (Chart.scale(to: top), bars.contains { $0.runs.count > 1 })
        let columns = [bars.map(\.arm.rawValue), bars.map(median)].map { $0.map(SVGFile.width).max() ?? 0 }
        let (left, right) = (Self.margin + columns[0] + columns[1] + 24, width - 20)
        func x(_ value: Double) -> Double { left + value / ticks[ticks.count - 1] * (right - left) }
        var (html, y) = (HTML(""), 0.0)
        func write(_ text: String, at start: Double = Self.margin, _ style: String) {
            for line in SVGFile.lines(text, room: width - start - Self.margin) where !line.isEmpty {
                html += "<text class=\"\(style)\" x=\"\(start)\" y=\"\(y + 12)\">\(line)</text>"
                y += SVGFile.lineHeight
            }
        }
        write(title, "ink")
        for (label, bars) in groups {
            y += 8
            write(label, "ink level")
            for bar in bars {
                html += """
                    <text x="\(Self.margin)" y="\(y + 13)">\(bar.arm.rawValue)</text>\
                    <text class="ink" x="\(left - 8)" y="\(y + 13)" text-anchor="end">\(median(of: bar))</text>\
                    \(Self.lines("grid", at: ticks.map(x), from: y, to: y + Self.rowHeight))\
                    <rect x="\(left)" y="\(y + 3)" width="\(x(bar.runs.median ?? 0) - left)" height="12" \
                    fill="var(--\(Chart.colour(of: bar.arm)))" fill-opacity=".5"/>\
                    \(Self.lines("run", at: hasRuns ? bar.runs.values.map(x) : [], from: y + 5, to: y + 13))

                    """
                y += Self.rowHeight
                guard let note = bar.note else { continue }
                y -= 3
                write(note, at: left, "")
                y += 4
            }
        }
        html += "<line class=\"tick\" x1=\"\(left)\" x2=\"\(right)\" y1=\"\(y + 2)\" y2=\"\(y + 2)\"/>"
        html += Self.lines("tick", at: ticks.map(x), from: y + 2, to: y + 6)
        for tick in ticks {
            html +=
                "<text class=\"scale\" x=\"\(x(tick))\" y=\"\(y + 18)\" text-anchor=\"middle\">\(Chart.label(tick))</text>"
        }
        y += 24
        write("\(figure.heading); less is better", at: left, "ink")
        y += 4
        write((hasRuns ? "Numbers and bars are medians, and each tick is a run. " : "") + key, "")
        return (html, y + 6)
    }

    /// Vertical lines. Those that fall on the same pixel are one.
    private static func lines(_ style: String, at places: [Double], from top: Double, to bottom: Double) -> HTML {
        let lines = Set(places.map { $0.rounded() }).sorted().map { x -> HTML in
            "<line class=\"\(style)\" x1=\"\(x)\" x2=\"\(x)\" y1=\"\(top)\" y2=\"\(bottom)\"/>"
        }
        return "\(lines)"
    }
}
