import Basics
import Serving
import Testing

/// A `ServingState` with a clock, tables and files, driven by the events of transitions.txt.
final class Bench {
    private(set) var state = ServingState(.serving, now: .zero)
    private(set) var now = Instant(nanoseconds: 1_000_000_000)
    private(set) var effects: [ServingEffect] = []
    private var settings = ServingSettings()
    private var peers = PeerProgress()
    private let mode: String
    private var stored: KnownGroups
    /// Whether each group in the tables has a master.
    private var groups: [String: Bool] = [:]
    private var isAsking = false

    init(_ mode: String, stored: Set<String> = [], gate: ServingSettings.Gate = .whileBrokersAreMissing) {
        (self.mode, self.stored) = (mode, KnownGroups(names: stored))
        (settings.hasListedNodes, settings.trustsGossip, settings.gate) = (mode != "single", mode == "protect", gate)
        start()
    }

    private func start() {
        (peers, groups, isAsking) = (PeerProgress(), [:], false)
        peers.hasPeers = mode == "observe" || mode == "protect"
        if mode == "protect" { peers.handover = .running(sources: []) }
        state = ServingState(settings, known: stored, peers: peers, now: now)
        send(.timer)
    }

    private func send(_ event: ServingEvent) {
        for effect in state.handle(event, now: now) {
            effects.append(effect)
            if effect == .store { store() }
            if case .ask = effect { isAsking = true }
        }
    }

    private func store() {
        stored = KnownGroups(names: state.missingGroups.union(groups.keys))
        stored.withoutMaster = Set(groups.filter { !$0.value }.keys).subtracting(state.missingGroups)
        stored.waited = state.waited(now: now)
    }

    @discardableResult func play(_ events: String) throws -> Bench {
        for event in events.split(separator: ", ") {
            try play(event: String(event))
            if peers.hasPeers { send(.gossip(peers)) }
        }
        return self
    }

    private func play(event: String) throws {
        let words = event.split(separator: " ").map(String.init)
        switch (event, words[0]) {
        case ("start", _): break
        case ("restart", _): start()
        case ("stop", _): send(.stop)
        case ("reload", _): send(.rulesChanged)
        case ("accept all", _): send(.refusals(seen: [], foreseen: []))
        case (_, "refuse"): send(.refusals(seen: [words[1]], foreseen: []))
        case (_, "foresee"): send(.refusals(seen: [], foreseen: [words[1]]))
        case ("handover", _): peers.handover = .complete
        case ("refused", _): (peers.isRefused, peers.handover) = (true, .unavailable)
        case ("admitted", _): (peers.isRefused, peers.connected) = (false, ["ns-2"])
        case ("no ready peer", _): peers.handover = .unavailable
        case ("same brokers as a ready peer", _): peers.comparison = .same
        case ("a ready peer has more", _): peers.comparison = .peerHasMore
        case ("peer has brokers", _): (peers.connected, peers.withBrokers) = (["ns-2"], ["ns-2"])
        case ("cut off", _): peers.contact = .lost
        case ("one heartbeat", _): peers.contact = .present
        case ("all brokers leave", _):
            if peers.contact == .lost { peers.contact = .unknown }
            send(.tables(.empty))
        case ("the last broker times out", _), ("the last broker is killed", _):
            send(.lastBrokerLeft(hasTimedOut: words.last == "out"))
        case ("peer connects", _): (peers.connected, peers.handover) = (["ns-2"], .running(sources: ["ns-2"]))
        case ("no answer", _): try answer(.noAnswer)
        case ("empty answer", _): try answer(.answers(nodes: [], masters: []))
        case (_, "answer"): try answer(.answers(nodes: ["ns-2"], masters: [words[1]]))
        case (_, "unregister"): send(.masterUnregistered(words[1]))
        case (_, "master"), (_, "slave"), (_, "learn"):
            groups[words[1]] = words[0] != "slave"
            send(.tables(words[0] == "learn" ? .onlyLearned : .firstHand))
            if words[0] != "slave" { send(.master(words[1], isFirstHand: words[0] == "master")) }
            store()
        default: wait(.seconds(try #require(Double(words[0]), "unknown event \(event)")))
        }
    }

    private func answer(_ event: ServingEvent) throws {
        try #require(isAsking, "the node has not asked")
        isAsking = false
        send(event)
    }

    private func wait(_ time: Duration) {
        let end = now + time
        while let next = state.nextTimer, next <= end {
            now = max(now, next)
            send(.timer)
        }
        now = end
    }

    func refuses(_ topic: String, _ route: ServingState.Route) -> Bool {
        Array(topic.utf8).withUnsafeBytes { state.refuses($0, route) }
    }
}
