/// Bars with the spread of the repetitions. Each row has its own scale, since a lookup and a registration of 10,000 topics have
/// nothing in common.
struct BarPlot {
    /// One report's value in one row.
    struct Bar {
        /// Nil if there is only a text.
        var value: Double?
        var range = Spread([])
        var text: String
    }

    /// It has one entry for each report; nil if the report lacks it.
    typealias Row = (title: String, bars: [Bar?])

    private static let (width, left, right, barHeight, titleHeight) = (960.0, 20.0, 400.0, 20.0, 16.0)
    /// The characters of a title that fit one line.
    private static let titleLength = 125

    let title: String
    let subtitle: String
    let rows: [Row]
    /// One line for each report.
    let legend: [String]

    var svg: String {
        let titles = rows.map { Self.lines(of: $0.title) }
        let group = Double(legend.count) * Self.barHeight + 12
        let bottom = 70 + Double(rows.count) * group + Double(titles.joined().count) * Self.titleHeight
        var canvas = Canvas(
            width: Self.width, height: bottom + Double(legend.count) * 18 + 20, title: title, subtitle: subtitle)
        var place = 70.0
        for (row, lines) in zip(rows, titles) {
            for line in lines {
                canvas.text(Self.left, place + 11, line)
                place += Self.titleHeight
            }
            let values = row.bars.compactMap { $0 }.flatMap { bar -> [Double] in [bar.value ?? 0] + bar.range.values }
            let largest = values.filter(\.isFinite).max() ?? 0
            canvas.line(Self.left, place - 1, Self.left, place + group - 15, color: "#444")
            for case (let index, let bar?) in row.bars.enumerated() {
                draw(bar, largest, SeriesStyle.of(index), place + Double(index) * Self.barHeight, &canvas)
            }
            place += group
        }
        for (index, text) in legend.enumerated() {
            let place = bottom + 18 * Double(index + 1)
            canvas.add(SeriesStyle.of(index).marked(Self.left + 6, place - 4))
            canvas.text(Self.left + 20, place, text)
        }
        return canvas.svg
    }

    private static func lines(of title: String) -> [String] {
        title.split(separator: " ").reduce(into: []) { lines, word in
            if let last = lines.last, last.count + word.count < titleLength {
                lines[lines.count - 1] += " " + word
            } else {
                lines.append(String(word))
            }
        }
    }

    private func draw(_ bar: Bar, _ largest: Double, _ style: SeriesStyle, _ place: Double, _ canvas: inout Canvas) {
        let middle = place + (Self.barHeight - 4) / 2
        guard let value = bar.value, value.isFinite, value > 0 else {
            return canvas.text(Self.left + 8, middle + 4, bar.text, color: style.color)
        }
        func x(_ value: Double) -> Double {
            Self.left + max(0, value) / largest * (Self.width - Self.left - Self.right)
        }
        canvas.add(
            "<rect x='\(Self.left.decimals(1))' y='\(place.decimals(1))' width='\((x(value) - Self.left).decimals(1))' "
                + "height='\((Self.barHeight - 4).decimals(1))' fill='\(style.color)' fill-opacity='0.75'/>")
        let ends = bar.range.values.filter(\.isFinite).map(x)
        if let from = ends.min(), let to = ends.max() {
            canvas.line(from, middle, to, middle, color: "#000", width: 1.5)
            for end in [from, to] { canvas.line(end, middle - 4, end, middle + 4, color: "#000", width: 1.5) }
        }
        canvas.add(style.marked(x(value), middle))
        canvas.text(max(x(value), ends.max() ?? 0) + 8, middle + 4, bar.text)
    }
}

extension BarPlot.Bar {
    /// The throughput of a workload.
    init(_ found: Measurement) {
        guard let rate = found.throughput else {
            self.init(text: "not measured: the rate was fixed")
            return
        }
        self.init(value: rate.median, range: rate, text: "\(rate.median.short)/s\(found.isGeneratorLimited ? "*" : "")")
    }

    /// The value that `compare` prints.
    init(_ figure: LimitFigure) {
        let unit = figure.unit.hasPrefix("/") ? figure.unit : " \(figure.unit)"
        if let bounds = figure.bounds {
            let range = Spread([bounds.low, bounds.high])
            self.init(value: bounds.low, range: range, text: bounds.text + (bounds.isKnown ? unit : ""))
        } else if figure.lacksOverall {
            let range = figure.value
            self.init(
                value: range.lowest, range: range, text: Bounds(low: range.lowest, high: range.highest).text + unit)
        } else {
            self.init(value: figure.result, range: figure.value, text: figure.result.short + unit)
        }
        if figure.isGeneratorLimited { text += "*" }
        if figure.hasWrongAnswers { text += ", WRONG responses" }
    }
}

extension LimitFigure {
    /// Whether its detail has the warning about the load generator.
    var isGeneratorLimited: Bool { detail.contains(GeneratorLoad.warning) }
}
