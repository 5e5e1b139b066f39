import Basics
import Remoting
import TestTraits
import Testing

/// A node that has got a handover gives the routes of its source, whatever requests follow. Only stale queues may differ.
struct HandoverHistoryTests {
    @Test func someHistories() { check(seeds: 1...20) }

    @Test(.slow, arguments: [1_000, 2_000, 3_000, 4_000] as [UInt64])
    func manyHistories(first: UInt64) { check(seeds: first...first + 999) }

    private func check(seeds: ClosedRange<UInt64>) {
        let failures = seeds.compactMap { seed in failure(of: seed).map { "seed \(seed):\n\($0)" } }
        let shortest = failures.min { $0.count < $1.count }
        if let shortest { Issue.record("\(failures.count) histories fail. The shortest is \(shortest)") }
    }

    private func failure(of seed: UInt64) -> String? {
        var history = HandoverHistory(seed: seed)
        for _ in 0..<history.any(40) { history.act() }
        history.handOver()
        for _ in 0..<25 {
            if let text = difference(in: history) { return (history.log + [text]).joined(separator: "\n") }
            history.act()
        }
        return nil
    }

    private func difference(in history: HandoverHistory) -> String? {
        for topic in HandoverHistory.topics + ["SELF_TEST_TOPIC"] {
            let (expected, found) = (history.source.routeData(topic), history.restarted?.routeData(topic))
            guard expected != found else { continue }
            for group in ["a", "b", "c"] {
                let queues = HandoverHistory.Queues(topic: topic, group: group)
                let (theirs, own) = (Part(of: group, in: expected), Part(of: group, in: found))
                if theirs == own || history.stale.contains(queues) && theirs != nil { continue }
                // Each node needs its own registrations for the proof that makes such queues read-only.
                if history.isLacking(queues), theirs?.readOnly == own?.readOnly { continue }
                return
                    "\(topic) at \(group): the source has \(theirs?.text ?? "nothing"), the restarted node \(own?.text ?? "nothing")"
            }
        }
        return nil
    }

    /// What a route has of one group.
    private struct Part: Equatable {
        var queues: QueueData
        var brokers: BrokerData?

        init?(of group: String, in route: TopicRouteData?) {
            guard let queues = route?.queueDatas.first(where: { $0.brokerName == group }) else { return nil }
            (self.queues, brokers) = (queues, route?.brokerDatas.first { $0.brokerName == group })
        }

        var text: String {
            "\(queues.readQueueNums) queues, permission \(queues.perm), zone \(brokers?.zoneName ?? "none"), "
                + "\(brokers?.brokerAddrs.sorted { $0.key < $1.key } ?? [])"
        }

        var readOnly: Part {
            var part = self
            part.queues.perm &= ~PermissionBits.write
            return part
        }
    }
}
