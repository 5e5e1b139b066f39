/// Recognises faults that differ only by interchangeable parties.
///
/// The cluster is a graph. A party's colour is its settings without its name, and edges say what two parties share. A fault adds edges.
/// Colour refinement then mixes the colours of its neighbours into each party's colour, until that separates no more parties.
/// Machines and sites are not in the graph: they only decide what a fault hits.
struct ClusterSymmetry {
    private typealias Edge = (from: Int, to: Int, label: Int)

    private let numbers: [Party: Int]
    private var colours: [Int] = []
    private var edges: [Edge] = []

    init(_ scenario: Scenario) {
        numbers = Dictionary(uniqueKeysWithValues: zip(scenario.everybody, 0...))
        colours = scenario.nodes.indices.map { hash("node", scenario.measures(.node($0))) }
        func replicas(of groups: [String]) -> [Party] {
            scenario.replicas.indices.filter { groups.contains(scenario.replicas[$0].group) }.map(Party.broker)
        }
        for (index, replica) in scenario.replicas.enumerated() {
            let queues = scenario.topics.filter { $0.groups.contains(replica.group) }.map(\.queues).sorted()
            let heartbeat = replica.heartbeat ?? scenario.timings.heartbeat
            colours.append(hash(replica.id == 0, heartbeat, replica.elections, queues))
            connect(.broker(index), replicas(of: [replica.group]), "group")
        }
        for (index, client) in scenario.clients.enumerated() {
            let (party, topic) = (Party.client(index), scenario.topics.first { $0.name == client.topic })
            colours.append(hash(client.role, client.isJava, client.isProxy, client.isKeyed, scenario.measures(party)))
            connect(party, (client.nodes ?? Array(scenario.nodes.indices)).map(Party.node), "asks")
            connect(party, replicas(of: topic?.groups ?? []), "uses \(topic?.queues ?? 0) queues")
            for (number, other) in scenario.clients.enumerated() where other.topic == client.topic {
                connect(party, [.client(number)], other.group == client.group ? "group" : "topic")
            }
        }
    }

    private mutating func connect(_ party: Party, _ others: [Party], _ label: String) {
        edges += others.map { (numbers[party]!, numbers[$0]!, hash(label)) }
    }

    /// Equal for interchangeable faults, within one process. A fault of a process is a link from that party to itself.
    func signature(of links: [Link], action: String) -> Int {
        let edges: [Edge] = edges + links.map { (numbers[$0.from]!, numbers[$0.to]!, hash(action)) }
        var colours = colours
        while true {
            var next = colours.map { hash($0) }
            for edge in edges {
                next[edge.from] &+= (edge.label &+ colours[edge.to]).hashValue
                next[edge.to] &+= (edge.label &- colours[edge.from]).hashValue
            }
            if Set(next).count <= Set(colours).count { return hash(next.sorted()) }
            colours = next
        }
    }
}

private func hash(_ values: any Hashable...) -> Int {
    var hasher = Hasher()
    for value in values { value.hash(into: &hasher) }
    return hasher.finalize()
}
