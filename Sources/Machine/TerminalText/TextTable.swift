/// Rows of cells with aligned columns, for terminals.
package struct TextTable: Sendable {
    /// A column's title and alignment.
    package enum Column: Sendable {
        /// Flush left.
        case left(String)
        /// Flush right, for numbers.
        case right(String)

        var title: String {
            switch self {
            case .left(let title), .right(let title): title
            }
        }
    }

    private var columns: [Column]
    private var rows: [[String]] = []

    /// Rows added so far.
    package var count: Int { rows.count }

    /// An empty table.
    package init(_ columns: [Column]) { self.columns = columns }

    /// Adds a row; missing cells are empty, and the last given cell of a short row may run over them.
    package mutating func add(_ cells: [String]) { rows.append(cells.map(printable)) }

    /// The table without as many of the named columns, in this order, as it takes to be no wider than `width`.
    package func fitted(to width: Int, dropping titles: [String]) -> TextTable {
        var table = self
        for title in titles where (table.lines.map(Self.columns).max() ?? 0) > width {
            guard let index = table.columns.firstIndex(where: { $0.title == title }) else { continue }
            // The last cell of a short row belongs to no column.
            for row in table.rows.indices
            where index + 1 < table.rows[row].count || table.rows[row].count == table.columns.count {
                table.rows[row].remove(at: index)
            }
            table.columns.remove(at: index)
        }
        return table
    }

    /// The lines of the table. If it is wider than `width`, the further columns continue in blocks below, each with the first
    /// `repeating` columns again.
    package func blocks(width: Int, repeating: Int) -> [String] {
        func part(_ range: Range<Int>) -> [String] {
            let indices = Array(0..<repeating) + range
            var table = TextTable(indices.map { columns[$0] })
            table.rows = rows.map { row in indices.filter { $0 < row.count }.map { row[$0] } }
            return table.lines
        }
        func fits(_ lines: [String]) -> Bool { lines.allSatisfy { Self.columns($0) <= width } }
        let whole = lines
        guard !fits(whole), repeating < columns.count else { return whole }
        var blocks: [[String]] = []
        var start = repeating
        while start < columns.count {
            var end = start + 1
            while end < columns.count, fits(part(start..<end + 1)) { end += 1 }
            blocks.append(part(start..<end))
            start = end
        }
        return Array(blocks.joined(separator: [""]))
    }

    /// The title line and the rows, each without blanks at its end.
    package var lines: [String] {
        var widths = columns.map { Self.columns($0.title) }
        for row in rows {
            for (index, cell) in row.enumerated() where index + 1 < row.count || row.count == columns.count {
                widths[index] = max(widths[index], Self.columns(cell))
            }
        }
        return ([columns.map(\.title)] + rows).map { row in
            var line = ""
            for (index, cell) in row.enumerated() {
                let padding = String(repeating: " ", count: max(0, widths[index] - Self.columns(cell)))
                if index > 0 { line += "  " }
                if case .right = columns[index] { line += padding + cell } else { line += cell + padding }
            }
            while line.last == " " { line.removeLast() }
            return line
        }
    }

    /// How many columns a text takes on a terminal, colour sequences not counted.
    package static func columns(_ text: String) -> Int {
        var count = 0
        var inSequence = false
        for character in printable(text) {
            if character == "\u{1B}" {
                inSequence = true
            } else if inSequence {
                if character.unicodeScalars.first == "m" { inSequence = false }
            } else {
                count += 1
            }
        }
        return count
    }
}
