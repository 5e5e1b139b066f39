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
    /// By group: the node that its master cannot reach.
    let cuts: [String: SimulatedNode]
    /// By group: the processes of nodes that have received its master's heartbeats.
    let witnesses: [String: [SimulatedPlatform]]

    /// The problems whose advice is to repair a broker, a broker's store, and the network to a node.
    private static let aboutBrokers: Set<Problem> = [
        .topicOutage, .unreachableTopics, .lostTopics, .masterless, .silentBroker, .excludedBroker, .silentPort,
        .autoDrained, .lostBroker,
    ]
    private static let aboutStores: Set<Problem> = [.unregisteredTopics, .droppedTopics]
    private static let aboutLinks: Set<Problem> = [.cutOffTopics, .noHeartbeats, .allBrokersCut, .noBrokers, .isolated]

    func mistakes(in model: ClusterModel) -> [String] {
        let verdict = Verdict(model)
        // A line for several brokers does not name each, so its findings are checked instead.
        let statements =
            verdict.problems.filter { $0.subject != nil }.map(\.statement)
            + model.findings.filter { $0.kind != .noBrokers }.map(\.statement) + verdict.differences.map(\.statement)
        return statements.filter { !isFair($0) }.map { "status: \($0.sentence); \($0.advice)" }
            + falseSummaries(in: model) + cluster.topicsInUse.flatMap(mistakes(about:))
    }

    /// The warnings, and the events that report a removal.
    func alarms(in model: ClusterModel, since start: WallTime) -> [String] {
        let removals: [EventKind] = [.expired, .connectionClosed, .unregistered, .learnedDropped, .putAside]
        let events = cluster.events(since: start).filter { removals.contains($0.kind) }
        return (Verdict(model).causes + events.map(\.headline)).map { "a planned step shows: \($0)" }
    }

    // MARK: What is broken

    private func master(_ group: String) -> StoryBroker? { cluster.masters.first { $0.identity.name == group } }

    /// A broker that no running node can hear from looks the same as one that is down.
    ///
    /// - Parameter name: a group, or `group:id`.
    private func isBroken(_ name: String) -> Bool {
        let parts = name.split(separator: ":").map(String.init)
        let broker = cluster.groups.joined().first {
            $0.identity.name == parts.first && "\($0.identity.brokerID)" == parts.dropFirst().first ?? "0"
        }
        guard let broker else { return false }
        return !broker.takesRequests || cluster.running.allSatisfy { $0 === cuts[broker.identity.name] }
    }

    private func isCutOff(_ node: String) -> Bool { cuts.values.contains { $0.host.name == node } }

    /// Whether a node has restarted since it last received a master that is cut from it. It then cannot know that it is listed.
    private func mayDoubtList(_ node: String) -> Bool {
        cuts.contains { group, cut in
            cut.host.name == node && witnesses[group]?.contains { $0 === cut.platform } != true
        }
    }

    // MARK: The screens

    private func isFair(_ statement: Statement) -> Bool {
        let (problem, subject) = (statement.problem, statement.values[.subject] ?? "")
        if Self.aboutBrokers.contains(problem) { return isBroken(subject) }
        if Self.aboutStores.contains(problem) {
            return master(subject)?.topics.isSuperset(of: cluster.topicsInUse) == false
        }
        if Self.aboutLinks.contains(problem) {
            let nodes = cluster.nodes.map(\.host.name).filter((statement.values[.nodes] ?? subject).contains)
            let doubtsList = statement.values[.unlisted] != nil || problem == .noBrokers
            return !nodes.isEmpty && nodes.allSatisfy(isCutOff) && (!doubtsList || nodes.contains(where: mayDoubtList))
        }
        return switch problem {
        case .nodeDown, .nodeHung: !cluster.running.contains { $0.host.name == subject }
        case .brokerlessTopics: cluster.masters.allSatisfy { isBroken($0.identity.name) }
        case .orderedOutage: isBroken(subject) || master(subject).map(takesKeyedSends) == false
        default: true
        }
    }

    private func takesKeyedSends(_ master: StoryBroker) -> Bool {
        master.topics.contains("keyed") && !master.isReadOnly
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
            let marked = model.nodes[node.index].reading.groupsWithFailingSends
            wrong += marked.filter { !failing.contains($0) && !isBroken($0) && master($0)?.topics.count == 3 }
                .map { "console: sends to \($0) fail via \(node.host.name)" }
        }
        guard !failingTopics.isEmpty else { return wrong }
        if Verdict(model).causes.isEmpty { wrong.append("status is OK, but sends of \(failingTopics) fail") }
        if let (count, healthy) = model.topicsInUse, count - healthy < failingTopics.count {
            wrong.append("\(healthy) of \(count) topics are healthy, but sends of \(failingTopics) fail")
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
        case .link(let groups, let node, let mayBeUnlisted):
            groups.allSatisfy { cuts[$0]?.address == node }
                && (!mayBeUnlisted || groups.contains { cuts[$0].map { mayDoubtList($0.host.name) } == true })
        case .stores(let groups, _): groups.allSatisfy { master($0)?.topics.contains(topic) == false }
        case .deletion: !cluster.masters.contains { $0.topics.contains(topic) && !isBroken($0.identity.name) }
        case .name: false
        }
    }
}
