/// The file of `--checks`. Each line is `TOPIC` for a producer, or `TOPIC GROUP`. A comment begins with `#`.
package struct CheckList {
    package struct Fault: Error, CustomStringConvertible {
        package let description: String
    }

    /// Thousands of lines. It bounds the load of a run.
    package static let byteLimit = 65_536

    /// In the order of the file, without duplicates. Never empty.
    package private(set) var questions: [Question] = []

    package init(_ text: String) throws(Fault) {
        let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        var seen: Set<[String]> = []
        for (number, line) in zip(1..., lines) {
            let words = line.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace).map(String.init)
            // Clients accept the name "-", but here it is the mark of a list or a table.
            if let mark = words.first(where: { $0.allSatisfy("-|".contains) }) {
                throw Fault(description: "line \(number): write TOPIC, or TOPIC GROUP, without '\(mark)'")
            }
            guard words.count <= 2 else { throw Fault(description: "line \(number): write TOPIC, or TOPIC GROUP") }
            guard let topic = words.first, seen.insert(words).inserted else { continue }
            let question = Question(topics: [topic], group: words.dropFirst().first)
            if let fix = (Question.fault(ofTopic: topic) ?? question.faultOfGroup)?.fix {
                throw Fault(description: "line \(number): write TOPIC, or TOPIC GROUP; in a name, \(fix)")
            }
            questions.append(question)
        }
        if questions.isEmpty {
            throw Fault(description: "it names no topic; write TOPIC, or TOPIC GROUP, on each line")
        }
    }
}
