import Basics

/// Decides from the events of real clients when their start is over.
///
/// A cold JVM fails its first sends, and the members of a new group consume messages twice while their shares move. Neither is
/// the effect of a fault, so both must end before time 0.
struct ClientWarmUp {
    /// For how long producers must send without a failure, and queues keep their owners.
    static let steadyTime = Duration.seconds(10)

    private let scenario: Scenario
    /// By client: since when a producer's sends have succeeded, a member has had its share, or another consumer has had a route.
    private var workingSince: [Int: Instant] = [:]
    private var shares: [Int: [HistoryEvent.Queue]] = [:]

    init(_ scenario: Scenario) { self.scenario = scenario }

    mutating func take(_ event: HistoryEvent.Kind, at now: Instant) {
        switch event {
        case .send(let client, let outcome):
            workingSince[client] = outcome.broker == nil ? nil : workingSince[client] ?? now
        case .owns(let client, let queues) where scenario.clients[client].group != nil:
            (workingSince[client], shares[client]) = (now, queues)
        case .route(let client, .brokers)
        where !scenario.clients[client].isProducer && scenario.clients[client].group == nil:
            workingSince[client] = workingSince[client] ?? now
        default: break
        }
    }

    /// What one client must do before the next one starts, as words after "until"; nil once it has.
    func awaited(of client: Int) -> String? {
        guard workingSince[client] == nil else { return nil }
        let plan = scenario.clients[client]
        let goal = plan.isProducer ? "has sent a message" : plan.group.map { "has joined \($0)" } ?? "has a route"
        return "\(plan.name) \(goal)"
    }

    /// What time 0 waits for, as words after "until"; nil if nothing.
    func awaited(at now: Instant) -> String? {
        let seconds = Self.steadyTime.components.seconds
        for (client, plan) in scenario.clients.enumerated() {
            guard let since = workingSince[client] else { return awaited(of: client) }
            let isSteady = now - since >= Self.steadyTime
            if plan.isProducer, !isSteady { return "\(plan.name) has sent for \(seconds) s without a failure" }
            if let group = plan.group, !isSteady || !hasOneOwnerEach(group, topic: plan.topic) {
                return "every queue of \(group) has had one owner for \(seconds) s"
            }
        }
        return nil
    }

    private func hasOneOwnerEach(_ group: String, topic: String) -> Bool {
        let owned = shares.filter { scenario.clients[$0.key].group == group }.flatMap(\.value)
        let count = scenario.topics.first { $0.name == topic }.map { $0.groups.count * $0.queues }
        return owned.count == count && Set(owned).count == count
    }
}
