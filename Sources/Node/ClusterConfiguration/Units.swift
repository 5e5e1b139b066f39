// Durations and sizes as operators write them, in files and on the command line.

import Basics

extension Duration {
    private static let units: [(suffix: String, milliseconds: Int64)] = [
        ("ms", 1), ("s", 1000), ("m", 60_000), ("h", 3_600_000), ("d", 86_400_000),
    ]

    /// Reads `300ms`, `1.5s`, `2m`, `1m30s`, `1h`, `1d`, or a number of seconds; nil for anything else, and beyond 30 years.
    package init?(text: String) {
        var rest = text[...]
        var milliseconds = 0.0
        // Each unit is smaller than the one before it.
        var last = Int64.max
        repeat {
            guard let (number, suffix) = takeQuantity(from: &rest) else { return nil }
            let name = suffix.isEmpty && last == .max && rest.isEmpty ? "s" : suffix
            guard let unit = Duration.units.first(where: { $0.suffix == name }), unit.milliseconds < last else {
                return nil
            }
            milliseconds += number * Double(unit.milliseconds)
            last = unit.milliseconds
        } while !rest.isEmpty
        guard milliseconds <= 1e12 else { return nil }
        self = .microseconds(Int64((milliseconds * 1_000).rounded()))
    }

    /// A remark if the text is 1,000 or more without a unit. RocketMQ's own settings are in milliseconds.
    static func unitHint(for text: String) -> String? {
        guard !text.contains(where: \.isLetter), let duration = Duration(text: text), duration >= .seconds(1_000) else {
            return nil
        }
        return "a number without a unit means seconds, not milliseconds; did you mean \(duration.components.seconds)ms?"
    }

    /// In the largest unit that leaves a whole number: `2m`, `90s`.
    package var text: String {
        let unit = Duration.units.last { wholeMilliseconds % $0.milliseconds == 0 && wholeMilliseconds != 0 }
        return unit.map { "\(wholeMilliseconds / $0.milliseconds)\($0.suffix)" } ?? "\(wholeMilliseconds)ms"
    }
}

/// A number of bytes in a configuration file.
package enum ByteSize {
    private static let units: [(suffix: String, factor: Int64)] = [
        ("B", 1), ("KiB", 1 << 10), ("MiB", 1 << 20), ("GiB", 1 << 30),
    ]

    /// Reads `512B`, `64KiB`, `16Mi`, `1.5GiB`, or a number of bytes; nil for anything else, and beyond 63 bits.
    ///
    /// `16M` and `16MB` are refused, because Java and Kubernetes mean different sizes by them.
    package static func bytes(_ text: String) -> Int? {
        var rest = text[...]
        guard let (number, suffix) = takeQuantity(from: &rest), rest.isEmpty,
            let unit = units.first(where: { $0.suffix == suffix || $0.suffix == suffix + "B" })
        else { return nil }
        return Int(exactly: (number * Double(unit.factor)).rounded())
    }

    /// In the largest unit that leaves a whole number: `16MiB`.
    package static func text(_ bytes: Int) -> String {
        let unit = units.last { Int64(bytes) % $0.factor == 0 && bytes != 0 }
        return unit.map { "\(Int64(bytes) / $0.factor)\($0.suffix)" } ?? "\(bytes)B"
    }
}

/// Takes a number without a sign and the letters behind it, with the spaces after both.
private func takeQuantity(from text: inout Substring) -> (number: Double, suffix: String)? {
    let digits = text.prefix { $0.isASCII && ($0.isNumber || $0 == ".") }
    let rest = text.dropFirst(digits.count).drop { $0 == " " }
    let suffix = rest.prefix(while: \.isLetter)
    text = rest.dropFirst(suffix.count).drop { $0 == " " }
    return Double(digits).map { ($0, String(suffix)) }
}
