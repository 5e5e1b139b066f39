import Basics

/// This node's probe connections to one broker's listen port, and what they have shown about the port.
///
/// Normally there is one connection. An unanswered probe keeps its connection, because the answer may only be slow. A new one
/// is dialled beside it, because TCP may wait minutes before it retransmits. The first to be answered stays.
struct ListenPort {
    /// When the last answered probe was sent; `.never` if the port has not answered.
    private(set) var answeredAt = Instant.never
    /// The same, but it is kept when the port refuses while the broker lives.
    private(set) var workedAt = Instant.never
    /// Whether probes make the broker write to its log, so that it is probed as rarely as possible.
    private(set) var isSparing = false
    /// When a connection last opened, which shows that the host is up.
    private(set) var openedAt = Instant.never

    private let broker: BrokerID
    private(set) var target: ProbeTarget?
    private var isShared = false
    /// Whether a port that does not answer is tried again at a heartbeat.
    private var retries = false
    private var probedAt = Instant.never
    private var older: Connection?
    private var newer: Connection?
    /// Whether the last connection that the other side closed had only just been dialled.
    private var wasShort = false
    /// When the broker's TLS rejected the last connection that ended; `.never` if it did not.
    private var rejectedAt = Instant.never
    private var lastSerial: UInt32 = 0
    /// `DetectorTimeouts.probeInterval` and `suspect` in nanoseconds, as the path of a heartbeat needs them.
    private let interval: Int64
    private let lag: Int64

    private struct Connection {
        let id: ProbeID
        let dialledAt: Instant
        var isOpen = false
        var hasAnswered = false
        /// When the unanswered probe was sent.
        var sentAt: Instant?

        var isIdle: Bool { isOpen && sentAt == nil }

        mutating func open(at now: Instant) { (isOpen, sentAt) = (true, now) }
    }

    /// The probes of all brokers are spread over so many moments of an interval, so that a node wakes 20 times a second.
    private static let slots: Int64 = 40
    /// The nanoseconds between two tries of a port that rejects the node. The broker logs each rejection.
    private static let rejectionPause: Int64 = 60_000_000_000

    init(of broker: BrokerID, timeouts: DetectorTimeouts) {
        self.broker = broker
        interval = timeouts.probeInterval.wholeNanoseconds
        lag = timeouts.suspect.wholeNanoseconds
    }

    var isUsable: Bool { target != nil && !isShared && rejectedAt == .never }
    private var earliestDial: Instant { rejectedAt.advanced(byNanoseconds: Self.rejectionPause) }
    /// Whether a probe can be of use. It cannot at a port that has only ever closed its connections.
    var mayAnswer: Bool { isUsable && (!isSparing || workedAt != .never) }

    /// Whether the port has answered, and has not been silent while the broker showed life in other ways.
    func isReliable(lastSign: Instant) -> Bool {
        answeredAt != .never && (isSparing || lastSign < answeredAt.advanced(byNanoseconds: lag))
    }

    /// Whether a heartbeat at this instant is a reason to try the port. Light heartbeats come every second, so it is not each.
    @inline(__always)
    func wantsRetry(at now: Instant) -> Bool {
        retries && !isSparing && now >= max(answeredAt, probedAt).advanced(byNanoseconds: lag) && now >= earliestDial
    }

    func status(lastSign: Instant) -> ProbeStatus {
        if target == nil { return .disabled }
        if isShared { return .sharedAddress }
        if rejectedAt != .never { return .rejectsCertificate }
        if isSparing { return answeredAt == .never ? .closesConnection : .accessControl }
        return isReliable(lastSign: lastSign) ? .probed : .noAnswer
    }

    /// When the next regular probe is due: in this broker's slot, at least a quarter of an interval after the last probe.
    var nextProbe: Instant {
        guard probedAt != .never else { return .never }
        let offset = Int64(broker.entry.number) % Self.slots * (interval / Self.slots)
        let earliest = probedAt.nanoseconds + interval / 4
        return Instant(nanoseconds: earliest + interval - (earliest + interval - offset) % interval)
    }

    func isOpen(dialledSince instant: Instant, mustHaveAnswered: Bool) -> Bool {
        [older, newer].contains { connection in
            guard let connection, connection.isOpen else { return false }
            let hasAnsweredIfNeeded = connection.hasAnswered || !mustHaveAnswered
            return hasAnsweredIfNeeded && connection.dialledAt >= instant
        }
    }

    // MARK: The target

