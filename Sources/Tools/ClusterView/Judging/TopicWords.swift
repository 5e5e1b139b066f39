import Basics
import NodeReport
import Remoting
import TerminalText

/// What to say about topics of one broker group that differ in one way.
struct TopicWords {
    /// Nodes that say the same; without a shape they lack the topics.
    struct Side {
        var shape: QueueShape?
        var nodes: [NodeReading]

        var names: String { enumeration(nodes.map(\.name)) }
    }

    var broker: String
    /// Sorted, at least one.
    var topics: [String]
    /// The largest side first, at least two.
    var sides: [Side]

    private var having: [Side] { sides.filter { $0.shape != nil } }
    private var lacking: Side? { sides.first { $0.shape == nil } }

    var difference: ClusterDifference {
        var difference: ClusterDifference
        if let lacking {
            let isAwaited = lacking.nodes.allSatisfy { $0.obstacle(of: broker) == .awaited }
            difference = isAwaited ? withoutSends(at: lacking.nodes, besides: having.flatMap(\.nodes)) : absent(lacking)
        } else if let first = sides[0].shape, sides.allSatisfy({ $0.shape?.isSameSize(as: first) ?? false }) {
            difference = sides.contains { $0.shape?.writability(besides: first) == nil } ? permission : writeBit
        } else {
            difference = content
        }
        difference.topics = topics
        return difference
    }

    /// `Orders on broker-a`, `Orders and 11 more on broker-a`.
    private var subject: String {
        let more = topics.count > 1 ? " and \(topics.count - 1) more" : ""
        return "\(topics[0])\(more) on \(broker)"
    }

    /// A difference between all sides, the first of them here.
    private func difference(
        _ kind: ClusterDifference.Kind, _ subject: String, _ text: String, _ advice: String, since: Int64? = nil
    ) -> ClusterDifference {
        ClusterDifference(
            kind: kind, subject: subject, broker: broker, here: sides[0].nodes.map(\.name),
            there: sides.dropFirst().flatMap(\.nodes).map(\.name), sinceMillis: since, text: text, advice: advice)
    }

    // MARK: Topics that a side lacks

    private func absent(_ lacking: Side) -> ClusterDifference {
        let it = topics.count == 1 ? "it" : "them"
        let holders = having.flatMap(\.nodes).map(\.name)
        let deleted = lacking.nodes.compactMap { node in
            node.lastChange(.topicDeleted) { $0["topic"] == topics[0] && $0["group"] == nil }
        }
        let queuesDeleted = lacking.nodes.compactMap { node in
            node.lastChange(.topicDeleted) { $0["topic"] == topics[0] && isAboutGroup($0) }
        }
        let advice: String
        if !queuesDeleted.isEmpty {
            advice = "to finish that, \(repair(holders))"
        } else if deleted.isEmpty {
            advice = adviceForLacked(lacking, it, holders)
        } else {
            advice =
                "delete \(it) at \(enumeration(holders)) too (\(deletion(at: sides.flatMap(\.nodes)))); if \(broker) still has "
                + "\(it), \(lacking.names) \(verb("have", lacking.nodes)) \(it) again after the next registration (30 s)"
        }
        return ClusterDifference(
            kind: .topic, subject: subject, broker: broker, here: holders, there: lacking.nodes.map(\.name),
            sinceMillis: (deleted + queuesDeleted).max(),
            text: "\(enumeration(holders)) \(verb("have", holders)) \(it), \(lacking.names) "
                + (deleted.isEmpty && queuesDeleted.isEmpty
                    ? "\(verb("lack", lacking.nodes)) \(it)"
                    : "\(lacking.nodes.count == 1 ? "was" : "were") asked to delete \(it)"),
            advice: advice)
    }

    private func adviceForLacked(_ lacking: Side, _ it: String, _ holders: [String]) -> String {
        if let node = lacking.nodes.first(where: hasHeardWholeRegistration) {
            return
                "\(broker) has registered at \(node.name) without \(it). If \(broker) needs \(it), create \(it) there again. "
                + "The setting deleteTopicWithBrokerRegistration=true prevents this difference. If \(broker) has dropped \(it) on purpose, \(repair(holders))"
        }
        return
            "check the broker (its topics.json, or mqadmin topicList): if \(broker) has \(it), its next registration "
            + "(30 s) should fix \(lacking.names); if it has dropped \(it), \(repair(holders))"
    }

    /// Apache's NameServer cannot delete one group's queues, but forgets them at a restart.
    private func repair(_ holders: [String]) -> String {
        guard having.flatMap(\.nodes).contains(where: { $0.status != nil }) else {
            return "a restart of \(enumeration(holders)) clears what is left over"
        }
        let nodes = sides.flatMap(\.nodes).addressList
        return "delete the queues from the routes, which cannot be undone: "
            + "\(ShellCommand.deletingQueues(of: topics, at: broker, nameServers: nodes))"
    }

