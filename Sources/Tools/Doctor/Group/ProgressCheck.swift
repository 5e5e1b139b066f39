import Basics
import RouteClient

/// Decides whether a queue is stuck: its next message is old, and its offset does not move. Members only explain why.
struct ProgressCheck {
    let target: GroupTarget
    let first: GroupSample
    let last: GroupSample

    /// In milliseconds. The limits were chosen on real groups (protocol.md, "Requests about a consumer group").
    private static let age: (old: Int64, backlog: Int64) = (120_000, 30_000)
    static let watch = Duration.seconds(30)

    private func queues(olderThan age: Int64) -> [MessageQueue] { target.queues.filter { first[$0]?.age ?? 0 > age } }
    private func hasMoved(_ queue: MessageQueue) -> Bool {
        last[queue] != nil && last[queue]?.consumed != first[queue]?.consumed
    }
    var waiting: [MessageQueue] { queues(olderThan: Self.age.old).filter { !hasMoved($0) } }

    /// Why a healthy group may leave old messages waiting.
    private var exception: String? {
        if queues(olderThan: Self.age.backlog).contains(where: hasMoved) { return "the group catches up in others" }
        if first.onlyPulls || last.onlyPulls { return "the group only pulls: it may commit rarely, or hang" }
        let isUnseen = last.members.isEmpty && !target.queues.contains { first[$0]?.hasOffset == true }
        return isUnseen ? "no offset is stored: the group has never read, or broadcasts behind a proxy" : nil
    }

    /// Nil while the `waiting` queues must still be watched.
    var verdict: Verdict? {
        if last.isBroadcasting { return .ok("broadcasting members keep their own offsets, so a hung one is not seen") }
        let ahead = target.queues.filter { last[$0]?.lag ?? 0 < 0 }
        let skip =
            "the offset is beyond the end of \(listed(ahead)), as after the topic was created again, so messages may be skipped"
        var (remarks, unknown) = (ahead.isEmpty ? [] : [skip], target.queues.filter { first[$0]?.age == nil })
        if !waiting.isEmpty, let exception {
            remarks.append("old messages wait in \(listed(waiting)), but \(exception)")
        } else if !waiting.isEmpty {
            if last.time - first.time < Self.watch { return nil }
            let stuck = waiting.filter { last[$0] != nil }
            if !stuck.isEmpty { return Verdict(stuck: stuck, first, last).remarking(remarks) }
            unknown += waiting
        }
        if unknown.isEmpty { return .ok("no queue counts as stuck").remarking(remarks) }
        return .notChecked("the offset or the next message's age is not known in \(listed(unknown))").remarking(remarks)
    }
}
