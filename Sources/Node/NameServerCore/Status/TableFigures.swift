import Basics
import FailureDetector

/// What monitoring wants to know of the tables.
public struct TableFigures: Hashable, Sendable {
    /// Replicas heard first-hand.
    public var brokers: Int
    /// Their broker groups.
    public var groups: Int
    /// Topics that they serve.
    public var topics: Int
    /// Their clusters.
    public var clusters: Int
    /// Replicas that are served by hearsay.
    public var learned: Int
    /// Replicas that would be gone, but for a hold.
    public var held: Int
    /// For how long the one of them would be gone that would be so for longest; zero for none.
    public var longestHold: Duration
    /// Replicas that are in doubt after a close or a refusal.
    public var closing: Int
    /// Replicas that answers leave out though their timeouts are not over.
    public var aside: Int
    /// Places in broker groups that several brokers claim.
    public var contested: Int
    /// Registrations that are being decoded on another thread.
    public var pendingRegistrations: Int
    /// Bytes of encoded routes kept.
    public var routeCacheBytes: Int
    /// How many may be.
    public var routeCacheLimit: Int
    /// Bytes of the key-value configuration.
    public var keyValueBytes: Int
    /// The last event's number.
    public var lastEvent: UInt64
}

extension NameServer {
    /// The figures now.
    public func figures(now: Instant) -> TableFigures {
        let liveness = detector.figures
        return TableFigures(
            brokers: registry.tables.liveCount, groups: registry.tables.groupCount, topics: registry.tables.topicCount,
            clusters: registry.tables.clusterCount, learned: learnedCount, held: liveness.leased,
            longestHold: liveness.oldestLease.map { now - $0 } ?? .zero, closing: liveness.inDoubt,
            aside: detector.excludedCount, contested: registry.contested.count,
            pendingRegistrations: registrations.count, routeCacheBytes: responder.cache.byteCount,
            routeCacheLimit: responder.cache.limit, keyValueBytes: keyValues.byteCount,
            lastEvent: registry.events.lastSequence)
    }

    /// Requests by their code, those that came at all.
    public var requestCounts: [RequestCount] { requests.all }

    /// How often each kind of event happened, in the order of the kinds.
    public var eventCounts: [(kind: TableEvent.Kind, count: Int)] {
        TableEvent.Kind.allCases.map { ($0, registry.events.counts[$0, default: 0]) }
    }

    /// When service begins that `needWaitForService` puts off; nil when it has begun.
    public func waitForService(now: Instant) -> Duration? {
        guard properties.needWaitForService, !readiness.hasHeardOfAll else { return nil }
        let rest = Duration.seconds(Int64(properties.waitSecondsForService)) - (now - startedAt)
        return rest > .zero ? rest : nil
    }
}