    /// The verb for one or for many.
    private func verb(_ verb: String, _ subjects: [some Any]) -> String {
        if subjects.count > 1 { return verb }
        return verb == "have" ? "has" : verb + "s"
    }

    /// Whether the node has heard everything the broker has to say. Its table may come in pieces (protocol.md 6.3): a node that
    /// counts fewer topics than another one has missed some.
    private func hasHeardWholeRegistration(_ node: NodeReading) -> Bool {
        let heard = node.status?.brokers.filter {
            $0.name == broker && $0.registrationAgeMillis < $0.lateAfter
        }
        let known = having.flatMap(\.nodes).flatMap { $0.status?.brokers ?? [] }
        return heard?.contains { replica in
            !known.contains { $0.name == broker && $0.id == replica.id && $0.topics > replica.topics }
        } ?? false
    }

    // MARK: Topics that all sides have

    private var writeBit: ClusterDifference {
        let wiped = sides.filter { $0.shape?.isWritable == false }.flatMap(\.nodes)
        let open = sides.filter { $0.shape?.isWritable == true }.flatMap(\.nodes)
        guard wiped.allSatisfy({ $0.obstacle(of: broker) == .wiped }) else {
            return withoutSends(at: wiped, besides: open)
        }
        // They differ since the last of them was told.
        let told =
            wiped.compactMap { $0.lastChange(.writePermissionWiped, isAboutGroup) }
            + open.compactMap { $0.lastChange(.writePermissionAdded, isAboutGroup) }
        // `perm add` sets every topic to rw-, whatever the broker has registered. At some nodes only, it would leave a difference.
        return difference(
            .permission, broker,
            "the write permission of \(broker) is wiped at \(enumeration(wiped.map(\.name))) and not at \(enumeration(open.map(\.name))), "
                + "for \(counted(topics.count, "topic"))",
            "to wipe it everywhere, \(command("hearsay admin perm wipe", .text(broker), at: wiped + open)); "
                + "to undo it, \(command("hearsay admin perm add", .text(broker), at: wiped + open))",
            since: told.min())
    }

    /// Repeats the reasons that the nodes give. Nobody has ordered a wipe, so it advises no change of permissions.
    private func withoutSends(at closed: [NodeReading], besides open: [NodeReading]) -> ClusterDifference {
        let reasons = ClusterComparison.sides(closed) {
            $0.obstacle(of: broker)?.sentence(about: broker) ?? "no reason is given"
        }
        var difference = difference(
            lacking == nil ? .permission : .topic, broker,
            "\(broker) takes sends for \(counted(topics.count, "topic")) only at \(enumeration(open.map(\.name)))"
                + reasons.map { "; at \(enumeration($0.members.map(\.name))), \($0.value)" }.joined(),
            "\(ShellCommand("hearsay explain", [broker])) shows what each node knows of it")
        if reasons.count == 1 { difference.obstacle = closed[0].obstacle(of: broker) }
        return difference
    }

    private func command(_ program: StaticString, _ argument: ShellCommand.Word, at nodes: [NodeReading])
        -> ShellCommand
    {
        ShellCommand(program, [argument], options: ["-n", nodes.addressList])
    }

    private func deletion(at nodes: [NodeReading]) -> String {
        "\(command("hearsay admin topic delete", topics.count == 1 ? .text(topics[0]) : .placeholder("TOPIC"), at: nodes))"
    }

    private var update: String { topicUpdate(topics[0], nameServers: sides.flatMap(\.nodes).addressList) }

    private func isAboutGroup(_ parameters: [String: String]) -> Bool { parameters["group"] == broker }

    private var permission: ClusterDifference {
        let text = sides.map { "\($0.names) \(verb("have", $0.nodes)) \($0.shape?.permText ?? "-")" }
        return difference(
            .permission, subject, text.joined(separator: "; "),
            "set it again at the broker, which then registers it with every node: \(update)")
    }

    private var content: ClusterDifference {
        let text = sides.map { side in
            "\(side.names) \(verb("have", side.nodes)) "
                + "\(side.shape.map { "\($0.sizeText), \($0.permText)" } ?? "nothing")"
        }
        return difference(
            .content, subject, text.joined(separator: "; "),
            "wait for the next registration of \(broker) (30 s), which should fix it; if it lasts, look for refused "
                + "registrations of \(broker) in the nodes' logs, or set it again at the broker: "
                + update)
    }
}
