import Basics
import ClusterPage

/// Counts what becomes of the messages that are sent from one moment on. Messages are numbered without gaps.
struct Tally {
    /// A message has waited if it is unread this long after a broker accepted it: 10 s at normal speed.
    static let waitLimit = Duration.seconds(10) / DemoCluster.speed
    /// The number of messages whose reads are remembered: those of half an hour.
    static let memory = 100_000

    private(set) var counts: [String: Int] = [:]
    private let first: Int
    private var reads: [Int: Int] = [:]
    /// When the messages were accepted that are neither read nor counted as waiting.
    private var unread: [Int: Instant] = [:]

    init(first: Int) { self.first = first }

    mutating func sent(_ message: Int, isAccepted: Bool, now: Instant) {
        guard message >= first else { return }
        add(.sent)
        reads[message - Self.memory] = nil
        // A consumer can receive a message before the producer receives the broker's answer.
        if !isAccepted { add(.failed) } else if reads[message] == nil { unread[message] = now }
    }

    mutating func consumed(_ message: Int, now: Instant) {
        guard message >= first else { return }
        reads[message, default: 0] += 1
        if reads[message] == 2 { add(.twice) }
        if let accepted = unread.removeValue(forKey: message), now - accepted > Self.waitLimit { add(.waited) }
    }

    /// Counts the messages that have waited and are still unread.
    mutating func review(now: Instant) {
        let fresh = unread.filter { now - $0.value <= Self.waitLimit }
        add(.waited, unread.count - fresh.count)
        unread = fresh
    }

    private mutating func add(_ count: DemoReport.Count, _ more: Int = 1) { counts[count.rawValue, default: 0] += more }
}
