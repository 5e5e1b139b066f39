import Glibc

/// Lines with their bands, over two logarithmic axes.
struct CurvePanel {
    /// All values are above zero.
    typealias Line = (name: String, points: [(x: Double, y: Double, band: Spread)])

    static let (width, height) = (760.0, 240.0)
    private static let (left, right, below) = (110.0, 60.0, 40.0)
    /// Room that a number on the axis needs.
    private static let labelWidth = 62.0

    let title: String
    let lines: [Line]
    /// Where the server was saturated.
    var gaps: [Double] = []

    /// - Parameter marked: the values that get a `*` above the panel.
    func draw(over values: [Double], marked: [Double], top: Double, _ canvas: inout Canvas) {
        guard let first = values.first, let last = values.last else { return }
        let all = lines.flatMap(\.points).flatMap(\.band.values)
        let low = Glibc.floor(log10(all.min() ?? 1))
        let high = max(low + 1, Glibc.ceil(log10(all.max() ?? 1)))
        let bottom = top + Self.height - Self.below
        func x(_ value: Double) -> Double {
            Self.left + (last > first ? log(value / first) / log(last / first) : 0.5)
                * (Self.width - Self.left - Self.right)
        }
        func y(_ value: Double) -> Double { bottom - (log10(value) - low) / (high - low) * (bottom - top) }
        func place(_ across: Double, _ up: Double) -> String { "\(x(across).decimals(1)),\(y(up).decimals(1)) " }

        for level in stride(from: low, through: high, by: 1).map({ pow(10, $0) }) {
            canvas.line(Self.left, y(level), Self.width - Self.right, y(level))
            canvas.text(Self.left - 8, y(level) + 4, level.decimals(level < 1 ? 2 : 0), anchor: "end")
        }
        var labelled = 0.0
        for value in values where x(value) - labelled >= Self.labelWidth {
            labelled = x(value)
            canvas.line(labelled, top, labelled, bottom)
            canvas.text(labelled, bottom + 18, Int(value).grouped, anchor: "middle")
        }
        canvas.text(24, (top + bottom) / 2, title, anchor: "middle", turned: true)
        for value in marked { canvas.text(x(value), top, "*", size: 16, anchor: "middle") }
        for gap in gaps { canvas.text(x(gap) + 4, bottom - 6, "saturated", color: "#444", turned: true) }
        for (number, line) in lines.enumerated() {
            let style = SeriesStyle.of(number)
            let band =
                line.points.map { place($0.x, $0.band.lowest) }
                + line.points.reversed().map { place($0.x, $0.band.highest) }
            canvas.add("<polygon points='\(band.joined())' fill='\(style.color)' opacity='.15'/>")
            canvas.add(
                "<polyline points='\(line.points.map { place($0.x, $0.y) }.joined())' fill='none' "
                    + "stroke='\(style.color)' stroke-width='2' stroke-dasharray='\(style.dashes)'/>")
            for point in line.points { canvas.add(style.marked(x(point.x), y(point.y))) }
            if let end = line.points.last {
                canvas.text(x(end.x) + 10, y(end.y) + 4, line.name, color: style.color)
            }
        }
    }
}
