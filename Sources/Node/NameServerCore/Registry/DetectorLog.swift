import Basics
import FailureDetector

/// Words the failure detector's verdicts about one broker that stays in the tables.
struct DetectorLog {
    private let broker: ReplicaIdentity
    private let report: BrokerReport?
    private let hearsMajority: Bool, isOutage: Bool
    /// Milliseconds since its last heartbeat at this node, and since its last sign at any node.
    private let age: Int64, time: Int64?

    init(_ id: BrokerID, _ registry: borrowing BrokerRegistry, now: Instant) {
        (broker, report) = (registry.identity(of: id), registry.detector.report(id))
        (hearsMajority, isOutage) = (registry.hearsMajority, registry.detector.isOutage)
        age = now.milliseconds(since: registry.tables.live[id.entry].times.lastHeard)
        time = report.flatMap { $0.lastSign == .never ? nil : now.milliseconds(since: $0.lastSign) }
    }

    private var isHung: Bool { time != nil && report?.silence == .processHung }

    /// Why the broker is suspect or unreachable, in words.
    var silence: String {
        guard let time else { return "it does not answer" }
        let span = "for \(time / 1_000) s" + (isHung ? ", although its host accepts connections" : "")
        return hearsMajority
            ? "no node has had an answer from it \(span)" : "no answer here \(span); other nodes may still reach it"
    }

    func note(_ effect: DetectorEffect, in events: inout EventLog, _ arrival: Arrival, _ directives: inout [Directive])
    {
        guard let (kind, facts, text) = event(for: effect) else { return }
        events.note(kind, broker, facts, "\(broker.label) \(text)", arrival, &directives)
    }

    private func event(for effect: DetectorEffect) -> (TableEvent.Kind, EventFacts, String)? {
        switch effect {
        case .exclude:
            let facts = hearsMajority ? EventFacts.excluded : EventFacts.excludedInMinority
            return (.putAside, facts(time, isHung), "is excluded from routes: \(silence)")
        case .include:
            let cause = isOutage ? "too many hosts are unreachable to exclude it" : "it can be reached again"
            return (.broughtBack, isOutage ? .includedInOutage : .included, "is back in the routes: \(cause)")
        case .drain where report?.isDrainedAsNew == true: return nil
        case .drain(_, isOver: true):
            let text = "is no longer kept read-only: \(isOutage ? "too many hosts are silent" : "it answers again")"
            return (.autoUndrained, isOutage ? .autoUndrainedInOutage : .autoUndrained, text)
        case .drain where report?.isCutOff == true:
            let cause = "it does not register here, and its port does not answer this node"
            return (.autoDrained, .autoDrainedHere, "is cut off from this node, and is read-only here: \(cause)")
        case .drain:
            let facts = hearsMajority ? EventFacts.autoDrained : EventFacts.autoDrainedInMinority
            return (.autoDrained, facts(time, isHung), "is drained automatically: \(silence)")
        case .survivedClose:
            return (.closing, .closing, "is kept although its connection closed: its process is still running")
        case .lease(_, isOver: false):
            let wasPaused = report?.keptUntil == nil
            let text =
                "is kept although this node has received no heartbeat for \(secondsText(milliseconds: age)): "
                + (wasPaused ? "this node was paused" : "a peer has received one")
            return (.held, wasPaused ? .keptAfterPause(silentMillis: age) : .keptByPeer(silentMillis: age), text)
        case .lease: return (.released, .released, "sends heartbeats to this node again")
        case .probe, .consultPeers, .transition, .outage, .exclusionChanged: return nil
        }
    }
}
