/// Holds what nodes answered against who lives. It knows nothing of how nodes decide.
///
/// A broker is dead while its process does not run, or stands still and never goes on. A silence is a time in which no running
/// node could hear a living broker. One that lasts longer than `patience` excuses a broker's absence, from then until `return`
/// after its end; so does a start, for as long.
struct DetectionAccount {
    /// After so long a silence a living broker may be taken for dead.
    static let patience = 35.0
    /// So long after a silence, or after its start, a living broker may still be missing.
    static let grace = 3.0
    /// Sends are counted for so long after a death.
    static let sendWindow = 120.0

    fileprivate struct Life {
        /// Nil while it lives.
        var diedAt: Double?
        /// When a running node's routes last named the dead broker.
        var servedUntil = 0.0
        /// Of its process.
        var startedAt = -Double.infinity
        /// Nil while it is heard.
        var silentSince: Double?
        /// The silence before.
        var lastSilence: (start: Double, end: Double)?
        var missing = 0.0
        var unexcused = 0.0
    }

    private var truth: GroundTruth
    /// Whether a broker that stands still never goes on.
    private let hangs: [Bool]
    /// Up to here everything is summed.
    private var clock = 0.0
    /// By node, by broker.
    private var isListed: [[Bool]]
    private var lives: [Life]
    private var firstDeath: Double?
    private var served: [Double] = []
    private var sends = (failed: 0, repeated: 0)

    init(_ scenario: Scenario) {
        truth = GroundTruth(scenario)
        hangs = scenario.replicas.indices.map { broker in
            scenario.faults.contains { planned in
                guard case .pause(let parties) = planned.fault else { return false }
                return planned.end == nil && parties.contains(.broker(broker))
            }
        }
        isListed = scenario.nodes.map { _ in scenario.replicas.map { _ in true } }
        lives = scenario.replicas.map { _ in Life() }
    }

    /// Takes events in the order of time; those before time 0 only say how all began.
    mutating func take(_ event: HistoryEvent) {
        sum(until: event.time)
        if truth.take(event) { return refresh(at: event.time) }
        switch event.kind {
        case .sight(let node, let broker, let sight): isListed[node][broker] = sight.isServed
        case .send(_, let outcome):
            guard let firstDeath, event.time - firstDeath <= Self.sendWindow else { return }
            if outcome.broker == nil { sends.failed += 1 } else if outcome.attempts > 1 { sends.repeated += 1 }
        default: break
        }
    }

    private mutating func refresh(at time: Double) {
        for broker in lives.indices {
            let state = truth.brokers[broker]
            let isDead = state == .down || (state == .paused && hangs[broker])
            if isDead, lives[broker].diedAt == nil {
                lives[broker].diedAt = time
                lives[broker].servedUntil = time
                if time >= 0 { firstDeath = firstDeath ?? time }
            } else if !isDead, lives[broker].diedAt != nil {
                endDeath(of: broker)
                lives[broker].startedAt = time
            }
            let isSilent = !isDead && (state == .paused || !truth.isHeard(broker))
            if isSilent { lives[broker].silentSince = lives[broker].silentSince ?? time }
            if !isSilent, let start = lives[broker].silentSince {
                lives[broker].lastSilence = (start, time)
                lives[broker].silentSince = nil
            }
        }
    }

    private mutating func endDeath(of broker: Int) {
        guard let diedAt = lives[broker].diedAt else { return }
        if diedAt >= 0 { served.append(lives[broker].servedUntil - diedAt) }
        lives[broker].diedAt = nil
    }

    private mutating func sum(until time: Double) {
        guard time > clock else { return }
        let running = isListed.indices.filter { truth.nodes[$0] == .up }
        for broker in lives.indices {
            if lives[broker].diedAt != nil {
                if running.contains(where: { isListed[$0][broker] }) { lives[broker].servedUntil = time }
            } else if running.contains(where: { !isListed[$0][broker] }) {
                let start = max(clock, lives[broker].startedAt + Self.grace)
                guard time > start else { continue }
                lives[broker].missing += time - start
                lives[broker].unexcused += time - start - lives[broker].excused(from: start, to: time)
            }
        }
        clock = time
    }

    /// Everything up to the last event.
    mutating func finish(_ record: inout DetectionRecord) {
        for broker in lives.indices { endDeath(of: broker) }
        record.served = served.map(Self.rounded)
        record.missing = lives.map(\.missing).filter { $0 > 0 }.map(Self.rounded)
        record.unexcused = Self.rounded(lives.reduce(0) { $0 + $1.unexcused })
        guard !truth.scenario.clients.isEmpty else { return }
        (record.sendsFailed, record.sendsRepeated) = (sends.failed, sends.repeated)
    }

    /// To whole milliseconds, as the history has them.
    private static func rounded(_ seconds: Double) -> Double { (seconds * 1000).rounded() / 1000 }
}

extension DetectionAccount.Life {
    /// How much of a time in which the broker was missing a long silence excuses.
    fileprivate func excused(from start: Double, to end: Double) -> Double {
        let silence = silentSince.map { ($0, Double.infinity) } ?? lastSilence.map { ($0.start, $0.end) }
        guard let silence else { return 0 }
        let excuse = (silence.0 + DetectionAccount.patience, silence.1 + DetectionAccount.grace)
        return max(0, min(end, excuse.1) - max(start, excuse.0))
    }
}
