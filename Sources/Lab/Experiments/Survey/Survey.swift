import Basics
import ClusterConfiguration

/// One scenario for each single fault of a cluster. They run as the points of a sweep with one axis.
package struct Survey {
    package struct Case {
        /// Its `yaml` is a complete file, which includes the changes of the command line.
        package let scenario: Scenario
        /// The fault in words, without its length.
        let title: String
        /// Nil for the rolling restart, which has its own times.
        let length: Duration?

        package var point: [Scenario.Setting] { [.init(key: Survey.axis, value: scenario.name)] }
        /// Relative to the directory of the results.
        package var file: String { "faults/\(scenario.name).yaml" }
    }

    private static let axis = "fault"
    private static let ignoredKeys: Set<Substring> = ["faults", "checks", "vary", "answer", "question", "duration"]
    private static let defaultFile = """
        name: default
        title: Three sites, each with a node, a master, a producer and a member of one consumer group
        brokers: [{group: broker-a}, {group: broker-b}, {group: broker-c}]
        topics: [{name: Orders}]
        timings: {scan: 5s}
        clients:
          producers: {client: java, count: 3, rate: 1}
          consumers: {client: java, group: billing, count: 3}
        sites:
          dc1: [ns-1, broker-a, producer-1, consumer-1]
          dc2: [ns-2, broker-b, producer-2, consumer-2]
          dc3: [ns-3, broker-c, producer-3, consumer-3]

        """

    /// The scenario without faults and checks. Its `yaml` is the file as it was written.
    package private(set) var cluster: Scenario
    package private(set) var cases: [Case] = []
    /// The lines that all generated files share.
    private let sharedLines: String

    /// - Parameter path: a scenario file; nil for three sites.
    package init(path: String?, changes: [Scenario.Setting], lengths: [Duration]) throws {
        if let change = changes.first(where: { Self.ignoredKeys.contains($0.key.prefix { $0 != "." }) }) {
            throw ExperimentError("a survey ignores \(change.key); it derives the faults, and --for sets their length")
        }
        let name = path ?? "the default cluster"
        let bytes = try path.map(ConfigurationFile.read) ?? Array(Self.defaultFile.utf8)
        var document = try ConfigurationFile.document(in: bytes, name: name)
        if case .mapping(let entries) = document?.content {
            document?.content = .mapping(entries.filter { !Self.ignoredKeys.contains($0.key[...]) })
            if !entries.contains(where: { $0.key == "arms" }) { try document?.set(["arms"], to: "[stock, protect]") }
        }
        let (scenario, words) = try Scenario.read(&document, fileName: name, with: changes)
        guard scenario.clients.contains(where: \.isProducer), !scenario.clientFigures.isEmpty,
            case .mapping(let entries) = document?.content
        else {
            throw ExperimentError(
                "\(name): a survey needs producers, and must measure them or a consumer group; add clients: "
                    + "{producers: {client: java}, consumers: {client: java, group: billing, count: 3}}")
        }
        cluster = scenario
        cluster.yaml = String(decoding: bytes, as: UTF8.self)
        sharedLines = entries.filter { $0.key != "name" && $0.key != "title" }
            .map { "\($0.key): \($0.value.text)\n" }.joined()
        try addCases(SurveyFaults(scenario, words), lengths: lengths)
    }

    /// The unit of the generated times: 5 s with RocketMQ's timings. A fault then begins at 10 s, and the run ends 110 s after it.
    private var step: Duration {
        .milliseconds(max(1, max(cluster.longestHeartbeat, cluster.timings.routePoll).wholeMilliseconds / 6))
    }

    private mutating func addCases(_ faults: SurveyFaults, lengths: [Duration]) throws {
        guard faults.all.count * lengths.count < Sweep.pointLimit else {
            throw ExperimentError(
                "the survey has over \(Sweep.pointLimit) faults; use fewer lengths or a smaller cluster")
        }
        for length in lengths {
            for (name, title, entry) in faults.all {
                let scenario = try scenario(
                    "\(name)-\(length.text)", "For \(length.text), \(title)", "for: \(length.text), \(entry)", length)
                cases.append(Case(scenario: scenario, title: title, length: length))
            }
        }
        let (title, apart) = ("the nodes restart one by one", step * 12)
        let entry = "for: \(step.text), apart: \(apart.text), stop: nodes"
        let restart = try scenario("rolling-restart", "As in an upgrade, \(title)", entry, apart * cluster.nodes.count)
        cases.append(Case(scenario: restart, title: title, length: nil))
    }

    private func scenario(_ name: String, _ title: String, _ entry: String, _ length: Duration) throws -> Scenario {
        let yaml = """
            name: \(name)
            title: \(YAMLNode.scalar(title))
            duration: \((length + step * 24).text)
            \(sharedLines)faults:
              - {at: \((step * 2).text), \(entry)}

            """
        var scenario = try Scenario.parse(bytes: Array(yaml.utf8), fileName: "\(name).yaml")
        scenario.yaml = yaml
        return scenario
    }

    /// The sweep over all cases, without any run.
    package func sweep(runs: Int) throws(ExperimentError) -> Sweep {
        try Sweep([Variation(place: Self.axis, values: cases.map(\.scenario.name))], arms: cluster.arms, runs: runs)
    }
}
