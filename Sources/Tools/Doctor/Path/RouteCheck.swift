import Basics
import ClusterView
import NodeReport
import ProblemCatalogue
import Remoting
import TerminalText

/// Judges the routes of one topic, for a producer or for a consumer.
struct RouteCheck {
    let topic: String
    let path: PathFacts
    let isForReading: Bool

    private var servers: [ServerFacts] { path.servers.filter(\.givesRoutes) }

    private static let emptyView = "give its brokers outer addresses in the view of this port"

    /// One step for the servers that give the same answer, and one more if their routes differ.
    var steps: [Step] {
        if let fault = Question.fault(ofTopic: topic) { return [Step(.topic, topic, fault)] }
        if servers.isEmpty { return [Step(.topic, topic, .notChecked("no NameServer gives routes"))] }
        let isKnown = servers.contains { $0.routes[topic] != nil }
        let sides = ClusterComparison.sides(servers) { server -> Verdict? in
            guard let route = server.routes[topic] else { return judgeMissing(server, isElsewhere: isKnown) }
            let verdict = isForReading ? judgeReading(route, server) : judgeWriting(route, server)
            return verdict.remarking(verdict.result == .ok ? loneMaster : [])
        }
        var steps = sides.map { verdict, members in
            Step(
                .topic, topic + (sides.count == 1 ? "" : " at \(enumeration(members.map { "\($0.address)" }))"), verdict
            )
        }
        let departures = Departures.verdicts(on: topic, at: servers, isForReading: isForReading, path.diagnosis)
        steps += (departures + strayClusters).map { Step(.topic, topic, $0) }
        guard let verdict = (isForReading ? missingBrokers : nil) ?? difference else { return steps }
        return steps + [Step(.topic, topic, verdict)]
    }

    /// The warning of `hearsay status` that the route has queues of several RocketMQ clusters, if a node has it.
    private var strayClusters: [Verdict] {
        let findings = servers.compactMap { server in
            server.routes[topic].flatMap { server.problems?.value?.sharing(of: topic, with: $0) }
        }
        return findings.prefix(1).map { .failed($0.sentence, fix: $0.advice) }
    }

    /// A remark if only one of its cluster's masters has the topic. Ordered, retry and read-only topics are left as they are.
    private var loneMaster: [String] {
        let routes = servers.compactMap { $0.routes[topic] }
        guard let server = servers.first(where: { $0.routes[topic] != nil && $0.groups != nil }),
            let queues = routes.first?.queueDatas.first, !topic.hasPrefix("%"),
            routes.allSatisfy({
                $0.queueDatas.count == 1 && $0.orderTopicConf == nil && $0.targets(of: topic) == [queues.brokerName]
            }),
            let groups = server.groups,
            let cluster = groups.first(where: { $0.brokerName == queues.brokerName })?.cluster
        else { return [] }
        let others = groups.filter {
            $0.cluster == cluster && $0.brokerName != queues.brokerName && $0.brokerAddrs[0] != nil
        }
        if others.isEmpty { return [] }
        let risk = "only one of \(others.count + 1) masters has it, so sends fail while that one is down"
        let config = path.configs[topic]
        if queues.writeQueueNums < 2 || config?.order == true || config?.attributesAgainstSpread.isEmpty == false {
            return ["\(risk). Its order or its type rules out more masters, so add \(SpreadAdvice.alternative)"]
        }
        return [
            "\(risk). Spread it to \(listed(others.map(\.brokerName))) \(SpreadAdvice.condition)"
                + "\(config == nil ? "; routes do not show its type" : ""). \(SpreadAdvice.price). "
                + "The dry run only prints the plan: \(creation(["--cluster", clipped(cluster)] + SpreadAdvice.options))"
        ]
    }

    /// The dry run for a topic without a route. No answer shows its RocketMQ cluster, so of several the operator must choose.
    private var creation: String {
        let clusters = Set(servers.flatMap { $0.groups ?? [] }.map(\.cluster))
        return creation(["--dry-run"], missing: clusters.count > 1 ? [("--cluster", "CLUSTER")] : [])
    }

    private func creation(_ options: [String], missing: [ShellCommand.MissingOption] = []) -> String {
        let target = path.nameServers.map { ["-n", $0] } ?? []
        return "\(ShellCommand("hearsay admin topic create", [topic], options: options + target, missing: missing))"
    }

    private func stores(_ groups: [String]) -> Suspect {
        path.copiedNames(among: groups) ?? .stores(groups, repair: path.repair(of: [topic], at: groups))
    }

    private var missingBrokers: Verdict? {
        let all = Set(servers.flatMap { $0.routes[topic]?.queueDatas ?? [] }.filter(\.isReadable).map(\.brokerName))
        let gaps = servers.compactMap { server -> (server: ServerFacts, groups: [String])? in
            let route = server.routes[topic]
            guard route != nil || server.lookups[topic]?.code == ResponseCode.topicNotExist else { return nil }
            let missing = all.subtracting(route?.queueDatas.map(\.brokerName) ?? [])
            return missing.isEmpty ? nil : (server, missing.sorted())
        }
        guard let (server, groups) = gaps.first else { return nil }
        let lacks = gaps.map { "NameServer \($0.server.address) lacks \(listed($0.groups))" }.joined(separator: "; ")
        let text = "\(lacks), so members that ask different NameServers divide different queues"
        let suspect = suspect(forQueuesOf: groups, missingAt: server)
        guard case .link = suspect else { return .failed(text, blaming: suspect) }
        return Verdict(
            result: .failed, text: text,
            fix: "\(suspect.fix). Hearsay's gossip (gossip.mode: protect) prevents this fault when a link fails",
            suspect: suspect)
    }

