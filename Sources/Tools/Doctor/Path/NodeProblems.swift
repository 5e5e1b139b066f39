import Basics
import ClusterView
import NodeReport
import ProblemCatalogue
import Remoting

/// The critical problems that one Hearsay node reports, in the words of `hearsay status`.
struct NodeProblems {
    let reading: NodeReading
    private let status: NodeStatus
    private let port: UInt16
    private let model: ClusterModel
    /// The groups to which its routes lead no sends. A master that has only failed a probe still gets them.
    let closedGroups: Set<String>
    /// The lost masters of the groups that have no other broker.
    let lostGroups: [NodeStatus.Lost]
    private let drained: Set<String>
    /// The brokers' own addresses, by `ListedBroker.label`.
    private let addresses: [String: String]
    /// These two are by subject. The second has the indices of the critical findings.
    private let contests: [String: [ClusterDifference]]
    private let critical: [String: [Int]]

    init(_ status: NodeStatus, at address: Address) {
        var reading = NodeReading(name: "\(address)", address: address)
        reading.status = status
        self.reading = reading
        closedGroups = Set(reading.obstacles.filter { $0.obstacle != .masterFailed }.map(\.broker))
        let (model, names) = (ClusterModel(cluster: "", readings: [reading]), Set(status.brokers.map(\.name)))
        (self.status, port, self.model) = (status, address.port, model)
        lostGroups = (status.lost ?? []).filter { $0.id == 0 && !names.contains($0.name) && $0.isDrained != true }
        drained = Set((status.drained ?? []).map(\.name))
        addresses = Dictionary(status.brokers.map { ("\($0.name):\($0.id)", $0.address) }) { first, _ in first }
        contests = Dictionary(grouping: model.differences.filter { $0.kind == .duplicateID }, by: \.subject)
        critical = Dictionary(grouping: model.findings.indices.filter { model.findings[$0].level == .critical }) {
            model.findings[$0].subject
        }
    }

    /// The brokers whose registrations the node refuses, as one problem. Those of the cluster come before strangers.
    var refusedBrokers: ProblemGroup? {
        ProblemGroup.all(model.findings.filter { $0.kind == .refusedBroker }).first
    }

    var hasAbsentMaster: Bool { model.findings.contains { $0.kind == .absentMaster } }

    /// The warning that several RocketMQ clusters have the topic. A warning about many topics names only some.
    func sharing(of topic: String, with route: TopicRouteData) -> Statement? {
        let clusters = Set(route.brokerDatas.map(\.cluster)).sorted().listed
        return status.openFindings.items.filter { $0.problem == .sharedTopic }.first { finding in
            finding.topics.contains(topic) || finding.topicCount > finding.topics.count && finding.subject == clusters
        }?.statement
    }

    func isDrained(_ group: String) -> Bool { drained.contains(group) }

    /// An outage is no failure here. It may concern only the node's probes, and other steps test this client.
    ///
    /// - Parameters:
    ///   - topics: the client's. Unless it is empty, outages of other topics are left out.
    ///   - diagnosis: that of all nodes. An outage is left out if it shows that the node is cut off from the master.
    func verdicts(on broker: ListedBroker, topics: [String], _ diagnosis: Diagnosis?) -> [Verdict] {
        let role = "A slave also needs brokerRole=SLAVE, or it registers with id 0 whatever its brokerId"
        let contests = broker.id == 0 ? contests[broker.label] ?? [] : []
        let isCutOff = diagnosis?.brokenPart(from: broker.name, to: [reading.name])?.state.isCutOff == true
        let findings = findings(about: broker).filter {
            $0.kind != .topicOutage
                || !isCutOff && (topics.isEmpty || $0.members?.contains(where: topics.contains) == true)
        }
        return contests.map { .failed($0.text, fix: "\($0.advice). \(role)") }
            + findings.map { $0.kind == .topicOutage ? .ok($0.text) : .failed($0.text, fix: $0.advice) }
    }

    /// The critical ones, in the node's order.
    private func findings(about broker: ListedBroker) -> [ClusterFinding] {
        let own = addresses[broker.label] ?? broker.address
        let subjects = [broker.label, own] + (broker.id == 0 ? [broker.name] : [])
        let indices = Set(subjects + (status.views ?? []).map { "view \($0.name)" }).flatMap { critical[$0] ?? [] }
        return indices.sorted().map { model.findings[$0] }.filter { concerns($0, broker, at: own) }
    }

    /// - Parameter finding: about the broker itself, or about a view.
    private func concerns(_ finding: ClusterFinding, _ broker: ListedBroker, at own: String) -> Bool {
        let views = status.views ?? []
        guard let view = views.first(where: { finding.subject == "view \($0.name)" }) else { return true }
        // Behind a NAT, only the mapped address shows that the client uses a view.
        guard view.port == port || views.count == 1 && own != broker.address else { return false }
        return finding.members?.contains(broker.name)
            ?? view.clashes.contains { $0.split { " ,".contains($0) }.contains(broker.label[...]) }
    }
}

extension [ServerFacts] {
    /// Of the Hearsay nodes, and of the addresses that time out and so may hide one. Nil if no Hearsay node has answered.
    var diagnosis: Diagnosis? {
        let nodes = compactMap { $0.problems?.value?.reading }
        let silent = filter { $0.state == .fails(.silent) }.map {
            NodeReading(name: "\($0.address)", address: $0.address, error: PortFailure.silent.text)
        }
        return nodes.isEmpty ? nil : Diagnosis(nodes + silent)
    }
}
