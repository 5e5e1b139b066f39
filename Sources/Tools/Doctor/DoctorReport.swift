import Basics
import TerminalText

/// The steps of a client's path, and what the client would get. It is a pure function of what `Examination` has found.
package struct DoctorReport: Encodable {
    struct Producer: Encodable {
        /// Nil stands for a topic that all brokers have.
        var topic: String?
        var sends: SendForecast
    }

    private enum CodingKeys: CodingKey { case steps, producers, queues, isOK, isComplete, clientFails }

    let question: Question
    let path: PathFacts
    private let list: ClientList
    private(set) var steps: [Step]
    /// Empty for a consumer group.
    private(set) var producers: [Producer] = []
    /// Nil for a producer.
    private(set) var group: GroupCheck?

    /// Whether no step has failed.
    package var isOK: Bool { steps.allSatisfy { $0.result != .failed } }
    /// Whether the routes and a group's offsets could be read. Other gaps, such as a disk report, do not count.
    package var isComplete: Bool { unread == nil }
    /// What could not be read, if the check means nothing without it.
    var unread: String? {
        let refused = question.topics.filter { topic in path.servers.contains { $0.missingRight(on: topic) != nil } }
        if !refused.isEmpty { return "the route of \(listed(refused))" }
        if question.topics.isEmpty, path.servers.contains(where: { $0.state == .answers && $0.groups == nil }) {
            return "the list of brokers"
        }
        guard let group, case let brokers = group.unreadOffsets, !brokers.isEmpty else { return nil }
        return "the offsets of \(group.target.name) on \(listed(brokers))"
    }
    /// Whether the producer fails to send, or the group fails to consume. Otherwise failed steps are only warnings.
    package var clientFails: Bool { verdicts.contains(where: \.fails) }
    /// See `ClientVerdict.unreadyRuns`.
    var unreadyRuns: Int? { verdicts.compactMap(\.unreadyRuns).max() }
    /// Whether a message has shown anything about a master.
    var hasSent: Bool { path.sends.values.contains(where: \.isDecisive) }
    private var verdicts: [ClientVerdict] {
        byTopic.map { ClientVerdict(list: list, question: $0.question, path: $0.path, group: group) }
    }
    var queues: [QueueRow]? { group?.rows }

    /// - Parameter step: the one about the list.
    init(_ list: ClientList, step: Step, _ question: Question, _ path: PathFacts) {
        (self.list, self.question, self.path) = (list, question, path)
        let isForReading = question.group != nil
        steps = [step]
        steps += path.servers.map {
            Step(
                .nameServer, "\($0.address)",
                ServerCheck.verdict(on: $0, in: path, coversAllGroups: question.topics.isEmpty))
        }
        steps += question.topics.flatMap {
            RouteCheck(topic: $0, path: path, isForReading: isForReading).steps
        }
        steps += path.used.keys.sorted().map {
            BrokerCheck(broker: $0, path: path, topics: question.topics, isForReading: isForReading).step
        }
        if path.isSending, !isForReading, path.sends.isEmpty, isOK {
            steps.append(Step(.broker, "for --send", .unanswered("no NameServer has named a master to send to")))
        }
    }

    /// The steps of each topic, as if only that one had been named.
    var byTopic: [DoctorReport] {
        guard question.topics.count > 1 else { return [self] }
        return question.topics.map { Question.producer(of: [$0]) }.map {
            DoctorReport(list, step: steps[0], $0, path.part(for: $0))
        }
    }

    /// Adds what a producer would get. No request proves an account's right to send, so at best that is unknown if it `isSigned`.
    mutating func forecast(isSigned: Bool) {
        producers = byTopic.map { part in
            let (topic, path) = (part.question.topics.first, part.path)
            let entries = list.forJava.map { address in
                path.servers.first { $0.address == address }.map { SendForecast(topic, at: $0, path) } ?? .allFail
            }
            let sends = topic.flatMap(Question.fault) == nil ? SendForecast(entries: entries) : .allFail
            return Producer(topic: topic, sends: isSigned ? max(sends, .unknown) : sends)
        }
    }

    mutating func add(_ group: GroupCheck) {
        steps += group.steps
        self.group = group
    }

    package func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: CodingKeys.self)
        try fields.encode(steps, forKey: .steps)
        try fields.encode(producers, forKey: .producers)
        try fields.encodeIfPresent(queues, forKey: .queues)
        try fields.encode(isOK, forKey: .isOK)
        try fields.encode(isComplete, forKey: .isComplete)
        try fields.encode(clientFails, forKey: .clientFails)
    }

    // MARK: Text

    package func lines(colour: Bool) -> [String] {
        let palette = Palette(isOn: colour)
        return steps.flatMap { $0.lines(palette) } + queueTable + [""] + closingLines.map(plain)
    }

    /// It begins with an empty line.
    var queueTable: [String] {
        guard let queues, !queues.isEmpty else { return [] }
        var table = TextTable([.left("BROKER"), .right("QUEUE"), .right("END OFFSET"), .right("LAG"), .left("OWNER")])
        for row in queues {
            let owners = row.owners.map { $0.isEmpty ? "none" : listed($0) } ?? "?"
            let numbers = [row.endOffset, row.lag].map { $0?.description ?? "?" }
            table.add(([clipped(row.broker), "\(row.queue)"] + numbers + [owners]).map(plain))
        }
        return [""] + table.lines
    }

    static let nothingRead = "No message was read, so the members' rights are unchecked."

    /// The result for steps of which none has failed.
    static func allClear(after steps: [Step]) -> String {
        "no fault found" + (steps.allSatisfy { $0.result == .ok } ? "" : " in the steps that were checked")
    }

    /// What the messages, or their absence, leave unchecked for producers.
    static func coverage(of reports: [DoctorReport]) -> [String] {
        if reports.contains(where: \.hasSent) {
            return ["A test message went to the masters' own topics, so the right to send to your topics is unchecked."]
        }
        let hint = reports.contains(where: \.path.isSending) ? "" : " --send tries one, which no consumer gets."
        return ["No message was sent, so rights, the store and replication are unchecked.\(hint)"]
    }

    private var closingLines: [String] {
        let parts = byTopic
        var lines = zip(producers, parts).map { producer, part in
            var text = part.isOK && producer.sends <= .unknown ? Self.allClear(after: part.steps) : producer.sends.text
            if producer.sends != .allFail, part.path.sends.keys.contains(where: part.path.hasFailedSend) {
                text = "a send failed"
            }
            // The forecast is for sends of 4 kB.
            let mayPass =
                producer.sends == .allFail && part.path.brokers.keys.contains { path.losses[$0]?.stopsSends == true }
            return "A Java producer of \(producer.topic ?? "any topic that is writable on all brokers"): \(text)"
                + (mayPass ? ", except perhaps small ones" : "")
        }
        if producers.contains(where: { $0.sends <= .unknown }) { lines += Self.coverage(of: [self]) }
        if let group = question.group, isOK {
            lines += [
                "Consumer group \(group): \(Self.allClear(after: steps))",
                Self.nothingRead,
            ]
        }
        var seen: Set<String> = []
        lines += steps.filter { $0.result == .failed && seen.insert($0.label).inserted }.map { "Failed: \($0.label)" }
        let failing = parts.filter(\.clientFails).map(\.question.line)
        let whose = parts.count > 1 && !failing.isEmpty ? " of \(listed(failing))" : ""
        let harm = group == nil ? "producers\(whose) keep failing" : "the group does not consume all messages"
        if !failing.isEmpty { return lines + ["Verdict: critical, because \(harm)"] }
        if path.servers.contains(where: \.isUnverified) {
            return lines + ["Verdict: a warning, because the routes of an unverified NameServer were not checked"]
        }
        if let unread { return lines + ["Verdict: unknown, because \(unread) could not be read"] }
        let client = group == nil ? "producers" : "the group"
        return lines + (isOK ? [] : ["Verdict: a warning, because the failed steps do not stop \(client)"])
    }
}
