import Basics
import ClusterConfiguration
import TerminalText

/// The subject of a survey: the whole cluster, and the scenario that simulates it.
package struct SurveyedCluster {
    private static let ignoredKeys: Set<Substring> = ["faults", "checks", "vary", "answer", "question", "duration"]
    /// Only topics with clients need to be simulated, so a file may list many more than a run can have.
    private static let topicLimit = 10_000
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

    /// Without faults and checks. Its `yaml` is the file as it was written.
    package private(set) var scenario: Scenario
    /// The source of `scenario`, with the changes of the command line.
    private(set) var document: YAMLNode
    let words: PartyWords
    private(set) var placement: Placement
    /// The arm that the cluster runs today. For a file, that is the first one.
    private(set) var present: Arm
    /// Nil unless it is a running cluster, or the saved model of one.
    package private(set) var record: ClusterRecord?
    /// `Placement.dependence`, by the names of the scenario's groups.
    private(set) var dependence: [String: Double] = [:]
    /// What every figure depends on, what is left out of this cluster, and the other assumptions.
    private var premises: [String] = [], omissions: [String] = [], details: [String] = []

    /// A sentence each. The most important is first, because one screen may not have room for all.
    var assumptions: [String] { premises + omissions + details }

    /// - Parameter path: a scenario file; nil for three sites.
    package init(path: String?, changes: [Scenario.Setting]) throws {
        let bytes = try path.map(ConfigurationFile.read) ?? Array(Self.defaultFile.utf8)
        if let path, let record = try ClusterRecord(ofModel: bytes, at: path) {
            try self.init(record, changes)
        } else {
            try self.init(bytes, name: path ?? "the default cluster", changes)
        }
    }

    /// - Parameter options: those with which a command reaches the cluster.
    package init(_ running: RunningCluster, options: [String] = [], changes: [Scenario.Setting]) throws {
        try self.init(ClusterRecord(running, options: options), changes)
    }

    private init(_ running: ClusterRecord, _ changes: [Scenario.Setting]) throws {
        let draft = ScenarioDraft(running)
        try self.init(Array(draft.yaml.utf8), name: "the scenario of \(running.name)", changes)
        (placement, present) = (running.placement, running.gossip ?? present)
        (record, dependence) = (running, draft.dependence)
        let today =
            running.gossip == nil ? "\(present.surveyName) stands for the cluster as it is" : "the nodes gossip already"
        premises.insert("Each address is a machine.", at: 0)
        omissions = running.omissions + draft.omissions + omissions
        details = running.notes + draft.notes + details + ["For the advice, \(today)."]
    }

    private init(_ bytes: [UInt8], name: String, _ changes: [Scenario.Setting]) throws {
        if let change = changes.first(where: { Self.ignoredKeys.contains($0.key.prefix { $0 != "." }) }) {
            throw ExperimentError("a survey ignores \(change.key); it derives the faults, and --for sets their length")
        }
        var root: YAMLNode?
        (scenario, words) = try Scenario.withTypingHints(for: bytes, fileName: name) { () throws(ConfigurationErrors) in
            root = try ConfigurationFile.document(in: bytes, name: name).map(Self.withoutFaults)
            return try Scenario.read(&root, fileName: name, with: changes, topicLimit: Self.topicLimit)
        }
        guard scenario.clients.contains(where: \.isProducer), !scenario.clientFigures.isEmpty, let root else {
            throw ExperimentError(
                "\(name): a survey needs producers, and must measure them or a consumer group; add clients: "
                    + "{producers: {client: java}, consumers: {client: java, group: billing, count: 3}}")
        }
        (document, placement, present) = (root, Placement(scenario, words), scenario.arms[0])
        scenario.yaml = String(decoding: bytes, as: UTF8.self)
        let hasKeys = scenario.clients.contains(where: \.isKeyed)
        premises = ["Sends are synchronous" + (hasKeys ? "." : " and without keys; keyed sends fail more often.")]
        (omissions, details) = (blindSpots, assumptionsOnReplicas)
        if document["clients"]?["firstNodes"] == nil { try document.set(["clients", "firstNodes"], to: "even") }
        dependence = Dictionary(zip(placement.groups.map(\.name), placement.dependence), uniquingKeysWith: max)
        try dropIdleTopics()
        // The marks "better" and "worse" compare with the first arm, and they are about gossip also if the cluster has it already.
        if present.protects, scenario.arms.contains(.stock) {
            scenario.arms = [.stock] + scenario.arms.filter { $0 != .stock }
            try document.set(["arms"], to: "[\(scenario.arms.map(\.rawValue).joined(separator: ", "))]")
        }
    }

    private static func withoutFaults(_ document: YAMLNode) -> YAMLNode {
        guard case .mapping(let entries) = document.content else { return document }
        var document = document
        document.content = .mapping(entries.filter { !ignoredKeys.contains($0.key[...]) })
        if document["arms"] == nil { try? document.set(["arms"], to: "[stock, protect]") }
        return document
    }

    private mutating func dropIdleTopics() throws {
        guard case .sequence(let entries) = document["topics"]?.content, entries.count > Scenario.Limits.topics else {
            return
        }
        let used = Set(scenario.clients.map(\.topic))
        let kept = zip(scenario.topics, entries).filter { used.contains($0.0.name) }
        try document.set(["topics"], to: "[\(kept.map(\.1.text).joined(separator: ", "))]")
        scenario.topics = kept.map(\.0)
    }

    /// What no run of the scenario can show.
    private var blindSpots: [String] {
        let topics = scenario.topics.map(\.name)
        let sent = Set(scenario.clients.filter(\.isProducer).map(\.topic))
        let read = Set(scenario.clients.filter { $0.group != nil }.map(\.topic))
        let located = words.sites.isEmpty ? scenario.everybody : words.sites.flatMap(\.parties)
        let outside = scenario.everybody.filter { !located.contains($0) }.map(scenario.name)
        var found: [String] = []
        func add(_ text: String, _ names: [String]) { if !names.isEmpty { found.append("\(text): \(listed(names)).") } }
        add("Topics without a producer show no harm in the simulation", topics.filter { !sent.contains($0) })
        add(
            "Topics without a consumer group show no duplicates or waits",
            topics.filter { sent.contains($0) && !read.contains($0) })
        if !outside.isEmpty {
            found.append("No cut between sites touches what is in no site: \(enumeration(outside)).")
        }
        return found
    }

    private var assumptionsOnReplicas: [String] {
        var found: [String] = []
        if scenario.replicas.contains(where: { $0.id != 0 && $0.elections != .dledger }) {
            found.append("Slaves are asynchronous. With SYNC_MASTER, the fault of a slave can also fail sends.")
        }
        if case let slaves = scenario.passiveSlaves, slaves.count > 1 {
            found.append(
                "Of the \(slaves.count) slaves that no client reads from, --all tries faults only on \(slaves[0].name)."
            )
        }
        if scenario.replicas.contains(where: { $0.elections == .controller }) {
            found.append("The controllers never lose their majority, even when a site dies.")
        }
        return found
    }
}

extension Arm {
    /// What a survey calls it.
    var surveyName: String {
        self == .stock ? "Apache's rule" : gossips ? "gossip (\(rawValue))" : "Hearsay without gossip"
    }

    /// Whether its gossip changes routes.
    var protects: Bool { self == .protect || self == .replicate }
}

extension YAMLNode {
    fileprivate subscript(key: String) -> YAMLNode? {
        if case .mapping(let entries) = content { entries.first { $0.key == key }?.value } else { nil }
    }
}
