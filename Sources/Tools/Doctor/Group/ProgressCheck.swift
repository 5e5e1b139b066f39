import Basics
import RouteClient

/// Decides whether a queue is stuck: its next message is old, and the group's place in it does not move.
struct ProgressCheck {
    /// What a queue with an old message and an unchanged offset means. The texts follow "but".
    private enum Finding: Hashable {
        case stands
        case harmless(String)
        case unknown(String)
    }

    /// In milliseconds. The limits were chosen on real groups (protocol.md, "Requests about a consumer group").
    private static let age: (old: Int64, backlog: Int64) = (120_000, 30_000)
    static let watch = Duration.seconds(30)

    private let target: GroupTarget
    private let first: GroupSample
    private let last: GroupSample
    private let owners: [MessageQueue: [String]]
    private let onlyPulls: Bool
    private var findings: [MessageQueue: Finding] = [:]

    init(target: GroupTarget, first: GroupSample, last: GroupSample) {
        (self.target, self.first, self.last) = (target, first, last)
        (owners, onlyPulls) = (last.owners(of: target), first.onlyPulls || last.onlyPulls)
        let catchingUp = Set(queues(olderThan: Self.age.backlog).filter(hasMoved).map { owners[$0] })
        for queue in queues(olderThan: Self.age.old) where !hasMoved(queue) {
            findings[queue] = finding(in: queue, catchingUp: catchingUp)
        }
    }

    /// The queues that are stuck unless they move before the watch ends.
    var standing: [MessageQueue] { queues(with: .stands) }

    /// Whether a place has come from a member, which must then be asked again when the watch ends.
    var needsMembers: Bool { onlyPulls && standing.contains { first.firstCached[$0] != nil } }

    /// Nil while the `standing` queues must still be watched.
    var verdict: Verdict? {
        if last.isBroadcasting { return .notChecked("broadcasting members keep their own offsets") }
        if first.readsLiteTopics { return .notChecked("lite topics do not move the offsets of their parent") }
        if !standing.isEmpty, last.time - first.time < Self.watch { return nil }
        let stuck = standing.filter { last[$0] != nil }
        let unread = target.queues.filter { first[$0]?.age == nil } + standing.filter { last[$0] == nil }
        if !stuck.isEmpty { return Verdict(stuck: stuck, first, last).remarking(remarks) }
        if !ahead.isEmpty {
            return .failed(
                Self.skips(in: ahead),
                fix:
                    "keep producers away from that master until the group's running members have corrected the offset. "
                    + "To recover skipped messages, run mqadmin resetOffsetByTime with a time before them; "
                    + "the group then gets duplicates. Read its output, because mqadmin also exits with 0 when it fails"
            ).remarking(excuses)
        }
        if !unread.isEmpty {
            let text = "the offset or the next message's age is not known in \(listed(unread))"
            let refusal = unread.compactMap { first.masters[$0.brokerName]?.refusal }.first
            return (refusal.map { Verdict.unanswered("\(text): \($0)") } ?? .notChecked(text)).remarking(remarks)
        }
        return findings.values.contains { if case .unknown = $0 { true } else { false } }
            ? .notChecked(remarks.joined(separator: "; ")) : .ok("no queue counts as stuck").remarking(remarks)
    }

    private func queues(olderThan age: Int64) -> [MessageQueue] { target.queues.filter { first[$0]?.age ?? 0 > age } }
    private func queues(with finding: Finding) -> [MessageQueue] { target.queues.filter { findings[$0] == finding } }
    private func hasMoved(_ queue: MessageQueue) -> Bool {
        last[queue] != nil && last[queue]?.consumed != first[queue]?.consumed
    }

    /// - Parameter catchingUp: the owners of the queues whose backlog has moved. Nil stands for all unknown owners.
    private func finding(in queue: MessageQueue, catchingUp: Set<[String]?>) -> Finding {
        // Queues take turns only within one member.
        if catchingUp.contains(owners[queue]) {
            return owners[queue] != nil || last.members.count == 1
                ? .harmless("their owner catches up in other queues")
                : .unknown("the group catches up in other queues, and the owners are not known")
        }
        guard onlyPulls || last.isOffline, let before = first[queue], let after = last[queue] else { return .stands }
        // Pull consumers may commit rarely. So may members that a proxy hides.
        guard let place = first.firstCached[queue] ?? before.fetched else {
            if onlyPulls { return .unknown("pull consumers may commit rarely, and RocketMQ 4 shows only commits") }
            return first.hasOffset ? .stands : .unknown("no offset is stored: the group may broadcast behind a proxy")
        }
        if place < before.stored, place == last.firstCached[queue] ?? after.fetched { return .stands }
        return owners[queue] != nil
            ? .harmless("their owner pulls them, and commits rarely")
            : .unknown("they are fetched, by a member that either commits rarely or hangs")
    }

    /// The queues whose lag stays negative. A broker reads the two offsets at different times, so one sample proves nothing.
    private var ahead: [MessageQueue] {
        target.queues.filter { first[$0]?.lag ?? 0 < 0 && last[$0]?.lag ?? 0 < 0 && !hasMoved($0) }
    }

    private static func skips(in queues: [MessageQueue]) -> String {
        "the offset is beyond the end of \(listed(queues)), as after a lost store or a deleted topic, so the group will skip messages"
    }

    private var remarks: [String] { excuses + (ahead.isEmpty ? [] : [Self.skips(in: ahead)]) }

    private var excuses: [String] {
        Set(findings.values).compactMap { finding -> String? in
            switch finding {
            case .stands: nil
            case .harmless(let text), .unknown(let text):
                "old messages wait in \(listed(queues(with: finding))), but \(text)"
            }
        }.sorted()
    }
}
