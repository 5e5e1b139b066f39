import Basics
import BrokerAgent
import NodeReport
import ProblemCatalogue
import Simulator

@testable import ClusterView
@testable import Doctor

/// Compares what the screens blame with what a story has broken. Each check returns its mistakes.
///
/// `status` and the console's stream show one `ClusterModel`, and `route` and `explain` show the same causes.
struct StoryBlame {
    let cluster: StoryCluster
    let damage: StoryDamage

    /// What `status` blames although it is sound. This must hold at every moment.
    func mistakes(in model: ClusterModel) -> [String] {
        let found = Verdict(model).attribution
        let own =
            found.findings.filter { $0.explainedBy == nil }.map(\.statement)
            + found.differences.filter { $0.explainedBy == nil }.map { DifferenceGroup([$0]).statement }
        // A line for several brokers names none of them, so only the parts of such a cause are checked.
        let advised = found.causes.compactMap(\.remedy).filter { $0.values[.count] == nil }
        return (own + advised).compactMap(mistake) + found.causes.compactMap(mistake)
    }

    /// What must hold once the nodes have had time to notice a step.
    func settledMistakes(in model: ClusterModel) -> [String] { falseSummaries(in: model) + mistakesAboutTopics() }

    /// What `route`, `explain` and `doctor` blame although it is sound.
    func mistakesAboutTopics() -> [String] { cluster.topicsInUse.flatMap(mistakes(about:)) }

    /// The warnings, and the events that report a removal.
    func alarms(in model: ClusterModel, since start: WallTime) -> [String] {
        let removals: [EventKind] = [.expired, .connectionClosed, .unregistered, .learnedDropped, .putAside]
        let events = cluster.events(since: start).filter { removals.contains($0.kind) }
        return (Verdict(model).causes + events.map(\.headline)).map { "a planned step shows: \($0)" }
    }

    // MARK: What is broken

    private func master(_ group: String) -> StoryBroker? { cluster.masters.first { $0.identity.name == group } }

    private func isBroken(_ group: String) -> Bool { damage.has("broker \(group):0") || damage.has("port \(group):0") }

    // MARK: The screens

    private func mistake(_ cause: ClusterCause) -> String? {
        let sound = cause.parts.filter { part in
            let name = part.drop { $0 != " " }.dropFirst()
            // The advice of these two states names the network too.
            let others =
                cause.state == .unreachable
                ? ["operator \(name)"]
                : cause.state == .outOfSight ? cluster.nodes.map { "link \(name) \($0.host.name)" } : []
            return !([part] + others).contains(where: damage.has)
        }
        return sound.isEmpty
            ? nil
            : "status: \(cause.state) blames \(sound): \(cause.line.headline), \(cause.line.effects.map(\.headline))"
    }

    private func mistake(_ statement: Statement) -> String? {
        guard let blamed = parts(blamedBy: statement) else { return "status: unknown problem \(statement.problem)" }
        // No story breaks a namesrvAddr, but no screen can know that.
        let isAboutLink = [.noHeartbeats, .cutOffTopics, .allBrokersCut, .noBrokers].contains(statement.problem)
        let namesPath = statement.advice.contains(/namesrvAddr.*network.*log/)
        let isFair = blamed.allSatisfy { $0.contains(where: damage.has) } && (namesPath || !isAboutLink)
        return isFair ? nil : "status: \(statement.sentence); \(statement.advice)"
    }

    private func nodes(in statement: Statement) -> [SimulatedNode] {
        let names = statement.values[.nodes] ?? statement.values[.subject] ?? ""
        return cluster.nodes.filter { names.contains($0.host.name) }
    }

