import ProblemCatalogue

// Which part a difference between nodes is blamed on.

extension Diagnosis {
    /// The difference with its broken part. Differences in key-values, views, settings and an operator's wipes have none.
    func blaming(_ difference: ClusterDifference) -> ClusterDifference {
        var difference = difference
        if difference.kind == .link, let statement = difference.statement {
            difference.blamed = brokenGossip(difference.here[0], difference.there[0], statement)
        }
        guard let group = difference.broker, difference.problem.level != .notice else { return difference }
        let id = difference.subject.hasPrefix("\(group):") ? Int64(difference.subject.dropFirst(group.count + 1)) : nil
        let broker = broker(ReplicaKey(name: group, id: id ?? 0))
        switch difference.kind {
        case .missing, .late:
            let link = brokenLink(from: broker.key, to: difference.there)
            difference.blamed =
                (link == .undecided ? nil : link) ?? (broker.state == .portSilent ? nil : broker.brokenPart)
                ?? .undecided
            difference.cause = broker.cause(at: difference.there)
        case .permission where difference.obstacle == nil && broker.state != .contested: break
        default:
            difference.blamed = staleness(
                of: broker, at: difference.here + difference.there, difference.obstacle != nil)
        }
        return difference
    }

    /// Why nodes have different registrations of a broker: several brokers send them, or some do not arrive.
    ///
    /// - Parameter followsProbes: whether the difference can also come from a broker that does not answer.
    private func staleness(of broker: BrokerDiagnosis, at nodes: [String], _ followsProbes: Bool) -> BrokenPart? {
        if master(of: broker.key.name).state == .contested { return master(of: broker.key.name).brokenPart }
        if broker.state == .contested || followsProbes && broker.brokenPart != nil { return broker.brokenPart }
        return brokenLink(from: broker.key, to: nodes).flatMap { $0.state == .undecided ? nil : $0 }
    }
}

extension BrokerDiagnosis {
    /// Why these nodes lack the broker, or receive it late.
    func cause(at nodes: [String]) -> ClusterDifference.Cause {
        if state == .stopped || state == .drainedAndStopped { return .unregistered }
        if !hasWitness { return .brokerSilent }
        let states = nodes.compactMap { links[$0] }
        if states.contains(.cut) { return .noHeartbeats }
        return states.contains(.refused) ? .refused : states.contains(.awaited) ? .justStarted : .noHeartbeats
    }
}
