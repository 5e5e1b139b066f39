import ClusterView
import Doctor
import Remoting
import TerminalText

extension TopicPlan {
    static let priceOfSpread = [
        "What it leaves:",
        "  \(SpreadAdvice.price).",
        "  Messages with the same key can then overtake each other.",
        "  Stopped broadcasting consumers skip what the new masters get until they start.",
        "  Producers, stopped groups and groups behind a proxy are not checked. They need access to the new masters.",
        "  If only some members of a group reach a new master, the group gets duplicates.",
        "  Some members idle while the new queues are read-only. After Ctrl-C, the same command resumes.",
    ]

    /// The plan in words, for `--dry-run` and before the first write.
    func lines(_ request: TopicRequest) -> [String] {
        let results = checks.map { "\($0) \($1.isEmpty ? "ok" : $1.allSatisfy(\.isDenied) ? "not checked" : "FAILED")" }
        let conditions = spreads ? ["conditions: " + results.joined(separator: ", ")] : []
        guard faults.isEmpty else { return conditions }
        var lines = Dictionary(grouping: kept, by: \.config.text).map { "exists on \($1.names) (\($0))" }.sorted()
        if spreads {
            lines += conditions
            lines.append(
                "plan: \(missing.isEmpty ? "resume the spread" : "spread") to \(targets.names) (\(config.text))")
        } else if !missing.isEmpty {
            if request.spreads {
                lines.append(
                    facts.copies.isEmpty
                        ? "no master has it, so it is a new topic"
                        : "it has no messages and no consumer groups, so its new queues are writable at once")
            }
            lines.append("plan: create on \(missing.names) (\(config.text))")
        }
        return lines
    }

    /// The same for programs; nil if there is nothing to write.
    var change: PlannedChange? {
        targets.isEmpty ? nil : PlannedChange(spreads ? .spreadTopic : .createTopic, name, at: targets.map(\.name))
    }

    func remarks(on request: TopicRequest) -> [String] {
        guard faults.isEmpty else { return [] }
        var remarks: [String] = []
        let (closed, untyped) = (finished.filter { !$0.isWritable }, kept.filter { $0.type == nil })
        for master in targets where facts.drained.contains(master.name) {
            remarks.append("\(clipped(master.name)) is drained, so producers avoid its queues until the drain ends")
        }
        if !closed.isEmpty {
            remarks.append(
                "it stays unwritable on \(closed.names); if that is not intended, use \(topicUpdate(name, nameServers: facts.nameServers))"
            )
        }
        if !untyped.isEmpty, request.type ?? .normal != .normal {
            remarks.append("--type has no effect on \(untyped.names), because 4.x brokers keep no type")
        }
        if request.type == .fifo, request.groups.isEmpty {
            remarks.append("gRPC consumers keep its order only in an ordered consumer group; --group NAME creates one")
        }
        return remarks
    }
}

extension Copy {
    /// Describes the copy of an unfinished spread.
    var leftover: Fault {
        let state = config.perm == 0 ? "closed (perm 0)" : "read-only, which idles some consumers"
        return Fault(server: master.name, reason: "an empty copy is left \(state); --spread makes it writable")
    }
}

extension TopicConfig {
    var queuesText: String {
        readQueueNums == writeQueueNums
            ? counted(Int(readQueueNums), "queue") : "\(readQueueNums) read and \(writeQueueNums) write queues"
    }

    /// `8 queues, perm 6, message.type=FIFO`.
    var text: String {
        let parts = [queuesText, "perm \(perm)"] + (order ? ["ordered"] : [])
        return clipped((parts + attributes.map { "\($0)=\($1)" }.sorted()).joined(separator: ", "))
    }
}

extension [Master] {
    var names: String { listed(map(\.name)) }
}

extension [Copy] {
    var names: String { map(\.master).names }
}