    /// The parts that its advice is about. Of each list, one part must be broken. Nil for a problem that no story should cause.
    private func parts(blamedBy statement: Statement) -> [[String]]? {
        let (subject, nodes) = (statement.values[.subject] ?? "", nodes(in: statement))
        let broker = subject.contains(":") ? subject : "\(subject):0"
        let brokers = cluster.groups.joined()
        func links(to node: SimulatedNode) -> [String] { brokers.map { StoryDamage.link($0, node) } }
        func silence(of node: String) -> [String] { ["node \(node)", "operator \(node)"] }
        func gossip(_ node: String) -> String { "peers " + [subject, node].sorted().joined(separator: " ") }
        switch statement.problem {
        case .topicOutage, .lostTopics, .masterless, .masterLost, .masterSilent, .stoppedMaster, .actingMaster,
            .silentBroker, .excludedBroker, .lostBroker, .brokerSilent, .unregistered, .stoppedBroker, .absentMaster:
            return [["broker \(broker)"]]
        case .unreachableTopics, .autoDrained: return [["broker \(broker)", "port \(broker)"]]
        case .silentPort: return [["port \(broker)"]]
        case .unregisteredTopics, .droppedTopics: return [["store \(broker)"]]
        case .orderedOutage: return [["broker \(broker)", "port \(broker)", "store \(broker)"]]
        case .orderedTopic:
            return (statement.values[.brokers] ?? "").split(separator: ", ").map {
                ["broker \($0):0", "store \($0):0"]
            }
        case .brokerlessTopics: return cluster.masters.map { ["broker \($0.label)"] }
        case .contested, .duplicateID: return [["name \(broker)"]]
        case .noHeartbeats: return nodes.map { ["link \(broker) \($0.host.name)"] }
        case .cutOffTopics, .allBrokersCut, .noBrokers: return nodes.map(links)
        case .isolated, .partition: return [cluster.nodes.map { gossip($0.host.name) }]
        case .noLink: return nodes.map { [gossip($0.host.name)] }
        case .nodeDown, .nodeUnseen: return [silence(of: subject)]
        case .allNodesDown: return nodes.map { silence(of: $0.host.name) }
        case .masterOutOfReach, .brokerOutOfSight: return [cluster.nodes.flatMap { silence(of: $0.host.name) }]
        case .unmappedBroker, .viewOutage: return [["view \(subject)"]]
        // Their advice is to wait, to look closer, or to complete an operator's own change.
        case .notReady, .awaitsMasters, .justStarted, .copiedBrokers, .routesDiffer, .missingTopic, .unprobedBroker,
            .rejectedProbes,
            .drained, .wiped, .topic, .content, .permission, .keyValue, .drainDiffers, .versionOnly, .staleQueues:
            return []
        default: return nil
        }
    }

    /// "OK" and "healthy" although sends fail at a master, and the console's mark "sends fail" although they do not.
    private func falseSummaries(in model: ClusterModel) -> [String] {
        var (failingTopics, wrong) = (Set<String>(), [String]())
        for node in cluster.running {
            var failing: Set<String> = []
            for topic in cluster.topicsInUse {
                let sends = cluster.send(to: topic, through: node)
                let groups = sends.writable.subtracting(sends.stored)
                failing.formUnion(groups)
                if !groups.isEmpty, cluster.asked.contains(where: { $0 === node }) { failingTopics.insert(topic) }
            }
            let marked = model.nodes[node.index].groupsWithFailingSends
            wrong += marked.filter { !failing.contains($0) && !isBroken($0) && master($0)?.topics.count == 3 }
                .map { "console: sends to \($0) fail via \(node.host.name)" }
        }
        guard !failingTopics.isEmpty else { return wrong }
        if Verdict(model).causes.isEmpty { wrong.append("status is OK, but sends of \(failingTopics) fail") }
        if let topics = model.topicsInUse, topics.count - topics.healthy < failingTopics.count {
            wrong.append("\(topics.healthy) of \(topics.count) topics are healthy, but sends of \(failingTopics) fail")
        }
        return wrong
    }

    private func mistakes(about topic: String) -> [String] {
        let similar = "a similar name"
        let causes = cluster.causes(of: topic, at: cluster.running, nearest: similar)
        let report = cluster.examine(topic, through: cluster.running)
        return causes.filter { $0.text.contains(similar) }.map { "route: \($0.text)" }
            + report.steps.filter { $0.suspect.map { !isFair($0, about: topic) } == true }
            .map { "doctor: \($0.text); \($0.fix ?? "")" }
    }

    private func isFair(_ suspect: Suspect, about topic: String) -> Bool {
        switch suspect {
        case .masters(let groups): groups.allSatisfy(isBroken)
        case .link(let groups, let node):
            cluster.nodes.contains { cut in
                cut.address == node && groups.allSatisfy { damage.has("link \($0):0 \(cut.host.name)") }
            }
        case .pending: true
        case .outOfSight: cluster.nodes.contains { damage.has("node \($0.host.name)") }
        case .copiedNames(let groups): groups.allSatisfy { damage.has("name \($0):0") }
        case .stores(let groups, _): groups.allSatisfy { master($0)?.topics.contains(topic) == false }
        case .deletion: !cluster.masters.contains { $0.topics.contains(topic) && !isBroken($0.identity.name) }
        case .name: false
        }
    }
}
