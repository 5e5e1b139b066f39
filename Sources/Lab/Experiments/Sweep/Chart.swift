import Glibc

/// A line for each arm over two linear axes that begin at zero, as SVG.
struct Chart {
    struct Point {
        var x: Double
        var y: Double
        /// Where most runs lie.
        var band: ClosedRange<Double>
        /// What the pointer is told.
        var title: String
        /// Whether the true value is above `y`.
        var isLowerBound = false
    }

    var title: String
    /// What the horizontal axis is.
    var across: String
    /// Its marks; the last is its end.
    var marks: [(x: Double, text: String)]
    /// The highest value, of all charts that are to be compared.
    var top: Double
    var lines: [(arm: Arm, points: [Point])]
    /// False if the points are categories, between which no line means anything.
    var joinsPoints = true
    /// What the vertical axis is, unless the title says it.
    var up: String?

    private static let (width, plotHeight, left, right, below) = (400.0, 180.0, 58.0, 24.0, 42.0)
    /// In pixels. Points that are closer would hide each other.
    private static let nearness = 3.0

    private var titleLines: [String] { SVGFile.lines(title, room: Self.width - Self.left) }
    private var above: Double { 13 + Double(titleLines.count) * SVGFile.lineHeight }
    private var height: Double { above + Self.plotHeight + Self.below }

    /// Round numbers from zero to a value or just beyond it.
    static func scale(to top: Double) -> [Double] {
        guard top > 0 else { return [0, 1] }
        let decade = pow(10, log10(top / 5).rounded(.down))
        // Labels have two decimal places.
        let step = max(0.01, [1, 2, 5].map { $0 * decade }.first { $0 * 5 >= top } ?? 10 * decade)
        return (0...Int((top / step).rounded(.up))).map { Double($0) * step }
    }

    /// A number of a scale in at most five characters, such as `250k`.
    static func label(_ value: Double) -> String {
        let units: [(size: Double, suffix: String)] = [(1e9, "G"), (1e6, "M"), (1e3, "k")]
        guard value >= 10_000, let unit = units.first(where: { value >= $0.size }) else {
            return ReportText.number(value)
        }
        return ReportText.number(value / unit.size) + unit.suffix
    }

    var html: HTML {
        """
        <svg width="\(Self.width)" height="\(height)" viewBox="0 0 \(Self.width) \(height)" role="img" aria-label="\(title), by \(across)">\(drawing)</svg>
        """
    }

    /// The chart with its legend as an SVG file.
    func file(title: String, subtitle: String) -> String {
        var keys = lines.map { line -> (sample: HTML, text: String) in
            ("<g \(Self.look(line.arm))>\(Self.sample(isJoined: joinsPoints))</g>", line.arm.rawValue)
        }
        if hasLowerBounds { keys.append((Self.lowerBoundSample, Self.lowerBoundText)) }
        let legend = keys.enumerated().map { index, key -> HTML in
            """
            <g transform="translate(\(Self.width) \(above + Double(index) * 18))">\(key.sample)<text class="ink" x="44" y="8">\(key.text)</text></g>
            """
        }
        return SVGFile.text(
            title: title, subtitle: subtitle, size: (Self.width + 220, height), "\(drawing)\(legend)")
    }

    var hasLowerBounds: Bool { lines.contains { $0.points.contains(where: \.isLowerBound) } }

    /// Whether it would show nothing but zeros.
    var isFlat: Bool { lines.allSatisfy { $0.points.allSatisfy { $0.band.upperBound == 0 } } }

    private var drawing: HTML {
        let (levels, above) = (Self.scale(to: top), above)
        let (end, ceiling) = (max(marks.last?.x ?? 1, 1e-9), levels.last ?? 1)
        func x(_ value: Double) -> Double { Self.left + value / end * (Self.width - Self.left - Self.right) }
        func y(_ value: Double) -> Double { above + (1 - min(1, value / ceiling)) * Self.plotHeight }
        let titles = titleLines.enumerated().map { line, text -> HTML in
            "<text x=\"\(Self.left)\" y=\"\(14 + Double(line) * SVGFile.lineHeight)\">\(text)</text>"
        }
        var html: HTML = """
            \(titles)<text x="\(x(end / 2))" y="\(height - 6)" text-anchor="middle">\(SVGFile.fitted(across, to: Self.width - Self.left))</text>
            """
        if let up {
            html += """
                <text transform="translate(13 \(height / 2)) rotate(-90)" text-anchor="middle">\(SVGFile.fitted(up, to: height))</text>
                """
        }
        for level in levels {
            html += """
                <line class="grid" x1="\(x(0))" x2="\(x(end))" y1="\(y(level))" y2="\(y(level))"/>\
                <text x="\(Self.left - 8)" y="\(y(level) + 4)" text-anchor="end">\(Self.label(level))</text>
                """
        }
        // Every mark has a tick, and a label if there is room after the previous one.
        var free = 0.0
        for mark in marks {
            html += "<line class=\"tick\" x1=\"\(x(mark.x))\" x2=\"\(x(mark.x))\" y1=\"\(y(0))\" y2=\"\(y(0) + 5)\"/>"
            let half = SVGFile.width(of: mark.text) / 2 + 4
            let middle = min(max(x(mark.x), half), Self.width - half)
            guard middle - half >= free else { continue }
            free = middle + half
            html += "<text x=\"\(middle)\" y=\"\(y(0) + 18)\" text-anchor=\"middle\">\(mark.text)</text>"
        }
        for (index, line) in lines.enumerated() {
            html += series(line.arm, line.points, below: lines[(index + 1)...].map(\.points), x: x, y: y)
        }
        return html
    }

