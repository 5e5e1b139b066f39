import NodeReport
import ProblemCatalogue
import Remoting
import TerminalText

extension TopicState {
    /// The request that is answered with this. After it, the node does not count the connection as a client.
    package static func request(_ topic: String) -> RemotingCommand {
        RemotingCommand(request: RequestCode.explainTopic, fields: ["topic": topic, "kinds": "true"])
    }

    /// Whether an obstacle is a master that cannot take the sends, so that the route may still show writable queues.
    var hasFailingSends: Bool {
        obstacleKinds?.contains { [.excluded, .masterFailed, .unregistered].contains($0.obstacle) } == true
    }

    /// The groups whose master the node lacks, cannot reach, or sees without the topic.
    package var suspectedGroups: [String] {
        let kinds: [SendObstacle?] = [.noMaster, .excluded, .masterFailed, .autoDrained, .unregistered]
        let last = [.brokerLeft, .dropped].contains(state) ? broker.map { [$0] } : nil
        return (last ?? []) + (obstacleKinds ?? []).filter { kinds.contains($0.obstacle) }.map(\.broker)
    }

    /// Adds the member `cause`, from which the console builds its sentence. It names at most ten obstacles.
    package func encode(to json: inout JSONWriter) {
        json.member("cause") { json in
            json.member("state", state.rawValue)
            json.member("needsEveryGroup", needsEveryGroup)
            json.member("view", view)
            json.member("broker", broker)
            json.member("wallMillis", wallMillis)
            json.member("obstacleCount", obstacles?.count)
            json.member("obstacles", (obstacles ?? []).prefix(10).enumerated()) { json, entry in
                let obstacle = obstacleKinds?.dropFirst(entry.offset).first
                json.object { json in
                    json.member("text", entry.element)
                    json.member("broker", obstacle?.broker)
                    json.member("kind", obstacle?.kind)
                }
            }
            json.member("notWritableIn", notWritableIn ?? []) { json, scope in
                json.add(encoding: ["view": scope.view, "zone": scope.zone].compactMapValues { $0 })
            }
        }
    }
}

