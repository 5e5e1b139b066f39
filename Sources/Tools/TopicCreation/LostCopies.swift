import ClusterView
import Doctor
import Remoting
import TerminalText

// A master that returns with an empty store lacks topics that routes may still list on it. `StoreRepair` has the ways back.

extension TopicFacts {
    /// The queues that routes list on masters without the topic: one entry for each master.
    var lostQueues: [QueueData] {
        (own + foreign).missing.compactMap { master in
            routes.lazy.flatMap(\.queueDatas).first { $0.brokerName == master.name }
        }
    }

    /// Why those masters may not get the topic now; nil if there are none, or if they may.
    var lostCopies: Fault? {
        let lost = lostQueues
        let isNowhere = copies.isEmpty && (own + foreign).faults.isEmpty
        if lost.isEmpty {
            guard isNowhere, case .returned(let broker) = departure else { return nil }
            return refusal(
                "\(clipped(broker)) had it, and now runs without it. A new topic would lack its queues and its type, and consumers would skip its first messages",
                at: [broker])
        }
        // Routes show neither the type nor the consumer groups, so a topic cannot be created from them.
        if isNowhere {
            let queues = lost.map {
                let config = TopicConfig(
                    topicName: name, readQueueNums: $0.readQueueNums, writeQueueNums: $0.writeQueueNums)
                return "\($0.brokerName) (\(config.queuesText))"
            }
            return refusal("routes list it on \(listed(queues)), but no master has it", at: lost.map(\.brokerName))
        }
        let routed = own.missing.map(\.name).filter { routesSends(to: $0) || closedGroups.contains($0) }
        if routed.isEmpty { return nil }
        let finding =
            routed.contains(where: routesSends)
            ? "routes send producers to \(listed(routed)), where it is missing"
            : "it is missing on \(listed(routed)). Routes would send producers there as soon as it is back"
        return Fault(
            reason: "\(finding), and consumers would skip the first new messages. "
                + repair(spreads: reasonAgainstSpread == nil).advice("After a lost store"))
    }

    func repair(spreads: Bool) -> StoreRepair {
        let lost = lostQueues.map(\.brokerName).filter { !spreads || own.missing.map(\.name).contains($0) }
        return repair(at: lost, spreads: spreads)
    }

    private func repair(at groups: [String], spreads: Bool) -> StoreRepair {
        var repair = StoreRepair(groups, topics: [name], spreads: spreads)
        (repair.cluster, repair.nameServers) = (cluster, nameServers)
        repair.slaves = groups.flatMap { slaves[$0] ?? [] }.map(clipped)
        return repair
    }

    /// For a topic that no master has.
    private func refusal(_ finding: String, at groups: [String]) -> Fault {
        Fault(
            reason: "\(finding). If it was removed on purpose, run "
                + "\(ShellCommand("hearsay admin topic delete", [name], options: target)) and repeat this command. "
                + repair(at: groups, spreads: false).advice("After a lost store"))
    }

    private var target: [String] { nameServers.map { ["-n", $0] } ?? [] }
}
