import Arguments
import Basics
import Glibc

/// A point in time on the command line: an age (`8h`), a time of day (`03:12`), or a date with an optional time.
enum MomentArgument: ExpressibleByArgument {
    case age(Duration)
    /// Hour, minute and second in the local time zone.
    case timeOfDay([Int32])
    /// Milliseconds since 1970.
    case date(Int64)

    static var expectation: String {
        "write an age (90m, 8h), a time of day (03:12) or a date (2026-12-23, '2026-12-23 03:12')"
    }

    init?(argument: String) {
        let parts = argument.split(omittingEmptySubsequences: false) { $0 == " " || $0 == "T" }
        if let age = TimeArgument(argument: argument) {
            self = .age(age.duration)
        } else if let time = Self.time(argument[...]) {
            self = .timeOfDay(time)
        } else {
            guard parts.count <= 2, let day = Self.numbers(parts[0], separator: "-"), day.count == 3, day[0] >= 1_970,
                let time = parts.count == 2 ? Self.time(parts[1]) : [0, 0, 0]
            else { return nil }
            var fields = tm()
            (fields.tm_year, fields.tm_mon, fields.tm_mday) = (day[0] - 1_900, day[1] - 1, day[2])
            let milliseconds = Self.milliseconds(&fields, at: time)
            // `mktime` turns 30 February into a day of March.
            guard fields.tm_mon == day[1] - 1, fields.tm_mday == day[2] else { return nil }
            self = .date(milliseconds)
        }
    }

    var isAge: Bool { if case .age = self { true } else { false } }

    /// The moment in milliseconds since 1970. A time of day is its first occurrence after `start`, or else its latest up to now.
    func milliseconds(now: Int64, after start: Int64? = nil) -> Int64 {
        switch self {
        case .age(let age): return now - age.wholeMilliseconds
        case .date(let milliseconds): return milliseconds
        case .timeOfDay(let time):
            func occurrence(daysLater days: Int32) -> Int64 {
                var (seconds, fields) = (time_t((start ?? now) / 1_000), tm())
                localtime_r(&seconds, &fields)
                fields.tm_mday += days
                return Self.milliseconds(&fields, at: time)
            }
            let sameDay = occurrence(daysLater: 0)
            if let start { return sameDay > start ? sameDay : occurrence(daysLater: 1) }
            return sameDay <= now ? sameDay : occurrence(daysLater: -1)
        }
    }

    private static func milliseconds(_ day: inout tm, at time: [Int32]) -> Int64 {
        (day.tm_hour, day.tm_min, day.tm_sec, day.tm_isdst) = (time[0], time[1], time[2], -1)
        return Int64(mktime(&day)) * 1_000
    }

    /// Reads `03:12` or `03:12:44`.
    private static func time(_ text: Substring) -> [Int32]? {
        guard let time = numbers(text, separator: ":"), 2...3 ~= time.count, time[0] < 24, time.allSatisfy({ $0 < 60 })
        else { return nil }
        return time.count == 2 ? time + [0] : time
    }

    private static func numbers(_ text: Substring, separator: Character) -> [Int32]? {
        let parts = text.split(separator: separator, omittingEmptySubsequences: false)
        let numbers = parts.compactMap { $0.count <= 4 && $0.allSatisfy(\.isNumber) ? Int32($0) : nil }
        return numbers.count == parts.count ? numbers : nil
    }
}