/// Why one node has no route of a topic, or no writable queue.
package struct TopicCause: Encodable, Hashable, Sendable {
    /// The node.
    package var node: String
    package var cause: TopicCondition
    /// In words.
    package var text: String
    /// The views and zones without a writable queue, although the main port has one; nil if the node reports none.
    var notWritableIn: [TopicState.Scope]?
    /// The groups that take no sends; nil if the node reports none.
    package var obstacles: [GroupObstacle]?
    /// See `TopicState.closedGroups`.
    var closedGroups: [String]?

    /// The causes at all nodes that tell one.
    ///
    /// - Parameters:
    ///   - view: the one that the request has named.
    ///   - nearest: a topic with a similar name.
    ///   - diagnosis: corrects what one node alone cannot know.
    ///   - time: writes milliseconds since 1970 for people.
    package static func all(
        _ answers: [NodeAnswer<TopicState>], view: String? = nil, nearest: String?, diagnosis: Diagnosis? = nil,
        time: (Int64) -> String
    ) -> [TopicCause] {
        let routing = answers.filter { $0.content?.hasRoute == true }.map(\.node)
        // A node that lacks its brokers cannot tell whether the name is wrong.
        let hasOtherCause =
            diagnosis?.cutBrokers.isEmpty == false
            || answers.compactMap(\.content).contains {
                [.deleted, .dropped, .brokerLeft, .notReady].contains($0.state) || $0.hasLostBrokers == true
            }
        return answers.compactMap { answer in
            guard let state = answer.content else { return nil }
            if let view, state.view == nil, state.state == .writable {
                let text =
                    "this release cannot explain view \(view); hearsay status lists brokers without an outer address"
                return TopicCause(node: answer.node, cause: .unknown, text: text)
            }
            let isRefuted = state.obstacleKinds?.contains { diagnosis?.refutes($0, at: answer.node) == true } == true
            var text = text(of: state, isRefuted: isRefuted, time: time)
            if !state.hasRoute, !routing.isEmpty {
                text += "; it is missing at this node only, \(enumeration(routing)) can route it"
            } else if !state.hasRoute, !hasOtherCause, let nearest {
                text += "; did you mean '\(nearest)'?"
            }
            if let diagnosis { text += corrections(of: state, at: answer.node, diagnosis).map { "; \($0)" }.joined() }
            return TopicCause(
                node: answer.node, cause: state.state, text: text, notWritableIn: state.notWritableIn,
                obstacles: state.obstacleKinds == [] ? nil : state.obstacleKinds, closedGroups: state.closedGroups)
        }
    }

    /// A node reports what it sees of a master. These clauses name the cause if that is not the master.
    private static func corrections(of state: TopicState, at node: String, _ diagnosis: Diagnosis) -> [String] {
        let groups = state.suspectedGroups + (state.hasLostBrokers == true ? [""] : [])
        let clauses = groups.compactMap { group -> String? in
            guard let broken = diagnosis.brokenPart(from: group, to: [node]) else { return nil }
            guard let statement = broken.statement else {
                return diagnosis.state(ofMasterOf: group) == .running
                    ? "another node receives the heartbeats of \(group):0" : nil
            }
            let isElsewhere = broken.state.isCutOff || [.contested, .refused, .outOfSight].contains(broken.state)
            return isElsewhere ? "cause: \(statement.sentence)" : nil
        }
        return shortened(distinct(clauses))
    }

    /// - Parameter isRefuted: whether the diagnosis refutes one of its obstacles.
    package static func text(of state: TopicState, isRefuted: Bool = false, time: (Int64) -> String) -> String {
        let (when, broker) = (state.wallMillis.map { " at \(time($0))" } ?? "", state.broker ?? "?")
        func list(_ obstacles: [String]) -> String { shortened(obstacles).joined(separator: ", ") }
        let place = state.view.map { " in view \($0)" } ?? ""
        let exceptions = (state.notWritableIn ?? []).map {
            "; \(clientsText(view: $0.view, zone: $0.zone)) have none: \(list($0.obstacles))"
        }
        let others = state.obstacles ?? [] == [] ? "" : ", but \(list(state.obstacles ?? []))"
        if state.hasLostBrokers == true {
            return (state.state == .brokerLeft ? "its last broker, \(broker), left\(when); " : "")
                + "the node has lost all brokers, and refuses lookups so that clients keep their routes"
        }
        return switch state.state {
        case .writable: "it has a route with writable queues\(place)\(others)\(exceptions.joined())"
        case .notWritable where state.needsEveryGroup == true: "it needs every group of its orderTopicConf\(others)"
        case .notWritable where isRefuted:
            "it has writable queues at a running master\(place), but the node reports an outage: \(list(state.obstacles ?? []))"
        case .notWritable where state.hasFailingSends: "its sends fail\(place): \(list(state.obstacles ?? []))"
        case .notWritable: "it has no writable queue\(place): \(list(state.obstacles ?? []))"
        case .deleted: "it was deleted\(when)"
        case .dropped: "its last broker, \(broker), no longer registers it"
        case .brokerLeft: "its last broker, \(broker), left\(when)"
        case .notReady: "the node is not ready, and refuses this lookup; hearsay status shows why"
        case .neverRegistered:
            "no broker has registered it since the node started \(DurationText.short(state.uptimeMillis)) ago"
        default: "it was never registered, or it was removed so long ago that the node no longer has a record"
        }
    }
}

/// `clients of view outside in zone beijing`, with the parts that are given.
func clientsText(view: String?, zone: String?) -> String {
    "clients\(view.map { " of view \($0)" } ?? "")\(zone.map { " in zone \($0)" } ?? "")"
}

extension [TopicCause] {
    /// For people: one line for the nodes that say the same.
    package var lines: [String] {
        ClusterComparison.sides(self) { $0.text }.map { "\(enumeration($0.members.map(\.node))): \($0.value)" }
            .map(printable)
    }

    /// For people: what to do about the read-only queues that their masters no longer have. Each line ends with its command.
    package func advice(topic: String) -> [String] {
        Set(flatMap { $0.closedGroups ?? [] }).sorted().map { group in
            printable(
                "to do: if \(group) has lost its store, \(ShellCommand("hearsay doctor", [topic])) prints the repair. If the topic was removed there on purpose, "
                    + "delete its queues from the routes. That cannot be undone, and nothing then warns of a lost store: "
                    + "\(ShellCommand.deletingQueues(of: [topic], at: group))")
        }
    }
}
