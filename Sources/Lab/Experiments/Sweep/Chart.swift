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
    /// Where the horizontal axis ends, if not at the last mark.
    var axisEnd: Double?

    private static let (width, height, left, right, above, below) = (400.0, 250.0, 58.0, 24.0, 28.0, 42.0)
    /// So many labels fit below it.
    private static let labelLimit = 8

    /// Round numbers from zero to a value or just beyond it.
    static func scale(to top: Double) -> [Double] {
        guard top > 0 else { return [0, 1] }
        let decade = pow(10, log10(top / 5).rounded(.down))
        let step = [1, 2, 5].map { $0 * decade }.first { $0 * 5 >= top } ?? 10 * decade
        return (0...Int((top / step).rounded(.up))).map { Double($0) * step }
    }

    var html: HTML {
        """
        <svg width="\(Self.width)" height="\(Self.height)" viewBox="0 0 \(Self.width) \(Self.height)" role="img" aria-label="\(title), by \(across)">\(drawing)</svg>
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
            <g transform="translate(\(Self.width) \(Self.above + Double(index) * 18))">\(key.sample)<text class="ink" x="44" y="8">\(key.text)</text></g>
            """
        }
        return SVGFile.text(
            title: title, subtitle: subtitle, size: (Self.width + 220, Self.height), "\(drawing)\(legend)")
    }

    var hasLowerBounds: Bool { lines.contains { $0.points.contains(where: \.isLowerBound) } }

    /// Whether it would show nothing but zeros.
    var isFlat: Bool { lines.allSatisfy { $0.points.allSatisfy { $0.band.upperBound == 0 } } }

    private var drawing: HTML {
        let levels = Self.scale(to: top)
        let (end, ceiling) = (max(axisEnd ?? marks.last?.x ?? 1, 1e-9), levels.last ?? 1)
        func x(_ value: Double) -> Double { Self.left + value / end * (Self.width - Self.left - Self.right) }
        func y(_ value: Double) -> Double {
            Self.above + (1 - min(1, value / ceiling)) * (Self.height - Self.above - Self.below)
        }
        var html: HTML = """
            <text x="\(Self.left)" y="14">\(title)</text>\
            <text x="\(x(end / 2))" y="\(Self.height - 6)" text-anchor="middle">\(across)</text>
            """
        for level in levels {
            html += """
                <line class="grid" x1="\(x(0))" x2="\(x(end))" y1="\(y(level))" y2="\(y(level))"/>\
                <text x="\(Self.left - 8)" y="\(y(level) + 4)" text-anchor="end">\(ReportText.number(level))</text>
                """
        }
        var labelled = -Double.infinity
        for mark in marks where mark.x - labelled >= end / Double(Self.labelLimit + 1) {
            labelled = mark.x
            html += "<text x=\"\(x(mark.x))\" y=\"\(y(0) + 17)\" text-anchor=\"middle\">\(mark.text)</text>"
        }
        for (index, line) in lines.enumerated() {
            // The arms of one category stand side by side, so that none hides another.
            let shift = axisEnd == nil ? 0 : (Double(index) - Double(lines.count - 1) / 2) * 9
            html += series(line.arm, line.points, x: { x($0) + shift }, y: y)
        }
        return html
    }

    private func series(_ arm: Arm, _ points: [Point], x: (Double) -> Double, y: (Double) -> Double) -> HTML {
        func place(_ across: Double, _ up: Double) -> HTML { "\(x(across)),\(y(up)) " }
        let dots = points.map { point -> HTML in
            let title: HTML = "<title>\(arm.rawValue), \(point.title)</title>"
            if point.isLowerBound { return "<path d=\"M\(place(point.x, point.y))\(Self.triangle)>\(title)</path>" }
            return "<circle cx=\"\(x(point.x))\" cy=\"\(y(point.y))\" r=\"3\" stroke=\"none\">\(title)</circle>"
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
            <polyline points="\(points.filter { !$0.isLowerBound }.map { place($0.x, $0.y) })" fill="none"/>\(dots)</g>
            """
    }

    /// The rest of a path that has moved to a lower bound.
    private static var triangle: HTML {
        "m0,-5 l5,8 h-10z\" fill=\"var(--paper)\" stroke-width=\"1.5\" stroke-dasharray=\"none\""
    }
    private static var lowerBoundSample: HTML { "<path stroke=\"var(--ink)\" d=\"M18,5 \(triangle)/>" }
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

    /// Colour and dashes both tell arms apart.
    private static func look(_ arm: Arm) -> HTML {
        let (color, dashes) =
            switch arm {
            case .stock: ("bad", "8 4")
            case .off: ("soft", "6 2 2 2")
            case .observe: ("odd", "2 3")
            case .protect: ("accent", "none")
            case .replicate: ("held", "10 3 2 3")
            case .apache: ("ink", "4 2")
            }
        return "stroke=\"var(--\(color))\" fill=\"var(--\(color))\" stroke-width=\"2\" stroke-dasharray=\"\(dashes)\""
    }
}
