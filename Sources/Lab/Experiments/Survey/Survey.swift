import Basics
import ClusterConfiguration

/// One scenario for each single fault of a cluster. They run as the points of a sweep with one axis.
package struct Survey {
    package struct Case: Sendable {
        /// Its `yaml` is a complete file, which includes the changes of the command line.
        package let scenario: Scenario
        let fault: SurveyFault
        /// Nil for a fault that has its own times.
        let length: Duration?

        package var point: [Scenario.Setting] { [.init(key: Survey.axis, value: scenario.name)] }
        /// Relative to the directory of the results.
        package var file: String { "faults/\(scenario.name).yaml" }
    }

    package enum Scope: Sendable {
        /// One fault of each main kind, with an answer on one screen.
        case brief
        case all
    }

    private static let axis = "fault"

    let cluster: SurveyedCluster
    let lengths: [Duration]
    let scope: Scope
    /// How many of the cluster's faults have no case.
    let leftOut: Int
    /// The likeliest fault is first.
    package private(set) var cases: [Case] = []

    package init(_ cluster: SurveyedCluster, lengths: [Duration], scope: Scope = .all) throws {
        (self.cluster, self.lengths, self.scope) = (cluster, lengths, scope)
        let all = SurveyFaults(cluster).all
        let faults = scope == .all ? all : Exposure(cluster).mainFaults(of: all)
        leftOut = all.count - faults.count
        guard faults.count * lengths.count < Sweep.pointLimit else {
            throw ExperimentError(
                "the survey has over \(Sweep.pointLimit) faults; use fewer lengths or a smaller cluster")
        }
        for fault in faults {
            let own: [Duration?] = fault.kind.hasOwnTimes ? [nil] : lengths.map(Optional.some)
            for length in own {
                let name = fault.name + (length.map { "-\($0.text)" } ?? "")
                cases.append(try makeCase(name, fault, length, in: cluster.document))
            }
        }
    }

    /// The arm that the cluster runs today, or the first one if `--arms` leaves that out.
    var comparedArm: Arm {
        cluster.scenario.arms.contains(cluster.present) ? cluster.present : cluster.scenario.arms[0]
    }

    /// The same fault in a changed cluster.
    func variant(of one: Case, named name: String, _ changes: [Scenario.Setting]) throws -> Case {
        var document = cluster.document
        for change in changes { try document.set(change.key.split(separator: ".")[...], to: change.value) }
        return try makeCase(name, one.fault, one.length, in: document)
    }

    /// The unit of the generated times: 5 s with RocketMQ's timings. A fault then begins at 10 s, and the run ends 110 s after it.
    private var step: Duration {
        let longest = max(cluster.scenario.longestHeartbeat, cluster.scenario.timings.routePoll)
        return .milliseconds(max(1, longest.wholeMilliseconds / 6))
    }

    private func makeCase(_ name: String, _ fault: SurveyFault, _ length: Duration?, in document: YAMLNode) throws
        -> Case
    {
        var span = length ?? SurveyFault.rejectLength
        var times = "for: \(span.text)"
        if fault.kind == .rollingRestart {
            (span, times) = (step * 12 * cluster.scenario.nodes.count, "for: \(step.text), apart: \((step * 12).text)")
        }
        guard case .mapping(let entries) = document.content else { preconditionFailure("a scenario is a mapping") }
        let shared = entries.filter { $0.key != "name" && $0.key != "title" }.map { "\($0.key): \($0.value.text)\n" }
        let title =
            length.map { "For \($0.text), \(fault.title)" } ?? fault.title.prefix(1).uppercased()
            + fault.title.dropFirst()
        let yaml = """
            name: \(name)
            title: \(YAMLNode.scalar(title))
            duration: \((span + step * 24).text)
            \(shared.joined())faults:
              - {at: \((step * 2).text), \(times), \(fault.entry)}

            """
        var scenario = try Scenario.parse(bytes: Array(yaml.utf8), fileName: "\(name).yaml")
        scenario.yaml = yaml
        return Case(scenario: scenario, fault: fault, length: length)
    }

    /// The sweep over all cases, without any run.
    func sweep(runs: Int) throws(ExperimentError) -> Sweep {
        let axis = Variation(place: Self.axis, values: cases.map(\.scenario.name))
        return try Sweep([axis], arms: cluster.scenario.arms, runs: runs)
    }
}