    /// Why a NameServer lacks queues that another one has on these groups.
    private func suspect(forQueuesOf groups: [String], missingAt server: ServerFacts) -> Suspect {
        let empty = path.mastersLacking([topic]).filter(Set(groups).contains)
        if !empty.isEmpty { return stores(empty) }
        return path.suspect(forMastersOf: groups, missingAt: server)
    }

    private var difference: Verdict? {
        let routes = ClusterComparison.sides(servers) { $0.routes[topic].map(relevantParts) }
        guard routes.count > 1 else { return nil }
        return .failed(
            "its route differs between \(enumeration(routes.map { "\($0.members[0].address)" }))",
            fix:
                "check that all addresses belong to one cluster, and that every broker registers with each; hearsay diff shows the details"
        )
    }

    /// Leaves out what is meant to differ: the address of each proxy, and a node's own read-only mark, as after a failed link.
    private func relevantParts(of route: TopicRouteData) -> Set<String> {
        let sources = route.queueDatas.filter(\.isReadable)
        let readable = Set(sources.map(\.brokerName))
        let brokers = ListedBroker.all(in: route.brokerDatas)
            .filter { !isForReading || $0.id == 0 && readable.contains($0.name) }
            .map { "\($0.label) \(path.isBehindProxy($0) ? "" : $0.address)" }
        if isForReading { return Set(brokers + sources.map { "\($0.brokerName) \($0.readQueueNums)" }) }
        let marked = Set(servers.flatMap { $0.groups(of: topic, with: [.cutOff, .autoDrained]) })
        let queues = route.queueDatas.map {
            let permission = marked.contains($0.brokerName) ? $0.perm | PermissionBits.write : $0.perm
            return "\($0.brokerName) \($0.readQueueNums) \($0.writeQueueNums) \(permission)"
        }
        return Set(queues + brokers + [route.orderTopicConf ?? ""])
    }

    /// A failure if the route has no queue to read, or takes messages into queues that nobody reads.
    static func unreadQueues(of topic: String, in route: TopicRouteData, nameServers: String? = nil) -> Verdict? {
        if route.queueDatas.isEmpty { return .failed("the route lists no broker", fix: Self.emptyView) }
        let sources = route.queueDatas.filter(\.isReadable).map(\.brokerName)
        // A broker with neither permission has been taken out of use, which is no fault while another one is readable.
        let inUse = route.queueDatas.filter { sources.isEmpty || $0.isReadable || $0.perm & PermissionBits.write != 0 }
        let closed = inUse.filter { $0.perm & PermissionBits.read == 0 }.map(\.brokerName)
        if !closed.isEmpty {
            return .failed(
                "it is not readable on \(listed(closed)): its perm lacks the read permission (4)",
                fix:
                    "check brokerPermission in broker.conf, or set perm 6 with \(topicUpdate(topic, nameServers: nameServers))"
            )
        }
        let uneven = inUse.filter { $0.writeQueueNums > $0.readQueueNums }
            .map { "\($0.brokerName) (\($0.writeQueueNums) write, \($0.readQueueNums) read)" }
        let raise = "raise its readQueueNums with \(topicUpdate(topic, nameServers: nameServers))"
        if !uneven.isEmpty {
            return .failed(
                "it has more write queues than read queues on \(listed(uneven)), and nobody reads the extra ones",
                fix: raise)
        }
        return sources.isEmpty ? .failed("it has no read queue", fix: raise) : nil
    }

    private func judgeReading(_ route: TopicRouteData, _ server: ServerFacts) -> Verdict {
        if let failure = Self.unreadQueues(of: topic, in: route, nameServers: path.nameServers) { return failure }
        let sources = route.queueDatas.filter(\.isReadable).map(\.brokerName)
        let masters = route.masters
        let stopped = sources.filter { masters[$0] == nil }
        let masterless = stopped.filter { !server.hasDrained($0) }
        if masterless.isEmpty {
            return .ok("consumers read from \(listed(sources))")
                .remarking(stopped.isEmpty ? [] : ["the drained master of \(listed(stopped)) has stopped"])
        }
        return .failed(
            "there is no master of \(listed(masterless)), so reading depends on a slave",
            blaming: path.suspect(forMastersOf: masterless, missingAt: server))
    }

