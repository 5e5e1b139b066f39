// In `protect` and `replicate`, queues that their master no longer has become read-only. The proof is a whole table: the same
// registration on one connection for half a heartbeat period, with no other in between. A node may also accept a table
// that has only grown, and may wait while another connection registers the same master.
//
// A proof at this node says which queues must be read-only. A proof at any node says which may be, because copies carry the mark.

import Basics
import Remoting

/// The registrations of one broker since it last sent a different one.
struct Repetition {
    var table: RegisteredTable
    var connection: UInt64
    /// When the first one was answered.
    var since: Instant
    /// Whether `Hearsay` knows of it.
    var isNoted = false
}

/// The registrations of one broker since the last table that lacked a topic of the ones before.
struct Growth {
    var topics: Set<String>
    var connection: UInt64
    /// When that table was answered.
    var since: Instant
}

extension NameServerModel {
    /// By so much the node's dates of two registrations may differ from the model's, because a large one is applied in steps.
    private static let datingSlack = Duration.milliseconds(200)

    /// Call it after the model has applied a registration.
    mutating func noteRepetition(of new: Registration, by sender: [String?]) {
        noteGrowth(of: new, by: sender)
        let previous =
            new.id == 0 ? masterConnections[new.name, default: [:]].updateValue(now, forKey: new.connection) : nil
        guard let rules, new.id == 0, new.table.topics.count > 1 else {
            repetitions[sender] = nil
            return
        }
        guard let run = repetitions[sender], run.connection == new.connection, run.table.isSame(as: new.table) else {
            repetitions[sender] = Repetition(table: new.table, connection: new.connection, since: now)
            return
        }
        let (now, half) = (now, rules.heartbeat / 2)
        // A registration that was read after a pause may count from any time in that pause.
        let pause = pauses.first { $0.upperBound >= run.since }
        if !run.isNoted, now - min(run.since, pause?.lowerBound ?? now) >= half - Self.datingSlack {
            repetitions[sender]?.isNoted = true
            rules.hearsay.noteWhole(new.table, of: new.name)
        }
        guard now - run.since >= half + Self.datingSlack, pause == nil else { return }
        let inUse = (masterConnections[new.name] ?? [:]).filter { connection, registeredAt in
            // One that has closed counts if it has registered in between.
            senders[connection] != nil && now - registeredAt < rules.heartbeat * 13 / 6 + Self.datingSlack
                || registeredAt > previous ?? now
        }
        masterConnections[new.name] = inUse
        guard inUse.keys.allSatisfy({ $0 == new.connection }) else { return }
        withGroup(new.name) { groups in
            let missing = Set(groups.all.flatMap(\.topics.keys)).subtracting(new.table.keys)
                .filter { !rules.hearsay.wasAdded($0, to: new.name) }
            if missing.isEmpty { return }
            groups.change { group in
                guard group.id(at: new.place) == 0, let master = group.live[new.place], master.since <= run.since,
                    master.version == new.table.version, master.displaced?.at ?? run.since <= run.since
                else { return }
                for topic in missing where group.topics[topic] != nil && group.dropped[topic] == nil {
                    group.dropped[topic] = now + Self.datingSlack
                }
            }
        }
    }

    /// Only a registration with RocketMQ's mark of a round counts as a table here.
    private mutating func noteGrowth(of new: Registration, by sender: [String?]) {
        guard let rules, new.id == 0 else {
            growths[sender] = nil
            return
        }
        guard new.table.topics.count > 1, new.table.keys.contains("SELF_TEST_TOPIC") else {
            growths[sender]?.topics.formUnion(new.table.keys)
            return
        }
        var growth = Growth(topics: Set(new.table.keys), connection: new.connection, since: now)
        if let old = growths[sender], old.connection == new.connection, old.topics.isSubset(of: growth.topics) {
            growth.since = old.since
        }
        growths[sender] = growth
        let pause = pauses.first { $0.upperBound >= growth.since }
        if now - min(growth.since, pause?.lowerBound ?? now) >= rules.heartbeat / 2 - Self.datingSlack {
            rules.hearsay.noteWhole(new.table, of: new.name)
        }
    }
}

extension BrokerGroup {
    /// Whether a proof at this node has taken the write bit of the topic's queues.
    func mustBeClosed(_ topic: String, at now: Instant) -> Bool { now >= dropped[topic] ?? .distantFuture }

    /// Whether the first-hand master has registered the topic under its present DataVersion.
    func isNamedByMaster(_ topic: String) -> Bool {
        live.contains { id(at: $0.key) == 0 && $0.value.named?.contains(topic) == true }
    }
}

extension RegisteredTable {
    fileprivate func isSame(as other: RegisteredTable) -> Bool {
        self === other || version == other.version && Set(topics) == Set(other.topics)
    }
}
