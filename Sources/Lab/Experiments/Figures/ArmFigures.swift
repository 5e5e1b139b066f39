import Basics

/// From what happened in one arm to its figures.
package enum ArmFigures {
    /// Computes every figure that has a value in this arm; the definitions are `Figure.definition`.
    ///
    /// - Parameter history: in the order of time. What it does not tell is as it was when everybody was up and agreed:
    ///   processes run, nodes list all brokers.
    package static func compute(_ history: [HistoryEvent], of scenario: Scenario, arm: Arm) -> [Figure: Double] {
        result(history, of: scenario, arm: arm).figures
    }

    /// The same with the lower bounds.
    static func result(_ history: [HistoryEvent], of scenario: Scenario, arm: Arm) -> ArmResult {
        var end = scenario.duration.inSeconds
        if let ended = history.last(where: { $0.kind == .ended }) { end = ended.time }
        var registry = RegistryFigures(scenario, comparesNodes: arm.gossips)
        var clients = ClientFigures(scenario)
        for event in history where event.time <= end {
            registry.take(event)
            clients.take(event, living: registry.truth)
        }
        var values = registry.values(until: end).merging(clients.values(until: end)) { first, _ in first }
        let measured = scenario.clients.indices.filter { scenario.measures(.client($0)) }
        let all = ClientStory.all(in: history, of: scenario)
        let stories = measured.map { all[$0] }
        values[.routeLacking] = stories.map { $0.time(\.lacksLiving, until: end) }.max()
        values[.routeStale] = stories.map { $0.time(\.holdsDead, until: end) }.max()
        if measured.contains(where: { scenario.clients[$0].isProducer }) {
            values[.sendTimeLost] = stories.reduce(0) { $0 + $1.timeLost }
        }
        for group in GroupStory.all(in: history, of: scenario) where group.members.contains(where: measured.contains) {
            values.merge(group.figures(until: end), uniquingKeysWith: max)
        }
        var result = ArmResult(
            arm: arm, history: history, figures: values.filter { scenario.reasonNotMeasured($0.key) == nil })
        result.lowerBounds = registry.lowerBounds
        return result
    }
}

extension Arm {
    /// Whether its nodes compare what they heard.
    package var gossips: Bool { self == .observe || self == .protect || self == .replicate }

    /// The value of `gossip.mode` for its nodes.
    var gossipMode: String { gossips ? rawValue : Arm.off.rawValue }
}

extension Duration {
    /// Seconds with their fraction.
    var inSeconds: Double { Double(wholeNanoseconds) / 1e9 }
}
