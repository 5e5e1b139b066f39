/// What a measurement found: a table for people, and the same for programs.
package struct BenchSection: Sendable {
    /// One value of a row.
    package enum Cell: Sendable {
        /// Words.
        case text(String)
        /// A number with so many decimals.
        case number(Double, decimals: Int)
    }

    /// One goal, and what was measured against it.
    package struct Goal: Sendable {
        /// What the goal is, in words.
        package var text: String
        /// Measured.
        package var value: Double
        /// The highest value that reaches it.
        package var limit: Double
        /// Whether it is reached.
        package var isReached: Bool { value <= limit }
    }

    /// A short name, for programs.
    package var name: String
    /// One line above the table.
    package var title: String
    /// Titles of the columns; the first is words, the others are numbers.
    package var columns: [String]
    /// The columns that only the JSON output has.
    package var hiddenColumns: Set<String> = []
    /// The rows.
    package var rows: [[Cell]] = []
    /// What was left out, which models were used.
    package var notes: [String] = []
    /// The goals that this measurement is about.
    package var goals: [Goal] = []

    /// An empty section.
    package init(_ name: String, _ title: String, columns: [String]) {
        self.name = name
        self.title = title
        self.columns = columns
    }

    /// Adds a row.
    package mutating func add(_ cells: Cell...) { rows.append(cells) }

    /// Adds a goal.
    package mutating func goal(_ text: String, _ value: Double, atMost limit: Double) {
        goals.append(Goal(text: text, value: value, limit: limit))
    }
}

extension BenchSection.Cell: ExpressibleByStringLiteral, ExpressibleByStringInterpolation {
    /// Words.
    package init(stringLiteral value: String) { self = .text(value) }

    /// A whole number.
    package static func count(_ value: Int) -> Self { .number(Double(value), decimals: 0) }
    /// One decimal.
    package static func tenths(_ value: Double) -> Self { .number(value, decimals: 1) }
    /// Two decimals.
    package static func hundredths(_ value: Double) -> Self { .number(value, decimals: 2) }

    /// For a table.
    package var text: String {
        switch self {
        case .text(let text): return text
        case .number(let value, let decimals):
            let scale = decimals == 0 ? 1.0 : decimals == 1 ? 10 : 100
            let scaled = Int((value * scale).rounded())
            let whole = Self.grouped(abs(scaled) / Int(scale))
            let sign = scaled < 0 ? "-" : ""
            guard decimals > 0 else { return sign + whole }
            let rest = String(abs(scaled) % Int(scale))
            return sign + whole + "." + String(repeating: "0", count: decimals - rest.count) + rest
        }
    }

    private static func grouped(_ value: Int) -> String {
        var (digits, output) = (Array(String(value)), "")
        while digits.count > 3 {
            output = "," + String(digits.suffix(3)) + output
            digits.removeLast(3)
        }
        return String(digits) + output
    }
}

/// The values of many trials.
package struct Sample {
    package private(set) var values: [Double]

    package init(_ values: [Double] = []) { self.values = values }

    mutating func add(_ value: Double) { values.append(value) }
    var mean: Double { values.reduce(0, +) / Double(Swift.max(1, values.count)) }
    var max: Double { values.max() ?? 0 }

    /// The value that a share of `quantile` does not exceed.
    package func quantile(_ quantile: Double) -> Double {
        guard !values.isEmpty else { return 0 }
        let sorted = values.sorted()
        return sorted[Swift.min(sorted.count - 1, Int((quantile * Double(sorted.count)).rounded(.up)) - 1)]
    }
}
