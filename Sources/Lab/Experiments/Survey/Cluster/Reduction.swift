import TerminalText

/// The part of a cluster that is simulated: one topic for each shape of placement, within the limits of a scenario.
struct Reduction {
    /// Topics of one shape suffer in the same way, though from the faults of different brokers.
    private struct Shape: Hashable {
        /// By site, counted up to `manyMasters`.
        var masters: [String?: Int]
        var hasSlaves: Set<Bool>
        var isOnOneMachine: Bool, isFixed: Bool
    }

    /// With one master a topic stops, and with two it has no reserve. Higher numbers differ only by degree.
    private static let manyMasters = 3
    /// Each shape adds clients to every run, and faults to the survey.
    private static let shapeLimit = 8
    /// The cost of gossip grows with the square of the nodes, and a survey has many runs.
    private static let nodeLimit = 9
    /// Every idle queue is pulled and committed all the time.
    private static let queueLimit = 4

    private(set) var placement = Placement()
    /// For each topic of `placement`, how many topics it stands for, itself included.
    private(set) var weights: [Int] = []
    /// How the cluster was reduced, a sentence each.
    private(set) var notes: [String] = []
    /// The masters and topics that are not simulated, a sentence each.
    private(set) var omissions: [String] = []
    /// For each group of `placement`, its `Placement.dependence` in the whole cluster.
    private(set) var dependence: [Double] = []
    private let whole: Placement
    /// Indices of the whole cluster's groups.
    private var kept: Set<Int> = []

    init(_ whole: Placement) {
        self.whole = whole
        let all = whole.dependence
        let representatives = chooseTopics(by: all)
        for group in alternating(Array(whole.groups.indices)) where kept.count < Scenario.Limits.groups {
            kept.insert(group)
        }
        let groups = kept.sorted()
        dependence = groups.map { all[$0] }
        placement.nodes = Array(whole.nodes.prefix(Self.nodeLimit))
        placement.groups = groups.map { index in
            var group = whole.groups[index]
            group.replicas = Array(group.replicas.prefix(Scenario.Limits.replicas))
            return group
        }
        placement.topics = representatives.map {
            .init(
                name: $0.name, groups: $0.groups.compactMap(groups.firstIndex), queues: min($0.queues, Self.queueLimit))
        }
        let others = whole.groups.indices.filter { !kept.contains($0) }.map { whole.groups[$0].name }
        if !others.isEmpty { omissions.insert("Masters left out of the simulation: \(listed(others)).", at: 0) }
        noteLimit(Self.nodeLimit, of: [whole.nodes.count], "nodes")
        noteLimit(Scenario.Limits.groups, of: [whole.groups.count], "broker groups, from all sites in turn")
        noteLimit(Scenario.Limits.replicas, of: whole.groups.map(\.replicas.count), "replicas in a group")
        noteLimit(Self.queueLimit, of: representatives.map(\.queues), "queues of a topic on each broker")
    }

    private mutating func noteLimit(_ limit: Int, of counts: [Int], _ things: String) {
        guard let most = counts.max(), most > limit else { return }
        notes.append("The simulation is reduced to \(limit) of \(most) \(things).")
    }

    private func shape(of topic: Placement.Topic) -> Shape {
        let masters = topic.groups.map { whole.groups[$0].replicas[0] }
        return Shape(
            masters: Dictionary(grouping: masters, by: \.site).mapValues { min($0.count, Self.manyMasters) },
            hasSlaves: Set(topic.groups.map { whole.groups[$0].replicas.count > 1 }),
            isOnOneMachine: Set(masters.map(\.machine)).count == 1, isFixed: !topic.maySpread)
    }

    /// Takes the commonest shape and those with the fewest masters, and keeps the groups that they need.
    private mutating func chooseTopics(by dependence: [Double]) -> [Placement.Topic] {
        var shapes = Dictionary(grouping: whole.topics, by: shape).values.sorted {
            ($0[0].groups.count, $1.count, $0[0].name) < ($1[0].groups.count, $0.count, $1[0].name)
        }
        let commonest = shapes.remove(at: shapes.indices.max { shapes[$0].count < shapes[$1].count } ?? 0)
        let limit = min(Self.shapeLimit, Scenario.Limits.clients / max(1, whole.sites.count))
        var (chosen, leftOut) = ([Placement.Topic](), [String]())
        // A representative is on the master that most topics depend on. Among equal masters, representatives share theirs, so that
        // more brokers stay interchangeable.
        var shared: Set<Int> = []
        func rank(_ topic: Placement.Topic) -> (Double, Int) {
            (-(topic.groups.map { dependence[$0] }.max() ?? 0), topic.groups.count { !shared.contains($0) })
        }
        for alike in [commonest] + shapes {
            var topic = alike.min { rank($0) < rank($1) }!
            topic.queues =
                Dictionary(grouping: alike, by: \.queues).max { ($0.value.count, $0.key) < ($1.value.count, $1.key) }!
                .key
            let fresh = topic.groups.filter { !kept.contains($0) }.sorted { dependence[$0] > dependence[$1] }
            let ranked = alternating(topic.groups.filter(kept.contains) + fresh)
            let needed = kept.union(
                ranked.prefix(min(shape(of: topic).masters.values.reduce(0, +), Scenario.Limits.groups / 2)))
            guard chosen.count < max(1, limit), needed.count <= Scenario.Limits.groups else {
                leftOut += alike.map(\.name)
                continue
            }
            if topic.groups.count < whole.groups.count { shared.formUnion(topic.groups) }
            kept = needed
            chosen.append(topic)
            weights.append(alike.count)
        }
        if !leftOut.isEmpty {
            omissions.append(
                "The simulation is reduced to \(chosen.count) of \(shapes.count + 1) shapes of placement: the commonest, and "
                    + "those with the fewest masters. Nothing stands for \(listed(leftOut)).")
        }
        return chosen
    }

    /// The first group of each site, then the second of each, and so on.
    private func alternating(_ groups: [Int]) -> [Int] {
        var counts: [String?: Int] = [:]
        let turns = groups.map { group in
            let site = whole.groups[group].replicas[0].site
            counts[site, default: 0] += 1
            return (turn: counts[site, default: 0], group: group)
        }
        return turns.sorted { $0.turn < $1.turn }.map(\.group)
    }
}
