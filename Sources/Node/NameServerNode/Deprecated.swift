// Copies the failure detector's values into the deprecated members of `Gossip`, for `NameServerNode.inspectGossip`.

import Basics
import FailureDetector
import GossipCore
import NameServerCore

extension NameServerNode: DetectorView {
    @available(*, deprecated)
    package func completed(_ counters: GossipCounters) -> GossipCounters {
        var counters = counters
        counters.putAside = core.detector.counters.exclusions
        counters.broughtBack = core.detector.counters.returns
        counters.falseRemovals = core.detector.counters.returnsWithoutHeartbeat
        return counters
    }

    @available(*, deprecated)
    package func completed(_ figures: GossipFigures) -> GossipFigures {
        var figures = figures
        let kept = core.detector.figures
        (figures.protected, figures.spared) = (kept.keptByPeers, kept.keptInOutage)
        figures.aside = core.detector.excludedCount
        figures.removalDelays = core.detector.counters.removalDelays
        return figures
    }

    @available(*, deprecated)
    package func completed(_ replica: GossipStatus.Replica, now: Instant) -> GossipStatus.Replica {
        guard let id = core.brokerID(of: replica.identity), !id.isLearned,
            let report = core.detector.report(id), report.isSuspect, report.ownSign != .never
        else { return replica }
        let limit = core.detector.timeouts.unreachable
        let ages = [(key: options.name, value: now - report.ownSign)] + replica.signs.sorted { $0.key < $1.key }
        var replica = replica
        replica.absence = GossipStatus.Absence(
            reason: report.silence, since: report.excludedAt.map { now - $0 },
            isSpared: core.detector.isOutage, account: core.silence(of: id, now),
            nodes: ages.map { GossipStatus.Signs(node: $0.key, age: $0.value, saysGone: $0.value >= limit) })
        return replica
    }

    package func closing(of replica: ReplicaToken) -> (at: Instant, endsSilence: Bool)? {
        guard let start = core.detector.doubtStart(of: .firstHand(replica)) else { return nil }
        return (start, core.detector.report(.firstHand(replica))?.keptUntil != nil)
    }

    package func sparedSince(_ replica: ReplicaToken) -> Instant? {
        guard core.detector.isOutage, let report = core.detector.report(.firstHand(replica)),
            report.isSuspect
        else { return nil }
        return report.lastSign + core.detector.timeouts.suspect
    }
}
