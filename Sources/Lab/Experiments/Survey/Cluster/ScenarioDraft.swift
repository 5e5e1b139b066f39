import ClusterConfiguration
import TerminalText

/// Writes the scenario file of a running cluster. Each topic gets a producer and a member of its own group at each site.
struct ScenarioDraft {
    private(set) var yaml = ""
    /// What the file assumes, a sentence each.
    private(set) var notes: [String]
    /// What the file leaves out, a sentence each.
    let omissions: [String]
    /// See `Reduction.dependence`; by the name that a group has in the file.
    private(set) var dependence: [String: Double] = [:]
    private var placement: Placement
    private let weights: [Int]
    /// Groups, machines and sites share their names with nodes, clients and the collective words.
    private var taken = Set(
        "nodes brokers clients everybody masters slaves producers consumers majority minority others nobody and null"
            .split(separator: " ").map(String.init))

    init(_ cluster: ClusterRecord) {
        let reduction = Reduction(cluster.placement)
        (placement, weights, notes) = (reduction.placement, reduction.weights, reduction.notes)
        omissions = reduction.omissions
        for number in 1...Scenario.Limits.clients {
            taken.formUnion(["ns", "producer", "consumer"].map { "\($0)-\(number)" })
        }
        for (index, group) in placement.groups.enumerated() { placement.groups[index].name = name(group.name, .label) }
        for (index, topic) in placement.topics.enumerated() where !NameRule.topic.allows(topic.name) {
            placement.topics[index].name = name(topic.name, .topic)
        }
        dependence = Dictionary(uniqueKeysWithValues: zip(placement.groups.map(\.name), reduction.dependence))
        let arms: [Arm] = cluster.gossip.map { [$0, .stock] } ?? [.stock, .protect]
        let head = [
            "# Written by hearsay experiment survey, which replaces it when it reads the cluster again. Edit a copy, and",
            "# survey that. hearsay experiment new explains every key.",
            "name: \(Self.scalar(Self.word(cluster.name)))",
            "title: \(YAMLNode.scalar("Cluster \(Self.word(cluster.name)), as its NameServers listed it"))",
            "arms: \(Self.list(arms.map(\.rawValue)))  # the first stands for the cluster as it is",
            "timings: {scan: 5s}",
            "nodes: \(placement.nodes.count)",
        ]
        let locations = machineLines() + siteLines()
        yaml = (head + brokerLines + topicLines + clientLines + locations).map { $0 + "\n" }.joined()
        notes += assumptions
    }

    private var assumptions: [String] {
        let topics = zip(placement.topics, weights).map { "\($0.name) (\($1))" }
        let clients =
            placement.sites.count > 1
            ? "a Java producer and a member of one consumer group at each site"
            : "a Java producer and a consumer group of two members"
        return [
            "One topic stands for all that are placed alike: \(enumeration(topics)). System topics are left out.",
            "All simulated topics have the same traffic, so a share of failed sends is not a share of your topics.",
            "Each simulated topic has \(clients). A producer sends once a second, and clients list all nodes.",
            "Timings are RocketMQ's defaults, without fast failover; --set changes that.",
        ]
    }

    private var brokerLines: [String] {
        ["brokers:"]
            + placement.groups.map { group in
                let elections = group.elections.map { ", elections: \($0.rawValue)" } ?? ""
                return "  - {group: \(Self.scalar(group.name)), replicas: \(group.replicas.count)\(elections)}"
            }
    }

    private var topicLines: [String] {
        ["topics:"]
            + zip(placement.topics, weights).map { topic, weight in
                let names = topic.groups.map { placement.groups[$0].name }
                let groups = names.count == placement.groups.count ? "" : ", groups: \(Self.list(names))"
                return "  - {name: \(Self.scalar(topic.name)), queues: \(topic.queues)\(groups)}"
                    + "  # stands for \(counted(weight, "topic"))"
            }
    }

    /// For each topic. A lone member could not disagree with another one about the queues, so a group has at least two.
    private var clientCounts: (producers: Int, consumers: Int) {
        (max(1, placement.sites.count), max(2, placement.sites.count))
    }

    private var clientLines: [String] {
        let (topics, counts) = (placement.topics.map { Self.scalar($0.name) }, clientCounts)
        let producers = topics.map { "    - {client: java, topic: \($0), count: \(counts.producers), rate: 1}" }
        let consumers = topics.enumerated().map {
            "    - {client: java, topic: \($1), count: \(counts.consumers), group: group-\($0 + 1)}"
        }
        return ["clients:", "  producers:"] + producers + ["  consumers:"] + consumers
    }

    private func servers(where isThere: (Placement.Place) -> Bool) -> [String] {
        let nodes = placement.nodes.indices.map { "ns-\($0 + 1)" }
        let brokers = placement.groups.flatMap { group in group.replicas.indices.map { "\(group.name):\($0)" } }
        return zip(nodes + brokers, placement.places).filter { isThere($1) }.map(\.0)
    }

    /// A machine with one process needs no name: the faults of that process cover it.
    private mutating func machineLines() -> [String] {
        let lines = placement.machines.compactMap { machine -> String? in
            let members = servers { $0.machine == machine }
            return members.count > 1 ? "  \(unused(Self.word("host-" + machine))): \(Self.list(members))" : nil
        }
        return lines.isEmpty ? [] : ["machines:"] + lines
    }

    private mutating func siteLines() -> [String] {
        let (sites, topics, counts) = (placement.sites, placement.topics.count, clientCounts)
        let lines = sites.enumerated().map { index, site in
            let clients = [("producer", counts.producers), ("consumer", counts.consumers)].flatMap { role, count in
                stride(from: index, to: topics * count, by: sites.count).map { "\(role)-\($0 + 1)" }
            }
            let members = servers { $0.site == site } + clients
            return "  \(Self.scalar(name(site, .word))): \(Self.list(members))"
        }
        return lines.isEmpty ? [] : ["sites:"] + lines
    }

    // MARK: Names

    /// The real name if a scenario allows it, or else a similar one.
    private mutating func name(_ real: String, _ rule: NameRule) -> String {
        let name = unused(rule.allows(real) ? real : Self.word(real))
        if name != real { notes.append("\(quoted(real)) is called \(name) in the simulation.") }
        return name
    }

    private mutating func unused(_ wanted: String) -> String {
        var (name, number) = (wanted, 1)
        while !taken.insert(name).inserted {
            number += 1
            name = "\(Self.word(wanted))-\(number)"
        }
        return name
    }

    /// A name that every rule allows, with room for a number.
    private static func word(_ text: String) -> String {
        let word = text.split { !$0.isASCII || !($0.isLetter || $0.isNumber) }.joined(separator: "-")
        return word.isEmpty ? "unnamed" : String(word.prefix(48))
    }

    private static func scalar(_ name: String) -> String {
        YAMLNode.scalar(name, isQuoted: name.lowercased() == "null")
    }

    private static func list(_ names: [String]) -> String { "[\(names.map(scalar).joined(separator: ", "))]" }
}
