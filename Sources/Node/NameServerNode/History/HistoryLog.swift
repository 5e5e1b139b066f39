// What a node remembers of its past, as lines of text:
//
//     1766458364123 ⇥ connectionClosed ⇥ broker-a ⇥ 0 ⇥ broker-a:0 at 10.0.0.1:10911 removed: its connection closed
//     ⇥ address ⇥ 10.0.0.1:10911 ⇥ sentence ⇥ connectionClosed  the parameters of the event above
//     1766458390000 ⇥ traffic ⇥ 5120 ⇥ 48 ⇥ 30000              lookups and registrations within so many milliseconds
//
// `HistoryEntry.Topic.detail` describes the fourth column of an event. Parameters have their own line, because released
// versions skip a line without a time, but would drop an event with more columns.
// The time is in milliseconds since 1970. Memory holds what the file does, so nothing reads the file but the next start.

import Basics
import NodeReport
import ProblemCatalogue
import Remoting

/// The latest lines, within a fixed number of bytes.
struct HistoryLog {
    /// Bytes kept: some ten thousand events, or three weeks of nothing but traffic.
    static let byteLimit = 2 << 20
    /// The longest line: an event's longest text with its names.
    static let lineLimit = 8 << 10
    /// The kind of lines that tell traffic.
    static let traffic = "traffic"

    private struct Mark {
        var time: Int64
        var start: Int32
        var isTraffic: Bool
    }

    /// All lines, each with its line feed, the oldest first.
    private(set) var bytes: [UInt8] = []
    private var marks: [Mark] = []
    /// Lines that were forgotten: the first one kept has the next number.
    private var forgotten = 0

    /// What a file holds; lines that are none are left out.
    init(reading content: [UInt8] = []) {
        var rest = content[...]
        while !rest.isEmpty {
            let end = rest.firstIndex(of: UInt8(ascii: "\n")) ?? rest.endIndex
            var line = rest[..<end]
            rest = rest[min(end + 1, rest.endIndex)...]
            guard let (time, isTraffic) = Self.look(at: line) else { continue }
            if !isTraffic, let last = Self.endOfParameters(in: rest) {
                (line, rest) = (content[line.startIndex..<last], rest[(last + 1)...])
            }
            keep(line, time, isTraffic)
        }
    }

    /// Adds a line and gives it as it is to be written.
    @discardableResult
    mutating func add(
        _ kind: String, _ subject: String = "", _ detail: String = "", _ text: String,
        parameters: [String: String] = [:], at time: WallTime
    )
        -> ArraySlice<UInt8>
    {
        var line = Array("\(time.milliseconds)".utf8) + Self.encode([kind, subject, detail, text])
        guard line.count <= Self.lineLimit else { return [] }
        let second = Self.encode(parameters.sorted { $0.key < $1.key }.flatMap { [$0.key, $0.value] })
        if 1...Self.lineLimit ~= second.count { line += [UInt8(ascii: "\n")] + second }
        keep(line[...], time.milliseconds, kind == Self.traffic)
        return bytes.suffix(line.count + 1)
    }

    /// Each column after a tab. Names may contain anything, so control characters become spaces.
    private static func encode(_ columns: [String]) -> [UInt8] {
        var bytes: [UInt8] = []
        for column in columns {
            bytes.append(UInt8(ascii: "\t"))
            bytes += column.utf8.lazy.map { $0 < 0x20 || $0 == 0x7F ? UInt8(ascii: " ") : $0 }
        }
        return bytes
    }

    /// The index of the first line feed, if `rest` starts with a complete and undamaged line of parameters.
    private static func endOfParameters(in rest: ArraySlice<UInt8>) -> Int? {
        let tab = UInt8(ascii: "\t")
        guard rest.first == tab, let end = rest.prefix(lineLimit + 1).firstIndex(where: { $0 < 0x20 && $0 != tab }),
            rest[end] == UInt8(ascii: "\n"), rest[..<end].count(where: { $0 == tab }).isMultiple(of: 2)
        else { return nil }
        return end
    }

    private mutating func keep(_ line: ArraySlice<UInt8>, _ time: Int64, _ isTraffic: Bool) {
        if bytes.count + line.count + 1 > Self.byteLimit { forgetOldest() }
        marks.append(Mark(time: time, start: Int32(bytes.count), isTraffic: isTraffic))
        bytes += line
        bytes.append(UInt8(ascii: "\n"))
    }

    /// A quarter goes at a time, so that memory is seldom moved.
    private mutating func forgetOldest() {
        guard let first = marks.firstIndex(where: { $0.start >= Self.byteLimit / 4 }) else { return }
        let start = marks[first].start
        bytes.removeSubrange(..<Int(start))
        marks.removeSubrange(..<first)
        for index in marks.indices { marks[index].start -= start }
        forgotten += first
    }

    /// The time of a line and whether it tells traffic; nil when it is none that a node wrote. A file has a hundred thousand lines, and
    /// the node has not started before they are read.
    private static func look(at line: ArraySlice<UInt8>) -> (time: Int64, isTraffic: Bool)? {
        let tab = UInt8(ascii: "\t")
        guard line.count <= lineLimit, let end = line.firstIndex(of: tab), let time = number(line[..<end]), time > 0,
            let kindEnd = line[(end + 1)...].firstIndex(of: tab), kindEnd > end + 1
        else { return nil }
        let rest = line[(kindEnd + 1)...]
        if line[(end + 1)..<kindEnd].elementsEqual(traffic.utf8) {
            let columns = rest.split(separator: tab, maxSplits: 3, omittingEmptySubsequences: false)
            // With 12 digits, the sum of all lines fits.
            return columns.count == 3 && columns.allSatisfy { $0.count <= 12 && number($0) != nil } ? (time, true) : nil
        }
        var (tabs, isPlain) = (0, true)
        for byte in line {
            if byte == tab { tabs += 1 } else if byte < 0x20 || byte == 0x7F { return nil }
            if byte >= 0x80 { isPlain = false }
        }
        return tabs == 4 && (isPlain || String(validating: line, as: UTF8.self) != nil) ? (time, false) : nil
    }