    private func judgeWriting(_ route: TopicRouteData, _ server: ServerFacts) -> Verdict {
        let targets = route.targets(of: topic)
        let wanted = Set(route.queueDatas.filter { $0.perm & PermissionBits.write != 0 }.map(\.brokerName))
        // An orderTopicConf can list a group whose master runs without the topic.
        let empty = route.unroutedTargets(of: topic).filter { name in
            servers.contains { $0.groups?.contains { $0.brokerName == name && $0.brokerAddrs[0] != nil } == true }
                && !servers.contains { $0.routes[topic]?.queueDatas.contains { $0.brokerName == name } == true }
        }.sorted()
        let masterless = wanted.union(targets).subtracting(route.masters.keys).subtracting(empty).sorted()
        let readOnly = Set(route.queueDatas.map(\.brokerName)).subtracting(targets + masterless).sorted()
        var obstacles = server.reasons[topic]?.obstacles ?? []
        if obstacles.isEmpty {
            obstacles = masterless.map { "\($0) has no master" } + readOnly.map { "it is read-only on \($0)" }
        }
        let head = targets.isEmpty ? "it has no writable queue" : "producers send to \(enumeration(shortened(targets)))"
        obstacles += empty.map { "\($0) does not register it" }
        let text = ([head] + shortened(obstacles)).joined(separator: "; ")
        // Where a slave acts as master, only the node knows that the group is not meant to be read-only.
        let stopped = masterless + server.groups(of: topic, with: [.noMaster])
        // Producers of an ordered topic ignore a drain.
        if stopped.contains(where: { !server.hasDrained($0) || targets.isEmpty })
            || !Set(stopped).isDisjoint(with: targets)
        {
            return .failed(text, blaming: suspect(forQueuesOf: Set(stopped).sorted(), missingAt: server))
        }
        if !empty.isEmpty { return .failed(text, blaming: stores(empty)) }
        if route.queueDatas.isEmpty {
            return .failed(text + "; the route lists no broker", fix: Self.emptyView)
        }
        let fix =
            "if it should not be read-only, run hearsay undrain after a drain, or hearsay admin perm add after a wipe. Otherwise set brokerPermission=6 in broker.conf, or perm 6 with \(topicUpdate(topic, nameServers: path.nameServers))"
        if targets.isEmpty {
            // The drain of a repair must stay until the master has the topic again.
            let lacking = path.mastersLacking([topic])
            return lacking.isEmpty ? .failed(text, fix: fix) : .failed(text, blaming: stores(lacking))
        }
        // Producers follow an orderTopicConf whatever the permission. No answer shows why a broker is read-only.
        let closed = targets.filter { !wanted.contains($0) && !server.hasDrained($0) }
        return Verdict.ok(text).lacking(
            closed.isEmpty ? nil : "it is read-only on \(listed(closed)), where sends fail if brokerPermission is 4")
    }

    private func judgeMissing(_ server: ServerFacts, isElsewhere: Bool) -> Verdict {
        let lookup = server.lookups[topic]
        if server.isUnready(for: topic), let runs = path.unready.lastingRuns(of: server.address) {
            return .failed(
                "the NameServer has refused lookups as not ready in \(runs) runs in a row, and Java clients stay with it",
                fix: Suspect.checkPath(to: "this NameServer") + "; hearsay status shows why it is not ready. "
                    + "If you stop it, its clients use the others")
        }
        if lookup?.hasLostAllBrokers == true { return .notChecked("the NameServer has lost all brokers") }
        if lookup?.isNotReady == true {
            return .failed("the NameServer is not ready, and refuses the lookup", fix: ServerCheck.notReady)
        }
        if let right = server.missingRight(on: topic) { return .unanswered(right.text) }
        guard lookup?.code == ResponseCode.topicNotExist else {
            return .failed("the lookup fails: \(clipped(lookup?.reason ?? ""))", fix: "see the NameServer's log")
        }
        var text = "it has no route"
        if var state = server.reasons[topic], [.deleted, .dropped, .brokerLeft].contains(state.state) {
            state.wallMillis = nil
            text += ": \(TopicCause.text(of: state) { _ in "" })"
        }
        if server.hasNoBroker { return .notChecked(text + "; the NameServer has no broker") }
        if server.mayCreate(topic) != nil { text += "; a send may create it automatically" }
        // This server's own record comes first.
        let known = ([server] + servers).compactMap { $0.reasons[topic] }
            .first { [.deleted, .dropped, .brokerLeft].contains($0.state) }
        if known?.state == .deleted { return .failed(text, blaming: .deletion(creation: creation)) }
        if isElsewhere {
            let groups = Set(servers.flatMap { $0.routes[topic]?.queueDatas ?? [] }.map(\.brokerName)).sorted()
            return .failed(text, blaming: suspect(forQueuesOf: groups, missingAt: server))
        }
        if let broker = known?.broker {
            let isDropped = servers.contains { $0.reasons[topic]?.state == .dropped }
            return .failed(
                text, blaming: isDropped ? stores([broker]) : path.suspect(forMastersOf: [broker], missingAt: server))
        }
        let hint = nearestName(to: topic, among: server.topics.sorted()).map { "; did you mean '\($0)'?" } ?? ""
        return .failed(text + hint, blaming: .name(creation: creation))
    }
}

extension QueueData {
    var isReadable: Bool { perm & PermissionBits.read != 0 && readQueueNums > 0 }
}
