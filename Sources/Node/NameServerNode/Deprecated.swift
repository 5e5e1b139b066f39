// Copies the failure detector's values into the deprecated members of `Gossip`, for `NameServerNode.inspectGossip`.

import Basics
import FailureDetector
import GossipCore
import NameServerCore

extension NameServerNode: DetectorView {
    @available(*, deprecated)
    package func completed(_ counters: GossipCounters) -> GossipCounters {
        var counters = counters
        counters.putAside = hot.pointee.core.detector.counters.exclusions
        counters.broughtBack = hot.pointee.core.detector.counters.returns
        counters.falseRemovals = hot.pointee.core.detector.counters.returnsWithoutHeartbeat
        return counters
    }

    @available(*, deprecated)
    package func completed(_ figures: GossipFigures) -> GossipFigures {
        var figures = figures
        let kept = hot.pointee.core.detector.figures
        (figures.protected, figures.spared) = (kept.keptByPeers, kept.keptInOutage)
        figures.aside = hot.pointee.core.detector.excludedCount
        figures.removalDelays = hot.pointee.core.detector.counters.removalDelays
        return figures
    }

    @available(*, deprecated)
    package func completed(_ replica: GossipStatus.Replica, now: Instant) -> GossipStatus.Replica {
        guard let id = hot.pointee.core.brokerID(of: replica.identity), !id.isLearned,
            let report = hot.pointee.core.detector.report(id), report.isSuspect, report.ownSign != .never
        else { return replica }
        let limit = hot.pointee.core.detector.timeouts.unreachable
        let ages = [(key: options.name, value: now - report.ownSign)] + replica.signs.sorted { $0.key < $1.key }
        var replica = replica
        replica.absence = GossipStatus.Absence(
            reason: report.silence, since: report.excludedAt.map { now - $0 },
            isSpared: hot.pointee.core.detector.isOutage, account: hot.pointee.core.silence(of: id, now),
            nodes: ages.map { GossipStatus.Signs(node: $0.key, age: $0.value, saysGone: $0.value >= limit) })
        return replica
    }

    package func closing(of replica: ReplicaToken) -> (at: Instant, endsSilence: Bool)? {
        guard let start = hot.pointee.core.detector.doubtStart(of: .firstHand(replica)) else { return nil }
        return (start, hot.pointee.core.detector.report(.firstHand(replica))?.keptUntil != nil)
    }

    package func sparedSince(_ replica: ReplicaToken) -> Instant? {
        guard hot.pointee.core.detector.isOutage, let report = hot.pointee.core.detector.report(.firstHand(replica)),
            report.isSuspect
        else { return nil }
        return report.lastSign + hot.pointee.core.detector.timeouts.suspect
    }
}
