import Basics
import ClusterView
import NodeReport
import ProblemCatalogue

/// The critical problems that one Hearsay node reports, in the words of `hearsay status`.
struct NodeProblems {
    let reading: NodeReading
    private let status: NodeStatus
    private let port: UInt16
    private let model: ClusterModel
    /// The groups to which its routes lead no sends. A master that has only failed a probe still gets them.
    let closedGroups: [String]

    init(_ status: NodeStatus, at address: Address) {
        var reading = NodeReading(name: "\(address)", address: address)
        reading.status = status
        self.reading = reading
        closedGroups = reading.obstacles.filter { $0.obstacle != .masterFailed }.map(\.broker)
        (self.status, port, model) = (status, address.port, ClusterModel(cluster: "", readings: [reading]))
    }

    /// The brokers of the cluster whose registrations the node refuses, as one problem.
    var refusedBrokers: ProblemGroup? {
        ProblemGroup.all(model.findings.filter { $0.kind == .refusedBroker }).first
    }

    func isDrained(_ group: String) -> Bool { status.drained?.contains { $0.name == group } == true }

    /// The lost masters of the groups that have no other broker.
    var lostGroups: [NodeStatus.Lost] {
        (status.lost ?? []).filter { lost in lost.id == 0 && !status.brokers.contains { $0.name == lost.name } }
    }

    /// An outage is no failure here. It may concern only the node's probes, and other steps test this client.
    ///
    /// - Parameters:
    ///   - topics: the client's. Unless it is empty, outages of other topics are left out.
    ///   - diagnosis: that of all nodes. An outage is left out if it shows that the node is cut off from the master.
    func verdicts(on broker: ListedBroker, topics: [String], _ diagnosis: Diagnosis?) -> [Verdict] {
        let role = "A slave also needs brokerRole=SLAVE, or it registers with id 0 whatever its brokerId"
        let contests = model.differences.filter {
            $0.kind == .duplicateID && broker.id == 0 && $0.subject == broker.label
        }
        let isCutOff = diagnosis?.brokenPart(from: broker.name, to: [reading.name])?.state.isCutOff == true
        let findings = model.findings.filter {
            $0.kind != .topicOutage
                || !isCutOff && (topics.isEmpty || $0.members?.contains(where: topics.contains) == true)
        }
        return contests.map { .failed($0.text, fix: "\($0.advice). \(role)") }
            + findings.filter { $0.level == .critical && concerns($0, broker) }.map {
                $0.kind == .topicOutage ? .ok($0.text) : .failed($0.text, fix: $0.advice)
            }
    }

    private func concerns(_ finding: ClusterFinding, _ broker: ListedBroker) -> Bool {
        let own = status.brokers.first { $0.name == broker.name && $0.id == broker.id }?.address ?? broker.address
        let views = status.views ?? []
        guard let view = views.first(where: { finding.subject == "view \($0.name)" }) else {
            return [broker.label, own].contains(finding.subject) || finding.subject == broker.name && broker.id == 0
        }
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
