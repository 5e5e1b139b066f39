import Basics
import Remoting

extension Limits {
    /// Brokers, each on a connection of its own.
    private static let connections = 8

    /// Heartbeats beside a C server that computes the CRC-32 and answers.
    func heartbeats() throws(LoadError) -> [LimitFigure] {
        var figures: [LimitFigure] = []
        for (topics, goal) in [(1_000, 0.9), (100, 0.95)] {
            let server = try startNode()
            defer { server.stop() }
            let limit = try ServerUnderTest.limit(limitServer, canned: nil, pinning: pinning)
            defer { limit.stop() }
            let settings = WorkloadSettings(fleet: Fleet(brokers: Self.connections, topics: topics))
            let plan = Workload.heartbeat.plan(settings)
            let readings = try alternation.run([Arm("node", server, plan), Arm("C", limit, plan)])
            figures += ratios("heartbeat, \(topics) topics", readings, atLeast: goal)
        }
        return figures
    }

    /// Lookups beside a C server that answers the same bytes.
    func lookups() throws(LoadError) -> [LimitFigure] {
        var settings = WorkloadSettings(fleet: Fleet(brokers: 2, topics: 2, spread: 2))
        settings.clients = Self.connections
        let plan = Workload.hit.plan(settings)
        let server = try startNode()
        defer { server.stop() }
        let limit = try ServerUnderTest.limit(
            limitServer, canned: Self.routeBody(settings.fleet), pinning: pinning)
        defer { limit.stop() }
        var figures: [LimitFigure] = []
        for (depth, goal) in [(1, 0.95), (16, 0.85)] {
            let paced = plan.paced(.closed(depth: depth))
            let readings = try alternation.run([Arm("node", server, paced), Arm("C", limit, paced)])
            figures += ratios("route of 2 brokers, depth \(depth)", readings, atLeast: goal)
        }
        return figures
    }

    /// What changed tables cost: with one topic in a hundred, with all, and with only a new DataVersion.
    func changedRegistrations() throws(LoadError) -> [LimitFigure] {
        var figures: [LimitFigure] = []
        for topics in [100, 1_000, 10_000].map(scaled) {
            let server = try startNode()
            defer { server.stop() }
            var settings = WorkloadSettings(
                fleet: Fleet(brokers: topics > 1_000 ? 4 : Self.connections, topics: topics))
            let heartbeat = Workload.heartbeat.plan(settings)
            settings.changed = .count(max(1, topics / 100))
            let changed = Workload.changed.plan(settings)
            settings.changed = .count(topics)
            let all = Workload.changed.plan(settings)
            settings.changed = .count(0)
            let readings = try alternation.run([
                Arm("heartbeat", server, heartbeat), Arm("changed", server, changed), Arm("all changed", server, all),
                Arm("new version", server, Workload.changed.plan(settings)),
            ]).map(\.measurement)
            let costs = readings.map(\.cpuMicroseconds)
            let wrong = wrongText(readings)
            for (change, cost) in [("only a new DataVersion", costs[3]), ("1 % changed", costs[1])] {
                figures.append(
                    LimitFigure(
                        "registration of \(topics.grouped) topics, \(change): CPU to a heartbeat",
                        .ratios(cost, to: costs[0]), "ratio",
                        detail: "\(cost.median.short) µs, heartbeat \(costs[0].median.short) µs\(wrong)"
                    ).atMost(1.5))
            }
            let size = Double(all.book.bodySize(of: all.traffics[0].lanes[0][0]))
            figures.append(
                LimitFigure(
                    "registration of \(topics.grouped) topics, all changed: body per CPU time",
                    Spread(costs[2].values.map { size / $0 }), "MB/s",
                    detail: "\(Int(size)) B, \(costs[2].median.short) µs of CPU each"
                ).atLeast(500))
        }
        return figures
    }

    /// Ratios pair by pair. The one of CPU time is judged: on a machine with other work it is the steadier one, and it does not
    /// depend on how fast the generator is.
    private func ratios(
        _ name: String, _ readings: [Measured], atLeast goal: Double
    ) -> [LimitFigure] {
        let (node, limit) = (readings[0].measurement, readings[1].measurement)
        let wrong = wrongText([node, limit])
        let isLimited = node.isGeneratorLimited || limit.isGeneratorLimited
        return [
            LimitFigure(
                "\(name): CPU of plain C to ours", .ratios(limit.cpuMicroseconds, to: node.cpuMicroseconds), "ratio",
                detail:
                    "C \(limit.cpuMicroseconds.median.short) µs, node \(node.cpuMicroseconds.median.short) µs a request\(wrong)"
            ).atLeast(goal),
            LimitFigure(
                "\(name): rate of ours to plain C", .ratios(node.perSecond, to: limit.perSecond), "ratio",
                detail: "node \(node.perSecond.median.short)/s, C \(limit.perSecond.median.short)/s"
                    + (isLimited ? "; \(GeneratorLoad.warning)" : "")),
        ]
    }

    /// The route of a fleet's topic as our node answers it.
    static func routeBody(_ fleet: Fleet) -> [UInt8] {
        var route = TopicRouteData()
        for broker in fleet.members(of: 0) {
            route.brokerDatas.append(
                BrokerData(
                    cluster: "\(fleet.label)-cluster", brokerName: fleet.name(of: broker),
                    brokerAddrs: [0: fleet.address(of: broker)]))
            route.queueDatas.append(
                QueueData(
                    brokerName: fleet.name(of: broker), readQueueNums: 8, writeQueueNums: 8, perm: 6, topicSysFlag: 0))
        }
        return route.encoded(.standard)
    }
}
