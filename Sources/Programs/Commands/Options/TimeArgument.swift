import Arguments
import Basics

/// A time on the command line: `500ms`, `5s`, `2m`, `1.5h`, or a number of seconds.
package struct TimeArgument: ExpressibleByArgument {
    package var duration: Duration

    package init(_ duration: Duration) { self.duration = duration }

    package var defaultValueDescription: String {
        let milliseconds = duration.wholeMilliseconds
        return milliseconds.isMultiple(of: 1_000) ? "\(milliseconds / 1_000)s" : "\(milliseconds)ms"
    }

    package static var expectation: String { "write a number and ms, s, m, h or d, as in 500ms or 2m" }

    package init?(argument: String) {
        let units: [(suffix: String, seconds: Double)] = [
            ("ms", 0.001), ("s", 1), ("m", 60), ("h", 3_600), ("d", 86_400), ("", 1),
        ]
        for (suffix, seconds) in units where argument.hasSuffix(suffix) {
            guard let number = Double(argument.dropLast(suffix.count)) else { continue }
            guard number >= 0, number * seconds <= 1e9 else { return nil }
            duration = .seconds(number * seconds)
            return
        }
        return nil
    }
}
