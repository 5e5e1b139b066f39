import CAssets

/// A drawing of a report as an SVG file that needs no page, script or other file. It has the page's light colours.
enum SVGFile {
    /// The height of the title and the subtitle, in pixels. The drawing begins below them.
    static let headHeight = 48.0

    private static let sheet = String(cString: hearsay_report_style())

    /// The first definition of each variable in report.css, which is that of the light scheme.
    private static let colours: [(variable: String, value: String)] =
        sheet.prefix { $0 != "}" }.split { $0 == ";" || $0.isNewline }.compactMap { declaration in
            let words = declaration.split { $0 == ":" || $0 == " " }
            return words.count == 2 && words[0].hasPrefix("--") ? ("var(\(words[0]))", String(words[1])) : nil
        }

    /// The rules of report.css for drawings. Not every converter reads a colour with an alpha channel.
    private static let style = resolved(
        sheet.split(separator: "\n").drop { !$0.hasPrefix("svg text") }.prefix { !$0.hasPrefix("@media") }
            .joined(separator: "\n") + """

                .shade { fill: var(--moment); fill-opacity: .11; } svg text.ink { fill: var(--ink); }
                svg text.title { fill: var(--ink); font-size: 14px; font-weight: bold; }
                """)

    /// - Parameter size: of the drawing, in pixels.
    static func text(title: String, subtitle: String, size: (width: Double, height: Double), _ drawing: HTML) -> String
    {
        let (width, height) = (size.width, size.height + headHeight)
        let document: HTML = """
            <svg xmlns="http://www.w3.org/2000/svg" width="\(width)" height="\(height)" viewBox="0 0 \(width) \(height)" \
            font-family="Liberation Sans, Helvetica, Arial, sans-serif">
            <title>\(title)</title>
            <style>
            \(HTML(trusted: style))
            </style>
            <rect width="100%" height="100%" fill="#fff"/>
            <text class="title" x="10" y="20">\(fitted(title, to: (width - 20) * 11 / 15))</text>
            <text x="10" y="37">\(fitted(subtitle, to: width - 20))</text>
            <g transform="translate(0 \(headHeight))">\(HTML(trusted: resolved(drawing.text)))</g>
            </svg>

            """
        // XML allows no other control characters, and a scenario's title may have them.
        return String(decoding: document.text.utf8.filter { $0 >= 0x20 || $0 == 0x0A }, as: UTF8.self)
    }

    /// The room that ordinary text needs, in pixels.
    static func width(of text: String) -> Double { Double(text.count) * 6.1 }

    /// Shortens ordinary text that is wider than so many pixels.
    static func fitted(_ text: String, to room: Double) -> String {
        width(of: text) <= room ? text : text.prefix(Int(room / width(of: "x")) - 1) + "…"
    }

    /// Converters such as rsvg-convert know no CSS variables.
    private static func resolved(_ text: String) -> String {
        guard text.utf8.contains(UInt8(ascii: "(")) else { return text }
        return colours.reduce(text) { $0.replacing($1.variable, with: $1.value) }
    }
}
