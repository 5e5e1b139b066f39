import CAssets
import TerminalText

/// A drawing of a report as an SVG file that needs no page, script or other file. It has the page's light colours.
enum SVGFile {
    /// The height of the title and one line of subtitle, in pixels. The drawing begins below them.
    static let headHeight = 48.0
    /// From one line of ordinary text to the next, in pixels.
    static let lineHeight = 15.0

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

                .shade { fill: var(--moment); fill-opacity: .11; }
                svg text.title { fill: var(--ink); font-size: 14px; font-weight: bold; }
                """)

    /// - Parameter size: of the drawing, in pixels.
    static func text(title: String, subtitle: String, size: (width: Double, height: Double), _ drawing: HTML) -> String
    {
        let subtitles = lines(subtitle, room: size.width - 20).enumerated().map { line, text -> HTML in
            "<text x=\"10\" y=\"\(37 + Double(line) * lineHeight)\">\(text)</text>"
        }
        let head = headHeight + Double(subtitles.count - 1) * lineHeight
        let (width, height) = (size.width, size.height + head)
        let document: HTML = """
            <svg xmlns="http://www.w3.org/2000/svg" width="\(width)" height="\(height)" viewBox="0 0 \(width) \(height)" \
            font-family="Liberation Sans, Helvetica, Arial, sans-serif">
            <title>\(title)</title>
            <style>
            \(HTML(trusted: style))
            </style>
            <rect width="100%" height="100%" fill="#fff"/>
            <text class="title" x="10" y="20">\(fitted(title, to: (width - 20) * 11 / 15))</text>
            \(subtitles)
            <g transform="translate(0 \(head))">\(HTML(trusted: resolved(drawing.text)))</g>
            </svg>

            """
        // XML allows no other control characters, and a scenario's title may have them.
        return String(decoding: document.text.utf8.filter { $0 >= 0x20 || $0 == 0x0A }, as: UTF8.self)
    }

    /// The room that ordinary text needs, in pixels.
    static func width(of text: String) -> Double { Double(TextTable.columns(text)) * 6.1 }

    /// Shortens ordinary text that is wider than so many pixels.
    static func fitted(_ text: String, to room: Double) -> String {
        width(of: text) <= room ? text : "\(start(of: text[...], within: room - width(of: "x")))…"
    }

    /// Breaks ordinary text into lines of at most so many pixels, at blanks where it can. What exceeds `limit` lines is shortened.
    static func lines(_ text: String, room: Double, limit: Int = 4) -> [String] {
        var (lines, rest) = ([String](), text[...])
        while lines.count < limit - 1, width(of: String(rest)) > room {
            let most = start(of: rest, within: room)
            let end = most.lastIndex(of: " ") ?? most.endIndex
            lines.append(String(rest[..<end]))
            rest = rest[end...].drop { $0 == " " }
        }
        return lines + [fitted(String(rest), to: room)]
    }

    private static func start(of text: Substring, within room: Double) -> Substring {
        var left = room
        return text.prefix { letter in
            left -= width(of: String(letter))
            return left >= 0
        }
    }

    /// Converters such as rsvg-convert know no CSS variables.
    private static func resolved(_ text: String) -> String {
        guard text.utf8.contains(UInt8(ascii: "(")) else { return text }
        return colours.reduce(text) { $0.replacing($1.variable, with: $1.value) }
    }
}

extension HTML {
    /// A chart of a page, with a link to the same chart as a file.
    static func figure(_ chart: HTML, file: String) -> HTML {
        "<figure>\(chart)<figcaption class=\"note\"><a href=\"\(file)\">\(file)</a></figcaption></figure>"
    }

    /// The same for a page that has no directory of its own: the link contains the file.
    static func figure(_ chart: HTML, file: String, content: String) -> HTML {
        var address = Array("data:image/svg+xml,".utf8)
        let (digits, plain) = (Array("0123456789ABCDEF".utf8), Set("0123456789abcdefghijklmnopqrstuvwxyz.,-=".utf8))
        for byte in content.utf8 {
            address +=
                plain.contains(byte) ? [byte] : [UInt8(ascii: "%"), digits[Int(byte >> 4)], digits[Int(byte & 15)]]
        }
        return """
            <figure>\(chart)<figcaption class="note">\
            <a download="\(file)" href="\(String(decoding: address, as: UTF8.self))">\(file)</a></figcaption></figure>
            """
    }
}
