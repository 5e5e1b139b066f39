import Basics
import HTTPServer
import Platform

/// Answers one kind of question of the console, so that neither many readers nor abandoned requests multiply the work.
///
/// One reading runs at a time, and all waiting questions with its key are answered from it, one after the other. A question that
/// nobody waits for is dropped, and a reading may end early if nobody waits for it.
final class SharedReading<Key: Equatable, Value> {
    /// Reads the value for a key. It may give up with nil once `isWanted` is false.
    typealias Read = (Key, _ isWanted: @escaping () -> Bool, _ done: @escaping (Value?) -> Void) -> Void

    struct Question {
        var key: Key
        var isWanted: () -> Bool
        /// Called instead of `answer` if too many questions wait, or if it is no longer wanted.
        var refuse: () -> Void
        /// Must call its second argument when it has finished.
        var answer: (Value, @escaping () -> Void) -> Void
    }

    /// More than the open tabs of a team.
    private static var waitingLimit: Int { 32 }
    /// A value is kept for so many times as long as it took to read, so a small cluster is always shown as it is now.
    private static var lifeFactor: Int { 10 }
    private static var longestLife: Duration { .seconds(10) }

    private let platform: any Platform
    private let shortestLife: Duration
    private let read: Read
    private var waiting: [Question] = []
    private var isBusy = false
    /// `questions` is how many of the first waiting questions may use it even after its end.
    private var kept: (key: Key, value: Value, end: Instant, questions: Int)?
    private lazy var timer = platform.makeTimer { [weak self] in self?.advance() }

    init(platform: any Platform, shortestLife: Duration = .zero, read: @escaping Read) {
        (self.platform, self.shortestLife, self.read) = (platform, shortestLife, read)
    }

    /// Asks for a reader, who gets 503 if too many questions wait.
    func ask(_ key: Key, _ reply: HTTPReply, answer: @escaping (Value, @escaping () -> Void) -> Void) {
        reply.endWithReader()
        let refusal = HTTPResponse.failure(.serviceUnavailable, "too many such questions are waiting; try again")
        ask(Question(key: key, isWanted: { !reply.isVoid }, refuse: { reply.send(refusal) }, answer: answer))
    }

    func ask(_ question: Question) {
        if waiting.count >= Self.waitingLimit { dropUnwanted() }
        guard waiting.count < Self.waitingLimit else { return question.refuse() }
        waiting.append(question)
        advance()
    }

    /// Makes the next question read again.
    func forget() { kept = nil }

    private func dropUnwanted() {
        while let index = waiting.firstIndex(where: { !$0.isWanted() }) { take(at: index).refuse() }
    }

    private func take(at index: Int) -> Question {
        if index < kept?.questions ?? 0 { kept?.questions -= 1 }
        return waiting.remove(at: index)
    }

    private func advance() {
        if isBusy { return }
        isBusy = true
        dropUnwanted()
        if let (key, value, end, questions) = kept {
            let usable = waiting.prefix(platform.now < end ? .max : questions)
            if let index = usable.firstIndex(where: { $0.key == key }) {
                return take(at: index).answer(value) { [weak self] in self?.finished() }
            }
            if waiting.isEmpty, platform.now < end { timer.start(at: end) } else { kept = nil }
        }
        guard let key = waiting.first?.key else {
            isBusy = false
            return
        }
        let start = platform.now
        read(key, { [weak self] in self?.waiting.contains { $0.key == key && $0.isWanted() } == true }) {
            [weak self] value in
            guard let self else { return }
            let life = max(shortestLife, min(Self.longestLife, (platform.now - start) * Self.lifeFactor))
            kept = value.map { (key, $0, platform.now + life, waiting.count) }
            finished()
        }
    }

    private func finished() {
        isBusy = false
        advance()
    }
}
