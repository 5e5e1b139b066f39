import Basics
import NodeReport
import TerminalText

/// What to say about a replica that one side of the cluster has and the other lacks.
struct ReplicaWords {
    var key: ReplicaKey
    /// Nodes that have it.
    var here: [ReplicaView]
    /// Nodes that lack it, or are late.
    var there: [ReplicaView]

    /// Events that say why a replica is not there.
    static let departures: Set<EventKind> = [
        .expired, .connectionClosed, .unregistered, .refused, .conflict, .replaced,
    ]

    /// The first node that lacks it speaks for all.
    private var lacking: NodeReading { there[0].node }
    private var departure: (event: NodeEvent, ago: Int64)? { lacking.lastEvent(of: key, Self.departures) }
    private var freshest: (view: ReplicaView, age: Int64, timeout: Int64)? {
        here.compactMap { view in view.sight.firstHand.map { (view, $0.age, $0.timeout) } }.min { $0.1 < $1.1 }
    }
    /// Where the broker runs, for people who look at networks.
    private var host: String {
        let address = (here + there).lazy.compactMap { $0.replica?.address }.first ?? "the broker's host"
        guard let colon = address.lastIndex(of: ":") else { return address }
        return String(address[..<colon])
    }
    private var theirNames: String { enumeration(there.map(\.node.name)) }

    // MARK: Missing

    /// Since when it is missing: the longest of what the lacking nodes say.
    var missingSince: Int64? {
        let told = there.compactMap { view -> Int64? in
            if let lost = view.node.lost(key) { return lost.duration }
            if let departure = view.node.lastEvent(of: key, Self.departures) { return departure.ago }
            guard let status = view.node.status else { return nil }
            // Never heard there: since it started, or since others heard the broker first.
            let heardFirst = here.compactMap { $0.node.lastEvent(of: key, [.registered])?.ago }.max()
            return heardFirst.map { min($0, status.uptimeMillis) }
        }
        return told.max()
    }

    var missingText: String {
        let listed = "\(enumeration(here.map(\.node.name))) \(here.count == 1 ? "lists" : "list") it"
        return "\(enumeration(there.map(\.node.name))) \(absence), but \(latestHeartbeat ?? listed)"
    }

    private var latestHeartbeat: String? {
        freshest.map { "\($0.view.node.name) received a heartbeat \(DurationText.short($0.age)) ago" }
    }

    private var absence: String {
        let many = there.count > 1
        if let other = there[0].otherAddress { return "\(many ? "list" : "lists") \(key) at \(other)" }
        if case .learned(_, let origin, _) = there[0].sight {
            return "\(many ? "know" : "knows") \(key) only from \(origin ?? "a peer")"
        }
        if let departure {
            let ago = DurationText.short(departure.ago)
            switch departure.event.kind {
            case .expired: return "removed \(key) \(ago) ago after its timeout"
            case .connectionClosed: return "removed \(key) \(ago) ago when its connection closed"
            case .unregistered: return "removed \(key) \(ago) ago when it unregistered"
            case .replaced: return "replaced \(key) \(ago) ago by a peer's later registration"
            default: return "refused \(key) \(ago) ago (\(departure.event.text))"
            }
        }
        if let status = lacking.status, status.lastEventSequence == UInt64(status.events.count) {
            return many
                ? "have received no heartbeat from \(key) since they started"
                : "has received no heartbeat from \(key) since it started \(DurationText.short(status.uptimeMillis)) ago"
        }
        return many ? "do not list \(key)" : "does not list \(key)"
    }

    /// - Parameter isCut: whether the link is known to be cut, and not only suspected.
    func missingAdvice(_ cause: ClusterDifference.Cause, isCut: Bool) -> String {
        switch cause {
        case .brokerSilent:
            let removal = freshest.map {
                ", and \($0.view.node.name) removes it in \(DurationText.short($0.timeout - $0.age))"
            }
            return "check that it is running on \(host): no node receives its heartbeats\(removal ?? "")"
        case .refused: return "look for the reason in the log of \(lacking.place) and of the broker on \(host)"
        case .unregistered:
            return "if it was stopped on purpose, \(enumeration(here.map(\.node.name))) "
                + "\(here.count == 1 ? "removes" : "remove") it after its timeout; "
                + "otherwise it returns with its next heartbeat"
        case .justStarted:
            return "wait for its next registration (30 s): \(lacking.name) started only "
                + "\(DurationText.short(lacking.status?.uptimeMillis ?? 0)) ago; if it does not register, \(checkPath)"
        case .noHeartbeats where !isCut:
            return "wait for its next heartbeat (30 s), which brings it back; if not, \(checkPath)"
        case .noHeartbeats: return checkPath
        }
    }

    private var checkPath: String {
        "check that the broker's namesrvAddr lists \(enumeration(there.map { $0.node.address.description })), "
            + "then the network from \(host) to \(theirNames), then \(there.count == 1 ? "that node's log" : "their logs")"
    }

    // MARK: Late

    var lateText: String {
        let names = enumeration(there.map(\.node.name))
        let age = there.compactMap { $0.sight.firstHand?.age }.max() ?? 0
        return "\(names) \(there.count == 1 ? "has" : "have") received no heartbeat from \(key) for "
            + DurationText.short(age) + (latestHeartbeat.map { ", but \($0)" } ?? "")
    }

    var lateAdvice: String {
        let fates = there.compactMap { view -> String? in
            switch view.sight {
            case .protected: return "\(view.node.name) keeps it as long as a peer receives its heartbeats"
            case .heard(let age, let timeout):
                return age > timeout
                    ? "\(view.node.name) removes it at its next scan"
                    : "\(view.node.name) removes it in \(DurationText.short(timeout - age))"
            default: return nil
            }
        }
        return fates.isEmpty ? checkPath : "\(checkPath); \(enumeration(fates))"
    }
}