    mutating func setTarget(_ new: ProbeTarget?, _ step: inout Step) {
        // A port that closes or rejects probe connections gets another chance with each new registration connection.
        guard new != target || [.closesConnection, .rejectsCertificate].contains(status(lastSign: .never)) else {
            return
        }
        target = new
        reset(&step)
    }

    mutating func setShared(_ isShared: Bool, _ step: inout Step) {
        guard isShared != self.isShared else { return }
        self.isShared = isShared
        reset(&step)
    }

    mutating func forgetAnswers() { answeredAt = .never }

    private mutating func reset(_ step: inout Step) {
        closeAll(&step)
        (answeredAt, workedAt, probedAt, rejectedAt, isSparing) = (.never, .never, .never, .never, false)
        retries = isUsable && step.policy.isWatching
    }

    // MARK: Probing

    /// Sends a probe on the idle connection, or else dials.
    mutating func probe(_ step: inout Step) {
        guard let connection = older, connection.isIdle else { return dial(&step) }
        older?.sentAt = step.now
        probedAt = step.now
        step.effects.append(.probe(.send(connection.id)))
    }

    /// As `probe`, but leaves a probe or a dial that is under way alone.
    mutating func askIfIdle(_ step: inout Step) {
        let isUnderWay = (newer ?? older).map { !$0.isIdle && step.now - $0.dialledAt < step.timeouts.doubt } ?? false
        if older?.isIdle == true || !isUnderWay { probe(&step) }
    }

    /// Dials a new connection, and keeps the oldest open one beside it.
    mutating func dial(_ step: inout Step) {
        guard let target, !isShared, step.now >= earliestDial else { return }
        if older?.isOpen == false { close(older.take(), &step) }
        if older == nil, newer?.isOpen == true { older = newer.take() }
        close(newer.take(), &step)
        lastSerial &+= 1
        let connection = Connection(id: ProbeID(broker: broker, serial: lastSerial), dialledAt: step.now)
        if older == nil { older = connection } else { newer = connection }
        probedAt = step.now
        step.effects.append(.probe(.dial(connection.id, target)))
    }

    mutating func closeIdle(_ step: inout Step) {
        guard older?.isIdle == true else { return }
        close(older, &step)
        older = newer.take()
    }

    mutating func closeAll(_ step: inout Step) {
        close(older.take(), &step)
        close(newer.take(), &step)
    }

    private func close(_ connection: Connection?, _ step: inout Step) {
        if let connection { step.effects.append(.probe(.close(connection.id))) }
    }

    // MARK: What the connections report

    mutating func opened(_ serial: UInt32, now: Instant) {
        openedAt = now
        if older?.id.serial == serial { older?.open(at: now) }
        if newer?.id.serial == serial { newer?.open(at: now) }
    }

    /// Returns when the answered probe was sent; nil for a response that nothing asked for.
    mutating func answered(_ serial: UInt32, isAccessDenied: Bool, _ step: inout Step) -> Instant? {
        if newer?.id.serial == serial, newer?.sentAt != nil { swap(&older, &newer) }
        guard older?.id.serial == serial, let sentAt = older?.sentAt else { return nil }
        older?.sentAt = nil
        older?.hasAnswered = true
        close(newer.take(), &step)
        answeredAt = max(answeredAt, sentAt)
        workedAt = answeredAt
        (isSparing, rejectedAt) = (isAccessDenied, .never)
        return sentAt
    }

    /// Returns what the end of a connection shows. A proxy accepts and then closes where the port behind it refuses, so a
    /// prompt close without an answer is a refusal.
    mutating func ended(_ serial: UInt32, _ end: ProbeEnd, isReliable: Bool, _ step: inout Step) -> Doubt? {
        if newer?.id.serial == serial { swap(&older, &newer) }
        guard let connection = older, connection.id.serial == serial else { return nil }
        older = newer.take()
        if end == .rejected { reset(&step) }
        rejectedAt = end == .rejected ? step.now : .never
        if end == .failed || end == .rejected { return nil }
        if end == .refused { return .refused }
        let isShort = step.now - connection.dialledAt < step.timeouts.doubt
        if isShort, !connection.hasAnswered {
            if !isReliable { (isSparing, answeredAt) = (true, .never) }
            return .refused
        }
        // A doubt dials at once, so a server that closes after each answer would be dialled without end.
        defer { wasShort = isShort }
        return isShort && wasShort ? nil : .closed
    }
}