    /// A whole number of at most 15 digits.
    private static func number(_ digits: ArraySlice<UInt8>) -> Int64? {
        guard 1...15 ~= digits.count else { return nil }
        var number: Int64 = 0
        for digit in digits {
            guard UInt8(ascii: "0")...UInt8(ascii: "9") ~= digit else { return nil }
            number = number * 10 + Int64(digit - UInt8(ascii: "0"))
        }
        return number
    }

    // MARK: Questions

    /// The time and kind of the last line; nil if there is none.
    var last: (time: WallTime, kind: String)? {
        marks.indices.last.map { (WallTime(milliseconds: marks[$0].time), columns(of: $0)[1]) }
    }

    /// The events whose kind starts with one of the prefixes, the oldest first. Only those are decoded.
    func entries(ofKindsStartingWith prefixes: [String]) -> [HistoryEntry] {
        marks.indices.compactMap { index in
            guard !marks[index].isTraffic,
                let tab = bytes[Int(marks[index].start)...].firstIndex(of: UInt8(ascii: "\t")),
                prefixes.contains(where: { bytes[(tab + 1)...].starts(with: $0.utf8) })
            else { return nil }
            return HistoryEntry(columns: columns(of: index))
        }
    }

    /// What is asked for.
    struct Question {
        /// Nothing older, in milliseconds since 1970.
        var since: Int64 = 0
        /// Nothing as young.
        var until = Int64.max
        /// Only lines with a larger number: `next` of the answer before.
        var after = 0
        /// Only so many of the latest events, when above 0.
        var latest = 0
        /// Traffic is added up to samples of so many milliseconds.
        var every: Int64 = 0

        /// Takes the members by name; what is missing or no number has the values above.
        init(_ number: (StaticString) -> Int64?) {
            since = number("since") ?? since
            until = number("until") ?? until
            after = Int(clamping: number("after") ?? 0)
            latest = Int(clamping: number("latest") ?? 0)
            every = number("every") ?? every
        }
    }

    /// Events of one answer; who wants more asks again.
    static let answerLimit = 1_000

    /// Adds the members `events`, `traffic` (time, lookups, registrations, milliseconds) and, if there are more, `next`.
    func encode(_ question: Question, to json: inout JSONWriter) {
        let asked = marks.indices.filter {
            forgotten + $0 >= question.after && question.since <= marks[$0].time && marks[$0].time < question.until
        }
        let events = asked.filter { !marks[$0].isTraffic }
        let told =
            question.latest > 0
            ? events.suffix(min(question.latest, Self.answerLimit)) : events.prefix(Self.answerLimit)
        json.member("events", told) { json, index in
            let entry = HistoryEntry(columns: columns(of: index))
            json.object { json in
                json.member("wallMillis", marks[index].time)
                json.member("kind", entry.kind.rawValue)
                json.member("broker", entry.topic.broker.isEmpty ? nil : entry.topic.broker)
                json.member("id", entry.topic.id)
                json.member("text", entry.kind == .diverged ? withoutQuotedValues(entry.text) : entry.text)
                json.member("cause", entry.topic.cause.isEmpty ? nil : entry.topic.cause)
                json.member("subject", entry.topic.subject.isEmpty ? nil : entry.topic.subject)
                if entry.parameters.isEmpty { return }
                json.member("parameters") { json in
                    for (name, value) in entry.parameters.sorted(by: { $0.key < $1.key }) {
                        json.key(name)
                        json.add(value)
                    }
                }
            }
        }
        let hasMore = question.latest == 0 && told.count < events.count
        let end = hasMore ? told.last ?? 0 : .max
        json.member("traffic", samples(asked.filter { marks[$0].isTraffic && $0 <= end }, every: question.every)) {
            json, sample in
            json.array { json in for number in sample { json.add(number) } }
        }
        if hasMore, let last = told.last { json.member("next", forgotten + last + 1) }
    }

    private func columns(of index: Int) -> [String] {
        let start = Int(marks[index].start)
        let end = index + 1 < marks.count ? Int(marks[index + 1].start) : bytes.count
        let joined = bytes[start..<end].filter { $0 != UInt8(ascii: "\n") }
        return joined.split(separator: UInt8(ascii: "\t"), omittingEmptySubsequences: false).map {
            String(decoding: $0, as: UTF8.self)
        }
    }

    private func samples(_ lines: [Int], every: Int64) -> [[Int64]] {
        var samples: [[Int64]] = []
        for index in lines {
            let numbers = [marks[index].time] + columns(of: index)[2...].compactMap { Int64($0) }
            if let last = samples.last, last[3] + numbers[3] <= every, numbers[0] - last[0] <= 2 * numbers[3] {
                samples[samples.count - 1] = [numbers[0]] + (1...3).map { last[$0] + numbers[$0] }
            } else {
                samples.append(numbers)
            }
        }
        return samples
    }
}
