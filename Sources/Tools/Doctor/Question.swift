/// The client that is examined: a producer, or a consumer group.
package struct Question {
    /// Without topics, all brokers are checked.
    let topics: [String]
    /// Nil for a producer. A group has exactly one topic.
    let group: String?

    package static func producer(of topics: [String]) -> Question { Question(topics: topics, group: nil) }
    package static func group(_ name: String, reading topic: String) -> Question {
        Question(topics: [topic], group: name)
    }

    /// As in the file of `--checks`.
    var line: String { (topics + [group].compactMap { $0 }).joined(separator: " ") }
    /// Nil stands for a topic that all brokers have.
    var topicsOrAll: [String?] { topics.isEmpty ? [nil] : topics }
    var legalTopics: [String] { topics.filter { Self.fault(ofTopic: $0) == nil } }
    var faultOfGroup: Verdict? { group.flatMap { Self.fault(ofName: $0, limit: 255) } }

    static func fault(ofTopic name: String) -> Verdict? { fault(ofName: name, limit: 127) }

    /// Why clients refuse a name; nil if they accept it.
    private static func fault(ofName name: String, limit: Int) -> Verdict? {
        let fix = "use 1 to \(limit) of the characters a-z, A-Z, 0-9, %, |, - and _"
        if name.contains(where: { !$0.isASCII || !($0.isLetter || $0.isNumber || "%|_-".contains($0)) }) {
            return .failed("its name contains illegal characters", fix: fix)
        }
        return (1...limit).contains(name.count) ? nil : .failed("its name has an illegal length", fix: fix)
    }
}
