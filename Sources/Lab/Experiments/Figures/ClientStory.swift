/// What one client went through: whom it asked, what its route was worth, and what that cost.
struct ClientStory {
    /// The route that it holds, against who lives.
    struct Standing: Hashable {
        var lacksLiving = false
        var holdsDead = false
    }

    /// From when on it had its routes from which node.
    private(set) var asked: [(time: Double, node: Int)] = []
    /// Each until the next.
    private(set) var standings: [(time: Double, standing: Standing)] = []
    /// Seconds of its sends that were repeated or given up.
    private(set) var timeLost = 0.0
    /// Clients keep it when they are told that there is none; nil before the first, and when their process has ended.
    private var route: [Int]?

    /// One for each client of the scenario.
    static func all(in history: [HistoryEvent], of scenario: Scenario) -> [ClientStory] {
        var stories = scenario.clients.map { _ in ClientStory() }
        let holders = scenario.clients.indices.map(scenario.holders)
        var truth = GroundTruth(scenario)
        for event in history {
            switch event.kind {
            case .asks(let client, let node): stories[client].asked.append((event.time, node))
            case .send(let client, let outcome)
            where event.time >= 0 && (outcome.attempts > 1 || outcome.broker == nil):
                stories[client].timeLost += outcome.latencyMillis / 1_000
            case .route(let client, .brokers(let named)): stories[client].route = named
            case .process(.client(let client), .down): stories[client].route = nil
            case .process: _ = truth.take(event)
            default: continue
            }
            for client in stories.indices { stories[client].judge(holders[client], truth, at: event.time) }
        }
        return stories
    }

    private mutating func judge(_ holders: [Int], _ truth: GroundTruth, at time: Double) {
        var standing = Standing()
        if let route {
            standing.lacksLiving = holders.contains { truth.brokers[$0] == .up && !route.contains($0) }
            standing.holdsDead = route.contains { truth.brokers[$0] != .up }
        }
        if standing != standings.last?.standing { standings.append((time, standing)) }
    }

    /// For how long something was so, from time 0 on.
    func time(_ isSo: (Standing) -> Bool, until end: Double) -> Double {
        zip(standings, standings.dropFirst().map(\.time) + [end]).reduce(0) { sum, span in
            sum + (isSo(span.0.standing) ? max(0, min(span.1, end) - max(span.0.time, 0)) : 0)
        }
    }

    /// The nodes that it had its routes from at some moment of this time.
    func nodes(during time: ClosedRange<Double>) -> [Int] {
        (asked.filter { $0.time < time.lowerBound }.suffix(1) + asked.filter { time.contains($0.time) }).map(\.node)
    }
}

extension Scenario {
    /// The replicas that hold a client's topic.
    func holders(for client: Int) -> [Int] {
        let groups = topics.first { $0.name == clients[client].topic }?.groups ?? []
        return replicas.indices.filter { groups.contains(replicas[$0].group) }
    }
}
