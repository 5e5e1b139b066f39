/// The file of `--checks`. Each line is `TOPIC` for a producer, or `TOPIC GROUP`. A comment begins with `#`.
package struct CheckList {
    package struct Fault: Error, CustomStringConvertible {
        package let description: String
    }

    /// More lines than a run can check in turn within minutes.
    package static let byteLimit = 65_536

    /// In the order of the file, without duplicates. Never empty.
    package private(set) var questions: [Question] = []

    package init(_ bytes: [UInt8]) throws(Fault) {
        guard let text = String(validating: bytes, as: UTF8.self) else { throw Fault(description: "it is not UTF-8") }
        let lines = text.trimmingPrefix("\u{FEFF}").split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        var seen: Set<[String]> = []
        for (number, line) in zip(1..., lines) {
            let words = line.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace).map(String.init)
            guard words.count <= 2 else { throw Fault(description: "line \(number): write TOPIC, or TOPIC GROUP") }
            guard let topic = words.first, seen.insert(words).inserted else { continue }
            questions.append(Question(topics: [topic], group: words.dropFirst().first))
        }
        if questions.isEmpty {
            throw Fault(description: "it names no topic; write TOPIC, or TOPIC GROUP, on each line")
        }
    }
}
