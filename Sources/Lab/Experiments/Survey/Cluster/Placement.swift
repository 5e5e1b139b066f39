/// Where nodes and brokers run, and which groups have each topic. Unlike a scenario, it has no limit on its size.
struct Placement: Codable {
    struct Place: Hashable, Codable {
        var machine: String?, site: String?
    }

    struct Group: Codable {
        var name: String
        /// The master is first.
        var replicas: [Place]
        var elections: Scenario.Elections?

        /// Whether it has a master again when the replicas at these positions are dead.
        func survives(_ dead: [Int]) -> Bool {
            switch elections {
            case nil: !dead.contains(0)
            case .controller: dead.count < replicas.count
            case .dledger: 2 * dead.count < replicas.count
            }
        }
    }

    struct Topic: Codable {
        var name: String
        /// Ascending indices of `groups`; never empty.
        var groups: [Int]
        var queues: Int
        /// Whether it is known to be ordered, FIFO, static or invalid.
        var isFixed = false

        /// False if `admin topic create --spread` is known to refuse it.
        var maySpread: Bool { !isFixed && groups.count * queues > 1 }
    }

    var nodes: [Place] = []
    var groups: [Group] = []
    var topics: [Topic] = []
    /// Whether NameServers were read that do not show which topics are FIFO.
    var hidesFIFO = false

    var places: [Place] { nodes + groups.flatMap(\.replicas) }
    var sites: [String] { Set(places.compactMap(\.site)).sorted() }
    var machines: [String] { Set(places.compactMap(\.machine)).sorted() }

    /// For each group, how much the topics depend on its master. The whole part counts the topics that its death stops, and the
    /// fraction is its share of the other topics.
    var dependence: [Double] {
        var (stopped, shares) = (groups.map { _ in 0.0 }, groups.map { _ in 0.0 })
        for topic in topics {
            for group in topic.groups {
                if topic.groups.count == 1, !groups[group].survives([0]) {
                    stopped[group] += 1
                } else {
                    shares[group] += 1 / Double(topic.groups.count)
                }
            }
        }
        return zip(stopped, shares).map { $0 + $1 / Double(topics.count + 1) }
    }
}

extension Placement {
    init(_ scenario: Scenario, _ words: PartyWords) {
        func place(_ party: Party) -> Place {
            Place(
                machine: words.machines.first { $0.parties.contains(party) }?.name,
                site: words.sites.first { $0.parties.contains(party) }?.name)
        }
        let masters = scenario.replicas.filter { $0.id == 0 }
        nodes = scenario.nodes.indices.map { place(.node($0)) }
        groups = masters.map { master in
            let members = scenario.replicas.indices.filter { scenario.replicas[$0].group == master.group }
            return Group(name: master.group, replicas: members.map { place(.broker($0)) }, elections: master.elections)
        }
        topics = scenario.topics.map { topic in
            Topic(
                name: topic.name, groups: masters.indices.filter { topic.groups.contains(masters[$0].group) },
                queues: topic.queues)
        }
    }
}
