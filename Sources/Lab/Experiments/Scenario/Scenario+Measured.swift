extension Scenario {
    /// Why no run of this scenario can have the figure, as the end of an error message. Nil if a run can have it.
    package func reasonNotMeasured(_ figure: Figure) -> String? {
        let measuredClients = clients.indices.filter { measures(.client($0)) }.map { clients[$0] }
        let producers = measuredClients.count { $0.isProducer }
        let scope = measured == nil ? "this file" : "the part named by measure"
        func lacks(_ what: String) -> String { "needs clients, but \(scope) has no \(what)" }
        switch figure {
        case .unanswered where realPrograms != nil:
            return "needs modelled clients, because RocketMQ's Java client does not report a lookup without an answer"
        case .routeLacking where realPrograms != nil && drainAfter != nil,
            .routeStale where realPrograms != nil && drainAfter != nil:
            return "needs modelled clients, because the real ones do not report which groups of a route are drained"
        case .wrongAnswers, .unanswered, .routeLacking, .routeStale:
            return measuredClients.isEmpty ? lacks("clients") : nil
        case .sendsFailed, .sendFailureRate, .sendsRetried, .sendLatencyMedian, .sendLatencyP99, .longestSendOutage,
            .sendTimeLost:
            return producers == 0 ? lacks("clients.producers") : nil
        case .unread:
            let hasBoth = clients.contains(where: \.isProducer) && producers < measuredClients.count
            return hasBoth ? nil : lacks("clients.producers and clients.consumers")
        case .queuesUnowned, .queuesShared, .consumedTwice, .lateMessages, .longestWait:
            return measuredClients.contains { $0.group != nil }
                ? nil : "needs consumers with client: java and a group, but \(scope) has none"
        case .keysMoved:
            return measuredClients.contains(where: \.isKeyed)
                ? nil : "needs producers with keyed: true, but \(scope) has none"
        case .timeToNotice, .timeToConverge, .brokerMissing, .falseEvictions, .zombies, .routeGap, .deadServed,
            .deadListed, .gossipBytes, .divergence, .alarms:
            return nodes.indices.contains { measures(.node($0)) } ? nil : "needs a node, but \(scope) has none"
        }
    }
}