    /// A point or a line is wider for each later one that lies on it, so that it shows around them.
    private func series(
        _ arm: Arm, _ points: [Point], below later: [[Point]], x: (Double) -> Double, y: (Double) -> Double
    ) -> HTML {
        func place(_ across: Double, _ up: Double) -> HTML { "\(x(across)),\(y(up)) " }
        func covers(_ line: [Point], _ point: Point) -> Bool {
            line.contains { max(abs(x($0.x) - x(point.x)), abs(y($0.y) - y(point.y))) < Self.nearness }
        }
        let covering = later.count { line in
            zip(points, points.dropFirst()).contains { covers(line, $0) && covers(line, $1) }
        }
        let dots = points.map { point -> HTML in
            let title: HTML = "<title>\(arm.rawValue), \(point.title)</title>"
            let count = later.count { covers($0, point) }
            if point.isLowerBound {
                return "<path d=\"M\(place(point.x, point.y))\(Self.triangle(1 + Double(count) * 0.6))>\(title)</path>"
            }
            return
                "<circle cx=\"\(x(point.x))\" cy=\"\(y(point.y))\" r=\"\(3 + 2 * count)\" stroke=\"none\">\(title)</circle>"
        }
        guard joinsPoints else {
            let bars = points.map { point -> HTML in
                "<path d=\"M\(place(point.x, point.band.lowerBound))L\(place(point.x, point.band.upperBound))\" stroke-dasharray=\"none\" opacity=\".4\"/>"
            }
            return "<g data-arm=\"\(arm.rawValue)\" \(Self.look(arm))>\(bars)\(dots)</g>"
        }
        let band =
            points.map { place($0.x, $0.band.lowerBound) } + points.reversed().map { place($0.x, $0.band.upperBound) }
        return """
            <g data-arm="\(arm.rawValue)" \(Self.look(arm))><polygon points="\(band)" stroke="none" opacity=".15"/>\
            <polyline points="\(points.filter { !$0.isLowerBound }.map { place($0.x, $0.y) })" fill="none" stroke-width="\(2 + 3 * covering)"/>\(dots)</g>
            """
    }

    /// The rest of a path that has moved to a lower bound.
    private static func triangle(_ scale: Double) -> HTML {
        "m0,\(-5 * scale) l\(5 * scale),\(8 * scale) h\(-10 * scale)z\" fill=\"var(--paper)\" stroke-width=\"1.5\" stroke-dasharray=\"none\""
    }
    private static var lowerBoundSample: HTML { "<path stroke=\"var(--ink)\" d=\"M18,5 \(triangle(1))/>" }
    private static let lowerBoundText = "higher: the run ended first"

    private static func sample(isJoined: Bool) -> HTML {
        if isJoined { return "<path d=\"M0,4h36\"/>" }
        return "<circle cx=\"18\" cy=\"4\" r=\"3\" stroke=\"none\"/>"
    }

    static func legend(_ arms: [Arm], isJoined: Bool = true, hasLowerBounds: Bool = false) -> HTML {
        let items = arms.map { arm -> HTML in
            "<li><svg width=\"36\" height=\"8\" aria-hidden=\"true\" \(look(arm))>\(sample(isJoined: isJoined))</svg><b>\(arm.rawValue)</b></li>"
        }
        let bound: HTML =
            "<li><svg width=\"36\" height=\"9\" aria-hidden=\"true\">\(lowerBoundSample)</svg>\(lowerBoundText)</li>"
        return "<ul class=\"legend\">\(items)\(HTML.when(hasLowerBounds, bound))</ul>"
    }

    /// A variable of report.css, without its dashes.
    static func colour(of arm: Arm) -> String { style(of: arm).colour }

    /// Colour and dashes both tell arms apart.
    private static func style(of arm: Arm) -> (colour: String, dashes: String) {
        switch arm {
        case .stock: ("bad", "8 4")
        case .off: ("soft", "6 2 2 2")
        case .observe: ("odd", "2 3")
        case .protect: ("accent", "none")
        case .replicate: ("held", "10 3 2 3")
        case .apache: ("ink", "4 2")
        }
    }

    private static func look(_ arm: Arm) -> HTML {
        let (color, dashes) = style(of: arm)
        return "stroke=\"var(--\(color))\" fill=\"var(--\(color))\" stroke-width=\"2\" stroke-dasharray=\"\(dashes)\""
    }
}
